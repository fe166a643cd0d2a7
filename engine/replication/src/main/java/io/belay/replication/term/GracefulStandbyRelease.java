package io.belay.replication.term;

import io.belay.replication.log.OwnerNode;
import io.belay.replication.log.OwnerState;
import io.belay.replication.log.Term;
import io.belay.sbe.wal.Claim;

/**
 * Degrades a market to W=1 because its standby is shutting down or has a full disk. Unless the epoch already gives the
 * degraded-mode permit to this node, the standby must first durably accept its release.
 */
final class GracefulStandbyRelease implements OwnerChange
{
    private final OwnerMarket market;
    private final int standbyNodeId;
    private final long deadlineNs;
    private Phase phase = Phase.DRAINING;

    private enum Phase
    {
        /** In-flight entries are being committed on both replicas. */
        DRAINING,
        /** Waiting for the standby to accept its release. */
        RELEASING,
        /** This node is starting a term at W=1. */
        DEGRADING,
        FINISHED
    }

    GracefulStandbyRelease(final OwnerMarket market, final OwnerNode node)
    {
        this.market = market;
        standbyNodeId = market.term.partnerNodeId();
        deadlineNs = node.nanoTime() + OwnerChangeRunner.PAUSE_TIMEOUT_NS;
        market.clients.admission.pause(deadlineNs);
    }

    @Override
    public int step(final long nowNs)
    {
        if (Phase.FINISHED == phase)
        {
            return 0;
        }

        if (nowNs - deadlineNs >= 0)
        {
            abandon(nowNs);

            return 1;
        }

        if (Phase.DRAINING != phase || market.quorum.committedPosition() < market.log().lastPosition())
        {
            return 0;
        }

        final boolean holdsPermit = market.log().chain().mayGoAlone(market.quorum.local().journalId);
        begin(holdsPermit ? Phase.DEGRADING : Phase.RELEASING, nowNs);

        return 1;
    }

    private void begin(final Phase next, final long nowNs)
    {
        phase = next;
        final int nextNodeId = market.selector.followerInPlaceOf(standbyNodeId);
        market.termStateMachine.begin(
            Phase.RELEASING == next ? Term.release(standbyNodeId, nextNodeId) : Term.degraded(Claim.OWNS, nextNodeId),
            nowNs, market.degradingReason() + ", because the standby is shutting down or its disk is full");
    }

    /**
     * Abandons the change after its timeout, typically because the standby exited too early. The market then treats it as
     * crashed.
     */
    private void abandon(final long nowNs)
    {
        final Phase last = phase;
        phase = Phase.FINISHED;
        market.clients.admission.resume();
        if (Phase.RELEASING == last && OwnerState.LIVE != market.state())
        {
            market.termStateMachine.begin(market.replicatedTerm(Claim.OWNS, standbyNodeId), nowNs,
                "the standby stopped before it was released");
        }
    }

    @Override
    public boolean isFinished()
    {
        return Phase.FINISHED == phase;
    }

    @Override
    public void onLive(final long nowNs)
    {
        if (Phase.RELEASING == phase)
        {
            market.clients.admission.pause(deadlineNs);
            begin(Phase.DEGRADING, nowNs);
        }
        else
        {
            phase = Phase.FINISHED;
        }
    }

    @Override
    public void onSteppedDown(final String reason)
    {
        phase = Phase.FINISHED;
    }
}
