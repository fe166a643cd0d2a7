package io.belay.fanout;

import org.agrona.collections.Long2ObjectHashMap;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A reader's view of the markets in a {@link LiveLog}. A market without a row has no watermarks. Not thread-safe. */
final class LiveMarkets
{
    private final LiveLog live;
    private final Long2ObjectHashMap<LiveLog.Market> byId = new Long2ObjectHashMap<>();
    /** Has null for a free row. */
    private final List<LiveLog.Market> byIndex = new ArrayList<>();
    private long changeCount = -1;

    LiveMarkets(final LiveLog live)
    {
        this.live = live;
    }

    /** Reports the changes since the last call. If there are none, it costs one read of shared memory. */
    void poll(final Consumer<LiveLog.Market> onAdded, final Consumer<LiveLog.Market> onRemoved)
    {
        final long count = live.changeCount();
        for (int i = 0; count != changeCount && i < live.rowCount(); i++)
        {
            if (i == byIndex.size())
            {
                byIndex.add(null);
            }

            final LiveLog.Market known = byIndex.get(i);
            if (null != known && !live.has(known))
            {
                byIndex.set(i, null);
                byId.remove(known.id());
                onRemoved.accept(known);
            }

            final LiveLog.Market added = null == byIndex.get(i) ? live.market(i) : null;
            if (null != added)
            {
                byIndex.set(i, added);
                byId.put(added.id(), added);
                onAdded.accept(added);
            }
        }

        changeCount = count;
    }

    long committedPosition(final long marketId)
    {
        final LiveLog.Market market = byId.get(marketId);

        return null == market ? 0 : validated(live.committedPosition(market.row()), market);
    }

    long committedTxid(final long marketId)
    {
        final LiveLog.Market market = byId.get(marketId);

        return null == market ? 0 : validated(live.committedTxid(market.row()), market);
    }

    private long validated(final long watermark, final LiveLog.Market market)
    {
        return live.has(market) ? watermark : 0;
    }

    boolean isStale(final long marketId)
    {
        final LiveLog.Market market = byId.get(marketId);

        return null == market || live.isStale(market.index());
    }

    boolean isFollower(final long marketId)
    {
        final LiveLog.Market market = byId.get(marketId);

        return null != market && live.isFollower(market.index());
    }
}
