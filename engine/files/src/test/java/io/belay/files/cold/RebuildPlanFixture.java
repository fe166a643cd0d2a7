package io.belay.files.cold;

import io.belay.journal.internal.markets.MarketList;

/** Shows what a {@link Rebuild} would write, without its threads and files. */
public final class RebuildPlanFixture
{
    private RebuildPlanFixture()
    {
    }

    /** Returns the market list with which the rebuilt node starts. */
    public static MarketList restoredList(final RebuildPlan plan)
    {
        final MarketList list = new MarketList();
        plan.restoredRecords().forEach(list::merge);

        return list;
    }
}
