package io.belay.journal.chronicle;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

import io.belay.journal.chronicle.internal.FileOrigin;
import io.belay.journal.chronicle.internal.FilePool;
import io.belay.journal.disk.BackgroundThread;
import io.belay.journal.disk.Disk;
import io.belay.journal.disk.HousekeepingThrottle;
import io.belay.journal.disk.IoRetry;
import io.belay.journal.disk.WriteThroughFile;
import io.belay.journal.disk.internal.DirectIo;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;
import org.agrona.concurrent.EpochClock;

/**
 * Creates and preallocates the next cycle file ahead of time, so that a full disk is detected before an append needs the space.
 * {@link #doWork(int)} and {@link #catchUp} run on a background thread, {@link #take(Path)} on the journal thread.
 * <p>
 * At low write rates the file is slowly filled with zeros: a synchronous write into initialized blocks updates no metadata, and
 * takes about two thirds of the time. Under load the zeros would cost more than they save, so once the writer outruns them the
 * rest of the file is only allocated. That needs direct I/O and {@link Disk#allocate}; otherwise the zeros are written faster.
 * A file from the {@link FilePool} takes precedence, because its blocks are already initialized.
 * <p>
 * If the file will be written with direct I/O, the zeros are written with direct I/O too, in large chunks. Otherwise they are
 * written 4 KiB at a time, because after larger writes into the page cache every small fsync writes a chunk of that larger size
 * to the device. Chronicle Queue must never touch an unwritten block: on a full disk, a write to a mapped hole kills the process.
 * <p>
 * The next file holds no acknowledged data, so no failure here is fatal, not even a failed fsync. The file is deleted, and
 * created again after a short delay.
 */
public final class CyclePreparer implements AutoCloseable
{
    private static final String FILLING = "next.filling";
    private static final String READY = "next.ready";
    private static final int PAGE = 4096;
    private static final int UNKNOWN = -1;
    private static final int FSYNC_INTERVAL_BYTES = 8 << 20;
    /** Zero-filling may lag behind the writer by this fraction of a file, so that a short burst of appends does not stop it. */
    private static final int LAG_DIVISOR = 16;

    private final Path directory;
    private final Path fillingPath;
    private final Path readyPath;
    private final int cycleBytes;
    private final long fileBytes;
    private final long reserveBytes;
    private final Disk disk;
    private final Runnable yieldCpu;
    private final ByteBuffer page = ByteBuffer.allocateDirect(PAGE);
    private ByteBuffer zeros;
    private int directBytes;
    private int zeroBytes;
    private FileChannel filling;
    private int filledBytes;
    private int fsyncedBytes;
    private boolean isAllocated;
    private final IoRetry ioRetry;
    private FilePool pool; // Null if there is no pool.
    private FileOrigin origin;
    private volatile boolean ready;

    CyclePreparer(
        final Path directory,
        final int cycleBytes,
        final int blockBytes,
        final long reserveBytes,
        final boolean isDirect,
        final EpochClock clock,
        final Disk disk)
    {
        this(directory, cycleBytes, blockBytes, reserveBytes, isDirect, clock, disk, BackgroundThread::yieldCpu);
    }

    CyclePreparer(
        final Path directory,
        final int cycleBytes,
        final int blockBytes,
        final long reserveBytes,
        final boolean isDirect,
        final EpochClock clock,
        final Disk disk,
        final Runnable yieldCpu)
    {
        this.directory = directory;
        this.fillingPath = directory.resolve(FILLING);
        this.readyPath = directory.resolve(READY);
        this.cycleBytes = cycleBytes;
        this.fileBytes = fileBytes(cycleBytes, blockBytes);
        this.reserveBytes = reserveBytes;
        directBytes = isDirect ? UNKNOWN : 0;
        this.disk = disk;
        this.yieldCpu = yieldCpu;
        ioRetry = new IoRetry(clock);
        zeros = page;
    }

    /** Sets the pool. Call this before the first file is prepared. */
    void usePool(final FilePool filePool)
    {
        pool = filePool;
    }

