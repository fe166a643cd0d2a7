package io.belay.simulator;

import java.util.ArrayList;
import java.util.List;

import io.belay.replication.MarketDefinition;
import io.belay.sbe.client.Command;

/**
 * Applies the acts of a schedule to the simulated world, and heals all faults at the end.
 */
final class SimActs
{
    private static final long WALL_JUMP_MAX_MS = 20_000;
    private static final long FAR_JUMP_MAX_MS = 600_000;
    private static final long SLEEP_MAX_NS = 1_800_000_000_000L;
    private static final int TRADERS_MAX = 3;
    private static final long UNKNOWN_MARKET = 4711;

    private final SimWorld world;
    private final SimRandom random;
    private final SimNetworkFaults network;
    private final SimDiskFaults disks;
    private final SimFiles files;
    private final SimLeaders leaders;
    private final SimCold cold;
    private final SimBackup backup;
    private final SimPulls pulls;
    private MarketDefinition lastMarket;

    SimActs(final SimWorld world)
    {
        this.world = world;
        random = world.random();
        network = new SimNetworkFaults(world);
        disks = new SimDiskFaults(world);
        files = Mix.FILES == world.mix() ? new SimFiles(world) : null;
        leaders = Mix.LEADERS == world.mix() ? new SimLeaders(world) : null;
        cold = Mix.COLD == world.mix() ? new SimCold(world) : null;
        backup = Mix.BACKUPS == world.mix() ? new SimBackup(world) : null;
        pulls = Mix.PULLS == world.mix() ? new SimPulls(world) : null;
    }

    /** Null unless the mix is {@code BACKUPS}. */
    SimBackup backup()
    {
        return backup;
    }

    /** Null unless the mix is {@code COLD}. */
    SimCold cold()
    {
        return cold;
    }

    /** Null unless the mix is {@code PULLS}. */
    SimPulls pulls()
    {
        return pulls;
    }

    /** Null unless the mix is {@code FILES}. */
    SimFiles files()
    {
        return files;
    }

    /** Null unless the mix is {@code LEADERS}. */
    SimLeaders leaders()
    {
        return leaders;
    }

    void run(final Schedule.Step step)
    {
        random.seed(step.seed());
        step.act().run.accept(this);
        if (world.mix().hasNodes())
        {
            disks.updateDiskStates();
        }
    }

    SimStore store()
    {
        return world.store();
    }

    SimShardedStore shardedStore()
    {
        return world.shardedStore();
    }

    SimRunner runner()
    {
        return world.runner();
    }

    /** Cuts the nodes off from each other, and promotes a standby. Then gateways restart while both nodes have a primary. */
    void deposePrimary()
    {
        final MarketDefinition market = runner().market.definition;
        final SimNode standby = random.any(world.nodes().stream().filter((node) -> !node.owns(market.marketId())).toList());
        if (null != standby)
        {
            isolate(standby, true);
            world.inject(Fault.PARTITION, () -> standby + " is cut off for a moment");
            final SimClient operator = world.addClient(standby);
            world.round();
            if (operator.isReady())
            {
                operator.command(Command.PROMOTE, market, standby, false);
            }

            world.passUntil(20, () -> runner().hasPrimaryAt(standby));
            if (runner().hasPrimaryAt(standby))
            {
                runner().restartBusyGateways();
            }

            isolate(standby, false);
        }
    }

    void repairWithRunner()
    {
        repair();
        runner().repair();
    }

    SimCoordinators coordinators()
    {
        return world.coordinators();
    }

    SimNetworkFaults network()
    {
        return network;
    }

    SimMarketActs markets()
    {
        return new SimMarketActs(world);
    }

    SimDamage damage()
    {
        return new SimDamage(world);
    }

    SimDiskFaults disks()
    {
        return disks;
    }

    void cutOffFromGroup()
    {
        world.coordinators().cutOrJoin(anyNode());
    }

    private SimNode anyNode()
    {
        return random.any(world.nodes());
    }

