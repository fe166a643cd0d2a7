package io.belay.journal;

import io.belay.support.api.PublicApi;
import io.belay.wire.FrameBatch;
import org.agrona.DirectBuffer;

/**
 * A node's append-only log, shared by all its markets. {@link ChronicleJournal} stores the log on disk, and {@link MemoryJournal}
 * in memory for tests.
 * <p>
 * An entry is an SBE message (see {@link io.belay.wire.Entry}), and is stored byte for byte. The journal numbers its entries
 * consecutively from 1; this number is the entry's <i>sequence</i>. A journal is local storage only: it does not replicate, and
 * <i>durable</i> in this interface means fsynced on the local disk.
 * <p>
 * A journal has a single <i>writer thread</i>. Other threads may call only the methods that are marked thread-safe.
 * <p>
 * One {@link #sync()} covers all preceding appends, so append in groups to share the cost of an fsync:
 * <pre>{@code
 * for (DirectBuffer entry : entries)
 * {
 *     journal.append(entry, 0, entry.capacity());
 * }
 *
 * journal.sync(); // all entries are durable and visible to readers when this returns
 * }</pre>
 *
 * @see JournalReader
 */
@PublicApi
public interface Journal extends AutoCloseable
{
    /**
     * Returns the random id that was assigned when the journal was created. A journal recreated on a wiped disk has a new id.
     */
    long journalId();

    /**
     * Appends one entry. The entry is not durable, and not visible to readers from {@link #newReader}, until the next
     * {@link #sync()}. This method does not wait for an fsync of the entry, but may block on disk I/O, in particular if the next
     * file has not been preallocated.
     * <p>
     * The journal checks the length of the entry, but not its checksum or its order within the market.
     *
     * @param buffer contains the entry. The bytes are copied, so the caller may reuse the buffer after the call.
     * @param offset the offset of the entry in the buffer.
     * @param length the length of the entry in bytes, from {@link io.belay.wire.Entry#HEADER_LENGTH} to
     *               {@link #entryLengthMax()}.
     * @return the sequence of the entry.
     * @throws JournalFullException if the disk is full. Nothing was appended, and a retry may succeed.
     * @throws JournalFailedException if the journal has failed permanently; it must be closed and reopened.
     * @throws IllegalArgumentException if the length is out of range.
     * @throws IllegalStateException if the journal is closed.
     */
    long append(DirectBuffer buffer, int offset, int length);

    /**
     * Appends the frames of a batch. Each frame takes one sequence, and readers receive it as a WalFrame. Throws the same
     * exceptions as {@link #append}, possibly after appending the first frames; {@link #appendedSequence()} then shows how many.
     *
     * @param batch a batch whose structure and checksum the caller has verified. Its bytes are copied.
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
     * Returns whether owners should accept new appends. This is the back pressure signal for a full disk. If the next file cannot
     * be created, the second half of the current file is reserved for entries that are already in flight, so that new appends can
     * be rejected with a definite outcome. Thread-safe.
     *
     * @return false from the time only that reserve is left until the next file can be created.
     */
    default boolean hasRoom()
    {
        return true;
    }

    /**
     * Returns the maximum length of an entry in bytes.
     */
    int entryLengthMax();

    /**
     * Blocks until all entries appended so far are fsynced and would be recovered after a crash. Returns immediately if there are
     * no new entries.
     *
     * @throws JournalFailedException if an I/O error occurs, or the journal has already failed. The entries appended since the
     *         last successful sync may or may not be on disk. Close and reopen the journal, which verifies it.
     * @throws IllegalStateException if the journal is closed.
     */
    void sync();

    /**
     * Returns the sequence of the last appended entry, durable or not, or 0 if the journal has never had an entry.
     */
    long appendedSequence();

    /**
     * Returns the sequence up to which all entries are durable, or 0 if none is. Thread-safe.
     */
    long durableSequence();

    /**
     * Returns the state of each market, which is recovered when the journal is opened and updated by each append.
     *
     * @return the journal's own mutable state, for use on the writer thread only. It includes entries that are not yet durable.
     */
    Markets markets();

    /**
     * Creates a reader of the durable entries from a sequence on, including those that become durable later. This method is
     * thread-safe; the reader is not. A reader does not stop retention from deleting entries; see {@link EntryHolder}.
     *
     * @param fromSequence the sequence of the first entry to read, at least 1.
     * @return a new reader; the caller must close it.
     * @throws EntryRetiredException if retention has already deleted that entry.
     * @throws IllegalArgumentException if {@code fromSequence} is less than 1.
     */
    JournalReader newReader(long fromSequence);

    /**
     * Creates a reader like {@link #newReader}, for a thread that must not block on disk I/O. An on-disk journal starts a
     * background thread that prefetches entries until the reader is closed, so a poll may return 0 although more entries exist.
     * Thread-safe.
     *
     * @param fromSequence the sequence of the first entry to read, at least 1.
     * @return a new reader; the caller must close it.
     * @throws EntryRetiredException if retention has already deleted that entry.
     * @throws IllegalArgumentException if {@code fromSequence} is less than 1.
     */
    default JournalReader readAhead(final long fromSequence)
    {
        return newReader(fromSequence);
    }

    /**
     * Returns a sequence at which to start a reader in order to find a market's entries from a position on. The result is
     * approximate, so the caller must skip earlier entries. Thread-safe.
     *
     * @param marketId the market.
     * @param position the position of the first entry needed.
     * @return a sequence at or before that of the live entry with this position; the journal's first sequence if no better one is
     *         known.
     */
    long sequenceNotAfter(long marketId, long position);

    /**
     * Returns a sequence before which the journal has no live frame of a market after a txid, and will never have one. The result
     * is approximate. Thread-safe.
     *
     * @param marketId the market.
     * @param txid     the txid of the last frame that is not needed.
     * @return the sequence, which is 1 if no better one is known.
     */
    default long sequenceAfterTxid(final long marketId, final long txid)
    {
        return 1;
    }

    /**
     * Returns the txid from which the journal has all live frames of a market, taking retention and installed snapshots into
     * account. A snapshot that was installed very recently may not be reflected yet. Thread-safe.
     *
     * @param marketId the market.
     * @return the lowest such txid, or the last txid plus 1 if the journal has no frame of the market.
     */
    long firstTxid(long marketId);

    /**
     * Returns the position from which the journal has all live entries of a market, including control entries. Retention may have
     * deleted control entries that precede the frame at {@link #firstTxid}. Thread-safe.
     *
     * @param marketId the market.
     * @return the lowest such position, or the last position plus 1 if the journal has no entry of the market.
     */
    long firstPosition(long marketId);

    /**
     * Makes all appended entries durable, unless the journal has failed, and releases its resources. Idempotent.
     *
     * @throws JournalFailedException if the final sync fails.
     */
    @Override
    void close();

    /**
     * Performs work that was deferred so that it would not delay an acknowledgement. The writer thread may call this when it is
     * idle; doing so is optional.
     */
    default void onIdle()
    {
    }

    /**
     * Frees the state of a deleted market, of which no more entries will be appended. Its entries stay until retention deletes
     * them. Does not block. Idempotent.
     *
     * @param marketId the market.
     */
    default void forgetMarket(final long marketId)
    {
    }
}
