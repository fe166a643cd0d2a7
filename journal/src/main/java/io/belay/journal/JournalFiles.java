package io.belay.journal;

import io.belay.journal.cycle.CycleCatalog;
import io.belay.journal.cycle.CycleReader;
import io.belay.journal.cycle.JournalLock;
import io.belay.journal.cycle.JournalPaths;
import io.belay.journal.cycle.MarkerFile;
import io.belay.journal.cycle.RetentionMarker;
import io.belay.journal.cycle.SealedMarkets;
import io.belay.journal.internal.markets.DeletedMarkets;
import io.belay.support.api.PublicApi;
import io.belay.support.internal.JdkAccess;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * Read-only access to the files of a journal, for tools and for readers in other processes. This class never writes, creates or
 * deletes a file, so it works on the journal of a running node, on that of a crashed node, and on a copy.
 * <p>
 * Use an instance and its readers on one thread. Methods that access the directory block on disk I/O. An instance keeps no files
 * open, but its readers must be closed.
 * <pre>{@code
 * JournalFiles files = JournalFiles.open(nodeDirectory.resolve("journal"));
 * EntryHandler printer = (sequence, buffer, offset, length) ->
 * {
 *     System.out.println(sequence + ": txid " + Entry.txid(buffer, offset));
 *     return true;
 * };
 *
 * try (JournalReader reader = files.newReader(files.firstSequence()))
 * {
 *     while (reader.poll(printer, 1024) > 0)
 *     {
 *         // Continue until the current end of the journal.
 *     }
 * }
 * }</pre>
 * <p>
 * Such a reader returns the raw log: the entries of all markets, including control entries and entries that are uncommitted or
 * superseded. To receive only the committed frames of a market, use {@code io.belay.fanout.BelayReader}.
 * <p>
 * The directory of a journal contains:
 * <pre>
 * lock              locked by the writing process; contains its pid
 * identity          the journal's id and format version
 * clean-stop        the last sequence; exists only after a clean shutdown
 * retained-from     the first sequence that retention has kept; exists once retention has deleted a file
 * ages              the ages of the sealed files; exists only with age-based retention
 * cycles/           the recovered files of earlier runs, one per cycle, ordered by name
 *     20261121-094432B.cq4        the entries, in Chronicle Queue's file format
 *     20261121-094432B.summary    the file's summary, once it is sealed
 *     20261121-094432B.clients    the deduplication tables; only for one recent sealed file
 * queue/            the files of the current or most recent run
 *     20261121-101500B.cq4
 *     next.filling, next.ready    the next file, during and after preallocation
 *     pool.*, *.retired           files without entries that a node keeps for later cycles
 *     metadata.cq4t               Chronicle Queue's metadata, written in the mode QUEUE; Belay never reads it
 * </pre>
 */
@PublicApi
public final class JournalFiles
{
    private static final int POLL_LIMIT = 1024;
    private static final long WRITE_NS_MAX = 1_000_000_000L;
    private static final long RETRY_INTERVAL_NS = 1_000_000;

    private final Path directory;
    private final CycleCatalog catalog = new CycleCatalog();
    private final SummaryCache summaries = new SummaryCache();
    private final DeletedMarkets deleted;

    private JournalFiles(final Path directory)
    {
        this.directory = directory;
        deleted = new DeletedMarkets(directory);
    }

