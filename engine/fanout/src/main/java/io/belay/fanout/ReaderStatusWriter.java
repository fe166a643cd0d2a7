package io.belay.fanout;

import io.belay.support.internal.log.Loggers;
import io.belay.support.lock.LivenessLocks;
import io.belay.transport.SharedFile;
import io.belay.wire.MarketId;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;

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
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

import static java.lang.System.Logger.Level.WARNING;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Publishes a reader's status to other processes through a memory-mapped {@link ReaderStatusFile}. A named reader's file remains
 * after the reader exits, and records its last positions. An anonymous reader's file is deleted on close, or by the next reader
 * after a crash. Used only on the reader's thread.
 */
final class ReaderStatusWriter implements AutoCloseable
{
    /**
     * The number of named readers above which the files of dead ones are deleted. It exceeds a server's limit of readers. It
     * applies to each owner, so that no client can displace the files of others.
     */
    static final int NAMES_MAX = 2 * ReadServer.SESSIONS_MAX;
    private static final long RATE_NS = 1_000_000_000L;
    /** How long to wait for the lock, which an observer holds briefly while it checks whether the reader is alive. */
    private static final long LOCK_TIMEOUT_NS = 20_000_000;
    private static final int HLC_COUNTER_BITS = 16;
    private static final String AT_OTHER_SERVER = "reads at another server";
    private static final AtomicBoolean HAS_WARNED = new AtomicBoolean();

    private final Path file;
    private final LivenessLocks.LockedFile lock;
    private UnsafeBuffer buffer;
    private final String name;
    private long rateNs = System.nanoTime();
    /** Whether the published file has the wrong size, because it could not be replaced. */
    private boolean isOutdated;
    private long frameCount;

    private ReaderStatusWriter(final Path file, final LivenessLocks.LockedFile lock, final UnsafeBuffer buffer, final String name)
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
    static ReaderStatusWriter create(final Path directory, final String name, final int nodeId, final int marketCount)
    {
        return create(directory, name, "", nodeId, marketCount);
    }

    /**
     * Creates the status file for a reader of a server.
     *
     * @param owner the name of the client's secret, or empty if the client is trusted. A client may replace only its own files,
     *              and those without a record of their owner, for which {@link FrameServer#ownerOf} decides.
     */
    static ReaderStatusWriter create(
        final Path directory, final String name, final String owner, final int nodeId, final int marketCount)
    {
        return create(directory, name, owner, nodeId, marketCount, LiveLog.EMPTY);
    }

    /** @param selection the result of {@link NamedReaders#encodeSelection} for a reader of all markets; otherwise empty. */
    static ReaderStatusWriter create(
        final Path directory,
        final String name,
        final String owner,
        final int nodeId,
        final int marketCount,
        final byte[] selection)
    {
        final Path file = directory.resolve(ReaderStatusFile.nameOf(name));
        final int length = ReaderStatusFile.length(marketCount) + selection.length;
        LivenessLocks.LockedFile lock = null;
        UnsafeBuffer buffer;
        try
        {
            cleanQuietly(directory);
            lock = ReaderStatusFile.LOCKS.tryLock(lockOf(file), LOCK_TIMEOUT_NS);
            final String earlierOwner = null == lock || owner.isEmpty() ? null : ObservedReader.ownerOf(file);
            if (null != earlierOwner && !mayReplace(owner, name, earlierOwner) &&
                !ObservedReader.predatesOwners(file, System.nanoTime()))
            {
                CloseHelper.quietClose(lock);
                throw new ReaderException(ReaderException.Code.REPLACED, "another reader has taken the name '" + name +
                    "' on the server's machine: give each reader a unique name");
            }

            if (null == lock)
            {
                throw new ReaderException(ReaderException.Code.REFUSED, "a reader named '" + name + "' is already running on " +
                    "this machine: stop it, or choose another name");
            }

            buffer = new UnsafeBuffer(SharedFile.createMapped(unfinished(file), length));
        }
        catch (final IOException ex)
        {
            buffer = new UnsafeBuffer(new byte[length]); // Reading matters more than being monitored.
            warnNotPublished(name, file, ex);
        }

        buffer.putInt(ReaderStatusFile.MARKETS_OFFSET, marketCount, LITTLE_ENDIAN);
        buffer.putLong(ReaderStatusFile.PID_OFFSET, ProcessHandle.current().pid(), LITTLE_ENDIAN);
        buffer.putLong(ReaderStatusFile.NODE_OFFSET, nodeId, LITTLE_ENDIAN);
        buffer.putLong(ReaderStatusFile.START_OFFSET, System.nanoTime(), LITTLE_ENDIAN);
        buffer.putByte(ReaderStatusFile.READS_BATCHES_OFFSET, ReaderStatusFile.READS_REUSED_FILES);
        buffer.putByte(ReaderStatusFile.NEEDS_OFFSET, ReaderStatusFile.NEEDS_NEXT_FRAME);
        ReaderStatusFile.putText(buffer, ReaderStatusFile.NAME_OFFSET, ReaderStatusFile.ERROR_OFFSET, name);
        ReaderStatusFile.putOwner(buffer, owner);
        buffer.putInt(ReaderStatusFile.SELECTION_LENGTH_OFFSET, selection.length, LITTLE_ENDIAN);
        buffer.putBytes(length - selection.length, selection);

        return new ReaderStatusWriter(file, lock, buffer, name);
    }

