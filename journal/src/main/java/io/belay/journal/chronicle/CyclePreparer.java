package io.belay.journal.chronicle;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

import com.sun.nio.file.ExtendedOpenOption;
import io.belay.journal.disk.BackgroundThread;
import io.belay.journal.disk.Disk;
import io.belay.journal.disk.Pace;
import io.belay.journal.disk.Refusal;
import io.belay.journal.disk.ThroughFile;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;
import org.agrona.concurrent.EpochClock;

/**
 * Creates the next cycle file ahead of time and reserves its blocks, so that a full disk is detected before an append needs them.
 * {@link #doWork(int)} and {@link #catchUp} run on a background thread, {@link #take(Path)} on the journal's.
 * <p>
 * At low write rates the file is slowly filled with zeros: a synchronous write into initialized blocks updates no metadata, and
 * takes about two thirds of the time. Under load the zeros would cost more than they save, so once the writer outruns them the
 * rest of the file is only allocated. That needs direct I/O and {@link Disk#allocate}; otherwise the zeros are written faster.
 * <p>
 * Where the file is to be written past the page cache, the zeros go past it too, in large pieces. Else they are written in
 * pieces of 4 KiB: after larger writes into the page cache each small sync writes as much as one such piece to the
 * device. A journal never lets the queue touch a block that was not written, since on a full disk a write to a mapped
 * hole kills the process.
 * <p>
 * Nothing was promised of a file that no entry is in: whatever fails here, a force too, the file is given up and made anew
 * a moment later.
 */
public final class CyclePreparer implements AutoCloseable
{
    private static final String FILLING = "next.filling";
    private static final String READY = "next.ready";
    private static final int PAGE = 4096;
    private static final int UNKNOWN = -1;
    private static final int FORCE_BYTES = 8 << 20;
    /** The zeros may lag by this fraction of a file, so that a short burst does not end them. */
    private static final int LAG_DIVISOR = 16;

