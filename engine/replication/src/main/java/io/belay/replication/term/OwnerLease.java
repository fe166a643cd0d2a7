package io.belay.replication.term;

import io.belay.journal.ReadLease;
import io.belay.replication.feed.OwnerLink;
import io.belay.replication.feed.ReplicaSlot;
import io.belay.replication.log.OwnerNode;
import io.belay.replication.log.OwnerState;
import io.belay.wire.Epoch;
import org.agrona.concurrent.EpochClock;

/**
 * The owner's side of a market's read lease: requests a promise from each replica of a live term, and publishes the lease to
 * local readers while it has all of them. See engine/docs/design/read-leases.md. Must be used on the owner agent's thread.
 */
public final class OwnerLease
{
    private final OwnerMarket market;
    private final OwnerNode node;
    private final ReadLease published;
    private final EpochClock wallClock;
    private final Grant localGrant = new Grant();
    private final Grant standbyGrant = new Grant();

    private long requestedEpoch = Epoch.NONE;

    /** The send time of the last request that one replica has granted. */
    private static final class Grant
    {
        private boolean isPresent;
        private long sendTimeNs;
        private long sendTimeMs;
    }

    OwnerLease(final OwnerMarket market, final OwnerNode node, final ReadLease published, final EpochClock wallClock)
    {
        this.market = market;
        this.node = node;
        this.published = published;
        this.wallClock = wallClock;
    }

    /** Requests the lease or its renewal, once per heartbeat. A request that is back pressured is skipped. */
    void renew(final long nowNs)
    {
        final OwnerLink link = market.replicas.link();
        if (OwnerState.LIVE == market.state() && !node.disk().isStalled() && link.acceptsLeaseRequests())
        {
            requestedEpoch = market.log().epoch();
            link.publisher.readLeaseRequest(market.log().marketId(), requestedEpoch, nowNs, wallClock.time());
        }
    }

    /** Handles a replica's grant. Like an acknowledgement, it counts only for the current epoch, session and journal. */
    public void onGrant(final long epoch, final long sendTimeNs, final long sendTimeMs, final long journalId, final long session)
    {
        final ReplicaSlot slot = market.quorum.ofSession(session);
        if (OwnerState.LIVE != market.state() || epoch != market.log().epoch() || null == slot || !slot.isMatched() ||
            journalId != slot.journalId || node.nanoTime() - sendTimeNs < 0)
        {
            return;
        }

        final Grant grant = slot == market.local() ? localGrant : standbyGrant;
        grant.isPresent = true;
        grant.sendTimeNs = sendTimeNs;
        grant.sendTimeMs = sendTimeMs;

        final Grant other = market.replicas.hasRemoteReplica() ? standbyGrant : localGrant;
        if (localGrant.isPresent && other.isPresent)
        {
            final Grant older = other.sendTimeNs - localGrant.sendTimeNs < 0 ? other : localGrant;
            published.extend(older.sendTimeNs, older.sendTimeMs);
        }
    }

    /** Ends the lease at a change of the term's state. Must be called before any message of the new state is sent. */
    void onTransition(final OwnerState next)
    {
        published.revoke();
        localGrant.isPresent = false;
        standbyGrant.isPresent = false;
        if (OwnerState.PASSING == next || OwnerState.FOLLOWING == next)
        {
            // The term never becomes live again in this epoch, so the local journal need not keep its promise.
            market.sharedStateWriter().surrenderLease(requestedEpoch);
        }
    }
}
