package io.belay.replication.term;

import io.belay.sbe.client.CommandCode;

/**
 * Collects the results of one operator command that applies to several markets, and responds when all have finished.
 */
final class MultiMarketCommand
{
    private static final int LISTED_FAILURES_MAX = 8;

    private final CommandReply reply;
    private final StringBuilder failures = new StringBuilder();
    private int pendingCount;
    private final int count;
    private int doneCount;

    MultiMarketCommand(final CommandReply reply, final int count)
    {
        this.reply = reply;
        this.count = count;
        pendingCount = count;
    }

    void onMarketFinished(final OwnerMarket market, final CommandCode code, final String text)
    {
        pendingCount--;
        if (CommandCode.DONE == code)
        {
            doneCount++;
        }
        else if (count - pendingCount - doneCount <= LISTED_FAILURES_MAX)
        {
            failures.append("; ").append(market.name()).append(' ').append(code).append(": ").append(text);
        }

        if (0 == pendingCount)
        {
            reply.completeAll(
                doneCount == count ? CommandCode.DONE : CommandCode.FAILED,
                doneCount + " of " + count + " markets" + failures);
        }
    }
}
