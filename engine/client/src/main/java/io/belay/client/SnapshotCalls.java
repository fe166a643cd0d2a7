package io.belay.client;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

import io.belay.sbe.client.MessageHeaderDecoder;
import io.belay.sbe.client.SnapshotPutAnswerDecoder;
import io.belay.support.thread.Interrupts;
import io.belay.transport.OutboundStream;
import io.belay.transport.TransportException;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;

/**
 * Runs a blocking snapshot upload on the caller's thread: sends chunks and polls the client until the upload completes.
 */
final class SnapshotCalls
{
    private static final int TEXT_HEADER_LENGTH = SnapshotPutAnswerDecoder.textHeaderLength();

    private final LongSupplier sessionId;
    private final SnapshotPublisher publisher;
    private final IntSupplier poll;
    private final Runnable requireUsable;
    private final BooleanSupplier isCancelled;
    private final NanoClock clock;
    private final IdleStrategy idleStrategy;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final SnapshotPutAnswerDecoder answer = new SnapshotPutAnswerDecoder();
    private long lastCorrelationId;
    private SnapshotUpload upload;

    /**
     * Creates an uploader for one session.
     *
     * @param sessionId     supplies the session's id.
     * @param requests      the stream to the node.
     * @param poll          polls the client, which calls {@link #onResponse} for each snapshot response.
     * @param requireUsable throws if the session has ended.
     * @param isCancelled   returns whether to stop waiting.
     * @param clock         the client's clock.
     * @param idleStrategy  waits between polls.
     */
    SnapshotCalls(
        final LongSupplier sessionId,
        final OutboundStream requests,
        final IntSupplier poll,
        final Runnable requireUsable,
        final BooleanSupplier isCancelled,
        final NanoClock clock,
        final IdleStrategy idleStrategy)
    {
        this.sessionId = sessionId;
        publisher = new SnapshotPublisher(requests);
        this.poll = poll;
        this.requireUsable = requireUsable;
        this.isCancelled = isCancelled;
        this.clock = clock;
        this.idleStrategy = idleStrategy;
    }

    /** Uploads a snapshot and returns the result. The caller closes {@code bytes}. */
    SnapshotOutcome store(
        final long marketId,
        final long txid,
        final SnapshotBytes bytes,
        final long timeoutNs,
        final SnapshotProgress progress)
    {
        requireUsable.run();
        if (null != upload)
        {
            throw new IllegalStateException("a snapshot upload is in progress: " + SnapshotProgress.class.getSimpleName() +
                " and outcome handlers must not store another one");
        }

        final long startNs = clock.nanoTime();
        upload = new SnapshotUpload(
            sessionId.getAsLong(), ++lastCorrelationId, marketId, txid, bytes, publisher, startNs);
        try
        {
            await(startNs, timeoutNs, progress);

            return upload.outcome();
        }
        finally
        {
            upload = null;
        }
    }

    private void await(final long startNs, final long timeoutNs, final SnapshotProgress progress)
    {
        long reportedLength = -1;
        while (!upload.hasEnded())
        {
            final int count = sendAndPoll();
            if (reportedLength != upload.ackedLength())
            {
                reportedLength = upload.ackedLength();
                progress.onProgress(reportedLength, upload.totalLength());
            }
            if (!upload.hasEnded() && clock.nanoTime() - startNs >= timeoutNs)
            {
                upload.end(SnapshotResult.UNKNOWN, "the upload timed out: the node received " + reportedLength + " of " +
                    upload.totalLength() + " bytes within " + timeoutNs / 1_000_000 + " ms");
            }
            if (!upload.hasEnded() && isCancelled.getAsBoolean())
            {
                upload.end(SnapshotResult.UNKNOWN, (Interrupts.isPending() ? "the thread was interrupted" :
                    "the client was closed") + " after the node received " + reportedLength + " of " + upload.totalLength() +
                    " bytes");
            }
            if (!upload.hasEnded())
            {
                idleStrategy.idle(count);
            }
        }
    }

    /**
     * Sends and polls once. A lost node results in UNKNOWN instead of an exception, because the snapshot may have been stored.
     */
    private int sendAndPoll()
    {
        try
        {
            final int sent = upload.send(clock.nanoTime());
            final int polled = poll.getAsInt();
            if (!upload.hasEnded())
            {
                requireUsable.run();
            }

            return sent + polled;
        }
        catch (final TransportException | BelayException ex)
        {
            upload.end(SnapshotResult.UNKNOWN, ex.getMessage());

            return 1;
        }
    }

    /** Validates and processes a SnapshotPutAnswer of the given length. Returns false if it is malformed or unexpected. */
    boolean onResponse(final DirectBuffer buffer, final int offset, final int length)
    {
        if (length < MessageHeaderDecoder.ENCODED_LENGTH + SnapshotPutAnswerDecoder.BLOCK_LENGTH + TEXT_HEADER_LENGTH)
        {
            return false;
        }

        header.wrap(buffer, offset);
        final int textOffset = MessageHeaderDecoder.ENCODED_LENGTH + header.blockLength();
        final int available = length - textOffset - TEXT_HEADER_LENGTH;
        if (header.blockLength() < SnapshotPutAnswerDecoder.BLOCK_LENGTH || available < 0)
        {
            return false;
        }

        final int textLength = buffer.getInt(offset + textOffset, LITTLE_ENDIAN);
        if (textLength < 0 || textLength > available)
        {
            return false;
        }

        answer.wrapAndApplyHeader(buffer, offset, header);
        final int code = answer.codeRaw();
        final long correlationId = answer.correlationId();
        final long nextOffset = answer.nextOffset();

        return null == upload ? correlationId <= lastCorrelationId :
            upload.onResponse(code, correlationId, nextOffset, answer.text(), clock.nanoTime());
    }
}
