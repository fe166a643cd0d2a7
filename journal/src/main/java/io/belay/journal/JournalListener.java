package io.belay.journal;

import io.belay.support.api.PublicApi;

/**
 * Receives the events of a {@link ChronicleJournal}, for example to update metrics. All methods do nothing by default.
 * <p>
 * Callbacks run synchronously on the writer thread or the housekeeping thread, so an implementation may be called concurrently.
 * Callbacks must not throw and should not block. {@link #onSync(long, long)} is on the hot path and must not allocate.
 */
@PublicApi
public interface JournalListener
{
    /** A listener that ignores all events. */
    JournalListener NONE = new JournalListener()
    {
    };

    /**
     * Called on the writer thread after entries have been fsynced.
     *
     * @param durableSequence the sequence up to which all entries are durable.
     * @param durationNs      the duration of the sync in nanoseconds.
     */
    default void onSync(final long durableSequence, final long durationNs)
    {
    }

    /**
     * Called on the writer thread after the journal has rolled to a new file.
     *
     * @param cycle      the cycle number of the new file.
     * @param durationNs the duration of the roll in nanoseconds.
     * @param wasReady   false if the file had not been preallocated, so that the append had to wait for it.
     */
    default void onRoll(final int cycle, final long durationNs, final boolean wasReady)
    {
    }

    /**
     * Called on the housekeeping thread after a file has been sealed.
     *
     * @param summary the summary of the file.
     */
    default void onSealed(final CycleSummary summary)
    {
    }

    /**
     * Called on the housekeeping thread after retention has deleted a file.
     *
     * @param summary the summary of the deleted file.
     */
    default void onRetired(final CycleSummary summary)
    {
    }

    /**
     * Called while the journal is being opened, if the deduplication tables could not be fully restored: no {@code .clients} file
     * is intact, and entries needed to rebuild the tables have been deleted. Appends of clients that may have appended before are
     * then rejected as {@link Remembered#FORGOTTEN}.
     *
     * @param firstSequence the sequence of the oldest remaining entry.
     */
    default void onClientsForgotten(final long firstSequence)
    {
    }

    /**
     * Called when the journal fails permanently, on the thread that detected the failure.
     *
     * @param failure the cause.
     */
    default void onFailed(final JournalFailedException failure)
    {
    }
}
