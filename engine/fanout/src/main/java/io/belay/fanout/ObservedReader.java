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

import io.belay.support.api.Internal;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The status of a reader, as observed from another process. Status files are read and not mapped, so a reader that corrupts or
 * truncates its file cannot crash the observer.
 *
 * @param name            the reader's name; empty for an anonymous reader.
 * @param pid             the reader's process id; the server's for a reader on another machine.
 * @param nodeId          the id of the node that is or was last being read; negative for another reader's own journal, and 0 if
 *                        the status {@linkplain #isUnreadable is unreadable}.
 * @param isAlive         whether the reader is running.
 * @param silentNs        the time since the reader last published its status, which it does ten times a second while it is
 *                        polled.
 * @param behindNs        the lag: the time since the reader was last caught up, or the age of its last frame, whichever is less.
 *                        If neither is known, the time since the reader started.
 * @param framesPerSecond the number of frames delivered in the last full second.
 * @param reconnectCount  how often the reader has continued at another node, or at one that had restarted.
 * @param error           the reader's last error; empty if there was none.
 * @param markets         the reader's position in each market.
 */
@Internal
public record ObservedReader(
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
    /** A reader counts as actively polled if its status is younger than this. */
    private static final long FRESH_NS = 2_000_000_000L;
    /** How long a killed anonymous reader is listed. Its file remains until another reader starts, which may be never. */
    private static final long ANONYMOUS_LISTED_NS = TimeUnit.MINUTES.toNanos(1);
    /** How often a file is read if a concurrent write leaves a checksum invalid. */
    static final int READ_ATTEMPTS_MAX = 3;
    private static final String UNREADABLE = "its position is unknown: ";

    /**
     * A reader's position in one market.
     *
     * @param id       the market's id.
     * @param position the position of the last delivered frame; 0 if unknown.
     * @param txid     the txid of the last delivered frame; 0 if there is none.
     */
    public record Market(long id, long position, long txid)
    {
    }

    /**
     * Returns whether the reader's file exists but cannot be read, so that only its name is known. {@link #error} says why.
     */
    public boolean isUnreadable()
    {
        return 0 == nodeId && error.startsWith(UNREADABLE);
    }

    /**
     * Lists the readers of a machine.
     *
     * @param driverDirectory the directory of the media driver that their nodes use.
     * @return the running readers, the named readers that have exited, and the anonymous ones that have just been killed.
     * @throws IOException if the directory cannot be read.
     */
    public static List<ObservedReader> in(final Path driverDirectory) throws IOException
    {
        final List<ObservedReader> readers = new ArrayList<>();
        for (final Path file : files(driverDirectory))
        {
            observeAll(List.of(file)).stream().filter((reader) -> reader.isListed(file)).forEach(readers::add);
        }

        return readers;
    }

    /** A reader whose lock cannot be checked may be stalled rather than killed, so it stays in the list. */
    private boolean isListed(final Path file)
    {
        return !name.isEmpty() || isAlive || isUnreadable() || silentNs <= ANONYMOUS_LISTED_NS || isAlive(file, true);
    }

    /**
     * Like {@link #in}, but lists only the readers that fail if control entries after their position are deleted: those of whole
     * entries, and those of version 0.3.0 or earlier. The position of each market is that of the first entry needed.
     */
    public static List<ObservedReader> needingControlEntries(final Path driverDirectory) throws IOException
    {
        final List<ObservedReader> readers = new ArrayList<>();
        for (final Path file : files(driverDirectory))
        {
            final byte needs = needs(file);
            final int step = ReaderStatusFile.NEEDS_NEXT_ENTRY == needs ? 1 : 0;
            for (final ObservedReader reader : observeAll(ReaderStatusFile.NEEDS_NEXT_FRAME == needs ? List.of() : List.of(file)))
            {
                reader.markets.replaceAll((market) -> new Market(market.id, market.position + step, market.txid));
                readers.add(reader);
            }
        }

        return readers;
    }

    private static byte needs(final Path file)
    {
        try
        {
            final UnsafeBuffer header = read(file, 0);

            return null == header ? ReaderStatusFile.NEEDS_LAST_ENTRY : header.getByte(ReaderStatusFile.NEEDS_OFFSET);
        }
        catch (final IOException ex)
        {
            return ReaderStatusFile.NEEDS_LAST_ENTRY;
        }
    }

    private static List<ObservedReader> observeAll(final List<Path> files)
    {
        final List<ObservedReader> readers = new ArrayList<>();
        for (final Path file : files)
        {
            ObservedReader reader = null;
            for (int i = 0; i < READ_ATTEMPTS_MAX && (null == reader || reader.markets.contains(null)); i++)
            {
                reader = observe(file);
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
     * Deletes the status of a reader that has exited, so that it is no longer listed and nodes retain no files for it.
     *
     * @param driverDirectory the directory of the media driver that the reader's node uses.
     * @param name            the reader's name.
     * @return false if the reader is running, in which case nothing is deleted.
     * @throws IOException if this user may not delete the files.
     */
    public static boolean forget(final Path driverDirectory, final String name) throws IOException
    {
        return ReaderStatusWriter.forget(driverDirectory, name);
    }

    /**
     * Lists the readers of a machine that have not declared that they can read stored batches, without their markets.
     *
     * @param driverDirectory the directory of the media driver that their nodes use.
     * @throws IOException if the directory or a reader's file cannot be read.
     */
    public static List<ObservedReader> withoutBatchSupport(final Path driverDirectory) throws IOException
    {
        return olderThan(driverDirectory, ReaderStatusFile.READS_BATCHES);
    }

    /** Returns whether all readers of a machine's nodes, running or named, are known to support reused journal files. */
    public static boolean allSupportReusedFiles(final Path driverDirectory)
    {
        try
        {
            return olderThan(driverDirectory, ReaderStatusFile.READS_REUSED_FILES).stream()
                .noneMatch((reader) -> reader.nodeId >= 0 && (reader.isAlive || !reader.name.isEmpty()));
        }
        catch (final IOException ex)
        {
            return false;
        }
    }

    private static List<ObservedReader> olderThan(final Path driverDirectory, final byte level) throws IOException
    {
        final List<ObservedReader> readers = new ArrayList<>();
        for (final Path file : files(driverDirectory))
        {
            try
            {
                final UnsafeBuffer header = read(file, 0);
                if (null != header && Byte.toUnsignedInt(header.getByte(ReaderStatusFile.READS_BATCHES_OFFSET)) < level)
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
            return files.filter((file) -> ReaderStatusFile.isReader(file.getFileName().toString())).sorted().toList();
        }
        catch (final UncheckedIOException ex)
        {
            throw ex.getCause(); // The driver is deleting its directory.
        }
    }

    /** Reads a status file. Returns null if it is not a valid status file, or has just been deleted. */
    private static ObservedReader observe(final Path file)
    {
        try
        {
            final UnsafeBuffer buffer = read(file, ReaderStatusFile.MARKETS_MAX);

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

            return new ObservedReader(ReaderStatusFile.readerOf(file.getFileName().toString()), 0, 0,
                isAlive(file, false),
                Long.MAX_VALUE, 0, 0, 0, error, new ArrayList<>());
        }
    }

    /**
     * Returns the name of the client's secret whose reader has written a status file, or null if there is no such file. It is
     * empty for any other reader, and if the file cannot be read.
     */
    static String ownerOf(final Path file)
    {
        try
        {
            final UnsafeBuffer header = read(file, 0);

            return null == header ? null : ReaderStatusFile.owner(header);
        }
        catch (final IOException ex)
        {
            return ex instanceof NoSuchFileException ? null : "";
        }
    }

    /** Returns whether a version that records no owners, which is one up to 0.3.0, last updated a status file before a time. */
    static boolean predatesOwners(final Path file, final long beforeNs)
    {
        try
        {
            final UnsafeBuffer header = read(file, 0);

            return null != header && ReaderStatusFile.NEEDS_LAST_ENTRY == header.getByte(ReaderStatusFile.NEEDS_OFFSET) &&
                header.getLong(ReaderStatusFile.HEARTBEAT_OFFSET, LITTLE_ENDIAN) - beforeNs < 0;
        }
        catch (final IOException ex)
        {
            return false;
        }
    }

    /** Returns the time since a status file was last updated, or {@link Long#MAX_VALUE} if the file cannot be read. */
    static long silentNs(final Path file)
    {
        final ObservedReader reader = observe(file);

        return null == reader ? Long.MAX_VALUE : reader.silentNs;
    }

    static UnsafeBuffer read(final Path file, final int marketsMax) throws IOException
    {
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
        {
            return null; // Opening a pipe would block until it has a writer.
        }

        try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS))
        {
            final byte[] bytes = in.readNBytes(ReaderStatusFile.length(marketsMax));

            return bytes.length < ReaderStatusFile.HEADER_LENGTH ? null : new UnsafeBuffer(bytes);
        }
    }

    static ObservedReader decode(final UnsafeBuffer buffer, final Path file)
    {
        if (ReaderStatusFile.VERSION != buffer.getInt(0, LITTLE_ENDIAN))
        {
            return null;
        }

        final long nowNs = System.nanoTime();
        final long silentNs = Math.max(0, nowNs - buffer.getLong(ReaderStatusFile.HEARTBEAT_OFFSET, LITTLE_ENDIAN));

        return new ObservedReader(
            ReaderStatusFile.text(buffer, ReaderStatusFile.NAME_OFFSET, ReaderStatusFile.ERROR_OFFSET),
            buffer.getLong(ReaderStatusFile.PID_OFFSET, LITTLE_ENDIAN),
            buffer.getLong(ReaderStatusFile.NODE_OFFSET, LITTLE_ENDIAN),
            isAlive(file, silentNs < FRESH_NS),
            silentNs,
            behindNs(buffer, nowNs),
            silentNs < FRESH_NS ? Math.max(0, buffer.getLong(ReaderStatusFile.RATE_OFFSET, LITTLE_ENDIAN)) : 0,
            Math.max(0, buffer.getLong(ReaderStatusFile.RECONNECTS_OFFSET, LITTLE_ENDIAN)),
            ReaderStatusFile.text(buffer, ReaderStatusFile.ERROR_OFFSET, ReaderStatusFile.HEADER_LENGTH),
            markets(buffer));
    }

    private static boolean isAlive(final Path file, final boolean ifUnknown)
    {
        try
        {
            return ReaderStatusFile.LOCKS.isLocked(file.resolveSibling(ReaderStatusFile.lockOf(file.getFileName().toString())));
        }
        catch (final IOException ex)
        {
            return ifUnknown; // This user may not have access to another user's lock file.
        }
    }

    private static long behindNs(final UnsafeBuffer buffer, final long nowNs)
    {
        final long headNs = buffer.getLong(ReaderStatusFile.HEAD_OFFSET, LITTLE_ENDIAN);
        final long lastMs = buffer.getLong(ReaderStatusFile.LAST_FRAME_OFFSET, LITTLE_ENDIAN);
        final long sinceHeadNs = 0 == headNs ? Long.MAX_VALUE : Math.max(0, nowNs - headNs);
        final long sinceLastNs = lastMs <= 0 ? Long.MAX_VALUE :
            TimeUnit.MILLISECONDS.toNanos(Math.max(0, System.currentTimeMillis() - lastMs));
        final long least = Math.min(sinceHeadNs, sinceLastNs);

        return Long.MAX_VALUE == least ? Math.max(0, nowNs - buffer.getLong(ReaderStatusFile.START_OFFSET, LITTLE_ENDIAN)) :
            least;
    }

    /** Decodes the markets, with a null element for each market that has no copy with a valid checksum. */
    private static List<Market> markets(final UnsafeBuffer buffer)
    {
        final int slotCount = (buffer.capacity() - ReaderStatusFile.HEADER_LENGTH) / ReaderStatusFile.MARKET_LENGTH;
        final int count = Math.min(slotCount, buffer.getInt(ReaderStatusFile.MARKETS_OFFSET, LITTLE_ENDIAN));
        final List<Market> markets = new ArrayList<>();
        for (int i = 0; i < count; i++)
        {
            final Market first = market(buffer, i);
            markets.add(null == first && count + i < slotCount ? market(buffer, count + i) : first);
        }

        return markets;
    }

    private static Market market(final UnsafeBuffer buffer, final int slot)
    {
        final int offset = ReaderStatusFile.HEADER_LENGTH + slot * ReaderStatusFile.MARKET_LENGTH;
        final long id = buffer.getLong(offset, LITTLE_ENDIAN);
        final long position = buffer.getLong(offset + Long.BYTES, LITTLE_ENDIAN);
        final long txid = buffer.getLong(offset + 2 * Long.BYTES, LITTLE_ENDIAN);
        final boolean isIntact = position >= 0 && txid >= 0 &&
            ReaderStatusFile.checksum(id, position, txid) == buffer.getLong(offset + 3 * Long.BYTES, LITTLE_ENDIAN);

        return isIntact ? new Market(id, position, txid) : null;
    }
}
