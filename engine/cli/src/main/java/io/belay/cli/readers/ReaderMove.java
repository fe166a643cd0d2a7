package io.belay.cli.readers;

import io.belay.cli.journal.output.Format;
import io.belay.cli.status.StatusText;
import io.belay.fanout.MarketExtent;
import io.belay.support.text.Line;

/**
 * A change of a reader's position in one market.
 *
 * @param market   the market's name.
 * @param fromTxid the next txid before the move, or {@link #NO_POSITION} if the reader had no position.
 * @param toTxid   the next txid after the move.
 * @param extent   the range of the market's frames that the node has.
 */
record ReaderMove(String market, long fromTxid, long toTxid, MarketExtent extent)
{
    static final long NO_POSITION = 0;

    private long skippedCount()
    {
        return NO_POSITION == fromTxid ? 0 : Math.max(0, toTxid - fromTxid);
    }

    /**
     * Returns the number of frames that are read again. After logs have diverged, the old position may be beyond the end of the
     * market.
     */
    private long repeatedCount()
    {
        return Math.max(0, Math.min(fromTxid, extent.nextTxid()) - toTxid);
    }

    String text(final boolean isDryRun)
    {
        final String effect = skippedCount() > 0 ? "skipped: " + frames(fromTxid, skippedCount()) :
            repeatedCount() > 0 ? "read again: " + frames(toTxid, repeatedCount()) : "nothing is skipped or read again";

        return (isDryRun ? "would move " : "moved ") + StatusText.oneLine(market) + ": next txid " + toTxid +
            (NO_POSITION == fromTxid ? "; there was no previous position" : ", was " + fromTxid + "; " + effect) +
            (fromTxid > extent.nextTxid() ? "; the old position was beyond the end of the market" : "");
    }

    private static String frames(final long firstTxid, final long count)
    {
        return 1 == count ? "txid " + firstTxid : count + " frames, " + firstTxid + " to " + (firstTxid + count - 1);
    }

    String json(final boolean isDryRun)
    {
        final Line line = Format.JSON.newLine();
        line.text("market", market);
        line.flag("dryRun", isDryRun);
        line.number("fromTxid", fromTxid);
        line.number("toTxid", toTxid);
        line.number("skippedFrames", skippedCount());
        line.number("repeatedFrames", repeatedCount());
        line.number("oldestTxid", extent.oldestTxid());
        line.number("committedTxid", extent.nextTxid() - 1);

        return line.take();
    }
}
