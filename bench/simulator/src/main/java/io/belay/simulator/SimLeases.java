package io.belay.simulator;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.belay.fanout.NodeFollower;
import io.belay.fanout.ReadPosition;
import io.belay.journal.ReadLease;
import io.belay.journal.Watermarks;
import io.belay.replication.MarketDefinition;
import io.belay.replication.Replication;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The read leases of a world. Records how far each market has been observed as committed, by anyone, and checks that no valid
 * lease shows less. Leases are sampled after every duty cycle of a node, and also within one whenever a message reveals a commit.
 * In a mix without leases this class does nothing.
 */
final class SimLeases
{
    /** At this deviation in opposite directions, one clock runs almost a third faster than the other. */
    static final int DRIFT_PER_MILLE_MAX = 140;

    private static final int HEALTHY_SAMPLES = 80;
    private static final int HELD_SAMPLES_MIN = 76;

    private final SimWorld world;
    private final Map<Long, Observed> observedByMarketId = new LinkedHashMap<>();
    private final List<Published> published = new ArrayList<>();
    private final List<Reader> readers = new ArrayList<>();
    /** The nodes whose next process has leases disabled. */
    private final Set<SimNode> disabledNodes = new HashSet<>();

    /** The highest positions of a market that have been observed as committed. */
    private static final class Observed
    {
        private long entryPosition;
        private long framePosition;
    }

    /** What one process publishes to the readers of one market. It remains readable after the process has died. */
    static final class Published
    {
        private final UnsafeBuffer memory = new UnsafeBuffer(new byte[ReadLease.LENGTH]);
        private final ReadLease lease = newView();
        private final SimNode node;
        private final long marketId;
        private final Watermarks watermarks;
        private final boolean isEnabled;

        private Published(final SimNode node, final long marketId, final boolean isEnabled)
        {
            this.node = node;
            this.marketId = marketId;
            this.isEnabled = isEnabled;
            watermarks = node.marks(marketId);
        }

        /** Returns a view of the lease for one more process. */
        ReadLease newView()
        {
            return new ReadLease(memory, 0);
        }

        long leasedPosition(final ReadLease view)
        {
            return view.leasedPosition(watermarks::committedPosition, node::nanoTime, node::wallMs);
        }

        boolean isHeld()
        {
            return ReadLease.NONE != leasedPosition(lease);
        }

        /** Returns the lease's expiry, which changes with each renewal. */
        long expiryNs()
        {
            return memory.getLong(Long.BYTES);
        }
    }

    /** Serves one read after another at one node, as a store's replica does. It runs only between the steps of a schedule. */
    private final class Reader
    {
        private final SimNode node;
        private final long marketId;
        private final SimNodeFollower follower;
        private long awaitedPosition = NodeFollower.NO_LEASE;
        private long requiredPosition;
        private long deliveredPosition;

        private Reader(final SimNode node, final SimMarket market)
        {
            this.node = node;
            marketId = market.definition.marketId();
            follower = new SimNodeFollower(world, node, market, ReadPosition.BEGINNING, (frame) -> { });
        }

        private void step()
        {
            final long position = follower.leasedPosition();
            if (NodeFollower.NO_LEASE != position)
            {
                checkCovers(node, marketId, position);
            }

            if (NodeFollower.NO_LEASE == awaitedPosition)
            {
                awaitedPosition = position;
                requiredPosition = observedByMarketId.get(marketId).framePosition;
            }

            follower.poll((frame) -> deliveredPosition = frame.position(), Integer.MAX_VALUE);
            if (NodeFollower.NO_LEASE != awaitedPosition && follower.hasConsumed(awaitedPosition))
            {
                Property.LEASED.check(deliveredPosition >= requiredPosition, () -> "a read at " + node + " misses the frame at " +
                    "position " + requiredPosition + ", although position " + awaitedPosition + " counts as consumed");
                awaitedPosition = NodeFollower.NO_LEASE;
                world.tally().leaseReads++;
            }
        }
    }

    /** The world must have its markets and nodes. */
    SimLeases(final SimWorld world)
    {
        this.world = world;
        if (!world.mix().hasLeases())
        {
            return;
        }

        final SimRandom random = new SimRandom(~world.seed()); // A separate generator, which leaves the schedule unchanged.
        world.nodes().forEach((node) -> node.driftClock(anyDrift(random)));
        if (world.mix().disturbsLeases())
        {
            world.markets().forEach((market) -> observedByMarketId.put(market.marketId(), new Observed()));
            final SimMarket first = world.ledger().market(world.markets().get(0).marketId());
            world.nodes().forEach((node) -> readers.add(new Reader(node, first)));
        }
        else if (world.mix().hasShards())
        {
            world.markets().stream().filter((market) -> 2 == market.w())
                .forEach((market) -> observedByMarketId.put(market.marketId(), new Observed()));
        }
        else
        {
            observedByMarketId.put(world.markets().get(0).marketId(), new Observed()); // The store's market.
        }
    }

