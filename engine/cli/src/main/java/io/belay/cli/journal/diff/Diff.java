package io.belay.cli.journal.diff;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

import io.belay.journal.tools.read.EntryFilter;
import io.belay.journal.tools.read.EntryView;
import io.belay.journal.tools.read.LiveWalk;
import io.belay.journal.tools.read.MarketSpan;
import org.agrona.collections.LongHashSet;

/**
 * Finds the first position at which each market differs between two journals. Entries are matched by position, because sequences
 * are specific to one journal and journals interleave their markets differently. Not thread-safe.
 */
public final class Diff
{
    private final DiffSide a;
    private final DiffSide b;
    private final EntryFilter filter;
    private final boolean onlyCommon;

    /**
     * @param a          the first journal, with its digests computed.
     * @param b          the second journal, with its digests computed.
     * @param filter     selects the entries to compare.
     * @param onlyCommon whether to ignore markets and trailing entries that only one journal has.
     */
    public Diff(final DiffSide a, final DiffSide b, final EntryFilter filter, final boolean onlyCommon)
    {
        this.a = a;
        this.b = b;
        this.filter = filter;
        this.onlyCommon = onlyCommon;
    }

    /**
     * Compares all markets.
     *
     * @return the first divergence of each market that differs.
     * @throws IOException if a journal cannot be read.
     */
    public List<Divergence> find() throws IOException
    {
        final List<Divergence> found = new ArrayList<>();
        for (final long marketId : marketIds())
        {
            final Divergence divergence = find(marketId);
            if (null != divergence)
            {
                found.add(divergence);
            }
        }

        return found;
    }

    /** Returns the ids of all markets in either journal, sorted so that the output is deterministic. */
    public Set<Long> marketIds()
    {
        final Set<Long> all = new TreeSet<>(Long::compareUnsigned);
        all.addAll(a.spans().keySet());
        all.addAll(b.spans().keySet());

        return all;
    }

    private Divergence find(final long marketId) throws IOException
    {
        final MarketSpan inA = a.span(marketId);
        final MarketSpan inB = b.span(marketId);
        if (null == inA || null == inB)
        {
            return onlyCommon ? null : onlyInOne(marketId, null == inA ? b : a, null == inA ? a : b);
        }

        if (!hasCommonPosition(marketId))
        {
            return new Divergence(marketId, Divergence.Kind.APART, DiffSide.firstCommon(inA, inB),
                "no position is in both journals: A has " + inA + ", B has " + inB, null, null);
        }

        final int block = a.digests(marketId).firstDifference(b.digests(marketId));
        final Divergence divergence = block < 0 ? null : search(marketId, block, DiffSide.lastCommon(inA, inB));

        return null == divergence && inA.last() != inB.last() && !onlyCommon ?
            ends(marketId, inA, inB) : divergence;
    }

    private static Divergence onlyInOne(final long marketId, final DiffSide present, final DiffSide absent)
    {
        final MarketSpan span = present.span(marketId);

        return new Divergence(marketId, Divergence.Kind.ONLY_IN_ONE, span.first(), "only " + present.name() +
            " has the market, at positions " + span + "; " + absent.name() + " has no entry of it", null, null);
    }

    private Divergence ends(final long marketId, final MarketSpan inA, final MarketSpan inB)
    {
        final boolean isAShorter = Long.compareUnsigned(inA.last(), inB.last()) < 0;
        final long end = isAShorter ? inA.last() : inB.last();

        return new Divergence(
            marketId, Divergence.Kind.ENDS, end + 1,
            (isAShorter ? a : b).name() + " ends at position " + Long.toUnsignedString(end) + ", " +
                (isAShorter ? b : a).name() + " continues to " +
                Long.toUnsignedString(isAShorter ? inB.last() : inA.last()) + "; the common entries are identical",
            null, null);
    }

    /** Compares a block entry by entry. */
    private Divergence search(final long marketId, final int block, final long last) throws IOException
    {
        final long from = a.digests(marketId).position(block);
        try (LiveWalk left = a.newWalk(a.digests(marketId).sequence(block));
            LiveWalk right = b.newWalk(b.digests(marketId).sequence(block)))
        {
            boolean hasLeft = advance(left, marketId, from, last);
            boolean hasRight = advance(right, marketId, from, last);
            while (hasLeft && hasRight && isSame(left.entry(), right.entry()))
            {
                hasLeft = advance(left, marketId, from, last);
                hasRight = advance(right, marketId, from, last);
            }

            final DiffEntry inA = hasLeft ? DiffEntry.of(left) : null;
            final DiffEntry inB = hasRight ? DiffEntry.of(right) : null;

            return null == inA && null == inB ? null : divergence(marketId, inA, inB);
        }
    }

    private Divergence divergence(final long marketId, final DiffEntry inA, final DiffEntry inB)
    {
        if (null != inA && null != inB && inA.position() == inB.position())
        {
            return new Divergence(
                marketId, Divergence.Kind.DIFFERS, inA.position(), inA.difference(inB), inA, inB);
        }

        final boolean isOnlyInA = null == inB ||
            (null != inA && Long.compareUnsigned(inA.position(), inB.position()) < 0);

        return new Divergence(
            marketId, Divergence.Kind.MISSING, isOnlyInA ? inA.position() : inB.position(),
            "only " + (isOnlyInA ? a : b).name() + " has this position", isOnlyInA ? inA : null, isOnlyInA ? null : inB);
    }

    /** Advances to a market's next entry at or after {@code from}. Returns false if there is none up to {@code last}. */
    private static boolean advance(final LiveWalk walk, final long marketId, final long from, final long last)
        throws IOException
    {
        while (walk.next(true))
        {
            final EntryView entry = walk.entry();
            if (entry.marketId() == marketId && Long.compareUnsigned(entry.position(), from) >= 0)
            {
                return Long.compareUnsigned(entry.position(), last) <= 0;
            }
        }

        return false;
    }

    private static boolean isSame(final EntryView left, final EntryView right)
    {
        if (left.length() != right.length() || left.position() != right.position())
        {
            return false;
        }

        for (int i = 0; i < left.length(); i++)
        {
            if (left.buffer().getByte(left.offset() + i) != right.buffer().getByte(right.offset() + i))
            {
                return false;
            }
        }

        return true;
    }

    /**
     * @return whether any market is in both journals.
     */
    public boolean hasCommonMarket()
    {
        return !Collections.disjoint(a.spans().keySet(), b.spans().keySet());
    }

    /**
     * @return the number of markets of which both journals have a position.
     */
    public long comparedMarkets()
    {
        return marketIds().stream().filter(this::hasCommonPosition).count();
    }

    private boolean hasCommonPosition(final long marketId)
    {
        final MarketSpan inA = a.span(marketId);
        final MarketSpan inB = b.span(marketId);

        return null != inA && null != inB &&
            Long.compareUnsigned(DiffSide.firstCommon(inA, inB), DiffSide.lastCommon(inA, inB)) <= 0;
    }

    /**
     * @return the number of compared markets that start later in one journal, so that their first entries were left out.
     */
    public long marketsStartingLater()
    {
        return marketIds().stream()
            .filter(marketId -> hasCommonPosition(marketId) && a.span(marketId).first() != b.span(marketId).first())
            .count();
    }

    /**
     * @return the requested markets that are in neither journal.
     */
    public LongHashSet absent()
    {
        final LongHashSet absent = new LongHashSet();
        for (final long marketId : filter.marketIds())
        {
            if (null == a.span(marketId) && null == b.span(marketId))
            {
                absent.add(marketId);
            }
        }

        return absent;
    }
}
