package io.belay.replication.internal.clock;

import io.belay.clock.Hlc;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

import java.util.concurrent.TimeUnit;

/**
 * The wall clock without the jumps ahead that the other nodes do not share. Timestamps never go back, so one such jump would
 * stay in them. While a jump is <i>ignored</i>, the time continues from before it at the rate of the monotonic clock. A jump back
 * is always followed, because it does no lasting harm. Must be used on the owner agent's thread.
 */
public final class ClockGuard implements EpochClock
{
    /** A smaller jump is followed. Shards work together in spite of it, and real time soon makes up for it. */
    static final long JUMP_MS_MAX = 45_000;
    /** At the start there is no earlier reading. Nodes whose clocks are this far apart are supported, and keep their own. */
    static final long START_SKEW_MS_MAX = TimeUnit.MINUTES.toMillis(5);
    static final long START_WAIT_NS = TimeUnit.SECONDS.toNanos(1);
    /** Earlier reports may have been sent before a jump of all clocks, or before this machine was suspended. */
    static final long SETTLING_NS = TimeUnit.SECONDS.toNanos(2);
    /** A jump that no node contradicts is followed after this time. */
    static final long UNCONFIRMED_NS = TimeUnit.MINUTES.toNanos(1);
    /** A node that is silent for this long, while others report, has no vote. */
    static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(10);

    private final EpochClock wallClock;
    private final NanoClock nanoClock;
    /** The wall clock of each other node, minus this node's monotonic clock. */
    private final Long2LongHashMap peerOffsetsMs = new Long2LongHashMap(Long.MIN_VALUE);
    private final Long2LongHashMap reportedNsByPeer = new Long2LongHashMap(Long.MIN_VALUE);
    private boolean hasPeers;
    private long lastReportNs;
    private Listener listener;
    /** The last time that was trusted, and the monotonic clock at that time. */
    private long trustedMs;
    private long trustedNs;
    /** The size of a jump that {@link #check} has yet to report, or 0. */
    private long unreportedJumpMs;
    private boolean isIgnoring;
    private boolean isContradicted;
    private long ignoredSinceNs;
    private boolean awaitsFirstReport;
    private boolean isStartDelayed;
    private long startDelayedNs;

    /** Receives the beginning and the end of the time in which a jump is ignored. */
    public interface Listener
    {
        void onIgnored(long jumpMs);

        void onFollowed(String cause, long ignoredNs);
    }

    /** @param hasPeers false for a cluster of one node, which has nothing to compare with and follows every jump. */
    public ClockGuard(final EpochClock wallClock, final NanoClock nanoClock, final boolean hasPeers)
    {
        this.wallClock = wallClock;
        this.nanoClock = nanoClock;
        this.hasPeers = hasPeers;
        awaitsFirstReport = hasPeers;
        trustedMs = wallClock.time();
        trustedNs = nanoClock.nanoTime();
    }

    /** Must be called before the other methods, except {@link #time}. */
    public void listener(final Listener newListener)
    {
        listener = newListener;
    }

    /** Called when a reload may have added the first other node, or removed the last one. */
    public void hasPeers(final boolean hasAny)
    {
        hasPeers = hasAny;
    }

    @Override
    public long time()
    {
        final long wallMs = wallClock.time();

        return wallMs - trustedMs <= JUMP_MS_MAX ? wallMs : withoutJump(wallMs);
    }

    private long withoutJump(final long wallMs)
    {
        final long steadyMs = steadyMs(nanoClock.nanoTime());
        if (!hasPeers || wallMs - steadyMs <= JUMP_MS_MAX)
        {
            return wallMs;
        }

        unreportedJumpMs = isIgnoring ? 0 : wallMs - steadyMs;

        return steadyMs;
    }

    private long steadyMs(final long nowNs)
    {
        return trustedMs + TimeUnit.NANOSECONDS.toMillis(nowNs - trustedNs);
    }

    /** Returns the wall clock as it is, which is what the other nodes compare theirs with. */
    public long wallMs()
    {
        return wallClock.time();
    }

