package io.belay.journal.chronicle.internal;

import java.util.function.LongSupplier;

/**
 * Decides whether a disk is idle, from the journal's fsyncs and from the writes of all processes to the device. Time is measured
 * in polls, which housekeeping makes every 10 to 20 ms, so that a suspended process does not take its pause for an idle disk. Not
 * thread-safe.
 */
final class IdleDetector
{
    private static final int POLLS_PER_PERIOD = 50;
    private static final int IDLE_PERIODS_MIN = 2;
    /** The owner of an idle market still writes control entries. */
    private static final int SYNCS_PER_PERIOD_MAX = 4;
    private static final long BYTES_PER_PERIOD_MAX = 1 << 20;

    private final LongSupplier deviceWrittenBytes;
    private long lastSequence;
    private long expectedBytes;
    private int polls;
    private int syncs;
    private int idlePeriods;

    IdleDetector(final LongSupplier deviceWrittenBytes)
    {
        this.deviceWrittenBytes = deviceWrittenBytes;
    }

    /** Returns whether the disk is idle. */
    boolean poll(final long durableSequence)
    {
        syncs += durableSequence == lastSequence ? 0 : 1;
        lastSequence = durableSequence;
        if (syncs > SYNCS_PER_PERIOD_MAX)
        {
            reset();
        }
        else if (++polls == POLLS_PER_PERIOD)
        {
            final long bytes = deviceWrittenBytes.getAsLong();
            idlePeriods = bytes - expectedBytes > BYTES_PER_PERIOD_MAX ? 0 : Math.min(IDLE_PERIODS_MIN, idlePeriods + 1);
            expectedBytes = bytes;
            polls = 0;
            syncs = 0;
        }

        return IDLE_PERIODS_MIN == idlePeriods;
    }

    /** Excludes the caller's own write from the device's load. */
    void onOwnWrite(final int bytes)
    {
        expectedBytes += bytes;
    }

    /** Regards the disk as busy until it has been observed again. */
    void reset()
    {
        polls = 0;
        syncs = 0;
        idlePeriods = 0;
    }
}
