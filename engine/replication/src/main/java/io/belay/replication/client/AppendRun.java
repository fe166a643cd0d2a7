package io.belay.replication.client;

import io.belay.replication.log.FrameRun;
import io.belay.wire.FrameBatch;
import io.belay.wire.FrameBatchBuilder;
import org.agrona.DirectBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * A run of first attempts from one session to one market, with consecutive sequences. The payloads are contiguous in a buffer,
 * each prefixed with its length.
 */
final class AppendRun implements FrameRun
{
    static final int HEADER_LENGTH = Integer.BYTES;

    /** The first remaining append. The others differ from it only in sequence and payload. */
    final Append first = new Append();
    long marketId;
    int count;

    /** Returns whether an append can join the end of this run. */
    boolean isContinuedBy(final long otherMarketId, final Append append)
    {
        return marketId == otherMarketId && first.session == append.session &&
            first.clientSequence + count == append.clientSequence && append.clientSequence > first.clientSequence &&
            first.incarnation == append.incarnation && first.refusalsSeen == append.refusalsSeen;
    }

    /**
     * Starts an empty run with the fields of the given append. The length prefix of the first payload is at {@code headerOffset}.
     */
    void begin(final long runMarketId, final Append template, final DirectBuffer payloads, final int headerOffset)
    {
        marketId = runMarketId;
        count = 0;
        first.session = template.session;
        first.clientSequence = template.clientSequence;
        first.incarnation = template.incarnation;
        first.refusalsSeen = template.refusalsSeen;
        first.attempt = Attempt.FIRST;
        first.buffer = payloads;
        moveTo(headerOffset);
    }

    void removeFirst()
    {
        count--;
        if (count > 0)
        {
            first.clientSequence++;
            moveTo(first.offset + first.length);
        }
    }

    /** Removes the first appends, and returns the total length of their payloads. */
    int removeFirst(final int removed)
    {
        int bytes = 0;
        for (int i = 0; i < removed; i++)
        {
            bytes += first.length;
            removeFirst();
        }

        return bytes;
    }

    private void moveTo(final int headerOffset)
    {
        first.offset = headerOffset + HEADER_LENGTH;
        first.length = lengthOf(first.offset);
    }

    /** Returns how many of the first appends fit into one batch, stopping before a frame that is too long. */
    int countFitting(final long countMax, final int frameLengthMax, final int batchLengthMax)
    {
        int fitting = 0;
        int batchLength = FrameBatch.FRAMES_OFFSET;
        for (int at = first.offset; fitting < Math.min(count, countMax); fitting++)
        {
            final int length = lengthOf(at);
            batchLength += FrameBatch.FRAME_HEADER_LENGTH + length;
            if (length > frameLengthMax || batchLength > batchLengthMax)
            {
                break;
            }
            at += length + HEADER_LENGTH;
        }

        return fitting;
    }

    @Override
    public void addTo(final FrameBatchBuilder builder, final int frameCount)
    {
        for (int i = 0, at = first.offset; i < frameCount; i++)
        {
            final int length = lengthOf(at);
            builder.add(first.buffer, at, length);
            at += length + HEADER_LENGTH;
        }
    }

    private int lengthOf(final int payloadOffset)
    {
        return first.buffer.getInt(payloadOffset - HEADER_LENGTH, LITTLE_ENDIAN);
    }

    @Override
    public long clientId()
    {
        return first.session.clientId;
    }

    @Override
    public long firstSequence()
    {
        return first.clientSequence;
    }

    @Override
    public boolean isCompact()
    {
        return first.session.usesBatches;
    }
}
