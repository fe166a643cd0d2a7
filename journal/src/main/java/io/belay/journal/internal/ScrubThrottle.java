package io.belay.journal.internal;

/**
 * Decides when the scrubber reads its next chunk. A chunk occupies the disk or a core for about half a millisecond, and delays
 * the appends that meet it. To leave their 99th percentile unchanged, that must be less than 1 % of the time. Not thread-safe.
 */
final class ScrubThrottle
{
    /** The time between two reads while the journal is being written, unless the pass would then end late. */
    private static final long BUSY_PAUSE_MS = Scrubber.LONG_IDLE_MS;
    /** The journal counts as idle after this time without an entry. */
    private static final long QUIET_MS = 1_000;

    private long sequence;
    private long writtenMs;
    private long readMs;
    private long busyPauseMs = BUSY_PAUSE_MS;
    private boolean isJournalBusy;

    ScrubThrottle(final long durableSequence)
    {
        sequence = durableSequence;
    }

    /** Sets the pace from what remains of the pass, which shares the reads with new files and new snapshots. */
    void onPassProgress(final long remainingBytes, final long remainingMs)
    {
        final long reads = ScrubSchedule.TURNS * (1 + remainingBytes / DeviceReader.CHUNK_BYTES);
        busyPauseMs = Math.min(BUSY_PAUSE_MS, remainingMs / reads / Scrubber.IDLE_MS * Scrubber.IDLE_MS);
    }

    /** Returns whether the journal is being written, and the pass has time for the longest pause between two reads. */
    boolean isSlow()
    {
        return BUSY_PAUSE_MS == busyPauseMs && isJournalBusy;
    }

    /** Returns whether a chunk may be read now, and if so starts the next pause. */
    boolean tryRead(final long durableSequence, final long nowMs)
    {
        if (durableSequence != sequence)
        {
            sequence = durableSequence;
            writtenMs = nowMs;
        }

        isJournalBusy = Math.abs(nowMs - writtenMs) < QUIET_MS;
        if (isJournalBusy && Math.abs(nowMs - readMs) < busyPauseMs)
        {
            return false;
        }

        readMs = nowMs;

        return true;
    }
}
