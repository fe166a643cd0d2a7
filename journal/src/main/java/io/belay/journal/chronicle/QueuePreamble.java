package io.belay.journal.chronicle;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;

/**
 * The bytes that Chronicle Queue writes before the first entry of a cycle file: its header and first index. They are the same in
 * every file, and are loaded from a resource because generating them with Chronicle Queue would add a second to each start.
 */
public final class QueuePreamble
{
    static final String RESOURCE = "queue-preamble.hex";

    private static final int OFFSET_DIGITS = 6;
    private static final int HEX = 16;

    private QueuePreamble()
    {
    }

    /**
     * Returns the bytes that precede the first entry.
     */
    public static byte[] read() throws IOException
    {
        try (InputStream in = QueuePreamble.class.getResourceAsStream(RESOURCE))
        {
            final List<String> lines = new String(in.readAllBytes(), StandardCharsets.US_ASCII).lines().toList();
            final byte[] preamble = new byte[Integer.parseInt(lines.get(1))];
            for (int i = 2; i < lines.size(); i++)
            {
                final byte[] bytes = HexFormat.of().parseHex(lines.get(i).substring(OFFSET_DIGITS + 1));
                final int offset = Integer.parseInt(lines.get(i).substring(0, OFFSET_DIGITS), HEX);
                System.arraycopy(bytes, 0, preamble, offset, bytes.length);
            }

            return preamble;
        }
    }
}
