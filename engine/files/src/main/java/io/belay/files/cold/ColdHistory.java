package io.belay.files.cold;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.belay.files.segment.ObjectName;
import io.belay.files.segment.SegmentHead;
import io.belay.files.segment.SegmentReader;
import io.belay.files.store.SegmentStore;
import io.belay.wire.Entry;
import org.agrona.DirectBuffer;

/**
 * The live history of one market among the objects of a store, which may overlap, have gaps, and be of histories that an operator
 * has given up.
 * <p>
 * It is found from the end: the highest epoch is the one that goes on, and each object says which epoch stands before it. Names
 * mostly tell; heads are read where the epoch changes.
 */
public final class ColdHistory
{
    /** In place of an index into {@link #byLast}. */
    private static final int NONE = -1;
    private static final Comparator<ObjectName> LATER = Comparator.comparingLong(ObjectName::epoch)
        .thenComparingLong(ObjectName::last).thenComparing(ObjectName::first, Comparator.reverseOrder());

    private final SegmentStore store;
    private final List<ObjectName> names;
    /** The objects with entries, sorted by their last position. */
    private final List<ObjectName> byLast;
    /** The largest number of entries in any object. */
    private final long longest;
    private final List<Run> runs = new ArrayList<>();

    /**
     * The entries of an object that count.
     *
     * @param name of the object.
     * @param last position that counts; behind it the next piece goes on.
     */
    public record Piece(ObjectName name, long last)
    {
    }

    /**
     * Entries without a hole.
     *
     * @param pieces in their order.
     */
    public record Run(List<Piece> pieces)
    {
        public long first()
        {
            return pieces.get(0).name.first();
        }

        public long last()
        {
            return pieces.get(pieces.size() - 1).last;
        }

        /** From the piece on that holds a position. */
        Run from(final long position)
        {
            return new Run(pieces.subList(firstAtOrAfter(pieces, Piece::last, Math.min(position, last())), pieces.size()));
        }
    }

    /**
     * @param store that is read.
     * @param names of all objects of one market.
     * @throws NoSuchFileException when one was deleted since: list them again.
     */
    public ColdHistory(final SegmentStore store, final List<ObjectName> names) throws IOException
    {
        this(store, names, Long.MAX_VALUE);
    }

    /** The history that ends in the highest epoch up to a limit. Objects of later ones may hold the beginning that they share. */
    ColdHistory(final SegmentStore store, final List<ObjectName> names, final long epochMax) throws IOException
    {
        this.store = store;
        this.names = names;
        byLast = ListViews.sort(ListViews.filter(names, ObjectName::hasEntries), Comparator.comparingLong(ObjectName::last));
        longest = byLast.stream().mapToLong((name) -> name.last() - name.first() + 1).max().orElse(0);
        int end = latest(Long.MAX_VALUE, epochMax);
        while (NONE != end)
        {
            final Run run = runUpTo(end);
            runs.add(0, run);
            end = latest(run.first() - 1, 1 == run.first() ? 0 : head(run.pieces.get(0).name).previousEpoch());
        }
    }

    private static <T> int firstAtOrAfter(final List<T> sorted, final ToLongFunction<T> key, final long value)
    {
        int low = 0;
        int high = sorted.size();
        while (low < high)
        {
            final int middle = (low + high) >>> 1;
            if (key.applyAsLong(sorted.get(middle)) >= value)
            {
                high = middle;
            }
            else
            {
                low = middle + 1;
            }
        }

        return low;
    }

    /** Returns the indexes of the objects whose last position is at least {@code from} and below {@code to}. */
    private Stream<Integer> endingIn(final long from, final long to)
    {
        return IntStream.range(firstAtOrAfter(byLast, ObjectName::last, from), firstAtOrAfter(byLast, ObjectName::last, to))
            .boxed();
    }

    private int latest(final long lastMax, final long epochMax)
    {
        return endingIn(0, lastMax).filter((index) -> byLast.get(index).epoch() <= epochMax)
            .max(Comparator.comparing(byLast::get, LATER)).orElse(NONE);
    }

