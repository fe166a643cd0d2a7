package io.belay.replication.snapshot;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

import io.belay.journal.EpochChain;
import io.belay.journal.SnapshotException;
import io.belay.journal.SnapshotStore;
import io.belay.journal.StoredSnapshot;
import io.belay.replication.MarketDefinition;
import io.belay.replication.log.MarketShelf;
import io.belay.replication.log.ReplicationException;
import org.agrona.ErrorHandler;

/**
 * Sets aside snapshots whose history has diverged from the local journal. Otherwise a restart, another node or retention would
 * rely on frames that have been discarded. Runs on the snapshot thread.
 */
public final class GivenUpSnapshots
{
    private final MarketShelf shelf;
    private final SnapshotStore store;
    private final LongConsumer onSetAside;
    private final ErrorHandler errorHandler;
    private final List<Look> looks = new ArrayList<>();

    /** A market, and the epoch chain against which its snapshots were last checked. */
    private static final class Look
    {
        final MarketDefinition market;
        final MarketShelf.Place place;
        EpochChain seen;

        Look(final MarketDefinition market, final MarketShelf.Place place)
        {
            this.market = market;
            this.place = place;
        }
    }

    /**
     * Creates the checker.
     *
     * @param onSetAside receives the market id whenever a snapshot has been set aside.
     */
    public GivenUpSnapshots(
        final MarketShelf shelf,
        final SnapshotStore store,
        final LongConsumer onSetAside,
        final ErrorHandler errorHandler)
    {
        this.shelf = shelf;
        this.store = store;
        this.onSetAside = onSetAside;
        this.errorHandler = errorHandler;
    }

    public void add(final MarketDefinition market)
    {
        looks.add(new Look(market, shelf.place(market.marketId())));
    }

    public void doWork()
    {
        for (int i = looks.size() - 1; i >= 0; i--)
        {
            final Look look = looks.get(i);
            final EpochChain chain = look.place.chain();
            if (chain != look.seen)
            {
                look.seen = chain;
                look(look);
            }
        }
    }

    private void look(final Look look)
    {
        for (final StoredSnapshot snapshot : store.list(look.market.marketId()))
        {
            try
            {
                if (look.place.isForeign(store.head(snapshot)))
                {
                    setAside(look.market, snapshot);
                }
            }
            catch (final SnapshotException ex)
            {
                errorHandler.onError(ex);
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
        finally
        {
            onSetAside.accept(snapshot.marketId());
        }
    }
}
