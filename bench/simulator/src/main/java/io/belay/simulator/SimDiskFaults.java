package io.belay.simulator;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.belay.replication.MarketDefinition;
import io.belay.replication.OwnerView;
import io.belay.replication.log.OwnerState;

/**
 * Injects the loss of fsynced data: the last entries of a disk, or the whole disk when it is replaced. Only one of a market's two
 * disks is affected at a time. The other stays intact until the market is live again, when both have all entries.
 */
final class SimDiskFaults
{
    private final SimWorld world;
    private final SimRandom random;
    /** For each market, the node whose disk lost data, until the market is live again. */
    private final Map<Long, Integer> damaged = new HashMap<>();
    /** Markets that their owner still considers live from before the loss. */
    private final Set<Long> unnoticed = new HashSet<>();

    SimDiskFaults(final SimWorld world)
    {
        this.world = world;
        random = world.random();
    }

    /** Updates which markets have two intact disks again. */
    void updateDiskStates()
    {
        for (final MarketDefinition market : world.markets())
        {
            final OwnerView view = world.node(market.ownerNodeId()).owned.get(market.marketId());
            if (null == view || OwnerState.LIVE != view.state())
            {
                unnoticed.remove(market.marketId());
            }
            else if (!unnoticed.contains(market.marketId()) && isStandbyIntact(market, view))
            {
                damaged.remove(market.marketId());
            }
        }

        if (world.mix().destroysDisks())
        {
            world.markets().forEach(this::guard);
        }
    }

    /** Checks the standby's disk, because an ack that was in flight when the disk was lost can also make a market live. */
    private boolean isStandbyIntact(final MarketDefinition market, final OwnerView view)
    {
        return 0 == view.standbyPosition() || view.standbyPosition() <=
            world.durable(market.standbyNodeId()).lastPosition(world.ledger().market(market.marketId()));
    }

    /** Keeps the node with the only replica of a market running and reachable, since a third simultaneous fault could lose it. */
    private void guard(final MarketDefinition definition)
    {
        final SimMarket market = world.ledger().market(definition.marketId());
        final List<SimNode> holders = world.nodes().stream()
            .filter((node) -> world.durable(node.nodeId).lastPosition(market) > 0).toList();
        if (1 == holders.size())
        {
            final SimNode holder = holders.get(0);
            holder.wake();
            world.network().heal();
            if (!holder.isRunning())
            {
                holder.start();
            }
        }
    }

    /** Kills a node if it is running, and makes its disk lose data. */
    void damage()
    {
        final SimNode node = random.any(world.nodes());
        if (!isOtherDiskIntact(node))
        {
            return;
        }

        if (node.isRunning())
        {
            world.kill(node);
        }

        world.markets().forEach((market) ->
        {
            damaged.put(market.marketId(), node.nodeId);
            unnoticed.add(market.marketId());
        });
        if (world.mix().storesSnapshots() || 0 == random.nextInt(3))
        {
            node.replaceDisk();
        }
        else
        {
            node.loseTail();
        }
    }

    /** Returns whether all data of a node is on another disk, so that its markets can continue without it. */
    boolean isSpare(final SimNode node)
    {
        return world.markets().stream().allMatch((market) -> isSpare(node, market));
    }

    boolean isSpare(final SimNode node, final MarketDefinition market)
    {
        final List<OwnerView> owners = world.ownersOf(market.marketId());
        if (1 != owners.size() || OwnerState.LIVE != owners.get(0).state())
        {
            return false;
        }

        final OwnerView owner = owners.get(0);
        final List<Integer> holders = world.holders(market.marketId(), owner.epoch());

        return !holders.contains(node.nodeId) || (holders.size() > 1 && holders.stream().allMatch((nodeId) ->
            owner.position() == world.durable(nodeId).lastPosition(world.ledger().market(market.marketId()))));
    }

    SimNode otherHolder(final MarketDefinition market, final SimNode node)
    {
        final long epoch = world.ownersOf(market.marketId()).get(0).epoch();

        return world.holders(market.marketId(), epoch).stream()
            .filter((nodeId) -> nodeId != node.nodeId)
            .map(world::node)
            .findFirst().orElseThrow();
    }

    private boolean isOtherDiskIntact(final SimNode node)
    {
        return damaged.values().stream().allMatch((nodeId) -> nodeId == node.nodeId);
    }
}
