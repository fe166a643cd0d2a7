package io.belay.journal;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

import io.belay.journal.cycle.CycleCatalog;
import io.belay.journal.cycle.CycleReader;
import io.belay.journal.cycle.JournalLock;
import io.belay.journal.cycle.JournalPaths;
import io.belay.journal.cycle.MarkFile;
import io.belay.journal.cycle.Retained;
import io.belay.journal.cycle.SummaryFile;

/**
 * The files of a journal, read only: for tools and for readers in other processes. Nothing is written, locked, made or
 * deleted, so the journal may belong to a running node, may be a copy, or may have died.
 * <p>
 * A journal's directory holds:
 * <pre>
 *   lock              held by the process that writes, with its pid
 *   identity          the journal's id and the version of its format
 *   clean-stop        what the journal ended with; only there when it was closed in order
 *   retained-from     the sequence before which retention has deleted; only there when it has
 *   ages              how long ago files were sealed; only there when retention asks
 *   cycles/           whole files of earlier runs, one a cycle, in order of their names
 *     20261121-094432B.cq4        entries
 *     20261121-094432B.summary    what they are, once the file was sealed
 *     20261121-094432B.clients    what markets remember of their clients; for one recent sealed file only
 *   queue/            files of the present or last run, where the queue writes
 *     20261121-101500B.cq4
 *     next.filling, next.ready    the next file
 *     metadata.cq4t               of the queue; never read
 * </pre>
 */
public final class JournalFiles
{
    private static final int BATCH = 1024;
    private static final long WRITE_NS_MAX = 1_000_000_000L;
    private static final long LOOK_INTERVAL_NS = 1_000_000;

    private final Path directory;
    private final CycleCatalog catalog = new CycleCatalog();

    private JournalFiles(final Path directory)
    {
        this.directory = directory;
    }

    /**
     * Lists the files of a journal.
     *
     * @param directory of the journal, or one that holds nothing but cycle files.
     * @return its files.
     * @throws IOException when it cannot be read, or is not a journal.
     */
    public static JournalFiles open(final Path directory) throws IOException
    {
        if (!Files.isDirectory(directory))
        {
            if (!Files.exists(directory) && !Files.notExists(directory))
            {
                throw new AccessDeniedException(directory.toString());
            }

            throw new NoSuchFileException(directory.toString(), null, "no such directory");
        }

        final JournalFiles files = new JournalFiles(directory);
        if (!files.isJournal() && files.paths().isEmpty())
        {
            throw new NoSuchFileException(
                directory.toString(), null, "not a journal: there is neither a folder `queue` nor a .cq4 file");
        }

        files.refresh();

        return files;
    }

    /**
     * @param directory to look into.
     * @return whether it has the folders of a journal, or this user may not look, which opening it then says.
     */
    public static boolean isThere(final Path directory)
    {
        final Path queue = directory.resolve(JournalPaths.QUEUE);

        return Files.isDirectory(queue) || (!Files.exists(queue) && !Files.notExists(queue));
    }

    /**
     * @param directory to look into.
     * @return whether a journal was opened there for writing, though it may hold nothing yet: its lock comes first.
     */
    public static boolean isBegun(final Path directory)
    {
        return Files.exists(lockFile(directory));
    }

    /** Returns the file that the writer of the journal in this directory locks. */
    public static Path lockFile(final Path directory)
    {
        return directory.resolve(JournalPaths.LOCK);
    }

    /**
     * Asks the lock that a journal's writer holds for as long as it lives, so neither a clock nor a reused pid can deceive.
     *
     * @param directory of the journal.
     * @return pid of the living process, this one included, that has it open for writing, as that process knows itself; 0
     *     when it has not said so yet, and -1 when there is none.
     * @throws IOException when that cannot be seen, as where this user may not read the journal.
     */
    public static long writerPid(final Path directory) throws IOException
    {
        return JournalLock.holder(directory);
    }

    /**
     * For a process that closes a journal and opens it again: in between no other process can open it, and
     * {@link #writerPid} names this one.
     *
     * @param directory of the journal, as its configuration has it.
     * @return what ends that.
     */
    public static AutoCloseable keepForThisProcess(final Path directory)
    {
        return JournalLock.keep(directory);
    }

    /**
     * Lists the files anew.
     *
     * @throws IOException when they cannot be read.
     */
    public void refresh() throws IOException
    {
        List<Path> listed;
        List<Path> present = paths();
        List<Cycle> found;
        do
        {
            listed = present;
            found = read(listed);
            present = paths();
        }
        while (!present.equals(listed)); // A file that a recovery moved meanwhile would be missed.

        catalog.replaceAll(found);
    }

    private static List<Cycle> read(final List<Path> listed) throws IOException
    {
        final List<Cycle> found = new ArrayList<>();
        for (final Path path : listed)
        {
            try (CycleFile file = CycleFile.open(path))
            {
                if (CycleDefect.NONE == file.defect())
                {
                    found.add(new Cycle(path, file.cycle(), file.firstSequence(), SummaryFile.read(path)));
                }
            }
            catch (final NoSuchFileException ignore)
            {
                // Retention, or a recovery that moves files, was faster: then the list has changed.
            }
        }

        return found;
    }

