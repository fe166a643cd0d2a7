package io.belay.journal;

import io.belay.journal.disk.Disk;
import io.belay.journal.disk.KernelDisk;
import io.belay.journal.snapshot.FileSnapshotReader;
import io.belay.journal.snapshot.FileSnapshotReceipt;
import io.belay.journal.snapshot.FileSnapshotWriter;
import io.belay.journal.snapshot.SnapshotDirectory;
import io.belay.journal.snapshot.SnapshotFile;
import io.belay.journal.snapshot.SnapshotName;
import io.belay.support.api.PublicApi;
import io.belay.wire.MarketId;
import org.agrona.ErrorHandler;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A {@link SnapshotStore} that keeps each snapshot in a file, with one directory per market. Thread-safe.
 * <p>
 * A snapshot is written under a temporary name, fsynced and renamed, and then the directory is fsynced. After a crash or power
 * loss, a snapshot is therefore either complete or absent. Opening the store deletes unfinished snapshots of the local
 * application, but keeps a partial download from another node so that it can be resumed.
 */
@PublicApi
public final class FileSnapshotStore implements SnapshotStore
{
    private static final Pattern MARKET_DIRECTORY_NAME = Pattern.compile("[0-9a-f]{16}");

    private final Disk disk;
    private final ErrorHandler errorHandler;
    private final Map<Long, SnapshotDirectory> marketDirectories = new HashMap<>();
    private final LongPredicate isDeleted;
    private volatile SnapshotConfig config;

    private FileSnapshotStore(
        final SnapshotConfig config, final Disk disk, final ErrorHandler errorHandler, final LongPredicate isDeleted)
    {
        this.isDeleted = isDeleted;
        this.config = config;
        this.disk = disk;
        this.errorHandler = errorHandler;
    }

    /**
     * Opens a node's snapshot store, creating the directory if necessary. Blocks while it reads the header of each snapshot.
     * Opening deletes files, so only the process that holds the journal's lock may call this; other processes use
     * {@link SnapshotFiles}.
     *
     * @param config       the directory and the retention settings.
     * @param errorHandler notified of files that are corrupt, unreadable or cannot be deleted.
     * @return the store, which keeps no files open and does not need to be closed.
     * @throws SnapshotException with reason {@code FAILED} if the directories cannot be read or created.
     */
    public static FileSnapshotStore open(final SnapshotConfig config, final ErrorHandler errorHandler)
    {
        return open(config, new KernelDisk(), errorHandler);
    }

    /**
     * Opens a store like {@link #open(SnapshotConfig, ErrorHandler)}, and deletes what a crash has left of deleted markets.
     *
     * @param config       the directory and the retention settings.
     * @param errorHandler notified of files that are corrupt, unreadable or cannot be deleted.
     * @param isDeleted    tells whether a market is deleted. It must be thread-safe.
     * @return the store, which refuses new snapshots of deleted markets with the reason {@code GONE}.
     */
    public static FileSnapshotStore open(
        final SnapshotConfig config, final ErrorHandler errorHandler, final LongPredicate isDeleted)
    {
        return open(new FileSnapshotStore(config, new KernelDisk(), errorHandler, isDeleted));
    }

    static FileSnapshotStore open(final SnapshotConfig config, final Disk disk, final ErrorHandler errorHandler)
    {
        return open(new FileSnapshotStore(config, disk, errorHandler, (marketId) -> false));
    }

    private static FileSnapshotStore open(final FileSnapshotStore store)
    {
        try
        {
            store.load();
        }
        catch (final IOException ex)
        {
            throw failed(store.config.directory(), ex);
        }

        return store;
    }

    private void load() throws IOException
    {
        final Path directory = config.directory().toAbsolutePath();
        disk.createDirectory(directory);
        try (Stream<Path> paths = Files.list(directory))
        {
            for (final Path path : paths.toList())
            {
                final String name = path.getFileName().toString();
                if (MARKET_DIRECTORY_NAME.matcher(name).matches() && Files.isDirectory(path))
                {
                    load(HexFormat.fromHexDigitsToLong(name));
                }
            }
        }
    }

    private void load(final long marketId) throws IOException
    {
        if (isDeleted.test(marketId))
        {
            removeMarket(marketId);
        }
        else
        {
            marketDirectory(marketId).load();
        }
    }

    @Override
    public void removeMarket(final long marketId)
    {
        final SnapshotDirectory directory = marketDirectory(marketId);
        synchronized (marketDirectories)
        {
            marketDirectories.remove(marketId);
        }
        directory.delete();
    }

    /**
     * Changes {@link SnapshotConfig#reserveBytes()} for the snapshots that begin from now on.
     *
     * @param bytes the disk space in bytes that snapshots must leave free for the journal.
     * @throws IllegalArgumentException if the number is negative.
     */
    public void changeReserve(final long bytes)
    {
        final SnapshotConfig old = config;
        config = new SnapshotConfig(old.directory(), old.keptCount(), bytes);
    }

    private SnapshotDirectory newDirectory(final long marketId)
    {
        return new SnapshotDirectory(
            config.directory().toAbsolutePath().resolve(MarketId.toHex(marketId)), marketId, config, disk, errorHandler);
    }

