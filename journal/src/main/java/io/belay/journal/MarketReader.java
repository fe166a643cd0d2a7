package io.belay.journal;

import io.belay.support.api.Internal;
import io.belay.wire.Entry;
import org.agrona.DirectBuffer;

/**
 * Reads the live entries of one market from a given position on, in order and exactly once. Not thread-safe, but may be used on
 * any thread, and never blocks the owner or the journal's writer.
 */
@Internal
public final class MarketReader implements AutoCloseable
{
    private final JournalReader reader;
    private final long marketId;
    private final EntryClassifier classifier;
    private final Handler handler;
    private final EntryHandler onEntry = this::onEntry;
    private long nextPosition;

    /** Decides whether an entry of the market is live. */
    @FunctionalInterface
    public interface EntryClassifier
    {
        /** The status of an entry. */
        enum Liveness
        {
            LIVE,
            /** The entry was superseded, or is covered by a snapshot, and is skipped. */
            DEAD,
            /** The status is not known yet. The poll ends, and the next one classifies the entry again. */
            UNDECIDED
        }

        /**
         * Classifies an entry.
         *
         * @param buffer contains the entry.
         * @param offset the offset of the entry in the buffer.
         * @return the status of the entry.
         */
        Liveness classify(DirectBuffer buffer, int offset);
    }

    /** Receives the live entries. */
    @FunctionalInterface
    public interface Handler
    {
        /**
         * Handles the next live entry.
         *
         * @param buffer contains the entry; valid only during the call.
         * @param offset the offset of the entry in the buffer.
         * @param length the length of the entry in bytes.
         * @return true if the entry was consumed; false to receive it again in the next poll.
         */
        boolean onEntry(DirectBuffer buffer, int offset, int length);

        /**
         * Called before an entry that follows a gap, because the journal no longer has the entries in between. The default throws
         * {@link EntryRetiredException}.
         *
         * @param expected the first missing position.
         * @param buffer   contains the entry after the gap.
         * @param offset   the offset of that entry in the buffer.
         */
        default void onMissing(final long expected, final DirectBuffer buffer, final int offset)
        {
            throw new EntryRetiredException("positions " + expected + " to " + (Entry.position(buffer, offset) - 1) +
                " of market " + Entry.marketId(buffer, offset) + " are no longer in this journal: retention has deleted them. " +
                "Start from the newest snapshot, or read from another node");
        }
    }

    /**
     * Creates a reader on top of a journal reader.
     *
     * @param reader       positioned at or before the first entry needed; closing this object closes it.
     * @param marketId     the market.
     * @param fromPosition the position of the first entry to read.
     * @param classifier        decides which entries are live.
     * @param handler      receives the live entries.
     */
    public MarketReader(
        final JournalReader reader,
        final long marketId,
        final long fromPosition,
        final EntryClassifier classifier,
        final Handler handler)
    {
        this.reader = reader;
        this.marketId = marketId;
        this.classifier = classifier;
        this.handler = handler;
        nextPosition = fromPosition;
    }

    /**
     * Creates a reader for a journal that is open in this process.
     *
     * @param journal      the local journal.
     * @param marketId     the market.
     * @param fromPosition the position of the first entry to read.
     * @param classifier        decides which entries are live.
     * @param handler      receives the live entries.
     * @return a new reader; the caller must close it.
     * @throws EntryRetiredException if retention has deleted the file in which reading would start.
     */
    public static MarketReader open(
        final Journal journal,
        final long marketId,
        final long fromPosition,
        final EntryClassifier classifier,
        final Handler handler)
    {
        return new MarketReader(
            journal.newReader(journal.sequenceNotAfter(marketId, fromPosition)), marketId, fromPosition, classifier, handler);
    }

    /**
     * Delivers available entries to the handler.
     *
     * @param countLimit the maximum number of journal entries to scan, including those of other markets.
     * @return the number of entries scanned, or 0 if none was available.
     */
    public int poll(final int countLimit)
    {
        return reader.poll(onEntry, countLimit);
    }

    /**
     * Returns the position of the next entry to be delivered.
     */
    public long nextPosition()
    {
        return nextPosition;
    }

    /**
     * Returns the sequence of the next journal entry to be scanned.
     */
    public long nextSequence()
    {
        return reader.nextSequence();
    }

    private boolean onEntry(final long sequence, final DirectBuffer buffer, final int offset, final int length)
    {
        if (marketId != Entry.marketId(buffer, offset) || !Entry.takesPosition(Entry.templateId(buffer, offset)) ||
            Entry.position(buffer, offset) < nextPosition)
        {
            return true;
        }

        return switch (classifier.classify(buffer, offset))
        {
            case DEAD -> true;
            case UNDECIDED -> false;
            case LIVE -> deliver(buffer, offset, length);
        };
    }

    private boolean deliver(final DirectBuffer buffer, final int offset, final int length)
    {
        final long position = Entry.position(buffer, offset);
        if (position > nextPosition)
        {
            handler.onMissing(nextPosition, buffer, offset);
        }

        if (!handler.onEntry(buffer, offset, length))
        {
            return false;
        }

        nextPosition = position + 1;

        return true;
    }

    @Override
    public void close()
    {
        reader.close();
    }
}
