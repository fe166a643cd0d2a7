package io.belay.files.cold;

import io.belay.files.store.Directories;
import io.belay.journal.JournalFiles;
import io.belay.journal.MarketNamesFile;
import io.belay.journal.SnapshotFiles;
import io.belay.journal.internal.markets.MarketListFile;
import io.belay.support.file.DurableFiles;
import org.agrona.IoUtil;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The data directory of a node that is being rebuilt. A rebuild writes to a hidden subdirectory, and moves the journal out of it
 * as the last step.
 */
public final class RebuildDirectory
{
    private static final String WORK = ".rebuilding";
    /** The files that a rebuild moves into place before the journal. */
    private static final List<String> MOVED_FIRST = List.of(SnapshotFiles.FOLDER, MarketNamesFile.FILE, MarketListFile.FILE);

    private final Path directory;
    private final Path work;

    /**
     * Creates a handle without accessing the disk.
     *
     * @param directory the future data directory of the node.
     */
    public RebuildDirectory(final Path directory)
    {
        this.directory = directory;
        work = directory.resolve(WORK);
    }

    /** Returns the subdirectory that contains the unfinished rebuild. */
    public Path work()
    {
        return work;
    }

    /** Returns whether a rebuild was started in this directory and has not finished. */
    public boolean isUnfinished()
    {
        return Files.isDirectory(work) && Files.notExists(directory.resolve(Rebuild.JOURNAL));
    }

    /** Returns whether an unfinished rebuild has begun its journal. */
    boolean hasPartialJournal()
    {
        return isUnfinished() && Files.isDirectory(work.resolve(Rebuild.JOURNAL));
    }

    /**
     * Throws if the directory contains anything other than the files of an interrupted rebuild, or if another rebuild is using
     * it.
     */
    public void requireEmpty() throws IOException
    {
        if (Files.notExists(directory))
        {
            return;
        }

        try (Stream<Path> files = Files.isDirectory(directory) ? Files.list(directory) : Stream.of(directory))
        {
            if (files.anyMatch((file) -> !file.endsWith("lost+found") && !file.endsWith(WORK) && !wasMoved(file)))
            {
                throw new IOException(directory + " already exists and is not empty, and was left unchanged: specify a new " +
                    "directory");
            }
        }

        if (hasPartialJournal() && JournalFiles.writerPid(work.resolve(Rebuild.JOURNAL)) >= 0)
        {
            throw new IOException("another rebuild is running in " + directory + ": wait for it to finish, or specify a new " +
                "directory");
        }
    }

    private boolean wasMoved(final Path file)
    {
        return hasPartialJournal() && MOVED_FIRST.contains(String.valueOf(file.getFileName())) &&
            Files.notExists(work.resolve(file.getFileName()));
    }

    /** Creates the work directory, and moves back into it any files that an interrupted {@link #publish} had moved out. */
    void prepare() throws IOException
    {
        requireEmpty();
        Directories.create(work);
        for (final String name : MOVED_FIRST)
        {
            if (Files.exists(directory.resolve(name)))
            {
                Files.move(directory.resolve(name), work.resolve(name), StandardCopyOption.ATOMIC_MOVE);
            }
        }
    }

    /** Deletes the unfinished rebuild. */
    void clear() throws IOException
    {
        requireEmpty();
        IoUtil.delete(work.toFile(), false);
        Directories.create(work);
    }

    void publish() throws IOException
    {
        try (Stream<Path> files = Files.list(work))
        {
            for (final Path file : files.sorted(Comparator.comparing((each) -> each.endsWith(Rebuild.JOURNAL))).toList())
            {
                Files.move(file, directory.resolve(file.getFileName()), StandardCopyOption.ATOMIC_MOVE);
                DurableFiles.fsync(directory);
            }
        }

        Files.delete(work);
    }

    @Override
    public String toString()
    {
        return directory.toString();
    }
}
