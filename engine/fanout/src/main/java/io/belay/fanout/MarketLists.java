package io.belay.fanout;

import io.belay.journal.internal.markets.MarketList;
import io.belay.journal.internal.markets.MarketListFile;
import io.belay.support.thread.Interrupts;
import io.belay.wire.MarketId;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** The market lists of local nodes, for one attempt to connect. A list can be long, so it is read only if it is needed. */
final class MarketLists
{
    private final Map<Path, MarketList> lists = new HashMap<>();

    /** Returns whether a command has created, closed or deleted a market. */
    boolean isListed(final Path nodeDirectory, final String market)
    {
        return null != lists.computeIfAbsent(nodeDirectory, MarketLists::read).get(MarketId.of(market));
    }

    boolean isDeleted(final Path nodeDirectory, final String market)
    {
        return MarketId.isName(market) && lists.computeIfAbsent(nodeDirectory, MarketLists::read).isDeleted(MarketId.of(market));
    }

    private static MarketList read(final Path nodeDirectory)
    {
        try
        {
            return Interrupts.deferDuring(() -> MarketListFile.read(nodeDirectory));
        }
        catch (final IOException ex)
        {
            throw new ReaderException(ReaderException.Code.DAMAGED, "the node's market list cannot be read: " + ex, ex);
        }
    }
}