    /**
     * @return where the journal is.
     */
    public Path directory()
    {
        return directory;
    }

    /**
     * @return whether these are the folders of a journal, and not just cycle files that somebody laid together.
     */
    public boolean isJournal()
    {
        return isThere(directory);
    }

    /**
     * Reads anew which journal this is.
     *
     * @return the journal's id, or 0 when no whole mark says it, as where cycle files were laid together, or in the
     *     moment when a journal is made.
     * @throws IOException when the mark cannot be read.
     */
    public long journalId() throws IOException
    {
        final MarkFile identity = MarkFile.read(new JournalPaths(directory).identity());

        return null == identity ? 0 : identity.first();
    }

    /**
     * Looks whether the journal's beginning is missing: what retention deletes is no loss, since it says so first.
     *
     * @param first the oldest cycle file with a good header.
     * @return what is missing, in words, or null.
     * @throws IOException when retention's mark cannot be read.
     */
    public String lossBefore(final CycleFile first) throws IOException
    {
        final JournalPaths paths = new JournalPaths(directory);

        return Retained.read(paths).lossBefore(first, paths);
    }

    /**
     * Every cycle file there is, also one without a good header, which {@link #cycles()} leaves out.
     *
     * @return their paths, oldest first.
     * @throws IOException when they cannot be listed.
     */
    public List<Path> paths() throws IOException
    {
        return JournalPaths.cycleFilesIn(
            directory, directory.resolve(JournalPaths.QUEUE), directory.resolve(JournalPaths.CYCLES));
    }

    /**
     * @param path of a cycle file.
     * @return whether it lies among those that were whole when they were put there.
     */
    public boolean isSettled(final Path path)
    {
        return new JournalPaths(directory).isSettled(path);
    }

    /**
     * @return the cycles with a good header, oldest first, as they were listed.
     */
    public List<Cycle> cycles()
    {
        return catalog.all();
    }

    /**
     * @return sequence of the first entry that is there.
     */
    public long firstSequence()
    {
        return catalog.firstSequence();
    }

    /**
     * As {@link Journal#sequenceNotAfter(long, long)}, by the summaries that were there when the files were listed.
     *
     * @param marketId of the entry.
     * @param position of the entry in its market.
     * @return a sequence not behind the live entry with that position.
     */
    public long sequenceNotAfter(final long marketId, final long position)
    {
        return catalog.sequenceNotAfter(marketId, position);
    }

    /**
     * Looks again at a place where the last file looks damaged: its writer may be in the middle of a write there, whose
     * parts need not arrive in order. Waits for up to a second, and not at all when no process writes.
     *
     * @param cursor that has found a defect.
     * @return what stands there now; {@link CycleCursor.Step#DEFECT} when it is damage.
     */
    public CycleCursor.Step lookAgain(final CycleCursor cursor)
    {
        final long startNs = System.nanoTime();
        CycleCursor.Step step = CycleCursor.Step.DEFECT;
        while (CycleCursor.Step.DEFECT == step && cursor.mayBeInFlight() && System.nanoTime() - startNs < WRITE_NS_MAX &&
            mayBeWritten())
        {
            LockSupport.parkNanos(LOOK_INTERVAL_NS);
            cursor.forgetLength();
            step = cursor.next();
        }

        return step;
    }

    private boolean mayBeWritten()
    {
        try
        {
            return JournalLock.isHeld(directory);
        }
        catch (final IOException ex)
        {
            return true; // Another user's lock cannot be asked.
        }
    }

    /**
     * Reads all entries that are there, durable or not: in the files of a running node a few of the last may not be on
     * the disk yet. Each entry's checksum is checked before it is handed over. The reader finds what is appended, and
     * files that are begun, while it reads.
     *
     * @param fromSequence first sequence wanted, at least 1.
     * @return a reader that stands before it.
     * @throws EntryRetiredException when it is older than the first file.
     */
    public JournalReader newReader(final long fromSequence)
    {
        return new CycleReader(new ListedCycles(this, catalog), fromSequence, 0);
    }

    /**
     * Finds what the journal holds of each market, from the last file on that was summed up; but not its clients.
     *
     * @param markets that are empty; when the journal is damaged they have what comes before that.
     */
    public void replayInto(final Markets markets)
    {
        CycleSummary last = null;
        for (final Cycle cycle : cycles())
        {
            last = null == cycle.summary() ? last : cycle.summary();
        }

        if (null != last)
        {
            last.restore(markets);
        }

        try (JournalReader reader = newReader(null == last ? firstSequence() : last.lastSequence() + 1))
        {
            int count = 1;
            while (count > 0)
            {
                count = reader.poll((sequence, buffer, offset, length) ->
                {
                    markets.onEntry(buffer, offset);

                    return true;
                }, BATCH);
            }
        }
    }
}
