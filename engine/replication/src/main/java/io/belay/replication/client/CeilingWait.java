package io.belay.replication.client;

import io.belay.replication.log.MarketLog;
import io.belay.sbe.client.RefusalCode;

/**
 * Tracks how long the appends of one market have been blocked by the clock ceiling. That happens when the market was just opened,
 * a renewal is late, or the wall clock has jumped forward.
 */
final class CeilingWait
{
    private static final long TIMEOUT_NS = 1_000_000_000L;
    private static final long RESET_AFTER_NS = 100_000_000L;

    private final MarketLog log;
    private long blockedSinceNs;
    private long lastRequestNs;

    CeilingWait(final MarketLog log, final long nowNs)
    {
        this.log = log;
        lastRequestNs = nowNs - RESET_AFTER_NS;
    }

    /**
     * Requests a higher ceiling. Returns {@link RefusalCode#NULL_VAL} if the append should wait, or
     * {@link RefusalCode#CLOCK_CEILING} once appends have been blocked for too long.
     */
    RefusalCode await(final long nowNs)
    {
        if (nowNs - lastRequestNs > RESET_AFTER_NS)
        {
            blockedSinceNs = nowNs;
        }

        lastRequestNs = nowNs;
        log.awaitCeiling();

        return nowNs - blockedSinceNs > TIMEOUT_NS ? RefusalCode.CLOCK_CEILING : RefusalCode.NULL_VAL;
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
