package io.belay.replication.snapshot;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

import io.belay.journal.EpochChain;
import io.belay.journal.SnapshotException;
import io.belay.journal.SnapshotStore;
import io.belay.journal.StoredSnapshot;
import io.belay.replication.MarketDefinition;
import io.belay.replication.log.ReplicationException;
import io.belay.replication.log.SharedMarketStates;
import org.agrona.ErrorHandler;

/**
 * Sets aside snapshots whose history has diverged from the local journal. Otherwise a restart, another node or retention would
 * rely on frames that have been discarded. Runs on the snapshot thread.
 */
public final class DivergedSnapshotChecker
{
    static final long RETRY_NS = TimeUnit.SECONDS.toNanos(10);

    private final SharedMarketStates sharedStates;
    private final SnapshotStore store;
    private final LongConsumer onSetAside;
    private final ErrorHandler errorHandler;
    private final List<CheckedMarket> markets = new ArrayList<>();
    private long checkedChangeCount = -1;
    private boolean isRetryNeeded;
    private long lastRetryNs;

    /** A market, and the epoch chain against which its snapshots were last checked. */
    private static final class CheckedMarket
    {
        final MarketDefinition market;
        final SharedMarketStates.SharedState sharedState;
        EpochChain checkedChain;
        boolean hasUnreadSnapshot;

        CheckedMarket(final MarketDefinition market, final SharedMarketStates.SharedState sharedState)
        {
            this.market = market;
            this.sharedState = sharedState;
        }
    }

    /**
     * Creates the checker.
     *
     * @param onSetAside receives the market id whenever a snapshot has been set aside.
     */
    public DivergedSnapshotChecker(
        final SharedMarketStates sharedStates,
        final SnapshotStore store,
        final LongConsumer onSetAside,
        final ErrorHandler errorHandler)
    {
        this.sharedStates = sharedStates;
        this.store = store;
        this.onSetAside = onSetAside;
        this.errorHandler = errorHandler;
    }

    public void add(final MarketDefinition market)
    {
        markets.add(new CheckedMarket(market, sharedStates.get(market.marketId())));
        checkedChangeCount = -1;
    }

    public void remove(final long marketId)
    {
        markets.removeIf((each) -> marketId == each.market.marketId());
    }

    public void doWork()
    {
        final long changeCount = sharedStates.historyChangeCount();
        if (changeCount == checkedChangeCount)
        {
            return;
        }

        for (int i = markets.size() - 1; i >= 0; i--)
        {
            final CheckedMarket check = markets.get(i);
            final EpochChain chain = check.sharedState.chain();
            if (chain != check.checkedChain)
            {
                check.checkedChain = chain;
                check(check, false);
            }
        }

        checkedChangeCount = changeCount;
    }

    /** Checks the snapshots again that could not be read, for example for lack of file descriptors. */
    public void retryFailedChecks(final long nowNs)
    {
        if (!isRetryNeeded || Math.abs(nowNs - lastRetryNs) < RETRY_NS)
        {
            return;
        }

        lastRetryNs = nowNs;
        isRetryNeeded = false;
        for (final CheckedMarket check : markets)
        {
            if (check.hasUnreadSnapshot)
            {
                check(check, true);
            }
        }
    }

    private void check(final CheckedMarket check, final boolean isRetry)
    {
        check.hasUnreadSnapshot = false;
        for (final StoredSnapshot snapshot : store.list(check.market.marketId()))
        {
            try
            {
                if (check.sharedState.isDiverged(store.head(snapshot)))
                {
                    setAside(check.market, snapshot);
                }
            }
            catch (final SnapshotException ex)
            {
                check.hasUnreadSnapshot = true;
                isRetryNeeded = true;
                if (!isRetry) // The first attempt has reported the failure.
                {
                    errorHandler.onError(ex);
                }
            }
        }
    }

    private void setAside(final MarketDefinition market, final StoredSnapshot snapshot)
    {
        try
        {
            final Path file = store.setAside(snapshot);
            errorHandler.onError(new ReplicationException("market " + market.name() + ": the snapshot as of txid " +
                snapshot.txid() + " belongs to a discarded history and has been set aside; it is kept as " + file +
                " until you delete it", null));
        }
        catch (final SnapshotException ex)
        {
            errorHandler.onError(ex);
        }
        finally
        {
            onSetAside.accept(snapshot.marketId());
        }
    }
}