    private SimNode anyRunningNode()
    {
        return random.any(world.nodes().stream().filter(SimNode::isRunning).toList());
    }

    void work()
    {
        final SimNode node = anyNode();
        world.advance(10_000);
        for (int i = random.nextInt(3); i >= 0; i--)
        {
            if (world.mix().storesSnapshots() && random.oneIn(3))
            {
                node.stepSnapshots();
            }
            else if (random.nextBoolean())
            {
                node.stepOwner();
            }
            else
            {
                node.stepJournal();
            }
        }
    }

    void feedFollowers()
    {
        anyNode().stepFollowerFeed();
    }

    void moment()
    {
        world.advance(random.nextLong(5_000_000));
    }

    void beats()
    {
        world.pass(random.nextLong(SimNode.HEARTBEAT_NS * 3));
    }

    void round()
    {
        world.round();
    }

    void timeout()
    {
        world.pass(random.nextLong(2 * SimNode.REPLICA_TIMEOUT_NS));
    }

    /** Suspends all machines for many minutes, with brief wake-ups in between. Dead nodes are not restarted. */
    void sleep()
    {
        for (int i = random.nextInt(4); i >= 0; i--)
        {
            world.advance(random.nextLong(SLEEP_MAX_NS));
            world.pass(random.nextLong(SimNode.HEARTBEAT_NS * 3));
        }
    }

    void append()
    {
        final SimNode node = anyNode();
        final List<SimClient> clients = new ArrayList<>(world.clients());
        clients.removeIf((client) -> client.node != node || (client.isGone() && random.nextInt(4) > 0));
        if (clients.size() < 2)
        {
            world.addClient(node, random.nextBoolean() ? 0 : 1 + world.clients().size());
        }

        final SimClient client = random.any(clients);
        if (null != client)
        {
            for (int i = random.nextInt(6); i >= 0; i--)
            {
                final long marketId = random.oneIn(60) ? UNKNOWN_MARKET : nextMarket().marketId();
                if (world.acceptsPlainAppends(marketId))
                {
                    client.append(marketId);
                }
            }
        }
    }

    /** Appends form batches only if they go to the same market. */
    private MarketDefinition nextMarket()
    {
        if (Mix.BATCHES != world.mix() || null == lastMarket || random.oneIn(6))
        {
            lastMarket = random.any(world.markets());
        }

        return lastMarket;
    }

    /** Sends bursts of appends and runs the owners, so that the appends are in the WAL streams. */
    private void sendBatches()
    {
        world.round();
        trade();
        world.traders().forEach(SimTrader::step);
        append();
        world.nodes().forEach(SimNode::stepOwner);
    }

    /** A disk fills up within a batch, and then has space again. */
    void tearBatch()
    {
        sendBatches();
        final SimNode node = anyNode();
        world.becomeLossy();
        world.inject(Fault.FULL_DISK, () -> "the disk of " + node + " fills up for a moment");
        node.disk.journal().fullAfter(1 + random.nextInt(3));
        node.stepJournal();
        world.pass(random.nextLong(2 * SimNode.HEARTBEAT_NS));
        node.disk.journal().full(false);
    }

    void overlapBatch()
    {
        sendBatches();
        network.overlapBatches();
    }

    /** Kills a node while the other may have only the first frames of a batch, and keeps it down until the other takes over. */
    void splitBatch()
    {
        tearBatch();
        final SimNode node = anyRunningNode();
        if (null != node)
        {
            world.kill(node);
            world.pass(SimNode.REPLICA_TIMEOUT_NS);
            node.start();
        }
    }

    void trade()
    {
        final SimNode node = anyNode();
        final List<SimTrader> traders = world.traders();
        traders.stream().filter((trader) -> !trader.isUsable()).toList().forEach(world::end);
        if (traders.size() < TRADERS_MAX && node.isRunning() && (traders.isEmpty() || random.oneIn(20)))
        {
            world.addTrader(node);
        }

        final SimTrader trader = random.any(traders);
        if (null != trader)
        {
            for (int i = random.nextInt(6); i >= 0; i--)
            {
                trader.append(nextMarket());
            }
        }
    }

