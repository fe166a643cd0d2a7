package io.belay.fanout;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.io.IOException;
import java.lang.invoke.VarHandle;
import java.nio.MappedByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.belay.support.lock.LifeLocks;
import io.belay.transport.SharedFile;
import io.belay.wire.MarketId;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Publishes a reader's status to other processes through a memory-mapped {@link ReaderFile}. A named reader's file remains after
 * the reader exits, and records its last positions. An anonymous reader's file is deleted on close, or by the next reader after a
 * crash. Used only on the reader's thread.
 */
final class ReaderRow implements AutoCloseable
{
    /** The number of named readers above which the files of dead ones are deleted. It exceeds a server's limit of readers. */
    static final int NAMES_MAX = 2 * ReadServer.SESSIONS_MAX;
    private static final long RATE_NS = 1_000_000_000L;
    /** How long to wait for the lock, which an observer holds briefly while it checks whether the reader is alive. */
    private static final long LOOK_NS_MAX = 20_000_000;
    private static final int HLC_COUNTER_BITS = 16;
    private static final String ELSEWHERE = "reads at another server";

    private final Path file;
    private final LifeLocks.Held lock;
    private final UnsafeBuffer buffer;
    private final String name;
    private long rateNs = System.nanoTime();
    private long frameCount;

    private ReaderRow(final Path file, final LifeLocks.Held lock, final UnsafeBuffer buffer, final String name)
    {
        this.file = file;
        this.lock = lock;
        this.buffer = buffer;
        this.name = name;
    }

    /**
     * Creates the status file for a reader, and acquires its lock.
     *
     * @param directory   the media driver's directory.
     * @param name        the reader's name; empty for an anonymous reader.
     * @param nodeId      the id of the node being read.
     * @param marketCount the number of markets being read.
     * @return the writer, whose file is invisible until it is {@linkplain #publish published}.
     * @throws ReaderException if a running reader has the same name.
     */
    static ReaderRow take(final Path directory, final String name, final int nodeId, final int marketCount)
    {
        final Path file = directory.resolve(ReaderFile.nameOf(name));
        final int length = ReaderFile.length(marketCount);
        LifeLocks.Held lock = null;
        UnsafeBuffer buffer;
        try
        {
            cleanWhatMayBe(directory);
            lock = ReaderFile.LOCKS.tryHold(lockOf(file), LOOK_NS_MAX);
            if (null == lock)
            {
                throw new ReaderException(ReaderException.Code.REFUSED, "a reader named '" + name + "' is already running on " +
                    "this machine: stop it, or choose another name");
            }

            buffer = new UnsafeBuffer(SharedFile.make(unfinished(file), length));
        }
        catch (final IOException ex)
        {
            buffer = new UnsafeBuffer(new byte[length]); // Reading matters more than being monitored.
            warnUnseen(name, file, ex);
        }

        buffer.putInt(ReaderFile.MARKETS_OFFSET, marketCount, LITTLE_ENDIAN);
        buffer.putLong(ReaderFile.PID_OFFSET, ProcessHandle.current().pid(), LITTLE_ENDIAN);
        buffer.putLong(ReaderFile.NODE_OFFSET, nodeId, LITTLE_ENDIAN);
        buffer.putLong(ReaderFile.START_OFFSET, System.nanoTime(), LITTLE_ENDIAN);
        buffer.putByte(ReaderFile.READS_BATCHES_OFFSET, (byte)1);
        ReaderFile.putText(buffer, ReaderFile.NAME_OFFSET, ReaderFile.ERROR_OFFSET, name);

        return new ReaderRow(file, lock, buffer, name);
    }

    private static void warnUnseen(final String name, final Path file, final IOException cause)
    {
        // A missing file means that the driver's directory is gone.
        if (!name.isEmpty() && !(cause instanceof NoSuchFileException))
        {
            System.getLogger(ReaderRow.class.getName()).log(System.Logger.Level.WARNING, "reader '" + name +
                "' cannot publish its position in " + file + ": " + cause + ". It is not monitored, and the node keeps no " +
                "files for it. Check the free space and the permissions there");
        }
    }

    /**
     * Updates the status file of a reader that has moved to another server. Does nothing if the reader was never on this machine.
     *
     * @param directory the media driver's directory.
     * @param name      the reader's name.
     * @param places    the reader's last handled frame in each market.
     */
    static void showElsewhere(final Path directory, final String name, final Map<String, ReadPosition> places)
    {
        try
        {
            final List<SeenReader> gone = SeenReader.in(directory).stream().filter((reader) -> !reader.isUnreadable())
                .filter((reader) -> !name.isEmpty() && name.equals(reader.name()) && !reader.isAlive()).toList();
            if (!gone.isEmpty())
            {
                showElsewhere(take(directory, name, (int)gone.get(0).nodeId(), places.size()), places);
            }
        }
        catch (final IOException | ReaderException ignore)
        {
            // The driver is gone, or the reader has returned.
        }
    }

    private static void showElsewhere(final ReaderRow row, final Map<String, ReadPosition> places)
    {
        try (row)
        {
            int index = 0;
            long lastMs = 0;
            for (final Map.Entry<String, ReadPosition> market : places.entrySet())
            {
                final ReadPosition place = market.getValue();
                row.market(index++, MarketId.of(market.getKey()), place.position(), place.txid());
                lastMs = Math.max(lastMs, place.hlc() >>> HLC_COUNTER_BITS);
            }

            row.error(ELSEWHERE);
            row.beat(System.nanoTime(), false, lastMs);
            row.publish();
        }
    }

