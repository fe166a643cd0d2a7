package io.belay.replication.client;

import io.belay.replication.log.MarketLog;
import io.belay.sbe.client.RefusalCode;

/**
 * Appends of one market that the clock's ceiling holds up: the market was only just opened, a renewal is late, or the clock was
 * set.
 */
final class CeilingWait
{
    private static final long WAIT_NS = 1_000_000_000L;
    private static final long EPISODE_NS = 100_000_000L;

    private final MarketLog log;
    private long sinceNs;
    private long askedNs;

    CeilingWait(final MarketLog log, final long nowNs)
    {
        this.log = log;
        askedNs = nowNs - EPISODE_NS;
    }

    /** Asks for a higher ceiling. */
    RefusalCode await(final long nowNs)
    {
        if (nowNs - askedNs > EPISODE_NS)
        {
            sinceNs = nowNs;
        }

        askedNs = nowNs;
        log.awaitCeiling();

        return nowNs - sinceNs > WAIT_NS ? RefusalCode.CLOCK_CEILING : RefusalCode.NULL_VAL;
    }

    /** Whether an append has just been told to wait. */
    boolean isAsked(final long nowNs)
    {
        return nowNs == askedNs;
    }
}
