package io.belay.kv;

import io.belay.sbe.kv.KvImportEncoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import org.agrona.MutableDirectBuffer;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/** Collects the keys of a transfer into KvImport frames, and appends them to the destination one at a time. */
final class ImportWriter
{
    /** A frame blocks the destination's thread for about a millisecond. */
    private static final int SHORT_FRAME_BYTES = 32 << 10;
    private static final int LONG_FRAME_BYTES = 256 << 10;
    private static final int HEAD_BYTES = MessageHeaderEncoder.ENCODED_LENGTH + KvImportEncoder.BLOCK_LENGTH +
        KvImportEncoder.ItemsEncoder.sbeHeaderSize() + KvImportEncoder.bytesHeaderLength();
    private static final int ROW_BYTES = KvImportEncoder.ItemsEncoder.sbeBlockLength();

    private final Connection connection;
    private final ShardConnection destination;
    private final long transfer;
    private final LongConsumer onFlushed;
    private final List<Row> rows = new ArrayList<>();
    private int length = HEAD_BYTES;
    private int frameBytes = SHORT_FRAME_BYTES;
    private long number;
    private long count;

    /** A part of an item's value. The timestamp is 0 for a key to delete. */
    private record Row(Item item, long timestamp, int offset, int length)
    {
    }

    /** @param onFlushed receives the time that each frame has taken. */
    ImportWriter(
        final Connection connection, final ShardConnection destination, final long transfer, final LongConsumer onFlushed)
    {
        this.connection = connection;
        this.destination = destination;
        this.transfer = transfer;
        this.onFlushed = onFlushed;
    }

    /** Favours throughput from now on, because the changes must be copied faster than clients make them. */
    void useLongFrames()
    {
        frameBytes = LONG_FRAME_BYTES;
    }

    /** Returns the number of items added. */
    long count()
    {
        return count;
    }

    /** @param item its expiry is the remaining TTL. */
    void add(final Item item, final boolean isDeleted)
    {
        final int lengthMax = destination.log.lengthMax();
        final int rowLength = ROW_BYTES + item.key().length;
        if (length + rowLength + item.value().length > Math.min(frameBytes, lengthMax))
        {
            flush();
        }

        int offset = 0;
        do
        {
            if (offset > 0)
            {
                flush();
            }

            final int partLength = Math.min(item.value().length - offset, Math.max(1, lengthMax - length - rowLength));
            rows.add(new Row(item, isDeleted ? 0 : item.timestamp(), offset, partLength));
            length += rowLength + partLength;
            offset += partLength;
        }
        while (offset < item.value().length);

        count++;
    }

    /** Blocks until the destination has applied everything that was added. */
    void flush()
    {
        if (rows.isEmpty())
        {
            return;
        }

        final long startNs = connection.nanoTime();
        number++;
        final Answer answer = connection.call(destination, (commands) -> commands.addFrame(this::encode));
        if (!answer.isDone())
        {
            throw RangeTransfer.failure(connection, answer, destination);
        }

        rows.clear();
        length = HEAD_BYTES;
        onFlushed.accept(connection.nanoTime() - startNs);
    }

    private int encode(final MutableDirectBuffer buffer, final long session, final long ticket)
    {
        final KvImportEncoder frame = new KvImportEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
            .session(session).ticket(ticket).transfer(transfer).number(number);
        final KvImportEncoder.ItemsEncoder items = frame.itemsCount(rows.size());
        final ByteBuffer bytes = ByteBuffer.allocate(length);
        for (final Row row : rows)
        {
            items.next().timestamp(row.timestamp).ttl(row.item.expiry()).valueOffset(row.offset).partLength(row.length)
                .keyLength(row.item.key().length);
            bytes.put(row.item.key()).put(row.item.value(), row.offset, row.length);
        }

        return frame.putBytes(bytes.array(), 0, bytes.position()).limit();
    }
}
