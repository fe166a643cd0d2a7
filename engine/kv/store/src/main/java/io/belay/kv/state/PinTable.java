package io.belay.kv.state;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.belay.clock.Hlc;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.KvPinDecoder;
import io.belay.sbe.kv.ResultCode;
import org.agrona.DirectBuffer;

import java.nio.ByteOrder;

/** The timestamps that clients have pinned, in ascending order. Compaction stays below the first one. */
final class PinTable
{
    private static final int ID_LENGTH = 3 * Long.BYTES;
    /** The number of pins that a session may have beyond the limit, and that all sessions together may have then. */
    private static final int SESSION_SHARE = 64;
    private static final int TOTAL_MAX = 12_500;

    private final VersionedStore store;
    private final ShardState state;
    private final ScratchBuffer id = new ScratchBuffer(ID_LENGTH);
    private final ScratchBuffer removedId = new ScratchBuffer(ID_LENGTH);
    private final ScratchBuffer expiry = new ScratchBuffer(Long.BYTES);

    PinTable(final VersionedStore store)
    {
        this.store = store;
        state = store.state();
    }

    /** Sets, renews or releases a pin. Applying the same frame twice only prolongs the pin. */
    ResultCode apply(final KvPinDecoder frame)
    {
        id.buffer.putLong(0, frame.timestamp(), ByteOrder.BIG_ENDIAN);
        id.buffer.putLong(Long.BYTES, frame.session(), ByteOrder.BIG_ENDIAN);
        id.buffer.putLong(2 * Long.BYTES, frame.pin(), ByteOrder.BIG_ENDIAN);
        final DirectBuffer key = id.first(ID_LENGTH);
        final DirectBuffer existing = store.tables().get(Table.PINS, key);
        if (null != existing)
        {
            remove(key, existing);
        }

        if (0 == frame.durationMs())
        {
            return ResultCode.DONE;
        }

        if (frame.timestamp() < state.compacted)
        {
            return ResultCode.COMPACTED;
        }

        final boolean hasShares = state.format >= StoreFormat.PIN_SHARES;
        // A renewal adds no pin. It must not search a table that the shares have filled beyond the limit.
        if (state.pinCount >= StoreFormat.PINS_MAX && !(hasShares && null != existing))
        {
            removeEnded(true);
            if (state.pinCount >= StoreFormat.PINS_MAX && !(hasShares && isBelowShare(frame.session())))
            {
                return ResultCode.TOO_LARGE;
            }
        }

        expiry.buffer.putLong(0, state.clock + Hlc.of(frame.durationMs(), 0), LITTLE_ENDIAN);
        store.insert(Table.PINS, key, expiry.first(Long.BYTES));
        state.pinCount++;

        return ResultCode.DONE;
    }

    private boolean isBelowShare(final long session)
    {
        if (state.pinCount >= TOTAL_MAX)
        {
            return false;
        }

        final Tables.Cursor cursor = store.tables().cursor(Table.PINS);
        int count = 0;
        for (boolean isAtPin = cursor.first(); isAtPin && count < SESSION_SHARE; isAtPin = cursor.next())
        {
            count += session == cursor.key().getLong(Long.BYTES, ByteOrder.BIG_ENDIAN) ? 1 : 0;
        }

        return count < SESSION_SHARE;
    }

    private void remove(final DirectBuffer key, final DirectBuffer value)
    {
        store.remove(Table.PINS, key, value);
        state.pinCount--;
    }

    /**
     * Removes pins that have expired, or that the store has overridden for lack of space.
     *
     * @param isThorough false to stop at the first pin that is still in force.
     */
    void removeEnded(final boolean isThorough)
    {
        final Tables.Cursor cursor = store.tables().cursor(Table.PINS);
        boolean isAtPin = cursor.first();
        while (isAtPin)
        {
            if (hasEnded(cursor, state.clock))
            {
                final DirectBuffer key = removedId.copy(0, cursor.key());
                remove(key, cursor.value());
                isAtPin = cursor.seek(key);
            }
            else
            {
                isAtPin = isThorough && cursor.next();
            }
        }
    }

    private boolean hasEnded(final Tables.Cursor pin, final long now)
    {
        return pin.value().getLong(0, LITTLE_ENDIAN) <= now || pin.key().getLong(0, ByteOrder.BIG_ENDIAN) < state.compacted;
    }

    /** Returns whether {@link #removeEnded} would remove the oldest pin in a frame with this timestamp. */
    boolean hasOldestEnded(final long now)
    {
        final Tables.Cursor cursor = store.tables().cursor(Table.PINS);

        return cursor.first() && hasEnded(cursor, now);
    }

    /** Returns the lowest pinned timestamp, or {@link Version#NEVER} if there is none. */
    long oldest()
    {
        return store.firstTimestamp(Table.PINS);
    }
}
