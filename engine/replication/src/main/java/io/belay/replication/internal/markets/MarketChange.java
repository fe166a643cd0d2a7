package io.belay.replication.internal.markets;

import io.belay.journal.internal.markets.MarketRecord;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/** One command that changes the market list. It checks all its markets, stores all records at once, and awaits their effect. */
abstract class MarketChange
{
    /** An obstacle may end within this time, such as a swap, or a reader that is about to catch up. */
    private static final long PATIENCE_NS = 3_000_000_000L;
    private static final long RECHECK_NS_PER_MARKET = 50_000L;
    private static final int COMPLETIONS_PER_STEP = 32;

    final CompletableFuture<MarketResult> result = new CompletableFuture<>();
    final MarketListService service;
    final OwnerDirectory directory;
    final List<MarketRecord> markets;

    private final long timeoutNs;
    private final Deque<MarketRecord> unfinished;
    private Phase phase = Phase.NEW;
    private long startNs;
    private long checkNs;
    private String awaited = "the market list is not stored yet";

    private enum Phase
    {
        NEW, CHECKING, STORING, AWAITING
    }

    MarketChange(final MarketListService service, final List<MarketRecord> markets, final long timeoutNs)
    {
        this.service = service;
        this.markets = markets;
        this.timeoutNs = timeoutNs;
        directory = service.directory;
        unfinished = new ArrayDeque<>(markets);
    }

    /** Returns why the command cannot succeed for a market, or null. It is asked before and after the change is stored. */
    abstract String refusalOf(MarketRecord market);

    /** Returns what keeps the change from being stored now, or null. */
    abstract String pollObstacle(long nowNs);

    /** Returns the records to store. */
    abstract List<MarketRecord> records();

    /** Returns what is missing for the stored change to be complete for a market, or null. */
    abstract String pollEffect(MarketRecord market);

    /** Has the records stored and applied. */
    void submit(final Consumer<String> onEnd)
    {
        service.store.submit(records(), onEnd);
    }

    /** Returns whether the obstacle is only work in progress, for which the command waits as long as it may. */
    boolean isPreparing()
    {
        return false;
    }

    /** Returns the result of a command that is complete. */
    MarketResult describe()
    {
        return service.commands().describe(markets);
    }

    /** Called once, when the result is known. */
    void onEnd()
    {
        // Most commands hold nothing.
    }

    final boolean isStoring()
    {
        return Phase.STORING == phase;
    }

    final int step(final long nowNs)
    {
        if (Phase.NEW == phase)
        {
            phase = Phase.CHECKING;
            startNs = nowNs;
            checkNs = nowNs;
        }

        if (Phase.CHECKING == phase)
        {
            check(nowNs);
            return 0;
        }

        final int work = Phase.AWAITING == phase ? awaitEffects() : 0;
        if (nowNs - startNs >= timeoutNs)
        {
            end(MarketResult.failed(awaited + "; the command may still take effect, so repeat it"));
        }

        return work;
    }

    private void check(final long nowNs)
    {
        final boolean isLate = nowNs - startNs >= timeoutNs;
        final boolean isBusy = service.commands().isStoring();
        if (!isLate && (isBusy || nowNs - checkNs < 0))
        {
            return;
        }

        checkNs = nowNs + (markets.size() - 1) * RECHECK_NS_PER_MARKET;
        final String refusal = firstOf(this::collisionOrRefusalOf);
        final String obstacle = null != refusal ? refusal : isBusy ? "an earlier command is not stored yet" : pollObstacle(nowNs);
        if (null == obstacle)
        {
            phase = Phase.STORING;
            submit(this::onStored);
        }
        else if (null != refusal || isLate || (nowNs - startNs >= PATIENCE_NS && !isPreparing()))
        {
            end(MarketResult.refused(obstacle));
        }
    }

    private String collisionOrRefusalOf(final MarketRecord market)
    {
        final MarketRecord known = recordOf(market);
        final ListedMarket listed = directory.market(market.marketId());
        final String name = null != listed ? listed.name() : null == known || known.isDeleted() ? market.name() : known.name();

        return name.equals(market.name()) ? refusalOf(market) : "it has the same id as market " + name + "; choose another name";
    }

    private void onStored(final String error)
    {
        phase = Phase.AWAITING;
        if (null != error)
        {
            end(MarketResult.failed(error));
        }
    }

    /** Polls a few markets at a time, because a poll may write an entry, and other markets must not wait for a thousand. */
    private int awaitEffects()
    {
        int count = 0;
        final Iterator<MarketRecord> next = unfinished.iterator();
        for (int i = 0; i < COMPLETIONS_PER_STEP && next.hasNext(); i++)
        {
            final MarketRecord market = next.next();
            final String refusal = refusalOf(market);
            final String missing = null == refusal ? pollEffect(market) : refusal;
            if (null == missing)
            {
                next.remove();
                count++;
            }
            else if (null != refusal)
            {
                end(MarketResult.failed(about(market, refusal)));
            }
            else if (i == count)
            {
                awaited = about(market, missing);
            }
        }

        if (unfinished.isEmpty())
        {
            end(describe());
        }

        return count;
    }

    private void end(final MarketResult outcome)
    {
        if (result.complete(outcome))
        {
            onEnd();
        }
    }

    /** Returns the first problem that a check finds, with the market's name; or null. */
    final String firstOf(final Function<MarketRecord, String> check)
    {
        for (final MarketRecord market : markets)
        {
            final String problem = check.apply(market);
            if (null != problem)
            {
                return about(market, problem);
            }
        }

        return null;
    }

    private static String about(final MarketRecord market, final String text)
    {
        return "market " + market.name() + ": " + text;
    }

    final MarketRecord recordOf(final MarketRecord market)
    {
        return service.store.list().get(market.marketId());
    }

    final boolean isDeleted(final MarketRecord market)
    {
        return service.store.list().isDeleted(market.marketId());
    }

    /** Returns the records that advance all markets to a state. */
    final List<MarketRecord> advancedTo(final MarketRecord.State state)
    {
        return markets.stream().map((market) ->
        {
            final ListedMarket listed = directory.market(market.marketId());

            return MarketRecord.advanced(market.marketId(), market.name(), state, null == listed ? 0 : listed.recordedOrigin());
        }).toList();
    }

    /** Returns why another node cannot store a record now, or null. The id 0 stands for no node. */
    final String obstacleAt(final int nodeId)
    {
        final MarketListPeer peer = service.peer(nodeId);
        if (0 == nodeId || service.self.nodeId() == nodeId || (null != peer && peer.isAvailable() && peer.hasConfirmedCount(0)))
        {
            return null;
        }

        return "node " + directory.nodeName(nodeId) + (!directory.isReachable(nodeId) ? " is down or unreachable; start it" :
            directory.hasMarketList(nodeId) ? " has not merged the market list yet; see 'belay status' there" :
            " runs version 0.3.0 or earlier; upgrade it");
    }

    /** Returns why this node cannot act as a market's owner, or null. */
    final String requireOwner(final MarketRecord market)
    {
        final ListedMarket listed = directory.market(market.marketId());

        return null == listed ? "this node has no such market; see 'belay market list'" :
            listed.isOwner() ? null : "this node is not its owner; run the command at node '" + listed.ownerName() + "'";
    }
}