    private final Path directory;
    private final Path fillingPath;
    private final Path readyPath;
    private final int cycleBytes;
    private final long fileBytes;
    private final long reserveBytes;
    private final Disk disk;
    private final ByteBuffer page = ByteBuffer.allocateDirect(PAGE);
    private ByteBuffer zeros;
    private int directBytes;
    private int zeroBytes;
    private FileChannel filling;
    private int filledBytes;
    private int forcedBytes;
    private boolean isAllocated;
    private final Refusal refusal;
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
        this.directory = directory;
        this.fillingPath = directory.resolve(FILLING);
        this.readyPath = directory.resolve(READY);
        this.cycleBytes = cycleBytes;
        this.fileBytes = fileBytes(cycleBytes, blockBytes);
        this.reserveBytes = reserveBytes;
        directBytes = isDirect ? UNKNOWN : 0;
        this.disk = disk;
        refusal = new Refusal(clock);
        zeros = page;
    }

    /**
     * The queue lengthens a file to whole blocks and a quarter; a file that has that length already is left alone. What
     * lies behind the cycle's own bytes stays a hole that nobody touches.
     */
    private static long fileBytes(final int cycleBytes, final int blockBytes)
    {
        final long blocks = ((long)cycleBytes + blockBytes - 1) / blockBytes;

        return blocks * blockBytes + blockBytes / 4;
    }

    /**
     * Writes a piece of the next file.
     *
     * @param bytes of the piece: a power of two.
     * @return false when the next file is ready, or cannot be made now.
     */
    public boolean doWork(final int bytes)
    {
        return !ready && fill(bytes, false);
    }

    /**
     * Allocates the rest of the next file, or writes a large piece of it, if it would otherwise be late.
     *
     * @return whether work was done.
     */
    public boolean catchUp(final Pace pace)
    {
        return !ready && pace.isBehind(doneBytes() + cycleBytes / LAG_DIVISOR) && fill(Pace.LARGE_BYTES, true);
    }

    private synchronized int doneBytes()
    {
        return null == filling ? 0 : filledBytes;
    }

    /** Whether the next file is ready to be taken. */
    public boolean isReady()
    {
        return ready;
    }

    /** Why the next file cannot be made, or null. */
    public String refusal()
    {
        final String words = refusal.words();

        return null == words ? null : "the next file cannot be made: " + words;
    }

    /** In which blocks the present and the next file are written past the page cache, once there is one; 0 for not. */
    public int directBytes()
    {
        return directBytes;
    }

    /**
     * Gives the next file its name. When it is not ready the rest of it is prepared now: the caller waits, but what it
     * appends lies on blocks that exist.
     *
     * @param target name of the next file.
     * @return false when there is none now; nothing was changed then.
     */
    boolean take(final Path target)
    {
        final ThroughFile file = takeOpen(target);
        CloseHelper.quietClose(file);

        return null != file;
    }

    /** The same, and leaves it open; null when there is none now. */
    synchronized ThroughFile takeOpen(final Path target)
    {
        if (!prepareNow(true))
        {
            return null;
        }

        ready = false;
        ThroughFile file = null;
        try
        {
            file = ThroughFile.open(readyPath, directBytes > 0);
            file.moveTo(target);

            return file;
        }
        catch (final IOException ex)
        {
            CloseHelper.quietClose(file);
            abandon(ex);

            return null;
        }
    }

    /** Completes the next file, without zeros if it is urgent. Returns false if that is not possible now. */
    synchronized boolean prepareNow(final boolean isUrgent)
    {
        while (!ready)
        {
            if (!fill(FORCE_BYTES, isUrgent))
            {
                return false;
            }
        }

        return true;
    }

    private synchronized boolean fill(final int bytes, final boolean isUrgent)
    {
        if (ready || refusal.isFresh())
        {
            return false;
        }

        try
        {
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
                BackgroundThread.giveWay();
            }

            if (zeroBytes == filledBytes || filledBytes - forcedBytes >= FORCE_BYTES)
            {
                disk.forceFile(fillingPath, filling);
                forcedBytes = filledBytes;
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
    }

    private void begin() throws IOException
    {
        filledBytes = 0;
        Files.deleteIfExists(fillingPath);
        Files.deleteIfExists(readyPath);
        final long usable = disk.usableBytes(directory);
        if (usable - cycleBytes < reserveBytes)
        {
            throw new IOException("it needs " + cycleBytes + " bytes and " + reserveBytes +
                " are kept in reserve, but only " + usable + " are free");
        }

        filling = FileChannel.open(fillingPath, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        forcedBytes = 0;
        disk.write(fillingPath, filling, ByteBuffer.allocate(1), fileBytes);
        filling.truncate(fileBytes);
        if (UNKNOWN == directBytes)
        {
            directBytes = disk.directBytes(fillingPath);
            zeros = directBytes > 0 ? ThroughFile.alignedBuffer(Pace.LARGE_BYTES, directBytes) : page;
        }

        zeroBytes = cycleBytes;
        if (directBytes > 0)
        {
            zeroBytes = BitUtil.align(cycleBytes, directBytes); // Its last block is written as a whole, too.
            filling.close();
            filling = FileChannel.open(fillingPath, StandardOpenOption.WRITE, ExtendedOpenOption.DIRECT);
        }
    }

    private void finish() throws IOException
    {
        filling.close();
        filling = null;
        Files.move(fillingPath, readyPath, StandardCopyOption.ATOMIC_MOVE);
        disk.forceDirectory(directory);
        refusal.end();
        ready = true;
    }

    /** Gives the room back, for what others have to write. */
    private void abandon(final IOException cause)
    {
        refusal.begin(cause, filledBytes);
        close();
        try
        {
            Files.deleteIfExists(fillingPath);
            Files.deleteIfExists(readyPath);
        }
        catch (final IOException ignore)
        {
            // The next attempt begins with that.
        }
    }

    @Override
    public synchronized void close()
    {
        CloseHelper.quietClose(filling); // What counts was forced.
        filling = null;
    }
}
