package io.belay.replication.feed;

import io.belay.journal.EpochChain;
import io.belay.replication.log.MarketLog;
import io.belay.replication.log.OwnerState;
import io.belay.replication.log.SharedMarketStates;

/**
 * The queries and callbacks that a {@link StandbyFeed} and a {@link Quorum} need from their market.
 */
public interface ReplicatedMarket
{
    MarketLog log();

    SharedMarketStates.SharedState sharedState();

    SharedMarketStates.SharedState.OwnerAgentWriter sharedStateWriter();

    /** Returns the slot of the local journal, which is treated as an ordinary replica. */
    ReplicaSlot local();

    OwnerState state();

    /** Returns whether any client wants early acknowledgements. */
    boolean isEarlyAckWanted();

    /** Sends a MarketOpen to request a replica's status, if its retry time has come. Returns the amount of work done. */
    int open(ReplicaSlot slot, OwnerLink link, long nowNs);

    /** Returns whether the state of other nodes allows a term to begin. The caller polls until it returns true. */
    boolean mayBegin(long nowNs);

    /** Returns whether entries that the local journal lacks may be restored from a replica that reports the given epoch chain. */
    boolean mayRestoreFrom(EpochChain reportedChain, long nowNs);

    /** Records why the market is not live. */
    void problem(String text);

    /**
     * Ends the session of a replica that cannot follow this owner. The reason is logged once, and the session is retried later.
     */
    void reject(ReplicaSlot slot, String reason, RuntimeException cause);

    /** Like {@link #reject}, for an expected reason, such as a new standby that needs a snapshot first. */
    default void postponeCatchUp(final ReplicaSlot slot, final String reason)
    {
        reject(slot, reason, null);
    }

    /** Called when the standby's node becomes reachable, or has restarted. */
    void onStandbyReachable();

    /** Called when the standby's node has become unresponsive, or has restarted. */
    void onStandbyLost(long nowNs, String reason);

    /** Returns whether no entry has been written in the current epoch yet. */
    boolean isBetweenTerms();
}
