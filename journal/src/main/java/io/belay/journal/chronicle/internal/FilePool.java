package io.belay.journal.chronicle.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;

import io.belay.journal.disk.Disk;
import org.agrona.concurrent.NanoClock;

/**
 * Decides how many {@linkplain RetiredFile retired} and {@linkplain ZeroedFiles zero-filled} files the journal keeps for a
 * writer that is too fast for zeros to be written just ahead of it. The pool is an optimization, so it answers every error by
 * deleting files. It supplies nothing until it is {@linkplain #enable enabled}.
 * <p>
 * Thread-safe. The synchronized methods may block on disk I/O.
 */
public final class FilePool
{
    public static final int FILES_MAX = 1024;

    /** The time that housekeeping takes to zero-fill one byte of the next file during appends: about 6 MB/s. */
    private static final long ZERO_FILL_NS_PER_BYTE = 160;
    private static final long RETIRED_WAIT_NS_MIN = TimeUnit.MINUTES.toNanos(1);
    /** A process that ends within this time fills no pool unless it has needed one. */
    private static final long FILL_DELAY_NS = TimeUnit.MINUTES.toNanos(5);
    private static final long TRIM_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long FREE_BYTES_MIN = 4L << 30;
    /** Twice the share of free space below which the alert for a full disk fires. */
    private static final int FREE_SHARE_DIVISOR = 5;
    /** Snapshots are refused unless four files are free. */
    private static final int FREE_FILES_MIN = 6;

    private volatile Limits limits;
    private final IntSupplier cycleCount;
    private final NanoClock clock;
    private final PoolDirectory directory;
    private final RetiredFile retired;
    private final ZeroedFiles zeroed;
    private final IdleDetector idle;
    private final long zeroFillNs;
    private final long freeBytesMin;
    /** The digests of the sealed files that may be reused. A repair that changes a file changes its digest. */
    private final Set<String> reusable = new HashSet<>();
    private final Map<FileOrigin, AtomicLong> startedCounts = new EnumMap<>(FileOrigin.class);
    private BooleanSupplier reuseGuard = () -> true;
    private int filesMax;
    private long trimNs;
    /** A clock for the retired files that stops while the process is suspended, because the writer cannot take them then. */
    private long runningNs;
    private volatile long fillFromNs;
    private volatile long fileStartNs;
    private volatile boolean isWriterFast;
    private volatile int zeroedCount;

    /**
     * The journal's settings that concern the pool.
     *
     * @param fileBytes the length of a file, including its sparse end.
     */
    public record Limits(
        int cycleBytes, long fileBytes, int entryBytesMax, long reserveBytes, long retentionBytes, long retentionAgeMs)
    {
    }

    /** Creates the pool in the queue directory of a journal that has {@code cycleCount} files. */
    public FilePool(final Path queue, final Limits limits, final IntSupplier cycleCount, final NanoClock clock, final Disk disk)
    {
        this.limits = limits;
        this.cycleCount = cycleCount;
        this.clock = clock;
        directory = new PoolDirectory(queue, disk, limits.cycleBytes(), limits.fileBytes());
        retired = new RetiredFile(directory);
        zeroed = new ZeroedFiles(directory);
        idle = new IdleDetector(() -> disk.deviceWrittenBytes(directory.path));
        zeroFillNs = ZERO_FILL_NS_PER_BYTE * limits.cycleBytes();
        freeBytesMin = Math.max(FREE_BYTES_MIN, directory.path.toFile().getTotalSpace() / FREE_SHARE_DIVISOR);
        trimNs = clock.nanoTime();
        fillFromNs = trimNs + FILL_DELAY_NS;
        fileStartNs = trimNs - zeroFillNs;
        for (final FileOrigin origin : FileOrigin.values())
        {
            startedCounts.put(origin, new AtomicLong());
        }
    }

    /** Keeps the usable files of an earlier process and deletes the others. Call this before recovery, which needs space. */
    public synchronized void recover() throws IOException
    {
        zeroed.load();
        trim();
        try (DirectoryStream<Path> paths = Files.newDirectoryStream(directory.path))
        {
            for (final Path path : paths)
            {
                if (isPoolFile(path) && !zeroed.contains(path))
                {
                    Files.deleteIfExists(path);
                }
            }
        }
    }

    /** Returns whether the pool is responsible for a file in the queue directory. */
    public static boolean isPoolFile(final Path path)
    {
        final String name = String.valueOf(path.getFileName());

        return name.startsWith(ZeroedFiles.PREFIX) || name.endsWith(RetiredFile.SUFFIX);
    }

    /** Sets the maximum number of zero-filled files; 0 also stops reuse. It must be 0 in the write mode QUEUE. */
    public synchronized void enable(final int countMax)
    {
        filesMax = countMax > 0 && directory.disk.overwritesInPlace(directory.path) ? countMax : 0;
        trimZeroedTo(filesMax);
    }

    /** Applies new retention limits. */
    public synchronized void limit(final long retentionBytes, final long retentionAgeMs)
    {
        final Limits old = limits;
        limits = new Limits(
            old.cycleBytes(), old.fileBytes(), old.entryBytesMax(), old.reserveBytes(), retentionBytes, retentionAgeMs);
        if (!isReusing())
        {
            retired.delete();
        }
    }

    /** Sets a further condition for reuse. It is evaluated on the housekeeping thread whenever a file is retired. */
    public synchronized void guardReuse(final BooleanSupplier guard)
    {
        reuseGuard = guard;
    }

    /** Returns whether retired files are reused. An age limit rules that out, because it promises when frames are gone. */
    public synchronized boolean isReusing()
    {
        return filesMax > 0 && 0 != limits.retentionBytes() && 0 == limits.retentionAgeMs();
    }

