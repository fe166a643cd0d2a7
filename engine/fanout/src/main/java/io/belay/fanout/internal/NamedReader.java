package io.belay.fanout.internal;

import io.belay.fanout.ObservedReader;
import io.belay.support.internal.NamePatterns;

import java.util.Map;
import java.util.Set;

/**
 * What a running or stopped named reader has read, and which other markets it will read. Unlike {@link ObservedReader}, it never
 * omits a damaged status.
 *
 * @param txids     the last delivered txid by market id; null if the status is unreadable.
 * @param permitted the markets that a reader of all markets may read; null for other readers, and for versions up to 0.3.0.
 * @param excluded  the ids of the markets that it reads at other servers.
 */
public record NamedReader(String name, long nodeId, Map<Long, Long> txids, NamePatterns permitted, Set<Long> excluded)
{
    /** Returns whether this is a reader of all markets that has not seen a market, which may not be {@link #permitted}. */
    public boolean hasNotSeen(final long marketId)
    {
        return null != permitted && !txids.containsKey(marketId) && !excluded.contains(marketId);
    }
}