    /**
     * Returns the length to which Chronicle Queue would extend the file: whole mapping blocks plus a quarter of a block.
     * Chronicle Queue does not resize a file that already has this length. The range after {@code cycleBytes} stays sparse and is
     * never accessed.
     */
    static long fileBytes(final int cycleBytes, final int blockBytes)
    {
        final long blocks = ((long)cycleBytes + blockBytes - 1) / blockBytes;

        return blocks * blockBytes + blockBytes / 4;
    }

    /**
     * Writes one chunk of zeros to the next file.
     *
     * @param bytes size of the chunk; a power of two.
     * @return false if the next file is already prepared, or cannot be created at the moment.
     */
    public boolean doWork(final int bytes)
    {
        return !ready && fill(bytes, false, true);
    }

    /**
     * Allocates the rest of the next file, or writes a large chunk of zeros, if the file would otherwise not be ready in time.
     *
     * @return whether work was done.
     */
    public boolean catchUp(final HousekeepingThrottle housekeepingThrottle)
    {
        return !ready && housekeepingThrottle.isBehind(doneBytes() + cycleBytes / LAG_DIVISOR) &&
            fill(HousekeepingThrottle.LARGE_BYTES, true, true);
    }

    /** Begins the next file unless that has been done. A file from the pool is ready at once. */
    public synchronized void start()
    {
        if (null == filling)
        {
            doWork(HousekeepingThrottle.SMALL_BYTES);
        }
    }

    private synchronized int doneBytes()
    {
        return null == filling ? 0 : filledBytes;
    }

    /** Returns whether the next file is ready to be taken. */
    public boolean isReady()
    {
        return ready;
    }

    /** Returns the reason why the next file cannot be created, or null if there is no such problem. */
    public String failureReason()
    {
        final String reason = ioRetry.errorMessage();

        return null == reason ? null : "the next file cannot be created: " + reason;
    }

    /**
     * Returns the direct I/O block size of the cycle files in bytes, or 0 if they are written through the page cache. Valid once
     * the first file has been prepared.
     */
    public int directBytes()
    {
        return directBytes;
    }

    /**
     * Renames the next file to its final name. If the file is not ready, the call blocks while it is completed, so that appends
     * always go to allocated blocks.
     *
     * @param target final path of the next file.
     * @return false if no next file is available; nothing has changed in that case.
     */
    boolean take(final Path target)
    {
        final WriteThroughFile file = takeOpen(target);
        CloseHelper.quietClose(file);

        return null != file;
    }

    /** Like {@link #take(Path)}, but returns the open file, or null if no next file is available. */
    synchronized WriteThroughFile takeOpen(final Path target)
    {
        if (!prepareNow(true))
        {
            return null;
        }

        ready = false;
        WriteThroughFile file = null;
        try
        {
            file = WriteThroughFile.open(readyPath, directBytes > 0);
            file.moveTo(target);
            if (null != pool)
            {
                pool.onFileStarted(origin);
            }

            return file;
        }
        catch (final IOException ex)
        {
            CloseHelper.quietClose(file);
            abandon(ex);

            return null;
        }
    }

    /** Completes the next file, skipping the zeros where possible if it is urgent. Returns false if that fails. */
    synchronized boolean prepareNow(final boolean isUrgent)
    {
        while (!ready)
        {
            if (!fill(FSYNC_INTERVAL_BYTES, isUrgent, false))
            {
                return false;
            }
        }

        return true;
    }

