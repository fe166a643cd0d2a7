package io.belay.kv.state;

import io.belay.kv.wire.Holding;
import io.belay.kv.wire.Keys;
import io.belay.kv.wire.RangeMap;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteOrder;

/**
 * Keeps the past of a range readable when the range returns to a shard that has released it, from format 5 on. The versions that
 * were the newest at the release are <i>archived</i>: they move to {@link Table#HISTORY}, as if they had been replaced just after
 * the release. They are in key order there and still lead to their predecessors, and compaction removes them like other history.
 */
public final class VersionArchive
{
    private final VersionedStore store;
    private final ScratchBuffer historyKey = new ScratchBuffer(ScratchBuffer.KEY_BYTES);
    private final UnsafeBuffer userKey = new UnsafeBuffer(0, 0);

    VersionArchive(final VersionedStore store)
    {
        this.store = store;
    }

    /** Returns the timestamp under which the versions that a key's range had at a timestamp are archived, or 0. */
    private long archivedAt(final DirectBuffer key, final long at)
    {
        if (!store.routing().hasEarlierHoldings())
        {
            return 0;
        }

        final RangeMap<Holding> holdings = store.routing().table().holdings();
        final Holding holding = holdings.value(holdings.indexOf(key));

        return holding.isInEarlier(at) ? holding.at(at).until() + 1 : 0;
    }

    /** Like {@link VersionedStore#get}, but also for the timestamps of earlier holdings. */
    public DirectBuffer get(final DirectBuffer key, final long at)
    {
        final long archivedAt = archivedAt(key, at);

        return 0 == archivedAt ? store.get(key, at) :
            store.versionHistory().find(key, store.tables().get(Table.HISTORY, historyKey.timestampedKey(archivedAt, key)), at);
    }

    /** Like {@link VersionedStore#scan}. At a timestamp of an earlier holding, the range must be within one holding. */
    public void scan(final DirectBuffer from, final DirectBuffer to, final boolean isReverse, final long at,
        final VersionedStore.Visitor visitor)
    {
        final long archivedAt = archivedAt(from, at);
        if (0 == archivedAt)
        {
            store.scan(from, to, isReverse, at, visitor);
            return;
        }

        final Tables.Cursor cursor = store.tables().cursor(Table.HISTORY);
        boolean isAtKey = cursor.seek(
            historyKey.timestampedKey(isReverse && 0 == to.capacity() ? archivedAt + 1 : archivedAt, isReverse ? to : from));
        if (isReverse)
        {
            isAtKey = isAtKey ? cursor.previous() : cursor.last();
        }

        while (isAtKey && archivedAt == cursor.key().getLong(0, ByteOrder.BIG_ENDIAN))
        {
            userKey.wrap(cursor.key(), Long.BYTES, cursor.key().capacity() - Long.BYTES);
            isAtKey = Keys.isInRange(userKey, from, to) &&
                visitor.onKey(userKey, store.versionHistory().find(userKey, cursor.value(), at)) &&
                (isReverse ? cursor.previous() : cursor.next());
        }
    }
}
