package io.belay.journal.internal.access;

/**
 * Fsyncs a journal on an I/O thread, while the writer thread appends the next entries. At most one such fsync is in progress. The
 * journal's own {@code sync} waits for it, and ends it. All methods belong to the writer thread.
 */
public interface BackgroundSync
{
    /** The state of the fsync that was started last. */
    enum State
    {
        RUNNING,
        /** The entries that had been appended at the start are durable. Later ones need another fsync. */
        DONE,
        /** The journal's {@code sync} throws the cause. */
        FAILED
    }

    /**
     * Starts the I/O thread, which ends when the journal is closed.
     *
     * @param onCompletion wakes the writer thread. It runs on the I/O thread, and must not block.
     */
    void enable(Runnable onCompletion);

    /**
     * Starts an fsync of all appended entries, if they are a backlog.
     *
     * @return false if the caller has to call the journal's {@code sync} instead.
     */
    boolean start();

    /**
     * Checks the fsync in progress. Once that has taken unusually long, this method blocks until it ends, so that a stalled disk
     * stops the writer thread just as it does without an I/O thread.
     */
    State poll();
}