    private static Path lockOf(final Path file)
    {
        return file.resolveSibling(ReaderFile.lockOf(file.getFileName().toString()));
    }

    private static Path unfinished(final Path file)
    {
        return file.resolveSibling(file.getFileName() + ".new");
    }

    private static void cleanWhatMayBe(final Path directory)
    {
        try
        {
            clean(directory);
        }
        catch (final IOException ignore)
        {
            // The files of another user may not be deletable.
        }
    }

    /** Deletes the files of dead anonymous readers, and those of the longest-dead named readers if there are too many. */
    private static void clean(final Path directory) throws IOException
    {
        final List<Path> named = new ArrayList<>();
        for (final Path file : SeenReader.files(directory))
        {
            if (ReaderFile.isNameless(file.getFileName().toString()))
            {
                removeDead(file, 0);
            }
            else
            {
                named.add(file);
            }
        }

        if (named.size() > NAMES_MAX)
        {
            final Map<Path, Long> silentNs = new HashMap<>();
            named.forEach((file) -> silentNs.put(file, SeenReader.silentNs(file)));
            named.sort(Comparator.comparing(silentNs::get).reversed());
            int surplus = named.size() - NAMES_MAX;
            for (int i = 0; i < named.size() && surplus > 0; i++)
            {
                surplus -= removeDead(named.get(i), 0) ? 1 : 0;
            }
        }
    }

    /** Deletes a named reader's file. Returns false, and deletes nothing, if the reader is running. */
    static boolean forget(final Path directory, final String name) throws IOException
    {
        return removeDead(directory.resolve(ReaderFile.nameOf(name)), LOOK_NS_MAX);
    }

    private static boolean removeDead(final Path file, final long patienceNs) throws IOException
    {
        try (LifeLocks.Held lock = ReaderFile.LOCKS.tryHold(lockOf(file), patienceNs))
        {
            if (null != lock)
            {
                remove(file);
            }

            return null != lock;
        }
    }

    private static void remove(final Path file) throws IOException
    {
        Files.deleteIfExists(file);
        Files.deleteIfExists(unfinished(file));
        Files.deleteIfExists(lockOf(file));
    }

    /** Makes the file visible, atomically replacing any earlier file for the same name. */
    void publish()
    {
        buffer.putIntRelease(0, ReaderFile.VERSION);
        try
        {
            if (null != buffer.byteBuffer())
            {
                Files.move(unfinished(file), file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            }
        }
        catch (final IOException ex)
        {
            warnUnseen(name, file, ex);
        }
    }

    /** Writes the last delivered frame of a market. */
    void market(final int index, final long marketId, final long position, final long txid)
    {
        putMarket(index, marketId, position, txid);
        putMarket(buffer.getInt(ReaderFile.MARKETS_OFFSET, LITTLE_ENDIAN) + index, marketId, position, txid);
    }

    private void putMarket(final int slot, final long marketId, final long position, final long txid)
    {
        final int offset = ReaderFile.HEADER_LENGTH + slot * ReaderFile.MARKET_LENGTH;
        VarHandle.storeStoreFence();
        buffer.putLong(offset, marketId, LITTLE_ENDIAN);
        buffer.putLong(offset + Long.BYTES, position, LITTLE_ENDIAN);
        buffer.putLong(offset + 2 * Long.BYTES, txid, LITTLE_ENDIAN);
        buffer.putLong(offset + 3 * Long.BYTES, ReaderFile.check(marketId, position, txid), LITTLE_ENDIAN);
    }

    /**
     * Writes a heartbeat.
     *
     * @param nowNs       the monotonic time, which all processes of a machine share.
     * @param isAtHead    whether the reader has received every committed frame.
     * @param lastFrameMs the timestamp of the reader's last frame in milliseconds since the Unix epoch; 0 if there is none.
     */
    void beat(final long nowNs, final boolean isAtHead, final long lastFrameMs)
    {
        buffer.putLong(ReaderFile.LAST_FRAME_OFFSET, lastFrameMs, LITTLE_ENDIAN);
        if (isAtHead)
        {
            buffer.putLong(ReaderFile.HEAD_OFFSET, nowNs, LITTLE_ENDIAN);
        }

        if (nowNs - rateNs >= RATE_NS)
        {
            buffer.putLong(ReaderFile.RATE_OFFSET, Math.round((double)frameCount * RATE_NS / (nowNs - rateNs)), LITTLE_ENDIAN);
            rateNs = nowNs;
            frameCount = 0;
        }

        buffer.putLongRelease(ReaderFile.BEAT_OFFSET, nowNs);
    }

    void count(final int frames)
    {
        frameCount += frames;
    }

    void reconnects(final long count)
    {
        buffer.putLong(ReaderFile.RECONNECTS_OFFSET, count, LITTLE_ENDIAN);
    }

    void error(final String text)
    {
        ReaderFile.putText(buffer, ReaderFile.ERROR_OFFSET, ReaderFile.HEADER_LENGTH, text);
    }

    @Override
    public void close()
    {
        if (buffer.byteBuffer() instanceof MappedByteBuffer mapping)
        {
            buffer.wrap(new byte[buffer.capacity()]);
            IoUtil.unmap(mapping);
        }

        try
        {
            if (name.isEmpty())
            {
                remove(file);
            }
        }
        catch (final IOException ignore)
        {
            // The next reader deletes the file.
        }

        CloseHelper.quietClose(lock);
    }
}
