package io.belay.kv.serve;

import io.belay.kv.state.ChangeCursor;
import io.belay.kv.state.Intent;
import io.belay.kv.state.Lock;
import io.belay.kv.state.LockTable;
import io.belay.kv.state.ShardRouting;
import io.belay.kv.state.ShardState;
import io.belay.kv.state.VersionedStore;
import io.belay.kv.wire.Keys;
import org.agrona.DirectBuffer;
import org.agrona.collections.ArrayListUtil;
import org.agrona.collections.Int2ObjectHashMap;

import java.util.ArrayList;
import java.util.function.Consumer;

/**
 * The watches that are up to date and wait for a change. They are indexed by the prefix that both ends of their range share, so
 * the cost of a change depends on the watches near its key, not on the number of all watches.
 */
final class WaitingWatches
{
    private static final int HASH_MULTIPLIER = 0x0100_0193;
    private static final int HASH_START = 1;

    private final ShardState state;
    private final ShardRouting routing;
    private final LockTable locks;
    private final ChangeCursor changes;
    private final Consumer<PendingRead> onWoken;
    private final ArrayList<PendingRead> all = new ArrayList<>();
    /** The first watch of each list of watches whose prefixes have the same hash. */
    private final Int2ObjectHashMap<PendingRead> byPrefix = new Int2ObjectHashMap<>();
    private final int[] countsByPrefixLength = new int[Keys.BOUND_LENGTH_MAX + 1];
    /** No change up to this timestamp concerns a waiting watch. */
    private long checkedUpTo;
    private long checkedRangesVersion;

    /** @param onWoken receives each watch that stops waiting. */
    WaitingWatches(final VersionedStore store, final Consumer<PendingRead> onWoken)
    {
        this.onWoken = onWoken;
        state = store.state();
        routing = store.routing();
        locks = store.locks();
        changes = new ChangeCursor(store);
    }

    /** Adds a watch that has all changes up to the store's clock. {@link #checkChanges} must have run since the last frame. */
    void add(final PendingRead watch)
    {
        assert checkedUpTo == state.clock() : "changes are checked up to " + checkedUpTo + ", but the clock is " + state.clock();

        int length = 0;
        int hash = HASH_START;
        while (length < Math.min(watch.from.capacity(), watch.to.capacity()) &&
            watch.from.getByte(length) == watch.to.getByte(length))
        {
            hash = hash * HASH_MULTIPLIER + watch.from.getByte(length++);
        }

        watch.prefixLength = length;
        watch.prefixHash = hash;
        watch.previous = null;
        watch.next = byPrefix.put(hash, watch);
        if (null != watch.next)
        {
            watch.next.previous = watch;
        }

        countsByPrefixLength[length]++;
        watch.waitingIndex = all.size();
        all.add(watch);
    }

    void remove(final PendingRead watch)
    {
        if (null != watch.next)
        {
            watch.next.previous = watch.previous;
        }

        if (null != watch.previous)
        {
            watch.previous.next = watch.next;
        }
        else if (null != watch.next)
        {
            byPrefix.put(watch.prefixHash, watch.next);
        }
        else
        {
            byPrefix.remove(watch.prefixHash);
        }

        countsByPrefixLength[watch.prefixLength]--;
        all.get(all.size() - 1).waitingIndex = watch.waitingIndex;
        ArrayListUtil.fastUnorderedRemove(all, watch.waitingIndex);
        watch.waitingIndex = -1;
    }

    /** Wakes the watches whose ranges have changed, or have been locked for a change, since the last call. */
    void checkChanges()
    {
        // Each watch is told if compaction has removed changes that were not checked, or if ranges have moved.
        if (checkedUpTo < state.changesAfter() || checkedRangesVersion != routing.table().version())
        {
            checkedRangesVersion = routing.table().version();
            wakeAll();
        }

        if (!all.isEmpty() && checkedUpTo < locks.newestTimestamp())
        {
            checkLocks();
        }

        boolean isAtChange = !all.isEmpty() && checkedUpTo < state.clock() && changes.seekAfter(checkedUpTo);
        for (; isAtChange; isAtChange = !all.isEmpty() && changes.next())
        {
            wakeFor(changes.key());
        }

        checkedUpTo = state.clock();
    }

    private void wakeAll()
    {
        while (!all.isEmpty())
        {
            wake(all.get(all.size() - 1));
        }
    }

    private void checkLocks()
    {
        for (final Intent intent : locks.intents().values())
        {
            for (int i = 0; intent.timestamp() > checkedUpTo && !intent.isReservation() && i < intent.locks().size(); i++)
            {
                final Lock lock = intent.locks().get(i);
                if (lock.isWrite() && null != lock.to())
                {
                    wakeFor(lock.key(), lock.to());
                }
                else if (lock.isWrite())
                {
                    wakeFor(lock.key());
                }
            }
        }
    }

    private void wakeFor(final DirectBuffer from, final DirectBuffer to)
    {
        for (int i = all.size() - 1; i >= 0; i--)
        {
            final PendingRead watch = all.get(i);
            if (Keys.isInRange(from, watch.from, watch.to) || Keys.isInRange(watch.from, from, to))
            {
                wake(watch);
            }
        }
    }

    private void wakeFor(final DirectBuffer key)
    {
        int hash = HASH_START;
        for (int length = 0; length <= key.capacity(); length++)
        {
            PendingRead watch = 0 == countsByPrefixLength[length] ? null : byPrefix.get(hash);
            while (null != watch)
            {
                final PendingRead next = watch.next;
                if (Keys.isInRange(key, watch.from, watch.to))
                {
                    wake(watch);
                }

                watch = next;
            }

            hash = length < key.capacity() ? hash * HASH_MULTIPLIER + key.getByte(length) : hash;
        }
    }

    /** Wakes the watches that have waited as long as their clients asked for. */
    void checkDeadlines(final long nowNs)
    {
        for (int i = all.size() - 1; i >= 0; i--)
        {
            if (nowNs - all.get(i).deadlineNs >= 0)
            {
                wake(all.get(i));
            }
        }
    }

    private void wake(final PendingRead watch)
    {
        remove(watch);
        watch.skipTo(checkedUpTo);
        onWoken.accept(watch);
    }

    int size()
    {
        return all.size();
    }
}
