package io.belay.bench.fanout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;

import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FrameTimesTest
{
    private static final int SLOTS = 1 << 17;

    @TempDir
    private Path directory;

    @Test
    void shouldRejectMissingFile()
    {
        assertThrows(IllegalStateException.class, () -> FrameTimes.open(directory.resolve("none")).close());
    }

    @Test
    void shouldMeasureLatencyOfFramesSeenAtBothEnds()
    {
        try (FrameTimes committed = FrameTimes.create(directory.resolve("committed"));
            FrameTimes read = FrameTimes.create(directory.resolve("read")))
        {
            committed.recordTime(1, 1_000);
            committed.recordTime(2, 2_000);
            committed.recordTime(3, 3_000);
            read.recordTime(2, 2_400);
            read.recordTime(3, 2_990); // The reader saw the commit before the owner had answered.
            read.recordTime(4, 4_100);

            final Histogram trips = committed.until(read);

            assertEquals(2, trips.getTotalCount());
            assertEquals(1, trips.getMinValue());
            assertEquals(400, trips.getMaxValue());
        }
    }

    @Test
    void shouldNotConfuseFramesSharingASlot()
    {
        try (FrameTimes committed = FrameTimes.create(directory.resolve("committed"));
            FrameTimes read = FrameTimes.create(directory.resolve("read")))
        {
            committed.recordTime(7, 1_000);
            read.recordTime(7, 1_100);
            read.recordTime(7 + SLOTS, 9_000);

            assertEquals(0, committed.until(read).getTotalCount());
        }
    }

    @Test
    void shouldSignalOtherProcessToRecordTimes()
    {
        final Path file = directory.resolve("read");
        try (FrameTimes here = FrameTimes.create(file); FrameTimes there = FrameTimes.open(file))
        {
            assertFalse(there.hasBegun());
            here.begin();
            assertTrue(there.hasBegun());
            assertFalse(there.hasEnded());
            here.end();
            assertTrue(there.hasEnded());
        }
    }
}
