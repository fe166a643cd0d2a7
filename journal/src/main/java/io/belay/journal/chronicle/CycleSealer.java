package io.belay.journal.chronicle;

import io.belay.journal.Cycle;
import io.belay.journal.CycleSummary;
import io.belay.journal.JournalConfig;
import io.belay.journal.JournalFailedException;
import io.belay.journal.JournalListener;
import io.belay.journal.Markets;
import io.belay.journal.chronicle.internal.FilePool;
import io.belay.journal.cycle.ClientsFile;
import io.belay.journal.cycle.CycleCatalog;
import io.belay.journal.cycle.CycleName;
import io.belay.journal.cycle.MissingEntry;
import io.belay.journal.cycle.SealedMarkets;
import io.belay.journal.cycle.SummaryFile;
import io.belay.journal.cycle.WriteCache;
import io.belay.journal.disk.Disk;
import io.belay.journal.internal.summary.Summaries;
import org.agrona.concurrent.EpochClock;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/**
 * Writes a summary for each finished cycle file, and the deduplication tables for some of them (see {@link ClientsFileSchedule}).
 * Not thread-safe; runs on the housekeeping thread.
 * <p>
 * A summary is written only after the first entry of the next file is fsynced. It therefore proves both that its own file is
 * complete and that another file follows. {@link MissingEntry} uses this to detect that the following file has been lost.
 * <p>
 * A file written with direct I/O is digested and summarized from the {@link WriteCache} while it grows. Any other file is read
 * once it is finished, after an fsync that covers Chronicle Queue's index pages. The sealer applies the entries to its own
 * {@link Markets}, so a roll copies nothing and takes no lock.
 * <p>
 * The deduplication tables are fsynced before the summary, and the previous tables are deleted last. After a power failure, one
 * of the cycles with a summary therefore has complete tables.
 */
public final class CycleSealer implements AutoCloseable
{
    private final CycleCatalog catalog;
    private final EpochClock clock;
    private final Disk disk;
    private final int directBytes;
    private final JournalListener listener;
    private final WriteCache cache;
    private final ClientsFile clientsFile = new ClientsFile();
    private final ClientsFileSchedule schedule;
    private Consumer<Markets> beforeFile = (markets) -> {};
    private Consumer<Markets> afterFile = (markets) -> {};
    private FilePool pool; // Null if no file is reused.
    private Path path;
    private SealingWalk walk;
    private CycleSummary pendingSummary;
    private volatile long rollSequence;
    private volatile boolean isClientsRequested;
    private boolean isClientsDue;
    private boolean isClientsWritten;
    private LongPredicate isDeleted = (marketId) -> false;
    private volatile boolean hasDeletion;
    /** The first sequence of the next file whose summary in memory may list a deleted market, or 0 if there is none. */
    private long pruneSequence;
    /**
     * The state of the markets at the end of the last sealed cycle, from which the next cycle continues. Reloading it for each
     * file would create enough garbage, with 1,000 markets, to pause the process for about 100 ms.
     */
    private Markets sealedMarkets;
    private int sealedCycle = SealedMarkets.NO_CYCLE;

    public CycleSealer(
        final CycleCatalog catalog,
        final EpochClock clock,
        final int directBytes,
        final WriteCache cache,
        final ClientsFileSchedule schedule,
        final Disk disk,
        final JournalListener listener)
    {
        this.catalog = catalog;
        this.clock = clock;
        this.directBytes = directBytes;
        this.cache = cache;
        this.schedule = schedule;
        this.disk = disk;
        this.listener = listener;
    }

    /** Sets what is done with the state of the markets before a file is read, and before its summary is built. */
    public CycleSealer aroundEachFile(final Consumer<Markets> before, final Consumer<Markets> after)
    {
        beforeFile = before;
        afterFile = after;

        return this;
    }

    /** Sets the markets that new summaries omit. */
    public void ignore(final LongPredicate predicate)
    {
        isDeleted = predicate;
    }

    /** Gives {@link #pruneNext} work. Thread-safe. */
    public void onMarketDeleted()
    {
        hasDeletion = true;
    }

