package io.belay.journal;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

import io.belay.journal.snapshot.SnapshotFile;
import io.belay.journal.snapshot.SnapshotFolder;
import io.belay.journal.snapshot.SnapshotName;
import io.belay.wire.MarketId;

/**
 * The snapshots of a node, read only: for an application that starts again, and for tools. The node may run.
 */
public final class SnapshotFiles
{
    /** Folder of the snapshots in the directory of a node. */
    public static final String FOLDER = "snapshots";

    private static final int COPY_BYTES = 1 << 20;

    private final Path directory;

    /**
     * @param directory of the snapshots, see {@link #FOLDER}.
     */
    public SnapshotFiles(final Path directory)
    {
        this.directory = directory;
    }

    /**
     * @param marketId of a market.
     * @return its newest snapshot, null when there is none.
     * @throws IOException       when the files cannot be read.
     * @throws SnapshotException with DAMAGED when it is not whole, though an older one may be.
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
                throw damaged(marketId, files.get(i), files.subList(i + 1, files.size()));
            }
        }

        return null;
    }

    private static SnapshotException damaged(final long marketId, final Path file, final List<Path> older)
        throws IOException
    {
        StoredSnapshot whole = null;
        for (int i = 0; i < older.size() && null == whole; i++)
        {
            whole = read(marketId, older.get(i));
        }

        return new SnapshotException(SnapshotException.Reason.DAMAGED, "snapshot " + file + " is damaged. The " +
            "market's other node keeps a copy of its own: restore from its directory" + (null == whole ? "" :
                ". Or move this file away: the one before it, as of txid " + whole.txid() + ", looks whole"));
    }

    /** Null when it is damaged, or was deleted since it was listed. */
    private static StoredSnapshot read(final long marketId, final Path file) throws IOException
    {
        try
        {
            final StoredSnapshot snapshot = SnapshotFolder.read(marketId, file);

            return null != snapshot &&
                SnapshotName.of(file).equals(SnapshotName.stored(snapshot.txid(), snapshot.generation())) ? snapshot : null;
        }
        catch (final NoSuchFileException ex)
        {
            return null;
        }
    }

    /** The newest first. */
    private List<Path> files(final long marketId) throws IOException
    {
        final Path folder = directory.resolve(MarketId.toHex(marketId));
        if (Files.notExists(folder))
        {
            return List.of();
        }

        try (Stream<Path> paths = Files.list(folder))
        {
            return paths.filter((path) -> path.toString().endsWith(SnapshotName.STORED_SUFFIX))
                .filter((path) -> SnapshotName.generation(SnapshotName.of(path)) > 0)
                .sorted(Comparator.comparing((final Path path) -> SnapshotName.txid(SnapshotName.of(path)))
                    .thenComparingLong((path) -> SnapshotName.generation(SnapshotName.of(path))).reversed())
                .toList();
        }
    }

    /**
     * Writes what the application has stored to where a user wants it. A file is there only once its SHA-256 was compared; what
     * goes into a pipe or a device is compared before.
     *
     * @param snapshot to write.
     * @param target   that is made, replaced or written into, see {@link OutputFile}.
     * @throws IOException       when a file cannot be read or written.
     * @throws SnapshotException with DAMAGED when the bytes are not what was stored.
     */
    public void copy(final StoredSnapshot snapshot, final Path target) throws IOException
    {
        final OutputFile file = OutputFile.of(target);
        final List<Path> files = files(snapshot.marketId());
        final Path source = source(snapshot, files);
        final List<Path> older = files.subList(files.indexOf(source) + 1, files.size());
        if (!file.isOrdinary())
        {
            copy(snapshot, source, older, OutputStream.nullOutputStream());
        }

        file.write((out) -> copy(snapshot, source, older, out));
    }

    /**
     * Reads all bytes of a snapshot, and compares their digest.
     *
     * @param snapshot that was found here.
     * @throws IOException       when it is not there any more.
     * @throws SnapshotException when it is damaged.
     */
    public void verify(final StoredSnapshot snapshot) throws IOException
    {
        copy(snapshot, source(snapshot, files(snapshot.marketId())), List.of(), OutputStream.nullOutputStream());
    }

    /**
     * Opens the file of a snapshot, head and all. It can be read to its end though the node deletes it meanwhile.
     *
     * @param snapshot that was found here.
     * @return the file; the caller closes it.
     * @throws IOException when it is not there any more.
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
        final ByteBuffer piece = ByteBuffer.allocate(COPY_BYTES);
        try (FileChannel from = FileChannel.open(source, StandardOpenOption.READ))
        {
            long offset = snapshot.headLength();
            while (offset < snapshot.totalLength())
            {
                piece.clear().limit((int)Math.min(COPY_BYTES, snapshot.totalLength() - offset));
                SnapshotFile.read(from, source, offset, piece);
                piece.flip();
                digest.update(piece);
                target.write(piece.array(), 0, piece.limit());
                offset += piece.limit();
            }
        }

        if (!digest.end(ByteBuffer.allocate(0)).equals(snapshot.sha256()))
        {
            throw damaged(snapshot.marketId(), source, older);
        }
    }
}
