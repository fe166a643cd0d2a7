package io.belay.simulator;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

import io.belay.replication.MarketDefinition;
import io.belay.replication.OwnerView;
import io.belay.replication.log.OwnerState;
import io.belay.sbe.client.Command;
import io.belay.sbe.client.OutcomeKind;

/**
 * The steps of each {@link Scenario}, applied to the first market of a world.
 */
final class SimScript
{
    private static final int ROUNDS_MAX = 100_000;
    private static final int FIRST_COUNT = 40;

    private final SimWorld world;
    private final SimNode alpha;
    private final SimNode beta;
    private final MarketDefinition market;
    private final long marketId;

    /** The steps of a scenario. Some use real files. */
    interface Steps
    {
        void accept(SimScript script) throws IOException;
    }

    SimScript(final SimWorld world)
    {
        this.world = world;
        alpha = world.node(SimWorld.ALPHA);
        beta = world.node(SimWorld.BETA);
        market = world.markets().get(0);
        marketId = market.marketId();
    }

    /** Runs the steps once the market is live and has some frames. */
    void play(final Steps steps)
    {
        world.becomeLossy();
        world.nodes().forEach(SimNode::start);
        if (null != world.store())
        {
            world.store().startForScenario();
        }
        if (null != world.shardedStore())
        {
            world.shardedStore().startForScenario();
            run(steps);
            world.shardedStore().heal();
            return;
        }

        settle();
        append(alpha, 8);
        run(steps);
        settle();
    }

