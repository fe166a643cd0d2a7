package io.belay.replication.replica;

import io.belay.journal.CommonPoint;
import io.belay.journal.ReadLease;
import io.belay.sbe.wal.Claim;
import io.belay.wire.Epoch;
import org.agrona.concurrent.NanoClock;

/**
 * A replica's side of a market's read lease: the promise to accept no other owner for {@link ReadLease#PROMISE_NS}. See
 * engine/docs/design/read-leases.md. Must be used on the journal agent's thread, which also accepts the owners.
 */
final class LeasePromise
{
    private final ReplicaMarket market;
    private final int nodeId;
    private final NanoClock clock;
    private final boolean isGranting;
    private final long suspensionNs;

    private long promisedEpoch;
    /** The process to which the promise was made, or 0 if an earlier process of this node may have made it. */
    private long promisedInstance;
    private long promiseEndNs;
    private long suspensionEndNs;

    /**
     * Promises are not stored. A new process therefore assumes that its predecessor has just made one for the newest epoch in the
     * journal, even if leases have since been disabled.
     *
     * @param isGranting       whether to make new promises.
     * @param replicaTimeoutNs an upper bound for the interval at which an owner repeats its request for a session.
     */
    LeasePromise(
        final ReplicaMarket market, final int nodeId, final NanoClock clock, final boolean isGranting,
        final long replicaTimeoutNs)
    {
        this.market = market;
        this.nodeId = nodeId;
        this.clock = clock;
        this.isGranting = isGranting;
        suspensionNs = ReadLease.PROMISE_NS + replicaTimeoutNs;
        suspensionEndNs = clock.nanoTime();
        promisedEpoch = market.history.lastEpoch();
        promiseEndNs = clock.nanoTime() + (Epoch.NONE == promisedEpoch ? 0 : ReadLease.PROMISE_NS);
    }

    /** Makes or renews the promise to the owner of the current session. Returns false if the request is not granted. */
    boolean grant(final long source, final long epoch)
    {
        final long nowNs = clock.nanoTime();
        final boolean isCurrent = source == market.source && ReplicaState.MATCHED == market.state() &&
            epoch == market.sessionEpoch && epoch == market.history.lastEpoch();
        if (!isGranting || !isCurrent || nowNs - suspensionEndNs < 0)
        {
            return false;
        }

        promisedEpoch = epoch;
        promisedInstance = market.fenceInstance;
        promiseEndNs = nowNs + ReadLease.PROMISE_NS;
        return true;
    }

    /**
     * Returns whether an owner that is otherwise acceptable may open a session now. If it must wait, the promise is not renewed
     * until that owner has had time to repeat its request.
     */
    boolean admits(final MarketOpenRequest request)
    {
        final long nowNs = clock.nanoTime();
        final boolean mustWait = nowNs - promiseEndNs < 0 && !isFromHolder(request) && !hasLeaseEnded(request) &&
            !isHandedToThisNode(request);
        suspensionEndNs = mustWait ? nowNs + suspensionNs : nowNs;

        return !mustWait;
    }

    /** The holder either repairs its session, or starts a new term, for which it has revoked its lease. */
    private boolean isFromHolder(final MarketOpenRequest request)
    {
        return request.epoch() == promisedEpoch || request.ownerInstance() == promisedInstance;
    }

    /** The lease has ended if this node's owner has given it up, or if a later epoch has been established. */
    private boolean hasLeaseEnded(final MarketOpenRequest request)
    {
        return promisedEpoch == market.sharedState.surrenderedLeaseEpoch() ||
            CommonPoint.newestEstablished(market.history.chain(), request.chain()) > promisedEpoch;
    }

    /**
     * A term that follows a hand-over is established only with the previous owner's journal, which keeps its own promise until
     * that owner has given the lease up. A delayed Pass message therefore does no harm here.
     */
    private boolean isHandedToThisNode(final MarketOpenRequest request)
    {
        return Claim.HANDED == request.claim() && nodeId == request.ownerNodeId();
    }
}
