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
 * The live history of one market, derived from its objects in the object store. The objects may overlap, leave gaps, or belong to
 * histories that an operator has abandoned.
 * <p>
 * The history is built backwards from the end. The highest epoch is the live one, and each object records the epoch of the entry
 * before it. Object names are enough in most cases; headers are read where the epoch changes.
 */
public final class ColdHistory
{
    /** Means "no object" where an index into {@link #byLast} is expected. */
    private static final int NONE = -1;
    private static final Comparator<ObjectName> LATER = Comparator.comparingLong(ObjectName::epoch)
        .thenComparingLong(ObjectName::last).thenComparing(ObjectName::first, Comparator.reverseOrder());

    private final SegmentStore store;
    private final List<ObjectName> names;
    /** The objects that contain entries, sorted by last position. */
    private final List<ObjectName> byLast;
    /** The largest number of entries in any object. */
    private final long entryCountMax;
    private final List<Run> runs = new ArrayList<>();

    /**
     * The part of an object that belongs to the history.
     *
     * @param name the name of the object.
     * @param last the last position taken from this object. The next piece continues after it.
     */
    public record Piece(ObjectName name, long last)
    {
    }

    /**
     * A contiguous range of entries.
     *
     * @param pieces the pieces of the range, in position order.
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

        /** Returns the suffix of this run that starts with the piece containing the given position. */
        Run from(final long position)
        {
            return new Run(pieces.subList(firstAtOrAfter(pieces, Piece::last, Math.min(position, last())), pieces.size()));
        }
    }

    /**
     * Derives the live history.
     *
     * @param store the object store to read.
     * @param names the names of all objects of one market.
     * @throws NoSuchFileException if an object was deleted after the listing. The caller should list the objects again.
     */
    public ColdHistory(final SegmentStore store, final List<ObjectName> names) throws IOException
    {
        this(store, names, Long.MAX_VALUE);
    }

    /**
     * Derives the history that ends in the highest epoch not above {@code epochMax}. Objects of later epochs may supply the
     * prefix that the histories share.
     */
    ColdHistory(final SegmentStore store, final List<ObjectName> names, final long epochMax) throws IOException
    {
        this.store = store;
        this.names = names;
        byLast = ListViews.sort(ListViews.filter(names, ObjectName::hasEntries), Comparator.comparingLong(ObjectName::last));
        entryCountMax = byLast.stream().mapToLong((name) -> name.last() - name.first() + 1).max().orElse(0);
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

    /** Returns the indexes of the objects whose last position is at least {@code from} and less than {@code to}. */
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
        for (int index = end; NONE != index; index = predecessorOf(byLast.get(index)))
        {
            newestFirst.add(index);
        }

        final int size = newestFirst.size();
        final List<ObjectName> chain = ListViews.of(size, (i) -> byLast.get((int)newestFirst.get(size - 1 - i)));

        return new Run(ListViews.of(size, (i) ->
            new Piece(chain.get(i), size - 1 == i ? chain.get(i).last() : chain.get(i + 1).first() - 1)));
    }

    /**
     * Returns the index of the earliest-starting object of this history that contains the entry just before {@code next}, or
     * {@link #NONE}.
     */
    private int predecessorOf(final ObjectName next) throws IOException
    {
        final long position = next.first() - 1;
        final List<Integer> containers = endingIn(position, position + entryCountMax)
            .filter((index) -> byLast.get(index).first() <= position)
            .sorted(Comparator.comparingLong((index) -> byLast.get(index).first())).toList();
        final int ofSameEpoch =
            containers.stream().filter((index) -> byLast.get(index).epoch() == next.epoch()).findFirst().orElse(NONE);
        if (NONE != ofSameEpoch || containers.isEmpty())
        {
            return ofSameEpoch;
        }

        final long epoch = head(next).previousEpoch();
        for (final int container : containers)
        {
            if (hasEpochAt(byLast.get(container), position, epoch))
            {
                return container;
            }
        }

        return NONE;
    }

    /**
     * Returns whether the object's entry at the given position has the given epoch. That epoch must have started at or before the
     * position in some history.
     */
    private boolean hasEpochAt(final ObjectName container, final long position, final long epoch) throws IOException
    {
        if (container.epoch() <= epoch || container.last() == position)
        {
            return container.epoch() == epoch;
        }

        try (SegmentReader reader = new SegmentReader(store, container))
        {
            DirectBuffer entry = reader.next();
            while (Entry.position(entry, 0) < position)
            {
                entry = reader.next();
            }

            return Entry.epoch(entry, 0) == epoch;
        }
    }

    /**
     * Returns whether an object is known to end in a different history. Returns false for an object that ends in a gap of this
     * history.
     */
    boolean excludes(final ObjectName name) throws IOException
    {
        for (final Run run : runs)
        {
            if (name.last() <= run.last())
            {
                return name.last() >= run.first() &&
                    !hasEpochAt(run.from(name.last()).pieces.get(0).name, name.last(), name.epoch());
            }
        }

        return true;
    }

    /** Returns the runs, oldest first. Consecutive runs are separated by a gap. */
    public List<Run> runs()
    {
        return runs;
    }

    /** Returns the highest epoch of any history of the market. */
    public long highestEpoch()
    {
        return names.stream().filter((name) -> ObjectName.Kind.ORIGIN != name.kind())
            .mapToLong(ObjectName::epoch).max().orElse(0);
    }

    /** Returns the snapshots of this history from which the run can be replayed, oldest first. */
    public List<ObjectName> snapshots(final Run run) throws IOException
    {
        final List<ObjectName> live = new ArrayList<>();
        for (final ObjectName name : names)
        {
            final long position = name.last();
            if (ObjectName.Kind.SNAPSHOT == name.kind() && position >= run.first() - 1 && position <= run.last())
            {
                final ObjectName container = run.from(position).pieces.get(0).name;
                if (position < container.first() ?
                    head(container).previousEpoch() == name.epoch() : hasEpochAt(container, position, name.epoch()))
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

    /**
     * Returns the first piece whose header satisfies the predicate, or null if none does. This is a binary search: once the
     * predicate is true for a piece, it must be true for all later ones.
     */
    Piece firstPiece(final Run run, final Predicate<SegmentHead> predicate) throws IOException
    {
        return ListViews.firstMatch(run.pieces, (piece) -> predicate.test(head(piece.name)));
    }

    /** Opens a reader for the entries of a run, starting at the given position. */
    RunReader read(final Run run, final long from)
    {
        return new RunReader(store, run.from(from).pieces, from);
    }
}
