package io.belay.replication.snapshot;

import java.util.Objects;
import java.util.Queue;
import java.util.function.Consumer;

import io.belay.journal.Journal;
import io.belay.journal.MarketHistory;
import io.belay.journal.SnapshotException;
import io.belay.journal.SnapshotHead;
import io.belay.journal.StoredSnapshot;
import io.belay.replication.log.MarketShelf;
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
public final class OwnedMarkets implements SnapshotMarkets, AutoCloseable
{
    private final Journal journal;
    private final MarketShelf shelf;
    private final Queue<SnapshotErrand> errands;
    private final NeededEntries needed;
    private final EpochClock clock;
    private final Consumer<StoredSnapshot> onStored;
    private final LongHashSet known = new LongHashSet();
    private final Long2ObjectHashMap<SnapshotErrand> asked = new Long2ObjectHashMap<>();
    private final Long2ObjectHashMap<FrameSearch> searches = new Long2ObjectHashMap<>();

    public OwnedMarkets(
        final Journal journal,
        final MarketShelf shelf,
        final Queue<SnapshotErrand> errands,
        final NeededEntries needed,
        final EpochClock clock,
        final Consumer<StoredSnapshot> onStored)
    {
        this.journal = journal;
        this.shelf = shelf;
        this.errands = errands;
        this.needed = needed;
        this.clock = clock;
        this.onStored = onStored;
    }

    public void add(final long marketId)
    {
        known.add(marketId);
    }

    @Override
    public SnapshotCode check(final long marketId, final long txid)
    {
        if (!known.contains(marketId))
        {
            return SnapshotCode.UNKNOWN_MARKET;
        }

        final MarketShelf.Place place = shelf.place(marketId);
        if (!place.isOwned())
        {
            return SnapshotCode.NOT_OWNER;
        }

        if (txid < 1)
        {
            return SnapshotCode.BAD_REQUEST;
        }

        final SnapshotErrand left = asked.get(marketId);
        if (null != left && null == left.snapshot)
        {
            forget(marketId);
        }

        return txid > place.committedTxid() ? SnapshotCode.NOT_COMMITTED : SnapshotCode.RECEIVED;
    }

    /** Discards the market's task and search, which have finished or belong to an abandoned upload. */
    private void forget(final long marketId)
    {
        asked.remove(marketId);
        CloseHelper.close(searches.remove(marketId));
    }

    @Override
    public SnapshotHead head(final long marketId, final long txid)
    {
        final SnapshotErrand errand = errand(marketId, null);
        if (SnapshotErrand.State.ASKED == errand.state())
        {
            return null;
        }

        requireOwner(errand);
        final MarketHistory history = errand.history();
        final DirectBuffer frame = search(history, txid).find();
        if (null == frame)
        {
            return null;
        }

        forget(marketId);
        final long position = Entry.position(frame, 0);
        needed.onComing(marketId, position);

        return SnapshotHead.asOf(
            history, frame, 0, journal.journalId(), clock.time(), history.clientsAsOf(position, txid));
    }

    /** Returns the search for a txid. A search for another txid belongs to an abandoned upload, and is replaced. */
    private FrameSearch search(final MarketHistory history, final long txid)
    {
        final FrameSearch present = searches.get(history.marketId());
        if (null != present && txid == present.txid())
        {
            return present;
        }

        CloseHelper.close(present);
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
    public boolean announce(final StoredSnapshot snapshot)
    {
        final SnapshotErrand errand = errand(snapshot.marketId(), snapshot);
        if (SnapshotErrand.State.ASKED == errand.state())
        {
            return false;
        }

        requireOwner(errand);
        asked.remove(snapshot.marketId());

        return true;
    }

    private SnapshotErrand errand(final long marketId, final StoredSnapshot snapshot)
    {
        SnapshotErrand errand = asked.get(marketId);
        if (null == errand || !Objects.equals(snapshot, errand.snapshot))
        {
            errand = new SnapshotErrand(marketId, snapshot);
            asked.put(marketId, errand);
            errands.add(errand);
        }

        return errand;
    }

    private void requireOwner(final SnapshotErrand errand)
    {
        if (SnapshotErrand.State.NOT_OWNER == errand.state())
        {
            asked.remove(errand.marketId);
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
