package io.belay.replication.client;

import io.belay.sbe.client.AppendBatchDecoder;
import io.belay.wire.FrameBatch;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Collects one client's appends in arrival order, so that consecutive appends can be admitted as one run. The owner drains the
 * queue after each poll or group commit; appends remain only while the WAL stream is back pressured.
 */
final class AppendQueue
{
    /** Longer frames bypass the queue, because copying them costs more than batching saves. */
    static final int FRAME_LENGTH_MAX = 8 << 10;

    private final UnsafeBuffer payloads = new UnsafeBuffer(new byte[0]);
    private final List<AppendRun> runs = new ArrayList<>();
    private final Append template = new Append();
    private int head;
    private int tail;
    private int length;

    boolean hasCapacity(final int bytes)
    {
        return length + bytes <= FrameBatch.LENGTH_MAX;
    }

    void add(final long marketId, final Append append)
    {
        reserve(AppendRun.HEADER_LENGTH + append.length);
        payloads.putInt(length, append.length, LITTLE_ENDIAN);
        payloads.putBytes(length + AppendRun.HEADER_LENGTH, append.buffer, append.offset, append.length);
        extend(marketId, append, 1);
    }

    /** Adds the appends of a valid batch whose payloads are in the given range of its buffer. */
    void add(final ClientSession session, final AppendBatchDecoder batch, final int offset, final int bytes)
    {
        reserve(bytes);
        payloads.putBytes(length, batch.buffer(), offset, bytes);
        template.session = session;
        template.clientSequence = batch.clientSequence();
        for (final AppendBatchDecoder.RunsDecoder run : batch.runs())
        {
            template.incarnation = run.incarnation();
            template.refusalsSeen = run.refusalsSeen();
            extend(run.marketId(), template, run.appendCount());
            template.clientSequence += run.appendCount();
        }
    }

    private void reserve(final int bytes)
    {
        if (length + bytes > payloads.capacity())
        {
            payloads.wrap(Arrays.copyOf(payloads.byteArray(), BitUtil.findNextPositivePowerOfTwo(length + bytes)));
        }
    }

    /** Accounts for payloads that were just copied to the end of the buffer, extending the last run or starting a new one. */
    private void extend(final long marketId, final Append first, final int count)
    {
        if (head == tail || !runs.get(tail - 1).isContinuedBy(marketId, first))
        {
            if (tail == runs.size())
            {
                runs.add(new AppendRun());
            }
            runs.get(tail++).begin(marketId, first, payloads, length);
        }

        runs.get(tail - 1).count += count;
        for (int i = 0; i < count; i++)
        {
            length += AppendRun.HEADER_LENGTH + payloads.getInt(length, LITTLE_ENDIAN);
        }
    }

    boolean isEmpty()
    {
        return head == tail;
    }

    /** Returns the source of the appends; the queue must not be empty. */
    int sourceId()
    {
        return first().first.session.sourceId;
    }

    AppendRun first()
    {
        return runs.get(head);
    }

    void removeFirst()
    {
        head++;
        if (head == tail)
        {
            head = 0;
            tail = 0;
            length = 0;
        }
    }
}
