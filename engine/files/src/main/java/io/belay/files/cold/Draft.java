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
import io.belay.files.store.Pace;
import io.belay.wire.Crc32c;
import io.belay.wire.Entry;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The entries of one segment as they come, and when they came. */
final class Draft implements AutoCloseable
{
    /** An owner sets a ceiling between 1 s and this far ahead of its clock. */
    private static final long CEILING_AHEAD_MS_MAX = 3_000;
    private static final long UNDATED = -1;

    final long first;
    long last;
    long length;

    private final Spool spool;
    /** By position, a few: from there on entries came at that time, and stand at that offset. */
    private final NavigableMap<Long, Mark> marks = new TreeMap<>();
    private boolean isMarkDue = true;
    /** The position of the last entry whose time the log gives. */
    private long lastDated;

    /** @param timeMs Unix time at which the entry was made, as far as that is known. */
    private record Mark(long offset, long ns, long timeMs, ReadPosition before)
    {
    }

    Draft(final long first, final Spool spool)
    {
        this.first = first;
        this.spool = spool;
    }

    /**
     * @param previous    gives the previous entry; its epoch is 0 if the writer has had none.
     * @param precisionNs with which the time is kept.
     */
    void add(final DirectBuffer entry, final Supplier<ReadPosition> previous, final long nowNs, final long precisionNs)
        throws IOException
    {
        spool.append(entry);
        last = Entry.position(entry, 0);
        final long datedMs = timeMsOf(entry, previous);
        final boolean isDated = UNDATED != datedMs;
        // An undated entry was made before it is read, and before the next dated one.
        final long timeMs = isDated ? datedMs : System.currentTimeMillis();
        if (isDated && lastDated < last - 1)
        {
            marks.tailMap(lastDated, false).replaceAll(
                (position, mark) -> new Mark(mark.offset, mark.ns, Math.min(mark.timeMs, timeMs), mark.before));
        }

        lastDated = isDated ? last : lastDated;
        if (isMarkDue || nowNs - marks.lastEntry().getValue().ns >= precisionNs)
        {
            final ReadPosition before = previous.get();
            marks.put(last, new Mark(length, nowNs, timeMs,
                new ReadPosition(before.epoch(), last - 1, Entry.txidBefore(entry, 0), before.hlc())));
            isMarkDue = false;
        }

        length += Integer.BYTES + entry.capacity();
    }

    /**
     * Returns the Unix time at which an entry was made, or a little before; {@link #UNDATED} if the entry does not tell.
     * <p>
     * Once the ceiling of an idle market has expired, a control entry repeats the millisecond of the previous entry, however old
     * that is. A later millisecond was read from the clock, and so was a new ceiling.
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

    /** When an entry came, or a little before. */
    long arrivalNs(final long position)
    {
        return marks.floorEntry(position).getValue().ns;
    }

    /** For a writer whose first unstored entry is in this draft. The result may be a few entries too low. */
    UploadProgress progress(final long start, final long storedTo, final long nodeEpoch)
    {
        final Map.Entry<Long, Mark> pending = marks.floorEntry(Math.min(last, Math.max(first, storedTo + 1)));
        final ReadPosition before = pending.getValue().before;

        return new UploadProgress(start, before.position(), before.epoch(), before.txid(), Hlc.millis(before.hlc()),
            pending.getValue().timeMs, nodeEpoch);
    }

    /** All entries so far are stored, so the next one must not share their time. */
    void onStored()
    {
        isMarkDue = true;
    }

    /** These rests are stored: only where one of them begins, or behind them, will another one begin. */
    void keepMarksFor(final List<ObjectName> rests, final long storedTo)
    {
        final Set<Long> kept = new HashSet<>(List.of(first, marks.floorKey(storedTo + 1)));
        rests.forEach((rest) -> kept.add(marks.floorKey(Math.max(first, rest.first()))));
        marks.headMap(storedTo, true).keySet().retainAll(kept);
        isMarkDue = storedTo >= last;
    }

    /** The entries from a position to the last one. */
    PackedSegment pack(final long from, final Pace pace) throws IOException
    {
        final PackedSegment.Builder segment = new PackedSegment.Builder(pace);
        final Map.Entry<Long, Mark> mark = marks.floorEntry(from);
        final ExpandableArrayBuffer bytes = new ExpandableArrayBuffer();
        final UnsafeBuffer entry = new UnsafeBuffer(0, 0);
        final Crc32c crc = new Crc32c();
        try (DataInputStream in = new DataInputStream(spool.open(mark.getValue().offset)))
        {
            for (long position = mark.getKey(); position <= last; position++)
            {
                final int entryLength = (int)Math.min(length, Math.max(0, Integer.reverseBytes(in.readInt())));
                bytes.checkLimit(entryLength);
                in.readFully(bytes.byteArray(), 0, entryLength);
                entry.wrap(bytes.byteArray(), 0, entryLength);
                if (entryLength < Entry.PREFIX_LENGTH || !crc.matches(entry, 0, entryLength))
                {
                    throw new IllegalStateException("the entry at position " + position + " has changed in its spool");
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
