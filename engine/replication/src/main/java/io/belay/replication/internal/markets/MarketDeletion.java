package io.belay.replication.internal.markets;

import io.belay.journal.internal.markets.MarketRecord;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Deletes closed markets at their current owner, once nothing needs them. A forced deletion runs at any node. */
final class MarketDeletion extends MarketChange
{
    private final boolean isForced;
    private final Map<Integer, MarketUseSurvey.Inquiry> inquiries = new TreeMap<>();
    /** The nodes that must confirm the tombstones, even if they become unreachable. */
    private final Set<Integer> standbyNodeIds = new TreeSet<>();
    private boolean isPreparing;
    private int changeCount;

    MarketDeletion(
        final MarketListService service, final List<MarketRecord> markets, final boolean isForced, final long timeoutNs)
    {
        super(service, markets, timeoutNs);
        this.isForced = isForced;
    }

    @Override
    String refusalOf(final MarketRecord market)
    {
        final boolean isClosed = service.isClosed(market.marketId());
        if (isDeleted(market) || (isForced && isClosed))
        {
            return null;
        }

        final String notOwner = requireOwner(market);

        return null != notOwner || isClosed ? notOwner : "it is open; run 'belay market close' first";
    }

    @Override
    String pollObstacle(final long nowNs)
    {
        final String obstacle = isForced ? null : pollUse(nowNs);

        return null == obstacle ? null : obstacle + ". To delete regardless, add --force";
    }

    private String pollUse(final long nowNs)
    {
        final String obstacle = firstOf(this::obstacleAtMembers);
        isPreparing = null == obstacle;
        if (null != obstacle)
        {
            return obstacle;
        }

        final Map<Long, Long> lastTxids = new LinkedHashMap<>();
        markets.stream().map((market) -> directory.market(market.marketId())).filter(Objects::nonNull)
            .forEach((market) -> lastTxids.put(market.marketId(), market.pollFinalTxid()));
        if (lastTxids.containsValue(ListedMarket.UNKNOWN_TXID))
        {
            return "the replicas have not confirmed the last txid";
        }

        String use = pollNode(service.self.nodeId(), lastTxids, nowNs);
        for (final MarketListPeer peer : service.peers)
        {
            final String peerUse = !peer.isAvailable() ? null : lastTxids.keySet().stream().allMatch(peer::hasConfirmed) ?
                pollNode(peer.nodeId, lastTxids, nowNs) : "node " + directory.nodeName(peer.nodeId) + " has not stored the close";
            use = null == use ? peerUse : use;
        }

        return use;
    }

    private String pollNode(final int nodeId, final Map<Long, Long> lastTxids, final long nowNs)
    {
        final MarketUseSurvey.Inquiry inquiry =
            inquiries.computeIfAbsent(nodeId, (id) -> service.survey.new Inquiry(id, storedAt(id, lastTxids)));
        isPreparing &= !inquiry.isUsed();

        return inquiry.poll(nowNs);
    }

    /**
     * Omits the markets of which a node is a spare: it never receives their frames, so its readers would wait for ever. The owner
     * decides that, because a node that is joining does not know yet that it is the standby.
     */
    private Map<Long, Long> storedAt(final int nodeId, final Map<Long, Long> lastTxids)
    {
        final Map<Long, Long> stored = new LinkedHashMap<>(lastTxids);
        stored.keySet().removeIf((marketId) ->
        {
            final ListedMarket market = directory.market(marketId);

            return nodeId != service.self.nodeId() && nodeId != market.standbyNodeId() &&
                !market.memberNodeIds().contains(nodeId);
        });

        return stored;
    }

    private String obstacleAtMembers(final MarketRecord market)
    {
        final ListedMarket listed = directory.market(market.marketId());
        if (null == listed)
        {
            return null;
        }

        standbyNodeIds.add(listed.standbyNodeId());

        return Stream.concat(Stream.of(listed.standbyNodeId()), listed.memberNodeIds().stream()).map(this::obstacleAt)
            .filter(Objects::nonNull).findFirst().orElse(listed.isLive() ? null : listed.problem());
    }

    @Override
    boolean isPreparing()
    {
        return isPreparing;
    }

    @Override
    List<MarketRecord> records()
    {
        return advancedTo(MarketRecord.State.DELETED);
    }

    @Override
    String pollEffect(final MarketRecord market)
    {
        changeCount = 0 == changeCount ? service.store.version().changeCount() : changeCount;
        for (final MarketListPeer peer : service.peers)
        {
            if ((peer.isAvailable() || standbyNodeIds.contains(peer.nodeId)) && !peer.hasConfirmedCount(changeCount))
            {
                return "it is deleted here, but not every node has confirmed that";
            }
        }

        return null;
    }

    @Override
    void onEnd()
    {
        inquiries.values().forEach(MarketUseSurvey.Inquiry::end);
    }
}
