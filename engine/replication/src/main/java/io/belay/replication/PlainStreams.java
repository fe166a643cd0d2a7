package io.belay.replication;

import io.belay.journal.Journal;
import io.belay.journal.PlaceholderSnapshot;
import io.belay.journal.SnapshotException;
import io.belay.journal.SnapshotHead;
import io.belay.journal.SnapshotStore;
import io.belay.replication.log.SharedMarketStates;
import io.belay.replication.snapshot.SnapshotRetentionGuard;
import org.agrona.ErrorHandler;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * The markets that are declared to have no snapshots. When the other replica of one needs frames that retention has deleted, this
 * class stores a placeholder for them, which that replica downloads like any snapshot. Runs on the snapshot thread.
 */
final class PlainStreams
{
    /** How long the entries after a new placeholder are retained, so that the catch-up starts ahead of retention. */
    private static final long HOLD_NS = TimeUnit.SECONDS.toNanos(10);

    /** How long uncommitted frames are retained without a session, after a start or the loss of the owner. */
    private static final long REJOIN_NS = TimeUnit.MINUTES.toNanos(10);

    private final Journal journal;
    private final SnapshotStore store;
    private final SnapshotRetentionGuard guard;
    private final LongConsumer onStored;
    private final ErrorHandler errorHandler;
    private final List<PlainStream> streams = new ArrayList<>();
    private boolean isRunning;

    private static final class PlainStream
    {
        final long marketId;
        final SharedMarketStates.SharedState sharedState;
        /** False for an output market, which is a plain stream only for as long as no consumer stores snapshots of it. */
        boolean isDeclared = true;
        SnapshotHead handled;
        boolean isHeld;
        long heldNs;
        boolean isStarted;
        long replicaNs;

        PlainStream(final long marketId, final SharedMarketStates.SharedState sharedState)
        {
            this.marketId = marketId;
            this.sharedState = sharedState;
        }
    }

    PlainStreams(
        final Journal journal,
        final SnapshotStore store,
        final SnapshotRetentionGuard guard,
        final LongConsumer onStored,
        final ErrorHandler errorHandler)
    {
        this.journal = journal;
        this.store = store;
        this.guard = guard;
        this.onStored = onStored;
        this.errorHandler = errorHandler;
    }

    void add(final long marketId, final SharedMarketStates.SharedState sharedState)
    {
        streams.add(new PlainStream(marketId, sharedState));
        if (!isRunning) // Continuous creation would otherwise stop retention.
        {
            guard.retainAllUntilUpdate();
        }
    }

    void remove(final long marketId)
    {
        streams.removeIf((stream) -> marketId == stream.marketId);
    }

    void addOutputMarket(final long marketId, final SharedMarketStates.SharedState sharedState)
    {
        if (streams.stream().noneMatch((stream) -> marketId == stream.marketId))
        {
            final PlainStream stream = new PlainStream(marketId, sharedState);
            stream.isDeclared = false;
            streams.add(stream);
        }
    }

    void doWork(final long nowNs)
    {
        isRunning = true;
        for (int i = 0; i < streams.size(); i++)
        {
            final PlainStream stream = streams.get(i);
            final SnapshotHead missing = stream.sharedState.furthestDeletedEntriesSummary();
            if (null != missing && missing != stream.handled)
            {
                stream.handled = missing; // Each failed catch-up publishes a new summary, so a failure here is retried.
                replace(stream, missing, nowNs);
            }

            if (stream.isHeld && nowNs - stream.heldNs >= HOLD_NS)
            {
                stream.isHeld = false;
                onStored.accept(stream.marketId); // This replaces the hold with what the market's newest snapshot needs.
            }

            if (!stream.isDeclared)
            {
                continue;
            }

            // No reader has seen the uncommitted frames. A node that is not a replica would never learn of their commit.
            final SharedMarketStates.SharedState state = stream.sharedState;
            stream.replicaNs = !stream.isStarted || state.isOwned() || !state.isIdle() ? nowNs : stream.replicaNs;
            stream.isStarted = true;
            guard.retainAfter(
                stream.marketId, nowNs - stream.replicaNs < REJOIN_NS ? state.watermarks().committedTxid() : Long.MAX_VALUE);
        }
    }

    /** Only expired frames are replaced. Frames that are merely unreadable may yet be repaired. */
    private void replace(final PlainStream stream, final SnapshotHead missing, final long nowNs)
    {
        final long txid = missing.numbers().txid();
        final long expiredTxid = Math.max(journal.firstTxid(stream.marketId) - 1, stream.sharedState.baseTxid());
        final boolean hasState = !stream.isDeclared &&
            store.list(stream.marketId).stream().anyMatch((snapshot) -> !PlaceholderSnapshot.isPlaceholder(snapshot.sha256()));
        if (hasState || 0 == txid || txid > expiredTxid || null != store.newest(stream.marketId, txid))
        {
            return;
        }

        try
        {
            PlaceholderSnapshot.store(store, PlaceholderSnapshot.head(missing));
            onStored.accept(stream.marketId);
            guard.onStored(stream.marketId, missing.numbers().position() + 1);
            stream.isHeld = true;
            stream.heldNs = nowNs;
        }
        catch (final SnapshotException ex)
        {
            errorHandler.onError(ex);
        }
    }
}