    /** Decides whether to follow the wall clock. Must be called at each heartbeat. */
    public void check()
    {
        final long wallMs = wallClock.time();
        final long nowNs = nanoClock.nanoTime();
        final long jumpMs = hasPeers ? wallMs - steadyMs(nowNs) : 0;
        if (!isIgnoring && Math.max(jumpMs, unreportedJumpMs) > JUMP_MS_MAX)
        {
            isIgnoring = true;
            isContradicted = false;
            ignoredSinceNs = nowNs;
            listener.onIgnored(Math.max(jumpMs, unreportedJumpMs));
        }

        unreportedJumpMs = 0;
        if (jumpMs <= JUMP_MS_MAX)
        {
            follow(wallMs, nowNs, "the clock was set back");
        }
        else if (isConfirmed(wallMs, nowNs))
        {
            follow(wallMs, nowNs, "the clocks of the other nodes agree with it");
        }
        else if (!isContradicted && nowNs - ignoredSinceNs >= UNCONFIRMED_NS)
        {
            follow(wallMs, nowNs, "no other node has contradicted it");
        }
    }

    /** Returns whether this node and at least one other agree, and are a majority of the nodes that report. */
    private boolean isConfirmed(final long wallMs, final long nowNs)
    {
        int agreeingCount = 0;
        int votingCount = 0;
        for (final Long2LongHashMap.KeyIterator i = peerOffsetsMs.keySet().iterator(); i.hasNext();)
        {
            final long nodeId = i.nextValue();
            if (lastReportNs - reportedNsByPeer.get(nodeId) < SILENCE_NS)
            {
                votingCount++;
                agreeingCount += wallMs - peerOffsetsMs.get(nodeId) - TimeUnit.NANOSECONDS.toMillis(nowNs) <= JUMP_MS_MAX ? 1 : 0;
            }
        }

        return agreeingCount > 0 && 2 * agreeingCount >= votingCount;
    }

    private void follow(final long wallMs, final long nowNs, final String cause)
    {
        trustedMs = wallMs;
        trustedNs = nowNs;
        if (isIgnoring)
        {
            isIgnoring = false;
            listener.onFollowed(cause, nowNs - ignoredSinceNs);
        }
    }

    /** Returns whether a jump has been ignored for longer than the nodes need to agree on a correction. */
    public boolean isWallClockWrong()
    {
        return isIgnoring && nanoClock.nanoTime() - ignoredSinceNs >= SETTLING_NS;
    }

    /**
     * Takes note of another node's wall clock.
     *
     * @param lastHlc the highest timestamp that this node has stored or issued. A clock that is behind it is the wrong one.
     */
    public void onReport(final int nodeId, final long peerMs, final long lastHlc)
    {
        final long aheadMs = wallClock.time() - peerMs;
        final long nowNs = nanoClock.nanoTime();
        if (peerOffsetsMs.isEmpty() && !isIgnoring && time() - peerMs > START_SKEW_MS_MAX &&
            Hlc.millis(lastHlc) - peerMs <= JUMP_MS_MAX)
        {
            trustedMs = peerMs;
            trustedNs = nowNs;
        }

        awaitsFirstReport = false;
        isContradicted |= isWallClockWrong() && aheadMs > JUMP_MS_MAX;
        peerOffsetsMs.put(nodeId, peerMs - TimeUnit.NANOSECONDS.toMillis(nowNs));
        reportedNsByPeer.put(nodeId, nowNs);
        lastReportNs = nowNs;
    }

    /** Notes that a node is reachable whose version does not report its clock. */
    public void onPeerWithoutReports()
    {
        awaitsFirstReport = false;
    }

    /**
     * Returns whether the first timestamp should wait for another node's report, because the node either has been down for long
     * or has started with a wrong clock.
     *
     * @param lastHlc the highest timestamp that this node has stored.
     */
    public boolean delaysStart(final long lastHlc)
    {
        if (!awaitsFirstReport || Hlc.NONE == lastHlc || time() - Hlc.millis(lastHlc) <= START_SKEW_MS_MAX)
        {
            return false;
        }

        final long nowNs = nanoClock.nanoTime();
        startDelayedNs = isStartDelayed ? startDelayedNs : nowNs;
        isStartDelayed = true;

        return nowNs - startDelayedNs < START_WAIT_NS;
    }
}
