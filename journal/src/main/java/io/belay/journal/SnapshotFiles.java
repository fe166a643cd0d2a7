package io.belay.journal;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

import io.belay.journal.snapshot.SnapshotDirectory;
import io.belay.journal.snapshot.SnapshotFile;
import io.belay.journal.snapshot.SnapshotName;
import io.belay.support.api.PublicApi;
import io.belay.wire.MarketId;

/**
 * Read-only access to a node's snapshots, for a restarting application and for tools. The node may be running. Thread-safe; all
 * methods block on disk I/O.
 * <pre>{@code
 * SnapshotFiles files = new SnapshotFiles(nodeDirectory.resolve(SnapshotFiles.FOLDER));
 * StoredSnapshot snapshot = files.newest(MarketId.of("BTC-USD"));
 * if (null != snapshot)
 * {
 *     files.copy(snapshot, target);
 *     // Load the state from target, then replay the frames from snapshot.txid() + 1.
 * }
 * }</pre>
 */
@PublicApi
public final class SnapshotFiles
{
    /** The name of the snapshot directory within a node's directory. */
    public static final String FOLDER = "snapshots";

    private static final int COPY_BYTES = 1 << 20;

    private final Path directory;

    /**
     * Creates a view of a snapshot directory, without accessing it yet.
     *
     * @param directory the snapshot directory; see {@link #FOLDER}.
     */
    public SnapshotFiles(final Path directory)
    {
        this.directory = directory;
    }

    /**
     * Finds the newest snapshot of a market. This verifies the header and the file length, but not the application data.
     *
     * @param marketId the market.
     * @return the snapshot, or null if the market has none.
     * @throws IOException if the files cannot be read.
     * @throws SnapshotException with reason {@code DAMAGED} if the newest snapshot is corrupt, even if an older one is intact.
     */
    public StoredSnapshot newest(final long marketId) throws IOException
    {
        final List<Path> files = files(marketId);
        for (int i = 0; i < files.size(); i++)
        {
            final StoredSnapshot snapshot = read(marketId, files.get(i));
            if (null != snapshot)
            {
                return snapshot;
            }

            if (Files.exists(files.get(i)))
            {
                throw corruptionError(marketId, files.get(i), files.subList(i + 1, files.size()));
            }
        }

        // The node may have replaced every listed snapshot with a newer one.
        return files.isEmpty() || files.equals(files(marketId)) ? null : newest(marketId);
    }

    /**
     * Lists the snapshots of a market whose headers are intact.
     *
     * @param marketId the market.
     * @return the snapshots, newest first.
     * @throws IOException if the files cannot be read.
     */
    public List<StoredSnapshot> all(final long marketId) throws IOException
    {
        final List<StoredSnapshot> snapshots = new ArrayList<>();
        for (final Path file : files(marketId))
        {
            final StoredSnapshot snapshot = read(marketId, file);
            if (null != snapshot)
            {
                snapshots.add(snapshot);
            }
        }

        return snapshots;
    }

    private static SnapshotException corruptionError(final long marketId, final Path file, final List<Path> older)
        throws IOException
    {
        StoredSnapshot intact = null;
        for (int i = 0; i < older.size() && null == intact; i++)
        {
            intact = read(marketId, older.get(i));
        }

        return new SnapshotException(SnapshotException.Reason.DAMAGED, "snapshot " + file + " is corrupt. The market's other " +
            "node has its own copy: restore from that node's directory" + (null == intact ? "" :
                ". Or move this file away: the previous snapshot, as of txid " + intact.txid() + ", appears to be intact"));
    }

    /** Reads a snapshot's header. Returns null if the file is corrupt or has been deleted since it was listed. */
    private static StoredSnapshot read(final long marketId, final Path file) throws IOException
    {
        try
        {
            final StoredSnapshot snapshot = SnapshotDirectory.read(marketId, file);

            return null != snapshot &&
                SnapshotName.of(file).equals(SnapshotName.stored(snapshot.txid(), snapshot.generation())) ? snapshot : null;
        }
        catch (final NoSuchFileException ex)
        {
            return null;
        }
    }