    private Run runUpTo(final int end) throws IOException
    {
        final LongColumn newestFirst = new LongColumn();
        for (int index = end; NONE != index; index = before(byLast.get(index)))
        {
            newestFirst.add(index);
        }

        final int size = newestFirst.size();
        final List<ObjectName> chain = ListViews.of(size, (i) -> byLast.get((int)newestFirst.get(size - 1 - i)));

        return new Run(ListViews.of(size, (i) ->
            new Piece(chain.get(i), size - 1 == i ? chain.get(i).last() : chain.get(i + 1).first() - 1)));
    }

    /** Returns the index of the longest object that holds the entry before another one's first. */
    private int before(final ObjectName next) throws IOException
    {
        final long position = next.first() - 1;
        final List<Integer> holders = endingIn(position, position + longest)
            .filter((index) -> byLast.get(index).first() <= position)
            .sorted(Comparator.comparingLong((index) -> byLast.get(index).first())).toList();
        final int ofSameEpoch =
            holders.stream().filter((index) -> byLast.get(index).epoch() == next.epoch()).findFirst().orElse(NONE);
        if (NONE != ofSameEpoch || holders.isEmpty())
        {
            return ofSameEpoch;
        }

        final long epoch = head(next).previousEpoch();
        for (final int holder : holders)
        {
            if (has(byLast.get(holder), position, epoch))
            {
                return holder;
            }
        }

        return NONE;
    }

    /** Of an epoch that had begun at that position, in some history. */
    private boolean has(final ObjectName holder, final long position, final long epoch) throws IOException
    {
        if (holder.epoch() <= epoch || holder.last() == position)
        {
            return holder.epoch() == epoch;
        }

        try (SegmentReader reader = new SegmentReader(store, holder))
        {
            DirectBuffer entry = reader.next();
            while (Entry.position(entry, 0) < position)
            {
                entry = reader.next();
            }

            return Entry.epoch(entry, 0) == epoch;
        }
    }

    /** Returns whether an object is known to end in another history. One that ends in a gap of this history is not. */
    boolean excludes(final ObjectName name) throws IOException
    {
        for (final Run run : runs)
        {
            if (name.last() <= run.last())
            {
                return name.last() >= run.first() && !has(run.from(name.last()).pieces.get(0).name, name.last(), name.epoch());
            }
        }

        return true;
    }

    /** The oldest first, with a gap between each two. */
    public List<Run> runs()
    {
        return runs;
    }

    /** Of any history. */
    public long highestEpoch()
    {
        return names.stream().filter((name) -> ObjectName.Kind.ORIGIN != name.kind())
            .mapToLong(ObjectName::epoch).max().orElse(0);
    }

    /** Those of this history behind which the run goes on, the oldest first. */
    public List<ObjectName> snapshots(final Run run) throws IOException
    {
        final List<ObjectName> live = new ArrayList<>();
        for (final ObjectName name : names)
        {
            final long position = name.last();
            if (ObjectName.Kind.SNAPSHOT == name.kind() && position >= run.first() - 1 && position <= run.last())
            {
                final ObjectName holder = run.from(position).pieces.get(0).name;
                if (position < holder.first() ?
                    head(holder).previousEpoch() == name.epoch() : has(holder, position, name.epoch()))
                {
                    live.add(name);
                }
            }
        }

        return live;
    }

    SegmentHead head(final ObjectName name) throws IOException
    {
        return SegmentHead.of(store, name);
    }

    /** The first piece whose head is so, of heads that stay so from there on; null when there is none. */
    Piece firstPiece(final Run run, final Predicate<SegmentHead> isSo) throws IOException
    {
        int low = 0;
        int high = run.pieces.size();
        while (low < high)
        {
            final int middle = (low + high) >>> 1;
            if (isSo.test(head(run.pieces.get(middle).name)))
            {
                high = middle;
            }
            else
            {
                low = middle + 1;
            }
        }

        return low < run.pieces.size() ? run.pieces.get(low) : null;
    }

    /** The entries of a run from a position on. */
    RunReader read(final Run run, final long from)
    {
        return new RunReader(store, run.from(from).pieces, from);
    }
}
