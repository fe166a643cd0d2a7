package io.belay.replication.internal.followerfeed;

import io.belay.replication.internal.follower.FollowerClient;
import io.belay.replication.internal.follower.FollowerReport;
import io.belay.replication.log.SharedMarketStates;
import io.belay.sbe.repair.FollowerResponseEncoder;
import io.belay.sbe.repair.FollowerStatusDecoder;
import io.belay.transport.OutboundStream;
import org.agrona.collections.Long2ObjectHashMap;

import java.util.ArrayList;
import java.util.List;

/**
 * Feeds one follower with all of its markets. One scan stays at the end of the journal. A second one serves the markets that have
 * just been subscribed to, until it has reached the first, so a market that is far behind does not hold back the current ones.
 * Nothing is read while the stream is back pressured, which bounds the memory for a slow follower.
 */
final class FollowerFeed implements AutoCloseable
{
    final int nodeId;

    private final FeedContext context;
    private final FeedPublisher publisher;
    private final List<MarketFeed> markets = new ArrayList<>();
    private final Long2ObjectHashMap<MarketFeed> byMarketId = new Long2ObjectHashMap<>();
    private final List<MarketFeed> awaitingResponse = new ArrayList<>();
    private final List<MarketFeed> withQueuedEntries = new ArrayList<>();
    private final FeedScan live;
    private final FeedScan catchUp;
    private boolean hasWaitingMarkets;
    /** The time at which a market was last found to be streaming. */
    private long activeNs;

    FollowerFeed(final FeedContext context, final int nodeId, final OutboundStream stream, final long nowNs)
    {
        this.context = context;
        this.nodeId = nodeId;
        activeNs = nowNs;
        publisher = new FeedPublisher(context.nodeId(), stream);
        live = new FeedScan(context, publisher, byMarketId);
        catchUp = new FeedScan(context, publisher, byMarketId);
    }

    void addMarket(final long marketId, final SharedMarketStates.SharedState sharedState, final FollowerReport report)
    {
        final MarketFeed market = new MarketFeed(context, marketId, sharedState, report, publisher, withQueuedEntries);
        markets.add(market);
        byMarketId.put(marketId, market);
    }

    long neededSequence()
    {
        return markets.stream().mapToLong(MarketFeed::neededSequence).min().orElse(Long.MAX_VALUE);
    }

    boolean isFeeding()
    {
        return live.isOpen();
    }

    void onStatus(final FollowerStatusDecoder status, final long nowNs)
    {
        for (final FollowerStatusDecoder.MarketsDecoder element : status.markets())
        {
            final MarketFeed market = byMarketId.get(element.marketId());
            if (null != market && market.onStatus(element, nowNs))
            {
                hasWaitingMarkets |= market.isWaitingForScan();
                activeNs = market.isStreaming() ? nowNs : activeNs;
                if (!market.isResponseDue)
                {
                    market.isResponseDue = true;
                    awaitingResponse.add(market);
                }
            }
        }

        if (catchUp.isOpen() && markets.stream().noneMatch((market) -> catchUp == market.scan))
        {
            catchUp.close();
            hasWaitingMarkets = true;
        }
    }

    /** Returns whether more entries could be sent at once. */
    boolean doWork(final long nowNs)
    {
        if (live.isOpen() && nowNs - activeNs > context.timing().timeoutNs())
        {
            markets.forEach(MarketFeed::end);
            live.close();
            catchUp.close();
        }

        // A response declares the earlier entries as sent, and the first one of a subscription must precede its entries.
        if (!publisher.flush() || !sendResponses() || !sendQueuedEntries(nowNs))
        {
            return false;
        }

        if (hasWaitingMarkets)
        {
            assignScans();
        }

        final boolean isLiveBehind = live.poll(Long.MAX_VALUE, nowNs);
        final boolean isCatchUpBehind = pollCatchUp(nowNs);

        return publisher.flush() && (isLiveBehind || isCatchUpBehind);
    }

    private boolean sendResponses()
    {
        while (!awaitingResponse.isEmpty())
        {
            final int count = Math.min(awaitingResponse.size(), FollowerClient.MARKETS_PER_MESSAGE);
            final FollowerResponseEncoder.MarketsEncoder response = publisher.beginResponse(count);
            for (int i = 1; i <= count; i++)
            {
                awaitingResponse.get(awaitingResponse.size() - i).encodeResponse(response.next());
            }

            if (!publisher.endResponse())
            {
                return false;
            }

            for (int i = 0; i < count; i++)
            {
                awaitingResponse.remove(awaitingResponse.size() - 1).isResponseDue = false;
            }
        }

        return true;
    }

    private boolean sendQueuedEntries(final long nowNs)
    {
        for (int i = withQueuedEntries.size() - 1; i >= 0 && !publisher.isBackPressured(); i--)
        {
            if (withQueuedEntries.get(i).sendQueuedEntries(nowNs))
            {
                withQueuedEntries.remove(i);
            }
        }

        return !publisher.isBackPressured();
    }

    /** Adds the waiting markets to the catch-up. One whose entries that scan has already passed waits for the next. */
    private void assignScans()
    {
        hasWaitingMarkets = false;
        if (!live.isOpen() && !live.open(context.journal().durableSequence() + 1))
        {
            return;
        }

        long fromSequence = catchUp.isOpen() ? catchUp.nextSequence() : Long.MAX_VALUE;
        for (int i = 0; i < markets.size() && !catchUp.isOpen(); i++)
        {
            final MarketFeed market = markets.get(i);
            fromSequence = market.isWaitingForScan() ? Math.min(fromSequence, market.fromSequence()) : fromSequence;
        }

        for (int i = 0; i < markets.size(); i++)
        {
            final MarketFeed market = markets.get(i);
            if (market.isWaitingForScan() && market.fromSequence() >= fromSequence)
            {
                market.scan = market.fromSequence() >= live.nextSequence() ? live : catchUp;
            }
        }

        if (!catchUp.isOpen() && fromSequence < live.nextSequence())
        {
            catchUp.open(fromSequence);
        }
    }

    private boolean pollCatchUp(final long nowNs)
    {
        if (!catchUp.isOpen())
        {
            return false;
        }

        if (!live.isOpen())
        {
            hasWaitingMarkets = true; // That scan has failed, and must be opened again.
            return false;
        }

        final boolean hasMore = catchUp.poll(live.nextSequence(), nowNs);
        if (catchUp.isOpen() && catchUp.nextSequence() >= live.nextSequence())
        {
            catchUp.passMarketsTo(live);
            hasWaitingMarkets = true;
        }

        return hasMore;
    }

    @Override
    public void close()
    {
        live.close();
        catchUp.close();
        publisher.close();
    }
}
