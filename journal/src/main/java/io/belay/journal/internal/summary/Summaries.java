package io.belay.journal.internal.summary;

import io.belay.journal.CycleSummary;
import org.agrona.collections.LongHashSet;

import java.util.function.LongPredicate;

/** Operations on summaries that concern deleted markets. */
public final class Summaries
{
    private Summaries()
    {
    }

    /** Returns a summary without the deleted markets. Returns the argument, which may be null, if it lists none. */
    public static CycleSummary without(final CycleSummary summary, final LongPredicate isDeleted)
    {
        if (null == summary)
        {
            return null;
        }

        // Each market is tested once, because it may be deleted at any time.
        final LongHashSet deleted = new LongHashSet();
        summary.markets().stream().mapToLong(CycleSummary.Market::marketId).filter(isDeleted).forEach(deleted::add);

        return deleted.isEmpty() ? summary : new CycleSummary(
            summary.journalId(), summary.cycle(), summary.firstSequence(), summary.lastSequence(), summary.bytesLength(),
            summary.sealedMs(), summary.sha256(),
            summary.markets().stream().filter((market) -> !deleted.contains(market.marketId())).toList(),
            summary.epochs().stream().filter((epoch) -> !deleted.contains(epoch.marketId())).toList());
    }

    /** Returns the number of the file's entries that belong to no market of the summary. */
    public static long unlistedEntries(final CycleSummary summary)
    {
        long count = summary.entries();
        for (int i = 0; i < summary.markets().size(); i++)
        {
            count -= summary.markets().get(i).entries();
        }

        return count;
    }
}