    /** Returns a deviation of a monotonic clock from real time, which is often an extreme one. */
    static int anyDrift(final SimRandom random)
    {
        final int drift = (int)random.nextLong(-2L * DRIFT_PER_MILLE_MAX, 2L * DRIFT_PER_MILLE_MAX);

        return Math.max(-DRIFT_PER_MILLE_MAX, Math.min(DRIFT_PER_MILLE_MAX, drift));
    }

    /** Changes a node's setting, which takes effect at its next start. */
    void configure(final SimNode node, final boolean isEnabled)
    {
        if (isEnabled)
        {
            disabledNodes.remove(node);
        }
        else
        {
            disabledNodes.add(node);
        }
    }

    /** Sets up the leases of a process that has added its markets. */
    void onStart(final SimNode node, final Replication replication)
    {
        published.removeIf((old) -> old.node == node && !old.isHeld());
        for (final MarketDefinition market : world.markets())
        {
            if (observedByMarketId.containsKey(market.marketId()))
            {
                final Published next = new Published(node, market.marketId(), !disabledNodes.contains(node));
                replication.readLeases(market, next.isEnabled, next.newView(), node::wallMs);
                published.add(next);
            }
        }
    }

    /** Returns what a node's latest process publishes for a market, or null if the market has no leases. */
    Published publishedAt(final SimNode node, final long marketId)
    {
        return published.stream().filter((each) -> each.node == node && each.marketId == marketId)
            .reduce((older, newer) -> newer).orElse(null);
    }

    /** Records that a frame was acknowledged, delivered to a reader, or reported to another node as committed. */
    void onObserved(final long marketId, final long position)
    {
        final Observed observed = observedByMarketId.get(marketId);
        if (null != observed && position > observed.framePosition)
        {
            observed.framePosition = position;
            observed.entryPosition = Math.max(observed.entryPosition, position);
            sample();
        }
    }

    /** Checks all leases. Every position that an owner publishes counts as observed, because a reader could deliver it now. */
    void sample()
    {
        for (final Published each : published)
        {
            final Observed observed = observedByMarketId.get(each.marketId);
            observed.entryPosition = Math.max(observed.entryPosition, each.watermarks.committedPosition());
        }

        for (final Published each : published)
        {
            final long position = each.leasedPosition(each.lease);
            if (ReadLease.NONE != position)
            {
                world.tally().leaseSamples++;
                checkCovers(each.node, each.marketId, position);
            }
        }
    }

    private void checkCovers(final SimNode node, final long marketId, final long position)
    {
        final long observed = observedByMarketId.get(marketId).entryPosition;
        Property.LEASED.check(position >= observed, () -> node + " has a lease for " + world.marketName(marketId) +
            " at position " + position + ", but position " + observed + " has been observed as committed");
    }

    /** Runs the readers. */
    void read()
    {
        readers.forEach(Reader::step);
    }

    /** Checks that each owner in a healthy world holds its lease, unless one of the replicas has leases disabled. */
    void checkHeld()
    {
        if (observedByMarketId.isEmpty())
        {
            return;
        }

        final Map<Long, Integer> heldCounts = new LinkedHashMap<>();
        for (int i = 0; i < HEALTHY_SAMPLES; i++)
        {
            world.advance(SimNode.HEARTBEAT_NS / 4);
            published.stream().filter(Published::isHeld).forEach((held) -> heldCounts.merge(held.marketId, 1, Integer::sum));
            world.round();
            world.round();
        }

        for (final long marketId : observedByMarketId.keySet())
        {
            final int count = heldCounts.getOrDefault(marketId, 0);
            final boolean isEnabled = world.holders(marketId, world.ownersOf(marketId).get(0).epoch()).stream()
                .allMatch((nodeId) -> publishedAt(world.node(nodeId), marketId).isEnabled);
            Property.RENEWED.check(isEnabled ? count >= HELD_SAMPLES_MIN : 0 == count, () -> world.marketName(marketId) +
                " has a lease in " + count + " of " + HEALTHY_SAMPLES + " samples, with leases " + (isEnabled ? "on" : "off"));
        }
    }
}