    /** Lists a market's snapshot files, newest first. */
    private List<Path> files(final long marketId) throws IOException
    {
        final Path marketDirectory = directory.resolve(MarketId.toHex(marketId));
        if (Files.notExists(marketDirectory))
        {
            return List.of();
        }

        try (Stream<Path> paths = Files.list(marketDirectory))
        {
            return paths.filter((path) -> path.toString().endsWith(SnapshotName.STORED_SUFFIX))
                .filter((path) -> SnapshotName.generation(SnapshotName.of(path)) > 0)
                .sorted(Comparator.comparing((final Path path) -> SnapshotName.txid(SnapshotName.of(path)))
                    .thenComparingLong((path) -> SnapshotName.generation(SnapshotName.of(path))).reversed())
                .toList();
        }
    }

    /**
     * Copies a snapshot's application data, without the header, and verifies its SHA-256. A regular file is created or replaced
     * atomically, and only if the digest matches. For a pipe or a device, the data is verified before any of it is written.
     *
     * @param snapshot a snapshot returned by {@link #newest}.
     * @param target   a file, pipe or device, or {@code -} for standard output.
     * @throws IOException if the snapshot has been deleted, or a file cannot be read or written.
     * @throws SnapshotException with reason {@code DAMAGED} if the data is corrupt, or {@code FAILED} if reading it fails.
     */
    public void copy(final StoredSnapshot snapshot, final Path target) throws IOException
    {
        final OutputFile file = OutputFile.of(target);
        final List<Path> files = files(snapshot.marketId());
        final Path source = source(snapshot, files);
        final List<Path> older = files.subList(files.indexOf(source) + 1, files.size());
        if (!file.isRegularFile())
        {
            copy(snapshot, source, older, OutputStream.nullOutputStream());
        }

        file.write((out) -> copy(snapshot, source, older, out));
    }

    /**
     * Reads all application data of a snapshot and verifies its SHA-256.
     *
     * @param snapshot a snapshot returned by {@link #newest}.
     * @throws IOException if the snapshot has been deleted or cannot be opened.
     * @throws SnapshotException with reason {@code DAMAGED} if the data is corrupt, or {@code FAILED} if reading it fails.
     */
    public void verify(final StoredSnapshot snapshot) throws IOException
    {
        copy(snapshot, source(snapshot, files(snapshot.marketId())), List.of(), OutputStream.nullOutputStream());
    }

    /**
     * Opens a snapshot's file for reading. The application data starts at {@link StoredSnapshot#headLength()}, and is not
     * verified. The channel remains readable even if the node deletes the file.
     *
     * @param snapshot a snapshot returned by {@link #newest}.
     * @return a channel positioned at the start of the header; the caller must close it.
     * @throws IOException if the snapshot has been deleted or cannot be opened.
     */
    public FileChannel open(final StoredSnapshot snapshot) throws IOException
    {
        return FileChannel.open(source(snapshot, files(snapshot.marketId())), StandardOpenOption.READ);
    }

    private Path source(final StoredSnapshot snapshot, final List<Path> files) throws IOException
    {
        for (final Path file : files)
        {
            if (snapshot.equals(read(snapshot.marketId(), file)))
            {
                return file;
            }
        }

        throw new NoSuchFileException(directory.resolve(MarketId.toHex(snapshot.marketId()))
            .resolve(SnapshotName.stored(snapshot.txid(), snapshot.generation())).toString());
    }

    private static void copy(
        final StoredSnapshot snapshot, final Path source, final List<Path> older, final OutputStream target)
        throws IOException
    {
        final Sha256.Running digest = new Sha256.Running();
        final ByteBuffer chunk = ByteBuffer.allocate(COPY_BYTES);
        try (FileChannel from = FileChannel.open(source, StandardOpenOption.READ))
        {
            long offset = snapshot.headLength();
            while (offset < snapshot.totalLength())
            {
                chunk.clear().limit((int)Math.min(COPY_BYTES, snapshot.totalLength() - offset));
                SnapshotFile.read(from, source, offset, chunk);
                chunk.flip();
                digest.update(chunk);
                target.write(chunk.array(), 0, chunk.limit());
                offset += chunk.limit();
            }
        }

        if (!digest.end(ByteBuffer.allocate(0)).equals(snapshot.sha256()))
        {
            throw corruptionError(snapshot.marketId(), source, older);
        }
    }
}
