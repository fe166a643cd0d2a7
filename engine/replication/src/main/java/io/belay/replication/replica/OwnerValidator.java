package io.belay.replication.replica;

import io.belay.journal.CommonPoint;
import io.belay.journal.EpochChain;
import io.belay.replication.FrameSink;
import io.belay.replication.internal.fencing.HistoryFence;
import io.belay.sbe.wal.Claim;
import io.belay.sbe.wal.StateReason;
import io.belay.wire.Epoch;

/**
 * Decides whether a replica may follow an owner, including the local node's, based on the owner's epoch, its claim and both epoch
 * chains. Runs on the thread that appends to the journal, so that no entry is appended between the decision and the raising of
 * the fence.
 */
final class OwnerValidator
{
    private final int nodeId;
    private final FrameSink sink;

    OwnerValidator(final int nodeId, final FrameSink sink)
    {
        this.nodeId = nodeId;
        this.sink = sink;
    }

    /**
     * Returns the reason to reject an owner, or null to accept it. An epoch is fenced if it is below the fence epoch, or if it
     * equals the fence epoch but is a new proposal by another incarnation. A higher epoch alone does not make an owner
     * legitimate: the epoch chains decide that.
     */
    StateReason rejectionReason(final ReplicaMarket market, final MarketOpenRequest marketOpenRequest)
    {
        final long epoch = marketOpenRequest.epoch();
        if (epoch < market.fenceEpoch ||
            (epoch == market.fenceEpoch && marketOpenRequest.ownerInstance() != market.fenceInstance &&
            marketOpenRequest.chain().indexOf(epoch) < 0))
        {
            return StateReason.FENCED;
        }

        if (isOfReplacedHistory(market, marketOpenRequest))
        {
            return nodeId == marketOpenRequest.ownerNodeId() ? StateReason.NOT_ELIGIBLE : StateReason.OWNED;
        }

        return nodeId == marketOpenRequest.ownerNodeId() ?
            localRejectionReason(market, marketOpenRequest.claim(), marketOpenRequest.chain()) :
            remoteRejectionReason(market, marketOpenRequest.ownerNodeId(), marketOpenRequest.claim(), marketOpenRequest.chain());
    }

    /** Returns whether an owner would continue a history that a forced promotion has replaced. */
    private boolean isOfReplacedHistory(final ReplicaMarket market, final MarketOpenRequest request)
    {
        final HistoryFence fence = market.sharedState.activeFence();
        if (null == fence)
        {
            return false;
        }

        if (nodeId == request.ownerNodeId())
        {
            return market.sharedState.isFenced(nodeId) && (Claim.FORCED != request.claim() || request.epoch() < fence.epoch());
        }

        return fence.appliesTo(request.chain()) && request.chain().indexOf(fence.epoch()) < 0 &&
            !CommonPoint.isOtherCluster(fence.originJournalId(), request.originJournalId());
    }

    private StateReason localRejectionReason(final ReplicaMarket market, final Claim claim, final EpochChain ownerChain)
    {
        final EpochChain chain = market.history.chain();
        final long reported = market.sharedState.newestReportedEpoch();
        if (Claim.FORCED != claim && reported > CommonPoint.newestEstablished(chain, ownerChain) &&
            !isCreatorOf(nodeId, reported))
        {
            return StateReason.NOT_ELIGIBLE; // The market has continued without this journal, whatever its epochs permit.
        }

        return switch (claim)
        {
            case TOKEN -> chain.mayGoAlone(sink.journalId()) ? null : StateReason.NOT_ELIGIBLE;
            case GRANTED -> chain.mayBeLetAlone(sink.journalId()) ? null : StateReason.NOT_ELIGIBLE;
            case HANDED -> chain.isNewestHeldBy(sink.journalId()) ? null : StateReason.NOT_ELIGIBLE;
            case FORCED -> null;
            default -> isCreatorOf(nodeId, CommonPoint.newestEstablished(chain, ownerChain)) ? null : StateReason.OWNED;
        };
    }

    private StateReason remoteRejectionReason(
        final ReplicaMarket market, final int ownerNodeId, final Claim claim, final EpochChain ownerChain)
    {
        final EpochChain chain = market.history.chain();
        final boolean ownerHasNewerEpoch = Epoch.NONE != CommonPoint.successor(chain, ownerChain);
        final boolean isOwnedLocally = nodeId == market.ownerNodeId && market.sharedState.isOwned();
        if (Claim.HANDED != claim &&
            (!isCreatorOf(ownerNodeId, CommonPoint.newestEstablished(chain, ownerChain)) ||
            (isOwnedLocally && !ownerHasNewerEpoch)))
        {
            return StateReason.OWNED;
        }

        if (Claim.FORCED == claim || !CommonPoint.hasDiverged(chain, ownerChain))
        {
            return null;
        }

        final long successor = CommonPoint.successor(chain, ownerChain);
        market.sharedStateWriter.setSuccessor(successor);
        final boolean isLossAccepted = Epoch.NONE != successor && null != market.follower && market.follower.acceptsLossAsStandby(
            CommonPoint.firstTxidAfter(chain, market.history.lastTxid(), ownerChain, market.history.lastTxid()) - 1);

        return isLossAccepted ? null : StateReason.DIVERGED;
    }

    private static boolean isCreatorOf(final int nodeId, final long epoch)
    {
        return Epoch.NONE == epoch || Epoch.nodeId(epoch) == nodeId;
    }
}
