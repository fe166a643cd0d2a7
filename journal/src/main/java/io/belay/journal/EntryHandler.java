package io.belay.journal;

import io.belay.wire.FrameBatch;
import org.agrona.DirectBuffer;

/**
 * Takes one entry of a journal.
 */
@FunctionalInterface
public interface EntryHandler
{
    /**
     * @param sequence of the entry.
     * @param buffer   that holds it, valid during the call only.
     * @param offset   where it begins.
     * @param length   of the entry in bytes.
     * @return false when it cannot be taken now and must be handed over again.
     */
    boolean onEntry(long sequence, DirectBuffer buffer, int offset, int length);

    /**
     * Reports frames that were appended as a batch. By default each is passed to {@link #onEntry}, whose result is ignored.
     *
     * @param firstSequence of the first frame in the journal.
     * @param batch         valid during the call only.
     * @param count         of its leading frames that were appended.
     */
    default void onBatch(final long firstSequence, final FrameBatch batch, final int count)
    {
        batch.rewind();
        while (batch.next() && batch.index() < count)
        {
            onEntry(firstSequence + batch.index(), batch.frame(), 0, batch.frameLength());
        }
    }

    /**
     * @return whether a reader may now pass a whole stored batch to {@link #onBatch}, even if that exceeds the limit of the poll.
     */
    default boolean acceptsBatch()
    {
        return false;
    }
}
