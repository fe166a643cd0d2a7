package io.belay.journal.chronicle;

import io.belay.journal.Cycle;
import io.belay.journal.CycleFile;
import io.belay.journal.JournalConfig;
import io.belay.journal.JournalException;
import io.belay.journal.JournalFailedException;
import io.belay.journal.JournalFullException;
import io.belay.journal.JournalListener;
import io.belay.journal.Markets;
import io.belay.journal.ReadPermission;
import io.belay.journal.WriteMode;
import io.belay.journal.chronicle.internal.FilePool;
import io.belay.journal.cycle.CorruptionAdvice;
import io.belay.journal.cycle.CycleCatalog;
import io.belay.journal.cycle.CycleName;
import io.belay.journal.cycle.JournalLock;
import io.belay.journal.cycle.JournalPaths;
import io.belay.journal.cycle.MarkerFile;
import io.belay.journal.cycle.WriteCache;
import io.belay.journal.cycle.internal.CycleReplacement;
import io.belay.journal.disk.Disk;
import io.belay.journal.disk.MachineClock;
import io.belay.journal.disk.internal.DirectIo;
import io.belay.support.internal.JdkAccess;
import net.openhft.chronicle.core.OS;
import org.agrona.CloseHelper;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;

/**
 * Opens a journal: takes the lock, scans and recovers the existing files, starts a new file, and writes the identity file of a
 * new journal.
 */
public final class JournalOpener
{
    private final JournalConfig config;
    private final MachineClock clock;
    private final Disk disk;
    private final LongUnaryOperator newId;
    private final LongPredicate isDeleted;
    private final JournalPaths paths;
    private final CycleCatalog catalog = new CycleCatalog();
    private JournalLock lock;
    private JournalScan scan;
    private FilePool pool;
    private CyclePreparer preparer;
    private CycleWriter writer;
    private WriteCache cache;
    private long journalId;

    private JournalOpener(
        final JournalConfig config, final MachineClock clock, final Disk disk, final LongUnaryOperator newId,
        final LongPredicate isDeleted)
    {
        this.isDeleted = isDeleted;
        this.newId = newId;
        this.config = config;
        this.clock = clock;
        this.disk = disk;
        this.paths = new JournalPaths(config.directory());
    }

    /**
     * Opens a journal, recovering it if necessary.
     *
     * @param config   directory and size limits of the journal.
     * @param clock    clocks of this machine.
     * @param listener notified if deduplication state has been lost.
     * @param disk     disk that holds the journal.
     * @param newId    maps a random number to the id of a new journal.
     * @param isDeleted tells whether a market is deleted.
     * @param factory    creates the journal from the opened parts. If it throws, the parts are closed.
     * @param <T>      type of the journal.
     * @return the journal.
     */
    public static <T> T open(
        final JournalConfig config,
        final MachineClock clock,
        final JournalListener listener,
        final Disk disk,
        final LongUnaryOperator newId,
        final LongPredicate isDeleted,
        final Function<JournalOpener, T> factory)
    {
        final JdkAccess access = JdkAccess.buffers().resolved(DirectIo.CLASS_NAME);
        if (WriteMode.QUEUE == config.writeMode())
        {
            access.open("java.lang.reflect", OS.class).exported("sun.nio.ch", OS.class);
        }

        access.require();
        final JournalOpener opener = new JournalOpener(config, clock, disk, newId, isDeleted);
        try
        {
            opener.disk.createDirectory(opener.paths.directory());
            opener.lock = JournalLock.acquire(config.directory());
            opener.run();
            opener.notifyListener(listener);

            return factory.apply(opener);
        }
        catch (final AccessDeniedException ex)
        {
            CloseHelper.quietCloseAll(opener.writer, opener.preparer, opener.lock);
            throw new JournalFailedException("journal " + config.directory() + " cannot be opened: " +
                ReadPermission.deniedMessage(Path.of(ex.getFile())), ex);
        }
        catch (final IOException ex)
        {
            CloseHelper.quietCloseAll(opener.writer, opener.preparer, opener.lock);
            throw new JournalFailedException(
                "journal " + config.directory() + " cannot be opened: " + ex + ". Check the named file, its permissions and " +
                    "the disk. This attempt lost no data.", ex);
        }
        catch (final InternalError ex)
        {
            CloseHelper.quietCloseAll(opener.writer, opener.preparer, opener.lock);
            throw opener.unreadable(ex);
        }
        catch (final RuntimeException ex)
        {
            CloseHelper.quietCloseAll(opener.writer, opener.preparer, opener.lock);
            throw ex;
        }
    }

    /** Opens a journal that has no deleted markets. */
    public static <T> T open(
        final JournalConfig config, final MachineClock clock, final JournalListener listener, final Disk disk,
        final LongUnaryOperator newId, final Function<JournalOpener, T> factory)
    {
        return open(config, clock, listener, disk, newId, (marketId) -> false, factory);
    }

    private void notifyListener(final JournalListener listener)
    {
        if (scan.isDeduplicationIncomplete())
        {
            listener.onClientsForgotten(catalog.firstSequence());
        }
    }

