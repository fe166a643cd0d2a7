package io.belay.kv.state;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.belay.kv.wire.Keys;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.Operation;
import io.belay.sbe.kv.ResultCode;
import io.belay.wire.Crc32c;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Computes the sums of a command's adds before anything is written, so that one rejected add rejects the whole command. Each add
 * sees the earlier writes of its command. A number is stored as decimal text without a plus sign or leading zeros, and a key
 * without a value counts as 0.
 */
final class AddEvaluator
{
    /** The length of the longest number, -9223372036854775808. */
    static final int TEXT_LENGTH_MAX = 20;

    private final VersionedStore store;
    private final CommandResult result;
    private final Crc32c crc = new Crc32c();
    /** One for each distinct key that the command adds to. Created on demand, and reused. */
    private final Counter[] counters = new Counter[StoreFormat.ADDS_MAX];
    private int counterCount;

    /** The value of one key at some point within the command. */
    private static final class Counter
    {
        private final UnsafeBuffer key = new UnsafeBuffer(0, 0);
        private int hash;
        private long value;
        private boolean isNumber;

        void clear()
        {
            value = 0;
            isNumber = true;
        }

        /** Parses the buffer from an offset to its end. Accumulates a negative value, because that range is the larger one. */
        void parse(final DirectBuffer text, final int offset)
        {
            final boolean isNegative = text.capacity() > offset && '-' == text.getByte(offset);
            final int first = isNegative ? offset + 1 : offset;
            long negated = 0;
            isNumber = text.capacity() > first && ('0' != text.getByte(first) || text.capacity() == offset + 1);
            for (int i = first; isNumber && i < text.capacity(); i++)
            {
                final int digit = text.getByte(i) - '0';
                isNumber = digit >= 0 && digit <= 9 && negated >= (Long.MIN_VALUE + digit) / 10;
                negated = 10 * negated - digit;
            }

            isNumber &= isNegative || Long.MIN_VALUE != negated;
            value = isNegative ? negated : -negated;
        }
    }

    AddEvaluator(final VersionedStore store, final CommandResult result)
    {
        this.store = store;
        this.result = result;
    }

    /** Adds the sums to the result, or sets the reason for rejecting the command. */
    void evaluate(final CommandOps ops)
    {
        counterCount = 0;
        for (ops.rewind(); ops.next();)
        {
            if (Operation.ADD == ops.kind() && null == find(ops.key))
            {
                load(ops.key);
            }
        }

        for (ops.rewind(); ResultCode.DONE == result.code && ops.next();)
        {
            switch (ops.hasPastExpiry() ? Operation.DELETE : ops.kind())
            {
                case ADD -> add(find(ops.key), ops);
                case PUT, PUT_KEEPING_TTL, PUT_UNTIL -> replace(ops.key, ops.value);
                case DELETE -> replace(ops.key, null);
                case DELETE_RANGE -> deleteRange(ops.key, ops.value);
                default -> { } // The other operations change no value.
            }
        }
    }

    private Counter find(final DirectBuffer key)
    {
        final int hash = crc.compute(key, 0, key.capacity());
        for (int i = 0; i < counterCount; i++)
        {
            if (hash == counters[i].hash && 0 == Keys.compare(key, counters[i].key))
            {
                return counters[i];
            }
        }

        return null;
    }

    private void load(final DirectBuffer key)
    {
        if (null == counters[counterCount])
        {
            counters[counterCount] = new Counter();
        }

        final Counter counter = counters[counterCount++];
        counter.key.wrap(key);
        counter.hash = crc.compute(key, 0, key.capacity());
        counter.clear();
        final DirectBuffer version = store.get(key, result.timestamp);
        if (store.isAlive(version, result.timestamp))
        {
            store.verify(key, version);
            counter.parse(version, Version.HEAD_LENGTH);
        }
    }

    private void add(final Counter counter, final CommandOps ops)
    {
        if (!counter.isNumber)
        {
            result.refuse(ResultCode.NOT_A_NUMBER, ops.key);
            return;
        }

        final long min = ops.value.getLong(0, LITTLE_ENDIAN);
        final long max = ops.value.getLong(Long.BYTES, LITTLE_ENDIAN);
        final long sum = counter.value + ops.number();
        final boolean overflows = ((counter.value ^ sum) & (ops.number() ^ sum)) < 0;
        if (overflows || sum < min || sum > max)
        {
            // A sum that does not fit into 64 bits is also beyond a bound in that direction, which is the more useful result.
            final boolean isUnbounded = ops.number() < 0 ? Long.MIN_VALUE == min : Long.MAX_VALUE == max;
            result.refuse(overflows && isUnbounded ? ResultCode.OVERFLOW : ResultCode.OUT_OF_BOUNDS, ops.key);
        }
        else
        {
            counter.value = sum;
        }

        result.addSum(counter.value);
    }

    /** Follows a put, or a delete if the value is null. */
    private void replace(final DirectBuffer key, final DirectBuffer value)
    {
        final Counter counter = find(key);
        if (null != counter && null != value)
        {
            counter.parse(value, 0);
        }
        else if (null != counter)
        {
            counter.clear();
        }
    }

    private void deleteRange(final DirectBuffer from, final DirectBuffer to)
    {
        for (int i = 0; i < counterCount; i++)
        {
            if (Keys.isInRange(counters[i].key, from, to))
            {
                counters[i].clear();
            }
        }
    }
}
