package io.belay.replication;

import io.belay.journal.JournalReader;
import io.belay.journal.MarketHistory;
import io.belay.support.api.PublicApi;
import io.belay.wire.FrameBatch;
import org.agrona.DirectBuffer;

/**
 * The storage to which a replica writes the entries that it receives from owners. A node uses {@link JournalFrameSink}, which
 * writes to its journal; code that embeds {@link Replication} may supply another implementation.
 * <p>
 * Implementations need not be thread-safe: the journal agent calls all methods on its own thread, and may be blocked by disk I/O.
 * <p>
 * If a write or an fsync throws, the replica responds with SERVER_INTERNAL to the owners of the affected markets and ends their
 * replication sessions. An entry is never acknowledged unless it was both applied and fsynced. The node keeps running.
 */
@PublicApi
public interface FrameSink
{
    /**
     * Returns the id by which an owner distinguishes replicas when it counts acknowledgements.
     *
     * @return the id of this storage. A storage that has lost its content must return a different id than before.
     */
    long journalId();

    /**
     * Returns the state of a market's log in this storage: its last position and txid, and its epoch chain. {@link #apply} must
     * keep the returned object up to date.
     *
     * @param marketId the id of the market.
     * @return the market's history, which is empty if no entry is stored; never null.
     */
    MarketHistory history(long marketId);

    /**
     * Stores one entry. The caller has verified the entry, and that it is the next one in its market's log. The entry need not be
     * durable until {@link #sync} returns.
     *
     * @param buffer the buffer that contains the entry. The caller owns it, and it is valid only during the call.
     * @param offset the offset of the entry in the buffer, in bytes.
     * @param length the length of the entry in bytes.
     */
    void apply(DirectBuffer buffer, int offset, int length);

    /**
     * Stores the next frames of a market. The default implementation calls {@link #apply} for each frame. If this method throws,
     * a prefix of the frames may have been stored.
     *
     * @param batch the frames, which the caller has verified. The caller owns the batch, and it is valid only during the call.
     */
    default void applyBatch(final FrameBatch batch)
    {
        batch.rewind();
        while (batch.next())
        {
            apply(batch.frame(), 0, batch.frameLength());
        }
    }

    /** Blocks until all entries that have been applied are fsynced. */
    void sync();

    /**
     * Opens a reader of the stored entries, so that they can be sent to an owner whose journal has lost them. The reader may also
     * return entries of other markets, and superseded entries.
     *
     * @param marketId     the id of the market whose entries are needed.
     * @param fromPosition the position of the first entry that is needed.
     * @return a reader positioned at or before that entry. The caller closes it.
     */
    JournalReader newReader(long marketId, long fromPosition);

    /**
     * Returns the maximum length of an entry.
     *
     * @return the length in bytes of the longest entry that {@link #apply} accepts.
     */
    int entryLengthMax();

    /**
     * Returns whether the storage has failed permanently.
     *
     * @return true if nothing more can be stored until the node is restarted.
     */
    boolean isFailed();

    /**
     * Performs work that was deferred so that it would not delay an acknowledgement. The journal agent calls this method when it
     * is idle, but implementations must not rely on that. The default implementation does nothing.
     */
    default void onIdle()
    {
    }
}
