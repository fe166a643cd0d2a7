package io.belay.node.status;

import java.util.concurrent.TimeUnit;

import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

/**
 * Tracks whether the owner agent and the journal agent are running. Each records a heartbeat ten times a second, and the mark
 * file shows the older of their latest heartbeats. A gap in both agents' heartbeats reveals that the whole process was paused.
 */
public final class AgentHeartbeats
{
    /** A pause that ended longer ago than this is not considered to be the cause of a failure. */
    private static final long RECENT_NS = TimeUnit.SECONDS.toNanos(5);

    private final NanoClock clock;
    private final EpochClock epochClock;
    private final NodeMarkFile mark;
    private final Heartbeat owner;
    private final Heartbeat journal;

    public AgentHeartbeats(final NanoClock clock, final EpochClock epochClock, final NodeMarkFile mark)
    {
        this.clock = clock;
        this.epochClock = epochClock;
        this.mark = mark;
        owner = new Heartbeat(clock.nanoTime(), epochClock.time());
        journal = new Heartbeat(clock.nanoTime(), epochClock.time());
    }

    /** Records a heartbeat. Called on the owner agent's thread. */
    public void onOwnerHeartbeat()
    {
        heartbeat(owner);
    }

    /** Records a heartbeat. Called on the journal agent's thread. */
    public void onJournalHeartbeat()
    {
        heartbeat(journal);
    }

    /**
     * Returns the length of a current or recent pause of both agents. A slow disk blocks only one of them, and does not count.
     * Thread-safe.
     *
     * @return the length of the pause in nanoseconds.
     */
    public long processPauseNs()
    {
        final long nowNs = clock.nanoTime();

        return Math.min(owner.pauseNs(nowNs), journal.pauseNs(nowNs));
    }

    private void heartbeat(final Heartbeat heartbeat)
    {
        heartbeat.update(clock.nanoTime(), epochClock.time());
        final Heartbeat older = owner.lastNs - journal.lastNs < 0 ? owner : journal;
        mark.touch(older.lastMs, older.lastNs);
    }

    /** The heartbeats of one agent. Written by one thread, and read by others. */
    private static final class Heartbeat
    {
        private volatile long lastNs;
        private volatile long lastMs;
        private volatile boolean hasStarted;
        private volatile long longestNs;
        private volatile long longestEndNs;

        Heartbeat(final long nowNs, final long nowMs)
        {
            lastNs = nowNs;
            lastMs = nowMs;
            longestEndNs = nowNs;
        }

        void update(final long nowNs, final long nowMs)
        {
            final long pauseNs = hasStarted ? nowNs - lastNs : 0; // The time before the first heartbeat is spent opening streams.
            if (pauseNs > longestNs || nowNs - longestEndNs > RECENT_NS)
            {
                longestNs = pauseNs;
                longestEndNs = nowNs;
            }

            lastNs = nowNs;
            lastMs = nowMs;
            hasStarted = true;
        }

        long pauseNs(final long nowNs)
        {
            return !hasStarted ? 0 : Math.max(nowNs - lastNs, nowNs - longestEndNs > RECENT_NS ? 0 : longestNs);
        }
    }
}
