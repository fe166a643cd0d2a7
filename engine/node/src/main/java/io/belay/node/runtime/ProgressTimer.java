package io.belay.node.runtime;

/** Measures for how long a polled value has stayed the same. Not thread-safe. */
final class ProgressTimer
{
    /** The value of a task that has no work, for which no time is counted. */
    static final long IDLE = -1;

    private long last = IDLE;
    private long changedNs;

    long unchangedNs(final long value, final long nowNs)
    {
        if (value != last || IDLE == value)
        {
            last = value;
            changedNs = nowNs;
        }

        return nowNs - changedNs;
    }
}
