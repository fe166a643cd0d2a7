package io.belay.journal.snapshot;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.belay.journal.Sha256;
import io.belay.journal.SnapshotConfig;
import io.belay.journal.SnapshotException;
import io.belay.journal.SnapshotHead;
import io.belay.journal.SnapshotHeadCodec;
import io.belay.journal.StoredSnapshot;
import io.belay.journal.disk.Disk;
import io.belay.wire.MarketId;
import org.agrona.ErrorHandler;

/**
 * The snapshot directory of one market. Tracks the stored snapshots and their readers, and deletes the oldest snapshots beyond
 * the configured count. Thread-safe.
 */
public final class SnapshotDirectory
{
    private final Path path;
    private final long marketId;
    private final SnapshotConfig config;
    private final Disk disk;
    private final ErrorHandler errorHandler;
    private final List<StoredSnapshot> stored = new ArrayList<>(); // Newest first.
    private final Map<StoredSnapshot, Integer> readerCounts = new HashMap<>();
    private Path newestDamaged;
    private boolean isDeleted;
    private long nextGeneration = 1;
    private long nextTemporary = 1;

    public SnapshotDirectory(
        final Path path,
        final long marketId,
        final SnapshotConfig config,
        final Disk disk,
        final ErrorHandler errorHandler)
    {
        this.path = path;
        this.marketId = marketId;
        this.config = config;
        this.disk = disk;
        this.errorHandler = errorHandler;
    }

    /** Loads the stored snapshots, and deletes temporary files left by an earlier process. */
    public synchronized void load() throws IOException
    {
        for (final Path file : files(SnapshotName.TEMPORARY_SUFFIX))
        {
            Files.delete(file);
        }

        for (final Path file : files(SnapshotName.SUPERSEDED_SUFFIX))
        {
            reserve(file);
        }

        for (final Path file : files(SnapshotName.DAMAGED_SUFFIX))
        {
            reserve(file);
            onDamaged(file);
        }

        final List<Path> files = files(SnapshotName.STORED_SUFFIX);
        files.forEach(this::reserve);
        files.forEach(this::load);

        prune();
    }

    /** Ensures that no later snapshot reuses the generation of a stored or superseded one. */
    private void reserve(final Path file)
    {
        nextGeneration = Math.max(nextGeneration, SnapshotName.generation(SnapshotName.of(file)) + 1);
    }

    /** Loads one snapshot. An unreadable file is reported and skipped, so that the others remain usable. */
    private void load(final Path found)
    {
        Path file = found;
        try
        {
            file = normalizeName(found);
            final StoredSnapshot snapshot = read(marketId, file);
            if (null != snapshot && name(file).equals(SnapshotName.stored(snapshot.txid(), snapshot.generation())))
            {
                insert(snapshot);
            }
            else
            {
                onDamaged(file);
                errorHandler.onError(new SnapshotException(SnapshotException.Reason.DAMAGED, "snapshot " + file +
                    " is corrupt or does not belong to market " + MarketId.toHex(marketId) + ", and is not used. Keep it until " +
                    "the market has an intact snapshot that is at least as new"));
            }
        }
        catch (final IOException | SnapshotException ex)
        {
            onDamaged(file);
            errorHandler.onError(new SnapshotException(SnapshotException.Reason.FAILED, "snapshot " + file +
                " cannot be read, and is not used: check the disk", ex));
        }
    }

    /**
     * Renames a file whose name has non-ASCII digits (see {@link SnapshotName#of}). Such names were not counted when generations
     * were assigned, so the file gets a new generation if its ASCII name is taken.
     */
    private Path normalizeName(final Path file) throws IOException
    {
        final String name = SnapshotName.of(file);
        final long generation = SnapshotName.generation(name);
        if (0 == generation || name.equals(name(file)))
        {
            return file;
        }

        final Path target = Files.exists(path.resolve(name)) ?
            path.resolve(SnapshotName.stored(SnapshotName.txid(name), nextGeneration++)) : path.resolve(name);
        Files.move(file, target, StandardCopyOption.ATOMIC_MOVE);
        disk.fsyncDirectory(path);

        return target;
    }

