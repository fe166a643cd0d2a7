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
 * Writes and reads result files and the messages between benchmark processes. Gson maps them to records in both directions, so
 * that the keys are defined once. One-line output that is never read back uses {@code JsonLine}.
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
     * Returns an object with the given alternating names and values, in that order.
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
     * Returns JSON for standard output. It is pure ASCII, so the character set of a terminal or pipe cannot corrupt it.
     */
    public static String text(final Object value)
    {
        return ascii(PLAIN.toJson(value)) + "\n";
    }

    /** Returns JSON for embedding in HTML. Markup characters are escaped, so no value can close the enclosing script element. */
    public static String script(final Object value)
    {
        return SCRIPT.toJson(value);
    }

    /** Encodes a value, or null, as one line of ASCII for another process. */
    public static String line(final Object value)
    {
        return ascii(GSON.toJson(value)).replaceAll("\n *", "");
    }

    /** Decodes the result of {@link #line}. */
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
     * Writes a value as JSON through {@link OutputFile}, replacing an existing file.
     *
     * @throws IOException if the file cannot be written.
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
     * Reads a result file.
     *
     * @throws IOException if the file cannot be read, is malformed, or has a different schema.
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
            throw new IOException(file + " is not valid JSON, or is truncated: " + ex.getMessage(), ex);
        }

        final JsonElement schema = root.isJsonObject() ? root.getAsJsonObject().get("schema") : null;
        if (null == schema || !schema.isJsonPrimitive() || !BenchFile.SCHEMA.equals(schema.getAsString()))
        {
            throw new IOException(file + (null == schema ? " is not a result file of belay bench: it has no schema" :
                " has the schema " + schema + ", but this version reads only " + BenchFile.SCHEMA));
        }

        try
        {
            return GSON.fromJson(root, BenchFile.class);
        }
        catch (final JsonParseException ex)
        {
            throw new IOException(file + " is malformed: " + ex.getMessage(), ex);
        }
    }
}