    /** Pauses or terminates a trading process. */
    void disturbTrader()
    {
        final SimTrader trader = random.any(world.traders());
        if (null != trader && random.oneIn(4))
        {
            final SimNode node = anyNode();
            if (node.isRunning() && random.nextBoolean())
            {
                world.inject(Fault.CLIENT_DEATH, () -> trader + " is killed, and restarts at " + node);
                world.succeed(trader, node);
            }
            else
            {
                world.inject(Fault.CLIENT_DEATH, () -> trader + " exits");
                world.end(trader);
            }
        }
        else if (null != trader)
        {
            final long durationNs = random.nextLong(3 * SimNode.REPLICA_TIMEOUT_NS);
            world.inject(Fault.PROCESS_PAUSE, () -> trader + " is paused for " + durationNs / 1_000_000 + " ms");
            trader.pause(durationNs);
        }
    }

    /**
     * Makes a client retry its appends with unknown outcomes, as a new incarnation if it has exited. If there is no such client,
     * one reuses a sequence with a different payload.
     */
    void appendAgain()
    {
        final SimClient client = random.any(world.clients().stream().filter(SimClient::isInDoubt).toList());
        if (null == client)
        {
            forge();
        }
        else if (client.isReady() && random.nextInt(4) > 0)
        {
            client.repeatOpenAppends();
        }
        else if (client.isGone() || client.isReady())
        {
            world.addClient(anyNode(), client.clientId).succeed(client);
        }
    }

    private void forge()
    {
        final SimClient client = random.any(
            world.clients().stream().filter((each) -> 0 != each.clientId && each.isReady()).toList());
        final SimAppend append = null == client ? null : client.anyDurable();
        if (null != append)
        {
            client.forge(append);
        }
    }

    void killOrStart()
    {
        final SimNode node = anyNode();
        if (node.isRunning())
        {
            world.kill(node);
        }
        else
        {
            node.start();
        }
    }

    /** Shuts a node down gracefully, or starts it if it is down. In a healthy cluster the others take over before it exits. */
    void leave()
    {
        final SimNode node = anyNode();
        if (node.isRunning())
        {
            node.leave();
        }
        else
        {
            node.start();
        }
    }

    void killAll()
    {
        world.nodes().stream().filter(SimNode::isRunning).forEach(world::kill);
        world.nodes().forEach(SimNode::start);
    }

    /** Pauses a node, possibly for longer than some timeouts. */
    void pause()
    {
        final SimNode node = anyRunningNode();
        if (null != node)
        {
            final long durationNs = random.nextLong(3 * SimNode.REPLICA_TIMEOUT_NS);
            world.inject(Fault.PROCESS_PAUSE, () -> node + " is paused for " + durationNs / 1_000_000 + " ms");
            node.pause(durationNs);
        }
    }

    /** Advances new appends to the early acknowledgement and then kills one or both nodes. One node may have fsynced first. */
    void killHolders()
    {
        world.round();
        append();
        world.nodes().forEach(SimNode::stepOwner);
        world.nodes().forEach(SimNode::stepJournal);
        world.nodes().forEach(SimNode::stepOwner);
        if (random.nextBoolean())
        {
            anyNode().stepJournal();
        }

        for (final SimNode node : world.nodes())
        {
            if (node.hasUnsyncedEntries() && random.nextBoolean())
            {
                world.kill(node);
            }
        }
    }

    void slowSync()
    {
        final SimNode node = anyRunningNode();
        if (null != node)
        {
            final long slowNs = random.nextLong(SimNode.REPLICA_TIMEOUT_NS);
            final boolean isHung = 1 == world.seed() % 4 && 0 == slowNs % 3; // Draws no random number, to keep other runs stable.
            final long durationNs = isHung ? 8 * SimNode.DISK_TIMEOUT_NS : slowNs;
            world.inject(Fault.SLOW_DISK, () -> node + " waits for its disk for " + durationNs / 1_000_000 + " ms");
            node.pauseJournal(durationNs);
        }
    }

