package io.belay.replication.snapshot;

import java.nio.ByteBuffer;

import io.belay.journal.Sha256;
import io.belay.sbe.client.MessageHeaderDecoder;
import io.belay.sbe.client.MessageHeaderEncoder;
import io.belay.sbe.client.SnapshotPutAnswerEncoder;
import io.belay.sbe.client.SnapshotPutDecoder;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.ControlledMessageHandler;
import org.agrona.concurrent.MessageHandler;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.OneToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;

/**
 * The queues between the owner agent, which receives clients' messages, and the snapshot thread. Neither thread blocks the other.
 * <p>
 * A part is dropped if its queue is full, so a snapshot never delays an append. The client resends the part when a later one
 * reveals the gap, or after a timeout.
 */
public final class SnapshotUploadQueues
{
    private static final int PART = 1;
    private static final int SESSION_CLOSED = 2;
    private static final int RESPONSE = 3;
    private static final int RESPONSES_LENGTH = 256 << 10;
    private static final int TEXT_LENGTH_MAX = 1_000;
    private static final int DRAIN_LIMIT = 16;
    private static final int BYTES_OFFSET = MessageHeaderDecoder.ENCODED_LENGTH + SnapshotPutDecoder.BLOCK_LENGTH +
        SnapshotPutDecoder.bytesHeaderLength();

    private final OneToOneRingBuffer parts;
    private final OneToOneRingBuffer replies = newRingBuffer(RESPONSES_LENGTH);
    private final ExpandableArrayBuffer staging = new ExpandableArrayBuffer(2_048);
    private final UnsafeBuffer sessionClosed = new UnsafeBuffer(new byte[Long.BYTES]);
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final SnapshotPutDecoder decoder = new SnapshotPutDecoder();
    private final SnapshotPutAnswerEncoder encoder = new SnapshotPutAnswerEncoder();
    private final byte[] digest = new byte[Sha256.LENGTH];
    private final MessageHandler partHandler = this::onMessage;
    private final ControlledMessageHandler onReply = this::onReply;
    private ReplyHandler replyHandler;
    private SnapshotIntake intake;
    private long nowNs;

    /** Sends a response to a client. */
    @FunctionalInterface
    public interface ReplyHandler
    {
        /** Sends one response. Returns false under back pressure. A response for an unknown session is discarded. */
        boolean onReply(long clientSession, DirectBuffer buffer, int offset, int length);
    }

    /**
     * Allocates the queues.
     *
     * @param partsLength the capacity of the queue of parts in bytes, a power of two. A part is limited to an eighth of it.
     */
    public SnapshotUploadQueues(final int partsLength)
    {
        parts = newRingBuffer(partsLength);
    }

    private static OneToOneRingBuffer newRingBuffer(final int length)
    {
        return new OneToOneRingBuffer(new UnsafeBuffer(
            ByteBuffer.allocateDirect(length + RingBufferDescriptor.TRAILER_LENGTH)));
    }

    /** Queues a SnapshotPut message, or drops it if it does not fit. Called by the owner agent. */
    public void onPut(final DirectBuffer buffer, final int offset, final int length)
    {
        if (length <= parts.maxMsgLength())
        {
            parts.write(PART, buffer, offset, length);
        }
    }

    /**
     * Queues the end of a client's session. Called by the owner agent. Returns false if the queue is full; unless the caller
     * retries, the client's uploads are abandoned only after their timeout.
     */
    public boolean onSessionClosed(final long clientSession)
    {
        sessionClosed.putLong(0, clientSession);

        return parts.write(SESSION_CLOSED, sessionClosed, 0, Long.BYTES);
    }

    /** Delivers the queued responses. Called by the owner agent. */
    public int pollReplies(final ReplyHandler handler, final int limit)
    {
        replyHandler = handler;

        return replies.controlledRead(onReply, limit);
    }

    private ControlledMessageHandler.Action onReply(
        final int typeId, final MutableDirectBuffer buffer, final int index, final int length)
    {
        final boolean isSent =
            replyHandler.onReply(buffer.getLong(index), buffer, index + Long.BYTES, length - Long.BYTES);

        return isSent ? ControlledMessageHandler.Action.CONTINUE : ControlledMessageHandler.Action.ABORT;
    }

    /** Delivers the queued messages from clients. Called by the snapshot thread. */
    public int drain(final SnapshotIntake target, final long atNs)
    {
        intake = target;
        nowNs = atNs;

        return parts.read(partHandler, DRAIN_LIMIT);
    }

    private void onMessage(final int typeId, final MutableDirectBuffer buffer, final int index, final int length)
    {
        if (SESSION_CLOSED == typeId)
        {
            intake.onSessionClosed(buffer.getLong(index));
        }
        else if (Defect.NONE == MessageGuard.check(buffer, index, length) &&
            SnapshotPutDecoder.TEMPLATE_ID == Entry.templateId(buffer, index))
        {
            decoder.wrapAndApplyHeader(buffer, index, headerDecoder);
            decoder.getSha256(digest, 0, Sha256.LENGTH);
            intake.onPut(
                new SnapshotPut(
                    decoder.clientSession(),
                    decoder.correlationId(),
                    decoder.marketId(),
                    decoder.txid(),
                    decoder.chunkOffset(),
                    decoder.totalLength(),
                    Digests.orNull(digest)),
                buffer,
                index + BYTES_OFFSET,
                length - BYTES_OFFSET,
                nowNs);
        }
    }

    /** Queues a response. Called by the snapshot thread. Returns false if the queue is full. */
    public boolean respond(final SnapshotUploadResponse respond)
    {
        final String text = respond.text();
        encoder.wrapAndApplyHeader(staging, Long.BYTES, headerEncoder)
            .code(respond.code())
            .correlationId(respond.correlationId())
            .marketId(respond.marketId())
            .txid(respond.txid())
            .nextOffset(respond.nextOffset())
            .text(text.substring(0, Math.min(text.length(), TEXT_LENGTH_MAX)));
        staging.putLong(0, respond.clientSession());

        return replies.write(RESPONSE, staging, 0, encoder.limit());
    }
}
