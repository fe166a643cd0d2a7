package io.belay.kv.state;

import io.belay.sbe.kv.Operation;
import org.agrona.DirectBuffer;

/** Performs the writes of a command that has passed validation, in order and at the store's clock. */
final class CommandWriter
{
    private final VersionedStore store;
    private final ShardState state;
    private final TtlClock ttlClock;
    private final CommandOps ops;
    private final ScratchBuffer foundKey = new ScratchBuffer(ScratchBuffer.KEY_BYTES);
    private final ScratchBuffer sumText = new ScratchBuffer(AddEvaluator.TEXT_LENGTH_MAX);
    private final VersionedStore.Visitor toNextAlive = this::toNextAlive;
    private DirectBuffer found;

    CommandWriter(final VersionedStore store, final CommandOps ops)
    {
        this.store = store;
        this.ops = ops;
        state = store.state();
        ttlClock = store.ttlClock();
    }

    /** Takes the sums of the adds from the result, and counts the changed keys in it. */
    void write(final CommandResult result)
    {
        int addIndex = 0;
        for (ops.rewind(); ops.next();)
        {
            result.count += switch (ops.hasPastExpiry(ttlClock) ? Operation.DELETE : ops.kind())
            {
                case PUT, PUT_KEEPING_TTL, PUT_UNTIL -> put(ops.value);
                case ADD -> put(sumText.first(sumText.buffer.putLongAscii(0, result.sum(addIndex++))));
                case EXPIRE, EXPIRE_AT -> store.expire(ops.key, state.clock, expiry()) ? 1 : 0;
                case DELETE -> store.delete(ops.key, state.clock) ? 1 : 0;
                case DELETE_RANGE -> deleteRange();
                default -> 0;
            };
        }
    }

    private int put(final DirectBuffer value)
    {
        store.put(ops.key, value, state.clock, expiry());
        return 1;
    }

    /** Returns the expiry of the current write. It must differ from the timestamp, because that would mean a tombstone. */
    private long expiry()
    {
        final long expiry = switch (ops.kind())
        {
            case PUT, EXPIRE -> 0 == ops.number() ? Version.NEVER : ttlClock.startTtl(ops.number());
            case PUT_UNTIL, EXPIRE_AT -> ttlClock.fromTimestamp(ops.number());
            default -> currentExpiry();
        };

        return expiry == state.clock ? expiry + 1 : expiry;
    }

    private long currentExpiry()
    {
        final DirectBuffer version = store.get(ops.key, state.clock);

        return store.isAlive(version, state.clock) ? Version.expiry(version) : Version.NEVER;
    }

    private int deleteRange()
    {
        int count = 0;
        for (DirectBuffer key = nextAlive(ops.key); null != key; key = nextAlive(key))
        {
            store.delete(key, state.clock);
            count++;
        }

        return count;
    }

    private DirectBuffer nextAlive(final DirectBuffer from)
    {
        found = null;
        store.scan(from, ops.value, false, state.clock, toNextAlive);

        return found;
    }

    private boolean toNextAlive(final DirectBuffer key, final DirectBuffer version)
    {
        found = store.isAlive(version, state.clock) ? foundKey.copy(0, key) : null;
        return null == found;
    }
}
