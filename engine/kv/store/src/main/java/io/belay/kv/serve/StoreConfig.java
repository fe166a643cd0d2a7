package io.belay.kv.serve;

/**
 * The configuration of one store.
 *
 * @param name               the name that clients use.
 * @param market             the market that holds the store's commands.
 * @param sizeBytes          the size of each replica's data file.
 * @param historyNs          how long old versions and command results are retained.
 * @param snapshotIntervalNs the interval between snapshots.
 */
public record StoreConfig(String name, String market, long sizeBytes, long historyNs, long snapshotIntervalNs)
{
    /**
     * Returns the logical capacity in bytes, a quarter of the file. Pages may be only half full, and two checkpoints retain
     * further pages.
     */
    public long capacity()
    {
        return sizeBytes / 4;
    }
}
