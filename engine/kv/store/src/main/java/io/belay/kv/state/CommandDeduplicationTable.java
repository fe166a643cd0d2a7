package io.belay.kv.state;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.nio.ByteOrder;

import io.belay.sbe.kv.KvCode;
import io.belay.sbe.kv.KvCommandDecoder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The deduplication table. It stores the result of each command, including rejections, under the command's id until the
 * compaction limit passes the command's start timestamp.
 */
final class CommandDeduplicationTable
{
    private static final int ID_LENGTH = 3 * Long.BYTES;
    private static final int TIMESTAMP_OFFSET = 1;
    private static final int COUNT_OFFSET = TIMESTAMP_OFFSET + Long.BYTES;
    private static final int KEY_OFFSET = COUNT_OFFSET + Integer.BYTES;

    private final VersionedStore store;
    private final ScratchBuffer id = new ScratchBuffer(ID_LENGTH);
    private final ScratchBuffer value = new ScratchBuffer(KEY_OFFSET + ScratchBuffer.KEY_BYTES);
    private final UnsafeBuffer key = new UnsafeBuffer(0, 0);

    CommandDeduplicationTable(final VersionedStore store)
    {
        this.store = store;
    }

    /**
     * The start timestamp comes first in the id, so that results are inserted near one end of the table and removed at the other.
     */
    private DirectBuffer idOf(final KvCommandDecoder command)
    {
        id.buffer.putLong(0, command.start(), ByteOrder.BIG_ENDIAN);
        id.buffer.putLong(Long.BYTES, command.client(), ByteOrder.BIG_ENDIAN);
        id.buffer.putLong(2 * Long.BYTES, command.sequence(), ByteOrder.BIG_ENDIAN);

        return id.first(ID_LENGTH);
    }

    /** Returns whether the command is a duplicate, and if so loads its original result. */
    boolean lookUp(final KvCommandDecoder command, final CommandResult result)
    {
        final DirectBuffer stored = store.tables().get(Table.ANSWERS, idOf(command));
        if (null != stored)
        {
            key.wrap(stored, KEY_OFFSET, stored.capacity() - KEY_OFFSET);
            result.refuse(KvCode.get(stored.getByte(0)), key);
            result.timestamp = stored.getLong(TIMESTAMP_OFFSET, LITTLE_ENDIAN);
            result.count = stored.getInt(COUNT_OFFSET, LITTLE_ENDIAN);
        }

        return null != stored;
    }

    void save(final KvCommandDecoder command, final CommandResult result)
    {
        value.buffer.putByte(0, (byte)result.code.value());
        value.buffer.putLong(TIMESTAMP_OFFSET, result.timestamp, LITTLE_ENDIAN);
        value.buffer.putInt(COUNT_OFFSET, result.count, LITTLE_ENDIAN);
        store.insert(Table.ANSWERS, idOf(command), value.copy(KEY_OFFSET, result.key()));
    }

    /** Returns the lowest compaction limit that would remove a result, or {@link Version#NEVER} if the table is empty. */
    long firstCompactable()
    {
        final long start = store.firstCompactable(Table.ANSWERS);

        return Version.NEVER == start ? start : start + 1;
    }

    boolean sweep()
    {
        final boolean isDue = firstCompactable() <= store.state().compacted;
        if (isDue)
        {
            final Tables.Cursor first = store.tables().cursor(Table.ANSWERS);
            store.remove(Table.ANSWERS, id.copy(0, first.key()), first.value());
        }

        return isDue;
    }
}
