package io.belay.replication.snapshot;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;

import io.belay.journal.SnapshotException;
import io.belay.journal.SnapshotStore;
import io.belay.journal.StoredSnapshot;
import io.belay.replication.MarketDefinition;
import io.belay.replication.log.ReplicationException;
import io.belay.replication.log.SharedMarketStates;
import io.belay.sbe.repair.FollowerState;
import io.belay.transfer.FetchState;
import io.belay.wire.internal.MarketCounts;
import org.agrona.ErrorHandler;

/**
 * Downloads snapshots from the other replica of each market. It first requests a snapshot that the local journal needs because
 * retention at the other node has deleted missing frames. Otherwise it requests the newest snapshot, so that this survives the
 * loss of one disk.
 * <p>
 * A download is triggered when the journal agent accepts an owner's session or stores a SnapshotMark. Markets are served one at a
 * time, but a request that gets no response gives way to those for other nodes. Runs on the snapshot thread.
 */
public final class SnapshotReplicator
{
    private static final long RETRY_NS = 250_000_000L;
    private static final long RETRY_MAX_NS = 10_000_000_000L;
    /** The time after which a request without a response gives way to the markets of other nodes. */
    private static final long YIELD_NS = 1_000_000_000L;
    private static final long BURST_PAUSE_NS = 3_000_000_000L;
    private static final int FAILURES_BEFORE_REPORT = 4;

    private final int nodeId;
    private final SharedMarketStates sharedStates;
    private final SnapshotStore store;
    private final SnapshotReceiver receiver;
    private final Consumer<StoredSnapshot> onStored;
    private final ErrorHandler errorHandler;
    private final List<MarketDownload> downloads = new ArrayList<>();
    private final Queue<MarketDownload> due = new ArrayDeque<>();
    private MarketDownload current;
    private boolean isForJournal;
    private int sourceNodeId;
    private long nextYieldNs;
    private long checkedChangeCount = -1;
    private boolean hasFailures;
    private boolean isInBurst;
    private long burstNs;

    /** The download state of one market. */
    private static final class MarketDownload
    {
        final MarketDefinition market;
        final SharedMarketStates.SharedState sharedState;
        long triggerCount;
        boolean isDue;
        int failureCount;
        long retryNs;
        String error = "";
        long heartbeatCount;
        volatile String lastingError;

        MarketDownload(final MarketDefinition market, final SharedMarketStates.SharedState sharedState)
        {
            this.market = market;
            this.sharedState = sharedState;
        }
    }

    public SnapshotReplicator(
        final int nodeId,
        final SharedMarketStates sharedStates,
        final SnapshotStore store,
        final SnapshotReceiver receiver,
        final Consumer<StoredSnapshot> onStored,
        final ErrorHandler errorHandler)
    {
        this.nodeId = nodeId;
        this.sharedStates = sharedStates;
        this.store = store;
        this.receiver = receiver;
        this.onStored = onStored;
        this.errorHandler = errorHandler;
    }

    public synchronized void add(final MarketDefinition market)
    {
        downloads.add(new MarketDownload(market, sharedStates.get(market.marketId())));
        checkedChangeCount = -1;
    }

    public synchronized void remove(final long marketId)
    {
        downloads.removeIf((download) -> marketId == download.market.marketId());
        due.removeIf((download) -> marketId == download.market.marketId());
        if (null != current && marketId == current.market.marketId())
        {
            receiver.close();
            current = null;
        }
    }

    /** Returns the error of a download that keeps failing, or null. Thread-safe once all markets have been added. */
    public synchronized String error()
    {
        for (int i = 0; i < downloads.size(); i++)
        {
            final String error = downloads.get(i).lastingError;
            if (null != error)
            {
                return error;
            }
        }

        return null;
    }

    /** Requests a market's newest snapshot again, because the local copy has been lost. */
    public void onSnapshotLost(final long marketId)
    {
        downloads.stream().filter((download) -> marketId == download.market.marketId()).forEach(this::queue);
    }

    public int doWork(final long nowNs)
    {
        queueDueMarkets(nowNs);
        final int work = receiver.doWork(nowNs);
        if (null != current && receiver.state().isTerminal())
        {
            onFetchEnded(nowNs);
        }
        else if (null != current && FetchState.FETCHING == receiver.state() && null == receiver.offer() &&
            nowNs - nextYieldNs >= 0)
        {
            nextYieldNs = nowNs + YIELD_NS;
            yieldToOtherSources();
        }

        pauseAtBurst(nowNs);
        if (null == current && (!isInBurst || nowNs - burstNs >= BURST_PAUSE_NS))
        {
            current = due.poll();
            if (null != current)
            {
                current.isDue = false;
                request(true, lastLocalTxid(current.sharedState) + 1, nowNs);
            }
        }

        return work;
    }

    /** In a swap of many markets, two round trips for each would delay their appends. The first market stands for all. */
    private void pauseAtBurst(final long nowNs)
    {
        burstNs = isInBurst ? burstNs : nowNs;
        isInBurst = isInBurst ? !due.isEmpty() : due.size() > MarketCounts.FEW_MAX && canWait(due.element());
    }

    private static boolean canWait(final MarketDownload download)
    {
        return download.market.hasFollowers() && lastLocalTxid(download.sharedState) > 0 &&
            FollowerState.AWAITING_SNAPSHOT != download.sharedState.followerProgress().state();
    }

