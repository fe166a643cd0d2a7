package io.belay.journal;

import io.belay.support.api.PublicApi;

/**
 * Reads the entries of a journal in sequence order. Not thread-safe. Obtain a reader from {@link Journal#newReader} in the
 * process that writes the journal, or from {@link JournalFiles#newReader} in any other process.
 * <p>
 * A reader delivers the entries of all markets, including control entries and entries that are uncommitted or superseded.
 * <pre>{@code
 * long marketId = MarketId.of("BTC-USD");
 * EntryHandler handler = (sequence, buffer, offset, length) ->
 * {
 *     if (Entry.WAL_FRAME == Entry.templateId(buffer, offset) && marketId == Entry.marketId(buffer, offset))
 *     {
 *         System.out.println("txid " + Entry.txid(buffer, offset));
 *     }
 *
 *     return true;
 * };
 *
 * try (JournalReader reader = journal.newReader(fromSequence))
 * {
 *     while (running.get())
 *     {
 *         idleStrategy.idle(reader.poll(handler, 256));
 *     }
 * }
 * }</pre>
 */
@PublicApi
public interface JournalReader extends AutoCloseable
{
    /**
     * Delivers available entries to a handler on the calling thread. Does not wait for new entries, but may block on disk I/O
     * unless the reader was created by {@link Journal#readAhead}.
     *
     * @param handler    receives the entries. If it returns false, the poll ends and the next poll delivers that entry again.
     * @param countLimit the maximum number of entries to deliver; see {@link EntryHandler#acceptsBatch()} for the one exception.
     * @return the number of entries that the handler consumed; 0 if none was available.
     * @throws CorruptJournalException if the next entry cannot be read: its checksum is wrong, there is a gap in the sequence, or
     *         its file is missing or unreadable. All I/O errors are reported this way, and retrying does not help.
     * @throws EntryRetiredException if retention has deleted the next entry.
     */
    int poll(EntryHandler handler, int countLimit);

    /**
     * Returns the sequence of the next entry to be delivered, at which a new reader could resume.
     */
    long nextSequence();

    /** Releases the reader's file, and stops its prefetch thread if it has one. The journal stays open. */
    @Override
    void close();
}
