package io.belay.fanout;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import org.agrona.concurrent.UnsafeBuffer;

/**
 * What can be seen of a reader from another process. Files are read, not mapped: whatever a broken reader has made of its own,
 * no harm comes to who looks.
 *
 * @param name            of the reader, empty when it has none.
 * @param pid             of its process; that of the server for one on another machine.
 * @param nodeId          of the node that it reads, or read last; below 0 when that is another reader's own journal, and 0 when
 *                        the reader {@link #isUnreadable is unreadable}.
 * @param isAlive         whether it is there.
 * @param silentNs        since it last said where it stands; it does so ten times a second while it is polled.
 * @param behindNs        since it last had all that was committed, or since its last frame was made, whichever is less; since it
 *                        began when neither was.
 * @param framesPerSecond that it took in its last whole second.
 * @param reconnectCount  how often it went on at another node, or at one that had begun anew.
 * @param error           that ended it last, or empty.
 * @param markets         where it stands.
 */
public record SeenReader(
    String name,
    long pid,
    long nodeId,
    boolean isAlive,
    long silentNs,
    long behindNs,
    long framesPerSecond,
    long reconnectCount,
    String error,
    List<Market> markets)
{
    /** It is polled. */
    private static final long FRESH_NS = 2_000_000_000L;
    /** Who reads while numbers are written looks once more. */
    private static final int LOOKS_MAX = 3;
    private static final String UNREADABLE = "its position is unknown: ";

    /**
     * The last frame of a market that a reader has taken.
     *
     * @param id       of the market.
     * @param position of the frame, 0 when it is not known.
     * @param txid     of the frame, 0 when there is none.
     */
    public record Market(long id, long position, long txid)
    {
    }

    /**
     * @return whether the reader's file exists but cannot be read, so that only its name is known. {@link #error} says why.
     */
    public boolean isUnreadable()
    {
        return 0 == nodeId && error.startsWith(UNREADABLE);
    }

    /**
     * Looks at the readers of a machine.
     *
     * @param driverDirectory of the media driver that their nodes use.
     * @return those that are there, and those with a name that were.
     * @throws IOException when the directory cannot be read.
     */
    public static List<SeenReader> in(final Path driverDirectory) throws IOException
    {
        final List<SeenReader> readers = new ArrayList<>();
        for (final Path file : files(driverDirectory))
        {
            SeenReader reader = null;
            for (int i = 0; i < LOOKS_MAX && (null == reader || reader.markets.contains(null)); i++)
            {
                reader = look(file);
            }

            if (null != reader)
            {
                reader.markets.removeIf((market) -> null == market);
                readers.add(reader);
            }
        }

        return readers;
    }

    /**
     * Removes what a reader that is gone has left, so that it is not shown, and nodes keep no files for it.
     *
     * @param driverDirectory of the media driver that its node uses.
     * @param name            of the reader.
     * @return false when it lives, and was left as it is.
     * @throws IOException when this user may not remove it.
     */
    public static boolean forget(final Path driverDirectory, final String name) throws IOException
    {
        return ReaderRow.forget(driverDirectory, name);
    }

    /**
     * Lists the readers of a machine that have not declared that they can read stored batches, without their markets.
     *
     * @param driverDirectory of the media driver that their nodes use.
     * @throws IOException if the directory or a reader's file cannot be read.
     */
    public static List<SeenReader> withoutBatchSupport(final Path driverDirectory) throws IOException
    {
        final List<SeenReader> readers = new ArrayList<>();
        for (final Path file : files(driverDirectory))
        {
            try
            {
                final UnsafeBuffer header = read(file, 0);
                if (null != header && 0 == header.getByte(ReaderFile.READS_BATCHES_OFFSET))
                {
                    Optional.ofNullable(decode(header, file)).ifPresent(readers::add);
                }
            }
            catch (final NoSuchFileException ignore)
            {
                // The reader has just exited.
            }
        }

        return readers;
    }

    static List<Path> files(final Path directory) throws IOException
    {
        try (Stream<Path> files = Files.list(directory))
        {
            return files.filter((file) -> ReaderFile.isReader(file.getFileName().toString())).sorted().toList();
        }
        catch (final UncheckedIOException ex)
        {
            throw ex.getCause(); // The driver removes its directory meanwhile.
        }
    }

    /** Null when it is none, or has just gone. */
    private static SeenReader look(final Path file)
    {
        try
        {
            final UnsafeBuffer buffer = read(file, ReaderFile.MARKETS_MAX);

            return null == buffer ? null : decode(buffer, file);
        }
        catch (final NoSuchFileException ex)
        {
            return null;
        }
        catch (final IOException ex)
        {
            final String error = UNREADABLE + "cannot read " + file + " (" + ex.getClass().getSimpleName() +
                "). Upgrade the reader's Belay library, or give the file the group of its directory and mode 660";

            return new SeenReader(ReaderFile.readerOf(file.getFileName().toString()), 0, 0, isAlive(file, Long.MAX_VALUE),
                Long.MAX_VALUE, 0, 0, 0, error, new ArrayList<>());
        }
    }

    /** For how long nothing was heard by a file; of one that cannot be read, for ever. */
    static long silentNs(final Path file)
    {
        final SeenReader reader = look(file);

        return null == reader ? Long.MAX_VALUE : reader.silentNs;
    }

    private static UnsafeBuffer read(final Path file, final int marketsMax) throws IOException
    {
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
        {
            return null; // To open a pipe would wait for its writer.
        }

        try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS))
        {
            final byte[] bytes = in.readNBytes(ReaderFile.length(marketsMax));

            return bytes.length < ReaderFile.HEADER_LENGTH ? null : new UnsafeBuffer(bytes);
        }
    }

    private static SeenReader decode(final UnsafeBuffer buffer, final Path file)
    {
        if (ReaderFile.VERSION != buffer.getInt(0, LITTLE_ENDIAN))
        {
            return null;
        }

        final long nowNs = System.nanoTime();
        final long silentNs = Math.max(0, nowNs - buffer.getLong(ReaderFile.BEAT_OFFSET, LITTLE_ENDIAN));

        return new SeenReader(
            ReaderFile.text(buffer, ReaderFile.NAME_OFFSET, ReaderFile.ERROR_OFFSET),
            buffer.getLong(ReaderFile.PID_OFFSET, LITTLE_ENDIAN),
            buffer.getLong(ReaderFile.NODE_OFFSET, LITTLE_ENDIAN),
            isAlive(file, silentNs),
            silentNs,
            behindNs(buffer, nowNs),
            silentNs < FRESH_NS ? Math.max(0, buffer.getLong(ReaderFile.RATE_OFFSET, LITTLE_ENDIAN)) : 0,
            Math.max(0, buffer.getLong(ReaderFile.RECONNECTS_OFFSET, LITTLE_ENDIAN)),
            ReaderFile.text(buffer, ReaderFile.ERROR_OFFSET, ReaderFile.HEADER_LENGTH),
            markets(buffer));
    }

    private static boolean isAlive(final Path file, final long silentNs)
    {
        try
        {
            return ReaderFile.LOCKS.isHeld(file.resolveSibling(ReaderFile.lockOf(file.getFileName().toString())));
        }
        catch (final IOException ex)
        {
            return silentNs < FRESH_NS; // The lock of another user may be closed to this one.
        }
    }

    private static long behindNs(final UnsafeBuffer buffer, final long nowNs)
    {
        final long headNs = buffer.getLong(ReaderFile.HEAD_OFFSET, LITTLE_ENDIAN);
        final long lastMs = buffer.getLong(ReaderFile.LAST_FRAME_OFFSET, LITTLE_ENDIAN);
        final long sinceHeadNs = 0 == headNs ? Long.MAX_VALUE : Math.max(0, nowNs - headNs);
        final long sinceLastNs = lastMs <= 0 ? Long.MAX_VALUE :
            TimeUnit.MILLISECONDS.toNanos(Math.max(0, System.currentTimeMillis() - lastMs));
        final long least = Math.min(sinceHeadNs, sinceLastNs);

        return Long.MAX_VALUE == least ? Math.max(0, nowNs - buffer.getLong(ReaderFile.START_OFFSET, LITTLE_ENDIAN)) : least;
    }

    /** With null for each that is not whole. */
    private static List<Market> markets(final UnsafeBuffer buffer)
    {
        final int room = (buffer.capacity() - ReaderFile.HEADER_LENGTH) / ReaderFile.MARKET_LENGTH;
        final int count = Math.min(room, buffer.getInt(ReaderFile.MARKETS_OFFSET, LITTLE_ENDIAN));
        final List<Market> markets = new ArrayList<>();
        for (int i = 0; i < count; i++)
        {
            final Market first = market(buffer, i);
            markets.add(null == first && count + i < room ? market(buffer, count + i) : first);
        }

        return markets;
    }

    private static Market market(final UnsafeBuffer buffer, final int slot)
    {
        final int offset = ReaderFile.HEADER_LENGTH + slot * ReaderFile.MARKET_LENGTH;
        final long id = buffer.getLong(offset, LITTLE_ENDIAN);
        final long position = buffer.getLong(offset + Long.BYTES, LITTLE_ENDIAN);
        final long txid = buffer.getLong(offset + 2 * Long.BYTES, LITTLE_ENDIAN);
        final boolean isWhole = position >= 0 && txid >= 0 &&
            ReaderFile.check(id, position, txid) == buffer.getLong(offset + 3 * Long.BYTES, LITTLE_ENDIAN);

        return isWhole ? new Market(id, position, txid) : null;
    }
}
