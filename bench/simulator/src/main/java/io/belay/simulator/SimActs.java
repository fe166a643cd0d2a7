package io.belay.simulator;

import java.util.ArrayList;
import java.util.List;

import io.belay.replication.MarketDefinition;
import io.belay.sbe.client.Command;

/**
 * Does the acts of a schedule to a simulated world, and ends all faults when it is over.
 */
final class SimActs
{
    private static final long WALL_JUMP_MAX_MS = 20_000;
    private static final long FAR_JUMP_MAX_MS = 600_000;
    private static final long SLEEP_MAX_NS = 1_800_000_000_000L;
    private static final int TRADERS_MAX = 3;
    private static final long UNKNOWN_MARKET = 4711;

    private final SimWorld world;
    private final Dice dice;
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
        dice = world.dice();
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

    /** Null in worlds without a cold tier. */
    SimCold cold()
    {
        return cold;
    }

    /** Null in worlds of nodes. */
    SimPulls pulls()
    {
        return pulls;
    }

    /** Null in worlds of nodes. */
    SimFiles files()
    {
        return files;
    }

    /** Null in worlds of nodes. */
    SimLeaders leaders()
    {
        return leaders;
    }

    void run(final Schedule.Step step)
    {
        dice.seed(step.seed());
        step.act().run.accept(this);
        if (world.mix().hasNodes())
        {
            disks.look();
        }
    }

    SimStore store()
    {
        return world.store();
    }

    SimCoordinators group()
    {
        return world.group();
    }

    SimNetworkFaults network()
    {
        return network;
    }

    SimDiskFaults disks()
    {
        return disks;
    }

    void cutOffFromGroup()
    {
        world.group().cutOrJoin(anyNode());
    }

    private SimNode anyNode()
    {
        return dice.any(world.nodes());
    }

    private SimNode anyRunningNode()
    {
        return dice.any(world.nodes().stream().filter(SimNode::isRunning).toList());
    }

    void work()
    {
        final SimNode node = anyNode();
        world.advance(10_000);
        for (int i = dice.nextInt(3); i >= 0; i--)
        {
            if (world.mix().storesSnapshots() && dice.oneIn(3))
            {
                node.stepSnapshots();
            }
            else if (dice.nextBoolean())
            {
                node.stepOwner();
            }
            else
            {
                node.stepJournal();
            }
        }
    }

    void moment()
    {
        world.advance(dice.nextLong(5_000_000));
    }

    void beats()
    {
        world.pass(dice.nextLong(SimNode.HEARTBEAT_NS * 3));
    }

    void round()
    {
        world.round();
    }

    void timeout()
    {
        world.pass(dice.nextLong(2 * SimNode.REPLICA_TIMEOUT_NS));
    }

    /** All machines sleep for many minutes, and wake for a moment in between; who is dead meanwhile stays so. */
    void sleep()
    {
        for (int i = dice.nextInt(4); i >= 0; i--)
        {
            world.advance(dice.nextLong(SLEEP_MAX_NS));
            world.pass(dice.nextLong(SimNode.HEARTBEAT_NS * 3));
        }
    }

    void append()
    {
        final SimNode node = anyNode();
        final List<SimClient> clients = new ArrayList<>(world.clients());
        clients.removeIf((client) -> client.node != node || (client.isGone() && dice.nextInt(4) > 0));
        if (clients.size() < 2)
        {
            world.addClient(node, dice.nextBoolean() ? 0 : 1 + world.clients().size());
        }

        final SimClient client = dice.any(clients);
        if (null != client)
        {
            for (int i = dice.nextInt(6); i >= 0; i--)
            {
                final long marketId = dice.oneIn(60) ? UNKNOWN_MARKET : nextMarket().marketId();
                if (null == store() || store().bears(marketId))
                {
                    client.append(marketId);
                }
            }
        }
    }

    /** Appends form batches only if they go to the same market. */
    private MarketDefinition nextMarket()
    {
        if (Mix.BATCHES != world.mix() || null == lastMarket || dice.oneIn(6))
        {
            lastMarket = dice.any(world.markets());
        }

        return lastMarket;
    }

