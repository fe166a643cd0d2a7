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

/**
 * Builds the dashboard as a single HTML file that contains the markup, style, script and any saved data. Without saved data, the
 * page polls its server.
 */
final class DashboardPage
{
    /** Only this many of the last samples in a saved file are shown. */
    private static final int SAMPLES_MAX = 600;
    private static final int SAVED_BYTES_MAX = 128 << 20;

    private DashboardPage()
    {
    }

    /**
     * Returns the HTML of the page.
     *
     * @param samples the JSON objects to embed; empty for a live page.
     */
    static String of(final List<String> samples) throws IOException
    {
        final String script = resource("dashboard.js") + resource("heat.js");
        final String hash = Base64.getEncoder().encodeToString(DigestUtils.sha256(script));

        // The data contains user-defined names. It is substituted last, so that it is not searched for placeholders, and '<' is
        // escaped, so that it cannot close the script element.
        return resource("dashboard.html").replace("@STYLE@", resource("dashboard.css") + resource("heat.css"))
            .replace("@HASH@", hash).replace("@SCRIPT@", script)
            .replace("@DATA@", ("[" + String.join(",", samples) + "]").replace("<", "\\u003c"));
    }

    private static String resource(final String name) throws IOException
    {
        try (InputStream in = DashboardPage.class.getResourceAsStream(name))
        {
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    /**
     * Reads the status samples from a file of saved JSON output.
     *
     * @throws ConfigException if the file contains no status, or is too large.
     */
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
            // The output of an interrupted --watch may end in the middle of a line.
        }

        if (samples.isEmpty())
        {
            throw new ConfigException(file + " contains no status: save one with 'belay status --format json > FILE' or 'belay " +
                "cluster status --format json'");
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
                    file + " is larger than " + (SAVED_BYTES_MAX >> 20) + " MiB: extract its last lines with 'tail', and use " +
                        "those");
            }

            return bytes;
        }
    }
}
