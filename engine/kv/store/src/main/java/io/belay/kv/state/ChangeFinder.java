package io.belay.kv.state;

import io.belay.kv.wire.Holding;
import io.belay.kv.wire.Keys;
import io.belay.kv.wire.RangeMap;
import org.agrona.DirectBuffer;

/**
 * Finds the next change of a range from the versions of its keys. For a range with few keys that is faster than reading the
 * changes of all other keys.
 */
public final class ChangeFinder
{
    private final VersionedStore store;
    private final VersionedStore.Visitor onKey = this::onKey;
    private final ScratchBuffer foundKey = new ScratchBuffer(ScratchBuffer.KEY_BYTES);
    private ChangeCursor position;
    private long foundTimestamp;
    private int foundLength;
    private int keysMax;
    private int keyCount;

    public ChangeFinder(final VersionedStore store)
    {
        this.store = store;
    }

    /**
     * Moves a cursor forward, but not past a change of a range. If the range has more keys than the limit, or its current
     * versions do not lead back to the cursor's position, the cursor only moves to the next change of any key.
     *
     * @return whether the cursor is at a change.
     */
    public boolean skip(final ChangeCursor cursor, final DirectBuffer from, final DirectBuffer to, final int keyCountMax)
    {
        position = cursor;
        foundTimestamp = Version.NEVER;
        keysMax = keyCountMax;
        keyCount = 0;
        if (isInEarlierHolding(from, to))
        {
            return cursor.next();
        }

        store.scan(from, to, false, Version.NEVER, onKey);

        return keyCount > keysMax ? cursor.next() :
            Version.NEVER != foundTimestamp && cursor.seekTo(foundTimestamp, foundKey.first(foundLength));
    }

    private boolean isInEarlierHolding(final DirectBuffer from, final DirectBuffer to)
    {
        final RangeMap<Holding> holdings = store.routing().table().holdings();
        boolean isInEarlier = false;
        for (int i = holdings.indexOf(from); store.routing().hasEarlierHoldings() && i <= holdings.indexBefore(to); i++)
        {
            isInEarlier |= holdings.value(i).isInEarlier(position.timestamp());
        }

        return isInEarlier;
    }

    private boolean onKey(final DirectBuffer key, final DirectBuffer newest)
    {
        if (++keyCount > keysMax)
        {
            return false;
        }

        final long after = position.timestamp() - (Keys.compare(key, position.key()) > 0 ? 1 : 0);
        final long timestamp = store.versionHistory().firstAfter(key, newest, after);
        if (timestamp < foundTimestamp)
        {
            foundTimestamp = timestamp;
            foundLength = foundKey.copy(0, key).capacity();
        }

        return true;
    }

    /** Returns the number of keys that the last call has looked at. */
    public int keyCount()
    {
        return keyCount;
    }
}
