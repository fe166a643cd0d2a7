package io.belay.coordination.server;

import static io.belay.coordination.server.CoordinatorContexts.LOG_TERM_BYTES;
import static io.belay.coordination.server.CoordinatorContexts.SEGMENT_BYTES;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import io.aeron.protocol.DataHeaderFlyweight;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecordedFramesTest
{
    /** A log that was copied from a snapshot starts inside a term, and its segments begin with that term. */
    private static final long BASE = 5L * LOG_TERM_BYTES;
    private static final int START_OFFSET = 640;
    private static final long START = BASE + START_OFFSET;

    @TempDir
    private Path directory;

    @Test
    void shouldFollowFramesAcrossTermsAndSegments() throws IOException
    {
        final byte[] first = new byte[SEGMENT_BYTES];
        frame(first, START_OFFSET, LOG_TERM_BYTES - START_OFFSET);
        for (int offset = LOG_TERM_BYTES; offset < SEGMENT_BYTES; offset += LOG_TERM_BYTES)
        {
            frame(first, offset, LOG_TERM_BYTES);
        }

        final byte[] second = new byte[SEGMENT_BYTES];
        frame(second, 0, 100);
        write(BASE, first);
        write(BASE + SEGMENT_BYTES, second);

        assertTrue(areWhole(START));
        assertTrue(areWhole(BASE + SEGMENT_BYTES));
        assertTrue(areWhole(BASE + SEGMENT_BYTES + 128));
        assertFalse(areWhole(BASE + SEGMENT_BYTES + 96));
        assertFalse(areWhole(BASE + SEGMENT_BYTES + 160));
    }

    @Test
    void shouldDetectLogThatWasExtendedFromInsideFrame() throws IOException
    {
        final byte[] segment = new byte[SEGMENT_BYTES];
        frame(segment, START_OFFSET, 128);
        frame(segment, START_OFFSET + 64, 256);
        write(BASE, segment);

        assertFalse(areWhole(START + 64 + 256));
    }

    private static void frame(final byte[] segment, final int offset, final int length)
    {
        final DataHeaderFlyweight header = new DataHeaderFlyweight();
        header.wrap(segment, offset, DataHeaderFlyweight.HEADER_LENGTH);
        header.termOffset(offset % LOG_TERM_BYTES).frameLength(length);
    }

    private void write(final long base, final byte[] segment) throws IOException
    {
        Files.write(directory.resolve("3-" + base + ".rec"), segment);
    }

    private boolean areWhole(final long stopPosition) throws IOException
    {
        return RecordedFrames.areWhole(directory, 3, START, stopPosition);
    }
}
