package io.belay.cli.web;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.NoSuchElementException;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonStreamParser;
import io.belay.driver.PropertyFile;
import io.belay.node.ConfigException;
import org.apache.commons.codec.digest.DigestUtils;

/** The dashboard as one file: markup, style, script, and any saved data. Without data it asks its server. */
final class DashboardPage
{
    /** Of a saved file, the last so many are shown. */
    private static final int SAMPLES_MAX = 600;
    private static final int SAVED_BYTES_MAX = 128 << 20;

    private DashboardPage()
    {
    }

    /** @param samples JSON objects. */
    static String of(final List<String> samples) throws IOException
    {
        final String script = resource("dashboard.js");
        final String hash = Base64.getEncoder().encodeToString(DigestUtils.sha256(script));

        // Users' names come last, and cannot end the element that holds them.
        return resource("dashboard.html").replace("@STYLE@", resource("dashboard.css")).replace("@HASH@", hash)
            .replace("@SCRIPT@", script).replace("@DATA@", ("[" + String.join(",", samples) + "]").replace("<", "\\u003c"));
    }

    private static String resource(final String name) throws IOException
    {
        try (InputStream in = DashboardPage.class.getResourceAsStream(name))
        {
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    /** @throws ConfigException when the file is something else. */
    static List<String> samplesIn(final Path file) throws IOException
    {
        final Deque<String> samples = new ArrayDeque<>();
        final JsonStreamParser parser = new JsonStreamParser(PropertyFile.decode(contentOf(file)));
        try
        {
            while (parser.hasNext())
            {
                final JsonElement sample = parser.next();
                if (sample instanceof JsonObject object && object.get("markets") instanceof JsonArray &&
                    (object.has("node") || object.has("verdict")))
                {
                    samples.add(sample.toString());
                }

                if (samples.size() > SAMPLES_MAX)
                {
                    samples.remove();
                }
            }
        }
        catch (final JsonParseException | NoSuchElementException ignore)
        {
            // A watch that was interrupted may end within a line.
        }

        if (samples.isEmpty())
        {
            throw new ConfigException(file + " holds no status: save one by 'belay status --format json > FILE', or by " +
                "'belay cluster status --format json'");
        }

        return List.copyOf(samples);
    }

    private static byte[] contentOf(final Path file) throws IOException
    {
        try (InputStream in = Files.newInputStream(file))
        {
            final byte[] bytes = in.readNBytes(SAVED_BYTES_MAX + 1);
            if (bytes.length > SAVED_BYTES_MAX)
            {
                throw new ConfigException(
                    file + " has more than " + (SAVED_BYTES_MAX >> 20) + " MiB: show its end, as by 'tail'");
            }

            return bytes;
        }
    }
}