    void fill()
    {
        final SimNode node = anyNode();
        final boolean isFull = random.nextInt(3) > 0;
        if (isFull)
        {
            world.becomeLossy();
            world.inject(Fault.FULL_DISK, () -> "the disk of " + node + " is full");
        }

        node.disk.journal().full(isFull);
    }

    void failSync()
    {
        final SimNode node = anyRunningNode();
        if (null != node)
        {
            world.becomeLossy();
            world.inject(Fault.FAILED_SYNC, () -> "the next fsync of " + node + " fails");
            node.disk.failNextSync();
        }
    }

    void jumpClock()
    {
        final SimNode node = anyNode();
        final long maxMs = 0 == world.seed() % 4 ? FAR_JUMP_MAX_MS : WALL_JUMP_MAX_MS;
        final long offsetMs = random.nextLong(-maxMs, maxMs);
        world.inject(Fault.CLOCK_JUMP, () -> "the wall clock of " + node + " is offset by " + offsetMs + " ms");
        node.jump(offsetMs);
    }

    /** Sets one clock or all of them, or corrects them. A node may follow the jump, as one of version 0.3 does. */
    void setClockFarOff()
    {
        final long hourMs = SimClockScript.HOUR_MS;
        final long offsetMs = random.any(List.of(0L, 0L, 0L, hourMs, -hourMs, SimClockScript.YEAR_MS));
        for (final SimNode node : random.oneIn(4) ? world.nodes() : List.of(anyNode()))
        {
            world.inject(Fault.CLOCK_JUMP, () -> "the wall clock of " + node + " is offset by " + offsetMs + " ms");
            node.followsEveryJump = random.nextBoolean();
            node.jump(offsetMs);
        }
    }

    void stopClock()
    {
        final SimNode node = anyNode();
        world.inject(Fault.STOPPED_CLOCK, () -> "the wall clock of " + node + " stops");
        node.stopWallClock();
    }

    void driftClock()
    {
        final SimNode node = anyNode();
        final int perMille = SimLeases.anyDrift(random);
        world.trace(() -> "the monotonic clock of " + node + " drifts by " + perMille + " per mille");
        node.driftClock(perMille);
    }

    void configureLeases()
    {
        final SimNode node = anyNode();
        final boolean isEnabled = !random.oneIn(4);
        world.trace(() -> node + " will start with leases " + (isEnabled ? "on" : "off"));
        world.leases().configure(node, isEnabled);
    }

    /** Cuts a node off for a moment, possibly restarts it, and promotes it at once. */
    void promoteSuddenly()
    {
        world.pass(2 * SimNode.HEARTBEAT_NS);
        final SimNode node = anyNode();
        isolate(node, true);
        world.inject(Fault.PARTITION, () -> node + " is cut off for a moment");
        if (node.isRunning() && random.oneIn(3))
        {
            world.kill(node);
            node.start();
        }

        final SimClient operator = world.addClient(node);
        world.round();
        if (operator.isReady())
        {
            world.markets().forEach((market) -> operator.command(Command.PROMOTE, market, node, false));
        }

        world.round();
        world.pass(random.nextLong(5 * SimNode.HEARTBEAT_NS));
        isolate(node, false);
    }

    private void isolate(final SimNode node, final boolean isCut)
    {
        for (final SimNode other : world.nodes())
        {
            if (other != node)
            {
                world.network().cut(node.nodeId, other.nodeId, isCut);
                world.network().cut(other.nodeId, node.nodeId, isCut);
            }
        }
    }

    void disturbClient()
    {
        final SimClient client = random.any(world.clients());
        if (null != client && client.isReady())
        {
            world.inject(Fault.CLIENT_DEATH, () -> client + " exits");
            if (random.nextBoolean())
            {
                client.die();
            }
            else
            {
                client.leave();
            }
        }
    }

