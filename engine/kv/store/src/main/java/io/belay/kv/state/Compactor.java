package io.belay.kv.state;

/** Removes old versions and command results: on request, or because the store needs their space. */
public final class Compactor
{
    /** The maximum number of entries removed per compaction frame. */
    public static final int SWEEP_MAX = 1000;

    private final VersionedStore store;
    private final ShardState state;
    private final CommandDeduplicationTable deduplication;
    private final PinTable pins;

    Compactor(final VersionedStore store, final CommandDeduplicationTable deduplication, final PinTable pins)
    {
        this.store = store;
        this.deduplication = deduplication;
        this.pins = pins;
        state = store.state();
    }

    /** Applies a compaction frame: raises the limit as far as the pins allow, and returns the number of entries removed. */
    int compact(final long requestedLimit)
    {
        pins.removeEnded(false);
        state.compacted = Math.max(state.compacted, Math.min(Math.min(requestedLimit, state.clock), pins.oldest() - 1));
        int count = 0;
        while (count < SWEEP_MAX && sweep())
        {
            count++;
        }

        return count;
    }

    private boolean sweep()
    {
        return deduplication.sweep() || store.sweep();
    }

    /** Returns the argument for {@link #makeRoom}. The usage matters only near the capacity, and is then exact. */
    long usedBefore()
    {
        return store.isAbove(state.isUpgraded() ? state.capacity - reserve() : state.capacity) ? state.used : 0;
    }

    /** Returns the space that history may use even in a store that is full. */
    private long reserve()
    {
        return state.capacity / 8;
    }

    /**
     * Shortens the history if the store needs space, regardless of pins. It frees at most as much as was added since
     * {@link #usedBefore}, which bounds the work. Even deletes and rejected commands use space; if they could fill the file, the
     * replica would never reach the frame that frees space.
     */
    void makeRoom(final long usedBefore)
    {
        if (0 == state.capacity || !store.isAbove(state.capacity - reserve()))
        {
            return;
        }

        final long allowed = !state.isUpgraded() ? state.capacity + reserve() :
            Math.max(state.capacity - reserve(), state.liveBytes + reserve());
        while (state.used > Math.max(usedBefore, allowed))
        {
            if (!sweep() && !raiseLimit())
            {
                return;
            }
        }
    }

    /** Raises the compaction limit just enough to make one more entry removable, and returns whether there is one. */
    private boolean raiseLimit()
    {
        final long first = firstCompactable();
        if (first > state.clock)
        {
            return false;
        }

        state.compacted = first;
        state.shortenedTo = first;

        return true;
    }

    /** Returns the lowest compaction limit that would remove an entry, or {@link Version#NEVER} if there is none. */
    public long firstCompactable()
    {
        return Math.min(store.firstCompactable(), deduplication.firstCompactable());
    }

    /**
     * Returns the limit for the next compaction frame, or 0 if it would remove nothing. It depends only on the tables, so
     * restarts do not postpone compaction.
     * <p>
     * The limit is a timestamp that the store's clock had reached by the cutoff, not the cutoff itself. In an idle store the
     * clock is old, and so are the timestamps of views and the start timestamps of commands that began only a moment ago.
     *
     * @param cutoff what was written after this timestamp must be retained.
     */
    public long nextLimit(final long cutoff)
    {
        final long bound = Math.max(0, Math.min(cutoff, state.clock));
        final long lastChange = Math.max(store.lastTimestamp(Table.HISTORY, bound), store.expiryIndex().lastCompactable(bound));
        final long limit = Math.min(deduplication.compactionLimit(lastChange, bound), pins.oldest() - 1);

        return firstCompactable() <= Math.max(limit, state.compacted) ? Math.max(limit, 1) : 0;
    }

    /** Returns whether a compaction frame with this timestamp would remove the oldest pin. */
    public boolean hasOldestPinEnded(final long now)
    {
        return pins.hasOldestEnded(now);
    }

    /** Returns the lowest pinned timestamp, or {@link Version#NEVER} if there is none. */
    public long oldestPin()
    {
        return pins.oldest();
    }
}
