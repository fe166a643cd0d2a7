package io.belay.kv.state;

import io.belay.kv.wire.Keys;
import io.belay.sbe.kv.Operation;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.Map;
import java.util.TreeMap;

/** Predicts the count of {@link CommandWriter} for a prepared transaction, whose client has its result before it is written. */
final class WriteCounter
{
    private final VersionedStore store;
    private final long timestamp;
    /** Whether each key that the command has written so far has a value. */
    private final Map<DirectBuffer, Boolean> written = new TreeMap<>(Keys::compare);
    private int count;

    private WriteCounter(final VersionedStore store)
    {
        this.store = store;
        timestamp = store.state().clock;
    }

    static int count(final VersionedStore store, final CommandOps ops)
    {
        final WriteCounter counter = new WriteCounter(store);
        for (ops.rewind(); ops.next();)
        {
            switch (ops.hasPastExpiry() ? Operation.DELETE : ops.kind())
            {
                case PUT, PUT_KEEPING_TTL, PUT_UNTIL, ADD -> counter.write(ops.key, true);
                case EXPIRE, EXPIRE_AT -> counter.count += counter.isAlive(ops.key) ? 1 : 0;
                case DELETE -> counter.delete(ops.key);
                case DELETE_RANGE -> counter.deleteRange(ops.key, ops.value);
                default -> { } // The other operations write nothing.
            }
        }

        return counter.count;
    }

    private void write(final DirectBuffer key, final boolean hasValue)
    {
        written.put(new UnsafeBuffer(Keys.copy(key)), hasValue);
        count++;
    }

    private boolean isAlive(final DirectBuffer key)
    {
        final Boolean hasValue = written.get(key);

        return null != hasValue ? hasValue : store.isAlive(store.get(key, timestamp), timestamp);
    }

    private void delete(final DirectBuffer key)
    {
        if (isAlive(key))
        {
            write(key, false);
        }
    }

    private void deleteRange(final DirectBuffer from, final DirectBuffer to)
    {
        written.keySet().stream().filter((key) -> Keys.isInRange(key, from, to)).toList().forEach(this::delete);
        store.scan(from, to, false, timestamp, (key, version) ->
        {
            if (store.isAlive(version, timestamp) && !written.containsKey(key))
            {
                write(key, false);
            }

            return true;
        });
    }
}
