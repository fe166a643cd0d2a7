package io.belay.replication;

/**
 * By this the snapshots' thread has the owner's agent renew the ceilings of markets that are open and quiet. It writes no entry
 * itself, and neither waits for the other: reminders that the owner has not seen yet count as one.
 */
public final class CeilingReminder
{
    /** A small part of the second that a ceiling has left when it is due, since the thread may be parked for a while. */
    private static final long INTERVAL_NS = 200_000_000L;

    private volatile boolean isGiven;
    private long nextNs;

    CeilingReminder(final long nowNs)
    {
        nextNs = nowNs;
    }

    /** Of the snapshots' thread, each duty cycle. It is no work: a thread that only reminds should park. */
    public void remind(final long nowNs)
    {
        if (nowNs - nextNs >= 0)
        {
            nextNs = nowNs + INTERVAL_NS;
            isGiven = true;
        }
    }

    /** Of the owner's thread: whether it was reminded since it last asked. */
    boolean take()
    {
        if (!isGiven)
        {
            return false;
        }

        isGiven = false;

        return true;
    }
}