    /** Takes bursts of appends as far as the WAL streams. */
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
        node.disk.journal().fullAfter(1 + dice.nextInt(3));
        node.stepJournal();
        world.pass(dice.nextLong(2 * SimNode.HEARTBEAT_NS));
        node.disk.journal().full(false);
    }

    void overlapBatch()
    {
        sendBatches();
        network.overlapBatches();
    }

    /** A node dies while the other one may hold only the first frames of a batch, and stays down until the other takes over. */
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
        if (traders.size() < TRADERS_MAX && node.isRunning() && (traders.isEmpty() || dice.oneIn(20)))
        {
            world.addTrader(node);
        }

        final SimTrader trader = dice.any(traders);
        if (null != trader)
        {
            for (int i = dice.nextInt(6); i >= 0; i--)
            {
                trader.append(nextMarket());
            }
        }
    }

    /** A trading process stands still, or ends. */
    void disturbTrader()
    {
        final SimTrader trader = dice.any(world.traders());
        if (null != trader && dice.oneIn(4))
        {
            final SimNode node = anyNode();
            if (node.isRunning() && dice.nextBoolean())
            {
                world.inject(Fault.CLIENT_DEATH, () -> trader + " is killed, and comes again at " + node);
                world.succeed(trader, node);
            }
            else
            {
                world.inject(Fault.CLIENT_DEATH, () -> trader + " ends");
                world.end(trader);
            }
        }
        else if (null != trader)
        {
            final long durationNs = dice.nextLong(3 * SimNode.REPLICA_TIMEOUT_NS);
            world.inject(Fault.PROCESS_PAUSE, () -> trader + " stands still for " + durationNs / 1_000_000 + " ms");
            trader.pause(durationNs);
        }
    }

    /** A client in doubt sends its appends again, by a later life when it is taken to have ended; or one sends nonsense. */
    void appendAgain()
    {
        final SimClient client = dice.any(world.clients().stream().filter(SimClient::isInDoubt).toList());
        if (null == client)
        {
            forge();
        }
        else if (client.isReady() && dice.nextInt(4) > 0)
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
        final SimClient client = dice.any(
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

    /** A node is told to stop; the others go on without it before it has ended, if all is well. */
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

    /** A process stands still for longer than some timeouts, and then goes on as if nothing had happened. */
    void pause()
    {
        final SimNode node = anyRunningNode();
        if (null != node)
        {
            final long durationNs = dice.nextLong(3 * SimNode.REPLICA_TIMEOUT_NS);
            world.inject(Fault.PROCESS_PAUSE, () -> node + " stands still for " + durationNs / 1_000_000 + " ms");
            node.pause(durationNs);
        }
    }

    /** New appends come as far as the early word, and then one node dies, or both; one of them may have synced before. */
    void killHolders()
    {
        world.round();
        append();
        world.nodes().forEach(SimNode::stepOwner);
        world.nodes().forEach(SimNode::stepJournal);
        world.nodes().forEach(SimNode::stepOwner);
        if (dice.nextBoolean())
        {
            anyNode().stepJournal();
        }

        for (final SimNode node : world.nodes())
        {
            if (node.isHolding() && dice.nextBoolean())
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
            final long slowNs = dice.nextLong(SimNode.REPLICA_TIMEOUT_NS);
            final boolean isHung = 1 == world.seed() % 4 && 0 == slowNs % 3; // So that the other worlds stay what they were.
            final long durationNs = isHung ? 8 * SimNode.DISK_TIMEOUT_NS : slowNs;
            world.inject(Fault.SLOW_DISK, () -> node + " waits for its disk for " + durationNs / 1_000_000 + " ms");
            node.pauseJournal(durationNs);
        }
    }

    void fill()
    {
        final SimNode node = anyNode();
        final boolean isFull = dice.nextInt(3) > 0;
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
            world.inject(Fault.FAILED_SYNC, () -> "the next sync of " + node + " fails");
            node.disk.failNextSync();
        }
    }

    void jumpClock()
    {
        final SimNode node = anyNode();
        final long maxMs = 0 == world.seed() % 4 ? FAR_JUMP_MAX_MS : WALL_JUMP_MAX_MS;
        final long offsetMs = dice.nextLong(-maxMs, maxMs);
        world.inject(Fault.CLOCK_JUMP, () -> "the wall clock of " + node + " is set " + offsetMs + " ms off");
        node.jump(offsetMs);
    }

    void stopClock()
    {
        final SimNode node = anyNode();
        world.inject(Fault.STOPPED_CLOCK, () -> "the wall clock of " + node + " stops");
        node.stopWallClock();
    }

    void disturbClient()
    {
        final SimClient client = dice.any(world.clients());
        if (null != client && client.isReady())
        {
            world.inject(Fault.CLIENT_DEATH, () -> client + " ends");
            if (dice.nextBoolean())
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

    /** The applications at a node hand over what they know. */
    void storeSnapshots()
    {
        final SimNode node = anyRunningNode();
        final SimClient client = null == node ? null :
            dice.any(world.clients().stream().filter((each) -> each.node == node && each.isReady()).toList());
        if (null == client)
        {
            world.addClient(anyNode());

            return;
        }

        world.ledger().markets().forEach((market) ->
        {
            final boolean isOwned = node.owns(market.definition.marketId());
            if (null != market.lastPromised() && (isOwned || dice.oneIn(10)))
            {
                storeSnapshot(client, market);
            }
        });
    }

    /** Mostly of the newest txid, at times of an old one, or of one that is not there yet. */
    private void storeSnapshot(final SimClient client, final SimMarket market)
    {
        final long last = market.lastPromised().txid;
        if (dice.oneIn(20))
        {
            client.store(market, last + 1_000, new byte[1 + dice.nextInt(2_000)]);
        }
        else
        {
            final long txid = dice.oneIn(5) ? 1 + dice.nextLong(last) : last;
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

    /** A disk is lost while others hold all that it held; an operator promotes one of them where it was the owner. */
    void loseDisk()
    {
        final SimNode lost = anyRunningNode();
        if (null != lost && disks.isSpare(lost))
        {
            final List<MarketDefinition> orphans =
                world.markets().stream().filter((market) -> lost.owns(market.marketId())).toList();
            final List<SimNode> heirs = orphans.stream().map((market) -> disks.otherHolder(market, lost)).toList();
            world.kill(lost);
            lost.replaceDisk();
            for (int i = 0; i < heirs.size(); i++)
            {
                final SimClient operator = world.addClient(heirs.get(i));
                world.pass(SimNode.HEARTBEAT_NS);
                if (operator.isReady())
                {
                    operator.command(Command.PROMOTE, orphans.get(i), heirs.get(i), true);
                }
            }
        }
    }

    /** An operator at a node that lives. */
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

        final MarketDefinition market = dice.any(world.markets());
        final SimNode other = dice.any(world.nodes().stream().filter((each) -> each != node).toList());
        final Command command = anyCommand();
        dice.any(clients).command(command, market, other, false);
    }

    private Command anyCommand()
    {
        final int any = dice.nextInt(6);

        return world.mix().nodeCount > 2 && any < 2 ? Command.ASSIGN : any < 4 ? Command.PROMOTE : Command.HANDOVER;
    }

    /** All faults end. A node whose force failed, or that is dead, starts again; old sources end. */
    void stop()
    {
        dice.seed(world.seed());
        world.calmDown();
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
