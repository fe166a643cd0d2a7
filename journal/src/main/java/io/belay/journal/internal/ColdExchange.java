package io.belay.journal.internal;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;

import io.belay.journal.disk.Disk;
import io.belay.journal.disk.KernelDisk;
import io.belay.journal.disk.NumberFile;
import io.belay.journal.snapshot.SnapshotName;
import io.belay.wire.MarketId;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The files through which a running node gets entries and snapshots from the cold tier, which only {@code belay files run} can
 * access. The node writes a request. That process writes what it finds, and then deletes the request. The node verifies
 * everything that it reads here, so stale or torn files are harmless.
 */
public final class ColdExchange
{
    static final int RANGES_MAX = 1 << 16;
    /** The node requests the rest when it has consumed a response of this size. */
    private static final long RESPONSE_BYTES_MAX = 64 << 20;
    private static final int RECORD_HEADER_BYTES = Long.BYTES + Integer.BYTES;

    private final Path directory;
    private final Path requestFile;
    private final Path entriesFile;

    /** What a node lacks: ranges of entries, and for some markets a snapshot with at least a given txid. */
    public record Request(List<MissingRange> ranges, Map<Long, Long> snapshotTxids)
    {
    }

    public ColdExchange(final Path nodeDirectory)
    {
        directory = nodeDirectory.resolve("cold-repair");
        requestFile = directory.resolve("request");
        entriesFile = directory.resolve("entries");
    }

    void writeRequest(final Request request, final Disk disk) throws IOException
    {
        final LongStream.Builder numbers = LongStream.builder();
        request.snapshotTxids.forEach((marketId, txid) -> numbers.add(marketId).add(0).add(txid));
        request.ranges.forEach((range) -> numbers.add(range.marketId()).add(range.firstPosition()).add(range.lastPosition()));
        Files.createDirectories(directory);
        NumberFile.write(requestFile, disk, numbers.build().limit(3L * RANGES_MAX).toArray());
    }

    /** Returns the open request, or null if there is none. */
    public Request readRequest() throws IOException
    {
        final long[] numbers = Files.exists(requestFile) ? NumberFile.read(requestFile, 3 * RANGES_MAX) : null;
        if (null == numbers)
        {
            return null;
        }

        final Request request = new Request(new ArrayList<>(), new TreeMap<>());
        for (int i = 0; i + 2 < numbers.length; i += 3)
        {
            if (0 == numbers[i + 1])
            {
                request.snapshotTxids.put(numbers[i], numbers[i + 2]);
            }
            else
            {
                request.ranges.add(new MissingRange(numbers[i], numbers[i + 1], numbers[i + 2]));
            }
        }

        return request;
    }

    public void endRequest() throws IOException
    {
        Files.deleteIfExists(requestFile);
    }

    /** Writes the entries that a source has. If the source fails, the node still gets those before the failure. */
    public void writeEntries(final List<MissingRange> ranges, final EntrySource source) throws IOException
    {
        final Path temporary = temporary(RESPONSE_BYTES_MAX);
        final DataOutputStream out = new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(temporary)));
        try (out)
        {
            source.supply(new Response(ranges, out));
        }
        finally
        {
            Files.move(temporary, entriesFile, StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /** Writes a snapshot file of the given length. */
    public void writeSnapshot(final long marketId, final InputStream content, final long length) throws IOException
    {
        final Path temporary = temporary(length);
        try
        {
            Files.copy(content, temporary, StandardCopyOption.REPLACE_EXISTING);
            Files.move(temporary, snapshotFile(marketId), StandardCopyOption.ATOMIC_MOVE);
        }
        finally
        {
            Files.deleteIfExists(temporary);
        }
    }

    /** Requires room for the response and for the node's copy of it. */
    private Path temporary(final long length) throws IOException
    {
        if (new KernelDisk().usableBytes(directory) / 2 < length)
        {
            throw new IOException("the disk of " + directory + " is too full for the repair. Free disk space");
        }

        return directory.resolve("response.tmp");
    }

    Path snapshotFile(final long marketId)
    {
        return directory.resolve(MarketId.toHex(marketId) + SnapshotName.STORED_SUFFIX);
    }

    /** Offers the entries of the response, if there is one, and deletes it. */
    void consumeEntries(final List<PendingRepair> repairs) throws IOException
    {
        if (Files.notExists(entriesFile))
        {
            return;
        }

        long remaining = Files.size(entriesFile);
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(entriesFile))))
        {
            while (remaining >= RECORD_HEADER_BYTES)
            {
                final long origin = in.readLong();
                final int length = in.readInt();
                remaining -= RECORD_HEADER_BYTES + Integer.toUnsignedLong(length);
                if (remaining >= 0)
                {
                    final UnsafeBuffer entry = new UnsafeBuffer(in.readNBytes(length));
                    repairs.forEach((repair) -> repair.offer(origin, entry, 0, entry.capacity()));
                }
            }
        }
        finally
        {
            Files.deleteIfExists(entriesFile);
        }
    }

    /** Deletes the request and all complete responses. */
    void clear() throws IOException
    {
        if (Files.isDirectory(directory))
        {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "{request,entries,*.snapshot}"))
            {
                for (final Path file : files)
                {
                    Files.deleteIfExists(file);
                }
            }
        }
    }

    private record Response(List<MissingRange> ranges, DataOutputStream out) implements PendingRepair
    {
        @Override
        public List<MissingRange> missing()
        {
            return out.size() < RESPONSE_BYTES_MAX ? ranges : List.of();
        }

        @Override
        public Verdict offer(final long sourceOrigin, final DirectBuffer buffer, final int offset, final int length)
        {
            if (missing().isEmpty())
            {
                return Verdict.NOT_NEEDED;
            }

            final byte[] entry = new byte[length];
            buffer.getBytes(offset, entry);
            try
            {
                out.writeLong(sourceOrigin);
                out.writeInt(length);
                out.write(entry);
            }
            catch (final IOException ex)
            {
                throw new UncheckedIOException(ex);
            }

            return Verdict.ACCEPTED;
        }
    }
}
