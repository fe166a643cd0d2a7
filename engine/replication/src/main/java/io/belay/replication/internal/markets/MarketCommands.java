package io.belay.replication.internal.markets;

import io.belay.journal.internal.markets.MarketList;
import io.belay.journal.internal.markets.MarketRecord;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/** Runs the operators' commands on the market list. The public methods are thread-safe, and do not block. */
public final class MarketCommands
{
    static final String CONFLICT = "it is closed, because two nodes created it with different placements; " +
        "make their settings equal, delete the market with --force, and create it under another name";

    private final MarketListService service;
    private final Executor owner;
    private final List<MarketChange> running = new ArrayList<>();

    MarketCommands(final MarketListService service, final Executor owner)
    {
        this.service = service;
        this.owner = owner;
    }

    /** Creates markets. Each record has the placement that this node's settings give to its name. */
    public CompletableFuture<MarketResult> create(final List<MarketRecord> markets, final long timeoutNs)
    {
        return begin(new MarketCreation(service, markets, timeoutNs));
    }

    /** Closes markets, whose names must be valid. */
    public CompletableFuture<MarketResult> close(final List<String> names, final long timeoutNs)
    {
        return begin(new MarketClosure(service, named(names), timeoutNs));
    }

    /** Deletes markets, whose names must be valid. */
    public CompletableFuture<MarketResult> delete(final List<String> names, final boolean isForced, final long timeoutNs)
    {
        return begin(new MarketDeletion(service, named(names), isForced, timeoutNs));
    }

    /** Describes the known markets among some valid names or, without names, all that are not deleted. */
    public CompletableFuture<MarketResult> list(final List<String> names)
    {
        final List<MarketRecord> markets = named(names);

        return CompletableFuture.supplyAsync(() -> describe(markets.isEmpty() ? all() : markets), owner);
    }

    /** Runs a task on the control thread, but not while only some markets of a creation have started. Thread-safe. */
    public void executeAfterStarts(final Runnable task)
    {
        service.store.executeAfterStarts(task);
    }

    private static List<MarketRecord> named(final List<String> names)
    {
        return names.stream().distinct().map((name) -> MarketRecord.created(name, 0, 0)).toList();
    }

    private List<MarketRecord> all()
    {
        final MarketList list = service.store.list();

        return Stream.concat(service.directory.markets().stream().filter((market) -> null == list.get(market.marketId()))
            .map((market) -> MarketRecord.advanced(market.marketId(), market.name(), MarketRecord.State.OPEN, 0)),
            list.markets().stream()).toList();
    }

    MarketResult describe(final List<MarketRecord> markets)
    {
        return MarketResult.done(markets.stream().map(this::rowOf).filter(Objects::nonNull).toList());
    }

    private MarketResult.Row rowOf(final MarketRecord named)
    {
        final OwnerDirectory directory = service.directory;
        final MarketRecord known = service.store.list().get(named.marketId());
        final ListedMarket market = directory.market(named.marketId());
        final List<String> unconfirmed = null == known ? List.of() : service.peers.stream()
            .filter((peer) -> !peer.hasConfirmed(named.marketId())).map((peer) -> directory.nodeName(peer.nodeId)).toList();
        if (null == market)
        {
            return null == known ? null : new MarketResult.Row(named.name(), known.state(), "", "", ListedMarket.UNKNOWN_TXID,
                unconfirmed, known.isDeleted() ? "" : "it does not run on this node; see 'belay status'");
        }

        return new MarketResult.Row(named.name(), null == known ? MarketRecord.State.OPEN : known.state(), market.ownerName(),
            directory.nodeName(market.standbyNodeId()), market.isLive() ? market.committedTxid() : ListedMarket.UNKNOWN_TXID,
            unconfirmed, null != known && known.isConflicting() ? CONFLICT : market.problem());
    }

    private CompletableFuture<MarketResult> begin(final MarketChange change)
    {
        owner.execute(() -> running.add(change));

        return change.result;
    }

    /** Returns whether a command's records are on their way into the list. Another would be validated without them. */
    boolean isStoring()
    {
        return running.stream().anyMatch(MarketChange::isStoring);
    }

    int step(final long nowNs)
    {
        int work = 0;
        for (int i = 0; i < running.size(); i++)
        {
            work += running.get(i).step(nowNs);
        }

        if (!running.isEmpty())
        {
            running.removeIf((change) -> change.result.isDone());
        }

        return work;
    }
}