    /** Removes the deleted markets from the sealer's state or from one summary in memory. Returns false if there is no work. */
    public boolean pruneNext()
    {
        if (0 != pruneSequence)
        {
            final CycleSummary summary = catalog.containing(Math.max(pruneSequence, catalog.firstSequence())).summary();
            pruneSequence = null == summary ? 0 : summary.lastSequence() + 1;
            if (null != summary && summary.markets().stream().anyMatch((market) -> isDeleted.test(market.marketId())))
            {
                catalog.seal(Summaries.without(summary, isDeleted));
            }

            return true;
        }

        if (!hasDeletion)
        {
            return false;
        }

        hasDeletion = false;
        pruneSequence = 1;
        pendingSummary = Summaries.without(pendingSummary, isDeleted);
        if (null != walk)
        {
            walk.removeDeleted();
        }
        else if (null != sealedMarkets)
        {
            sealedMarkets.removeDeleted();
        }

        return true;
    }

    /** Applies new retention limits. */
    public void limit(final JournalConfig config)
    {
        schedule.limit(config);
    }

    /** Sets the pool that is told which files may be reused. */
    public void reportTo(final FilePool filePool)
    {
        pool = filePool;
    }

    /** Returns whether the next file to seal is in the cache, from which it should be read before it is overwritten. */
    public boolean isFollowing()
    {
        final List<Cycle> cycles = catalog.all();

        return null != cached(cycles.get(oldestUnsealed(cycles)));
    }

    private WriteCache.CachedFile cached(final Cycle cycle)
    {
        return null == cache ? null : cache.find(cycle.cycle());
    }

    /** Returns the index of the oldest cycle without a summary. There always is one, because the last cycle has no summary. */
    private static int oldestUnsealed(final List<Cycle> cycles)
    {
        int index = 0;
        while (null != cycles.get(index).summary())
        {
            index++;
        }

        return index;
    }

    /**
     * Returns the sealing progress in bytes, for pacing: how much of the finished file without a summary has been read. The
     * result is 0 if more than one such file is waiting, and {@link Integer#MAX_VALUE} if none is.
     */
    public long doneBytes()
    {
        final List<Cycle> cycles = catalog.all();
        final int finished = cycles.size() - 1;
        if (finished < 1 || null != cycles.get(finished - 1).summary())
        {
            return Integer.MAX_VALUE;
        }

        return null == walk || (finished > 1 && null == cycles.get(finished - 2).summary()) ? 0 : walk.doneBytes();
    }

    /**
     * Performs one step of sealing the oldest cycle that has no summary.
     *
     * @param durableSequence last sequence that the journal has fsynced.
     * @param bytes           approximate number of bytes to read.
     * @return false if there was nothing to do.
     * @throws IOException if an I/O operation failed; the caller retries later. No data is at risk meanwhile, because a file
     *         without a summary is scanned when the journal is opened.
     */
    public boolean doWork(final long durableSequence, final int bytes) throws IOException
    {
        if (null != pendingSummary)
        {
            return durableSequence > pendingSummary.lastSequence() && write();
        }

        if (null == walk)
        {
            return begin(durableSequence);
        }

        if (walk.isWaitingForWriter())
        {
            return false;
        }

        try
        {
            if (walk.step(bytes))
            {
                walk.removeDeleted();
                afterFile.accept(walk.markets());
                pendingSummary = walk.summary(clock.time());
                if (walk.isReusable())
                {
                    pool.allowReuse(pendingSummary.sha256().hex(), pendingSummary.bytesLength());
                }

                isClientsDue = schedule.onFileFinished(pendingSummary.bytesLength()) || isClientsRequested;
                isClientsWritten = false;
                sealedMarkets = walk.markets();
                sealedCycle = pendingSummary.cycle();
                close();
            }

            return true;
        }
        catch (final UncheckedIOException ex)
        {
            close(); // The next attempt reads the file from its start.
            throw ex.getCause();
        }
    }

