package io.belay.journal.chronicle;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.belay.journal.Cycle;
import io.belay.journal.CycleSummary;
import io.belay.journal.EntryHolder;
import io.belay.journal.JournalConfig;
import io.belay.journal.chronicle.internal.FilePool;
import io.belay.journal.cycle.CycleCatalog;
import io.belay.journal.cycle.CycleName;
import io.belay.journal.cycle.JournalPaths;
import io.belay.journal.cycle.RetentionMarker;
import io.belay.journal.disk.Disk;
import io.belay.journal.disk.MachineClock;

/**
 * Deletes sealed files, oldest first, when the journal exceeds its size limit or the files exceed the age limit. Runs on the
 * housekeeping thread, except for {@link #newHolder(String)} and the methods that say otherwise.
 * <p>
 * A file is deleted only if the next file has a summary too, and a later file has the deduplication tables. These preserve the
 * state of each market.
 */
public final class Retention
{
    private final CycleCatalog catalog;
    private final JournalPaths paths;
    private final long journalId;
    private final MachineClock clock;
    private final RollSchedule rolls;
    private final CycleSizes sizes;
    private final RetentionReserve reserve;
    private final Disk disk;
    private final Collection<EntryHolder> holders = new CopyOnWriteArrayList<>();
    private volatile JournalConfig limits;
    private long bytesMax;
    private SealedAges ages; // Null if there is no age limit.
    private FilePool pool; // Null if every retired file is deleted.
    private Cycle pendingDeletion;
    private volatile long dueSequence;

    public Retention(
        final CycleCatalog catalog,
        final JournalPaths paths,
        final long journalId,
        final JournalConfig config,
        final MachineClock clock,
        final Disk disk)
    {
        this.catalog = catalog;
        this.paths = paths;
        this.journalId = journalId;
        this.clock = clock;
        this.disk = disk;
        sizes = new CycleSizes(config);
        reserve = new RetentionReserve(paths.directory());
        rolls = new RollSchedule(clock.monotonic());
        limit(config);
    }

    /** Applies the retention limits of a configuration. */
    public void limit(final JournalConfig config)
    {
        final long ageMaxMs = config.retentionAgeMs();
        if (0 == ageMaxMs)
        {
            stop();
            ages = null;
        }
        else if (null == ages)
        {
            ages = new SealedAges(clock, paths, disk, journalId, ageMaxMs);
        }
        else
        {
            ages.limit(ageMaxMs);
        }

        rolls.limit(ageMaxMs);
        bytesMax = config.retentionBytes();
        limits = config;
    }

    /** Returns the configuration with the current limits. Thread-safe. */
    public JournalConfig limits()
    {
        return limits;
    }

    /** Sets a pool that may take each retired file away, by renaming it, just before it would be deleted. */
    public Retention offeringTo(final FilePool filePool)
    {
        pool = filePool;

        return this;
    }

    /** Records that the file with the given first sequence has a frame. Called on the writer thread. */
    public void onFrame(final long fileFirstSequence)
    {
        rolls.onFrame(fileFirstSequence);
    }

    /** Returns whether the age limit needs the file with the given first sequence to be completed. Thread-safe. */
    public boolean isRollDue(final long fileFirstSequence)
    {
        return rolls.isDue(fileFirstSequence);
    }

    /** Creates a holder, which prevents the deletion of the entries that it retains. */
    public EntryHolder newHolder(final String name)
    {
        return new EntryHolder(name, holders);
    }

    /** Creates a holder that is honoured only while at most {@code bytesMax} bytes are due for deletion. */
    public EntryHolder newHolder(final String name, final long bytesMax)
    {
        return new EntryHolder(name, holders, bytesMax);
    }

    /** Returns the size of the files from a sequence onward that would be deleted if no holder retained them. Thread-safe. */
    public long heldBytes(final long fromSequence)
    {
        final long toSequence = dueSequence;
        final List<Cycle> cycles = catalog.all();
        long bytes = 0;
        for (int i = 0; i < cycles.size(); i++)
        {
            final CycleSummary summary = cycles.get(i).summary();
            if (null != summary && fromSequence <= summary.lastSequence() && summary.lastSequence() <= toSequence)
            {
                bytes += sizes.of(cycles, i);
            }
        }

        return bytes;
    }

