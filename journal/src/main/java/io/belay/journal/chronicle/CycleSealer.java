package io.belay.journal.chronicle;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

import io.belay.journal.Cycle;
import io.belay.journal.CycleSummary;
import io.belay.journal.JournalFailedException;
import io.belay.journal.JournalListener;
import io.belay.journal.Markets;
import io.belay.journal.cycle.ClientsFile;
import io.belay.journal.cycle.CycleCatalog;
import io.belay.journal.cycle.CycleName;
import io.belay.journal.cycle.LostEntry;
import io.belay.journal.cycle.SealedMarkets;
import io.belay.journal.cycle.SummaryFile;
import io.belay.journal.cycle.WriteCache;
import io.belay.journal.disk.Disk;
import org.agrona.concurrent.EpochClock;

/**
 * Puts a summary beside each cycle file that is finished, and what the markets remember of their clients beside the
 * newest one, see {@link ClientsFileSchedule}. Of the housekeeping thread.
 * <p>
 * It waits until the first entry of the next file is on the disk. So a summary says not only that its own file is
 * whole, but also that another one follows: where that is gone, {@link LostEntry} knows.
 * <p>
 * A file written with direct I/O is digested and summarized from the {@link WriteCache} while it grows. Any other file is read
 * once it is finished, after an fsync that covers the queue's index pages. The sealer applies the entries to its own
 * {@link Markets}, so a roll copies nothing and takes no lock.
 * <p>
 * The deduplication tables are durable before the summary is, and the earlier ones are deleted last. After a power cut, one of
 * the cycles with a summary therefore has complete tables.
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
    private Path path;
    private SealingWalk walk;
    private CycleSummary unwritten;
    private boolean isClientsDue;
    private boolean isClientsWritten;
    /**
     * As they stood at the end of the cycle that was sealed last, for the next one to go on from. Read again for each file, the
     * windows of a thousand markets were garbage that stopped the whole process for a tenth of a second.
     */
    private Markets sealed;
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

    /** The last cycle never has a summary. */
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
     * How far the oldest finished file without a summary was read: of its length when it is the only one, nothing when
     * others wait too, and as much as can be when there is none.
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
     * Continues with the oldest cycle that has no summary yet.
     *
     * @param durableSequence of the journal.
     * @param bytes           to read, about.
     * @return false when there was none to seal.
     * @throws IOException when the disk refused: the same is to be tried again later. Until then the journal lacks nothing:
     *                     a file without its summary is read when the journal is opened.
     */
    public boolean doWork(final long durableSequence, final int bytes) throws IOException
    {
        if (null != unwritten)
        {
            return durableSequence > unwritten.lastSequence() && write();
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
                unwritten = walk.summary(clock.time());
                isClientsDue = schedule.onFileFinished(unwritten.bytesLength());
                isClientsWritten = false;
                sealed = walk.markets();
                sealedCycle = unwritten.cycle();
                close();
            }

            return true;
        }
        catch (final UncheckedIOException ex)
        {
            close(); // It begins anew.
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
        final boolean isReadable = null != cached ? SealingWalk.hasPiece(cached, 0) :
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
                force(channel);
            }
        }

        walk = SealingWalk.open(path, directBytes, cached, marketsBefore(cycles, index));

        return true;
    }

    /** The walk changes them: where it fails, they are read anew. */
    private Markets marketsBefore(final List<Cycle> cycles, final int index) throws IOException
    {
        if (0 == index)
        {
            return new Markets();
        }

        final Markets known = cycles.get(index - 1).cycle() == sealedCycle ? sealed : null;
        sealed = null;
        sealedCycle = SealedMarkets.NO_CYCLE;

        return null == known ? SealedMarkets.at(cycles, index - 1).markets() : known;
    }

    /** What is in the file was promised. */
    private void force(final FileChannel channel) throws IOException
    {
        try
        {
            disk.forceFile(path, channel);
        }
        catch (final ClosedByInterruptException ex)
        {
            throw ex;
        }
        catch (final IOException ex)
        {
            throw new JournalFailedException(path + " cannot be forced: " + ex, ex);
        }
    }

    private boolean write() throws IOException
    {
        final CycleSummary summary = unwritten;
        if (!SummaryFile.canHold(summary))
        {
            return false;
        }

        try
        {
            if (isClientsDue && !isClientsWritten)
            {
                clientsFile.write(path, summary, sealed, disk);
                schedule.onTablesWritten(Files.size(CycleName.clients(path)));
                isClientsWritten = true;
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

        unwritten = null;
        catalog.seal(summary);
        listener.onSealed(summary);
        if (isClientsDue)
        {
            dropEarlierClients(catalog.clientsKeptBeside(summary.cycle()));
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

    /** Lets go of the file that is being read. */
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