    private boolean begin(final long durableSequence) throws IOException
    {
        final List<Cycle> cycles = catalog.all();
        final int index = oldestUnsealed(cycles);
        final Cycle cycle = cycles.get(index);
        final WriteCache.CachedFile cached = cached(cycle);
        final boolean isBaseKnown = index > 0 || 1 == cycle.firstSequence();
        final boolean isReadable = null != cached ? SealingWalk.hasChunk(cached, 0) :
            index + 1 < cycles.size() && cycles.get(index + 1).firstSequence() <= durableSequence;
        if (!isBaseKnown || !isReadable)
        {
            return false;
        }

        path = cycle.path();
        if (null == cached)
        {
            try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE))
            {
                fsync(channel);
            }
        }

        walk = SealingWalk.open(path, directBytes, cache, cached, marketsBefore(cycles, index));
        walk.ignore(isDeleted);
        walk.checkForReuse(null != pool && pool.isReusing());
        beforeFile.accept(walk.markets());

        return true;
    }

    /** Returns the state of the markets before a cycle. The walk modifies that state, so it is reloaded if the walk fails. */
    private Markets marketsBefore(final List<Cycle> cycles, final int index) throws IOException
    {
        if (0 == index)
        {
            return new Markets();
        }

        final Markets known = cycles.get(index - 1).cycle() == sealedCycle ? sealedMarkets : null;
        sealedMarkets = null;
        sealedCycle = SealedMarkets.NO_CYCLE;

        return null == known ? SealedMarkets.at(cycles, index - 1, isDeleted).markets() : known;
    }

    /** Fsyncs the file. A failure is fatal, because the file holds acknowledged entries. */
    private void fsync(final FileChannel channel) throws IOException
    {
        try
        {
            disk.fsyncFile(path, channel);
        }
        catch (final ClosedByInterruptException ex)
        {
            throw ex;
        }
        catch (final IOException ex)
        {
            throw new JournalFailedException(path + " cannot be fsynced: " + ex, ex);
        }
    }

    private boolean write() throws IOException
    {
        final CycleSummary summary = pendingSummary;
        try
        {
            if (isClientsDue && !isClientsWritten)
            {
                clientsFile.write(path, summary, sealedMarkets, disk);
                schedule.onTablesWritten(Files.size(CycleName.clients(path)));
                isClientsWritten = true;
                isClientsRequested = false;
            }

            SummaryFile.write(path, summary, disk);
        }
        catch (final ClosedByInterruptException ex)
        {
            throw ex;
        }
        catch (final IOException ex)
        {
            throw new IOException("the summary of " + path + " cannot be written: " + ex, ex);
        }

        pendingSummary = null;
        catalog.seal(summary);
        listener.onSealed(summary);
        if (isClientsDue)
        {
            dropEarlierClients(catalog.setClientsCycle(summary.cycle()));
        }

        return true;
    }

    private void dropEarlierClients(final int earlier) throws IOException
    {
        for (final Cycle cycle : catalog.all())
        {
            if (cycle.cycle() == earlier)
            {
                Files.deleteIfExists(CycleName.clients(cycle.path()));
            }
        }
    }

    /**
     * Asks the writer to end a damaged file, so that it can be repaired. Returns false, and does nothing, unless the file is
     * sealed from memory: reading it would fail the journal. Thread-safe.
     */
    public boolean requestRoll(final Cycle cycle)
    {
        final boolean isCached = null != cached(cycle);
        if (isCached)
        {
            rollSequence = cycle.firstSequence();
        }

        return isCached;
    }

    /** Returns whether the writer should end the file with the given first sequence. Thread-safe. */
    public boolean isRollRequested(final long fileFirstSequence)
    {
        return rollSequence == fileFirstSequence;
    }

    /** Makes the next summary come with the deduplication tables, because the stored ones are damaged. Thread-safe. */
    public void requestClientsFile()
    {
        isClientsRequested = true;
    }

    /** Closes the file that is being read, if any. */
    @Override
    public void close()
    {
        if (null != walk)
        {
            walk.close();
            walk = null;
        }
    }
}
