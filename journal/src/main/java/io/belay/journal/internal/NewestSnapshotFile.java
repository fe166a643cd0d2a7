package io.belay.journal.internal;

import io.belay.journal.StoredSnapshot;
import io.belay.journal.disk.KernelDisk;
import io.belay.journal.snapshot.SnapshotName;
import io.belay.wire.MarketId;
import org.agrona.ErrorHandler;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * Records the name of each market's newest snapshot. If that snapshot is lost while the node is stopped, the market would
 * otherwise seem to have none, and retention would delete the frames after it. The record is not fsynced: an outdated or invalid
 * one only leaves such a loss undetected.
 */
public record NewestSnapshotFile(Path journalDirectory, Path snapshotsDirectory, ErrorHandler errorHandler)
{
    /** Records a market's newest snapshot, which is null if it has none. */
    public void write(final long marketId, final StoredSnapshot newest)
    {
        try
        {
            if (null == newest)
            {
                Files.deleteIfExists(path(marketId));
            }
            else
            {
                Files.createDirectories(path(marketId).getParent());
                Files.writeString(path(marketId), SnapshotName.stored(newest.txid(), newest.generation()));
            }
        }
        catch (final IOException ex)
        {
            onFailure(marketId, ex);
        }
    }

    /** Removes the record of a deleted market. */
    public void remove(final long marketId)
    {
        write(marketId, null);
    }

    /** Removes the records that a crash has left of deleted markets. */
    public void removeDeleted(final LongPredicate isDeleted)
    {
        final Path directory = path(MarketId.NONE).getParent();
        try (Stream<Path> files = Files.notExists(directory) ? Stream.empty() : Files.list(directory))
        {
            files.map((file) -> file.getFileName().toString()).filter((name) -> name.matches("[0-9a-f]{16}"))
                .mapToLong(HexFormat::fromHexDigitsToLong).filter(isDeleted).forEach(this::remove);
        }
        catch (final IOException | UncheckedIOException ex)
        {
            errorHandler.onError(new IOException(directory + " cannot be listed: " + ex + ". Check the disk", ex));
        }
    }

    /** Marks the recorded snapshot as damaged if it is missing. Call this before the store is opened. */
    public void detectLoss(final long marketId)
    {
        final Path path = path(marketId);
        final Path directory = snapshotsDirectory.resolve(MarketId.toHex(marketId));
        try
        {
            final String name = Files.exists(path) ? Files.readString(path, StandardCharsets.ISO_8859_1) : "";
            if (SnapshotName.generation(name) > 0 && Files.notExists(directory.resolve(name)))
            {
                final Path damaged = directory.resolve(name.replace(SnapshotName.STORED_SUFFIX, SnapshotName.DAMAGED_SUFFIX));
                final String superseded = name.replace(SnapshotName.STORED_SUFFIX, SnapshotName.SUPERSEDED_SUFFIX);
                if (Files.notExists(damaged) && Files.notExists(directory.resolve(superseded)))
                {
                    final KernelDisk disk = new KernelDisk();
                    disk.createDirectory(snapshotsDirectory);
                    disk.createDirectory(directory);
                    Files.createFile(damaged);
                }
            }
        }
        catch (final IOException ex)
        {
            onFailure(marketId, ex);
        }
    }

    private void onFailure(final long marketId, final IOException cause)
    {
        errorHandler.onError(new IOException(path(marketId) + " cannot be used: " + cause + ". Check the disk", cause));
    }

    private Path path(final long marketId)
    {
        return journalDirectory.resolve("newest-snapshots").resolve(MarketId.toHex(marketId));
    }
}
