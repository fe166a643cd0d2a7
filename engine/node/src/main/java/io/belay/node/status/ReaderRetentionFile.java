package io.belay.node.status;

import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.belay.wake.SharedAccess;

/**
 * A text file in the media driver's directory through which {@code belay status} learns how much journal data a node retains for
 * each reader. The first line is the node's instance. Each further line has a size in bytes and a URL-encoded reader name. The
 * file is replaced atomically.
 */
public final class ReaderRetentionFile
{
    private final Path file;
    private final long instance;
    private Map<String, Long> last;

    public ReaderRetentionFile(final String aeronDirectory, final long nodeId, final long instance)
    {
        file = Path.of(aeronDirectory, "belay-node-" + nodeId + ".kept");
        this.instance = instance;
    }

    public void publish(final Map<String, Long> bytesByReader) throws IOException
    {
        if (bytesByReader.equals(last))
        {
            return;
        }

        final StringBuilder text = new StringBuilder().append(instance).append('\n');
        bytesByReader.forEach((name, bytes) ->
            text.append(bytes).append(' ').append(URLEncoder.encode(name, StandardCharsets.UTF_8)).append('\n'));
        final Path next = file.resolveSibling(file.getFileName() + ".new");
        Files.writeString(next, text);
        SharedAccess.grant(next);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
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
            final List<String> lines = Files.readAllLines(file);
            if (!lines.isEmpty() && lines.get(0).equals(Long.toString(instance)))
            {
                for (final String line : lines.subList(1, lines.size()))
                {
                    final String[] fields = line.split(" ", 2);
                    kept.put(URLDecoder.decode(fields[1], StandardCharsets.UTF_8), Long.parseLong(fields[0]));
                }
            }
        }
        catch (final IOException | IllegalArgumentException | ArrayIndexOutOfBoundsException ex)
        {
            return Map.of();
        }

        return kept;
    }
}
