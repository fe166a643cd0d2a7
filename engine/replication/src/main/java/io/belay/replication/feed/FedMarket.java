package io.belay.replication.feed;

import io.belay.journal.EpochChain;
import io.belay.replication.log.MarketLog;
import io.belay.replication.log.MarketShelf;
import io.belay.replication.log.OwnerState;

/**
 * What the feed of another node asks of the market that it serves, and tells it.
 */
public interface FedMarket
{
    MarketLog log();

    MarketShelf.Place place();

    MarketShelf.Place.OwnerNotes notes();

    /** The own journal, as a replica like the other. */
    ReplicaSlot own();

    OwnerState state();

    /** Whether a client wants to hear of its appends as soon as both replicas hold them. */
    boolean isHeldWanted();

    /** Asks a replica what it holds, when its time has come. */
    int open(ReplicaSlot slot, OwnerLink on, long nowNs);

    /** Whether a term may begin as far as other nodes are concerned; asked again and again until it is so. */
    boolean mayBegin(long nowNs);

    /** Whether what the own journal lacks may be taken from a replica that states these epochs. */
    boolean mayTakeFrom(EpochChain stated, long nowNs);

    /** Says why the market is not live. */
    void trouble(String text);

    /** A replica does not follow: said once, tried again later. */
    void reject(ReplicaSlot slot, String why, RuntimeException cause);

    /** The node that is fed was heard after a silence. */
    void onStandbyHeard();

    /** The node that is fed is silent, or was started again. */
    void onStandbyLost(long nowNs, String why);

    /** Whether no entry of the present epoch was written yet. */
    boolean isBetweenTerms();
}
