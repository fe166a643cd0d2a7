package io.belay.kv.state;

import io.belay.kv.wire.Keys;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.KvCommandDecoder;
import io.belay.sbe.kv.KvTransactionDecoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.Operation;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.time.Duration;

/** Decodes a KvCommand or a KvTransaction, and iterates over its reads and writes. */
final class CommandOps
{
    private static final long TTL_MS_MAX = Duration.ofDays(36_500).toMillis();

    final UnsafeBuffer key = new UnsafeBuffer(0, 0);
    /** The value of a put, the end of a range, or the bounds of an add. */
    final UnsafeBuffer value = new UnsafeBuffer(0, 0);
    boolean isTransaction;
    long session;
    long ticket;
    long client;
    long sequence;
    long start;
    /** This and the next three fields are 0 for a KvCommand. */
    long sent;
    long previousStart;
    long previousSequence;
    int attempt;
    int addCount;
    /** The wall-clock timestamp against which absolute expiries are judged. A prepared transaction keeps that of its prepare. */
    long present;
    private final KvCommandDecoder command = new KvCommandDecoder();
    private final KvTransactionDecoder transaction = new KvTransactionDecoder();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final UnsafeBuffer bytes = new UnsafeBuffer(0, 0);
    private KvCommandDecoder.OpsDecoder commandRow;
    private KvTransactionDecoder.OpsDecoder transactionRow;
    private Operation kind;
    private long number;
    private int offset;

    /** Wraps a KvCommand whose encoding has been checked, and returns whether its operations are valid. */
    boolean wrapCommand(final DirectBuffer buffer, final int frameOffset)
    {
        isTransaction = false;
        session = command.wrapAndApplyHeader(buffer, frameOffset, header).session();
        ticket = command.ticket();
        client = command.client();
        sequence = command.sequence();
        start = command.start();
        sent = 0;
        previousStart = 0;
        previousSequence = 0;
        attempt = 0;
        long length = 0;
        for (commandRow = command.ops(); commandRow.hasNext();)
        {
            length += commandRow.next().keyLength() + commandRow.valueLength();
        }

        command.wrapBytes(bytes);

        return isValid(length);
    }

    /** Like {@link #wrapCommand}, for a KvTransaction. */
    boolean wrapTransaction(final DirectBuffer buffer, final int frameOffset)
    {
        isTransaction = true;
        session = transaction.wrapAndApplyHeader(buffer, frameOffset, header).session();
        ticket = transaction.ticket();
        client = transaction.client();
        sequence = transaction.sequence();
        start = transaction.start();
        sent = transaction.sent();
        previousStart = transaction.previousStart();
        previousSequence = transaction.previousSequence();
        attempt = transaction.attempt();
        long length = 0;
        for (transactionRow = transaction.ops(); transactionRow.hasNext();)
        {
            length += transactionRow.next().keyLength() + transactionRow.valueLength();
        }

        transaction.wrapBytes(bytes);

        return isValid(length);
    }

    /** Like {@link #wrapTransaction}, for a buffer that has not been checked and must contain exactly one KvTransaction. */
    boolean wrapEmbedded(final DirectBuffer buffer)
    {
        return Defect.NONE == MessageGuard.check(buffer, 0, buffer.capacity()) &&
            KvTransactionDecoder.TEMPLATE_ID == Entry.templateId(buffer, 0) && wrapTransaction(buffer, 0);
    }

    private boolean isValid(final long length)
    {
        boolean isValid = length == bytes.capacity() && start >= 0;
        addCount = 0;
        for (rewind(); isValid && next();)
        {
            isValid = isOpValid();
            addCount += Operation.ADD == kind ? 1 : 0;
        }

        return isValid && addCount <= StoreFormat.ADDS_MAX;
    }

    private boolean isOpValid()
    {
        return switch (kind)
        {
            case READ_RANGE, DELETE_RANGE -> Math.max(key.capacity(), value.capacity()) <= Keys.BOUND_LENGTH_MAX;
            case PUT, EXPIRE -> Keys.isKey(key) && number >= 0 && number <= TTL_MS_MAX;
            case PUT_UNTIL, EXPIRE_AT -> Keys.isKey(key) && number > 0 && number <= StoreFormat.TIMESTAMP_MAX;
            case ADD -> Keys.isKey(key) && StoreFormat.BOUNDS_LENGTH == value.capacity();
            default -> Keys.isKey(key);
        };
    }

    void rewind()
    {
        if (isTransaction)
        {
            transactionRow = transaction.sbeRewind().ops();
        }
        else
        {
            commandRow = command.sbeRewind().ops();
        }

        offset = 0;
    }

    boolean next()
    {
        if (isTransaction ? !transactionRow.hasNext() : !commandRow.hasNext())
        {
            return false;
        }

        if (isTransaction)
        {
            transactionRow.next();
            load(transactionRow.kind(), transactionRow.number(), transactionRow.keyLength(), (int)transactionRow.valueLength());
        }
        else
        {
            commandRow.next();
            load(Operation.get(commandRow.kindRaw()), commandRow.number(), commandRow.keyLength(), (int)commandRow.valueLength());
        }

        return true;
    }

    private void load(final Operation newKind, final long newNumber, final int keyLength, final int valueLength)
    {
        kind = newKind;
        number = newNumber;
        key.wrap(bytes, offset, keyLength);
        value.wrap(bytes, offset + keyLength, valueLength);
        offset += keyLength + valueLength;
    }

    int count()
    {
        return isTransaction ? transactionRow.count() : commandRow.count();
    }

    Operation kind()
    {
        return kind;
    }

    long number()
    {
        return number;
    }

    /** Returns whether the current operation sets an absolute expiry that has passed, which makes it a delete. */
    boolean hasPastExpiry()
    {
        return (Operation.PUT_UNTIL == kind || Operation.EXPIRE_AT == kind) && number <= present;
    }

    /** Returns whether the current operation concerns the range from {@link #key} to {@link #value}. */
    boolean isRange()
    {
        return Operation.READ_RANGE == kind || Operation.DELETE_RANGE == kind;
    }

    boolean isWrite()
    {
        return Operation.EXPECT != kind && Operation.READ_RANGE != kind;
    }
}
