package io.belay.kv.state;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.nio.ByteOrder;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Stores old versions in the order in which they were replaced. Writes therefore append to one end of the table and compaction
 * removes from the other. If the table were ordered by key, each write would copy a random page and write it to disk.
 * <p>
 * A version's timestamp and key form the table key of its predecessor. To avoid traversing this whole chain, each version also
 * ends a <i>run</i> of its key's versions and stores where that run starts, as a skip pointer. A run grows by one version at a
 * time up to a height of 8. The next version then merges the two preceding runs into a higher one if their heights are equal, and
 * otherwise starts a new run (Myers, "An applicative random-access stack", 1983). As a result, one write in nine looks up an old
 * version, and a read visits at most 3 log2 n of n versions.
 */
final class VersionHistory
{
    private static final int START_OFFSET = Version.RUN_OFFSET;
    private static final int HEIGHT_OFFSET = START_OFFSET + Long.BYTES;
    private static final int HEIGHT_BEFORE_OFFSET = HEIGHT_OFFSET + 1;
    private static final int FLAT_HEIGHT = 8;

    private final VersionedStore store;
    private final ScratchBuffer historyKey = new ScratchBuffer(ScratchBuffer.KEY_BYTES);
    private long visitCount;

    VersionHistory(final VersionedStore store)
    {
        this.store = store;
    }

    /**
     * Searches backwards from the newest version, and returns the first one at or before the timestamp, or null if none is
     * retained.
     */
    DirectBuffer find(final DirectBuffer key, final DirectBuffer newest, final long at)
    {
        DirectBuffer version = Version.checked(newest);
        while (null != version && Version.timestamp(version) > at)
        {
            version = before(key, start(version) > at ? start(version) : Version.timestamp(version));
        }

        return version;
    }

    /** Returns the timestamp of a key's first version after a timestamp, or {@link Version#NEVER} if it has none. */
    long firstAfter(final DirectBuffer key, final DirectBuffer newest, final long after)
    {
        long first = Version.NEVER;
        for (DirectBuffer version = newest; null != version && Version.timestamp(version) > after; version = before(key, first))
        {
            first = start(version) > after ? start(version) : Version.timestamp(version);
        }

        return first;
    }

    private static long start(final DirectBuffer version)
    {
        return version.getLong(START_OFFSET, LITTLE_ENDIAN);
    }

    private DirectBuffer before(final DirectBuffer key, final long timestamp)
    {
        visitCount++;
        final DirectBuffer stored = store.tables().get(Table.HISTORY, historyKey.timestampedKey(timestamp, key));
        final DirectBuffer version = null == stored || 0 == stored.capacity() ? null : Version.checked(stored);
        if (null != version && Math.max(start(version), Version.timestamp(version)) >= timestamp)
        {
            throw new CorruptStoreException("a version is not older than its successor");
        }

        return version;
    }

    /**
     * Saves the version that is about to be replaced, and writes the run into the header of its successor.
     *
     * @param replaced the current version, or null if the key has none.
     */
    void replace(final DirectBuffer key, final DirectBuffer replaced, final MutableDirectBuffer next)
    {
        final long timestamp = Version.timestamp(next);
        if (null == replaced)
        {
            beginRun(next);
            if (store.state().isUpgraded())
            {
                store.insert(Table.HISTORY, historyKey.timestampedKey(timestamp, key), ScratchBuffer.EMPTY);
            }

            return;
        }

        // Otherwise the same command wrote it, and no read can see it.
        final boolean isVisible = Version.timestamp(replaced) != timestamp;
        final byte height = replaced.getByte(HEIGHT_OFFSET);
        final byte heightBefore = replaced.getByte(HEIGHT_BEFORE_OFFSET);
        if (!isVisible || height < FLAT_HEIGHT)
        {
            putRun(next, start(replaced), height + (isVisible ? 1 : 0), heightBefore);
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

        if (isVisible)
        {
            store.insert(Table.HISTORY, historyKey.timestampedKey(timestamp, key), replaced);
            store.state().oldVersions++;
        }
    }

    /** Marks a version as the first one of its key that this shard knows. */
    static void beginRun(final MutableDirectBuffer version)
    {
        putRun(version, Version.timestamp(version), 1, 0);
    }

    /** Marks a version whose entry is not a change. No other version has a run of height 0. */
    static void markArchived(final MutableDirectBuffer version)
    {
        version.putByte(HEIGHT_OFFSET, (byte)0);
        Version.putHash(version);
    }

    /** Returns whether the value of an entry belongs to the {@link VersionArchive}. */
    static boolean isArchived(final DirectBuffer stored)
    {
        return stored.capacity() > 0 && 0 == Version.checked(stored).getByte(HEIGHT_OFFSET);
    }

    private static void putRun(final MutableDirectBuffer version, final long start, final int height, final int heightBefore)
    {
        version.putLong(START_OFFSET, start, LITTLE_ENDIAN);
        version.putByte(HEIGHT_OFFSET, (byte)height);
        version.putByte(HEIGHT_BEFORE_OFFSET, (byte)heightBefore);
    }

    /** Removes the oldest version if it was replaced at or before the compaction limit, and returns whether it did. */
    boolean sweep()
    {
        final Tables.Cursor oldest = store.tables().cursor(Table.HISTORY);
        final boolean isDue = oldest.first() && oldest.key().getLong(0, ByteOrder.BIG_ENDIAN) <= store.state().compacted;
        if (isDue)
        {
            final ShardState state = store.state();
            state.oldVersions -= 0 == oldest.value().capacity() ? 0 : 1;
            state.changesAfter = Math.max(state.changesAfter, oldest.key().getLong(0, ByteOrder.BIG_ENDIAN));
            store.remove(Table.HISTORY, historyKey.copy(0, oldest.key()), oldest.value());
        }

        return isDue;
    }

    long visitCount()
    {
        return visitCount;
    }
}
