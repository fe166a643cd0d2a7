package io.belay.replication.internal.markets;

import java.util.List;

/** A running market, as the commands on the market list see it. Only the owner agent's thread uses it. */
public interface ListedMarket
{
    /** The txid of a market whose log may still grow, or which another node owns. */
    long UNKNOWN_TXID = -1;

    long marketId();

    String name();

    boolean isOwner();

    /** Returns whether this node is the owner, and commits entries. */
    boolean isLive();

    String ownerName();

    /** Returns the node that is, or is about to become, the standby; or 0. */
    int standbyNodeId();

    /** Returns the configured owner, standby and followers, or nothing if the market has no followers. */
    List<Integer> memberNodeIds();

    /** Returns the journal in which the market's history began, or 0 if it has not begun. */
    long originJournalId();

    /** Returns the origin for a record. A rehearsal names its own journal, so that its records never apply to the real backup. */
    long recordedOrigin();

    /** Returns the last txid that this node has stored and knows to be committed. */
    long committedTxid();

    /** Returns why the owner is not live, or an empty string. */
    String problem();

    /** Refuses new appends from now on. */
    void close();

    /** Returns the last txid of a closed market once no node can add to it, and until then {@link #UNKNOWN_TXID}. */
    long pollFinalTxid();
}
