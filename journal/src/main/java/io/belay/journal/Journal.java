package io.belay.journal;

import io.belay.wire.FrameBatch;
import org.agrona.DirectBuffer;

/**
 * A node's one append-only log. The storage seam: Chronicle Queue on a disk, or memory in tests.
 * <p>
 * Of one thread, but for {@link #durableSequence()} and {@link #newReader(long)}. An entry is an SBE message, see
 * {@link io.belay.wire.Entry}; its bytes are kept as they are. Entries are numbered 1, 2, 3 … by their sequence.
 */
public interface Journal extends AutoCloseable
{
    /**
     * @return random number made with the journal; a wiped disk comes back with another one.
     */
    long journalId();

    /**
     * Appends one entry. It is readable by readers of this process after the next {@link #sync()} and durable only
     * when that has returned.
     *
     * @param buffer that holds the entry.
     * @param offset where it begins.
     * @param length of the entry in bytes.
     * @return its sequence.
     * @throws JournalFullException   when there is no room on the disk; nothing was appended, and a later attempt may
     *                                succeed.
     * @throws JournalFailedException when the journal has failed for good; nothing is appended any more.
     */
    long append(DirectBuffer buffer, int offset, int length);

    /**
     * Appends the frames of a batch. Each frame takes one sequence, and readers get it as a WalFrame. Fails as {@link #append}
     * does, possibly after the first frames were appended: {@link #appendedSequence()} tells how many.
     *
     * @param batch with a valid structure and checksum.
     */
    default void appendBatch(final FrameBatch batch)
    {
        batch.rewind();
        while (batch.next())
        {
            append(batch.frame(), 0, batch.frameLength());
        }
    }

    /**
     * Whether an owner should number more frames. When a journal finds no room for its next file, the rest of the present
     * one is for what is on its way already: so whoever sends more can be told that it was not appended. Any thread may ask.
     *
     * @return false from then on, until there is room.
     */
    default boolean hasRoom()
    {
        return true;
    }

    /**
     * @return longest entry in bytes that can be appended.
     */
    int entryLengthMax();

    /**
     * Returns when every entry appended so far is on the disk, and can be found again there.
     *
     * @throws JournalFailedException when the disk refused. What was appended since the last sync that succeeded may or
     *                                may not be there; the journal must be closed, opened and so verified again.
     */
    void sync();

    /**
     * @return sequence of the last entry appended, 0 when there is none.
     */
    long appendedSequence();

    /**
     * @return sequence up to which all is on the disk, 0 when nothing is. Any thread may ask.
     */
    long durableSequence();

    /**
     * @return what the journal holds of each market, as recovered when it was opened and kept up by each append.
     */
    Markets markets();

    /**
     * Reads durable entries from a sequence on, in order, without end. Any thread may ask for a reader; the reader is
     * of one thread.
     *
     * @param fromSequence first sequence wanted, at least 1.
     * @return a reader that stands before it.
     * @throws EntryRetiredException when retention has already deleted it.
     */
    JournalReader newReader(long fromSequence);

    /**
     * Reads as {@link #newReader} does, for a thread that must not wait for a disk: where there is one, entries are read
     * ahead by another thread. There may be nothing to hand over for a moment though there are more entries.
     *
     * @param fromSequence first sequence wanted, at least 1.
     * @return a reader that stands before it.
     * @throws EntryRetiredException when retention has already deleted it.
     */
    default JournalReader readAhead(final long fromSequence)
    {
        return newReader(fromSequence);
    }

    /**
     * The sequence at or before which an entry of a market stands: a place to start a reader when its entries from a
     * position on are wanted. Any thread may ask.
     *
     * @param marketId of the entry.
     * @param position of the entry in its market.
     * @return a sequence not behind the live entry with that position; 1 when nothing better is known.
     */
    long sequenceNotAfter(long marketId, long position);

    /**
     * From which frame on all live frames of a market are held, retention and snapshots considered. Any thread may ask;
     * a snapshot behind which the history went on a short time ago may not be seen yet.
     *
     * @param marketId of the market.
     * @return the lowest such txid; one above the last when no frame is held.
     */
    long firstTxid(long marketId);

    /**
     * From which entry on all live entries of a market are held, control entries among them: these may be gone though the
     * frame behind them is there. Any thread may ask.
     *
     * @param marketId of the market.
     * @return the lowest such position; one above the last when no entry is held.
     */
    long firstPosition(long marketId);

    @Override
    void close();

    /** Does work that was deferred so that it would not delay an acknowledgement. Calling it is optional. */
    default void onIdle()
    {
    }
}
