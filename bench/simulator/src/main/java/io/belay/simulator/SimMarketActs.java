package io.belay.simulator;

import io.belay.coordination.DegradedPermit;
import io.belay.journal.internal.markets.MarketRecord;
import io.belay.replication.MarketDefinition;
import io.belay.sbe.client.Command;
import io.belay.simulator.SimMarketList.Verb;
import io.belay.wire.Epoch;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The random steps of the mixes whose markets change, and their checks once all faults are healed. */
final class SimMarketActs
{
    private static final int ROUNDS_MAX = 20;
    private static final int POLLS_MAX = 10;
    private static final int SETTLE_BEATS_MAX = 100;

    private final SimWorld world;
    private final SimRandom random;
    private final SimMarketList list;

    SimMarketActs(final SimWorld world)
    {
        this.world = world;
        random = world.random();
        list = world.marketList();
    }

    void pollQueue()
    {
        final SimMarketHost host = random.any(world.nodes()).marketHost();
        if (null != host)
        {
            host.poll(random.any(host.queues));
        }
    }

    void disturbHost()
    {
        final SimNode node = random.any(world.nodes());
        final SimMarketHost host = node.marketHost();
        if (null != host)
        {
            world.trace(() -> "the next change of the markets of " + node + " is disturbed");
            switch (random.nextInt(4))
            {
                case 0 -> host.pollsUntilDeath = 1 + random.nextInt(POLLS_MAX);
                case 1 -> host.stall(random.any(host.queues), random.nextLong(3 * SimNode.REPLICA_TIMEOUT_NS));
                default -> host.mishap = random.any(List.of(SimMarketHost.Mishap.values()));
            }
        }
    }

    /** Begins a command, usually one that suits the market's state, and leaves it at a random stage. */
    void command()
    {
        final MarketDefinition market = random.any(world.markets());
        final SimNode node = random.oneIn(5) ? random.any(world.nodes()) : ownerOf(market);
        final Verb verb = random.oneIn(8) ? random.any(List.of(Verb.values())) : nextVerb(node, market);
        if (Verb.CREATE == verb && random.oneIn(8))
        {
            createAtOwnNode(otherThan(node), market);
        }

        if (node.isRunning())
        {
            list.begin(node, verb, Stream.concat(Stream.of(market), world.markets().stream()
                .filter((other) -> node == ownerOf(other) && verb == nextVerb(node, other) && random.oneIn(4)))
                .distinct().toList());
            world.roundsUntil(random.nextInt(ROUNDS_MAX), () -> false);
        }
    }

    private Verb nextVerb(final SimNode node, final MarketDefinition market)
    {
        final MarketRecord stored = node.disk.marketRecords.get(market.marketId());
        if (null == stored || stored.isOpen())
        {
            return node.owned.containsKey(market.marketId()) && random.nextBoolean() ? Verb.CLOSE : Verb.CREATE;
        }

        return random.nextBoolean() ? Verb.CLOSE : Verb.DELETE;
    }

    private void createAtOwnNode(final SimNode node, final MarketDefinition market)
    {
        list.editDefaults(node, node, otherThan(node));
        if (node.isRunning())
        {
            list.begin(node, Verb.CREATE, List.of(market));
        }
    }

    private SimNode otherThan(final SimNode node)
    {
        return random.any(world.nodes().stream().filter((other) -> other != node).toList());
    }

    /** Returns a node that believes that it owns a market, or else the owner in some node's settings. */
    private SimNode ownerOf(final MarketDefinition market)
    {
        final SimNode owner = random.any(world.nodes().stream().filter((node) -> node.owns(market.marketId())).toList());

        return null != owner ? owner : world.node(list.settingsAt(random.any(world.nodes()), market.marketId()).ownerNodeId());
    }

    void editDefaults()
    {
        final SimNode owner = random.any(world.nodes());
        final SimNode standby = otherThan(owner);
        world.nodes().stream().filter((node) -> world.isCalm() || !random.oneIn(4))
            .forEach((node) -> list.editDefaults(node, owner, standby));
    }

    /** A named reader catches up, or falls behind in a market that is still open. */
    void moveReader()
    {
        final SimNode node = random.any(world.nodes());
        final long marketId = random.any(world.markets()).marketId();
        if (!node.disk.neededMarketIds.remove(marketId) && !list.checks.wasClosed(marketId))
        {
            node.disk.neededMarketIds.add(marketId);
        }
    }

    /** Replaces a disk whose entries are all on another. Its market list may have records that no other node has. */
    void replaceDisk()
    {
        final SimNode node = random.any(world.nodes());
        final SimDiskFaults disks = new SimDiskFaults(world);
        if (node.isRunning() && world.markets().stream().allMatch((market) -> disks.isSpare(node, market) ||
            world.ledger().market(market.marketId()).epochs.isEmpty() ||
            world.nodes().stream().allMatch((each) -> each.disk.isDeleted(market.marketId()))))
        {
            world.kill(node);
            node.replaceDisk();
            node.start();
        }
    }

