package io.belay.journal;

import java.nio.file.Path;

import io.belay.support.api.PublicApi;

/**
 * The configuration of a {@link FileSnapshotStore}. Immutable.
 *
 * @param directory    the directory for the snapshots of all markets, which is created if it does not exist.
 * @param keptCount    the number of snapshots to retain per market, at least 1. Older ones are deleted.
 * @param reserveBytes the disk space in bytes that snapshots must leave free for the journal.
 */
@PublicApi
public record SnapshotConfig(Path directory, int keptCount, long reserveBytes)
{
    /** The default of {@link #keptCount()}: the newest snapshot, and the previous one for readers that are still using it. */
    public static final int KEPT_COUNT_DEFAULT = 2;

    /**
     * Validates the configuration.
     *
     * @throws IllegalArgumentException if {@code keptCount} is less than 1 or {@code reserveBytes} is negative.
     */
    public SnapshotConfig
    {
        if (keptCount < 1)
        {
            throw new IllegalArgumentException("the number of snapshots kept per market must be at least 1, not " + keptCount);
        }
        if (reserveBytes < 0)
        {
            throw new IllegalArgumentException("the reserved disk space must be at least 0 bytes, not " + reserveBytes);
        }
    }
}
