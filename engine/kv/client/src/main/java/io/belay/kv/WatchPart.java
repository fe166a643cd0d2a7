package io.belay.kv;

import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.ReadSubject;

import java.util.ArrayDeque;
import java.util.function.Consumer;

/** The changes that one shard makes in the range of a {@link Watch}. It holds at most one page beyond an unfinished command. */
final class WatchPart
{
    private static final byte[] NONE = {};

    final ShardConnection shard;
    final PageReader reader;
    /** The changes that have arrived and were not returned yet, in order. */
    final ArrayDeque<Change> changes = new ArrayDeque<>();
    /** All changes up to this timestamp have arrived. */
    long position;
    /** The version of the shard's range table from which the watch has derived its parts. */
    long rangesVersion = StoreFormat.ANY_VERSION;
    State state = State.IDLE;
    /** With {@link #lastKey}, the position up to which changes have arrived. */
    private long receivedTimestamp;
    private byte[] lastKey = NONE;
    private long requestedAdvance;

    /** The progress of the request for the next page. */
    enum State
    {
        IDLE, REQUESTED, ARRIVED, REFUSED
    }

    WatchPart(final ShardConnection shard, final long timestamp, final Consumer<WatchPart> onArrival)
    {
        this.shard = shard;
        reader = new PageReader(shard.readRequests, () -> onArrival.accept(this));
        position = timestamp;
        receivedTimestamp = timestamp;
        shard.watchCount++;
    }

    /** Returns whether the first of {@link #changes} is followed by all others with its timestamp. */
    boolean hasCompleteChanges()
    {
        return !changes.isEmpty() && changes.getFirst().timestamp() <= position;
    }

    /**
     * Requests the next page unless it is requested or not needed yet.
     *
     * @param wanted the timestamp that the watch needs the shard to reach, or 0.
     */
    void request(final ShardRouter router, final Range range, final ReadSubject subject, final long wanted, final int waitMs)
    {
        final boolean isUrgent = State.REQUESTED == state && wanted > position && requestedAdvance <= position;
        if ((State.IDLE != state && !isUrgent) || hasCompleteChanges())
        {
            return;
        }

        state = State.REQUESTED;
        requestedAdvance = wanted;
        reader.releasePage();
        reader.requestChanges(range, receivedTimestamp, lastKey, waitMs);
        if (StoreFormat.ANY_VERSION != rangesVersion || ReadSubject.KEYS != subject)
        {
            final long reached = receivedTimestamp <= router.highestTimestamp() ? receivedTimestamp : 0;
            reader.route(subject, Long.MAX_VALUE, Math.max(wanted, reached), rangesVersion);
        }
    }

    /** Moves past a page whose changes have been added. */
    void advance(final long pageTimestamp, final byte[] resume)
    {
        state = State.IDLE;
        receivedTimestamp = pageTimestamp;
        lastKey = resume;
        position = Math.max(position, 0 == resume.length ? pageTimestamp : pageTimestamp - 1);
    }

    void close()
    {
        shard.watchCount--;
        reader.cancel();
    }
}
