package io.belay.fanout;

import io.belay.fanout.internal.DeletedEntries;
import io.belay.journal.EntryHandler;
import io.belay.support.api.Internal;

/** A node's log as a reader sees it: the journal's entries, and the node's commit watermarks. Not thread-safe. */
@Internal
public interface FollowedLog extends AutoCloseable
{
    /**
     * Reads the next entries of the journal.
     *
     * @param handler receives the entries of all markets, in order and without gaps. If it returns false, the poll ends and the
     *                entry is delivered again.
     * @param limit   the maximum number of entries.
     * @return the number of entries read.
     */
    int poll(EntryHandler handler, int limit);

    /**
     * Returns the journal sequence of the next entry to be read.
     */
    long nextSequence();

    /**
     * Returns the sequence of the last entry in the journal.
     */
    long appendedSequence();

    /**
     * Returns the position up to which a market is committed, or 0 if another node owns the market.
     */
    long committedPosition(long marketId);

    /**
     * Returns the last txid of a market that this node knows to be committed.
     */
    long committedTxid(long marketId);

    /**
     * Returns the node's heartbeat counter, which increases ten times a second while the node is alive.
     */
    long heartbeatCount();

    /**
     * Returns the entries of a market that retention had deleted when the log was opened, or null if none are known.
     */
    default DeletedEntries deletedEntries(final long marketId)
    {
        return null;
    }

    @Override
    void close();
}