    /** Records that a sealed file has no payload that resembles a record. */
    public synchronized void allowReuse(final String digest, final long validBytes)
    {
        // The rest of a shorter file would have to be filled with zeros.
        if (validBytes >= limits.cycleBytes() - limits.entryBytesMax())
        {
            reusable.add(digest);
        }
    }

    /** Takes a file that retention is about to delete, if it can be reused. */
    public synchronized void offer(final Path file, final String digest, final long validBytes)
    {
        final boolean isReusable = reusable.remove(digest) && 0 == limits.retentionAgeMs() &&
            directory.path.equals(file.getParent());
        if (isReusable && !reuseGuard.getAsBoolean())
        {
            retired.delete();
        }
        else if (isReusable && filesMax > 0 && !retired.isPresent() && spareBytes() >= 0)
        {
            retired.take(file, validBytes, runningNs + Math.max(RETIRED_WAIT_NS_MIN, zeroFillNs));
        }
    }

    /**
     * Renames a file of the pool, without an fsync of the directory.
     *
     * @param isUrgent whether there is no time to fill a new file with zeros.
     * @return the file's origin, or null if the caller must create a file.
     */
    public synchronized FileOrigin moveTo(final Path target, final boolean isUrgent) throws IOException
    {
        trim();
        if (retired.moveTo(target))
        {
            return FileOrigin.REUSED;
        }

        final boolean isMoved = filesMax > 0 && (isUrgent || isWriterFast) && zeroed.moveTo(target);
        zeroedCount = zeroed.count();

        return isMoved ? FileOrigin.POOL : null;
    }

    public synchronized boolean hasRetiredFile()
    {
        return retired.isPresent();
    }

    /** Records a roll. Called on the writer thread. */
    public void onFileStarted(final FileOrigin origin)
    {
        final long nowNs = clock.nanoTime();
        startedCounts.get(origin).incrementAndGet();
        isWriterFast = FileOrigin.ZERO_FILLED != origin && nowNs - fileStartNs < zeroFillNs;
        fileStartNs = nowNs;
        if (FileOrigin.ALLOCATED == origin || FileOrigin.POOL == origin)
        {
            fillFromNs = nowNs;
        }
    }

    /** Writes one chunk of zeros if a file is missing and the disk is idle. Returns whether it did. */
    public synchronized boolean fill(final long durableSequence)
    {
        if (zeroed.count() >= Math.min(filesMax, filesWithinSizeLimit()) || clock.nanoTime() - fillFromNs < 0)
        {
            idle.reset();

            return false;
        }

        if (!idle.poll(durableSequence))
        {
            return false;
        }

        // The margin keeps the new file from being trimmed at once.
        if (spareBytes() - 2L * limits.cycleBytes() < freeBytesMin)
        {
            fillFromNs = clock.nanoTime() + FILL_DELAY_NS;

            return false;
        }

        try
        {
            idle.onOwnWrite(zeroed.fill());
            zeroedCount = zeroed.count();
        }
        catch (final IOException | UncheckedIOException ex)
        {
            if (Thread.currentThread().isInterrupted())
            {
                trimZeroedTo(zeroed.count()); // The node is stopping.
            }
            else
            {
                release();
            }
        }

        return true;
    }

    /** Deletes the files that have waited too long or whose space is needed. Cheap enough for every duty cycle. */
    public synchronized void trimIfDue()
    {
        if (clock.nanoTime() - trimNs >= TRIM_INTERVAL_NS)
        {
            trim();
        }
    }

    private void trim()
    {
        final long nowNs = clock.nanoTime();
        runningNs += Math.min(nowNs - trimNs, 2 * TRIM_INTERVAL_NS);
        trimNs = nowNs;
        retired.deleteIfExpired(runningNs);
        if (retired.isPresent() && spareBytes() < 0)
        {
            retired.delete();
        }

        if (!zeroed.isEmpty())
        {
            final boolean isSpaceShort = spareBytes() < freeBytesMin;
            trimZeroedTo(isSpaceShort ? 0 : filesWithinSizeLimit());
            if (isSpaceShort)
            {
                fillFromNs = trimNs + FILL_DELAY_NS;
            }
        }
    }

    /** Deletes all files after a failed write, whose cause may be a quota that the free space does not show. */
    public synchronized void release()
    {
        retired.delete();
        trimZeroedTo(0);
        fillFromNs = clock.nanoTime() + FILL_DELAY_NS;
    }

    /** Deletes the files that the next process cannot use. */
    public synchronized void stop()
    {
        retired.delete();
        trimZeroedTo(zeroed.count());
    }

    /** Returns how many files of an origin the writer has started. */
    public long startedCount(final FileOrigin origin)
    {
        return startedCounts.get(origin).get();
    }

    /** Returns the number of complete zero-filled files. */
    public int zeroedCount()
    {
        return zeroedCount;
    }

    private void trimZeroedTo(final int countMax)
    {
        zeroed.trimTo(countMax);
        zeroedCount = zeroed.count();
    }

    private int filesWithinSizeLimit()
    {
        final long unused = limits.retentionBytes() / limits.cycleBytes() - cycleCount.getAsInt();

        return 0 == limits.retentionBytes() ? FILES_MAX : (int)Math.max(0, Math.min(FILES_MAX, unused));
    }

    /** Returns the free space beyond what the journal and the snapshots need in order to work; negative if there is none. */
    private long spareBytes()
    {
        return directory.usableBytes() - limits.reserveBytes() - (long)FREE_FILES_MIN * limits.cycleBytes();
    }
}
