package io.belay.replication.term;

import io.belay.sbe.wal.HandoverCode;

/** An operator's command that concerns a site or a follower, and may cover many markets. See {@link SiteCommands}. */
interface SiteChange
{
    /** Returns true once the change has finished, and has completed its reply. */
    boolean step(long nowNs);

    /** Called when an owner responds to a request of {@link SiteSwitch}. */
    default void onResponse(final OwnerMarket market, final long requestId, final HandoverCode code)
    {
    }

    /** Called when another node reports the status of its replica. */
    default void onPeerStatus(final OwnerMarket market, final long requestId, final PeerReplicaStatus status)
    {
    }

    /** Called when a market has been deleted, so that the others do not wait for it. */
    default void onMarketRemoved(final OwnerMarket market)
    {
        // A change of one market ends by its timeout.
    }
}
