package io.belay.replication.internal.followerfeed;

import io.belay.replication.internal.follower.FollowerClient;
import io.belay.replication.internal.follower.FollowerReport;
import io.belay.replication.log.SharedMarketStates;
import io.belay.sbe.repair.FollowerResponseEncoder;
import io.belay.sbe.repair.FollowerStatusDecoder;
import io.belay.transport.OutboundStream;
import org.agrona.collections.Long2ObjectHashMap;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Feeds one follower with all of its markets. One scan stays at the end of the journal. Catch-up scans serve the markets that
 * have just been subscribed to, until they have reached it. Only markets that are about equally far behind share a catch-up.
 * Nothing is read while the stream is back pressured, which bounds the memory for a slow follower.
 */
final class FollowerFeed implements AutoCloseable
{
    /**
     * A market does not wait for a scan that is more than this many times as far behind. The number of scans therefore grows only
     * with the logarithm of the backlog.
     */
    private static final int BACKLOG_RATIO_MAX = 4;
    /** Reading this many more entries costs less than another scan. */
    private static final int SHORT_BACKLOG = 1024;
    /** For this long after a status, a full stream explains the follower's silence: it is busy with what was sent. */
    private static final long BUSY_NS_MAX = 60_000_000_000L;

    final int nodeId;

    private final FeedContext context;
    private final FeedPublisher publisher;
    private final List<MarketFeed> markets = new CopyOnWriteArrayList<>();
    private final Long2ObjectHashMap<MarketFeed> byMarketId = new Long2ObjectHashMap<>();
    private final List<MarketFeed> awaitingResponse = new ArrayList<>();
    private final List<MarketFeed> withQueuedEntries = new ArrayList<>();
    private final FeedScan live;
    /** Each one began nearer to the end of the journal than those before it. */
    private final List<FeedScan> catchUps = new ArrayList<>();
    private boolean hasWaitingMarkets;
    /** The time at which a market was last found to be streaming, or the follower to be busy. */
    private long activeNs;
    private long statusNs;
    /** The time of the last status, or of the last sample of the lag in place of one. */
    private long sampledNs;

    FollowerFeed(final FeedContext context, final int nodeId, final OutboundStream stream, final long nowNs)
    {
        this.context = context;
        this.nodeId = nodeId;
        activeNs = nowNs;
        sampledNs = nowNs;
        publisher = new FeedPublisher(context.nodeId(), stream);
        live = new FeedScan(context, publisher, byMarketId);
    }

    void addMarket(final long marketId, final SharedMarketStates.SharedState sharedState, final FollowerReport report)
    {
        if (byMarketId.containsKey(marketId))
        {
            return;
        }

        final MarketFeed market = new MarketFeed(context, marketId, sharedState, report, publisher, withQueuedEntries);
        markets.add(market);
        byMarketId.put(marketId, market);
    }

    void removeMarket(final long marketId)
    {
        final MarketFeed market = byMarketId.remove(marketId);
        if (null != market)
        {
            market.end();
            markets.remove(market);
            awaitingResponse.remove(market);
        }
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
        statusNs = nowNs;
        sampledNs = nowNs;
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

        for (int i = catchUps.size() - 1; i >= 0; i--)
        {
            final FeedScan catchUp = catchUps.get(i);
            if (markets.stream().noneMatch((market) -> catchUp == market.scan))
            {
                endCatchUp(i);
            }
        }
    }

    /** Returns whether more entries could be sent at once. */
    boolean doWork(final long nowNs)
    {
        sampleLagIfSilent(nowNs);
        // Renewed subscriptions would send again what the stream still holds.
        final boolean isFull = publisher.isBackPressured() || !awaitingResponse.isEmpty();
        activeNs = isFull && nowNs - statusNs < BUSY_NS_MAX ? nowNs : activeNs;
        if (live.isOpen() && nowNs - activeNs > context.timing().timeoutNs())
        {
            markets.forEach(MarketFeed::end);
            closeScans();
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
        final boolean isCatchUpBehind = pollCatchUps(nowNs);

        return publisher.flush() && (isLiveBehind || isCatchUpBehind);
    }

    /** A follower that is down lags only from a market's next entry on. */
    private void sampleLagIfSilent(final long nowNs)
    {
        if (nowNs - sampledNs >= 2 * context.timing().statusIntervalNs())
        {
            sampledNs = nowNs;
            for (int i = 0; i < markets.size(); i++)
            {
                markets.get(i).sampleLag(nowNs);
            }
        }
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

    /** Begins with the market that is furthest behind, so that the others can share its scan. */
    private void assignScans()
    {
        hasWaitingMarkets = false;
        if (live.isOpen() || live.open(context.journal().durableSequence() + 1))
        {
            markets.stream().filter(MarketFeed::isWaitingForScan).sorted(Comparator.comparingLong(MarketFeed::fromSequence))
                .forEachOrdered(this::assignScan);
        }
    }

    /** If every suitable scan has already passed the market's entries, the market waits until one of them has ended. */
    private void assignScan(final MarketFeed market)
    {
        final long backlog = live.nextSequence() - market.fromSequence();
        if (backlog <= 0)
        {
            market.scan = live;
            return;
        }

        boolean hasSuitableScan = false;
        for (final FeedScan catchUp : catchUps)
        {
            if (live.nextSequence() - catchUp.nextSequence() <= BACKLOG_RATIO_MAX * backlog + SHORT_BACKLOG)
            {
                hasSuitableScan = true;
                market.scan = catchUp.nextSequence() <= market.fromSequence() ? catchUp : market.scan;
            }
        }

        if (!hasSuitableScan)
        {
            market.scan = new FeedScan(context, publisher, byMarketId);
            if (market.scan.open(market.fromSequence()))
            {
                catchUps.add(market.scan);
            }
        }
    }

    /** The shortest catch-up comes first, because a long one fills the stream. */
    private boolean pollCatchUps(final long nowNs)
    {
        if (!live.isOpen())
        {
            hasWaitingMarkets |= !catchUps.isEmpty(); // That scan has failed, and must be opened again.
            return false;
        }

        boolean hasMore = false;
        for (int i = catchUps.size() - 1; i >= 0; i--)
        {
            final FeedScan catchUp = catchUps.get(i);
            hasMore |= catchUp.poll(live.nextSequence(), nowNs);
            if (!catchUp.isOpen() || catchUp.nextSequence() >= live.nextSequence())
            {
                endCatchUp(i);
            }
        }

        return hasMore;
    }

    /** Ends a catch-up that has reached the live scan, or has no markets left. */
    private void endCatchUp(final int index)
    {
        catchUps.remove(index).passMarketsTo(live);
        hasWaitingMarkets = true;
    }

    private void closeScans()
    {
        live.close();
        catchUps.forEach(FeedScan::close);
        catchUps.clear();
    }

    @Override
    public void close()
    {
        closeScans();
        publisher.close();
    }
}
