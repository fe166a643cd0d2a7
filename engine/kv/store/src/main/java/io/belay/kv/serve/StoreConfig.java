package io.belay.kv.serve;

/**
 * One store.
 *
 * @param name               by which clients know it.
 * @param market             whose frames are its commands.
 * @param sizeBytes          of the file of a copy.
 * @param historyNs          for which old versions and answers are kept.
 * @param snapshotIntervalNs between two snapshots.
 */
public record StoreConfig(String name, String market, long sizeBytes, long historyNs, long snapshotIntervalNs)
{
    /** Pages are half full at worst, and those that two checkpoints keep need room beside them. */
    public long capacity()
    {
        return sizeBytes / 4;
    }
}
