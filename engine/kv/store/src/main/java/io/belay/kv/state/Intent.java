package io.belay.kv.state;

import static java.nio.ByteOrder.BIG_ENDIAN;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.belay.kv.wire.Keys;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.KvPrepareDecoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.List;

/**
 * The part of a transaction that is prepared in this shard. Its entry in {@link Table#INTENTS} consists of the prepare timestamp,
 * the time against which absolute expiries are judged and the reserved bytes, as little-endian int64, followed by the KvPrepare.
 */
public final class Intent
{
    static final int PRESENT_OFFSET = Long.BYTES;
    static final int RESERVED_OFFSET = 2 * Long.BYTES;
    static final int FRAME_OFFSET = 3 * Long.BYTES;

    final long reservedBytes;
    final int entryLength;
    private final DirectBuffer id;
    private final long timestamp;
    private final String primary;
    private final List<Lock> locks = new ArrayList<>();

    /** Decodes an entry, and leaves its operations in {@code ops}. */
    Intent(final DirectBuffer id, final DirectBuffer entry, final CommandOps ops)
    {
        this.id = new UnsafeBuffer(Keys.copy(id));
        primary = wrap(entry, ops);
        timestamp = entry.getLong(0, LITTLE_ENDIAN);
        reservedBytes = entry.getLong(RESERVED_OFFSET, LITTLE_ENDIAN);
        entryLength = entry.capacity();
        for (ops.rewind(); ops.next();)
        {
            locks.add(lockOf(this, ops));
        }
    }

    /** Copies the current operation's key or range. */
    static Lock lockOf(final Intent intent, final CommandOps ops)
    {
        return new Lock(intent, new UnsafeBuffer(Keys.copy(ops.key)),
            ops.isRange() ? new UnsafeBuffer(Keys.copy(ops.value)) : null, ops.isWrite());
    }

    /** Returns the primary that an entry names. */
    public static String primaryOf(final DirectBuffer entry)
    {
        return wrap(entry, new CommandOps());
    }

    /** Wraps the operations of an entry, and returns its primary. */
    static String wrap(final DirectBuffer entry, final CommandOps ops)
    {
        final int length = entry.capacity() - FRAME_OFFSET;
        if (Defect.NONE == MessageGuard.check(entry, FRAME_OFFSET, length) &&
            KvPrepareDecoder.TEMPLATE_ID == Entry.templateId(entry, FRAME_OFFSET))
        {
            final KvPrepareDecoder frame =
                new KvPrepareDecoder().wrapAndApplyHeader(entry, FRAME_OFFSET, new MessageHeaderDecoder());
            final String primary = frame.primary();
            final UnsafeBuffer command = new UnsafeBuffer(0, 0);
            frame.wrapCommand(command);
            ops.present = entry.getLong(PRESENT_OFFSET, LITTLE_ENDIAN);
            if (ops.wrapEmbedded(command))
            {
                return primary;
            }
        }

        throw new CorruptStoreException("a prepared transaction is malformed");
    }

    public DirectBuffer id()
    {
        return id;
    }

    /** Returns the prepare timestamp. The commit timestamp, if there is one, is higher. */
    public long timestamp()
    {
        return timestamp;
    }

    /** Returns whether the transaction only keeps writers away, and will never commit. Applying frames does not depend on it. */
    public boolean isReservation()
    {
        return StoreFormat.isReservation(id.getLong(2 * Long.BYTES, BIG_ENDIAN));
    }

    public String primary()
    {
        return primary;
    }

    public List<Lock> locks()
    {
        return locks;
    }
}
