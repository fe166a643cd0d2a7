package io.belay.replication.term;

import io.belay.replication.log.OwnerNode;
import io.belay.replication.log.OwnerState;
import io.belay.replication.log.Term;
import io.belay.sbe.wal.Claim;

/**
 * Degrades a market to W=1 because its standby is shutting down or has a full disk. Unless the epoch already gives the
 * degraded-mode permit to this node, the standby must first durably accept its release.
 */
final class Parting implements OwnerChange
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
        PARTING,
        OVER
    }

    Parting(final OwnerMarket market, final OwnerNode node)
    {
        this.market = market;
        standbyNodeId = market.term.partnerNodeId();
        deadlineNs = node.nanoTime() + Changes.HOLD_NS;
        market.clients.admission.hold(deadlineNs);
    }

    @Override
    public int step(final long nowNs)
    {
        if (Phase.OVER == phase)
        {
            return 0;
        }

        if (nowNs - deadlineNs >= 0)
        {
            giveUp(nowNs);

            return 1;
        }

        if (Phase.DRAINING != phase || market.quorum.committedPosition() < market.log().lastPosition())
        {
            return 0;
        }

        final boolean isRightOwn = market.log().chain().mayGoAlone(market.quorum.own().journalId);
        begin(isRightOwn ? Phase.PARTING : Phase.RELEASING, nowNs);

        return 1;
    }

    private void begin(final Phase next, final long nowNs)
    {
        phase = next;
        market.terms.begin(
            Phase.RELEASING == next ? Term.release(standbyNodeId, standbyNodeId) : Term.solo(Claim.OWNS, standbyNodeId),
            nowNs, "degrading to W=1, because the standby is shutting down or its disk is full");
    }

    /**
     * Abandons the change after its timeout, typically because the standby exited too early. The market then treats it as
     * crashed.
     */
    private void giveUp(final long nowNs)
    {
        final Phase last = phase;
        phase = Phase.OVER;
        market.clients.admission.release();
        if (Phase.RELEASING == last && OwnerState.LIVE != market.state())
        {
            market.terms.begin(market.pair(Claim.OWNS, standbyNodeId), nowNs, "the standby stopped before it was released");
        }
    }

    @Override
    public boolean isOver()
    {
        return Phase.OVER == phase;
    }

    @Override
    public void onLive(final long nowNs)
    {
        if (Phase.RELEASING == phase)
        {
            market.clients.admission.hold(deadlineNs);
            begin(Phase.PARTING, nowNs);
        }
        else
        {
            phase = Phase.OVER;
        }
    }

    @Override
    public void onSteppedDown(final String why)
    {
        phase = Phase.OVER;
    }
}
