package io.belay.kv;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.belay.sbe.kv.KvCommandDecoder;
import io.belay.sbe.kv.KvCommandEncoder;
import io.belay.sbe.kv.KvCommitDecoder;
import io.belay.sbe.kv.KvCommitEncoder;
import io.belay.sbe.kv.KvPinEncoder;
import io.belay.sbe.kv.KvTransactionDecoder;
import io.belay.sbe.kv.KvTransactionEncoder;
import io.belay.sbe.kv.KvUpkeepEncoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import io.belay.sbe.kv.Operation;
import io.belay.sbe.kv.UpkeepKind;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Encodes the frames that a client appends to a store's log. */
final class FrameEncoder
{
    /** A primary aborts an undecided transaction whose floor is more than a minute old. 0 would mean that there is no floor. */
    private static final long EXPIRED_FLOOR = 1;

    private final long session;
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final KvCommandEncoder command = new KvCommandEncoder();
    private final KvTransactionEncoder transaction = new KvTransactionEncoder();
    private final KvPinEncoder pin = new KvPinEncoder();

    FrameEncoder(final long session)
    {
        this.session = session;
    }

    /**
     * Encodes a batch. A KvTransaction is slightly longer than a KvCommand, so a batch that only just fits into a frame remains
     * a KvCommand in format 4.
     */
    void encodeBatch(final PendingCommand slot, final Batch batch, final boolean isUpgraded, final int lengthMax)
    {
        if (isUpgraded)
        {
            batch.encode(transaction.wrapAndApplyHeader(slot.bytes, 0, header).session(session).ticket(slot.ticket)
                .client(session).sequence(slot.ticket));
            slot.length = transaction.limit();
            slot.isTransaction = slot.length <= lengthMax || batch.needsUpgrade();
            slot.mustBeOldest = !slot.isTransaction;
        }

        if (!slot.isTransaction)
        {
            batch.encode(command.wrapAndApplyHeader(slot.bytes, 0, header).session(session).ticket(slot.ticket).client(session)
                .sequence(slot.ticket));
            slot.length = command.limit();
        }

        slot.isOrdered = true;
        slot.isStartIndependent = batch.isStartIndependent();
        slot.isBatchable = batch.isBatchable() && !slot.mustBeOldest;
    }

    /**
     * Encodes one shard's part of a transaction.
     *
     * @param head a KvPrepare or KvCommit whose command is empty.
     */
    void encodePart(final PendingCommand slot, final byte[] head, final Batch batch, final long sequence)
    {
        slot.bytes.putBytes(0, head);
        slot.commandOffset = head.length;
        batch.encode(transaction.wrapAndApplyHeader(slot.bytes, head.length, header).session(session).ticket(slot.ticket)
            .client(session).sequence(sequence));
        slot.length = transaction.limit();
        slot.bytes.putInt(head.length - Integer.BYTES, slot.length - head.length, LITTLE_ENDIAN);
        slot.isTransaction = true;
    }

    /**
     * Copies a command that any client has encoded, and directs its response to this client. A KvCommit only fetches its result,
     * or else aborts, because the secondaries may have lost their prepares in a rebuild.
     */
    void encodeResend(final PendingCommand slot, final byte[] bytes)
    {
        slot.bytes.putBytes(0, bytes);
        slot.length = bytes.length;
        final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
        if (KvCommitDecoder.TEMPLATE_ID == templateOf(slot.bytes, 0, bytes.length))
        {
            final KvCommitDecoder commit = new KvCommitDecoder().wrapAndApplyHeader(slot.bytes, 0, headerDecoder);
            commit.skipSecondaries();
            slot.commandOffset = bytes.length - commit.commandLength();
            new KvCommitEncoder().wrap(slot.bytes, MessageHeaderEncoder.ENCODED_LENGTH).floor(EXPIRED_FLOOR);
        }

        final int template = templateOf(slot.bytes, slot.commandOffset, bytes.length - slot.commandOffset);
        if (KvTransactionDecoder.TEMPLATE_ID == template)
        {
            slot.isTransaction = true;
            slot.start = new KvTransactionDecoder().wrapAndApplyHeader(slot.bytes, slot.commandOffset, headerDecoder).start();
            transaction.wrapAndApplyHeader(slot.bytes, slot.commandOffset, header).session(session).ticket(slot.ticket);
        }
        else if (KvCommandDecoder.TEMPLATE_ID == template && 0 == slot.commandOffset)
        {
            slot.start = new KvCommandDecoder().wrapAndApplyHeader(slot.bytes, 0, headerDecoder).start();
            command.wrapAndApplyHeader(slot.bytes, 0, header).session(session).ticket(slot.ticket);
        }
        else
        {
            throw notACommand(bytes);
        }
    }