    /**
     * Translates the error that the JVM raises when a mapped page cannot be loaded (SIGBUS). The cause is a faulty disk, or a
     * full in-memory file system such as tmpfs.
     */
    private JournalException unreadable(final InternalError cause)
    {
        final String text =
            "journal " + config.directory() + " cannot be opened: a page of one of its files cannot be ";
        if (config.directory().toFile().getUsableSpace() <= Math.max(config.reserveBytes(), 1 << 20))
        {
            return new JournalFullException(text + "loaded into memory, and the file system is full. Free disk space, or " +
                "reduce retention.", cause);
        }

        return new JournalFailedException(
            text + "read; see the kernel log for details. This attempt lost no data. " + CorruptionAdvice.RESTORE, cause);
    }

    private void run() throws IOException
    {
        Files.createDirectories(paths.cycles());
        Files.createDirectories(paths.queue());

        final MarkerFile identity = MarkerFile.read(paths.identity());
        new CycleReplacement(paths, disk).recover();
        scan = JournalScan.of(paths, config.checkedBytes(), isDeleted);
        final long fileBytes = CyclePreparer.fileBytes(config.cycleBytes(), config.blockBytes());
        final FilePool.Limits limits = new FilePool.Limits(config.cycleBytes(), fileBytes, config.entryBytesMax(),
            config.reserveBytes(), config.retentionBytes(), config.retentionAgeMs());
        pool = new FilePool(paths.queue(), limits, () -> catalog.all().size(), clock.monotonic(), disk);
        pool.recover();
        final List<Cycle> sealed = new JournalRecovery(paths.queue(), paths.cycles(), disk).run(scan);
        journalId = scan.isEmpty() ? newId.applyAsLong(newJournalId()) : scan.journalId();

        Files.deleteIfExists(paths.cleanStop());
        disk.fsyncDirectory(paths.directory());
        startFirstFile();
        if (null == identity)
        {
            // Must follow the fsync of the first file: once the identity file exists, a journal without a readable cycle file
            // counts as having lost data.
            new MarkerFile(journalId, CycleFile.FORMAT_VERSION).write(paths.identity(), disk);
        }

        fillCatalog(sealed);
    }

    /** Returns a random id other than 0, which means "no journal" in an EpochStart. */
    private static long newJournalId()
    {
        final SecureRandom random = new SecureRandom();
        long id = random.nextLong();
        while (0 == id)
        {
            id = random.nextLong();
        }

        return id;
    }

    private void startFirstFile() throws IOException
    {
        preparer = new CyclePreparer(
            paths.queue(),
            config.cycleBytes(),
            config.blockBytes(),
            config.reserveBytes(),
            WriteMode.DIRECT == config.writeMode(),
            clock.wall(),
            disk);
        preparer.usePool(pool);

        // Must precede the creation of the Chronicle queue, which maps files of its own. On a full disk, a write to one of those
        // would kill the process.
        if (!preparer.prepareNow(false))
        {
            pool.release();
            throw new JournalFullException("journal " + paths.directory() + " cannot be opened: " +
                preparer.failureReason() + ". Free disk space, or reduce retention.");
        }

        cache = preparer.directBytes() > 0 ? new WriteCache(Math.min(WriteCache.CAPACITY_MAX, config.cycleBytes())) : null;
        writer = switch (config.writeMode())
        {
            case QUEUE -> new QueueCycleWriter(paths.queue(), config, disk, preparer, journalId);
            case DIRECT -> new DirectCycleWriter(paths.queue(), config, disk, preparer, cache, journalId);
        };

        final long nowMs = clock.wall().time();
        final int cycle = CycleName.next(scan.lastCycle(), nowMs);
        if (!writer.roll(CycleFile.FORMAT_VERSION, cycle, lastSequence() + 1, lastSequence(), nowMs))
        {
            throw new JournalFullException(preparer.failureReason());
        }

        writer.fsync();
    }

    /**
     * Fills the catalog, and deletes cycle files without entries. These are kept until the new file exists, so that the journal
     * always has a file. The deletion is fsynced before retention can delete a later file.
     */
    private void fillCatalog(final List<Cycle> sealed) throws IOException
    {
        final List<Cycle> cycles = new ArrayList<>();
        for (int i = 0; i < sealed.size(); i++)
        {
            if (scan.cycles().get(i).isEmpty())
            {
                Files.deleteIfExists(sealed.get(i).path());
                Files.deleteIfExists(CycleName.summary(sealed.get(i).path()));
                Files.deleteIfExists(CycleName.clients(sealed.get(i).path()));
            }
            else
            {
                cycles.add(sealed.get(i));
            }
        }

        if (cycles.size() < sealed.size())
        {
            disk.fsyncDirectory(paths.cycles());
        }

        OldestSummaries.restore(cycles, disk);
        cycles.add(new Cycle(writer.path(), writer.cycle(), lastSequence() + 1, null));
        catalog.replaceAll(cycles);
        catalog.setClientsCycle(scan.clientsCycle());
    }

    public JournalLock lock()
    {
        return lock;
    }

    public JournalPaths paths()
    {
        return paths;
    }

    public CycleCatalog catalog()
    {
        return catalog;
    }

    public Markets markets()
    {
        return scan.markets();
    }

    public FilePool pool()
    {
        return pool;
    }

    public CyclePreparer preparer()
    {
        return preparer;
    }

    /** Returns null unless files are written with direct I/O. */
    public WriteCache cache()
    {
        return cache;
    }

    public CycleWriter writer()
    {
        return writer;
    }

    public long journalId()
    {
        return journalId;
    }

    public long lastSequence()
    {
        return scan.lastSequence();
    }

    public LongPredicate isDeleted()
    {
        return isDeleted;
    }
}
