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
final class KeptAnswers
{
    private static final int ID_LENGTH = 3 * Long.BYTES;
    private static final int TIMESTAMP_OFFSET = 1;
    private static final int COUNT_OFFSET = TIMESTAMP_OFFSET + Long.BYTES;
    private static final int KEY_OFFSET = COUNT_OFFSET + Integer.BYTES;

    private final VersionedStore store;
    private final Scratch id = new Scratch(ID_LENGTH);
    private final Scratch value = new Scratch(KEY_OFFSET + Scratch.KEY_BYTES);
    private final UnsafeBuffer key = new UnsafeBuffer(0, 0);

    KeptAnswers(final VersionedStore store)
    {
        this.store = store;
    }

    /**
     * The start timestamp comes first in the id, so that results are inserted near one end of the table and removed at the other.
     */
    private DirectBuffer idOf(final KvCommandDecoder command)
    {
        id.room.putLong(0, command.start(), ByteOrder.BIG_ENDIAN);
        id.room.putLong(Long.BYTES, command.client(), ByteOrder.BIG_ENDIAN);
        id.room.putLong(2 * Long.BYTES, command.sequence(), ByteOrder.BIG_ENDIAN);

        return id.first(ID_LENGTH);
    }

    /** Returns whether the command is a duplicate, and if so loads its original result. */
    boolean recall(final KvCommandDecoder command, final Verdict verdict)
    {
        final DirectBuffer kept = store.tables().get(Table.ANSWERS, idOf(command));
        if (null != kept)
        {
            key.wrap(kept, KEY_OFFSET, kept.capacity() - KEY_OFFSET);
            verdict.refuse(KvCode.get(kept.getByte(0)), key);
            verdict.timestamp = kept.getLong(TIMESTAMP_OFFSET, LITTLE_ENDIAN);
            verdict.count = kept.getInt(COUNT_OFFSET, LITTLE_ENDIAN);
        }

        return null != kept;
    }

    void keep(final KvCommandDecoder command, final Verdict verdict)
    {
        value.room.putByte(0, (byte)verdict.code.value());
        value.room.putLong(TIMESTAMP_OFFSET, verdict.timestamp, LITTLE_ENDIAN);
        value.room.putInt(COUNT_OFFSET, verdict.count, LITTLE_ENDIAN);
        store.insert(Table.ANSWERS, idOf(command), value.copy(KEY_OFFSET, verdict.key()));
    }

    /** Returns the lowest compaction limit that would remove a result, or {@link Version#NEVER} if the table is empty. */
    long firstDue()
    {
        final long start = store.firstDue(Table.ANSWERS);

        return Version.NEVER == start ? start : start + 1;
    }

    boolean sweep()
    {
        final boolean isDue = firstDue() <= store.state().compacted;
        if (isDue)
        {
            final Tables.Cursor first = store.tables().cursor(Table.ANSWERS);
            store.remove(Table.ANSWERS, id.copy(0, first.key()), first.value());
        }

        return isDue;
    }
}
