package io.belay.replication.log;

/**
 * Tracks the entries of one market from when they are written until they are committed and their outcomes are sent.
 */
public interface WrittenEntries
{
    /** The txid of a control entry, which no client awaits. */
    long NO_TXID = 0;

    boolean isEmpty();

    /**
     * Adds an entry that has been written.
     *
     * @param txid the txid of a frame, or {@link #NO_TXID}.
     */
    void add(long position, long epoch, long txid, long hlc, long nowNs);

    /** Adds entries with consecutive positions, txids and timestamps, given those of the first. */
    default void addAll(final long position, final long epoch, final long txid, final long hlc, final long nowNs, final int count)
    {
        for (int i = 0; i < count; i++)
        {
            add(position + i, epoch, txid + i, hlc + i, nowNs);
        }
    }
}
