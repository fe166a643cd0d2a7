package io.belay.files;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.belay.files.cold.ColdMarketWriter;
import io.belay.files.cold.MarketListing;
import io.belay.files.cold.ObjectCheck;
import io.belay.files.cold.Rebuild;
import io.belay.files.cold.Rehearsal;
import io.belay.files.internal.ColdEntrySource;
import io.belay.files.segment.ObjectName;
import io.belay.files.store.SegmentStore;
import io.belay.journal.CorruptJournalException;
import io.belay.journal.JournalFiles;
import io.belay.journal.MarketHistory;
import io.belay.journal.Markets;
import io.belay.journal.internal.ColdExchange;
import io.belay.journal.internal.MissingRange;

/** Answers the local node's requests for the entries and snapshots that its damaged files have lost. */
final class NodeRepairSession implements SupervisedWorker.Session
{
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final ColdTier coldTier;
    private final BackedUpNode node;
    private final ColdExchange exchange;

    NodeRepairSession(final ColdTier coldTier, final BackedUpNode node)
    {
        this.coldTier = coldTier;
        this.node = node;
        exchange = new ColdExchange(node.directory());
    }

    @Override
    public void run(final SupervisedWorker worker) throws IOException
    {
        while (!worker.isStopping())
        {
            final ColdExchange.Request request = exchange.readRequest();
            if (null != request)
            {
                try (SegmentStore store = coldTier.open())
                {
                    answer(request, store);
                }
                finally
                {
                    exchange.endRequest(); // The node repeats it for as long as something is missing.
                }

                worker.onHealthy();
            }

            worker.sleep(POLL_NS);
        }
    }

    private void answer(final ColdExchange.Request request, final SegmentStore store) throws IOException
    {
        final Markets markets = new Markets();
        try
        {
            JournalFiles.open(node.directory().resolve(Rebuild.JOURNAL)).replayInto(markets);
        }
        catch (final CorruptJournalException ignore)
        {
            // The state before the damage is enough to fetch the entries. Later snapshots follow once those are repaired.
        }

        // A rehearsal has the origin of the cluster that it was rebuilt from, and reuses that cluster's epochs.
        final List<MissingRange> ranges = request.ranges().stream()
            .filter((range) -> !Rehearsal.isMarked(ColdMarketWriter.originOf(markets.get(range.marketId())))).toList();
        try
        {
            exchange.writeEntries(ranges, new ColdEntrySource(store));
        }
        finally
        {
            for (final Map.Entry<Long, Long> wanted : request.snapshotTxids().entrySet())
            {
                supplySnapshot(store, markets.getOrCreate(wanted.getKey()), wanted.getValue());
            }
        }
    }

    private void supplySnapshot(final SegmentStore store, final MarketHistory market, final long txidMin) throws IOException
    {
        final MarketListing listing = MarketListing.of(store, market.marketId());
        final ObjectName newest = listing.names().stream()
            .filter((name) -> ObjectName.Kind.SNAPSHOT == name.kind() && ColdMarketWriter.isInHistory(market, name))
            .max(ObjectName.ORDER).orElse(null);
        if (null != newest && ColdEntrySource.originOf(listing.names()) == ColdMarketWriter.originOf(market) &&
            ObjectCheck.snapshotTxid(store, newest) >= txidMin)
        {
            try (InputStream in = store.open(newest.toString(), 0, SegmentStore.TO_THE_END))
            {
                exchange.writeSnapshot(market.marketId(), in, listing.length(newest));
            }
        }
    }
}