    /** Returns the template id of a message, or 0 if it is malformed. */
    static int templateOf(final DirectBuffer buffer, final int offset, final int length)
    {
        return Defect.NONE == MessageGuard.check(buffer, offset, length) ? Entry.templateId(buffer, offset) : 0;
    }

    static IllegalArgumentException notACommand(final byte[] bytes)
    {
        return new IllegalArgumentException("these " + bytes.length + " bytes are not a valid store command");
    }

    static IllegalArgumentException tooLong(final int length, final int lengthMax)
    {
        return new IllegalArgumentException("a command of " + length + " bytes is too long: the limit is " + lengthMax +
            ", set by belay.frame.length.max (at most 1m). Split the command, or store a smaller value");
    }

    /** Recovers the batch from a command that {@link #encodeBatch} has encoded. */
    static Batch decodeBatch(final byte[] bytes)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
        final List<long[]> rows = new ArrayList<>();
        if (KvTransactionDecoder.TEMPLATE_ID == Entry.templateId(buffer, 0))
        {
            new KvTransactionDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder()).ops()
                .forEach((op) -> rows.add(new long[]{ op.kindRaw(), op.keyLength(), op.valueLength(), op.number() }));
        }
        else
        {
            new KvCommandDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder()).ops()
                .forEach((op) -> rows.add(new long[]{ op.kindRaw(), op.keyLength(), op.valueLength(), op.number() }));
        }

        final Batch batch = new Batch();
        int offset = bytes.length - (int)rows.stream().mapToLong((row) -> row[1] + row[2]).sum();
        for (final long[] row : rows)
        {
            final int valueOffset = offset + (int)row[1];
            batch.add(Operation.get((short)row[0]), Arrays.copyOfRange(bytes, offset, valueOffset),
                Arrays.copyOfRange(bytes, valueOffset, valueOffset + (int)row[2]), row[3]);
            offset = valueOffset + (int)row[2];
        }

        return batch;
    }

    void encodeFrame(final PendingCommand slot, final ControlFrames.Frame frame)
    {
        slot.length = frame.encode(slot.bytes, session, slot.ticket);
    }

    void encodeCompaction(final PendingCommand slot, final long limit)
    {
        slot.length = new KvUpkeepEncoder().wrapAndApplyHeader(slot.bytes, 0, header).session(session).ticket(slot.ticket)
            .number(limit).kind(UpkeepKind.COMPACT).limit();
    }

    void encodePin(final PendingCommand slot, final long pinId, final long timestamp, final long durationMs, final long sent)
    {
        slot.length = pin.wrapAndApplyHeader(slot.bytes, 0, header).session(session).ticket(slot.ticket).pin(pinId)
            .timestamp(timestamp).durationMs(durationMs).sent(sent).limit();
    }

    void setStart(final PendingCommand slot, final long start)
    {
        slot.start = start;
        slot.needsStart = false;
        if (slot.isTransaction)
        {
            transaction.wrapAndApplyHeader(slot.bytes, slot.commandOffset, header).start(start);
        }
        else
        {
            command.wrapAndApplyHeader(slot.bytes, 0, header).start(start);
        }
    }

    /**
     * Writes the fields that differ between the attempts of a command.
     *
     * @param previous the command that must be decided first, or null.
     */
    void setAttempt(final PendingCommand slot, final PendingCommand previous, final long presentTimestamp)
    {
        if (slot.isTransaction)
        {
            transaction.wrapAndApplyHeader(slot.bytes, slot.commandOffset, header).sent(presentTimestamp)
                .attempt(slot.attempt + 1).previousStart(null == previous ? 0 : previous.start)
                .previousSequence(null == previous ? 0 : previous.ticket);
        }
    }
}
