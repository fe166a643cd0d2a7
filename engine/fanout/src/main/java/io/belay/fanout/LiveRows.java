package io.belay.fanout;

import io.belay.journal.ReadLease;
import io.belay.support.thread.Interrupts;
import io.belay.wake.SharedAccess;
import io.belay.wire.MarketId;
import org.agrona.collections.IntArrayList;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Allocates the rows of a {@link LiveLog}. Readers up to version 0.3.0 would take a reused row for its earlier market, and cannot
 * be detected while they are paused or read-only. They also read the count twice when they connect. So they see only the rows
 * that exist when the log is published, which are never reused. One thread at a time adds and removes.
 */
final class LiveRows
{
    private static final int CHUNK_ROWS = 64;
    private static final int CHUNK_BYTES = 64 << 10;

    private final LiveLog log;
    private final int marketsMax;
    /** Null if the whole file has memory. */
    private final Path sparseFile;
    private final IntArrayList reusable = new IntArrayList();
    private int marketCount;

    LiveRows(final LiveLog log, final int marketsMax, final Path sparseFile)
    {
        this.log = log;
        this.marketsMax = marketsMax;
        this.sparseFile = sparseFile;
    }

    static int rowsMax(final int marketsMax)
    {
        return 2 * marketsMax;
    }

    int rowsMax()
    {
        return rowsMax(marketsMax);
    }

    /** Replaces a file with one in which all but the rows and leases have memory, and maps it. */
    static MappedByteBuffer createSparse(final Path file, final int marketsMax) throws IOException
    {
        final int length = LiveLog.length(rowsMax(marketsMax));
        final int states = LiveLog.statesOffset(rowsMax(marketsMax));
        Files.deleteIfExists(file);
        try (FileChannel channel = FileChannel.open(
            file, StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE))
        {
            SharedAccess.grant(file);
            writeZeros(channel, 0, LiveLog.HEADER_LENGTH);
            writeZeros(channel, states, length - states);

            return channel.map(FileChannel.MapMode.READ_WRITE, 0, length);
        }
    }

    /** A full file system fails here with an exception, whereas an access through the mapping would cause SIGBUS. */
    private static void writeZeros(final FileChannel channel, final int offset, final int length) throws IOException
    {
        final ByteBuffer zeros = ByteBuffer.allocate(Math.min(CHUNK_BYTES, length));
        int written = 0;
        while (written < length)
        {
            written += channel.write(zeros.clear().limit(Math.min(CHUNK_BYTES, length - written)), (long)offset + written);
        }
    }

    private int allocateChunk(final int index) throws IOException
    {
        try (FileChannel channel = FileChannel.open(sparseFile, StandardOpenOption.READ, StandardOpenOption.WRITE))
        {
            final ByteBuffer instance = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
            if (Long.BYTES != channel.read(instance, LiveLog.INSTANCE_OFFSET) || instance.getLong(0) != log.instance())
            {
                throw new IOException("another process has replaced the file");
            }

            final int count = Math.min(CHUNK_ROWS, rowsMax() - index);
            writeZeros(channel, log.row(index), count * LiveLog.ROW_LENGTH);
            writeZeros(channel, log.row(rowsMax()) + index * ReadLease.LENGTH, count * ReadLease.LENGTH);

            return count;
        }
    }

    int add(final String name)
    {
        final long marketId = MarketId.of(name);
        if (0 == freeCount())
        {
            throw new IllegalStateException("market '" + name + "' exceeds the limit of " + marketsMax + " markets");
        }

        final int index = reusable.isEmpty() ? unusedRow() : reusable.popInt();
        log.addMarket(index, marketId, name);
        marketCount++;

        return index;
    }

    private int unusedRow()
    {
        final int index = log.rowCount();
        try
        {
            if (null != sparseFile && 0 == index % CHUNK_ROWS)
            {
                Interrupts.deferDuring(() -> allocateChunk(index));
            }
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(sparseFile + " cannot take another market: " + ex + ". Free some space there", ex);
        }

        return index;
    }

    void remove(final int index)
    {
        if (index < 0 || index >= log.rowCount() || null == log.market(index))
        {
            throw new IllegalArgumentException("row " + index + " has no market");
        }

        log.removeMarket(index);
        marketCount--;
        if (index >= log.releasedRowCount())
        {
            reusable.pushInt(index);
        }
    }

    int freeCount()
    {
        return marketsMax - marketCount;
    }
}