    /** Checks that the lists agree and that creations succeed. Afterwards, the world has only the markets that exist. */
    void heal()
    {
        list.awaitCommands();
        checkAgreed();
        world.ledger().markets().forEach(this::promoteAfterInterruptedRestore);
        editDefaults();
        for (final MarketDefinition market : list.creatable)
        {
            final MarketRecord stored = recordOf(market);
            if (null == stored || stored.isOpen())
            {
                list.complete(ownerOf(market), Verb.CREATE, market);
            }
            else if (stored.isConflicting())
            {
                list.complete(random.any(world.nodes()), Verb.FORCE_DELETE, market);
            }
        }

        checkAgreed();
        world.markets().removeIf((market) -> world.node(SimWorld.ALPHA).disk.isDeleted(market.marketId()));
    }

    /**
     * An emptied owner may stop restoring its log at an epoch with another owner or standby. It then cannot continue, and
     * an operator must stop it and promote the standby. That is a limit of replication, with or without a market list.
     */
    private void promoteAfterInterruptedRestore(final SimMarket market)
    {
        final long epoch =
            world.nodes().stream().mapToLong((node) -> world.durable(node.nodeId).lastEpoch(market)).max().orElseThrow();
        final long marketId = market.definition.marketId();
        if (Epoch.NONE == epoch || world.node(SimWorld.ALPHA).disk.isDeleted(marketId))
        {
            return;
        }

        final SimNode owner = world.node(Epoch.nodeId(epoch));
        if (world.durable(owner.nodeId).lastPosition(market) > 0 &&
            !market.epoch(epoch).start().journalIds.contains(owner.disk.journal().journalId()))
        {
            world.tally().onMarketEvent("promotion after an interrupted restore");
            final SimNode standby =
                world.node(world.holders(marketId, epoch).stream().filter((id) -> id != owner.nodeId).findAny().orElseThrow());
            final SimClient operator = world.addClient(standby);
            world.kill(owner);
            world.passChecked(2 * SimNode.REPLICA_TIMEOUT_NS);
            operator.command(Command.PROMOTE, market.definition, standby, true);
            list.awaitCommands();
            owner.start();
            list.awaitCommands();
        }
    }

    private MarketRecord recordOf(final MarketDefinition market)
    {
        return world.node(SimWorld.ALPHA).disk.marketRecords.get(market.marketId());
    }

    /** Checks that every market can be closed and deleted, and that no restart brings one back. */
    void deleteAll()
    {
        world.nodes().forEach((node) -> node.disk.neededMarketIds.clear());
        for (final MarketDefinition market : world.markets())
        {
            list.complete(ownerOf(market), Verb.CLOSE, market);
            list.complete(ownerOf(market), Verb.DELETE, market);
        }

        checkAgreed();
        world.nodes().forEach(world::kill);
        random.any(world.nodes()).replaceDisk();
        world.nodes().forEach(SimNode::start);
        checkAgreed();
        if (world.mix().isArbitrated())
        {
            world.passUntil(SETTLE_BEATS_MAX, () -> removableRecords().isEmpty());
            Property.AGREED.check(removableRecords().isEmpty(), () -> "the coordinators still have " + removableRecords());
        }
    }

    /** Returns the coordinators' records, except those that only a replica may remove and whose disks have all been replaced. */
    private List<DegradedPermit> removableRecords()
    {
        final List<Long> journalIds = world.nodes().stream().map((node) -> node.disk.journal().journalId()).toList();

        return world.coordinators().state().permits().values().stream().filter((permit) ->
            (!permit.replicaSet().isReportedByBoth() && 0 == permit.journalId()) ||
            journalIds.contains(permit.replicaSet().owner().journalId()) ||
            journalIds.contains(permit.replicaSet().standby().journalId())).toList();
    }

    void checkAgreed()
    {
        world.passUntil(SETTLE_BEATS_MAX, () -> null == findDisagreement());
        Property.AGREED.check(null == findDisagreement(), this::findDisagreement);
    }

    private String findDisagreement()
    {
        for (final SimMarket market : world.ledger().markets())
        {
            final long marketId = market.definition.marketId();
            final MarketRecord first = recordOf(market.definition);
            final boolean exists = null == first ? !list.creatable.contains(market.definition) : !first.isDeleted();
            for (final SimNode node : world.nodes())
            {
                final String stored = SimMarketChecks.describe(node.disk.marketRecords.get(marketId));
                final boolean runs = node.replicas.containsKey(marketId);
                if (exists != runs || !Objects.equals(SimMarketChecks.describe(first), stored))
                {
                    return market + " is " + SimMarketChecks.describe(first) + " at node 1, and " + stored + " at " + node +
                        (runs ? ", which runs it" : ", which does not run it");
                }
            }
        }

        return null;
    }
}
