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
import io.belay.replication.log.MarketShelf;
import io.belay.replication.log.ReplicationException;
import io.belay.transfer.FetchState;
import org.agrona.ErrorHandler;

/**
 * Downloads snapshots from the other replica of each market. It first requests a snapshot that the local journal needs because
 * retention at the other node has deleted missing frames. Otherwise it requests the newest snapshot, so that this survives the
 * loss of one disk.
 * <p>
 * A download is triggered when the journal agent accepts an owner's session or stores a SnapshotMark. Markets are served one at a
 * time. Runs on the snapshot thread.
 */
public final class SnapshotCopies
{
    private static final long RETRY_NS = 250_000_000L;
    private static final long RETRY_MAX_NS = 10_000_000_000L;
    private static final int TRIES_UNTIL_TOLD = 4;

    private final int nodeId;
    private final MarketShelf shelf;
    private final SnapshotStore store;
    private final SnapshotReceiver receiver;
    private final Consumer<StoredSnapshot> onStored;
    private final ErrorHandler errorHandler;
    private final List<Copy> all = new ArrayList<>();
    private final Queue<Copy> due = new ArrayDeque<>();
    private Copy present;
    private boolean isForJournal;

    /** The download state of one market. */
    private static final class Copy
    {
        final MarketDefinition market;
        final MarketShelf.Place place;
        long cues;
        boolean isDue;
        int tries;
        long retryNs;
        String trouble = "";

        Copy(final MarketDefinition market, final MarketShelf.Place place)
        {
            this.market = market;
            this.place = place;
        }
    }

    public SnapshotCopies(
        final int nodeId,
        final MarketShelf shelf,
        final SnapshotStore store,
        final SnapshotReceiver receiver,
        final Consumer<StoredSnapshot> onStored,
        final ErrorHandler errorHandler)
    {
        this.nodeId = nodeId;
        this.shelf = shelf;
        this.store = store;
        this.receiver = receiver;
        this.onStored = onStored;
        this.errorHandler = errorHandler;
    }

    public void add(final MarketDefinition market)
    {
        all.add(new Copy(market, shelf.place(market.marketId())));
    }

    public int doWork(final long nowNs)
    {
        look(nowNs);
        final int work = receiver.doWork(nowNs);
        if (null != present && receiver.state().isEnd())
        {
            end(nowNs);
        }

        if (null == present)
        {
            present = due.poll();
            if (null != present)
            {
                present.isDue = false;
                ask(true, present.place.heldTxid() + 1, nowNs);
            }
        }

        return work;
    }

    private void look(final long nowNs)
    {
        for (int i = all.size() - 1; i >= 0; i--)
        {
            final Copy copy = all.get(i);
            final long cues = copy.place.snapshotCues();
            if (cues != copy.cues || (copy.tries > 0 && nowNs - copy.retryNs >= 0))
            {
                copy.retryNs = nowNs + RETRY_MAX_NS;
                copy.cues = cues;
                if (!copy.isDue)
                {
                    copy.isDue = true;
                    due.add(copy);
                }
            }
        }
    }

    /**
     * Requests a snapshot: one that covers frames missing from the journal, or else one that is newer than the newest local one.
     */
    private void ask(final boolean forJournal, final long fromTxid, final long nowNs)
    {
        final int source = source(present);
        isForJournal = forJournal;
        if (0 == source)
        {
            present = null;
        }
        else
        {
            receiver.fetch(source, present.market.marketId(), present.place.fenceEpoch(), fromTxid, nowNs);
        }
    }

    /** Returns the node to download from: the market's owner or, if that is this node, its standby. */
    private int source(final Copy copy)
    {
        final int followed = copy.place.followedNodeId();

        return followed == nodeId ? copy.place.fedNodeId() : followed;
    }

    private void end(final long nowNs)
    {
        final Copy copy = present;
        final StoredSnapshot stored = FetchState.STORED == receiver.state() ? receiver.snapshot() : null;
        if (FetchState.GIVEN_UP == receiver.state() && (isForJournal || null != receiver.offer()))
        {
            copy.trouble = receiver.words(); // It is not an error if the other node has no snapshot to replicate.
        }

        if (null != stored)
        {
            onStored.accept(stored);
        }

        if (isForJournal && null != receiver.entries())
        {
            shelf.bases().add(receiver.entries());
        }
        else if (isForJournal && null == stored)
        {
            final StoredSnapshot newest = store.newest(copy.market.marketId(), 0);
            ask(false, null == newest ? 1 : newest.txid() + 1, nowNs);
            if (null != present)
            {
                return;
            }
        }
        else if (isForJournal && null != receiver.offer() && receiver.offer().areFramesRetired())
        {
            goOnBehind(copy, stored);
        }

        present = null;
        note(copy, nowNs);
    }

    /** Asks the journal agent to rebase on a snapshot. A snapshot that was stored earlier may have been moved in the meantime. */
    private void goOnBehind(final Copy copy, final StoredSnapshot stored)
    {
        try
        {
            shelf.bases().add(store.head(stored));
        }
        catch (final SnapshotException ex)
        {
            copy.trouble = ex.getMessage();
        }
    }

    /**
     * Schedules a retry after a failure. The error is reported only after several attempts, because two nodes that are starting
     * do not become replicas at the same moment.
     */
    private void note(final Copy copy, final long nowNs)
    {
        copy.tries = copy.trouble.isEmpty() ? 0 : copy.tries + 1;
        copy.retryNs = nowNs + Math.min(RETRY_NS << Math.min(copy.tries, Byte.SIZE), RETRY_MAX_NS);
        if (TRIES_UNTIL_TOLD == copy.tries)
        {
            errorHandler.onError(new ReplicationException("market " + copy.market.name() + ": " + copy.trouble, null));
        }

        copy.trouble = "";
    }
}