    /**
     * Lists the files of a journal, and reads their headers and summaries.
     *
     * @param directory the journal's directory, or a plain directory of cycle files.
     * @return the journal's files.
     * @throws NoSuchFileException if the directory does not exist or is not a journal.
     * @throws IOException if the directory or a file cannot be read.
     */
    public static JournalFiles open(final Path directory) throws IOException
    {
        JdkAccess.requireBuffers();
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
                directory.toString(), null, "not a journal: the directory has no `queue` subdirectory and no .cq4 file");
        }

        files.refresh();

        return files;
    }

    /**
     * Returns whether a directory appears to contain a journal.
     *
     * @param directory the directory to check.
     * @return true if it has a journal's {@code queue} subdirectory. Also true if this user lacks the permission to check, so
     *         that the caller calls {@link #open}, which reports the permission error.
     */
    public static boolean isThere(final Path directory)
    {
        final Path queue = directory.resolve(JournalPaths.QUEUE);

        return Files.isDirectory(queue) || (!Files.exists(queue) && !Files.notExists(queue));
    }

    /**
     * Returns whether a journal has ever been opened for writing in a directory. The lock file is created first, so the journal
     * may not have any other files yet.
     *
     * @param directory the directory to check.
     * @return true if the lock file exists.
     */
    public static boolean isBegun(final Path directory)
    {
        return Files.exists(lockFile(directory));
    }

    /**
     * Returns the path of the file that a journal's writer locks.
     *
     * @param directory the journal's directory.
     * @return the path, whether or not the file exists.
     */
    public static Path lockFile(final Path directory)
    {
        return directory.resolve(JournalPaths.LOCK);
    }

    /**
     * Returns the process that has a journal open for writing. This probes the writer's file lock, so the result does not depend
     * on clocks and is not affected by pid reuse.
     *
     * @param directory the journal's directory.
     * @return the writer's pid in its own pid namespace, which may be this process; 0 if the writer has not recorded its pid yet;
     *         or -1 if there is no writer.
     * @throws IOException if the lock cannot be probed, for example because this user may not read the journal.
     */
    public static long writerPid(final Path directory) throws IOException
    {
        return JournalLock.holder(directory);
    }

    /**
     * Keeps a journal locked by this process while the process closes and reopens it. In between, no other process can open the
     * journal, and {@link #writerPid} returns the pid of this process.
     *
     * @param directory the journal's directory, as given in its {@link JournalConfig}.
     * @return a handle that ends the reservation when it is closed.
     */
    public static AutoCloseable keepForThisProcess(final Path directory)
    {
        return JournalLock.reserve(directory);
    }

    /**
     * Lists the directory again, and updates {@link #cycles()}.
     *
     * @throws IOException if the directory or a file cannot be read.
     */
    public void refresh() throws IOException
    {
        List<Path> listed;
        List<Path> current = paths();
        List<Cycle> found;
        do
        {
            listed = current;
            found = read(listed);
            current = paths();
        }
        while (!current.equals(listed)); // Repeat until the listing is stable: a concurrent recovery may have moved a file.

        summaries.retainAll(current);
        catalog.replaceShared(found);
    }

    private List<Cycle> read(final List<Path> listed) throws IOException
    {
        final List<Cycle> found = new ArrayList<>();
        for (final Path path : listed)
        {
            try (CycleFile file = CycleFile.open(path))
            {
                if (CycleDefect.NONE == file.defect())
                {
                    final CycleSummary previous = found.isEmpty() ? null : found.get(found.size() - 1).summary();
                    found.add(new Cycle(path, file.cycle(), file.firstSequence(), summaries.read(path, previous)));
                }
            }
            catch (final NoSuchFileException ignore)
            {
                // Retention deleted the file, or recovery moved it. The listing has changed, so the caller retries.
            }
        }

        return found;
    }

    /**
     * Returns the directory that was passed to {@link #open}.
     */
    public Path directory()
    {
        return directory;
    }

    /**
     * Returns true for the directory of a journal, and false for a plain directory of cycle files.
     */
    public boolean isJournal()
    {
        return isThere(directory);
    }

    /**
     * Reads the journal's id from the {@code identity} file. The result is not cached.
     *
     * @return the id, or 0 if there is no valid identity file, as in a plain directory of cycle files or while the journal is
     *         being created.
     * @throws IOException if the file cannot be read.
     */
    public long journalId() throws IOException
    {
        final MarkerFile identity = MarkerFile.read(new JournalPaths(directory).identity());

        return null == identity ? 0 : identity.first();
    }

    /**
     * Checks whether entries are missing at the start of the journal. Files deleted by retention do not count as lost, because
     * retention writes the {@code retained-from} marker before it deletes them.
     *
     * @param first the oldest cycle file with a valid header.
     * @return a description of what is missing, or null if nothing is.
     * @throws IOException if the marker cannot be read.
     */
    public String lossBefore(final CycleFile first) throws IOException
    {
        final JournalPaths paths = new JournalPaths(directory);

        return RetentionMarker.read(paths).lossBefore(first, paths);
    }

    /**
     * Lists all cycle files, including those with an invalid header, which {@link #cycles()} omits.
     *
     * @return the paths, oldest first.
     * @throws IOException if the directory cannot be listed.
     */
    public List<Path> paths() throws IOException
    {
        return JournalPaths.cycleFilesIn(
            directory, directory.resolve(JournalPaths.QUEUE), directory.resolve(JournalPaths.CYCLES));
    }

    /**
     * Returns whether a file is in the {@code cycles} directory. Recovery moves only intact files there, so a defect in such a
     * file is corruption rather than a torn write.
     *
     * @param path the path of a cycle file.
     * @return true if the file has been through recovery.
     */
    public boolean isSettled(final Path path)
    {
        return new JournalPaths(directory).isRecovered(path);
    }

    /**
     * Returns an immutable list of the cycles with a valid header, oldest first, as of the last listing.
     */
    public List<Cycle> cycles()
    {
        return catalog.all();
    }

    /**
     * Returns the sequence of the oldest entry, as of the last listing.
     */
    public long firstSequence()
    {
        return catalog.firstSequence();
    }

    /**
     * Works like {@link Journal#sequenceNotAfter(long, long)}, using the summaries found by the last listing.
     *
     * @param marketId the market.
     * @param position the position of the first entry needed.
     * @return a sequence at or before that of the live entry with this position.
     */
    public long sequenceNotAfter(final long marketId, final long position)
    {
        return catalog.sequenceNotAfter(marketId, position);
    }

    /**
     * Works like {@link Journal#firstTxid(long)}, using the summaries found by the last listing.
     *
     * @param marketId the market.
     * @return the txid from which the files have all live frames of the market.
     */
    public long firstTxid(final long marketId)
    {
        return catalog.firstTxid(marketId);
    }

    /**
     * Rereads an invalid record in the newest file. The writer may be in the middle of a write, whose parts can become visible in
     * any order. Blocks for up to a second, and returns immediately if no process has the journal open for writing.
     *
     * @param cursor a cursor that has just returned {@link CycleCursor.Step#DEFECT}.
     * @return the result of the last attempt; {@link CycleCursor.Step#DEFECT} if the record is still invalid.
     */
    public CycleCursor.Step lookAgain(final CycleCursor cursor)
    {
        final long startNs = System.nanoTime();
        CycleCursor.Step step = CycleCursor.Step.DEFECT;
        while (CycleCursor.Step.DEFECT == step && cursor.mayBeInFlight() && System.nanoTime() - startNs < WRITE_NS_MAX &&
            mayHaveWriter())
        {
            LockSupport.parkNanos(RETRY_INTERVAL_NS);
            cursor.forgetLength();
            step = cursor.next();
        }

        return step;
    }

    private boolean mayHaveWriter()
    {
        try
        {
            return JournalLock.isHeld(directory);
        }
        catch (final IOException ex)
        {
            return true; // Another user's lock cannot be probed, so assume that there is a writer.
        }
    }

    /**
     * Creates a reader of all entries in the files from a sequence on. The reader verifies each entry's checksum, and follows a
     * running writer, also into new files. Unlike {@link Journal#newReader}, it may return entries that are not yet fsynced.
     *
     * @param fromSequence the sequence of the first entry to read, at least 1.
     * @return a new reader; the caller must close it.
     * @throws EntryRetiredException if that entry precedes the oldest file.
     * @throws IllegalArgumentException if {@code fromSequence} is less than 1.
     */
    public JournalReader newReader(final long fromSequence)
    {
        return new CycleReader(new ListedCycles(this, catalog), fromSequence, 0);
    }

    /**
     * Rebuilds the state of each market from the newest summary and the entries after it. The deduplication tables are not
     * restored, and must not be used. Markets that the node has deleted are left out.
     *
     * @param markets an empty instance to fill.
     * @throws CorruptJournalException if an entry cannot be read; {@code markets} then reflects the entries before it.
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

        replayFrom(null == last ? firstSequence() : last.lastSequence() + 1, markets);
    }

    /**
     * Returns the state of the markets with their complete deduplication tables. {@link #replayInto} leaves out the appends in
     * sealed files.
     *
     * @throws IOException if the tables cannot be read.
     */
    public Markets replayWithClients() throws IOException
    {
        return replayWithClients(true);
    }

    private Markets replayWithClients(final boolean mayRetry) throws IOException
    {
        final List<Cycle> all = List.copyOf(cycles());
        int index = all.size() - 1;
        while (index >= 0 && null == all.get(index).summary())
        {
            index--;
        }

        final SealedMarkets sealed = index < 0 ? null : SealedMarkets.at(all, index, deleted.refreshLeniently());
        if (null != sealed && sealed.isDeduplicationIncomplete() && mayRetry)
        {
            refresh(); // A running writer deletes the tables of one file when it seals the next.
            return replayWithClients(false);
        }

        final Markets markets = null == sealed ? new Markets() : sealed.markets();
        replayFrom(index < 0 ? firstSequence() : all.get(index).summary().lastSequence() + 1, markets);

        return markets;
    }

    private void replayFrom(final long first, final Markets markets)
    {
        markets.ignoring(deleted.refreshLeniently()).removeDeleted();
        try (JournalReader reader = newReader(first))
        {
            int count = 1;
            while (count > 0)
            {
                count = reader.poll((sequence, buffer, offset, length) ->
                {
                    markets.onEntry(buffer, offset);

                    return true;
                }, POLL_LIMIT);
            }
        }
    }
}
