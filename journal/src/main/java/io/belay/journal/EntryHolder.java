package io.belay.journal;

import java.util.Collection;

import io.belay.support.api.PublicApi;

/**
 * Stops retention from deleting entries that a consumer still needs, like a replication slot in PostgreSQL, except that it is not
 * persistent. Each consumer has its own holder, and retention respects the lowest sequence among them. Thread-safe.
 * <pre>{@code
 * try (EntryHolder holder = journal.newHolder("backup"))
 * {
 *     holder.holdFrom(fromSequence);
 *     // Read the entries, and call holdFrom again after making progress.
 * }
 * }</pre>
 *
 * @see ChronicleJournal#newHolder(String)
 */
@PublicApi
public final class EntryHolder implements AutoCloseable
{
    private final String name;
    private final Collection<EntryHolder> holders;
    private final long bytesMax;
    private volatile long fromSequence = Long.MAX_VALUE;

    /**
     * Creates a holder that retains nothing yet. Applications use {@link ChronicleJournal#newHolder(String)} instead.
     *
     * @param name    identifies the consumer in diagnostics.
     * @param holders the thread-safe collection of active holders, which contains this one until it is closed.
     */
    public EntryHolder(final String name, final Collection<EntryHolder> holders)
    {
        this(name, holders, Long.MAX_VALUE);
    }

    /**
     * Creates a holder that retains nothing yet, with a limit on the disk space that it can retain.
     *
     * @param name     identifies the consumer in diagnostics.
     * @param holders  the thread-safe collection of active holders, which contains this one until it is closed.
     * @param bytesMax the maximum total size, in bytes, of files that are retained although they are due for deletion.
     */
    public EntryHolder(final String name, final Collection<EntryHolder> holders, final long bytesMax)
    {
        this.name = name;
        this.holders = holders;
        this.bytesMax = bytesMax;
        holders.add(this);
    }

    /**
     * Retains the given sequence and all later ones, and releases all earlier ones.
     *
     * @param sequence the first sequence to retain regardless of the retention policy; {@link Long#MAX_VALUE} retains nothing.
     */
    public void holdFrom(final long sequence)
    {
        fromSequence = sequence;
    }

    /**
     * Returns the first retained sequence, or {@link Long#MAX_VALUE} if nothing is retained.
     */
    public long fromSequence()
    {
        return fromSequence;
    }

    /**
     * Returns whether this holder prevents the deletion of the oldest file.
     *
     * @param sequence the last sequence in the oldest file.
     * @param dueBytes the total size, in bytes, of all files that are due for deletion, including the oldest.
     * @return true if the file must be kept.
     */
    public boolean isHolding(final long sequence, final long dueBytes)
    {
        return fromSequence <= sequence && dueBytes <= bytesMax;
    }

    /** Releases all entries. Later calls of {@link #holdFrom} have no effect on retention. Idempotent. */
    @Override
    public void close()
    {
        holders.remove(this);
    }

    @Override
    public String toString()
    {
        return name + " from sequence " + fromSequence;
    }
}
