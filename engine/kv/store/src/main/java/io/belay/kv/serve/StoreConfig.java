package io.belay.kv.serve;

import io.belay.clock.Hlc;
import io.belay.kv.wire.StoreFormat;

import java.util.concurrent.TimeUnit;

/**
 * The configuration of one store.
 *
 * @param name               the name that clients use.
 * @param market             the market that holds the store's commands.
 * @param sizeBytes          the size of each replica's data file.
 * @param historyNs          how long old versions and command results are retained.
 * @param snapshotIntervalNs the interval between snapshots.
 * @param format             the format in which the store is created if its market is empty.
 */
public record StoreConfig(String name, String market, long sizeBytes, long historyNs, long snapshotIntervalNs, int format)
{
    /** Configures a store that is created in the newest format. */
    public StoreConfig(
        final String name, final String market, final long sizeBytes, final long historyNs, final long snapshotIntervalNs)
    {
        this(name, market, sizeBytes, historyNs, snapshotIntervalNs, StoreFormat.NEWEST);
    }

    /** Returns the length of the history as a difference of timestamps. */
    long historySpan()
    {
        return Hlc.of(TimeUnit.NANOSECONDS.toMillis(historyNs), 0);
    }

    /**
     * Returns the logical capacity in bytes, a quarter of the file. Pages may be only half full, and two checkpoints retain
     * further pages.
     */
    public long capacity()
    {
        return sizeBytes / 4;
    }
}
