package io.belay.fanout;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.belay.journal.CorruptJournalException;
import io.belay.journal.Cycle;
import io.belay.journal.CycleSummary;
import io.belay.journal.EntryRetiredException;
import io.belay.journal.JournalFiles;
import io.belay.journal.JournalReader;
import io.belay.transport.DriverNodes;
import io.belay.wire.Entry;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Finds the {@link MarketExtent}s in a node's journal. A sealed file is scanned only if a market reaches the requested time in
 * that file; otherwise its summary is enough.
 */
final class ExtentSearch
{
    private static final int BATCH = 1024;
    private static final long NONE = Long.MAX_VALUE;

    private final Long2ObjectHashMap<Market> markets = new Long2ObjectHashMap<>();
    private final long hlc;

    /** The intermediate result for one market. */
    private static final class Market
    {
        private final String name;
        /** An owner publishes its committed position at once, but the committed txid only after the market's next entry. */
        private final long committedPosition;
        private final long publishedTxid;
        /** The txid of the last frame up to the committed position that has not been superseded. */
        private long txidAtPosition;
        private long oldestTxid = NONE;
        /** The txid of the last frame before the requested time that has not been superseded. */
        private long earlierTxid;
        private boolean isPastTime;

        Market(final String name, final long committedPosition, final long publishedTxid)
        {
            this.name = name;
            this.committedPosition = committedPosition;
            this.publishedTxid = publishedTxid;
        }

        MarketExtent extent()
        {
            final long nextTxid = Math.max(publishedTxid, txidAtPosition) + 1;
            final long oldest = Math.min(oldestTxid, nextTxid);

            return new MarketExtent(oldest, Math.max(oldest, Math.min(earlierTxid + 1, nextTxid)), nextTxid);
        }
    }

    private ExtentSearch(final long hlc)
    {
        this.hlc = hlc;
    }

    static Map<String, MarketExtent> of(final BelayReader.Context context, final long hlc)
    {
        final ExtentSearch search = new ExtentSearch(hlc);
        final LiveLog live = new LocalNodes(
            Path.of(DriverNodes.driverDirectory(context.aeronDirectoryName)), context.node, context.markets, null).choose();
        try
        {
            for (final LiveLog.Market market : live.markets())
            {
                if (live.has(market) && (context.markets.isEmpty() || context.markets.contains(market.name())))
                {
                    search.markets.put(market.id(),
                        new Market(market.name(), live.committedPosition(market.row()), live.committedTxid(market.row())));
                }
            }

            return search.in(JournalFiles.open(live.journal()));
        }
        catch (final EntryRetiredException ex)
        {
            throw new ReaderException(ReaderException.Code.RETIRED, "retention has just deleted a file: try again", ex);
        }
        catch (final IOException | CorruptJournalException ex)
        {
            throw new ReaderException(ReaderException.Code.DAMAGED, ex.getMessage(), ex);
        }
        finally
        {
            live.unmap();
        }
    }

    private Map<String, MarketExtent> in(final JournalFiles files)
    {
        final List<Cycle> cycles = files.cycles();
        for (int i = 0; i < cycles.size(); i++)
        {
            final CycleSummary summary = cycles.get(i).summary();
            if (null == summary || summary.markets().stream().anyMatch(this::passesTime))
            {
                scan(files, cycles.get(i).firstSequence(), i + 1 < cycles.size() ? cycles.get(i + 1).firstSequence() : NONE);
            }
            else
            {
                summary.markets().forEach(this::onSummary);
            }
        }

        final Map<String, MarketExtent> extents = new TreeMap<>();
        markets.values().forEach((market) -> extents.put(market.name, market.extent()));

        return extents;
    }

    private boolean passesTime(final CycleSummary.Market marketSummary)
    {
        final Market market = markets.get(marketSummary.marketId());

        return null != market && 0 != hlc && !market.isPastTime && 0 != marketSummary.firstTxid() &&
            marketSummary.lastHlc() >= hlc;
    }

    /** Applies a sealed file's summary. If a later file repeats txids, it has superseded the earlier frames. */
    private void onSummary(final CycleSummary.Market marketSummary)
    {
        final Market market = markets.get(marketSummary.marketId());
        if (null != market)
        {
            final long firstTxid = 0 == marketSummary.firstTxid() ? NONE : marketSummary.firstTxid();
            market.oldestTxid = Math.max(Math.min(market.oldestTxid, firstTxid), marketSummary.baseTxid() + 1);
            market.txidAtPosition = marketSummary.lastPosition() <= market.committedPosition ? marketSummary.lastTxid() : 0;
            market.isPastTime = marketSummary.lastHlc() >= hlc;
            market.earlierTxid = !market.isPastTime ? marketSummary.lastTxid() :
                Math.min(market.earlierTxid, Math.min(marketSummary.lastTxid(), firstTxid - 1));
        }
    }

    private void scan(final JournalFiles files, final long fromSequence, final long endSequence)
    {
        try (JournalReader reader = files.newReader(fromSequence))
        {
            int count = 1;
            while (count > 0 && reader.nextSequence() < endSequence)
            {
                count = reader.poll(
                    (sequence, buffer, offset, length) -> length < Entry.PREFIX_LENGTH || onEntry(buffer, offset),
                    (int)Math.min(BATCH, endSequence - reader.nextSequence()));
            }
        }
    }

    private boolean onEntry(final DirectBuffer buffer, final int offset)
    {
        final Market market = markets.get(Entry.marketId(buffer, offset));
        final int templateId = Entry.templateId(buffer, offset);
        if (null != market && Entry.WAL_FRAME == templateId)
        {
            market.oldestTxid = Math.min(market.oldestTxid, Entry.txid(buffer, offset));
            market.isPastTime = Entry.hlc(buffer, offset) >= hlc;
            market.earlierTxid = market.isPastTime ? market.earlierTxid : Entry.txid(buffer, offset);
            if (Entry.position(buffer, offset) <= market.committedPosition)
            {
                market.txidAtPosition = Entry.txid(buffer, offset);
            }
        }
        else if (null != market && Entry.SUPERSEDED == templateId)
        {
            market.earlierTxid = Math.min(market.earlierTxid, Entry.txid(buffer, offset) - 1);
            market.txidAtPosition = Math.min(market.txidAtPosition, Entry.txid(buffer, offset) - 1);
        }
        else if (null != market && Entry.HISTORY_BASE == templateId)
        {
            market.oldestTxid = NONE; // A reader cannot continue across the gap, so the earlier frames do not count.
        }

        return true;
    }
}
