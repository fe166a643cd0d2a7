package io.belay.replication;

import io.belay.sbe.client.AppendBatchDecoder;
import io.belay.sbe.client.AppendDecoder;
import io.belay.sbe.client.MessageHeaderDecoder;
import io.belay.sbe.client.SnapshotPutDecoder;
import io.belay.sbe.runner.RunnerCloseDecoder;
import io.belay.sbe.runner.RunnerCommandDecoder;
import io.belay.sbe.runner.RunnerConfirmDecoder;
import io.belay.sbe.runner.RunnerOpenDecoder;
import io.belay.sbe.runner.RunnerSessionCommandDecoder;
import io.belay.sbe.runner.RunnerSessionOpenDecoder;
import io.belay.sbe.runner.RunnerSessionOpenEncoder;
import io.belay.transport.internal.SenderNames;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.FrameBatch;
import io.belay.wire.MessageGuard;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteOrder;
import java.util.function.LongPredicate;

/**
 * Authenticates what clients with their own secrets append to the market of a state machine. It writes the secret's name into the
 * frames of sessions, so that the log states the sender, and drops what only a replica may send. Allocates nothing.
 */
final class SenderAuthentication
{
    /** The sender is the first field of all frames that have one. */
    private static final int SENDER_OFFSET = Entry.HEADER_LENGTH;

    private final LongPredicate isCommandMarket;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final AppendDecoder append = new AppendDecoder();
    private final AppendBatchDecoder batch = new AppendBatchDecoder();
    private final SnapshotPutDecoder snapshot = new SnapshotPutDecoder();
    private final RunnerSessionOpenEncoder open = new RunnerSessionOpenEncoder();
    private final RunnerCommandDecoder command = new RunnerCommandDecoder();
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[0]);

    SenderAuthentication(final LongPredicate isCommandMarket)
    {
        this.isCommandMarket = isCommandMarket;
    }

    /** Returns false if the request must be dropped. Modifies the buffer, which is the inbound stream's private copy. */
    boolean authenticate(final DirectBuffer buffer, final int offset, final int length, final String sender)
    {
        if (sender.isEmpty() || Defect.NONE != MessageGuard.check(buffer, offset, length))
        {
            return true;
        }

        message.wrap(buffer, offset, length);

        return switch (Entry.templateId(message, 0))
        {
            case AppendDecoder.TEMPLATE_ID ->
            {
                final int frameLength = append.wrapAndApplyHeader(message, 0, header).bytesLength();
                yield onFrame(append.marketId(), length - frameLength, frameLength, sender);
            }
            case AppendBatchDecoder.TEMPLATE_ID -> onBatch(sender);
            case SnapshotPutDecoder.TEMPLATE_ID ->
                !isCommandMarket.test(snapshot.wrapAndApplyHeader(message, 0, header).marketId());
            default -> true;
        };
    }

    private boolean onBatch(final String sender)
    {
        long count = 0;
        for (final AppendBatchDecoder.RunsDecoder run : batch.wrapAndApplyHeader(message, 0, header).runs())
        {
            count += run.appendCount();
        }

        int offset = message.capacity() - batch.payloadsLength();
        if (count != FrameBatch.countPayloads(message, offset, message.capacity() - offset, Integer.BYTES))
        {
            return true; // It is reported as malformed when it is decoded.
        }

        boolean isAllowed = true;
        for (final AppendBatchDecoder.RunsDecoder run : batch.sbeRewind().runs())
        {
            for (int left = run.appendCount(); left > 0; left--)
            {
                final int length = message.getInt(offset, ByteOrder.LITTLE_ENDIAN);
                isAllowed &= onFrame(run.marketId(), offset + Integer.BYTES, length, sender);
                offset += Integer.BYTES + length;
            }
        }

        return isAllowed;
    }

    private boolean onFrame(final long marketId, final int offset, final int length, final String sender)
    {
        if (length < Entry.HEADER_LENGTH || RunnerCommandDecoder.SCHEMA_ID != Entry.schemaId(message, offset) ||
            !isCommandMarket.test(marketId) || Defect.NONE != MessageGuard.check(message, offset, length))
        {
            return true;
        }

        return switch (Entry.templateId(message, offset))
        {
            case RunnerSessionOpenDecoder.TEMPLATE_ID ->
            {
                open.wrap(message, offset + Entry.HEADER_LENGTH).sender(SenderNames.hashOf(sender)).principal(sender);
                yield true;
            }
            case RunnerSessionCommandDecoder.TEMPLATE_ID, RunnerConfirmDecoder.TEMPLATE_ID ->
            {
                message.putInt(offset + SENDER_OFFSET, SenderNames.hashOf(sender), ByteOrder.LITTLE_ENDIAN);
                yield true;
            }

            // The frames of version 0.3 have no effect on authenticated sessions. A negative session is the primary's.
            case RunnerCommandDecoder.TEMPLATE_ID ->
                command.wrap(message, offset + Entry.HEADER_LENGTH, RunnerCommandDecoder.BLOCK_LENGTH, 0).session() > 0;
            case RunnerOpenDecoder.TEMPLATE_ID, RunnerCloseDecoder.TEMPLATE_ID -> true;
            default -> false;
        };
    }
}
