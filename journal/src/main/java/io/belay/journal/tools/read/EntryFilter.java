package io.belay.journal.tools.read;

import io.belay.journal.JournalFiles;
import org.agrona.collections.LongHashSet;

/**
 * Selects entries by market and range.
 *
 * @param marketIds the markets to select; empty selects all.
 * @param from      inclusive lower bound, or null.
 * @param to        inclusive upper bound, or null.
 */
public record EntryFilter(LongHashSet marketIds, Bound from, Bound to)
{
    /**
     * Returns whether an entry is selected. An entry without a market, txid and timestamp can be selected only by sequence.
     */
    public boolean matches(final EntryView entry)
    {
        return begins(entry) && isNotBehind(entry, to);
    }

    /**
     * Returns whether an entry belongs to a selected market and is not before the lower bound.
     */
    public boolean begins(final EntryView entry)
    {
        return isOfMarket(entry) && isNotBefore(entry, from);
    }

    /**
     * Returns whether an entry is selected for a reader that has already passed the lower bound. That bound is ignored, because a
     * superseded tail may have rewound the market, and the entries that follow are part of its history.
     */
    public boolean goesOn(final EntryView entry)
    {
        return isOfMarket(entry) && isNotBehind(entry, to);
    }

    /**
     * Returns whether a reader that follows the journal has reached the upper bound. Always false for a time bound with several
     * markets, because any of them may still append an earlier timestamp.
     */
    public boolean ends(final EntryView entry)
    {
        if (null == to || Bound.Unit.SEQUENCE == to.unit())
        {
            return null != to && Long.compareUnsigned(entry.sequence(), to.high()) >= 0;
        }

        if (1 != marketIds.size() || !isOfMarket(entry) || !entry.takesPosition())
        {
            return false;
        }

        final int order = Long.compareUnsigned(measure(entry, to.unit()), to.high());
        final boolean isUnique = Bound.Unit.POSITION == to.unit() || (Bound.Unit.TXID == to.unit() && entry.isFrame());

        return order > 0 || (0 == order && isUnique);
    }

    private boolean isOfMarket(final EntryView entry)
    {
        return marketIds.isEmpty() || (entry.hasPrefix() && marketIds.contains(entry.marketId()));
    }

    /**
     * Returns whether neither this nor any later entry can match. Only a sequence bound can show this: txids and timestamps
     * increase only within a market, and go back when a tail is superseded.
     */
    public boolean isBehindAll(final EntryView entry)
    {
        return null != to && Bound.Unit.SEQUENCE == to.unit() &&
            Long.compareUnsigned(entry.sequence(), to.high()) > 0;
    }

    /**
     * Returns a sequence before which no entry matches.
     */
    public long firstSequence()
    {
        return null != from && Bound.Unit.SEQUENCE == from.unit() ? from.low() : 1;
    }

    /**
     * Returns whether either bound is a sequence, which is meaningful in only one journal.
     */
    public boolean hasSequence()
    {
        return (null != from && Bound.Unit.SEQUENCE == from.unit()) || (null != to && Bound.Unit.SEQUENCE == to.unit());
    }

    /**
     * Returns the last sequence that can match.
     */
    public long lastSequence()
    {
        return null != to && Bound.Unit.SEQUENCE == to.unit() && to.high() >= 0 ? to.high() : Long.MAX_VALUE;
    }

    /**
     * Returns a sequence before which no live entry matches.
     */
    public long firstLiveSequence(final JournalFiles files)
    {
        return null != from && Bound.Unit.POSITION == from.unit() ?
            files.sequenceNotAfter(marketIds.iterator().next(), from.low()) : firstSequence();
    }

    private static boolean isNotBefore(final EntryView entry, final Bound bound)
    {
        return null == bound ||
            (isMeasured(entry, bound) && Long.compareUnsigned(measure(entry, bound.unit()), bound.low()) >= 0);
    }

    private static boolean isNotBehind(final EntryView entry, final Bound bound)
    {
        return null == bound ||
            (isMeasured(entry, bound) && Long.compareUnsigned(measure(entry, bound.unit()), bound.high()) <= 0);
    }

    private static boolean isMeasured(final EntryView entry, final Bound bound)
    {
        return entry.hasPrefix() || Bound.Unit.SEQUENCE == bound.unit();
    }

    private static long measure(final EntryView entry, final Bound.Unit unit)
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
