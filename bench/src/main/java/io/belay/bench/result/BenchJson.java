package io.belay.bench.result;

import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Reader;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonSerializer;
import io.belay.journal.OutputFile;

/**
 * Writes and reads the files of benchmarks, and the messages between their processes. Gson maps these to records in both
 * directions, so that the keys are defined once. Output that is only written, on one line, uses {@code JsonLine}.
 */
public final class BenchJson
{
    private static final Gson GSON =
        new GsonBuilder().setPrettyPrinting().serializeSpecialFloatingPointValues().serializeNulls().create();
    private static final Gson PLAIN = new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create();
    private static final JsonSerializer<Double> NAN_IS_NULL =
        (value, type, context) -> Double.isFinite(value) ? new JsonPrimitive(value) : JsonNull.INSTANCE;
    private static final Gson SCRIPT = new GsonBuilder()
        .registerTypeAdapter(Double.class, NAN_IS_NULL).registerTypeAdapter(double.class, NAN_IS_NULL).create();
    private static final Pattern NOT_ASCII = Pattern.compile("[^\n -~]");

    private BenchJson()
    {
    }

    /**
     * @param namesAndValues a name, its value, the next name and so on.
     * @return an object that keeps their order.
     */
    public static Map<String, Object> object(final Object... namesAndValues)
    {
        final Map<String, Object> object = new LinkedHashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2)
        {
            object.put((String)namesAndValues[i], namesAndValues[i + 1]);
        }

        return object;
    }

    /**
     * @param value for a program that reads standard output.
     * @return lines of ASCII, so that no character set of a terminal or a pipe can harm them.
     */
    public static String text(final Object value)
    {
        return ascii(PLAIN.toJson(value)) + "\n";
    }

    /** Escapes all that markup is made of: no text of a run can end the script that holds it. */
    public static String script(final Object value)
    {
        return SCRIPT.toJson(value);
    }

    /** A value, or null, as one process tells it another: in one line of ASCII. */
    public static String line(final Object value)
    {
        return ascii(GSON.toJson(value)).replaceAll("\n *", "");
    }

    /** What a {@link #line} was made of. */
    public static <T> T ofLine(final String line, final Class<T> type)
    {
        return GSON.fromJson(line, type);
    }

    private static String ascii(final String json)
    {
        return NOT_ASCII.matcher(json).replaceAll(
            (found) -> found.group().chars().mapToObj((each) -> String.format(Locale.ROOT, "\\\\u%04x", each))
                .collect(Collectors.joining()));
    }

    /**
     * @param value to write.
     * @param file  that is replaced as a whole, or where {@link OutputFile} leads.
     * @throws IOException when it cannot be written.
     */
    public static void write(final Object value, final Path file) throws IOException
    {
        OutputFile.withParentDirectories(file).write((out) ->
        {
            final Writer writer = new OutputStreamWriter(out, StandardCharsets.UTF_8);
            GSON.toJson(value, writer);
            writer.flush();
        });
    }

    /**
     * @param file of a benchmark.
     * @return what it found.
     * @throws IOException when it cannot be read, is damaged, or is of another layout.
     */
    public static BenchFile readBench(final Path file) throws IOException
    {
        final JsonElement root;
        try (Reader reader = Files.newBufferedReader(file, StandardCharsets.UTF_8))
        {
            root = JsonParser.parseReader(reader);
        }
        catch (final JsonParseException ex)
        {
            throw new IOException(file + " is no JSON, or was cut short: " + ex.getMessage(), ex);
        }

        final JsonElement schema = root.isJsonObject() ? root.getAsJsonObject().get("schema") : null;
        if (null == schema || !schema.isJsonPrimitive() || !BenchFile.SCHEMA.equals(schema.getAsString()))
        {
            throw new IOException(file + (null == schema ? " is not a file of belay bench: it has no schema" :
                " has the schema " + schema + ", and this belay reads " + BenchFile.SCHEMA));
        }

        try
        {
            return GSON.fromJson(root, BenchFile.class);
        }
        catch (final JsonParseException ex)
        {
            throw new IOException(file + " is damaged: " + ex.getMessage(), ex);
        }
    }
}