    /**
     * Returns whether a client may replace the position that is recorded under a name. A secret that is named like a trusted
     * reader succeeds it, so that a reader keeps its position when it gets a secret of its own.
     */
    static boolean mayReplace(final String owner, final String name, final String earlierOwner)
    {
        return owner.equals(earlierOwner) || (earlierOwner.isEmpty() && owner.equals(name));
    }

    /** Returns true if the number of markets has changed. The caller must then write all of them, and {@link #publish}. */
    boolean resize(final int marketCount)
    {
        final int oldCount = buffer.getInt(ReaderStatusFile.MARKETS_OFFSET, LITTLE_ENDIAN);
        if (marketCount == oldCount && !isOutdated)
        {
            return false;
        }

        final int selectionLength = buffer.getInt(ReaderStatusFile.SELECTION_LENGTH_OFFSET, LITTLE_ENDIAN);
        final UnsafeBuffer next = replacement(ReaderStatusFile.length(marketCount) + selectionLength);
        next.putBytes(0, buffer, 0, ReaderStatusFile.HEADER_LENGTH);
        next.putBytes(ReaderStatusFile.length(marketCount), buffer, ReaderStatusFile.length(oldCount), selectionLength);
        next.putInt(ReaderStatusFile.MARKETS_OFFSET, marketCount, LITTLE_ENDIAN);
        unmap();
        buffer = next;

        return true;
    }

    private UnsafeBuffer replacement(final int length)
    {
        try
        {
            if (isOutdated || null != buffer.byteBuffer())
            {
                final UnsafeBuffer mapped = new UnsafeBuffer(SharedFile.createMapped(unfinished(file), length));
                isOutdated = false;

                return mapped;
            }
        }
        catch (final IOException ex)
        {
            if (!isOutdated)
            {
                warnNotPublished(name, file, ex);
            }

            isOutdated = true;
        }

        return new UnsafeBuffer(new byte[length]);
    }

    void needsControlEntries(final boolean isNeeded)
    {
        buffer.putByte(ReaderStatusFile.NEEDS_OFFSET,
            isNeeded ? ReaderStatusFile.NEEDS_NEXT_ENTRY : ReaderStatusFile.NEEDS_NEXT_FRAME);
    }

    private static void warnNotPublished(final String name, final Path file, final IOException cause)
    {
        // A missing file means that the driver's directory is gone.
        if (!name.isEmpty() && !(cause instanceof NoSuchFileException))
        {
            Loggers.of(ReaderStatusWriter.class).log(WARNING, "reader '" + name +
                "' cannot publish its position in " + file + ": " + cause + ". It is not monitored, and the node keeps no " +
                "files for it. Check the free space and the permissions there");
            HAS_WARNED.set(true);
        }
    }

    /** Waits briefly for the log, but only if a reader has warned since the last call. Thread-safe. */
    static void flushWarnings()
    {
        if (HAS_WARNED.getAndSet(false))
        {
            Loggers.flush();
        }
    }

    /**
     * Updates the status file of a reader that has moved to another server. Does nothing if the reader was never on this machine.
     *
     * @param directory the media driver's directory.
     * @param name      the reader's name.
     * @param owner     the name of the client's secret, or empty.
     * @param positions the reader's last handled frame in each market.
     */
    static void publishAtOtherServer(
        final Path directory, final String name, final String owner, final Map<String, ReadPosition> positions)
    {
        try
        {
            final List<ObservedReader> dead = ObservedReader.in(directory).stream().filter((reader) -> !reader.isUnreadable())
                .filter((reader) -> !name.isEmpty() && name.equals(reader.name()) && !reader.isAlive()).toList();
            if (!dead.isEmpty())
            {
                final byte[] selection = NamedReaders.selectionOf(directory.resolve(ReaderStatusFile.nameOf(name)));
                publishAtOtherServer(
                    create(directory, name, owner, (int)dead.get(0).nodeId(), positions.size(), selection), positions);
            }
        }
        catch (final IOException | ReaderException ignore)
        {
            // The driver is gone, or the reader has returned.
        }
    }

    private static void publishAtOtherServer(final ReaderStatusWriter row, final Map<String, ReadPosition> positions)
    {
        try (row)
        {
            int index = 0;
            long lastMs = 0;
            for (final Map.Entry<String, ReadPosition> market : positions.entrySet())
            {
                final ReadPosition readPosition = market.getValue();
                row.market(index++, MarketId.of(market.getKey()),
                    readPosition.requiresFirstFrame() ? 1 : readPosition.position(), readPosition.txid());
                lastMs = Math.max(lastMs, readPosition.hlc() >>> HLC_COUNTER_BITS);
            }

            row.error(AT_OTHER_SERVER);
            row.heartbeat(System.nanoTime(), false, lastMs);
            row.publish();
        }
    }

