package io.belay.journal.chronicle.internal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.belay.journal.disk.HousekeepingThrottle;
import io.belay.journal.disk.NumberFile;
import org.agrona.collections.LongArrayList;

/**
 * A stack of files that are filled with zeros, which survives restarts. Not thread-safe.
 * <p>
 * An index has a fingerprint of each complete file's inode number and change time, and a file is used only while it matches. A
 * copy never matches: it may be sparse, or have the records that the journal wrote while it was being copied. Nor does a file
 * that has since been written to or hard-linked.
 */
final class ZeroedFiles
{
    static final String PREFIX = "pool.";
    private static final long MIX = 0x9E3779B97F4A7C15L;

    private final PoolDirectory directory;
    private final Path index;
    private final Path filling;
    private final LongArrayList fingerprints = new LongArrayList();
    private int filledBytes;

    ZeroedFiles(final PoolDirectory directory)
    {
        this.directory = directory;
        index = directory.path.resolve(PREFIX + "index");
        filling = directory.path.resolve(PREFIX + "filling");
    }

    /** Adopts the unchanged files of an earlier process. */
    void load()
    {
        try
        {
            final long[] stored = NumberFile.read(index, FilePool.FILES_MAX);
            while (null != stored && count() < stored.length && stored[count()] == fingerprint(count()))
            {
                fingerprints.addLong(stored[count()]);
            }
        }
        catch (final IOException ignore)
        {
            // The index is not updated when a file is taken, so it may name more files than there are.
        }
    }

    /** Returns whether a path is that of a complete file, or of their index. */
    boolean contains(final Path path)
    {
        for (int i = 0; i < count(); i++)
        {
            if (path.equals(file(i)) || path.equals(index))
            {
                return true;
            }
        }

        return false;
    }

    int count()
    {
        return fingerprints.size();
    }

    boolean isEmpty()
    {
        return 0 == count() && 0 == filledBytes;
    }

    /** Writes one chunk of the next file, and returns its length in bytes. After a failure, call {@link #trimTo}. */
    int fill() throws IOException
    {
        final int from = filledBytes;
        final int to = Math.min(directory.dataBytes, from + HousekeepingThrottle.LARGE_BYTES);
        filledBytes = to;
        if (0 == from)
        {
            Files.deleteIfExists(filling);
            Files.createFile(filling);
            directory.disk.allocate(filling, directory.dataBytes); // Keeps the file contiguous.
        }

        directory.writeZeros(filling, from, to);
        if (directory.dataBytes == to)
        {
            directory.complete(filling, ByteBuffer.allocate(1));
            Files.move(filling, file(count()), StandardCopyOption.ATOMIC_MOVE);
            fingerprints.addLong(fingerprint(count()));
            filledBytes = 0;
            NumberFile.write(index, directory.disk, fingerprints.toLongArray());
        }

        return to - from;
    }

    /** Renames a file. Deletes those that have changed, and returns false if none is left. */
    boolean moveTo(final Path target)
    {
        while (count() > 0)
        {
            final int top = count() - 1;
            final long expected = fingerprints.removeAt(top);
            try
            {
                if (expected == fingerprint(top) && 1 == (Integer)Files.getAttribute(file(top), "unix:nlink"))
                {
                    Files.move(file(top), target, StandardCopyOption.ATOMIC_MOVE);

                    return true;
                }
            }
            catch (final IOException ignore)
            {
                // An operator may delete these files at any time.
            }

            PoolDirectory.delete(file(top));
        }

        return false;
    }

    /** Deletes files until at most this many are left, including an incomplete one. */
    void trimTo(final int countMax)
    {
        if (filledBytes > 0 && count() >= countMax)
        {
            PoolDirectory.delete(filling);
            filledBytes = 0;
        }

        while (count() > countMax && PoolDirectory.delete(file(count() - 1)))
        {
            fingerprints.removeAt(count() - 1);
        }
    }

    private Path file(final int number)
    {
        return directory.path.resolve(PREFIX + number);
    }

    private long fingerprint(final int number) throws IOException
    {
        final Map<String, Object> inode = Files.readAttributes(file(number), "unix:ino,ctime");
        final long changedNs = ((FileTime)inode.get("ctime")).to(TimeUnit.NANOSECONDS);

        return (((Long)inode.get("ino") * MIX + changedNs) * MIX + directory.dataBytes) * MIX + directory.fileBytes;
    }
}
