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
 * Shows a reader to whoever looks, by stores in shared memory. With a name it stays when the reader has gone, and says how far
 * that one came; without one it goes with the reader, or is removed by the next one. Of the reader's thread.
 */
final class ReaderRow implements AutoCloseable
{
    /** More than a server has readers. */
    static final int NAMES_MAX = 2 * ReadServer.SESSIONS_MAX;
    private static final long RATE_NS = 1_000_000_000L;
    /** Who looks whether a reader lives holds its lock for a moment. */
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
     * Takes the row of a name, or a new one.
     *
     * @param directory   of the media driver.
     * @param name        of the reader, empty for none.
     * @param nodeId      of the node that it reads.
     * @param marketCount of the markets that it reads.
     * @return the row, which nobody sees before it is {@link #publish published}.
     * @throws ReaderException when a living reader has the name.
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
                throw new ReaderException(ReaderException.Code.REFUSED, "another reader on this machine is '" + name +
                    "', and lives: end that one, or take another name");
            }

            buffer = new UnsafeBuffer(SharedFile.make(unfinished(file), length));
        }
        catch (final IOException ex)
        {
            buffer = new UnsafeBuffer(new byte[length]); // To be seen is worth less than to read.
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
        if (!name.isEmpty() && !(cause instanceof NoSuchFileException)) // Otherwise the driver has removed its directory.
        {
            System.getLogger(ReaderRow.class.getName()).log(System.Logger.Level.WARNING, "reader '" + name +
                "' cannot publish its position in " + file + ": " + cause + ". It is not monitored, and the node keeps no " +
                "files for it. Check the free space and the permissions there");
        }
    }

    /**
     * Keeps the row of a reader true that has gone on at another server. Nothing is shown of one that was never here.
     *
     * @param directory of the media driver.
     * @param name      of the reader.
     * @param places    the last frame of each market that it has handled.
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
            // The driver has gone, or the reader has come back.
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
            // Another user's rows may have to stay.
        }
    }

    /** Removes what dead readers without a name have left; and of names, when there are many, those longest away. */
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

    /** False when its reader lives. */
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

    /** Lets it be seen, in place of what the name had before. */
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

    /** The last frame of a market that was handed over. */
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
     * The reader lives.
     *
     * @param nowNs       monotonic time, which all processes of a machine share.
     * @param isAtHead    whether it has all that is committed.
     * @param lastFrameMs when the last frame was made that it has; 0 when it has none.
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
            // The next reader removes it.
        }

        CloseHelper.quietClose(lock);
    }
}