    /** A dead node must not delay the snapshot that a new standby needs from another one. */
    private void yieldToOtherSources()
    {
        if (due.stream().anyMatch(this::hasOtherSource))
        {
            queue(current);
            current = null;
            final List<MarketDownload> postponed = due.stream().filter((download) -> !hasOtherSource(download)).toList();
            due.removeAll(postponed);
            due.addAll(postponed);
        }
    }

    private boolean hasOtherSource(final MarketDownload download)
    {
        final int source = source(download);

        return 0 != source && sourceNodeId != source;
    }

    /** The journal may have advanced since its last trigger, and the other node may have deleted the frames that it copied. */
    private static long lastLocalTxid(final SharedMarketStates.SharedState state)
    {
        return Math.max(state.lastTxidAtTrigger(), state.durableTxid());
    }

    private void queueDueMarkets(final long nowNs)
    {
        final long changeCount = sharedStates.historyChangeCount();
        if (changeCount == checkedChangeCount && !hasFailures)
        {
            return;
        }

        checkedChangeCount = changeCount;
        hasFailures = false;
        for (int i = downloads.size() - 1; i >= 0; i--)
        {
            final MarketDownload download = downloads.get(i);
            hasFailures |= download.failureCount > 0;
            final long triggerCount = download.sharedState.snapshotTriggerCount();
            if (triggerCount != download.triggerCount || (download.failureCount > 0 && nowNs - download.retryNs >= 0))
            {
                download.retryNs = nowNs + RETRY_MAX_NS;
                download.triggerCount = triggerCount;
                queue(download);
            }
        }
    }

    private void queue(final MarketDownload download)
    {
        if (!download.isDue)
        {
            download.isDue = true;
            due.add(download);
        }
    }

    /**
     * Requests a snapshot: one that covers frames missing from the journal, or else one that is newer than the newest local one.
     */
    private void request(final boolean forJournal, final long fromTxid, final long nowNs)
    {
        final int source = source(current);
        isForJournal = forJournal;
        if (0 == source)
        {
            current.lastingError = null;
            current.failureCount = 0;
            current = null;
        }
        else
        {
            sourceNodeId = source;
            nextYieldNs = nowNs + YIELD_NS;
            receiver.fetch(source, current.market.marketId(), current.sharedState.fenceEpoch(), fromTxid, nowNs);
        }
    }

    /** Returns the node to download from: the market's owner or, if that is this node, its standby. 0 if there is none. */
    private int source(final MarketDownload download)
    {
        final int followed = download.sharedState.followedNodeId();
        final int standby = download.sharedState.isRestoreBlocked() ? 0 : download.sharedState.replicaNodeId();

        return followed == nodeId ? standby : followed;
    }

    private void onFetchEnded(final long nowNs)
    {
        final MarketDownload download = current;
        final StoredSnapshot stored = FetchState.STORED == receiver.state() ? receiver.snapshot() : null;
        if (FetchState.GIVEN_UP == receiver.state() && (isForJournal || !receiver.isSnapshotMissing()))
        {
            download.error = receiver.failureReason(); // It is not an error if the other node has no snapshot to replicate.
        }

        if (null != stored)
        {
            onStored.accept(stored);
        }

        if (isForJournal && null != receiver.deletedEntriesSummary())
        {
            sharedStates.pendingBases().add(receiver.deletedEntriesSummary());
        }

        if (isForJournal && null == stored)
        {
            request(false, receiver.txidAfterNewestSnapshot(), nowNs);
            if (null != current)
            {
                return;
            }
        }
        else if (isForJournal && null != receiver.offer() && receiver.offer().areFramesDeleted())
        {
            if (lastLocalTxid(download.sharedState) < receiver.fromTxid())
            {
                requestRebase(download, stored);
            }
            else
            {
                queue(download); // The journal has advanced during the download, and may no longer lack a deleted frame.
            }
        }

        current = null;
        recordResult(download, nowNs);
    }

    /** Asks the journal agent to rebase on a snapshot. A snapshot that was stored earlier may have been moved in the meantime. */
    private void requestRebase(final MarketDownload download, final StoredSnapshot stored)
    {
        try
        {
            sharedStates.pendingBases().add(store.head(stored));
        }
        catch (final SnapshotException ex)
        {
            download.error = ex.getMessage();
        }
    }

    /**
     * Schedules a retry after a failure. The error is reported only after several attempts, because two nodes that are starting
     * do not become replicas at the same moment.
     */
    private void recordResult(final MarketDownload download, final long nowNs)
    {
        download.failureCount = download.error.isEmpty() ? 0 : download.failureCount + 1;
        hasFailures |= download.failureCount > 0;
        download.retryNs = nowNs + Math.min(RETRY_NS << Math.min(download.failureCount, Byte.SIZE), RETRY_MAX_NS);
        if (FAILURES_BEFORE_REPORT == download.failureCount)
        {
            errorHandler.onError(new ReplicationException("market " + download.market.name() + ": " + download.error, null));
        }

        // A released standby needs no snapshot, and the market's state already shows a peer that is down.
        final long heartbeatCount = download.sharedState.heartbeatCount();
        final boolean isFollowing = nodeId != download.sharedState.followedNodeId() && heartbeatCount != download.heartbeatCount;
        download.heartbeatCount = heartbeatCount;
        download.lastingError = download.failureCount >= FAILURES_BEFORE_REPORT && (isFollowing || null != receiver.offer()) ?
            "market " + download.market.name() + ": " + download.error : null;
        download.error = "";
    }
}
