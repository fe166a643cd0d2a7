package io.belay.replication.client;

import io.belay.replication.log.MarketLog;
import io.belay.sbe.client.RefusalCode;

/**
 * Tracks how long the appends of one market have been blocked by the clock ceiling. That happens when the market was just opened,
 * a renewal is late, or the wall clock has jumped forward.
 * <p>
 * A renewal is committed after the market's earlier entries, so each commit of one of those is progress.
 */
final class CeilingWait
{
    private static final long TIMEOUT_MIN_NS = 1_000_000_000L;
    private static final long RESET_AFTER_NS = 100_000_000L;

    private final MarketLog log;
    private final long timeoutNs;
    /** Later commits are no progress, or renewals that each expire before they are committed would block appends for ever. */
    private long awaitedPosition;
    private long reachedPosition;
    private long lastTxid;
    private long lastProgressNs;
    private long lastRequestNs;

    CeilingWait(final MarketLog log, final long replicaTimeoutNs, final long nowNs)
    {
        this.log = log;
        timeoutNs = Math.max(TIMEOUT_MIN_NS, replicaTimeoutNs);
        lastRequestNs = nowNs - RESET_AFTER_NS;
    }

    /**
     * Requests a higher ceiling. Returns {@link RefusalCode#NULL_VAL} if the append should wait, or
     * {@link RefusalCode#CLOCK_CEILING} once the wait has made no progress for too long.
     */
    RefusalCode await(final long nowNs)
    {
        log.awaitCeiling();
        final boolean isNewWait = nowNs - lastRequestNs > RESET_AFTER_NS || log.lastTxid() != lastTxid;
        lastRequestNs = nowNs;
        lastTxid = log.lastTxid();
        if (isNewWait)
        {
            awaitedPosition = log.lastPosition();
        }

        final long position = Math.min(log.committedPosition(), awaitedPosition);
        if (isNewWait || position != reachedPosition)
        {
            reachedPosition = position;
            lastProgressNs = nowNs;
        }

        return nowNs - lastProgressNs > timeoutNs ? RefusalCode.CLOCK_CEILING : RefusalCode.NULL_VAL;
    }

    /**
     * Returns whether {@link #await} was called at exactly this time, which means that the current append is blocked by the
     * ceiling.
     */
    boolean wasRequestedAt(final long nowNs)
    {
        return nowNs == lastRequestNs;
    }
}