    private void run(final Steps steps)
    {
        try
        {
            steps.accept(this);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** Returns the steps of the scenarios about read leases. */
    SimLeaseScript leases()
    {
        return new SimLeaseScript(world);
    }

    /** Returns the steps of the scenarios about followers. */
    SimFollowerScript followers()
    {
        return new SimFollowerScript(world);
    }

    /** Returns the steps of the scenarios about the market list. */
    SimMarketScript markets()
    {
        return new SimMarketScript(world);
    }

    /** Returns the steps of the scenarios about the readers and the backup of changing markets. */
    SimMarketUseScript marketUse()
    {
        return new SimMarketUseScript(world);
    }

    /** Returns the steps of the scenarios about configuration files. */
    SimSettingsScript settings()
    {
        return new SimSettingsScript(world);
    }

    /** Returns the steps of the scenarios about the site commands. */
    SimSiteScript sites()
    {
        return new SimSiteScript(world);
    }

    /** Returns the steps of the scenarios about damaged entries. */
    SimDamageScript damage()
    {
        return new SimDamageScript(world);
    }

    /** Repairs a file of the production journal, which the simulated nodes do not use. */
    void repairFile()
    {
        SimFileRepair.play(world.random());
    }

    /** Reuses files of the production journal. */
    void reuseFiles()
    {
        SimFileReuse.play(world.random());
    }

    /** Returns the steps of the scenarios about the key-value store. */
    SimStoreScript store()
    {
        return new SimStoreScript(world);
    }

    /** Splits the store, and returns the steps of the scenarios about shards. */
    SimShardScript shards()
    {
        return new SimShardScript(world);
    }

    SimShardClockScript shardClocks()
    {
        return new SimShardClockScript(world);
    }

    SimClockScript clocks()
    {
        return new SimClockScript(world, this);
    }

    SimFencingScript fencing()
    {
        return new SimFencingScript(world, this);
    }

    SimFairnessScript fairness()
    {
        return new SimFairnessScript(world);
    }

    /** Returns the steps of the scenarios about trimmed epochs. */
    SimTrimScript trimming()
    {
        return new SimTrimScript(world, this);
    }

    void dieUnattended()
    {
        world.kill(alpha);
        world.pass(2 * SimWorld.FAILOVER_NS);
        Property.ALIVE.check(isLive(beta), () -> "the standby did not take over from the dead owner");
        append(beta, 3);
        endSources();
        alpha.start();
    }

    void dieInTurn()
    {
        endInTurn((node) ->
        {
            world.kill(node);
            world.pass(6 * SimWorld.FAILOVER_NS);
        });
    }

    void leaveInTurn()
    {
        endInTurn((node) ->
        {
            final long startNs = world.nowNs();
            node.leave();
            world.roundsUntil(ROUNDS_MAX, () -> !node.isRunning());
            Property.ALIVE.check(
                world.nowNs() - startNs < SimNode.LEAVE_NS, () -> node + " timed out waiting for its peer during a graceful " +
                    "shutdown");
        });
    }

    /** Terminates the owner and the standby in turn, and checks each time that the remaining node runs at W=1. */
    private void endInTurn(final Consumer<SimNode> end)
    {
        world.endFaults();
        for (int i = 0; i < 6; i++)
        {
            final boolean isAlphaLeft = view(alpha).isOwner() == (0 != i % 3);
            final SimNode left = isAlphaLeft ? alpha : beta;
            final SimNode ended = isAlphaLeft ? beta : alpha;
            end.accept(ended);
            Property.ALIVE.check(isLive(left), () -> left + " does not continue at W=1");
            append(left, 3);
            endSources();
            ended.start();
            settle();
            append(left, 3);
        }
    }

    /**
     * Kills the returning node while both nodes start the epoch with W=2, one round later each time, until that epoch is
     * established.
     */
    void dieWhileItComesBack()
    {
        world.endFaults();
        final boolean isAlphas = view(alpha).isOwner();
        final SimNode dying = isAlphas ? alpha : beta;
        final SimNode left = isAlphas ? beta : alpha;
        int rounds = 0;
        do
        {
            world.kill(dying);
            world.pass(6 * SimWorld.FAILOVER_NS);
            final int last = rounds;
            Property.ALIVE.check(isLive(left), () ->
                left + " does not continue at W=1 after round " + last + ": " + view(left).problem());
            append(left, 1);
            endSources();
            dying.start();
            world.roundsUntil(ROUNDS_MAX, () -> OwnerState.ESTABLISHING == view(left).state());
            runRounds(rounds);
            rounds++;
        }
        while (!isLive(left) || 2 != view(left).w());
    }

    void dieOneAfterTheOther()
    {
        world.endFaults();
        final SimNode gamma = world.node(SimWorld.GAMMA);
        world.kill(beta);
        world.pass(2 * SimWorld.REPLACE_NS);
        Property.ALIVE.check(2 == view(alpha).w() && isLive(alpha),
            () -> "the dead standby was not replaced");
        append(alpha, 3);
        world.kill(alpha);
        beta.start(); // It does not know that it has been replaced.
        world.pass(2 * SimWorld.REPLACE_NS);
        Property.ALIVE.check(view(gamma).isOwner() && isLive(gamma),
            () -> "the third node did not take over");
        append(gamma, 3);
        endSources();
        alpha.start();
    }

    void promoteBesideASurvivor()
    {
        world.kill(alpha);
        promote(beta, false);
        append(beta, 3);
        world.kill(beta);
        endSources();
        alpha.start();
        promote(alpha, true);
        endSources();
        beta.start();
    }

    void promoteHalfFilled()
    {
        replaceHalfFilled();
        loseMessagesInFlight();
        world.kill(alpha);
        endSources();
        promote(beta, false);
        append(beta, 3);
        alpha.start();
    }

    void loseBeforeItWasFilled()
    {
        replaceHalfFilled();
        comeBackEmpty(alpha);
        settle();
        append(alpha, 3);
        append(beta, 3);
    }

    /** Restarts the standby with an empty disk, and lets it receive only the first of many entries. */
    private void replaceHalfFilled()
    {
        for (int i = 0; i < 40; i++)
        {
            append(alpha, SimNode.CLIENT_WINDOW);
        }

        comeBackEmpty(beta);
        final SimMarket made = world.ledger().market(marketId);
        for (int i = 0; i < ROUNDS_MAX && world.durable(SimWorld.BETA).lastPosition(made) < FIRST_COUNT / 2; i++)
        {
            world.advance(10_000);
            beta.stepOwner();
            beta.stepJournal();
            alpha.stepJournal();
            alpha.stepOwner();
            world.network().walLanes().forEach((lane) -> SimBatches.unpackBundles(lane.messages));
            world.network().lanesBetween(SimWorld.ALPHA, SimWorld.BETA).forEach(
                (lane) -> lane.loseTail(lane.messages.size() - FIRST_COUNT));
            world.check();
        }
    }

    /** Kills the owner, promotes its standby, and restarts the old owner. */
    private void promoteMeanwhile()
    {
        world.kill(alpha);
        promote(beta, false);
        endSources();
        alpha.start();
    }

    void catchUpBeforeTheOwner()
    {
        promoteMeanwhile();
        final SimClient client = world.addClient(beta);
        for (int i = 0; i < 200; i++)
        {
            world.advance(5_000_000);
            if (client.isReady())
            {
                client.append(marketId);
            }

            beta.stepOwner();
            alpha.stepOwner();
            alpha.stepJournal();
            beta.stepOwner();
            alpha.stepJournal();
            beta.stepOwner();
            world.check();
            beta.stepJournal();
        }
    }

    void handToAnEmptyDisk()
    {
        final SimClient operator = addReadyClient(alpha);
        operator.command(Command.HANDOVER, market, beta, false);
        world.roundsUntil(ROUNDS_MAX, () -> OwnerState.PASSING == view(alpha).state());
        comeBackEmpty(beta);
    }

    void copyDisk()
    {
        world.kill(beta);
        beta.copyDisk(alpha);
        endSources();
        beta.start();
    }

    void handOverInFlight()
    {
        final SimClient client = addBusyClient(0);
        final List<SimAppend> appends = new ArrayList<>();
        client.command(Command.HANDOVER, market, beta, false);
        setPaused(world.network().acksTo(SimWorld.ALPHA), true);
        // Some appends arrive while clients are being notified, and some after admission has stopped.
        for (int i = 0; i < 20; i++)
        {
            appends.add(client.append(marketId));
            world.pass(SimNode.HEARTBEAT_NS / 10);
        }

        setPaused(world.network().acksTo(SimWorld.ALPHA), false);
        settle();
        appends.forEach((append) -> Property.ALIVE.check(append.isAnswered() && !append.isOpen(), append::toString));
        Property.ALIVE.check(appends.get(0).isDurable(), appends.get(0)::toString);
    }

    void assignWhileOpening()
    {
        world.kill(alpha);
        promote(beta, false);
        append(beta, 3);
        world.kill(beta);
        endSources();
        alpha.start();
        alpha.pauseJournal(2 * SimNode.HEARTBEAT_NS);
        addReadyClient(alpha).command(Command.ASSIGN, market, world.node(SimWorld.GAMMA), false);
        settle();
        append(alpha, 3);
        beta.start();
    }

    void assignBehindItsBack()
    {
        final SimNode gamma = world.node(SimWorld.GAMMA);
        final SimClient operator = addReadyClient(alpha);
        world.kill(beta);
        operator.command(Command.ASSIGN, market, gamma, false);
        settle();
        append(alpha, 3);
        world.kill(alpha);
        world.kill(gamma);
        endSources();
        beta.start();
        promote(beta, false);
        append(beta, 3);
        alpha.start();
        gamma.start();
    }

    void emptyBothBesideAHolder()
    {
        final SimNode gamma = world.node(SimWorld.GAMMA);
        world.kill(alpha);
        alpha.replaceDisk();
        promote(beta, false);
        append(beta, 3);
        world.kill(beta);
        beta.replaceDisk();
        endSources();
        promote(gamma, false);
        append(gamma, 3);
        world.network().cut(SimWorld.GAMMA, SimWorld.BETA, true); // Otherwise gamma may resynchronise beta before it is asked.
        alpha.start();
        beta.start();
        settle();
        append(alpha, 3);
        world.network().heal();
        append(gamma, 3);
    }

    void emptyWhereItWasPromoted()
    {
        world.kill(alpha);
        promote(beta, false);
        append(beta, 3);
        comeBackEmpty(beta);
        settle();
        Property.S5.check(!isLive(beta), () -> "the market is live without a check of the node that may have more entries");
        alpha.start();
        settle();
        Property.ALIVE.check(isLive(beta), () -> view(beta).problem());
        append(beta, 3);
    }

    void countAnEmptiedDisk()
    {
        final SimClient client = addBusyClient(0);
        alpha.pauseJournal(5 * SimNode.HEARTBEAT_NS);
        client.append(marketId);
        world.pass(SimNode.HEARTBEAT_NS);
        comeBackEmpty(beta);
    }

    void countALateAck()
    {
        final SimClient client = addBusyClient(0);
        setPaused(world.network().acksTo(SimWorld.ALPHA), true);
        client.append(marketId);
        runRounds(4);
        alpha.disk.journal().full(true); // Makes the owner start a new epoch where the standby has an entry of the old one.
        client.append(marketId);
        runRounds(4);
        final List<byte[]> late = new ArrayList<>();
        world.network().acksTo(SimWorld.ALPHA).lanes().forEach((lane) -> late.addAll(lane.messages));
        world.kill(beta);
        beta.loseTail();
        endSources();
        alpha.disk.journal().full(false);
        beta.start();
        for (int i = 0; i < ROUNDS_MAX && !isFollowing(beta, alpha); i++)
        {
            world.advance(SimNode.HEARTBEAT_NS / 4);
            alpha.stepJournal();
            alpha.stepOwner();
            beta.stepJournal();
        }

        for (int i = 0; i < 20; i++)
        {
            alpha.stepJournal();
            alpha.stepOwner(); // The owner has matched the standby and started its epoch; the standby does not know yet.
        }

        world.network().acksTo(SimWorld.ALPHA).lanes().forEach((lane) -> late.forEach(lane.messages::addLast));
        alpha.stepOwner();
        world.check();
    }

    void commitElsewhere()
    {
        leaveUncommitted(0);
        promote(beta, false);
        append(beta, 3);
        alpha.start();
        for (int i = 0; i < ROUNDS_MAX && !isFollowing(alpha, beta); i++)
        {
            beta.stepOwner();
            beta.stepJournal();
            world.advance(10_000);
            alpha.stepOwner();
            alpha.stepJournal();
        }

        world.network().cut(SimWorld.ALPHA, SimWorld.BETA, true); // Alpha's response is lost, so it is never matched.
        for (int i = 0; i < 8; i++)
        {
            world.pass(SimNode.HEARTBEAT_NS / 2);
            world.check();
        }

        world.network().heal();
    }

    void runDegradedWithoutPermit()
    {
        promoteMeanwhile();
        world.roundsUntil(ROUNDS_MAX, () -> OwnerState.ESTABLISHING == view(beta).state() && 2 == view(beta).w());
        for (int i = 0; i < ROUNDS_MAX && !isLive(beta); i++)
        {
            world.advance(10_000);
            alpha.stepJournal();
            beta.stepJournal();
            beta.stepOwner(); // Runs last, so that its journal does not learn that the epoch is established.
        }

        beta.disk.journal().full(true);
        world.pass(SimNode.HEARTBEAT_NS);
        world.kill(beta);
        promote(alpha, false);
        append(alpha, 3);
        world.network().cut(SimWorld.ALPHA, SimWorld.BETA, true);
        world.network().cut(SimWorld.BETA, SimWorld.ALPHA, true);
        beta.start();
        settle();
        append(beta, 3);
        world.network().heal();
    }

    private boolean isFollowing(final SimNode node, final SimNode owner)
    {
        final SimWire.Opened session = node.followed.get(marketId);

        return null != session && owner.nodeId == session.ownerNodeId();
    }

    /** Kills the owner while its journal has appends that no other node has received. */
    SimClient leaveUncommitted(final long clientId)
    {
        return leaveUncommitted(addBusyClient(clientId));
    }

    SimClient leaveUncommitted(final SimClient client)
    {
        world.network().cut(SimWorld.ALPHA, SimWorld.BETA, true);
        client.append(marketId);
        client.append(marketId);
        world.pass(SimNode.HEARTBEAT_NS);
        loseMessagesInFlight();
        world.kill(alpha);
        endSources();

        return client;
    }

    private void loseMessagesInFlight()
    {
        world.network().lanesBetween(SimWorld.ALPHA, SimWorld.BETA).forEach((lane) -> lane.loseTail(Integer.MAX_VALUE));
    }

    void repeatTooEarly()
    {
        final SimClient client = addBusyClient(1);
        world.network().cut(SimWorld.ALPHA, SimWorld.BETA, true);
        client.append(marketId);
        world.round();
        world.round();
        repeat(client, alpha);
        world.network().heal();
    }

    void repeatAfterItsDeath()
    {
        final SimClient client = leaveUncommitted(1);
        promote(beta, false);
        append(beta, 3);
        alpha.start();
        settle();
        final SimClient operator = addReadyClient(beta);
        operator.command(Command.HANDOVER, market, alpha, false);
        settle();
        repeat(client, alpha);
    }

    void repeatBehindALaterOne()
    {
        final SimClient former = leaveUncommitted(1);
        promote(beta, false);
        final SimClient client = world.addClient(beta, former.clientId);
        client.succeed(former);
        world.pass(SimNode.HEARTBEAT_NS);
        client.append(marketId);
        settle();
        client.repeatOpenAppends();
        settle();
        Property.ALIVE.check(!client.isInDoubt(), () -> client + " still has appends with unknown outcomes");
    }

    void takeTheSequenceOfAnother()
    {
        world.addTrader(alpha);
        final SimTrader former = world.traders().get(0);
        appendDurably(former);
        final SimTrader trader = world.join(former, alpha);
        final SimTrader.Sent inDoubt = trader.append(market);
        world.kill(alpha);
        trader.pause(Long.MAX_VALUE - world.nowNs());
        alpha.start();
        former.noticeDeaths();
        appendDurably(former);
        trader.wake();
        trader.noticeDeaths();
        settle();
        Property.S9.checkEqual(io.belay.client.OutcomeKind.UNKNOWN, inDoubt.outcome(), () -> "outcome of " + inDoubt);
    }

    private void appendDurably(final SimTrader trader)
    {
        final SimTrader.Sent[] sent = {null};
        world.roundsUntil(ROUNDS_MAX, () ->
        {
            sent[0] = null == sent[0] ? trader.append(market) : sent[0];

            return null != sent[0] && null != sent[0].outcome();
        });
        Property.ALIVE.checkEqual(io.belay.client.OutcomeKind.DURABLE, sent[0].outcome(), () -> "outcome of " + sent[0]);
    }

    void refuseAndCommit()
    {
        final SimClient former = addBusyClient(1);
        world.network().cut(SimWorld.BETA, SimWorld.ALPHA, true);
        final SimAppend append = former.append(marketId);
        world.pass(SimNode.HEARTBEAT_NS);
        final SimClient client = repeat(former, beta);
        Property.S9.checkEqual(OutcomeKind.REFUSED, append.outcome, () -> "outcome at the standby");
        world.kill(alpha);
        promote(beta, false);
        client.repeat(append);
        settle();
        Property.S9.checkEqual(OutcomeKind.DURABLE, append.outcome, () -> "outcome at the new owner");
        world.network().heal();
    }

    /** Starts a new incarnation of a client, which retries the appends with unknown outcomes. */
    private SimClient repeat(final SimClient former, final SimNode node)
    {
        if (!former.isGone())
        {
            former.die();
        }

        final SimClient client = world.addClient(node, former.clientId);
        client.succeed(former);
        world.round();
        world.round();
        client.repeatOpenAppends();
        world.round();
        world.round();
        world.check();

        return client;
    }

    /**
     * Adds a client at the first node and makes one append, so that the clock ceiling is in place and the next append is numbered
     * immediately.
     */
    private SimClient addBusyClient(final long clientId)
    {
        final SimClient client = world.addClient(alpha, clientId);
        world.pass(SimNode.HEARTBEAT_NS);
        client.append(marketId);
        world.pass(SimNode.HEARTBEAT_NS);

        return client;
    }

    private static void setPaused(final SimChannel channel, final boolean isPaused)
    {
        channel.lanes().forEach((lane) -> lane.isPaused = isPaused);
    }

    OwnerView view(final SimNode node)
    {
        return node.owned.get(marketId);
    }

    boolean isLive(final SimNode node)
    {
        return OwnerState.LIVE == view(node).state();
    }

    SimClient addReadyClient(final SimNode node)
    {
        final SimClient client = world.addClient(node);
        world.pass(SimNode.HEARTBEAT_NS);

        return client;
    }

    private void comeBackEmpty(final SimNode node)
    {
        world.kill(node);
        node.replaceDisk();
        endSources();
        node.start();
    }

    void promote(final SimNode node, final boolean isForced)
    {
        final SimClient operator = addReadyClient(node);
        operator.command(Command.PROMOTE, market, node, isForced);
        settle();
    }

    void append(final SimNode node, final int count)
    {
        final SimClient client = addReadyClient(node);
        for (int i = 0; i < count; i++)
        {
            client.append(marketId);
        }

        settle();
    }

    /** Heals the network and ends the sources of dead processes. */
    void endSources()
    {
        new SimNetworkFaults(world).stop();
    }

    private void runRounds(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            world.round();
        }
    }

    void settle()
    {
        world.passChecked(60 * SimNode.HEARTBEAT_NS);
    }
}
