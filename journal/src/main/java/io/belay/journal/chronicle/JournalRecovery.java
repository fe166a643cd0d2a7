package io.belay.journal.chronicle;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import io.belay.journal.Cycle;
import io.belay.journal.CycleCursor;
import io.belay.journal.JournalFullException;
import io.belay.journal.chronicle.internal.FilePool;
import io.belay.journal.cycle.ClientsFile;
import io.belay.journal.cycle.CycleMap;
import io.belay.journal.cycle.CycleName;
import io.belay.journal.disk.Disk;

/**
 * Empties the queue directory before a journal is opened, so that writing always starts in an empty directory. The cycle files
 * found there are first moved to the directory of recovered files.
 * <p>
 * After a power failure Chronicle Queue cannot detect a gap in a file, and may append after it. A file written by an earlier
 * process is therefore never appended to. An intact file that ends with the end-of-file marker is kept as it is. For any other
 * file, the valid prefix is copied to a new file and the marker is added.
 * <p>
 * A file is moved by creating a hard link, fsyncing the directory, and only then deleting the old name. The file is thus in at
 * least one of the two directories at all times, even where a rename across directories is not atomic, and an interrupted
 * recovery can be repeated. The original of a copied file is kept with the suffix {@code .replaced} until the next successful
 * scan.
 */
final class JournalRecovery
{
    private static final String TEMPORARY_SUFFIX = ".recovering";
    private static final String REPLACED_SUFFIX = ".replaced";
    private static final int COPY_BYTES = 1 << 20;

    private final Path queue;
    private final Path cycles;
    private final Disk disk;

    JournalRecovery(final Path queue, final Path cycles, final Disk disk)
    {
        this.queue = queue;
        this.cycles = cycles;
        this.disk = disk;
    }

    /**
     * Empties the queue directory.
     *
     * @param scan result of scanning the journal.
     * @return the journal's cycles, each ended with the end-of-file marker and fsynced.
     */
    List<Cycle> run(final JournalScan scan) throws IOException
    {
        deleteLeftoverFiles(scan.leftoverFiles());
        deleteIn(cycles, REPLACED_SUFFIX);
        deleteIn(cycles, TEMPORARY_SUFFIX);

        final List<Cycle> sealed = new ArrayList<>();
        for (final ScannedCycle cycle : scan.cycles())
        {
            sealed.add(cycle.at(queue.equals(cycle.path().getParent()) ? moveToRecovered(cycle) : repair(cycle)));
        }

        disk.fsyncDirectory(cycles);
        deleteAll(queue);
        disk.fsyncDirectory(queue);

        return sealed;
    }

    /**
     * Deletes the leftover files after the end of the valid prefix. They are deleted newest first, and before the last valid file
     * gets its end-of-file marker, so that an interruption never makes a file appear to be missing before one that still exists.
     */
    private void deleteLeftoverFiles(final List<Path> leftoverFiles) throws IOException
    {
        for (int i = leftoverFiles.size() - 1; i >= 0; i--)
        {
            Files.delete(leftoverFiles.get(i));
            disk.fsyncDirectory(queue);
        }
    }

    private Path moveToRecovered(final ScannedCycle cycle) throws IOException
    {
        final Path target = cycles.resolve(cycle.path().getFileName());
        if (cycle.isSealed())
        {
            // The process may have died before its fsync, leaving the data only in the page cache.
            try (FileChannel channel = FileChannel.open(cycle.path(), StandardOpenOption.WRITE))
            {
                channel.truncate(cycle.endOffset() + (long)CycleMap.TRAILER);
                disk.fsyncFile(cycle.path(), channel);
            }

            if (null != cycle.summary())
            {
                Files.deleteIfExists(CycleName.summary(target));
                Files.createLink(CycleName.summary(target), CycleName.summary(cycle.path()));
                Files.deleteIfExists(CycleName.clients(target));
                if (ClientsFile.exists(cycle.path()))
                {
                    Files.createLink(CycleName.clients(target), CycleName.clients(cycle.path()));
                }
            }

            Files.createLink(target, cycle.path());

            return target;
        }

        Files.createLink(replaced(target), cycle.path());
        copy(cycle, target);

        return target;
    }

    /** Restores the end-of-file marker of a previously recovered file that has lost it. */
    private Path repair(final ScannedCycle cycle) throws IOException
    {
        if (!cycle.isSealed())
        {
            Files.createLink(replaced(cycle.path()), cycle.path());
            copy(cycle, cycle.path());
        }

        return cycle.path();
    }

    private void copy(final ScannedCycle cycle, final Path target) throws IOException
    {
        final long usable = disk.usableBytes(cycles);
        if (usable < cycle.endOffset() + (long)COPY_BYTES)
        {
            throw new JournalFullException("not enough free space to recover " + cycle.path() + ": " + cycle.endOffset() +
                " bytes must be copied and only " + usable + " are free. Free disk space; this attempt lost no data.");
        }

        final Path temporary = target.resolveSibling(target.getFileName() + TEMPORARY_SUFFIX);
        final ByteBuffer chunk = ByteBuffer.allocateDirect(COPY_BYTES);
        try (FileChannel from = FileChannel.open(cycle.path(), StandardOpenOption.READ);
            FileChannel to = FileChannel.open(temporary, StandardOpenOption.CREATE, StandardOpenOption.WRITE))
        {
            long offset = 0;
            while (offset < cycle.endOffset())
            {
                chunk.clear().limit((int)Math.min(COPY_BYTES, cycle.endOffset() - offset));
                final int length = from.read(chunk, offset);
                if (length <= 0)
                {
                    throw new IOException(cycle.path() + " became shorter while it was read");
                }

                disk.write(temporary, to, chunk.flip(), offset);
                offset += length;
            }

            chunk.clear().order(ByteOrder.LITTLE_ENDIAN).putInt(CycleCursor.END_OF_DATA).putInt(0).flip();
            disk.write(temporary, to, chunk, offset);
            disk.fsyncFile(temporary, to);
        }

        Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
        disk.fsyncDirectory(cycles);
    }

    private static Path replaced(final Path path)
    {
        return path.resolveSibling(path.getFileName() + REPLACED_SUFFIX);
    }

    private static void deleteIn(final Path directory, final String suffix) throws IOException
    {
        try (Stream<Path> paths = Files.list(directory))
        {
            for (final Path path : paths.filter(path -> path.toString().endsWith(suffix) && !FilePool.isPoolFile(path)).toList())
            {
                Files.delete(path);
            }
        }
    }

    /**
     * Deletes what is left: old names of moved files, prepared files, files without valid content, and Chronicle Queue's
     * metadata. The files of the {@link FilePool} remain.
     */
    private static void deleteAll(final Path directory) throws IOException
    {
        deleteIn(directory, "");
    }
}
