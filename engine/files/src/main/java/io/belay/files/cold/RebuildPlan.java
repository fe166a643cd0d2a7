package io.belay.files.cold;

import io.belay.files.segment.CorruptObjectException;
import io.belay.files.segment.ObjectName;
import io.belay.files.store.SegmentStore;
import io.belay.files.store.StoreUnavailableException;
import io.belay.files.store.StoredObject;
import io.belay.journal.internal.markets.MarketList;
import io.belay.journal.internal.markets.MarketRecord;
import io.belay.wire.MarketId;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes what a rebuild would do with each market that is stored, configured or named. Each such market is in exactly one
 * group: planned, failed, created after the requested time, never uploaded, deleted, or left out on request.
 * Creating the plan modifies nothing.
 */
public final class RebuildPlan
{
    private final SegmentStore store;
    private final Request request;
    private final MarketList marketList;
    private final Set<Long> namedIds;
    private final SortedSet<String> neverUploaded = new TreeSet<>();
    private final Map<Long, List<ObjectName>> listing = new HashMap<>();
    private final SortedMap<String, PlannedMarket> markets = new TreeMap<>();
    private final SortedMap<String, IOException> failures = new TreeMap<>();
    private final SortedSet<String> createdLater = new TreeSet<>();
    private final SortedSet<String> leftOut = new TreeSet<>();
    private boolean isListed;
    private IOException listingFailure;
    private long lastWriteMs;

    /**
     * The operator's request.
     *
     * @param only       the markets to rebuild; empty for all that are stored or configured.
     * @param excluded   the markets to leave out, by name or by id.
     * @param configured the markets in the configuration; empty if the configuration is unknown.
     * @param goals      returns the goal for a market name.
     * @param choices    returns the choice of history for a market name.
     */
    public record Request(
        List<String> only,
        List<String> excluded,
        List<String> configured,
        Function<String, RebuildGoal> goals,
        Function<String, HistoryChoice> choices)
    {
    }

    private interface Step
    {
        void run() throws IOException;
    }

    /**
     * Plans a rebuild.
     *
     * @param findsLeftOut whether to list the whole object store even if the request names its markets.
     * @throws IOException if the object store is unavailable, or if it cannot be listed and no market is named or configured.
     */
    public RebuildPlan(final SegmentStore store, final Request request, final boolean findsLeftOut) throws IOException
    {
        this(store, request, findsLeftOut, new MarketList());
    }

    /** Plans a rebuild that knows the stored market list. A deleted market is planned only if the request names it. */
    public RebuildPlan(final SegmentStore store, final Request request, final boolean findsLeftOut, final MarketList marketList)
        throws IOException
    {
        this.marketList = marketList;
        namedIds = request.only.stream().map(MarketId::of).collect(Collectors.toSet());
        this.store = store;
        this.request = request;
        if (request.only.isEmpty() || findsLeftOut)
        {
            list();
        }

        for (final String name : marketNames())
        {
            if (isWanted(name))
            {
                plan(name);
            }
            else
            {
                leftOut.add(name);
            }
        }

        rejectCompetingClusters();
        for (final PlannedMarket market : List.copyOf(markets.values()))
        {
            if (request.only.isEmpty() && null != market.plan() && market.plan().isCreatedAfterGoal())
            {
                markets.remove(market.name());
                createdLater.add(market.name());
            }
            else if (null == market.failureReason())
            {
                lastWriteMs = Math.max(lastWriteMs, market.newestMs());
            }
        }
    }

    private void list() throws IOException
    {
        try
        {
            for (final StoredObject object : store.list("", ""))
            {
                final ObjectName name = ObjectName.parse(object.name());
                if (null != name && !isSkipped(name.marketId()))
                {
                    listing.computeIfAbsent(name.marketId(), (id) -> new ArrayList<>()).add(name);
                    lastWriteMs = Math.max(lastWriteMs, object.modifiedMs());
                }
            }

            isListed = true;
        }
        catch (final StoreUnavailableException | InterruptedIOException ex)
        {
            throw ex;
        }
        catch (final IOException ex)
        {
            if (request.only.isEmpty() && request.configured.isEmpty() && marketList.markets().isEmpty())
            {
                throw new IOException(ex.getMessage() + ". To rebuild the readable markets, name them with --market", ex);
            }

            listingFailure = ex; // Listing the known markets one by one will show which of them are affected.
        }
    }

    private SortedSet<String> marketNames() throws IOException
    {
        final Map<Long, String> names = new HashMap<>();
        Stream.of(request.only, request.configured).flatMap(List::stream).forEach((name) -> names.put(MarketId.of(name), name));
        names.keySet().removeIf(this::isSkipped);
        marketList.markets().stream().filter((market) -> market.hasPlacement() || listing.containsKey(market.marketId()))
            .forEach((market) -> names.put(market.marketId(), market.name()));
        request.excluded.stream().filter((name) -> listing.containsKey(MarketId.of(name)))
            .forEach((name) -> names.put(MarketId.of(name), name));
        for (final Map.Entry<Long, List<ObjectName>> stored : listing.entrySet())
        {
            final long marketId = stored.getKey();
            final String id = MarketId.toHex(marketId);
            if (!names.containsKey(marketId))
            {
                attempt(id, () -> names.put(marketId, nameIn(stored.getValue().get(0))));
                if (!isWanted(id) && null != failures.remove(id))
                {
                    leftOut.add(id);
                }
            }
        }

        return new TreeSet<>(names.values());
    }

    private boolean isSkipped(final long marketId)
    {
        return marketList.isDeleted(marketId) && !namedIds.contains(marketId);
    }

    private boolean isWanted(final String name)
    {
        return (request.only.isEmpty() || request.only.contains(name)) && !request.excluded.contains(name) &&
            !request.excluded.contains(MarketId.toHex(MarketId.of(name)));
    }

