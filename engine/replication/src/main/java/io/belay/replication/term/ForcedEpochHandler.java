package io.belay.replication.term;

import io.belay.journal.EpochChain;
import io.belay.replication.feed.ReplicaErrorMessages;
import io.belay.replication.internal.fencing.DurableFences;
import io.belay.replication.internal.fencing.HistoryFence;
import io.belay.replication.log.OwnerNode;
import io.belay.replication.log.SharedMarketStates;
import io.belay.sbe.lease.ForcedEpochNoticeDecoder;
import io.belay.sbe.wal.Claim;
import io.belay.wire.Epoch;

/** Fences a market on this node when another node reports a forced promotion that the local journal lacks. */
final class ForcedEpochHandler
{
    private final OwnerNode node;
    private final PeerNodes nodes;
    private final SharedMarketStates sharedStates;
    /** Null until fencing is enabled. */
    private DurableFences durable;

    ForcedEpochHandler(final OwnerNode node, final PeerNodes nodes, final SharedMarketStates sharedStates)
    {
        this.node = node;
        this.nodes = nodes;
        this.sharedStates = sharedStates;
    }

    /** Applies the fences of earlier processes. Must be called before markets are added. */
    void enable(final DurableFences fences)
    {
        durable = fences;
        fences.copy().forEach(sharedStates::setFence);
    }

    /** Reports a stored fence that keeps a market from starting. */
    void onMarketAdded(final OwnerMarket market)
    {
        if (market.isFenced())
        {
            final HistoryFence fence = market.sharedState().activeFence();
            market.presumeOwner(Epoch.nodeId(fence.epoch()));
            report(market, fence);
        }
    }

    void onMarketRemoved(final long marketId)
    {
        if (null != durable)
        {
            durable.remove(marketId);
        }
    }

    void onNotice(final OwnerMarket market, final ForcedEpochNoticeDecoder notice)
    {
        final SharedMarketStates.SharedState sharedState = market.sharedState();
        final EpochChain chain = sharedState.chain();
        final HistoryFence known = sharedState.activeFence();
        final HistoryFence fence = firstMissing(notice, chain);
        if (null == durable || null == fence || !fence.appliesTo(chain) || (null != known && !replaces(fence, known)))
        {
            return;
        }

        final boolean wasFenced = market.isFenced();
        sharedStates.setFence(market.log().marketId(), fence);
        if (!chain.isEmpty()) // An empty journal cannot tell whether the notice is from its own cluster.
        {
            durable.put(market.log().marketId(), fence);
        }

        final int ownerNodeId = Epoch.nodeId(fence.epoch());
        if (!market.isFenced() && node.id() == ownerNodeId)
        {
            return; // This node has lost its disk, and restores the log as the owner.
        }

        if (!market.isOwner())
        {
            market.presumeOwner(ownerNodeId);
            if (!wasFenced)
            {
                report(market, fence);
            }
        }
        else if (!outranks(market, fence))
        {
            market.termStateMachine.stepDown(ownerNodeId, describe(market, fence));
        }
    }

    /** Returns the fence of the oldest forced epoch that a log lacks, or null if the log is of the announced history. */
    private static HistoryFence firstMissing(final ForcedEpochNoticeDecoder notice, final EpochChain chain)
    {
        final long epoch = notice.epoch();
        final long originJournalId = notice.originJournalId();
        HistoryFence first = null;
        for (final ForcedEpochNoticeDecoder.ForcedEpochsDecoder forced : notice.forcedEpochs())
        {
            if (chain.indexOf(forced.epoch()) >= 0)
            {
                first = null;
            }
            else if (null == first)
            {
                first = new HistoryFence(epoch, originJournalId, forced.epoch(), forced.previousEpoch(), forced.firstTxid());
            }
        }

        // A later forced promotion must be able to exceed the fence.
        return epoch > Long.MAX_VALUE / 2 ? null : first;
    }

    private static boolean replaces(final HistoryFence fence, final HistoryFence known)
    {
        return fence.epoch() > known.epoch() || (fence.epoch() == known.epoch() && fence.forcedEpoch() < known.forcedEpoch());
    }

    /** Returns whether this node's term is a later forced promotion, which the local journal has not recorded yet. */
    private static boolean outranks(final OwnerMarket market, final HistoryFence fence)
    {
        return Claim.FORCED == market.term.claim() ? market.epochs.current() > fence.epoch() :
            !fence.appliesTo(market.log().chain());
    }

    /** A log that is only behind needs no operator. */
    private void report(final OwnerMarket market, final HistoryFence fence)
    {
        if (market.sharedState().hasFencedEntries())
        {
            market.problem(describe(market, fence));
            market.report(market.problem(), null);
        }
    }

    private String describe(final OwnerMarket market, final HistoryFence fence)
    {
        final SharedMarketStates.SharedState sharedState = market.sharedState();
        final int ownerNodeId = Epoch.nodeId(fence.epoch());
        if (sharedState.chain().isEmpty())
        {
            return ReplicaErrorMessages.newerOwner("", nodes.describe(ownerNodeId), fence.epoch(), true);
        }

        final String fenced = "this node is fenced: after a forced promotion or a rebuild, the market has continued at " +
            nodes.describe(ownerNodeId) + " in epoch " + Epoch.toString(fence.epoch());
        if (!sharedState.hasFencedEntries())
        {
            return fenced;
        }

        final long firstTxid = fence.firstDivergedTxid(sharedState.chain());
        final long lastTxid = sharedState.durableTxid();
        return fenced + ". This node keeps " + (firstTxid > lastTxid ? "epochs without frames" :
            "txids " + firstTxid + " to " + lastTxid) + ", which that log lacks. " + (0 != fence.originJournalId() ? "" :
            "That log does not identify its cluster, so first make sure that its node belongs to this one. ") +
            "Export any frames that you need. " +
            (market.definition.memberNodeIds().contains(node.id()) ? "Then 'belay rejoin --accept-loss' on this node" :
            "Then 'belay assign --node " + nodes.name(ownerNodeId) + " --market " + market.name() + " --standby " +
            nodes.name(node.id()) + " --accept-loss'") + " discards them";
    }
}
