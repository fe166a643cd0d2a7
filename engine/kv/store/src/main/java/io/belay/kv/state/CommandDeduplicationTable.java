package io.belay.kv.state;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.ResultCode;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteOrder;

/**
 * The deduplication table. It stores the result of each command, including rejections, under the command's id until the
 * compaction limit passes the command's start timestamp.
 */
final class CommandDeduplicationTable
{
    private static final int TIMESTAMP_OFFSET = 1;
    private static final int COUNT_OFFSET = TIMESTAMP_OFFSET + Long.BYTES;
    private static final int KEY_OFFSET = COUNT_OFFSET + Integer.BYTES;
    /** Set in the code of a result that has sums. They follow the key, and the entry ends with the key's length. */
    private static final int SUMS_FLAG = 0x80;
    private static final long UNKNOWN = -1;

    private final VersionedStore store;
    private final ScratchBuffer id = new ScratchBuffer(StoreFormat.ID_LENGTH);
    private final ScratchBuffer value = new ScratchBuffer(KEY_OFFSET + ScratchBuffer.KEY_BYTES + CommandResult.SUMS_BYTES);
    private final UnsafeBuffer part = new UnsafeBuffer(0, 0);
    /**
     * The highest id that has been in the table, once it is known. It only saves lookups: the next command of a busy client has
     * a higher id, and names this one as its predecessor.
     */
    private long highestStart = UNKNOWN;
    private long highestClient;
    private long highestSequence;
    private boolean isHighestRedirected;

    CommandDeduplicationTable(final VersionedStore store)
    {
        this.store = store;
    }

    /**
     * The start timestamp comes first in the id, so that results are inserted near one end of the table and removed at the other.
     */
    DirectBuffer idOf(final long start, final long client, final long sequence)
    {
        id.buffer.putLong(0, start, ByteOrder.BIG_ENDIAN);
        id.buffer.putLong(Long.BYTES, client, ByteOrder.BIG_ENDIAN);
        id.buffer.putLong(2 * Long.BYTES, sequence, ByteOrder.BIG_ENDIAN);

        return id.first(StoreFormat.ID_LENGTH);
    }

    /** Returns whether the command is a duplicate, and if so loads its original result. */
    boolean lookUp(final long start, final long client, final long sequence, final CommandResult result)
    {
        final DirectBuffer stored = compareToHighest(start, client, sequence) > 0 ? null :
            store.tables().get(Table.ANSWERS, idOf(start, client, sequence));
        if (null == stored)
        {
            return false;
        }

        final int code = Byte.toUnsignedInt(stored.getByte(0));
        final boolean hasSums = 0 != (code & SUMS_FLAG);
        final int end = stored.capacity() - (hasSums ? Short.BYTES : 0);
        final int keyLength = hasSums ? stored.getShort(end, LITTLE_ENDIAN) : end - KEY_OFFSET;
        part.wrap(stored, KEY_OFFSET, keyLength);
        result.refuse(ResultCode.get((short)(code & ~SUMS_FLAG)), part);
        result.timestamp = stored.getLong(TIMESTAMP_OFFSET, LITTLE_ENDIAN);
        result.count = stored.getInt(COUNT_OFFSET, LITTLE_ENDIAN);
        for (int offset = KEY_OFFSET + keyLength; offset < end; offset += Long.BYTES)
        {
            result.addSum(stored.getLong(offset, LITTLE_ENDIAN));
        }

        return true;
    }

    private int compareToHighest(final long start, final long client, final long sequence)
    {
        if (UNKNOWN == highestStart)
        {
            final Tables.Cursor last = store.tables().cursor(Table.ANSWERS);
            if (!last.last())
            {
                return 1;
            }

            highestStart = last.key().getLong(0, ByteOrder.BIG_ENDIAN);
            highestClient = last.key().getLong(Long.BYTES, ByteOrder.BIG_ENDIAN);
            highestSequence = last.key().getLong(2 * Long.BYTES, ByteOrder.BIG_ENDIAN);
            isHighestRedirected = isRedirection(last.value());
        }

        return start != highestStart ? Long.compareUnsigned(start, highestStart) :
            client != highestClient ? Long.compareUnsigned(client, highestClient) :
            Long.compareUnsigned(sequence, highestSequence);
    }

    private static boolean isRedirection(final DirectBuffer stored)
    {
        return ResultCode.WRONG_SHARD.value() == stored.getByte(0);
    }

    /**
     * Returns DONE if the command has no predecessor or one that was decided here, and OUT_OF_ORDER if that is not known. If the
     * predecessor must be sent to another shard, so must the command, which would otherwise overtake it.
     */
    ResultCode checkOrder(final CommandOps command)
    {
        if (0 == command.previousSequence)
        {
            return ResultCode.DONE;
        }

        // Compaction removes only the results that started below its limit.
        if (command.previousStart >= store.state().compacted &&
            0 == compareToHighest(command.previousStart, command.client, command.previousSequence))
        {
            return isHighestRedirected ? ResultCode.WRONG_SHARD : ResultCode.DONE;
        }

        final DirectBuffer stored =
            store.tables().get(Table.ANSWERS, idOf(command.previousStart, command.client, command.previousSequence));

        return null == stored ? ResultCode.OUT_OF_ORDER : isRedirection(stored) ? ResultCode.WRONG_SHARD : ResultCode.DONE;
    }

    void save(final long start, final long client, final long sequence, final CommandResult result)
    {
        if (compareToHighest(start, client, sequence) > 0)
        {
            highestStart = start;
            highestClient = client;
            highestSequence = sequence;
            isHighestRedirected = ResultCode.WRONG_SHARD == result.code;
        }
        final boolean hasSums = result.sums().capacity() > 0;
        value.buffer.putByte(0, (byte)(result.code.value() | (hasSums ? SUMS_FLAG : 0)));
        value.buffer.putLong(TIMESTAMP_OFFSET, result.timestamp, LITTLE_ENDIAN);
        value.buffer.putInt(COUNT_OFFSET, result.count, LITTLE_ENDIAN);
        int length = value.copy(KEY_OFFSET, result.key()).capacity();
        if (hasSums)
        {
            length = value.copy(length, result.sums()).capacity();
            value.buffer.putShort(length, (short)result.key().capacity(), LITTLE_ENDIAN);
            length += Short.BYTES;
        }

        store.insert(Table.ANSWERS, idOf(start, client, sequence), value.first(length));
    }

    /**
     * Returns a compaction limit that removes the results decided by the cutoff, at least for one compaction frame, and none that
     * was decided later.
     *
     * @param wanted the limit that the other tables need.
     */
    long compactionLimit(final long wanted, final long cutoff)
    {
        final Tables.Cursor cursor = store.tables().cursor(Table.ANSWERS);
        long limit = wanted;
        long previousStart = 0;
        int count = 0;
        for (boolean isAtResult = cursor.first(); isAtResult; isAtResult = cursor.next())
        {
            final long start = cursor.key().getLong(0, ByteOrder.BIG_ENDIAN);
            final long decided = cursor.value().getLong(TIMESTAMP_OFFSET, LITTLE_ENDIAN);
            if (decided > cutoff || (count >= Compactor.SWEEP_MAX && start > previousStart))
            {
                return Math.min(limit, start);
            }

            limit = Math.max(limit, decided);
            previousStart = start;
            count++;
        }

        return limit;
    }

    /** Returns the lowest compaction limit that would remove a result, or {@link Version#NEVER} if the table is empty. */
    long firstCompactable()
    {
        final long start = store.firstTimestamp(Table.ANSWERS);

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