    private SnapshotDirectory marketDirectory(final long marketId)
    {
        synchronized (marketDirectories)
        {
            // A late call from another thread must not bring a removed market back.
            return !marketDirectories.containsKey(marketId) && isDeleted.test(marketId) ?
                newDirectory(marketId).markDeleted() : marketDirectories.computeIfAbsent(marketId, this::newDirectory);
        }
    }

    @Override
    public List<StoredSnapshot> list(final long marketId)
    {
        return marketDirectory(marketId).list();
    }

    @Override
    public StoredSnapshot newest(final long marketId, final long fromTxid)
    {
        final List<StoredSnapshot> snapshots = list(marketId);

        return snapshots.isEmpty() || snapshots.get(0).txid() < fromTxid ? null : snapshots.get(0);
    }

    @Override
    public SnapshotHead head(final StoredSnapshot snapshot)
    {
        final SnapshotDirectory marketDirectory = marketDirectory(snapshot.marketId());
        final ByteBuffer bytes = ByteBuffer.allocate(snapshot.headLength());
        try (FileSnapshotReader reader = new FileSnapshotReader(marketDirectory, snapshot))
        {
            reader.read(0, bytes);
        }

        final SnapshotHead head = SnapshotHeadCodec.decode(bytes.array());
        if (null == head)
        {
            throw new SnapshotException(SnapshotException.Reason.DAMAGED, "the header of the snapshot of market " +
                MarketId.toHex(snapshot.marketId()) + " as of txid " + snapshot.txid() + " is corrupt. Keep it until the " +
                "node has fetched another replica's, or you have stored a new one");
        }

        return head;
    }

    @Override
    public Path setAside(final StoredSnapshot snapshot)
    {
        return marketDirectory(snapshot.marketId()).markSuperseded(snapshot);
    }

    @Override
    public SnapshotReader open(final StoredSnapshot snapshot)
    {
        return new FileSnapshotReader(marketDirectory(snapshot.marketId()), snapshot);
    }

    @Override
    public SnapshotWriter begin(final SnapshotHead head, final long bytesLength)
    {
        final SnapshotDirectory marketDirectory = marketDirectory(head.numbers().marketId());
        final int headLength = SnapshotHeadCodec.length(head);
        final SnapshotFile file = SnapshotFile.create(
            resolvePath(marketDirectory::temporary), config, disk, headLength, Math.max(0, bytesLength) + headLength);

        return new FileSnapshotWriter(marketDirectory, file, head, headLength, bytesLength);
    }

    @Override
    public SnapshotReceipt receive(
        final long marketId, final Sha256 headSha256, final int headLength, final long totalLength)
    {
        final SnapshotName.Part part = new SnapshotName.Part(headSha256, headLength, totalLength);
        if (!part.isValid())
        {
            throw new SnapshotException(SnapshotException.Reason.DAMAGED, "invalid snapshot lengths: header of " + headLength +
                " bytes, " + totalLength + " bytes in total");
        }

        final SnapshotDirectory marketDirectory = marketDirectory(marketId);
        final Path path = resolvePath(() -> marketDirectory.part(part));

        return new FileSnapshotReceipt(
            marketDirectory, marketId, SnapshotFile.create(path, config, disk, 0, totalLength), part);
    }

    @Override
    public SnapshotReceipt resume(final long marketId)
    {
        final SnapshotDirectory marketDirectory = marketDirectory(marketId);
        final Path path = resolvePath(marketDirectory::lastPart);

        return null == path ? null : new FileSnapshotReceipt(
            marketDirectory, marketId, SnapshotFile.resume(path, config, disk),
            SnapshotName.part(path.getFileName().toString()));
    }

    private Path resolvePath(final PathSupplier supplier)
    {
        try
        {
            return supplier.path();
        }
        catch (final IOException ex)
        {
            throw failed(config.directory(), ex);
        }
    }

    private static SnapshotException failed(final Path directory, final IOException cause)
    {
        return new SnapshotException(SnapshotException.Reason.FAILED,
            "snapshot directory " + directory + " cannot be used: " + cause.getMessage(), cause);
    }

    @FunctionalInterface
    private interface PathSupplier
    {
        Path path() throws IOException;
    }

    /** Returns the markets for which this store may have snapshots. */
    public List<Long> marketIds()
    {
        synchronized (marketDirectories)
        {
            return List.copyOf(marketDirectories.keySet());
        }
    }

    /** Returns the path of a snapshot. The store deletes the file when it has enough newer snapshots. */
    public Path file(final StoredSnapshot snapshot)
    {
        return marketDirectory(snapshot.marketId()).file(snapshot);
    }

    /**
     * Stops using a snapshot that is corrupt or missing, and keeps its file under another name. Blocks on disk I/O.
     *
     * @param snapshot the damaged snapshot.
     * @return the new path of the file.
     * @throws SnapshotException with reason {@code FAILED} if the file cannot be renamed.
     */
    public Path setAsideDamaged(final StoredSnapshot snapshot)
    {
        return resolvePath(() -> marketDirectory(snapshot.marketId()).markDamaged(snapshot));
    }

    /** Returns the file of a market's damaged snapshot that is newer than all its usable ones, or null if there is none. */
    public Path unreplacedDamage(final long marketId)
    {
        return marketDirectory(marketId).unreplacedDamage();
    }
}
