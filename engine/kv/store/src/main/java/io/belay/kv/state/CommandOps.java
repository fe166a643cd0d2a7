package io.belay.kv.state;

import java.time.Duration;

import io.belay.clock.Hlc;
import io.belay.kv.wire.Keys;
import io.belay.sbe.kv.KvCommandDecoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.OpKind;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A rewindable iterator over the reads and writes of a command. */
final class CommandOps
{
    private static final long TTL_MS_MAX = Duration.ofDays(36_500).toMillis();

    final KvCommandDecoder command = new KvCommandDecoder();
    final UnsafeBuffer key = new UnsafeBuffer(0, 0);
    /** The value of a put, or the end of a range. */
    final UnsafeBuffer value = new UnsafeBuffer(0, 0);
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final UnsafeBuffer bytes = new UnsafeBuffer(0, 0);
    private KvCommandDecoder.OpsDecoder row;
    private int offset;

    /** Wraps a KvCommand whose encoding has been checked, and returns whether its operations are valid. */
    boolean wrap(final DirectBuffer buffer, final int frameOffset)
    {
        long length = 0;
        for (row = command.wrapAndApplyHeader(buffer, frameOffset, header).ops(); row.hasNext();)
        {
            length += row.next().keyLength() + row.valueLength();
        }

        command.wrapBytes(bytes);
        boolean isValid = length == bytes.capacity();
        for (rewind(); isValid && next();)
        {
            isValid = isOpValid();
        }

        return isValid;
    }

    private boolean isOpValid()
    {
        return switch (kind())
        {
            case READ_RANGE, DELETE_RANGE -> Math.max(key.capacity(), value.capacity()) <= Keys.BOUND_LENGTH_MAX;
            case PUT, EXPIRE -> Keys.isKey(key) && number() >= 0 && number() <= TTL_MS_MAX;
            default -> Keys.isKey(key);
        };
    }

    void rewind()
    {
        row = command.sbeRewind().ops();
        offset = 0;
    }

    boolean next()
    {
        if (!row.hasNext())
        {
            return false;
        }

        key.wrap(bytes, offset, row.next().keyLength());
        value.wrap(bytes, offset + key.capacity(), (int)row.valueLength());
        offset += key.capacity() + value.capacity();

        return true;
    }

    int count()
    {
        return row.count();
    }

    OpKind kind()
    {
        return row.kind();
    }

    long number()
    {
        return row.number();
    }

    /** Returns the expiry of the current write if it commits at the timestamp. */
    long expiry(final long timestamp)
    {
        return 0 == number() ? Version.NEVER : timestamp + Hlc.of(number(), 0);
    }
}
