package io.belay.files;

import io.belay.files.cold.ColdMarketWriter;
import io.belay.files.cold.MarketListing;
import io.belay.files.cold.Rehearsal;
import io.belay.files.internal.markets.ColdMarketList;
import io.belay.files.segment.ObjectName;
import io.belay.files.store.SegmentStore;
import io.belay.journal.MarketHistory;
import io.belay.journal.Markets;
import io.belay.journal.internal.markets.MarketList;
import io.belay.journal.internal.markets.MarketListFile;
import io.belay.journal.internal.markets.MarketRecord;
import io.belay.wire.MarketId;
import org.agrona.collections.LongHashSet;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

import static java.lang.System.Logger.Level.WARNING;

/**
 * Follows the node's market list, and uploads what the cold tier's list lacks. A failure is reported and retried, and does not
 * stop the uploads of entries. Used only by the upload thread.
 */
final class MarketListUpload
{
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(2);
    /** For more records than this, the whole object store is listed once. */
    private static final int LISTINGS_MAX = 2_000;

    private final ColdContext context;
    private final SegmentStore store;
    private final MarketListFile file;
    private final ColdMarketList cold;
    private final MarketList local = new MarketList();
    private final LongHashSet changed = new LongHashSet();
    private MarketList stored = new MarketList();
    private String readError = "";
    private String uploadError = "";
    private boolean isOwnStore;
    private long retryNs = System.nanoTime();
    private long compareNs = retryNs;

    MarketListUpload(final ColdContext context, final SegmentStore store)
    {
        this.context = context;
        this.store = store;
        file = new MarketListFile(context.node().directory());
        cold = new ColdMarketList(store);
    }

    /** Returns the node's list as of the last {@link #poll}. */
    MarketList local()
    {
        return local;
    }

    boolean isDeletedInColdTier(final long marketId)
    {
        return stored.isDeleted(marketId);
    }

    void poll()
    {
        try
        {
            file.poll((market) ->
            {
                local.merge(market);
                changed.add(market.marketId());
            });
            readError = "";
        }
        catch (final IOException ex)
        {
            readError = SupervisedWorker.describe(ex);
        }
    }

    /** Uploads the changes. Periodically compares the whole lists, because the cold tier may have lost an object. */
    void doWork(final long nowNs)
    {
        if (nowNs - retryNs >= 0 && (!changed.isEmpty() || nowNs - compareNs >= 0 || !uploadError.isEmpty()))
        {
            try
            {
                upload(nowNs);
                uploadError = cold.corrupt().values().stream().findFirst().orElse("");
            }
            catch (final IOException ex)
            {
                uploadError = SupervisedWorker.describe(ex);
            }
            retryNs = !uploadError.isEmpty() ? System.nanoTime() + RETRY_NS : changed.isEmpty() ? nowNs : retryNs;
        }

        final String error = readError.isEmpty() && 0 != local.digest() ? uploadError : readError;
        final String problem = error.isEmpty() ? "" : "the market list is not backed up: " + error;
        if (!problem.isEmpty() && context.state().listProblem.isEmpty())
        {
            context.log().log(WARNING, problem);
        }
        context.state().listProblem = problem;
    }

    private void upload(final long nowNs) throws IOException
    {
        if (!changed.isEmpty() && !mayUpload())
        {
            return;
        }

        stored = cold.read();
        final boolean isComparing = nowNs - compareNs >= 0 || !uploadError.isEmpty();
        final LongStream ids = isComparing ? LongStream.of(local.ids()) : changed.stream().mapToLong(Long::longValue);
        final List<MarketRecord> missing =
            withoutForeign(ids.mapToObj(local::get).filter((market) -> null != stored.preview(market)).toList());
        cold.add(missing);
        changed.clear();
        changed.compact();
        if (isComparing)
        {
            compareNs = nowNs + ColdCheckSession.INTERVALS_PER_CHECK * context.config().cold().intervalNs();
        }

        if (!missing.isEmpty() && context.current().get().cold().mayDelete())
        {
            cold.compact();
        }
    }

    /**
     * A rehearsal must not close or delete the markets of the cluster that it was rebuilt from. A new node has the list before
     * the epochs that mark a rehearsal, so it waits until it has the current epoch of a market.
     */
    private boolean mayUpload() throws IOException
    {
        if (isOwnStore)
        {
            return true;
        }

        final Map<String, BackedUpNode.MarketStatus> status = context.node().status().get();
        final boolean hasNoMarkets = status.isEmpty() && local.markets().isEmpty();
        if (!hasNoMarkets && status.values().stream().allMatch((market) -> 0 == market.epoch()))
        {
            return false;
        }

        retryNs = System.nanoTime() + RETRY_NS; // Reading the journal is expensive.
        final Markets journal = context.node().markets();
        // The journal omits deleted markets, but their records have the mark.
        boolean isRehearsal = LongStream.of(local.ids()).anyMatch((id) -> Rehearsal.isMarked(local.get(id).originJournalId()));
        for (final MarketHistory history : journal.all())
        {
            isRehearsal |= Rehearsal.isMarked(ColdMarketWriter.originOf(history));
        }

        if (isRehearsal && MarketListing.all(store, "").values().stream().map((listing) -> listing.names().get(0))
            .anyMatch((first) -> ObjectName.Kind.ORIGIN == first.kind() && !Rehearsal.isMarked(first.epoch())))
        {
            throw new IOException("this cluster is a rehearsal, and " + store + " belongs to another cluster");
        }

        isOwnStore = hasNoMarkets || status.entrySet().stream()
            .anyMatch((market) -> hasEpoch(journal.get(MarketId.of(market.getKey())), market.getValue().epoch()));

        return isOwnStore;
    }

    private static boolean hasEpoch(final MarketHistory history, final long epoch)
    {
        return null != history && 0 != epoch && history.lastEpoch() >= epoch;
    }

    private List<MarketRecord> withoutForeign(final List<MarketRecord> records) throws IOException
    {
        final Map<Long, MarketListing> all = records.size() > LISTINGS_MAX ? MarketListing.all(store, "") : null;
        final List<MarketRecord> own = new ArrayList<>();
        for (final MarketRecord market : records)
        {
            final MarketListing listing = 0 == market.originJournalId() ? null :
                null == all ? MarketListing.of(store, market.marketId()) : all.get(market.marketId());
            if (null == listing || !ColdMarketList.isForeign(market, listing.names()))
            {
                own.add(market);
            }
            else if (changed.contains(market.marketId()))
            {
                context.log().log(WARNING, "market " + MarketId.toHex(market.marketId()) + " is not recorded as " +
                    market.state() + " in " + store + ", whose market of that name belongs to another cluster");
            }
        }

        return own;
    }
}
