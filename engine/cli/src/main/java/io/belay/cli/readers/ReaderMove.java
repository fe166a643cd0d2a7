package io.belay.cli.readers;

import io.belay.cli.journal.output.Format;
import io.belay.cli.status.StatusText;
import io.belay.fanout.MarketExtent;
import io.belay.support.text.Line;

/**
 * How a reader's place in one market changes.
 *
 * @param market   by name.
 * @param fromTxid of the frame that would have come next; {@link #NO_PLACE} when the reader had none.
 * @param toTxid   of the frame that comes next.
 * @param extent   of the market at the node.
 */
record ReaderMove(String market, long fromTxid, long toTxid, MarketExtent extent)
{
    static final long NO_PLACE = 0;

    private long skippedCount()
    {
        return NO_PLACE == fromTxid ? 0 : Math.max(0, toTxid - fromTxid);
    }

    /** The old place may lie beyond the end, in another history. */
    private long againCount()
    {
        return Math.max(0, Math.min(fromTxid, extent.nextTxid()) - toTxid);
    }

    String text(final boolean isDryRun)
    {
        final String what = skippedCount() > 0 ? "skipped: " + frames(fromTxid, skippedCount()) :
            againCount() > 0 ? "read again: " + frames(toTxid, againCount()) : "nothing is skipped or read again";

        return (isDryRun ? "would move " : "moved ") + StatusText.oneLine(market) + ": next txid " + toTxid +
            (NO_PLACE == fromTxid ? "; it had no place" : ", was " + fromTxid + "; " + what) +
            (fromTxid > extent.nextTxid() ? "; the old place lay beyond the market's end" : "");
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
        line.number("repeatedFrames", againCount());
        line.number("oldestTxid", extent.oldestTxid());
        line.number("committedTxid", extent.nextTxid() - 1);

        return line.take();
    }
}
