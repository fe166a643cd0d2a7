package io.belay.simulator;

import io.belay.sbe.kv.KvCommandDecoder;
import io.belay.sbe.kv.KvTransactionDecoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.Operation;
import io.belay.wire.Entry;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.List;

/**
 * A KvCommand or a KvTransaction, decoded for the reference model of a store.
 *
 * @param previous      the command that must be decided first, or null.
 * @param previousStart the start timestamp of that command.
 */
record SimCommand(Id id, long start, Id previous, long previousStart, List<Op> ops)
{
    /** Identifies a command, regardless of its start timestamp. */
    record Id(long client, long sequence)
    {
    }

    /** One read or write. Keys and values are hexadecimal. For a range, {@code value} is the end key; for an add, the bounds. */
    record Op(Operation kind, String key, String value, long number)
    {
        boolean isExpire()
        {
            return Operation.EXPIRE == kind || Operation.EXPIRE_AT == kind;
        }

        boolean isPut()
        {
            return Operation.PUT == kind || Operation.PUT_UNTIL == kind || keepsTtl();
        }

        boolean keepsTtl()
        {
            return Operation.PUT_KEEPING_TTL == kind || Operation.ADD == kind;
        }

        /** Returns whether the operation gives its key a TTL or an absolute expiry. */
        boolean setsExpiry()
        {
            return (isPut() || isExpire()) && !keepsTtl() && 0 != number;
        }

        boolean hasAbsoluteExpiry()
        {
            return Operation.PUT_UNTIL == kind || Operation.EXPIRE_AT == kind;
        }
    }

    /** Reads the keys and values of a message, one after the other. */
    private static final class Bytes
    {
        private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
        private int offset;

        String next(final long length)
        {
            final String text = SimKeys.text(buffer, offset, (int)length);
            offset += (int)length;

            return text;
        }
    }

    static SimCommand of(final byte[] message)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(message);

        return isTransaction(message) ? of(new KvTransactionDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder())) :
            of(new KvCommandDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder()));
    }

    static boolean isTransaction(final byte[] message)
    {
        return KvTransactionDecoder.TEMPLATE_ID == Entry.templateId(new UnsafeBuffer(message), 0);
    }

    private static SimCommand of(final KvCommandDecoder command)
    {
        final Bytes bytes = new Bytes();
        command.ops().forEach((row) -> { });
        command.wrapBytes(bytes.buffer);
        final List<Op> ops = new ArrayList<>();
        for (final KvCommandDecoder.OpsDecoder row : command.sbeRewind().ops())
        {
            ops.add(new Op(
                Operation.valueOf(row.kind().name()), bytes.next(row.keyLength()), bytes.next(row.valueLength()), row.number()));
        }

        return new SimCommand(new Id(command.client(), command.sequence()), command.start(), null, 0, ops);
    }

    private static SimCommand of(final KvTransactionDecoder command)
    {
        final Bytes bytes = new Bytes();
        command.ops().forEach((row) -> { });
        command.wrapBytes(bytes.buffer);
        final List<Op> ops = new ArrayList<>();
        for (final KvTransactionDecoder.OpsDecoder row : command.sbeRewind().ops())
        {
            ops.add(new Op(row.kind(), bytes.next(row.keyLength()), bytes.next(row.valueLength()), row.number()));
        }

        final Id previous = 0 == command.previousSequence() ? null : new Id(command.client(), command.previousSequence());

        return new SimCommand(
            new Id(command.client(), command.sequence()), command.start(), previous, command.previousStart(), ops);
    }
}