    private static Path lockOf(final Path file)
    {
        return file.resolveSibling(ReaderStatusFile.lockOf(file.getFileName().toString()));
    }

    private static Path unfinished(final Path file)
    {
        return file.resolveSibling(file.getFileName() + ".new");
    }

    private static void cleanQuietly(final Path directory)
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
        for (final Path file : ObservedReader.files(directory))
        {
            if (ReaderStatusFile.isAnonymous(file.getFileName().toString()))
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
            for (final List<Path> ofOwner : named.stream()
                .collect(Collectors.groupingBy((file) -> Objects.toString(ObservedReader.ownerOf(file), ""))).values())
            {
                removeSurplus(new ArrayList<>(ofOwner));
            }
        }
    }

    private static void removeSurplus(final List<Path> named) throws IOException
    {
        if (named.size() > NAMES_MAX)
        {
            final Map<Path, Long> silentNs = new HashMap<>();
            named.forEach((file) -> silentNs.put(file, ObservedReader.silentNs(file)));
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
        return removeDead(directory.resolve(ReaderStatusFile.nameOf(name)), LOCK_TIMEOUT_NS);
    }

    private static boolean removeDead(final Path file, final long timeoutNs) throws IOException
    {
        try (LivenessLocks.LockedFile lock = ReaderStatusFile.LOCKS.tryLock(lockOf(file), timeoutNs))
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
        buffer.putIntRelease(0, ReaderStatusFile.VERSION);
        try
        {
            if (null != buffer.byteBuffer())
            {
                Files.move(unfinished(file), file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            }
        }
        catch (final IOException ex)
        {
            warnNotPublished(name, file, ex);
        }
    }

    /** Writes the last delivered frame of a market. */
    void market(final int index, final long marketId, final long position, final long txid)
    {
        putMarket(index, marketId, position, txid);
        putMarket(buffer.getInt(ReaderStatusFile.MARKETS_OFFSET, LITTLE_ENDIAN) + index, marketId, position, txid);
    }

    private void putMarket(final int slot, final long marketId, final long position, final long txid)
    {
        final int offset = ReaderStatusFile.HEADER_LENGTH + slot * ReaderStatusFile.MARKET_LENGTH;
        VarHandle.storeStoreFence();
        buffer.putLong(offset, marketId, LITTLE_ENDIAN);
        buffer.putLong(offset + Long.BYTES, position, LITTLE_ENDIAN);
        buffer.putLong(offset + 2 * Long.BYTES, txid, LITTLE_ENDIAN);
        buffer.putLong(offset + 3 * Long.BYTES, ReaderStatusFile.checksum(marketId, position, txid), LITTLE_ENDIAN);
    }

    /**
     * Writes a heartbeat.
     *
     * @param nowNs       the monotonic time, which all processes of a machine share.
     * @param isAtHead    whether the reader has received every committed frame.
     * @param lastFrameMs the timestamp of the reader's last frame in milliseconds since the Unix epoch; 0 if there is none.
     */
    void heartbeat(final long nowNs, final boolean isAtHead, final long lastFrameMs)
    {
        buffer.putLong(ReaderStatusFile.LAST_FRAME_OFFSET, lastFrameMs, LITTLE_ENDIAN);
        if (isAtHead)
        {
            buffer.putLong(ReaderStatusFile.HEAD_OFFSET, nowNs, LITTLE_ENDIAN);
        }

        if (nowNs - rateNs >= RATE_NS)
        {
            buffer.putLong(ReaderStatusFile.RATE_OFFSET, Math.round((double)frameCount * RATE_NS / (nowNs - rateNs)),
                LITTLE_ENDIAN);
            rateNs = nowNs;
            frameCount = 0;
        }

        buffer.putLongRelease(ReaderStatusFile.HEARTBEAT_OFFSET, nowNs);
    }

    void count(final int frames)
    {
        frameCount += frames;
    }

    void reconnects(final long count)
    {
        buffer.putLong(ReaderStatusFile.RECONNECTS_OFFSET, count, LITTLE_ENDIAN);
    }

    void error(final String text)
    {
        ReaderStatusFile.putText(buffer, ReaderStatusFile.ERROR_OFFSET, ReaderStatusFile.OWNER_OFFSET, text);
    }

    private void unmap()
    {
        if (buffer.byteBuffer() instanceof MappedByteBuffer mapping)
        {
            buffer.wrap(new byte[buffer.capacity()]);
            IoUtil.unmap(mapping);
        }
    }

    @Override
    public void close()
    {
        unmap();
        isOutdated = false;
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