    /** Only background work yields. On a busy machine each yield costs a time slice, which adds up to seconds for a file. */
    private synchronized boolean fill(final int bytes, final boolean isUrgent, final boolean isBackground)
    {
        if (ready || ioRetry.isBackingOff())
        {
            return false;
        }

        try
        {
            if ((null == filling || isUrgent) && takeFromPool(isUrgent))
            {
                return true;
            }

            if (null == filling)
            {
                begin();
                // Allocating before any zeros keeps the file contiguous. With few extents ext4 stores them in the inode, and a
                // synchronous write into an uninitialized block has one metadata block less to write.
                isAllocated = directBytes > 0 && (isUrgent || bytes < zeroBytes) && disk.allocate(fillingPath, zeroBytes);
            }

            if (isUrgent && isAllocated)
            {
                zeroBytes = filledBytes;
            }

            final int end = Math.min(zeroBytes, filledBytes + bytes);
            while (filledBytes < end)
            {
                zeros.clear().limit(Math.min(zeros.capacity(), end - filledBytes));
                final int length = zeros.remaining();
                disk.write(fillingPath, filling, zeros, filledBytes);
                filledBytes += length;
                if (isBackground)
                {
                    yieldCpu.run();
                }
            }

            if (zeroBytes == filledBytes || filledBytes - fsyncedBytes >= FSYNC_INTERVAL_BYTES)
            {
                disk.fsyncFile(fillingPath, filling);
                fsyncedBytes = filledBytes;
            }

            if (zeroBytes == filledBytes)
            {
                finish();
            }

            return true;
        }
        catch (final IOException ex)
        {
            abandon(ex);

            return false;
        }
        catch (final UncheckedIOException ex)
        {
            abandon(ex.getCause());

            return false;
        }
    }

    private boolean takeFromPool(final boolean isUrgent) throws IOException
    {
        final FileOrigin taken = null == pool ? null : pool.moveTo(readyPath, isUrgent);
        if (null != taken)
        {
            close();
            Files.deleteIfExists(fillingPath);
            becomeReady(taken);
        }

        return null != taken;
    }

    private void begin() throws IOException
    {
        filledBytes = 0;
        Files.deleteIfExists(fillingPath);
        Files.deleteIfExists(readyPath);
        final long usable = disk.usableBytes(directory);
        if (usable - cycleBytes < reserveBytes)
        {
            throw new IOException("the file needs " + cycleBytes + " bytes and " + reserveBytes +
                " are kept in reserve, but only " + usable + " are free");
        }

        filling = FileChannel.open(fillingPath, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        fsyncedBytes = 0;
        disk.write(fillingPath, filling, ByteBuffer.allocate(1), fileBytes);
        filling.truncate(fileBytes);
        if (UNKNOWN == directBytes)
        {
            directBytes = disk.directBytes(fillingPath);
            zeros = directBytes > 0 ? WriteThroughFile.alignedBuffer(HousekeepingThrottle.LARGE_BYTES, directBytes) : page;
        }

        zeroBytes = cycleBytes;
        if (directBytes > 0)
        {
            zeroBytes = BitUtil.align(cycleBytes, directBytes); // Direct I/O writes the last block in full too.
            filling.close();
            filling = FileChannel.open(fillingPath, StandardOpenOption.WRITE, DirectIo.OPTION);
        }
    }

    private void finish() throws IOException
    {
        filling.close();
        filling = null;
        Files.move(fillingPath, readyPath, StandardCopyOption.ATOMIC_MOVE);
        becomeReady(filledBytes < cycleBytes ? FileOrigin.ALLOCATED : FileOrigin.ZERO_FILLED);
    }

    private void becomeReady(final FileOrigin fileOrigin) throws IOException
    {
        disk.fsyncDirectory(directory);
        origin = fileOrigin;
        ioRetry.onSuccess();
        ready = true;
    }

    /** Deletes the incomplete file after a failure, so that other writers can use the space. */
    private void abandon(final IOException cause)
    {
        ioRetry.onFailure(cause, filledBytes);
        close();
        try
        {
            Files.deleteIfExists(fillingPath);
            Files.deleteIfExists(readyPath);
        }
        catch (final IOException ignore)
        {
            // The next attempt starts by deleting these files.
        }
    }

    @Override
    public synchronized void close()
    {
        CloseHelper.quietClose(filling); // Safe to ignore errors: a completed file has already been fsynced.
        filling = null;
    }
}
