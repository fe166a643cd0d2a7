package io.belay.journal.tools.read;

import io.belay.journal.Cycle;
import io.belay.journal.CycleSummary;
import io.belay.journal.JournalFiles;
import io.belay.journal.internal.markets.DeletedMarkets;
import org.agrona.collections.LongHashSet;

import java.io.IOException;

/**
 * Selects entries by market and range.
 *
 * @param marketIds the markets to select; empty selects all.
 * @param from      inclusive lower bound, or null.
 * @param to        inclusive upper bound, or null.
 */
public record EntryFilter(LongHashSet marketIds, RangeBound from, RangeBound to)
{
    /**
     * Returns whether an entry is selected. An entry without a market, txid and timestamp can be selected only by sequence.
     */
    public boolean matches(final EntryView entry)
    {
        return hasReachedStart(entry) && isNotAfter(entry, to);
    }

    /**
     * Returns whether an entry belongs to a selected market and is not before the lower bound.
     */
    public boolean hasReachedStart(final EntryView entry)
    {
        return matchesMarket(entry) && isNotBefore(entry, from);
    }

    /**
     * Returns whether an entry is selected for a reader that has already passed the lower bound. That bound is ignored, because a
     * superseded tail may have rewound the market, and the entries that follow are part of its history.
     */
    public boolean matchesAfterStart(final EntryView entry)
    {
        return matchesMarket(entry) && isNotAfter(entry, to);
    }

    /**
     * Returns whether a reader that follows the journal has reached the upper bound. Always false for a time bound with several
     * markets, because any of them may still append an earlier timestamp.
     */
    public boolean hasReachedEnd(final EntryView entry)
    {
        if (null == to || RangeBound.Unit.SEQUENCE == to.unit())
        {
            return null != to && Long.compareUnsigned(entry.sequence(), to.high()) >= 0;
        }

        if (1 != marketIds.size() || !matchesMarket(entry) || !entry.takesPosition())
        {
            return false;
        }

        final int order = Long.compareUnsigned(valueOf(entry, to.unit()), to.high());
        final boolean isUnique = RangeBound.Unit.POSITION == to.unit() || (RangeBound.Unit.TXID == to.unit() && entry.isFrame());

        return order > 0 || (0 == order && isUnique);
    }

    private boolean matchesMarket(final EntryView entry)
    {
        return marketIds.isEmpty() || (entry.hasPrefix() && marketIds.contains(entry.marketId()));
    }

    /**
     * Returns whether neither this nor any later entry can match. Only a sequence bound can show this: txids and timestamps
     * increase only within a market, and go back when a tail is superseded.
     */
    public boolean isPastLastSequence(final EntryView entry)
    {
        return null != to && RangeBound.Unit.SEQUENCE == to.unit() &&
            Long.compareUnsigned(entry.sequence(), to.high()) > 0;
    }

    /**
     * Returns a sequence before which no entry matches.
     */
    public long firstSequence()
    {
        return null != from && RangeBound.Unit.SEQUENCE == from.unit() ? from.low() : 1;
    }

    /**
     * Returns whether either bound is a sequence, which is meaningful in only one journal.
     */
    public boolean hasSequence()
    {
        return (null != from && RangeBound.Unit.SEQUENCE == from.unit()) || (null != to && RangeBound.Unit.SEQUENCE == to.unit());
    }

    /**
     * Returns the last sequence that can match.
     */
    public long lastSequence()
    {
        return null != to && RangeBound.Unit.SEQUENCE == to.unit() && to.high() >= 0 ? to.high() : Long.MAX_VALUE;
    }

    /**
     * Returns a sequence before which no live entry matches.
     */
    public long firstLiveSequence(final JournalFiles files)
    {
        return null != from && RangeBound.Unit.POSITION == from.unit() && !mayBeDeleted(files) ?
            files.sequenceNotAfter(marketIds.iterator().next(), from.low()) : firstSequence();
    }

    /** The summaries cannot locate the entries of a deleted market. */
    private boolean mayBeDeleted(final JournalFiles files)
    {
        try
        {
            return new DeletedMarkets(files.directory()).refresh().test(marketIds.iterator().next());
        }
        catch (final IOException ex)
        {
            return true;
        }
    }

    /** Returns where the listed file with the lower bound begins if that bound is a txid, and otherwise the highest value. */
    public long requiredSequence(final JournalFiles files)
    {
        if (null != from && RangeBound.Unit.TXID == from.unit() && from.low() > 0)
        {
            for (final Cycle cycle : files.cycles())
            {
                final CycleSummary summary = cycle.summary();
                final CycleSummary.Market market = null == summary ? null : summary.market(marketIds.iterator().next());
                if (null == summary || (null != market && market.lastTxid() >= from.low()))
                {
                    return cycle.firstSequence();
                }
            }
        }

        return Long.MAX_VALUE;
    }

    private static boolean isNotBefore(final EntryView entry, final RangeBound rangeBound)
    {
        return null == rangeBound ||
            (hasValue(entry, rangeBound) && Long.compareUnsigned(valueOf(entry, rangeBound.unit()), rangeBound.low()) >= 0);
    }

    private static boolean isNotAfter(final EntryView entry, final RangeBound rangeBound)
    {
        return null == rangeBound ||
            (hasValue(entry, rangeBound) && Long.compareUnsigned(valueOf(entry, rangeBound.unit()), rangeBound.high()) <= 0);
    }

    private static boolean hasValue(final EntryView entry, final RangeBound rangeBound)
    {
        return entry.hasPrefix() || RangeBound.Unit.SEQUENCE == rangeBound.unit();
    }

    private static long valueOf(final EntryView entry, final RangeBound.Unit unit)
    {
        return switch (unit)
        {
            case SEQUENCE -> entry.sequence();
            case POSITION -> entry.position();
            case TXID -> entry.txid();
            case HLC -> entry.hlc();
        };
    }
}
