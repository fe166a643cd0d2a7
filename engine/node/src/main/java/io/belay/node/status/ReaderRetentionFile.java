package io.belay.node.status;

import io.belay.node.internal.InstanceFile;

import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * A text file in the media driver's directory through which {@code belay status} learns how much journal data a node retains for
 * each reader. The first line is the node's instance. Each further line has a size in bytes and a URL-encoded reader name. The
 * file is replaced atomically.
 */
public final class ReaderRetentionFile
{
    private final InstanceFile file;
    private Map<String, Long> last;

    public ReaderRetentionFile(final String aeronDirectory, final long nodeId, final long instance)
    {
        file = new InstanceFile(Path.of(aeronDirectory, "belay-node-" + nodeId + ".kept"), instance);
    }

    public void publish(final Map<String, Long> bytesByReader) throws IOException
    {
        if (bytesByReader.equals(last))
        {
            return;
        }

        final StringBuilder text = new StringBuilder();
        bytesByReader.forEach((name, bytes) ->
            text.append(bytes).append(' ').append(URLEncoder.encode(name, StandardCharsets.UTF_8)).append('\n'));
        file.write(text.toString());
        last = Map.copyOf(bytesByReader);
    }

    /**
     * Returns the retained bytes by reader name. The result is empty if the node retains nothing for readers, which is the
     * default, or if an earlier run of the node wrote the file.
     */
    public Map<String, Long> read()
    {
        final Map<String, Long> kept = new HashMap<>();
        try
        {
            for (final String line : file.read().lines().toList())
            {
                final String[] fields = line.split(" ", 2);
                kept.put(URLDecoder.decode(fields[1], StandardCharsets.UTF_8), Long.parseLong(fields[0]));
            }
        }
        catch (final IOException | IllegalArgumentException | ArrayIndexOutOfBoundsException ex)
        {
            return new HashMap<>();
        }

        return kept;
    }
}
