package io.belay.node.runtime;

import io.belay.fanout.LiveLogWriter;
import io.belay.journal.ReadLease;
import io.belay.replication.MarketDefinition;
import io.belay.replication.Replication;
import io.belay.runner.internal.KnownMachine;
import org.agrona.concurrent.SystemEpochClock;

import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/** Gives the market of each state machine a read lease, and lets its output market do without snapshots, while the node runs. */
final class MachineMarkets implements Consumer<KnownMachine>
{
    private final List<MarketDefinition> markets;
    private final Set<String> leased;
    private final Replication replication;
    private final LiveLogWriter live;
    private final MissingSnapshotProbe missingSnapshots;
    private final Queue<Runnable> ownerTasks = new ConcurrentLinkedQueue<>();
    private final Queue<Runnable> journalTasks = new ConcurrentLinkedQueue<>();

    /**
     * @param markets the markets in the order of their rows in the live log.
     * @param leased  the markets whose leases the configuration has decided.
     */
    MachineMarkets(
        final List<MarketDefinition> markets,
        final Set<String> leased,
        final Replication replication,
        final LiveLogWriter live,
        final MissingSnapshotProbe missingSnapshots)
    {
        this.markets = markets;
        this.leased = new HashSet<>(leased);
        this.replication = replication;
        this.live = live;
        this.missingSnapshots = missingSnapshots;
    }

    /** Called on the snapshot thread, or before the agents start. */
    @Override
    public void accept(final KnownMachine machine)
    {
        for (int row = 0; row < markets.size(); row++)
        {
            final MarketDefinition market = markets.get(row);
            if (market.name().equals(machine.market()) && leased.add(market.name()))
            {
                final ReadLease lease = live.readLease(row);
                journalTasks.add(() -> replication.keepLeasePromises(market, true));
                ownerTasks.add(() -> replication.holdReadLease(market, lease, SystemEpochClock.INSTANCE));
            }
            else if (market.name().equals(machine.outputMarket()))
            {
                replication.snapshots().addOutputMarket(market.marketId());
                missingSnapshots.ignore(market.marketId());
            }
        }
    }

    void runOwnerTasks()
    {
        run(ownerTasks);
    }

    void runJournalTasks()
    {
        run(journalTasks);
    }

    private static void run(final Queue<Runnable> tasks)
    {
        while (!tasks.isEmpty())
        {
            tasks.remove().run();
        }
    }
}