    /**
     * Deletes the oldest file if it is due for deletion.
     *
     * @return the summary of the deleted file, or null if none was deleted.
     * @throws IOException if an I/O operation failed; the caller retries later.
     */
    public CycleSummary deleteOldest() throws IOException
    {
        if (null == pendingDeletion && !beginDeletion())
        {
            return null;
        }

        if (null != pool)
        {
            pool.offer(pendingDeletion.path(), pendingDeletion.summary().sha256().hex(), pendingDeletion.summary().bytesLength());
        }

        Files.deleteIfExists(pendingDeletion.path());
        Files.deleteIfExists(CycleName.summary(pendingDeletion.path()));
        Files.deleteIfExists(CycleName.clients(pendingDeletion.path()));
        disk.fsyncDirectory(pendingDeletion.path().getParent());
        final CycleSummary summary = pendingDeletion.summary();
        sizes.forget(pendingDeletion);
        reserve.onFileDeleted();
        pendingDeletion = null;

        return summary;
    }

    /** Persists the file ages. Must be called before the journal is closed. */
    public void stop()
    {
        if (null != ages)
        {
            ages.write();
        }
    }

    /**
     * Starts deleting the oldest file if it is due. The order is: fsync the new first sequence to the retention marker, remove
     * the file from the catalog that readers use, delete the file, delete its summary. After a crash, files before the marker may
     * remain, but no file is missing without the marker accounting for it. A summary without its file is harmless.
     */
    private boolean beginDeletion() throws IOException
    {
        final List<Cycle> cycles = catalog.all();
        if (cycles.size() > 1 && (0 != bytesMax || null != ages))
        {
            reserve.renew();
        }

        final long tooOldUpTo = null == ages || cycles.size() < 2 ? 0 : ages.tooOldUpTo(cycles);
        final long dueBytes = dueBytes(cycles, tooOldUpTo);
        if (null != ages)
        {
            rolls.update(cycles, tooOldUpTo, dueBytes > 0);
        }

        final Cycle oldest = cycles.get(0);
        if (0 == dueBytes || !CycleName.isBefore(oldest.cycle(), catalog.clientsCycle()) ||
            isRetainedByHolder(oldest.summary().lastSequence(), dueBytes))
        {
            return false;
        }

        write(new RetentionMarker(cycles.get(1).firstSequence(), journalId));
        catalog.removeFirst();
        pendingDeletion = oldest;

        return true;
    }

    private void write(final RetentionMarker marker) throws IOException
    {
        try
        {
            marker.write(paths, disk);
        }
        catch (final IOException ex)
        {
            if (disk.usableBytes(paths.directory()) >= RetentionReserve.BYTES || !reserve.release())
            {
                throw ex;
            }

            marker.write(paths, disk);
        }
    }

    private boolean isRetainedByHolder(final long sequence, final long dueBytes)
    {
        return holders.stream().anyMatch((holder) -> holder.isHolding(sequence, dueBytes));
    }

    /** Returns the size of the oldest files that must be deleted for the rest to be within the size and age limits. */
    private long dueBytes(final List<Cycle> cycles, final long tooOldUpTo)
    {
        if (0 == bytesMax && 0 == tooOldUpTo)
        {
            dueSequence = 0;

            return 0;
        }

        long remainingBytes = 0;
        for (int i = 0; i < cycles.size(); i++)
        {
            remainingBytes += sizes.of(cycles, i);
        }

        long due = 0;
        long sequence = 0;
        for (int i = 0; i + 1 < cycles.size() && null != cycles.get(i).summary() && null != cycles.get(i + 1).summary(); i++)
        {
            final long last = cycles.get(i).summary().lastSequence();
            if (last > tooOldUpTo && (0 == bytesMax || remainingBytes <= bytesMax))
            {
                break;
            }

            sequence = last;
            due += sizes.of(cycles, i);
            remainingBytes -= sizes.of(cycles, i);
        }

        dueSequence = sequence;

        return due;
    }
}
