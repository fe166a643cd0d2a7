package io.belay.replication.term;

import java.util.stream.IntStream;

import io.belay.journal.EpochChain;
import io.belay.replication.feed.ReplicaWords;
import io.belay.replication.log.OwnerNode;
import io.belay.sbe.wal.Claim;
import io.belay.wire.Epoch;
import org.agrona.collections.IntHashSet;

/**
 * Checks with the other nodes before a term starts on possibly outdated knowledge.
 * <p>
 * An owner that starts with an empty journal either has a new market or has lost its disk. In the latter case it does not know
 * the last replica set, because its configured standby may have been replaced. The same applies to an owner whose standby has
 * lost its disk. The owner therefore asks all other nodes for their newest established epoch. It normally waits only briefly,
 * because a node may be configured before it exists. If the local disk is known to be lost, it waits until every node has
 * responded.
 */
final class FirstTerm
{
    /** The id of all requests of this check. They need no correlation, because any response is equally valid. */
    static final long INQUIRY = 0;

    private static final long ANSWER_NS = 500_000_000L;
    private static final long ASK_AGAIN_NS = 50_000_000L;

    private final PlacedMarket market;
    private final OwnerNode node;
    private final PeerNodes nodes;
    private final MissingOwner missingOwner;
    /** The newest established epoch that another node has reported. */
    private long heardEpoch = Epoch.NONE;
    private final IntHashSet answered = new IntHashSet();
    private boolean isOver;
    private boolean isStranded;
    private long lastNs;
    private long nextNs;
    private long endNs;

    FirstTerm(
        final PlacedMarket market, final OwnerNode node, final PeerNodes nodes, final MissingOwner missingOwner)
    {
        this.market = market;
        this.node = node;
        this.nodes = nodes;
        this.missingOwner = missingOwner;
        lastNs = node.nanoTime() - ANSWER_NS;
        isOver = !market.log().chain().isEmpty();
    }

    /** Ends the check, because this process has established a term. */
    void end()
    {
        isOver = true;
    }

    /** Restarts the check, because the intended standby has lost its disk and may have owned the market with another standby. */
    void doubt()
    {
        isOver = false;
    }

    /** Returns whether the check is unnecessary. That includes a promoted node, which has replicated from the previous owner. */
    private boolean isSure()
    {
        return !market.log().chain().isEmpty() && (isOver || Claim.OWNS != market.term.claim());
    }

    /**
     * Returns whether an empty journal may be restored from a standby that reports this chain. A standby that has since been
     * released may have entries that were never committed, and restoring them would diverge from the other nodes' logs.
     */
    boolean mayTakeFrom(final EpochChain stated, final long nowNs)
    {
        final int newest = stated.newestEstablished();
        heardEpoch = newest < 0 ? heardEpoch : Math.max(heardEpoch, stated.epoch(newest));

        final boolean mayTake = !market.log().chain().isEmpty() || mayBegin(nowNs);
        final String silentNode = mayTake && market.log().chain().isEmpty() ? silentNode() : null;
        if (null != silentNode && !isStranded)
        {
            market.trouble(ReplicaWords.mayHoldMore(
                market.name(), silentNode, nodes.name(market.term.linkNodeId())));
        }

        isStranded = null != silentNode;

        return mayTake && !isStranded;
    }

    /** Returns whether ownership is undetermined because a node that may know a newer epoch is unresponsive. */
    boolean isStranded()
    {
        return isStranded;
    }

    /**
     * Returns the name of a node that has not responded, or null. That node may be the only one with the market's newest entries,
     * and appending without them would make the logs diverge.
     */
    private String silentNode()
    {
        final int standbyNodeId = market.term.linkNodeId();

        return IntStream.of(nodes.others()).filter((nodeId) -> nodeId != standbyNodeId && !answered.contains(nodeId))
            .mapToObj(nodes::name).findFirst().orElse(null);
    }

    /**
     * Returns whether a term may start, because no node has reported a newer epoch within the waiting time. The caller polls this
     * method, which sends and repeats the requests.
     */
    boolean mayBegin(final long nowNs)
    {
        final int standbyNodeId = market.term.linkNodeId();
        if (isSure() || !nodes.isAnyBeside(standbyNodeId))
        {
            return true;
        }

        if (nowNs - lastNs >= ANSWER_NS)
        {
            answered.clear();
            nextNs = nowNs;
            endNs = nowNs + 2 * node.config().replicaTimeoutNs();
        }

        lastNs = nowNs;
        if (nowNs - nextNs >= 0)
        {
            nextNs = nowNs + ASK_AGAIN_NS;
            if (nodes.askHoldings(INQUIRY, market.log().marketId(), standbyNodeId) && endNs - nowNs > ANSWER_NS)
            {
                endNs = nowNs + ANSWER_NS; // All requests were sent, so a shorter wait is enough.
            }
        }

        return nowNs - endNs >= 0;
    }

    /** Handles another node's replica status. If it names a newer established epoch, the market continues from that epoch. */
    Decision onHolding(final Holding holding, final long nowNs)
    {
        answered.add(holding.nodeId());
        final long epoch = holding.epoch();
        if (!market.isOwner() || !market.isBetweenTerms() || isSure() ||
            epoch <= Math.max(heardEpoch, market.log().history().lastEpoch()))
        {
            return null;
        }

        heardEpoch = epoch;
        missingOwner.hear(epoch);
        lastNs = nowNs - ANSWER_NS; // Restart the check, this time including the previously intended standby.

        return Epoch.nodeId(epoch) == node.id() ?
            Decision.begin(market.pair(Claim.OWNS, holding.nodeId()), ReplicaWords.isHeld(epoch)) :
            Decision.follow(Epoch.nodeId(epoch), ReplicaWords.isHeld(epoch));
    }
}
