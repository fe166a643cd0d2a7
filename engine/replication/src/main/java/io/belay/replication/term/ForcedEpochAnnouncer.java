package io.belay.replication.term;

import io.belay.journal.CommonPoint;
import io.belay.journal.EpochAllocator;
import io.belay.journal.EpochChain;
import io.belay.replication.feed.OwnerLink;
import io.belay.replication.feed.OwnerLinks;
import io.belay.replication.internal.fencing.HistoryFence;
import io.belay.replication.log.OwnerNode;
import io.belay.wire.Epoch;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.Long2LongHashMap;

import java.util.ArrayList;
import java.util.List;

/**
 * Tells every other node of the forced promotions that this node knows, because the replicas that such a promotion has bypassed
 * could otherwise continue with each other. Every node does so, whatever its role: the promoted node may be long gone when they
 * return. A notice is repeated until it is confirmed, and again whenever the other node returns.
 */
final class ForcedEpochAnnouncer
{
    /** The id of the response that confirms a notice. */
    static final long CONFIRMATION_ID = 11;

    private static final int NOTICES_PER_ROUND_MAX = 256;
    private static final int FORCED_EPOCHS_MAX = 32;

    private final OwnerNode node;
    private final PeerNodes nodes;
    private final OwnerLinks links;
    private final List<OwnerMarket> markets;
    private final List<Peer> peers = new ArrayList<>();
    private final Int2ObjectHashMap<Peer> peersById = new Int2ObjectHashMap<>();

    private static final class Peer
    {
        private final PeerPublisher publisher;
        private final Long2LongHashMap confirmedEpochs = new Long2LongHashMap(Epoch.NONE);
        private long lastInquiryNs;

        Peer(final PeerPublisher publisher, final long nowNs)
        {
            this.publisher = publisher;
            lastInquiryNs = nowNs - RestartInquiry.TIMEOUT_NS;
        }
    }

    ForcedEpochAnnouncer(final OwnerNode node, final PeerNodes nodes, final OwnerLinks links, final List<OwnerMarket> markets)
    {
        this.node = node;
        this.nodes = nodes;
        this.links = links;
        this.markets = markets;
    }

    /** Must be called after the other nodes have been connected. Until then nothing is announced. */
    void enable()
    {
        peers.clear();
        peersById.clear();
        for (final int nodeId : nodes.otherNodeIds())
        {
            final Peer peer = new Peer(nodes.publisher(nodeId), node.nanoTime());
            peers.add(peer);
            peersById.put(nodeId, peer);
        }
    }

    /** Sends the notices that are due. Allocates only if there are any. */
    void doPeriodicWork()
    {
        for (int i = peers.size() - 1; i >= 0; i--)
        {
            final Peer peer = peers.get(i);
            final OwnerLink link = links.to(peer.publisher.nodeId());
            if (link.hasMissedForcedEpochs)
            {
                link.hasMissedForcedEpochs = false;
                peer.confirmedEpochs.clear();
            }

            if (link.acceptsForcedEpochs())
            {
                announceTo(peer);
            }
        }
    }

    /** Handles the inquiry of a node that has restarted. Returns whether all notices have been sent, so that it may continue. */
    boolean onInquiry(final int nodeId, final long nowNs)
    {
        final Peer peer = peersById.get(nodeId);
        if (null == peer)
        {
            return true;
        }

        if (nowNs - peer.lastInquiryNs >= RestartInquiry.TIMEOUT_NS)
        {
            peer.confirmedEpochs.clear(); // An earlier process has confirmed them, and may not have stored them.
        }

        peer.lastInquiryNs = nowNs;
        return announceTo(peer);
    }

    void onConfirmation(final int nodeId, final long marketId, final long epoch)
    {
        final Peer peer = peersById.get(nodeId);
        if (null != peer && Epoch.NONE != epoch)
        {
            peer.confirmedEpochs.put(marketId, epoch);
        }
    }

    /** Returns whether every unconfirmed notice was sent. */
    private boolean announceTo(final Peer peer)
    {
        int sentCount = 0;
        for (int i = markets.size() - 1; i >= 0; i--)
        {
            final OwnerMarket market = markets.get(i);
            final long marketId = market.log().marketId();
            final HistoryFence fence = market.sharedState().activeFence();
            final EpochChain chain = market.sharedState().chain();
            final long epoch = null != fence ? fence.epoch() : market.sharedState().newestEstablished();
            if (EpochAllocator.isForced(epoch) && epoch != peer.confirmedEpochs.get(marketId))
            {
                final List<HistoryFence> fences = null != fence ? List.of(fence) : fencesOf(chain);
                if (!fences.isEmpty() &&
                    (++sentCount > NOTICES_PER_ROUND_MAX || !peer.publisher.forcedEpochNotice(marketId, fences)))
                {
                    return false;
                }
            }
        }

        return true;
    }

    /** Returns a fence for each of the newest forced promotions of a history, oldest first. */
    private static List<HistoryFence> fencesOf(final EpochChain chain)
    {
        final List<HistoryFence> fences = new ArrayList<>();
        final int newest = chain.newestEstablished();
        for (int i = newest; i >= 0 && fences.size() < FORCED_EPOCHS_MAX; i--)
        {
            final long previous = 0 == i ? Epoch.NONE : chain.epoch(i - 1);
            if (EpochAllocator.isForcedStep(previous, chain.epoch(i)))
            {
                fences.add(0, new HistoryFence(
                    chain.epoch(newest), CommonPoint.origin(chain), chain.epoch(i), previous, chain.firstTxid(i)));
            }
        }

        return fences;
    }
}
