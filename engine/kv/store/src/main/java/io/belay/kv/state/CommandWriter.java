package io.belay.kv.state;

import io.belay.clock.Hlc;
import io.belay.sbe.kv.Operation;
import org.agrona.DirectBuffer;

/** Performs the writes of a command that has passed validation, in order and at the timestamp of its result. */
final class CommandWriter
{
    private final VersionedStore store;
    private final TtlClock ttlClock;
    private final CommandOps ops;
    private final WriteListener listener;
    private final ScratchBuffer foundKey = new ScratchBuffer(ScratchBuffer.KEY_BYTES);
    private final ScratchBuffer sumText = new ScratchBuffer(AddEvaluator.TEXT_LENGTH_MAX);
    private final VersionedStore.Visitor toNextAlive = this::toNextAlive;
    private DirectBuffer found;
    private long timestamp;

    CommandWriter(final VersionedStore store, final CommandOps ops, final WriteListener listener)
    {
        this.store = store;
        this.listener = listener;
        this.ops = ops;
        ttlClock = store.ttlClock();
    }

    /** Takes the sums of the adds from the result, and counts the changed keys in it. */
    void write(final CommandResult result)
    {
        int addIndex = 0;
        timestamp = result.timestamp;
        for (ops.rewind(); ops.next();)
        {
            result.count += switch (ops.hasPastExpiry() ? Operation.DELETE : ops.kind())
            {
                case PUT, PUT_KEEPING_TTL, PUT_UNTIL -> put(ops.value);
                case ADD -> put(sumText.first(sumText.buffer.putLongAscii(0, result.sum(addIndex++))));
                case EXPIRE, EXPIRE_AT -> expire();
                case DELETE -> delete(ops.key);
                case DELETE_RANGE -> deleteRange();
                default -> 0;
            };
        }
    }

    private int put(final DirectBuffer value)
    {
        listener.onWrite(ops.key, value.capacity());
        store.put(ops.key, value, timestamp, expiry());

        return 1;
    }

    private int expire()
    {
        listener.onWrite(ops.key, 0);
        return store.expire(ops.key, timestamp, expiry()) ? 1 : 0;
    }

    private int delete(final DirectBuffer key)
    {
        listener.onWrite(key, 0);
        return store.delete(key, timestamp) ? 1 : 0;
    }

    /** Returns the expiry of the current write. It must differ from the timestamp, because that would mean a tombstone. */
    private long expiry()
    {
        final long expiry = switch (ops.kind())
        {
            case PUT, EXPIRE -> 0 == ops.number() ? Version.NEVER : ttlClock.startTtl(Hlc.of(ops.number(), 0));
            // The time may have passed while the command was prepared. The key must still exist at its commit timestamp.
            case PUT_UNTIL, EXPIRE_AT -> Math.max(ttlClock.now() + 1, ttlClock.fromTimestamp(ops.number()));
            default -> currentExpiry();
        };

        return expiry == timestamp ? expiry + 1 : expiry;
    }

    private long currentExpiry()
    {
        final DirectBuffer version = store.get(ops.key, timestamp);

        return store.isAlive(version, timestamp) ? Version.expiry(version) : Version.NEVER;
    }

    private int deleteRange()
    {
        int count = 0;
        for (DirectBuffer key = nextAlive(ops.key); null != key; key = nextAlive(key))
        {
            delete(key);
            count++;
        }

        return count;
    }

    private DirectBuffer nextAlive(final DirectBuffer from)
    {
        found = null;
        store.scan(from, ops.value, false, timestamp, toNextAlive);

        return found;
    }

    private boolean toNextAlive(final DirectBuffer key, final DirectBuffer version)
    {
        found = store.isAlive(version, timestamp) ? foundKey.copy(0, key) : null;
        return null == found;
    }
}