    /** Reads a snapshot's header. Returns null if the header or the file's length is invalid, or the market differs. */
    public static StoredSnapshot read(final long marketId, final Path file) throws IOException
    {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ))
        {
            final byte[] bytes = readHead(channel, file);
            final SnapshotHead head = null == bytes ? null : SnapshotHeadCodec.decode(bytes);
            if (null == head || head.numbers().marketId() != marketId ||
                head.bytesLength() != channel.size() - bytes.length)
            {
                return null;
            }

            return StoredSnapshot.of(
                head, SnapshotName.generation(SnapshotName.of(file)), bytes.length, Sha256.digest(ByteBuffer.wrap(bytes)));
        }
    }

    /** Reads the header's bytes, using the lengths that it declares. Returns null if those are invalid. */
    private static byte[] readHead(final FileChannel channel, final Path file) throws IOException
    {
        if (channel.size() < SnapshotHeadCodec.FIXED_LENGTH)
        {
            return null;
        }

        final ByteBuffer fixed = SnapshotHeadCodec.littleEndian(SnapshotHeadCodec.FIXED_LENGTH);
        SnapshotFile.read(channel, file, 0, fixed);
        final int clientsOffset = SnapshotHeadCodec.clientsOffset(fixed);
        if (channel.size() < clientsOffset)
        {
            return null;
        }

        final ByteBuffer clientsLength = SnapshotHeadCodec.littleEndian(Integer.BYTES);
        SnapshotFile.read(channel, file, clientsOffset - Integer.BYTES, clientsLength);
        final long length = clientsOffset + (clientsLength.getInt(0) & 0xFFFF_FFFFL);
        if (length > SnapshotHeadCodec.LENGTH_MAX || length > channel.size())
        {
            return null;
        }

        final ByteBuffer head = ByteBuffer.allocate((int)length);
        SnapshotFile.read(channel, file, 0, head);

        return head.array();
    }

    public synchronized List<StoredSnapshot> list()
    {
        return List.copyOf(stored.subList(0, Math.min(stored.size(), config.keptCount())));
    }

    /** Opens a snapshot, and protects it from deletion until {@link #release} is called. */
    synchronized FileChannel open(final StoredSnapshot snapshot)
    {
        if (stored.contains(snapshot))
        {
            try
            {
                final FileChannel channel = FileChannel.open(file(snapshot), StandardOpenOption.READ);
                readerCounts.merge(snapshot, 1, Integer::sum);

                return channel;
            }
            catch (final IOException ex)
            {
                throw new SnapshotException(SnapshotException.Reason.GONE,
                    "snapshot " + file(snapshot) + " cannot be opened: the file may have been moved or deleted", ex);
            }
        }

        throw new SnapshotException(
            SnapshotException.Reason.GONE, "snapshot " + file(snapshot) + " is no longer stored on this node");
    }

    synchronized void release(final StoredSnapshot snapshot)
    {
        readerCounts.computeIfPresent(snapshot, (key, count) -> 1 == count ? null : count - 1);
        prune();
    }

    /** Renames a complete, fsynced file to its final name, and blocks until the directory is fsynced. */
    synchronized StoredSnapshot publish(
        final Path file, final SnapshotHead head, final int headLength, final Sha256 headSha256)
    {
        requireNotDeleted();
        final StoredSnapshot snapshot = StoredSnapshot.of(head, nextGeneration++, headLength, headSha256);
        final Path target = file(snapshot);
        try
        {
            Files.move(file, target, StandardCopyOption.ATOMIC_MOVE);
            disk.fsyncDirectory(path);
        }
        catch (final IOException ex)
        {
            deleteOrReport(target);
            throw new SnapshotException(SnapshotException.Reason.FAILED,
                "snapshot " + target + " cannot be renamed to its final name: " + ex.getMessage(), ex);
        }

        insert(snapshot);
        prune();

        return snapshot;
    }

    /** Renames a snapshot of a discarded history so that it is not used again. Open readers can continue. */
    public synchronized Path markSuperseded(final StoredSnapshot snapshot)
    {
        final Path target = path.resolve(SnapshotName.superseded(snapshot.txid(), snapshot.generation()));
        stored.remove(snapshot);
        try
        {
            Files.move(file(snapshot), target, StandardCopyOption.ATOMIC_MOVE);
            disk.fsyncDirectory(path);
        }
        catch (final IOException ex)
        {
            throw new SnapshotException(SnapshotException.Reason.FAILED, "snapshot " + file(snapshot) +
                " belongs to a discarded history, but cannot be renamed: move it away", ex);
        }

        return target;
    }

    /** Renames a damaged snapshot. An empty file stands for a missing one, so that the loss is still known after a restart. */
    public synchronized Path markDamaged(final StoredSnapshot snapshot) throws IOException
    {
        final Path target = path.resolve(name(file(snapshot)).replace(SnapshotName.STORED_SUFFIX, SnapshotName.DAMAGED_SUFFIX));
        requireNotDeleted();
        disk.createDirectory(path);
        if (null == unreplacedDamage())
        {
            files(SnapshotName.DAMAGED_SUFFIX).stream().filter((file) -> !file.equals(target)).forEach(this::deleteOrReport);
        }

        if (Files.exists(file(snapshot)))
        {
            Files.move(file(snapshot), target, StandardCopyOption.ATOMIC_MOVE);
        }
        else if (Files.notExists(target))
        {
            Files.createFile(target);
        }

        stored.remove(snapshot);
        onDamaged(target);
        disk.fsyncDirectory(path);

        return target;
    }

    private void onDamaged(final Path file)
    {
        if (SnapshotName.generation(name(file)) > 0 && (null == unreplacedDamage() || file.compareTo(newestDamaged) > 0))
        {
            newestDamaged = file;
        }
    }

    /** Returns the newest damaged file, or null if a stored snapshot has at least its txid or an operator has moved it away. */
    public synchronized Path unreplacedDamage()
    {
        if (null != newestDamaged && (Files.notExists(newestDamaged) ||
            (!stored.isEmpty() && name(file(stored.get(0))).compareTo(SnapshotName.txid(name(newestDamaged))) > 0)))
        {
            newestDamaged = null;
        }

        return newestDamaged;
    }

    /** Deletes a file, reporting a failure to the error handler. Also hides a new name whose durability is unknown. */
    private void deleteOrReport(final Path target)
    {
        try
        {
            Files.deleteIfExists(target);
        }
        catch (final IOException ex)
        {
            errorHandler.onError(ex);
        }
    }

    public synchronized Path temporary() throws IOException
    {
        requireNotDeleted();
        disk.createDirectory(path);

        return path.resolve(SnapshotName.temporary(nextTemporary++));
    }

    /** Returns the path for an incoming transfer, after deleting any earlier partial files. */
    public synchronized Path part(final SnapshotName.Part part) throws IOException
    {
        requireNotDeleted();
        disk.createDirectory(path);
        for (final Path file : files(SnapshotName.PART_SUFFIX))
        {
            Files.delete(file);
        }

        return path.resolve(SnapshotName.part(part));
    }

    /** Returns the most recently modified partial file that is valid, or null if there is none. */
    public synchronized Path lastPart() throws IOException
    {
        Path last = null;
        for (final Path file : files(SnapshotName.PART_SUFFIX))
        {
            final SnapshotName.Part part = SnapshotName.part(name(file));
            final boolean isUsable = null != part && part.isValid() && Files.size(file) <= part.totalLength();
            if (isUsable && (null == last ||
                Files.getLastModifiedTime(file).compareTo(Files.getLastModifiedTime(last)) > 0))
            {
                last = file;
            }
        }

        return last;
    }

    /** Forgets the snapshots, and refuses new ones. */
    public synchronized SnapshotDirectory markDeleted()
    {
        isDeleted = true;
        stored.clear();
        newestDamaged = null;

        return this;
    }

    /** Deletes the directory. There is no fsync and no retry, because opening the store deletes whatever remains. */
    public synchronized void delete()
    {
        markDeleted();
        try
        {
            files("").forEach(this::deleteGradually);
            Files.deleteIfExists(path);
        }
        catch (final IOException ex)
        {
            errorHandler.onError(new IOException(path + " of a deleted market cannot be removed: " + ex + ". Remove it", ex));
        }
    }

    private void requireNotDeleted()
    {
        if (isDeleted)
        {
            throw new SnapshotException(SnapshotException.Reason.GONE, "market " + MarketId.toHex(marketId) + " is deleted");
        }
    }

    private void insert(final StoredSnapshot snapshot)
    {
        int i = 0;
        while (i < stored.size() && stored.get(i).isNewerThan(snapshot))
        {
            i++;
        }

        stored.add(i, snapshot);
    }

    private void prune()
    {
        for (int i = stored.size() - 1; i >= config.keptCount(); i--)
        {
            if (!readerCounts.containsKey(stored.get(i)))
            {
                deleteGradually(file(stored.remove(i)));
            }
        }
    }

    private void deleteGradually(final Path file)
    {
        try
        {
            new GradualDeletion(disk, config.reserveBytes(), errorHandler)
                .delete(file, path.resolve(SnapshotName.temporary(nextTemporary++)));
        }
        catch (final IOException ex)
        {
            errorHandler.onError(ex);
        }
    }

    public Path file(final StoredSnapshot snapshot)
    {
        return path.resolve(SnapshotName.stored(snapshot.txid(), snapshot.generation()));
    }

    private static String name(final Path file)
    {
        return file.getFileName().toString();
    }

    private List<Path> files(final String suffix) throws IOException
    {
        if (!Files.isDirectory(path))
        {
            return List.of();
        }

        try (Stream<Path> paths = Files.list(path))
        {
            return paths.filter((file) -> name(file).endsWith(suffix)).sorted().toList();
        }
    }
}
