package io.belay.journal.disk.internal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;

/**
 * The mark of a cycle file whose unwritten space has the <i>stale</i> records of a retired file instead of zeros.
 * <p>
 * A stale record has a lower sequence than the file's header, so it can neither continue the journal nor prove an fsync. A
 * payload could imitate a record with any sequence, so a file is not reused if it may have such a payload.
 */
public final class ReusedFile
{
    /** The length of the mark with which a reused file ends, beyond the space for records. */
    public static final int MARK_LENGTH = 16;

    private static final String MARK = "BELAY REUSED CQ4";
    /** The length of a preallocated file is a multiple of a quarter of a page. */
    private static final int LENGTH_UNIT = 1024;

    private ReusedFile()
    {
    }

    public static ByteBuffer mark()
    {
        return ByteBuffer.wrap(MARK.getBytes(StandardCharsets.US_ASCII));
    }

    /** Returns whether a file ends with the mark. The channel must not use direct I/O. */
    public static boolean isMarked(final FileChannel channel) throws IOException
    {
        if (0 != channel.size() % LENGTH_UNIT)
        {
            return false; // A recovered or repaired file, whose last sector the caller may not need.
        }

        final ByteBuffer last = ByteBuffer.allocate(MARK_LENGTH);
        channel.read(last, Math.max(0, channel.size() - MARK_LENGTH));

        return last.flip().equals(mark());
    }
}
