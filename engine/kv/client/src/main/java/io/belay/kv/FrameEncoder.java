package io.belay.kv;

import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.BooleanType;
import io.belay.sbe.kv.KvCommandDecoder;
import io.belay.sbe.kv.KvCommandEncoder;
import io.belay.sbe.kv.KvFormatEncoder;
import io.belay.sbe.kv.KvPinEncoder;
import io.belay.sbe.kv.KvTransactionDecoder;
import io.belay.sbe.kv.KvTransactionEncoder;
import io.belay.sbe.kv.KvUpkeepEncoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import io.belay.sbe.kv.UpkeepKind;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;

/** Encodes the frames that a client appends to a store's log. */
final class FrameEncoder
{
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

    /** Copies a command that any client has encoded, and directs its response to this client. */
    void encodeResend(final PendingCommand slot, final byte[] bytes)
    {
        slot.bytes.putBytes(0, bytes);
        slot.length = bytes.length;
        final int template = Defect.NONE == MessageGuard.check(slot.bytes, 0, bytes.length) ? Entry.templateId(slot.bytes, 0) : 0;
        final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
        if (KvTransactionDecoder.TEMPLATE_ID == template)
        {
            slot.isTransaction = true;
            slot.start = new KvTransactionDecoder().wrapAndApplyHeader(slot.bytes, 0, headerDecoder).start();
            transaction.wrapAndApplyHeader(slot.bytes, 0, header).session(session).ticket(slot.ticket);
        }
        else if (KvCommandDecoder.TEMPLATE_ID == template)
        {
            slot.start = new KvCommandDecoder().wrapAndApplyHeader(slot.bytes, 0, headerDecoder).start();
            command.wrapAndApplyHeader(slot.bytes, 0, header).session(session).ticket(slot.ticket);
        }
        else
        {
            throw new IllegalArgumentException("these " + bytes.length + " bytes are not a valid store command");
        }
    }

    void encodeCompaction(final PendingCommand slot, final long limit)
    {
        slot.length = new KvUpkeepEncoder().wrapAndApplyHeader(slot.bytes, 0, header).session(session).ticket(slot.ticket)
            .number(limit).kind(UpkeepKind.COMPACT).limit();
    }

    void encodePin(final PendingCommand slot, final long pinId, final long timestamp, final long durationMs)
    {
        slot.length = pin.wrapAndApplyHeader(slot.bytes, 0, header).session(session).ticket(slot.ticket).pin(pinId)
            .timestamp(timestamp).durationMs(durationMs).limit();
    }

    void encodeUpgrade(final PendingCommand slot)
    {
        slot.length = new KvFormatEncoder().wrapAndApplyHeader(slot.bytes, 0, header).session(session).ticket(slot.ticket)
            .capacity(0).format((short)StoreFormat.NEWEST).creates(BooleanType.F).limit();
    }

    void setStart(final PendingCommand slot, final long start)
    {
        slot.start = start;
        slot.needsStart = false;
        if (slot.isTransaction)
        {
            transaction.wrapAndApplyHeader(slot.bytes, 0, header).start(start);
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
            transaction.wrapAndApplyHeader(slot.bytes, 0, header).sent(presentTimestamp).attempt(slot.attempt + 1)
                .previousStart(null == previous ? 0 : previous.start).previousSequence(null == previous ? 0 : previous.ticket);
        }
    }
}