    void replaceStandbyDisk()
    {
        final SimNode standby = world.node(SimWorld.BETA);
        if (!standby.isRunning() && world.node(SimWorld.ALPHA).isRunning())
        {
            standby.replaceDisk();
        }
    }

    /** Makes an application at one node store snapshots. */
    void storeSnapshots()
    {
        final SimNode node = anyRunningNode();
        final SimClient client = null == node ? null :
            random.any(world.clients().stream().filter((each) -> each.node == node && each.isReady()).toList());
        if (null == client)
        {
            world.addClient(anyNode());

            return;
        }

        world.ledger().markets().forEach((market) ->
        {
            final boolean isOwned = node.owns(market.definition.marketId());
            if (null != market.lastAcknowledged() && (isOwned || random.oneIn(10)))
            {
                storeSnapshot(client, market);
            }
        });
    }

    /** Stores a snapshot, usually at the newest txid, and sometimes at an old txid or one that does not exist yet. */
    private void storeSnapshot(final SimClient client, final SimMarket market)
    {
        final long last = market.lastAcknowledged().txid;
        if (random.oneIn(20))
        {
            client.store(market, last + 1_000, new byte[1 + random.nextInt(2_000)]);
        }
        else
        {
            final long txid = random.oneIn(5) ? 1 + random.nextLong(last) : last;
            client.store(market, txid, world.archive().stateAfter(market, txid));
        }
    }

    void retire()
    {
        final SimNode node = anyRunningNode();
        if (null != node)
        {
            node.snapshots().retire();
        }
    }

    /**
     * Destroys a disk whose data is fully replicated. An operator promotes another replica of each market that the node owned.
     */
    void loseDisk()
    {
        final SimNode lost = anyRunningNode();
        if (null != lost && disks.isSpare(lost))
        {
            final List<MarketDefinition> orphans =
                world.markets().stream().filter((market) -> lost.owns(market.marketId())).toList();
            final List<SimNode> successors = orphans.stream().map((market) -> disks.otherHolder(market, lost)).toList();
            world.kill(lost);
            lost.replaceDisk();
            for (int i = 0; i < successors.size(); i++)
            {
                final SimClient operator = world.addClient(successors.get(i));
                world.pass(SimNode.HEARTBEAT_NS);
                if (operator.isReady())
                {
                    operator.command(Command.PROMOTE, orphans.get(i), successors.get(i), true);
                }
            }
        }
    }

    /** Sends an operator command to a running node. */
    void command()
    {
        final SimNode node = anyNode();
        final List<SimClient> clients = new ArrayList<>(world.clients());
        clients.removeIf((client) -> client.node != node || !client.isReady());
        if (clients.isEmpty())
        {
            world.addClient(node);

            return;
        }

        final MarketDefinition market = random.any(world.markets());
        final SimNode other = random.any(world.nodes().stream().filter((each) -> each != node).toList());
        final Command command = anyCommand();
        random.any(clients).command(command, market, other, false);
    }

    private Command anyCommand()
    {
        final int any = random.nextInt(6);

        return world.mix().nodeCount > 2 && any < 2 ? Command.ASSIGN : any < 4 ? Command.PROMOTE : Command.HANDOVER;
    }

    /** Heals all faults: restarts nodes that are dead or had an fsync fail, and ends stale sources. */
    void stop()
    {
        random.seed(world.seed());
        world.endFaults();
        repair();
    }

    /** Heals the present faults, and gives the markets some time to become live. */
    void recover()
    {
        repair();
        timeout();
    }

    /** Heals the present faults of nodes and the network. */
    void repair()
    {
        for (final SimNode node : world.nodes())
        {
            node.wake();
            node.disk.journal().full(false);
            if (node.isRunning() && (node.disk.isFailing() || node.isLeaving()))
            {
                world.kill(node);
            }
        }

        network.stop();
        world.traders().forEach(SimTrader::wake);
        world.nodes().stream().filter((node) -> !node.isRunning()).forEach(SimNode::start);
    }
}
