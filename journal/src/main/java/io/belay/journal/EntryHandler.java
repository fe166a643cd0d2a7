package io.belay.journal;

import io.belay.support.api.PublicApi;
import io.belay.wire.FrameBatch;
import org.agrona.DirectBuffer;

/**
 * A callback that receives the entries of a journal. It runs on the thread that calls {@link JournalReader#poll}.
 */
@FunctionalInterface
@PublicApi
public interface EntryHandler
{
    /**
     * Handles one entry. Use {@link io.belay.wire.Entry} to read the fields that all entries share.
     *
     * @param sequence the entry's sequence in the journal.
     * @param buffer   contains the entry. It is valid only during the call and must not be modified; copy any bytes needed later.
     * @param offset   the offset of the entry in the buffer.
     * @param length   the length of the entry in bytes.
     * @return true if the entry was consumed; false to end the poll and receive the same entry again in the next one.
     */
    boolean onEntry(long sequence, DirectBuffer buffer, int offset, int length);

    /**
     * Handles frames that were appended as a batch. The default passes each frame to {@link #onEntry} and ignores the result.
     *
     * @param firstSequence the sequence of the first frame.
     * @param batch         the batch, valid only during the call.
     * @param count         the number of frames, from the start of the batch, that were appended.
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
     * Returns whether the reader may pass a whole stored batch to {@link #onBatch}, even if that exceeds the limit of the poll.
     * The reader checks this before each delivery.
     *
     * @return false by default, so that all frames are passed to {@link #onEntry}.
     */
    default boolean acceptsBatch()
    {
        return false;
    }
}
