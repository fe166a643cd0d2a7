package io.belay.kv;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

import io.belay.sbe.kv.KvImportEncoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import org.agrona.MutableDirectBuffer;

/**
 * Collects the keys of a transfer into KvImport frames. One frame at a time is in flight, so that retries cannot reorder them,
 * and the next one is collected meanwhile.
 */
final class ImportWriter
{
    private static final int HEAD_BYTES = MessageHeaderEncoder.ENCODED_LENGTH + KvImportEncoder.BLOCK_LENGTH +
        KvImportEncoder.ItemsEncoder.sbeHeaderSize() + KvImportEncoder.bytesHeaderLength();
    private static final int ROW_BYTES = KvImportEncoder.ItemsEncoder.sbeBlockLength();

    private final Connection connection;
    private final ShardConnection destination;
    private final long transfer;
    private final Runnable onSent;
    private final List<Row> rows = new ArrayList<>();
    private int length = HEAD_BYTES;
    private int frameBytes;
    /** The response to a frame that has failed, or null. */
    private Answer rejection;
    private long sentCount;
    private long answeredCount;
    private long count;

    /** A part of an item's value. The timestamp is 0 for a key to delete. */
    private record Row(Item item, long timestamp, int offset, int length)
    {
    }

    /** @param onSent runs after each frame has been sent. */
    ImportWriter(
        final Connection connection,
        final ShardConnection destination,
        final long transfer,
        final int frameBytes,
        final Runnable onSent)
    {
        this.connection = connection;
        this.destination = destination;
        this.transfer = transfer;
        this.frameBytes = frameBytes;
        this.onSent = onSent;
    }

    /** Favours throughput from now on, because the changes must be copied faster than clients make them. */
    void useLongFrames()
    {
        frameBytes = MovePacer.LONG_FRAME_BYTES;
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
            send();
        }

        int offset = 0;
        do
        {
            if (offset > 0)
            {
                send();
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
        send();
        awaitSent();
    }

    /** Blocks until the destination has applied the frames that were sent. Each has its own timeout. */
    void awaitSent()
    {
        while (answeredCount < sentCount)
        {
            connection.withLock(() -> connection.await((nowNs) -> answeredCount == sentCount, Long.MAX_VALUE));
        }

        if (null != rejection)
        {
            throw RangeTransfer.failure(connection, rejection, destination);
        }
    }

    private void send()
    {
        if (rows.isEmpty())
        {
            return;
        }

        awaitSent();
        connection.send(destination, this::encode, this::onAnswer);
        sentCount++;
        rows.clear();
        length = HEAD_BYTES;
        onSent.run();
    }

    private void onAnswer(final Answer answer)
    {
        answeredCount++;
        rejection = answer.isDone() ? null : answer.copy();
    }

    private int encode(final MutableDirectBuffer buffer, final long session, final long ticket)
    {
        final KvImportEncoder frame = new KvImportEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
            .session(session).ticket(ticket).transfer(transfer).number(sentCount + 1);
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
