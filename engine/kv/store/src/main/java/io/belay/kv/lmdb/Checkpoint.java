package io.belay.kv.lmdb;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.zip.CRC32C;

import io.belay.kv.state.CorruptStoreException;
import io.belay.support.file.DurableFiles;

/**
 * Records the last LMDB commit that is known to be fsynced. The checkpoint file, next to the data file, contains the meta page of
 * that commit, the length of the data file, and a CRC32C.
 * <p>
 * LMDB has two meta pages, and the kernel may write them to disk before the pages that they refer to. Neither is therefore
 * trusted at startup: both are overwritten with the checkpoint's meta page. The pages that it refers to are protected from reuse
 * until a later checkpoint has been stored.
 */
final class Checkpoint
{
    private static final String FILE = "checkpoint";
    private static final int TRAILER_LENGTH = Long.BYTES + Integer.BYTES;

    private Checkpoint()
    {
    }

    static boolean existsIn(final Path directory)
    {
        return Files.exists(directory.resolve(FILE));
    }

    /** Returns the content of the checkpoint file for a transaction. Must be called immediately after its commit. */
    static byte[] take(final FileChannel data, final long transactionId, final int pageBytes) throws IOException
    {
        final ByteBuffer bytes = ByteBuffer.allocate(pageBytes + TRAILER_LENGTH).limit(pageBytes);
        while (bytes.hasRemaining())
        {
            if (data.read(bytes, (transactionId & 1) * pageBytes + bytes.position()) < 0)
            {
                throw new CorruptStoreException("the data file is truncated");
            }
        }

        bytes.limit(bytes.capacity()).putLong(data.size());

        return bytes.putInt(crcOf(bytes.array())).array();
    }

    private static int crcOf(final byte[] checkpoint)
    {
        final CRC32C crc = new CRC32C();
        crc.update(checkpoint, 0, checkpoint.length - Integer.BYTES);

        return (int)crc.getValue();
    }

    /**
     * Stores a checkpoint durably. The data file must have been fsynced first. The replaced file is kept for the next checkpoint,
     * which then needs no free space.
     */
    static void store(final Path directory, final byte[] checkpoint) throws IOException
    {
        final Path current = directory.resolve(FILE);
        final Path next = directory.resolve(FILE + ".next");
        final Path replaced = directory.resolve(FILE + ".old");
        try (RandomAccessFile file = new RandomAccessFile(next.toFile(), "rw"))
        {
            file.write(checkpoint);
            file.setLength(checkpoint.length);
            file.getFD().sync();
        }

        Files.deleteIfExists(replaced); // After a crash, it may be a second name of the current file.
        final boolean isKept = tryLink(replaced, current);
        Files.move(next, current, StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.fsync(directory);
        if (isKept)
        {
            Files.move(replaced, next, StandardCopyOption.ATOMIC_MOVE);
        }
    }

    private static boolean tryLink(final Path link, final Path existing)
    {
        try
        {
            Files.createLink(link, existing);
            return true;
        }
        catch (final IOException ex)
        {
            return false; // This is the first checkpoint, or the file system has no hard links.
        }
    }

    /** Deletes the checkpoint durably, which invalidates the data file. */
    static void remove(final Path directory) throws IOException
    {
        if (Files.deleteIfExists(directory.resolve(FILE)))
        {
            DurableFiles.fsync(directory);
        }
    }

    /** Rolls the data file back to the checkpoint. The data file must not be open. */
    static void restore(final Path directory, final Path dataFile) throws IOException
    {
        final byte[] checkpoint = Files.readAllBytes(directory.resolve(FILE));
        final int pageBytes = checkpoint.length - TRAILER_LENGTH;
        final ByteBuffer bytes = ByteBuffer.wrap(checkpoint);
        if (pageBytes <= 0 || bytes.getInt(pageBytes + Long.BYTES) != crcOf(checkpoint))
        {
            throw new CorruptStoreException("the checkpoint file does not match its checksum");
        }

        if (dataFile.toFile().length() < bytes.getLong(pageBytes))
        {
            throw new CorruptStoreException(dataFile.getFileName() + " is missing or truncated");
        }

        try (RandomAccessFile data = new RandomAccessFile(dataFile.toFile(), "rw"))
        {
            data.write(checkpoint, 0, pageBytes);
            data.write(checkpoint, 0, pageBytes);
        }
    }
}
