package io.belay.cli.journal.diff;

import java.io.IOException;
import java.util.ArrayList;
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
        final MarketSpan mine = a.span(marketId);
        final MarketSpan theirs = b.span(marketId);
        if (null == mine || null == theirs)
        {
            return onlyCommon ? null : onlyInOne(marketId, null == mine ? b : a, null == mine ? a : b);
        }

        final long first = DiffSide.firstCommon(mine, theirs);
        final long last = DiffSide.lastCommon(mine, theirs);
        if (Long.compareUnsigned(first, last) > 0)
        {
            return new Divergence(
                marketId, Divergence.Kind.APART, first, "no position is in both journals: A has " + mine + ", B has " + theirs,
                null, null);
        }

        final int block = a.digests(marketId).firstDifference(b.digests(marketId));
        final Divergence divergence = block < 0 ? null : search(marketId, block, last);

        return null == divergence && mine.last() != theirs.last() && !onlyCommon ?
            ends(marketId, mine, theirs) : divergence;
    }

    private static Divergence onlyInOne(final long marketId, final DiffSide there, final DiffSide absent)
    {
        final MarketSpan span = there.span(marketId);

        return new Divergence(marketId, Divergence.Kind.ONLY_IN_ONE, span.first(), "only " + there.name() +
            " has the market, at positions " + span + "; " + absent.name() + " has no entry of it", null, null);
    }

    private Divergence ends(final long marketId, final MarketSpan mine, final MarketSpan theirs)
    {
        final boolean isMineShorter = Long.compareUnsigned(mine.last(), theirs.last()) < 0;
        final long end = isMineShorter ? mine.last() : theirs.last();

        return new Divergence(
            marketId, Divergence.Kind.ENDS, end + 1,
            (isMineShorter ? a : b).name() + " ends at position " + Long.toUnsignedString(end) + ", " +
                (isMineShorter ? b : a).name() + " continues to " +
                Long.toUnsignedString(isMineShorter ? theirs.last() : mine.last()) + "; the common entries are identical",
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

            final DiffPlace mine = hasLeft ? DiffPlace.of(left) : null;
            final DiffPlace theirs = hasRight ? DiffPlace.of(right) : null;

            return null == mine && null == theirs ? null : divergence(marketId, mine, theirs);
        }
    }

    private Divergence divergence(final long marketId, final DiffPlace mine, final DiffPlace theirs)
    {
        if (null != mine && null != theirs && mine.position() == theirs.position())
        {
            return new Divergence(
                marketId, Divergence.Kind.DIFFERS, mine.position(), mine.difference(theirs), mine, theirs);
        }

        final boolean isMine = null == theirs ||
            (null != mine && Long.compareUnsigned(mine.position(), theirs.position()) < 0);

        return new Divergence(
            marketId, Divergence.Kind.MISSING, isMine ? mine.position() : theirs.position(),
            "only " + (isMine ? a : b).name() + " has this position", isMine ? mine : null, isMine ? null : theirs);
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
     * @return the number of markets that are in both journals.
     */
    public long comparedMarkets()
    {
        return marketIds().stream().filter(marketId -> null != a.span(marketId) && null != b.span(marketId)).count();
    }

    /**
     * @return the number of markets that start later in one journal, so that their first entries could not be compared.
     */
    public long laterBegun()
    {
        return marketIds().stream()
            .filter(marketId -> null != a.span(marketId) && null != b.span(marketId) &&
                a.span(marketId).first() != b.span(marketId).first())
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
