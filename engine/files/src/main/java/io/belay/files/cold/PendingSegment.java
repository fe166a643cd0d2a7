package io.belay.files.cold;

import java.io.DataInputStream;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

import io.belay.clock.Hlc;
import io.belay.fanout.ReadPosition;
import io.belay.files.segment.ObjectName;
import io.belay.files.segment.PackedSegment;
import io.belay.files.store.RateLimiter;
import io.belay.wire.Crc32c;
import io.belay.wire.Entry;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A segment that has not been uploaded completely. Accumulates entries in a spool and tracks when they arrived. */
final class PendingSegment implements AutoCloseable
{
    /** An owner sets the timestamp upper bound between 1 s and this far ahead of its clock. */
    static final long CEILING_AHEAD_MS_MAX = 3_000;
    private static final long UNDATED = -1;

    final long first;
    long last;
    long length;

    private final Spool spool;
    /**
     * A sparse index by position. Each index point gives the spool offset of its entry, and the arrival time used for all entries
     * up to the next point.
     */
    private final NavigableMap<Long, IndexPoint> index = new TreeMap<>();
    private boolean isIndexPointDue = true;
    /** The position of the last entry whose creation time can be derived from the log. */
    private long lastDated;

    /**
     * An index point.
     *
     * @param timeMs Unix time in milliseconds at which the entry was created, as far as that is known.
     */
    private record IndexPoint(long offset, long arrivalNs, long timeMs, ReadPosition before)
    {
    }

    PendingSegment(final long first, final Spool spool)
    {
        this.first = first;
        this.spool = spool;
    }

    /**
     * Appends an entry.
     *
     * @param previous    supplies the position of the previous entry, with epoch 0 if the writer has had none.
     * @param precisionNs the resolution with which arrival times are tracked.
     */
    void add(final DirectBuffer entry, final Supplier<ReadPosition> previous, final long nowNs, final long precisionNs)
        throws IOException
    {
        spool.append(entry);
        last = Entry.position(entry, 0);
        final long datedMs = timeMsOf(entry, previous);
        final boolean isDated = UNDATED != datedMs;
        // An entry without a usable timestamp was created no later than now, and no later than the next entry that has one.
        final long timeMs = isDated ? datedMs : System.currentTimeMillis();
        if (isDated && lastDated < last - 1)
        {
            index.tailMap(lastDated, false).replaceAll(
                (position, point) -> new IndexPoint(point.offset, point.arrivalNs, Math.min(point.timeMs, timeMs), point.before));
        }

        lastDated = isDated ? last : lastDated;
        if (isIndexPointDue || nowNs - index.lastEntry().getValue().arrivalNs >= precisionNs)
        {
            final ReadPosition before = previous.get();
            index.put(last, new IndexPoint(length, nowNs, timeMs,
                new ReadPosition(before.epoch(), last - 1, Entry.txidBefore(entry, 0), before.hlc())));
            isIndexPointDue = false;
        }

        length += Integer.BYTES + entry.capacity();
    }

    /**
     * Returns the Unix time in milliseconds at which an entry was created, or slightly earlier. Returns {@link #UNDATED} if the
     * time cannot be derived from the entry.
     * <p>
     * Once the timestamp upper bound of an idle market has expired, a control entry repeats the millisecond of the previous
     * entry, however old that is. A later millisecond must have come from the clock, and so must a new upper bound.
     */
    private static long timeMsOf(final DirectBuffer entry, final Supplier<ReadPosition> previous)
    {
        final int templateId = Entry.templateId(entry, 0);
        final long stampedMs = Hlc.millis(Entry.hlc(entry, 0));
        if (Entry.WAL_FRAME == templateId || stampedMs > Hlc.millis(previous.get().hlc()))
        {
            return stampedMs;
        }

        return Entry.CEILING_LEASE == templateId ?
            Math.max(stampedMs, Entry.firstWord(entry, 0) - CEILING_AHEAD_MS_MAX) : UNDATED;
    }

    /** Returns the time at which an entry arrived, or slightly earlier. */
    long arrivalNs(final long position)
    {
        return index.floorEntry(position).getValue().arrivalNs;
    }

    /**
     * Returns the progress of a writer whose first pending entry is in this segment. The reported position may be a few entries
     * too low.
     */
    UploadProgress progress(final long start, final long storedTo, final long nodeEpoch)
    {
        final Map.Entry<Long, IndexPoint> pending = index.floorEntry(Math.min(last, Math.max(first, storedTo + 1)));
        final ReadPosition before = pending.getValue().before;

        return new UploadProgress(start, before.position(), before.epoch(), before.txid(), Hlc.millis(before.hlc()),
            pending.getValue().timeMs, nodeEpoch);
    }

    /** Records that all entries so far are stored, so that the next entry gets its own arrival time. */
    void onStored()
    {
        isIndexPointDue = true;
    }

    /**
     * Drops the index points that are not needed once the given partial segments are stored. A future partial segment can start
     * only where one of these starts, or after them.
     */
    void trimIndex(final List<ObjectName> partials, final long storedTo)
    {
        final Set<Long> kept = new HashSet<>(List.of(first, index.floorKey(storedTo + 1)));
        partials.forEach((partial) -> kept.add(index.floorKey(Math.max(first, partial.first()))));
        index.headMap(storedTo, true).keySet().retainAll(kept);
        isIndexPointDue = storedTo >= last;
    }

    /** Compresses the entries from the given position to the last one. */
    PackedSegment pack(final long from, final RateLimiter rateLimiter) throws IOException
    {
        final PackedSegment.Builder segment = new PackedSegment.Builder(rateLimiter);
        final Map.Entry<Long, IndexPoint> point = index.floorEntry(from);
        final ExpandableArrayBuffer bytes = new ExpandableArrayBuffer();
        final UnsafeBuffer entry = new UnsafeBuffer(0, 0);
        final Crc32c crc = new Crc32c();
        try (DataInputStream in = new DataInputStream(spool.open(point.getValue().offset)))
        {
            for (long position = point.getKey(); position <= last; position++)
            {
                final int entryLength = (int)Math.min(length, Math.max(0, Integer.reverseBytes(in.readInt())));
                bytes.checkLimit(entryLength);
                in.readFully(bytes.byteArray(), 0, entryLength);
                entry.wrap(bytes.byteArray(), 0, entryLength);
                if (entryLength < Entry.PREFIX_LENGTH || !crc.matches(entry, 0, entryLength))
                {
                    throw new IllegalStateException("the entry at position " + position + " is corrupt in its spool file");
                }

                if (position >= from)
                {
                    segment.add(entry);
                }
            }
        }

        return segment.build();
    }

    @Override
    public void close()
    {
        spool.close();
    }
}
