package io.belay.kv.state;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.nio.ByteOrder;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * The old versions, in the order in which they were replaced. So writes add to one end of the table and compaction takes from the
 * other, where an order by key would have each of them copy a page, and write that to the disk.
 * <p>
 * The timestamp of a version names the one before it. So that a read need not visit them all, each version also ends a <i>run</i>
 * of its key's versions, and knows where that starts. A run grows by one up to a height of 8. Then a version joins the two
 * runs before it into a higher one if they are equally high, and begins a new one otherwise (Myers, "An applicative random-access
 * stack", 1983). So one write in nine looks an old version up, and of n versions a read visits 3 log2 n at the most.
 */
final class History
{
    private static final int START_OFFSET = Version.RUN_OFFSET;
    private static final int HEIGHT_OFFSET = START_OFFSET + Long.BYTES;
    private static final int HEIGHT_BEFORE_OFFSET = HEIGHT_OFFSET + 1;
    private static final int FLAT_HEIGHT = 8;

    private final VersionedStore store;
    private final Scratch place = new Scratch(Scratch.KEY_BYTES);
    private long visitCount;

    History(final VersionedStore store)
    {
        this.store = store;
    }

    /** The newest version up to a timestamp, from this one back; null when none is kept. */
    DirectBuffer find(final DirectBuffer key, final DirectBuffer newest, final long at)
    {
        DirectBuffer version = Version.checked(newest);
        while (null != version && Version.timestamp(version) > at)
        {
            version = before(key, start(version) > at ? start(version) : Version.timestamp(version));
        }

        return version;
    }

    private static long start(final DirectBuffer version)
    {
        return version.getLong(START_OFFSET, LITTLE_ENDIAN);
    }

    private DirectBuffer before(final DirectBuffer key, final long timestamp)
    {
        visitCount++;
        final DirectBuffer version = Version.checked(store.tables().get(Table.HISTORY, place.timed(timestamp, key)));
        if (null != version && Math.max(start(version), Version.timestamp(version)) >= timestamp)
        {
            throw new DamagedStoreException("a version is not older than the one that has replaced it");
        }

        return version;
    }

    /**
     * Keeps the version that another one is about to replace, and writes the run into the head of that one.
     *
     * @param replaced null when the key has none.
     */
    void replace(final DirectBuffer key, final DirectBuffer replaced, final MutableDirectBuffer next)
    {
        final long timestamp = Version.timestamp(next);
        if (null == replaced)
        {
            putRun(next, timestamp, 1, 0);
            return;
        }

        final boolean isSeen = Version.timestamp(replaced) != timestamp; // Else it is of the same command.
        final byte height = replaced.getByte(HEIGHT_OFFSET);
        final byte heightBefore = replaced.getByte(HEIGHT_BEFORE_OFFSET);
        if (!isSeen || height < FLAT_HEIGHT)
        {
            putRun(next, start(replaced), height + (isSeen ? 1 : 0), heightBefore);
        }
        else
        {
            final DirectBuffer joined = height == heightBefore ? before(key, start(replaced)) : null;
            if (null == joined)
            {
                putRun(next, timestamp, 1, height);
            }
            else
            {
                putRun(next, start(joined), height + 1, joined.getByte(HEIGHT_BEFORE_OFFSET));
            }
        }

        if (isSeen)
        {
            store.insert(Table.HISTORY, place.timed(timestamp, key), replaced);
            store.state().oldVersions++;
        }
    }

    private static void putRun(final MutableDirectBuffer version, final long start, final int height, final int heightBefore)
    {
        version.putLong(START_OFFSET, start, LITTLE_ENDIAN);
        version.putByte(HEIGHT_OFFSET, (byte)height);
        version.putByte(HEIGHT_BEFORE_OFFSET, (byte)heightBefore);
    }

    /** Removes the oldest one, if it was replaced at the limit or below. */
    boolean sweep()
    {
        final Tables.Cursor oldest = store.tables().cursor(Table.HISTORY);
        final boolean isDue = oldest.first() && oldest.key().getLong(0, ByteOrder.BIG_ENDIAN) <= store.state().compacted;
        if (isDue)
        {
            store.remove(Table.HISTORY, place.copy(0, oldest.key()), oldest.value());
            store.state().oldVersions--;
        }

        return isDue;
    }

    long visitCount()
    {
        return visitCount;
    }
}
