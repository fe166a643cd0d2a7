package io.belay.files.cold;

import io.belay.files.segment.CorruptObjectException;
import io.belay.journal.Journal;
import io.belay.journal.MarketHistory;

import java.io.IOException;
import java.nio.file.NoSuchFileException;

/** Plans a market again when one of its objects turns out to be corrupt, or has been deleted by a running writer. */
final class Replanner
{
    private static final int ATTEMPTS_WITHOUT_PROGRESS_MAX = 3;

    private final RebuildPlan source;
    private final PlannedMarket market;
    private final Journal journal;
    private final MarketPlan original;
    private long lastPosition;
    private boolean isReplanned;
    private long failedPosition;
    private int attempts;

    interface Step
    {
        boolean run() throws IOException;
    }

    Replanner(final RebuildPlan source, final PlannedMarket market, final Journal journal) throws IOException
    {
        this.source = source;
        this.market = market;
        this.journal = journal;
        original = market.plan();
        lastPosition = original.last().position();
    }

    PlannedMarket market()
    {
        return market;
    }

    /** Returns where the market is to end. Only the first new plan extends that, or a rebuild could chase a writer for ever. */
    long lastPosition()
    {
        return lastPosition;
    }

    /** Runs a step, and repeats it after each new plan. */
    boolean run(final Step step) throws IOException
    {
        while (true)
        {
            try
            {
                return step.run();
            }
            catch (final CorruptObjectException | NoSuchFileException ex)
            {
                replan(ex);
            }
        }
    }

    /** Makes a plan without a corrupt or missing object. Throws unless that plan reaches as far as the original one. */
    void replan(final IOException cause) throws IOException
    {
        final MarketHistory written = journal.markets().get(original.marketId());
        final long position = null == written ? 0 : written.lastPosition();
        final boolean hasProgressed =
            cause instanceof CorruptObjectException corruption ? market.markCorrupt(corruption) : position != failedPosition;
        attempts = hasProgressed ? 0 : attempts + 1;
        failedPosition = position;

        market.update();
        if (attempts > ATTEMPTS_WITHOUT_PROGRESS_MAX || null != market.failureReason() ||
            market.plan().last().position() < original.last().position() ||
            (market.plan().lacksBeginning() && (!original.lacksBeginning() || market.plan().from() > original.from())))
        {
            throw cause instanceof NoSuchFileException missing ?
                new IOException(missing.getFile() + " was deleted from " + source + " while it was needed", cause) : cause;
        }

        final long end = market.plan().last().position();
        lastPosition = isReplanned ? Math.min(end, Math.max(lastPosition, market.plan().from() - 1)) : end;
        isReplanned = true;
    }
}
