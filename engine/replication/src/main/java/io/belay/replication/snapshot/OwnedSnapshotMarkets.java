package io.belay.replication.snapshot;

import java.util.Objects;
import java.util.Queue;
import java.util.function.Consumer;

import io.belay.journal.Journal;
import io.belay.journal.MarketHistory;
import io.belay.journal.SnapshotException;
import io.belay.journal.SnapshotHead;
import io.belay.journal.StoredSnapshot;
import io.belay.replication.log.SharedMarketStates;
import io.belay.sbe.client.SnapshotCode;
import io.belay.wire.Entry;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.EpochClock;

/**
 * Gives the snapshot thread access to the markets that this node owns, by sending tasks to the owner agent and by reading the
 * journal.
 */
public final class OwnedSnapshotMarkets implements SnapshotMarkets, AutoCloseable
{
    private static final long COMMIT_WAIT_MS = 2_000;

    private final Journal journal;
    private final SharedMarketStates sharedStates;
    private final Queue<SnapshotTask> tasks;
    private final SnapshotRetentionGuard retentionGuard;
    private final EpochClock clock;
    private final Consumer<StoredSnapshot> onStored;
    private final LongHashSet known = new LongHashSet();
    private final LongHashSet plainStreams = new LongHashSet();
    private final Long2ObjectHashMap<SnapshotTask> pendingTasks = new Long2ObjectHashMap<>();
    private final Long2ObjectHashMap<FrameSearch> searches = new Long2ObjectHashMap<>();

    public OwnedSnapshotMarkets(
        final Journal journal,
        final SharedMarketStates sharedStates,
        final Queue<SnapshotTask> tasks,
        final SnapshotRetentionGuard retentionGuard,
        final EpochClock clock,
        final Consumer<StoredSnapshot> onStored)
    {
        this.journal = journal;
        this.sharedStates = sharedStates;
        this.tasks = tasks;
        this.retentionGuard = retentionGuard;
        this.clock = clock;
        this.onStored = onStored;
    }

    public void add(final long marketId)
    {
        known.add(marketId);
    }

    public void remove(final long marketId)
    {
        known.remove(marketId);
        plainStreams.remove(marketId);
        discardPending(marketId);
    }

    /** Refuses uploads for a market, unless it has damaged frames. */
    public void addPlainStream(final long marketId)
    {
        plainStreams.add(marketId);
    }

    @Override
    public boolean isPlainStream(final long marketId)
    {
        return plainStreams.contains(marketId);
    }

    @Override
    public SnapshotCode check(final long marketId, final long txid)
    {
        if (!known.contains(marketId))
        {
            return SnapshotCode.UNKNOWN_MARKET;
        }

        final SharedMarketStates.SharedState sharedState = sharedStates.get(marketId);
        if (!sharedState.isOwned())
        {
            return SnapshotCode.NOT_OWNER;
        }

        // With a snapshot, an operator lets a standby continue after frames that cannot be repaired.
        if (txid < 1 || (isPlainStream(marketId) && 0 == sharedState.lastDamagedTxid()))
        {
            return SnapshotCode.BAD_REQUEST;
        }

        final SnapshotTask leftover = pendingTasks.get(marketId);
        if (null != leftover && null == leftover.snapshot)
        {
            discardPending(marketId);
        }

        return txid > sharedState.committedTxid() ? SnapshotCode.NOT_COMMITTED : SnapshotCode.RECEIVED;
    }

    /** Discards the market's task and search, which have finished or belong to an abandoned upload. */
    private void discardPending(final long marketId)
    {
        pendingTasks.remove(marketId);
        CloseHelper.close(searches.remove(marketId));
    }

    @Override
    public SnapshotHead head(final long marketId, final long txid)
    {
        final SnapshotTask task = task(marketId, null);
        if (SnapshotTask.State.PENDING == task.state())
        {
            return null;
        }

        requireOwner(task);
        final MarketHistory history = task.history();
        if (txid == history.lastTxid() && txid < journal.firstTxid(marketId))
        {
            if (history.lastPosition() <= sharedStates.get(marketId).watermarks().committedPosition() ||
                history.lastPosition() < journal.firstPosition(marketId))
            {
                discardPending(marketId);
                retentionGuard.onUploadStarted(marketId, history.lastPosition() + 1);

                return headAtEnd(history);
            }

            // The last entry may still be superseded. If it is not committed soon, the search reports the deleted frame.
            task.waitingSinceMs = 0 == task.waitingSinceMs ? clock.time() : task.waitingSinceMs;
            if (Math.abs(clock.time() - task.waitingSinceMs) < COMMIT_WAIT_MS)
            {
                return null;
            }
        }

        final DirectBuffer frame = search(history, txid).find();
        if (null == frame)
        {
            return null;
        }

        discardPending(marketId);
        final long position = Entry.position(frame, 0);
        retentionGuard.onUploadStarted(marketId, position);

        return SnapshotHead.asOf(
            history, frame, 0, journal.journalId(), clock.time(), history.clientsAsOf(position, txid));
    }

    /** Retention has deleted the last frame of an idle market. The application's state is the same after the last entry. */
    private SnapshotHead headAtEnd(final MarketHistory history)
    {
        final long txid = history.lastTxid();
        final SnapshotHead entries = SnapshotHead.ofEntries(history, history.lastPosition(), txid, journal.journalId());

        return entries.with(SnapshotHead.LENGTH_UNKNOWN, null).movedTo(new SnapshotHead.Numbers(
            history.marketId(), txid, history.lastPosition(), history.lastEpoch(), history.highestEpoch(), txid,
            history.lastHlc(), history.ceilingMs(), journal.journalId(), clock.time()), entries.chain());
    }

    /** Returns the search for a txid. A search for another txid belongs to an abandoned upload, and is replaced. */
    private FrameSearch search(final MarketHistory history, final long txid)
    {
        final FrameSearch current = searches.get(history.marketId());
        if (null != current && txid == current.txid())
        {
            return current;
        }

        CloseHelper.close(current);
        final FrameSearch search = new FrameSearch(journal, history, txid);
        searches.put(history.marketId(), search);

        return search;
    }

    @Override
    public void onStored(final StoredSnapshot snapshot)
    {
        onStored.accept(snapshot);
    }

    @Override
    public boolean writeMark(final StoredSnapshot snapshot)
    {
        final SnapshotTask task = task(snapshot.marketId(), snapshot);
        if (SnapshotTask.State.PENDING == task.state())
        {
            return false;
        }

        requireOwner(task);
        pendingTasks.remove(snapshot.marketId());

        return true;
    }

    private SnapshotTask task(final long marketId, final StoredSnapshot snapshot)
    {
        SnapshotTask task = pendingTasks.get(marketId);
        if (null == task || !Objects.equals(snapshot, task.snapshot))
        {
            task = new SnapshotTask(marketId, snapshot);
            pendingTasks.put(marketId, task);
            tasks.add(task);
        }

        return task;
    }

    private void requireOwner(final SnapshotTask task)
    {
        if (SnapshotTask.State.NOT_OWNER == task.state())
        {
            pendingTasks.remove(task.marketId);
            throw new SnapshotException(SnapshotException.Reason.FAILED,
                "the market's owner changed during the upload: store the snapshot at the new owner");
        }
    }

    @Override
    public void close()
    {
        searches.values().forEach(FrameSearch::close);
        searches.clear();
    }
}
