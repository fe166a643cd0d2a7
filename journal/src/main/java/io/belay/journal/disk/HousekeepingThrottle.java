package io.belay.journal.disk;

/**
 * Decides how fast background file work must run to finish before the current file is full, while disturbing appends as little as
 * possible. Not thread-safe; used by the housekeeping thread.
 * <p>
 * Every housekeeping read or write can delay an fsync in the disk's queue. While there is time, the work uses small chunks with
 * pauses between them ({@code HousekeepingIdleStrategy}), which delays an fsync by at most 0.1 ms. When the work falls behind it
 * uses large chunks, which give the highest throughput.
 */
public final class HousekeepingThrottle
{
    /** Supplies the number of bytes written to the current file. */
    public interface WriterProgress
    {
        long bytes();
    }

    public static final int SMALL_BYTES = 64 << 10;
    public static final int LARGE_BYTES = 256 << 10;

    private final WriterProgress writerProgress;
    private long previousBytes;

    public HousekeepingThrottle(final WriterProgress writerProgress)
    {
        this.writerProgress = writerProgress;
    }

    /**
     * Returns whether a task that processes one whole file is behind schedule. It should finish by the time the current file is
     * 80% full.
     *
     * @param doneBytes bytes that the task has processed, of a file of the same length.
     */
    public boolean isBehind(final long doneBytes)
    {
        return 4 * doneBytes < 5 * writerProgress.bytes();
    }

    /** Returns whether more than a small chunk was written since the last call, so that small chunks cannot keep up. */
    public boolean isWriterFaster()
    {
        final long before = previousBytes;
        previousBytes = writerProgress.bytes();

        return previousBytes - before > SMALL_BYTES;
    }
}