    /** Reads a market's name from its first listed object. The origin object sorts first, if it exists. */
    private String nameIn(final ObjectName origin) throws IOException
    {
        if (ObjectName.Kind.ORIGIN != origin.kind())
        {
            throw new IOException(store + " has lost the object with the market's name: add the name to belay.markets");
        }

        return ObjectCheck.marketName(store, origin);
    }

    private void plan(final String name) throws IOException
    {
        final PlannedMarket market = new PlannedMarket(store, name, request.goals.apply(name), request.choices.apply(name));
        markets.put(name, market);
        attempt(name, () ->
        {
            if (!isListed)
            {
                listing.put(MarketId.of(name), ObjectName.list(store, MarketId.of(name), 0));
            }

            market.update(listing.getOrDefault(MarketId.of(name), List.of()));
            if (isCreated(name) && listing.getOrDefault(MarketId.of(name), List.of()).isEmpty())
            {
                markets.remove(name);
                neverUploaded.add(name);
            }
        });
    }

    private void rejectCompetingClusters() throws IOException
    {
        final List<Fork> forks = new ArrayList<>();
        for (final PlannedMarket market : List.copyOf(markets.values()))
        {
            if (HistoryChoice.OUTRANKED.equals(request.choices.apply(market.name())))
            {
                attempt(market.name(), () -> forks.addAll(market.competingForks()));
            }
        }

        for (final PlannedMarket market : forks.isEmpty() ? List.<PlannedMarket>of() : List.copyOf(markets.values()))
        {
            attempt(market.name(), () -> market.reject(forks));
        }
    }

    /** Runs a step and records its failure, so that a failing market does not prevent the others from being planned. */
    private void attempt(final String market, final Step step) throws IOException
    {
        try
        {
            step.run();
        }
        catch (final StoreUnavailableException | InterruptedIOException ex)
        {
            throw ex;
        }
        catch (final IOException ex)
        {
            markets.remove(market);
            failures.put(market, ex);
        }
    }

    /** Ends a planned market at a txid that its plan includes. The market may turn out to be impossible to rebuild. */
    public void endAt(final PlannedMarket market, final long txid) throws IOException
    {
        attempt(market.name(), () -> market.endAt(txid));
    }

    /** Plans markets again, after an object of one of them has turned out to be corrupt or deleted. */
    public void replan(final List<PlannedMarket> affected, final IOException cause) throws IOException
    {
        for (final PlannedMarket market : affected)
        {
            if (cause instanceof CorruptObjectException corruption && MarketId.of(market.name()) == corruption.name().marketId())
            {
                market.markCorrupt(corruption);
            }

            attempt(market.name(), market::update);
        }
    }

    /** Returns whether a market is known to have no entries, in the object store or by the requested time. */
    public boolean isEmpty(final String market)
    {
        return createdLater.contains(market) ||
            ((isListed || listing.containsKey(MarketId.of(market))) &&
            listing.getOrDefault(MarketId.of(market), List.of()).stream().noneMatch(ObjectName::hasEntries));
    }

    /**
     * Returns the markets that could be read, by name. Some of them may still be impossible to rebuild; see
     * {@link PlannedMarket#failureReason}.
     */
    public SortedMap<String, PlannedMarket> markets()
    {
        return markets;
    }

    /** Returns the errors of the markets that could not be read, by name, or by id if the name is unknown. */
    public SortedMap<String, IOException> failures()
    {
        return failures;
    }

    /** Returns the markets that could not be read or cannot be rebuilt. */
    public SortedSet<String> refused()
    {
        final SortedSet<String> refused = new TreeSet<>(failures.keySet());
        markets.values().stream().filter((market) -> null != market.failureReason())
            .forEach((market) -> refused.add(market.name()));

        return refused;
    }

    public MarketList marketList()
    {
        return marketList;
    }

    /** Returns whether a command has created a market, so that it need not be configured. */
    public boolean isCreated(final String market)
    {
        final MarketRecord listed = marketList.get(MarketId.of(market));

        return null != listed && listed.hasPlacement();
    }

    /** Returns the created markets that have no objects. They are restored empty. */
    public SortedSet<String> neverUploaded()
    {
        return neverUploaded;
    }

    /**
     * Returns the market list of the rebuilt node. A created market that is not rebuilt loses its placement: the node would
     * otherwise start it again at txid 1.
     */
    List<MarketRecord> restoredRecords()
    {
        final List<MarketRecord> records = new ArrayList<>();
        for (final long marketId : marketList.ids())
        {
            final MarketRecord market = marketList.get(marketId);
            if (markets.containsKey(market.name()) || neverUploaded.contains(market.name()))
            {
                records.add(market);
            }
            else if (!market.isOpen())
            {
                records.add(MarketRecord.advanced(marketId, market.name(), market.state(), market.originJournalId()));
            }
        }

        return records;
    }

    /** Returns the markets that did not exist yet at the requested time. */
    public SortedSet<String> createdLater()
    {
        return createdLater;
    }

    /** Returns the stored or configured markets that the request leaves out. */
    public SortedSet<String> leftOut()
    {
        return leftOut;
    }

    /**
     * Returns the error from listing the whole object store, or null if there was none. After such an error, the object store may
     * contain further markets.
     */
    public IOException listingFailure()
    {
        return listingFailure;
    }

    /** Returns whether any market has competing histories. */
    public boolean hasConflict()
    {
        return markets.values().stream().anyMatch(PlannedMarket::hasConflict);
    }

    /** Returns the Unix time in milliseconds of the newest object or entry that planning found. */
    public long lastWriteMs()
    {
        return lastWriteMs;
    }

    @Override
    public String toString()
    {
        return store.toString();
    }
}
