package io.belay.simulator;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import io.belay.replication.MarketDefinition;
import io.belay.replication.log.OwnerState;
import io.belay.replication.OwnerView;
import io.belay.sbe.client.Command;
import io.belay.sbe.client.OutcomeKind;

/**
 * Counterexamples of the rules of replication that random worlds hardly meet, step by step. Each holds every property
 * as long as its rule is kept.
 */
enum Scenario
{
    /** R1: an owner that was alone has given that right to its standby, and no longer knows it when it starts again. */
    ALONE_WITHOUT_THE_RIGHT(Scenario::goAloneWithoutTheRight),
    /** R1: the owner dies, and no operator is there. */
    OWNER_DIES_UNATTENDED(Mix.HEIRS, Scenario::dieUnattended),
    /** R20: the owner is told to stop, later the standby, and so on; whoever is left goes on before the other one has ended. */
    TOLD_TO_STOP_IN_TURN(Mix.RESTARTS, Scenario::leaveInTurn),
    /** R1: the owner dies, later the standby, and so on; whichever is left goes on alone. */
    EITHER_DIES_UNATTENDED(Mix.ARBITER, Scenario::dieInTurn),
    /** R1: a node comes back to one that is alone, and dies before they have begun an epoch with two disks. */
    DIES_WHILE_IT_COMES_BACK(Mix.ARBITER, Scenario::dieWhileItComesBack),
    /** R1: the standby dies for good, a third node takes its place, and then the owner dies, too. */
    ALL_BUT_ONE_DIE_UNATTENDED(Mix.SPARES, Scenario::dieOneAfterTheOther),
    /** R5: the standby's disk was replaced and is half filled again when the owner dies; the standby is promoted. */
    PROMOTED_HALF_FILLED(Scenario::promoteHalfFilled),
    /** R5: the standby is still being filled again when the owner's disk is lost. */
    LOST_BEFORE_IT_WAS_FILLED(Mix.THREE_NODES, Scenario::loseBeforeItWasFilled),
    /** R5: two disks are lost one after the other; both nodes come back at once, and the third one holds the market. */
    BOTH_EMPTIED_BESIDE_A_HOLDER(Mix.THREE_NODES, Scenario::emptyBothBesideAHolder),
    /** R5: the disk of a node is replaced that owns a market only since it was promoted. */
    EMPTIED_WHERE_IT_WAS_PROMOTED(Mix.THREE_NODES, Scenario::emptyWhereItWasPromoted),
    /** R5: a market is passed on, and the disk of the node that takes it is replaced before it does. */
    HANDED_TO_AN_EMPTY_DISK(Scenario::handToAnEmptyDisk),
    /** R6: a standby goes on alone; the old owner, which knows nothing of it, is promoted by force; both live again. */
    PROMOTED_BESIDE_A_SURVIVOR(Scenario::promoteBesideASurvivor),
    /** R9: the standby acknowledges before the owner's own disk does, and comes back with an empty one. */
    EMPTIED_AFTER_ITS_ACK(Scenario::countAnEmptiedDisk),
    /** R9: the standby's disk loses what it has acknowledged; that ack arrives in the owner's next epoch. */
    SHORTENED_AFTER_ITS_ACK(Scenario::countALateAck),
    /** R9: the standby's disk is a copy of the owner's. */
    COPIED_DISK(Scenario::copyDisk),
    /** R11: of a market that is alone the other disk is brought up, and has an entry before the owner's own disk does. */
    CAUGHT_UP_BEFORE_THE_OWNER(Scenario::catchUpBeforeTheOwner),
    /** R12: the old owner holds a frame that was never committed, and hears that another one under its txid was. */
    COMMITTED_ELSEWHERE(Scenario::commitElsewhere),
    /** R15: a client ends, comes again and repeats an append that is on one disk so far. */
    REPEATED_TOO_EARLY(Scenario::repeatTooEarly),
    /** R15: an append dies with its owner's tail; the same owner is asked for it later. */
    REPEATED_AFTER_ITS_DEATH(Scenario::repeatAfterItsDeath),
    /** R15: an append dies with its owner, a later one reaches the next owner, and then the first one comes again. */
    REPEATED_BEHIND_A_LATER_ONE(Scenario::repeatBehindALaterOne),
    /** R16: an append dies with its node, and the process that its own one was to replace uses the sequence first. */
    SEQUENCE_TAKEN_BY_ANOTHER_PROCESS(Scenario::takeTheSequenceOfAnother),
    /** R17: the standby, which holds an append already, refuses it when it comes again, and is promoted then. */
    REFUSED_AND_COMMITTED(Scenario::refuseAndCommit),
    /** R19: a market is handed over while appends are in flight: nothing is lost, and each is acknowledged. */
    HANDED_OVER_IN_FLIGHT(Scenario::handOverInFlight),
    /** R20: another standby is assigned while the old one, which may go on alone, hears nothing of it. */
    ASSIGNED_BEHIND_ITS_BACK(Mix.THREE_NODES, Scenario::assignBehindItsBack);

    private static final int ROUNDS_MAX = 100_000;
    private static final int FIRST_COUNT = 40;

    private final Mix mix;
    @SuppressWarnings("ImmutableEnumChecker") // A method of this type.
    private final Consumer<SimWorld> play;

    /** With two nodes: where a third one lives, it takes the place of a dead owner. */
    Scenario(final Consumer<SimWorld> play)
    {
        this(Mix.CHANGES, play);
    }

    Scenario(final Mix mix, final Consumer<SimWorld> play)
    {
        this.mix = mix;
        this.play = play;
    }

    /** In a world in which the standby of the first market may go on alone. */
    void play(final Trace trace)
    {
        long seed = 1;
        SimWorld world = new SimWorld(seed, mix, trace);
        while (first(world).degrades() && !mix.isArbitrated())
        {
            world = new SimWorld(++seed, mix, trace);
        }

        world.becomeLossy();

        world.nodes().forEach(SimNode::start);
        settle(world);
        append(world, world.node(SimWorld.ALPHA), 8);
        play.accept(world);
        settle(world);
    }

    private static void dieUnattended(final SimWorld world)
    {
        final SimNode beta = world.node(SimWorld.BETA);
        world.kill(world.node(SimWorld.ALPHA));
        world.pass(2 * SimWorld.FAILOVER_NS);
        Property.ALIVE.check(OwnerState.LIVE == view(world, beta).state(), () -> "nobody goes on in place of the dead owner");
        append(world, beta, 3);
        endSources(world);
        world.node(SimWorld.ALPHA).start();
    }

    private static void dieInTurn(final SimWorld world)
    {
        endInTurn(world, (node) ->
        {
            world.kill(node);
            world.pass(6 * SimWorld.FAILOVER_NS);
        });
    }

    private static void leaveInTurn(final SimWorld world)
    {
        endInTurn(world, (node) ->
        {
            final long startNs = world.nowNs();
            node.leave();
            runUntil(world, () -> !node.isRunning());
            Property.ALIVE.check(
                world.nowNs() - startNs < SimNode.LEAVE_NS, () -> node + " waits for the other one until its time is over");
        });
    }

    /** The owner or the standby ends, then the other one, and so on; whichever is left has gone on alone by then. */
    private static void endInTurn(final SimWorld world, final Consumer<SimNode> end)
    {
        world.calmDown();
        for (int i = 0; i < 6; i++)
        {
            final SimNode alpha = world.node(SimWorld.ALPHA);
            final SimNode beta = world.node(SimWorld.BETA);
            final boolean isAlphaLeft = view(world, alpha).isOwner() == (0 != i % 3);
            final SimNode left = isAlphaLeft ? alpha : beta;
            final SimNode ended = isAlphaLeft ? beta : alpha;
            end.accept(ended);
            Property.ALIVE.check(OwnerState.LIVE == view(world, left).state(), () -> left + " does not go on alone");
            append(world, left, 3);
            endSources(world);
            ended.start();
            settle(world);
            append(world, left, 3);
        }
    }

    /** While both write the epoch with two disks: a round later each time, until that is established. */
    private static void dieWhileItComesBack(final SimWorld world)
    {
        world.calmDown();
        final boolean isAlphas = view(world, world.node(SimWorld.ALPHA)).isOwner();
        final SimNode dying = world.node(isAlphas ? SimWorld.ALPHA : SimWorld.BETA);
        final SimNode left = world.node(isAlphas ? SimWorld.BETA : SimWorld.ALPHA);
        int rounds = 0;
        do
        {
            world.kill(dying);
            world.pass(6 * SimWorld.FAILOVER_NS);
            final int last = rounds;
            Property.ALIVE.check(OwnerState.LIVE == view(world, left).state(), () ->
                left + " does not go on alone after round " + last + ": " + view(world, left).trouble());
            append(world, left, 1);
            endSources(world);
            dying.start();
            runUntil(world, () -> OwnerState.ESTABLISHING == view(world, left).state());
            runRounds(world, rounds);
            rounds++;
        }
        while (OwnerState.LIVE != view(world, left).state() || 2 != view(world, left).w());
    }

    private static void dieOneAfterTheOther(final SimWorld world)
    {
        world.calmDown();
        final SimNode alpha = world.node(SimWorld.ALPHA);
        final SimNode beta = world.node(SimWorld.BETA);
        final SimNode gamma = world.node(SimWorld.GAMMA);
        world.kill(beta);
        world.pass(2 * SimWorld.REPLACE_NS);
        Property.ALIVE.check(2 == view(world, alpha).w() && OwnerState.LIVE == view(world, alpha).state(),
            () -> "nobody takes the place of the dead standby");
        append(world, alpha, 3);
        world.kill(alpha);
        beta.start(); // It knows nothing of the one that took its place.
        world.pass(2 * SimWorld.REPLACE_NS);
        Property.ALIVE.check(view(world, gamma).isOwner() && OwnerState.LIVE == view(world, gamma).state(),
            () -> "the third node does not go on");
        append(world, gamma, 3);
        endSources(world);
        alpha.start();
    }

    private static void promoteBesideASurvivor(final SimWorld world)
    {
        final SimNode alpha = world.node(SimWorld.ALPHA);
        final SimNode beta = world.node(SimWorld.BETA);
        world.kill(alpha);
        promote(world, beta, false);
        append(world, beta, 3);
        world.kill(beta);
        endSources(world);
        alpha.start();
        promote(world, alpha, true);
        endSources(world);
        beta.start();
    }

    private static void promoteHalfFilled(final SimWorld world)
    {
        final SimNode alpha = world.node(SimWorld.ALPHA);
        final SimNode beta = replaceHalfFilled(world);
        loseWhatIsUnderWay(world);
        world.kill(alpha);
        endSources(world);
        promote(world, beta, false);
        append(world, beta, 3);
        alpha.start();
    }

    private static void loseBeforeItWasFilled(final SimWorld world)
    {
        final SimNode alpha = world.node(SimWorld.ALPHA);
        final SimNode beta = replaceHalfFilled(world);
        world.kill(alpha);
        alpha.replaceDisk();
        endSources(world);
        alpha.start();
        settle(world);
        append(world, alpha, 3);
        append(world, beta, 3);
    }

    /** The standby comes back with an empty disk, and has got the first entries of many. */
    private static SimNode replaceHalfFilled(final SimWorld world)
    {
        for (int i = 0; i < 40; i++)
        {
            append(world, world.node(SimWorld.ALPHA), SimNode.CLIENT_WINDOW);
        }

        final SimNode alpha = world.node(SimWorld.ALPHA);
        final SimNode beta = world.node(SimWorld.BETA);
        world.kill(beta);
        beta.replaceDisk();
        endSources(world);
        beta.start();
        final SimMarket market = world.ledger().market(first(world).marketId());
        for (int i = 0; i < ROUNDS_MAX && world.durable(SimWorld.BETA).lastPosition(market) < FIRST_COUNT / 2; i++)
        {
            world.advance(10_000);
            beta.stepOwner();
            beta.stepJournal();
            alpha.stepJournal();
            alpha.stepOwner();
            world.network().lanesBetween(SimWorld.ALPHA, SimWorld.BETA).forEach(
                (lane) -> lane.loseTail(lane.messages.size() - FIRST_COUNT));
            world.check();
        }

        return beta;
    }

    /** The owner is away, its standby is promoted, and it comes back. */
    private static void promoteMeanwhile(final SimWorld world)
    {
        final SimNode alpha = world.node(SimWorld.ALPHA);
        world.kill(alpha);
        promote(world, world.node(SimWorld.BETA), false);
        endSources(world);
        alpha.start();
    }

    private static void catchUpBeforeTheOwner(final SimWorld world)
    {
        final SimNode alpha = world.node(SimWorld.ALPHA);
        final SimNode beta = world.node(SimWorld.BETA);
        promoteMeanwhile(world);
        final SimClient client = world.addClient(beta);
        for (int i = 0; i < 200; i++)
        {
            world.advance(5_000_000);
            if (client.isReady())
            {
                client.append(first(world).marketId());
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

    private static void handToAnEmptyDisk(final SimWorld world)
    {
        final SimNode alpha = world.node(SimWorld.ALPHA);
        final SimNode beta = world.node(SimWorld.BETA);
        final SimClient operator = world.addClient(alpha);
        world.pass(SimNode.HEARTBEAT_NS);
        operator.command(Command.HANDOVER, first(world), beta, false);
        runUntil(world, () -> OwnerState.PASSING == view(world, alpha).state());
        world.kill(beta);
        beta.replaceDisk();
        endSources(world);
        beta.start();
    }

    private static void copyDisk(final SimWorld world)
    {
        final SimNode alpha = world.node(SimWorld.ALPHA);
        final SimNode beta = world.node(SimWorld.BETA);
        world.kill(beta);
        beta.copyDisk(alpha);
        endSources(world);
        beta.start();
    }

    private static void handOverInFlight(final SimWorld world)
    {
        final SimClient client = addBusyClient(world, 0);
        final List<SimAppend> appends = new ArrayList<>();
        client.command(Command.HANDOVER, first(world), world.node(SimWorld.BETA), false);
        hold(world.network().acksTo(SimWorld.ALPHA), true);
        for (int i = 0; i < 20; i++) // Some come while clients hear of it, and some when nothing is taken any more.
        {
            appends.add(client.append(first(world).marketId()));
            world.pass(SimNode.HEARTBEAT_NS / 10);
        }

        hold(world.network().acksTo(SimWorld.ALPHA), false);
        settle(world);
        appends.forEach((append) -> Property.ALIVE.check(append.isAnswered() && !append.isOpen(), append::toString));
        Property.ALIVE.check(appends.get(0).isDurable(), appends.get(0)::toString);
    }

    private static void assignBehindItsBack(final SimWorld world)
    {
        final SimNode alpha = world.node(SimWorld.ALPHA);
        final SimNode beta = world.node(SimWorld.BETA);
        final SimNode gamma = world.node(SimWorld.GAMMA);
        final SimClient operator = world.addClient(alpha);
        world.pass(SimNode.HEARTBEAT_NS);
        world.kill(beta);
        operator.command(Command.ASSIGN, first(world), gamma, false);
        settle(world);
        append(world, alpha, 3);
        world.kill(alpha);
        world.kill(gamma);
        endSources(world);
        beta.start();
        promote(world, beta, false);
        append(world, beta, 3);
        alpha.start();
        gamma.start();
    }

    private static void emptyBothBesideAHolder(final SimWorld world)
    {
        final SimNode alpha = world.node(SimWorld.ALPHA);
        final SimNode beta = world.node(SimWorld.BETA);
        final SimNode gamma = world.node(SimWorld.GAMMA);
        world.kill(alpha);
        alpha.replaceDisk();
        promote(world, beta, false);
        append(world, beta, 3);
        world.kill(beta);
        beta.replaceDisk();
        endSources(world);
        promote(world, gamma, false);
        append(world, gamma, 3);
        world.network().cut(SimWorld.GAMMA, SimWorld.BETA, true); // Else the holder may come to feed it before it is asked.
        alpha.start();
        beta.start();
        settle(world);
        append(world, alpha, 3);
        world.network().heal();
        append(world, gamma, 3);
    }

    private static void emptyWhereItWasPromoted(final SimWorld world)
    {
        final SimNode beta = world.node(SimWorld.BETA);
        world.kill(world.node(SimWorld.ALPHA));
        promote(world, beta, false);
        append(world, beta, 3);
        world.kill(beta);
        beta.replaceDisk();
        endSources(world);
        beta.start();
        settle(world);
        Property.S5.check(OwnerState.LIVE != view(world, beta).state(), () -> "nobody has asked the node that may hold more");
        world.node(SimWorld.ALPHA).start();
        settle(world);
        Property.ALIVE.check(OwnerState.LIVE == view(world, beta).state(), () -> view(world, beta).trouble());
        append(world, beta, 3);
    }

    private static void countAnEmptiedDisk(final SimWorld world)
    {
        final SimNode alpha = world.node(SimWorld.ALPHA);
        final SimNode beta = world.node(SimWorld.BETA);
        final SimClient client = addBusyClient(world, 0);
        alpha.pauseJournal(5 * SimNode.HEARTBEAT_NS);
        client.append(first(world).marketId());
        world.pass(SimNode.HEARTBEAT_NS);
        world.kill(beta);
        beta.replaceDisk();
        endSources(world);
        beta.start();
    }

    private static void countALateAck(final SimWorld world)
    {
        final SimNode alpha = world.node(SimWorld.ALPHA);
        final SimNode beta = world.node(SimWorld.BETA);
        final SimClient client = addBusyClient(world, 0);
        hold(world.network().acksTo(SimWorld.ALPHA), true);
        client.append(first(world).marketId());
        runRounds(world, 4);
        alpha.disk.journal().full(true); // So that it begins another epoch where the standby has an entry of this one.
        client.append(first(world).marketId());
        runRounds(world, 4);
        final List<byte[]> late = new ArrayList<>();
        world.network().acksTo(SimWorld.ALPHA).lanes().forEach((lane) -> late.addAll(lane.messages));
        world.kill(beta);
        beta.loseTail();
        endSources(world);
        alpha.disk.journal().full(false);
        beta.start();
        for (int i = 0; i < ROUNDS_MAX && !isFollowing(beta, alpha, first(world)); i++)
        {
            world.advance(SimNode.HEARTBEAT_NS / 4);
            alpha.stepJournal();
            alpha.stepOwner();
            beta.stepJournal();
        }

        for (int i = 0; i < 20; i++)
        {
            alpha.stepJournal();
            alpha.stepOwner(); // It has matched the standby and begun its epoch, of which that has heard nothing yet.
        }

        world.network().acksTo(SimWorld.ALPHA).lanes().forEach((lane) -> late.forEach(lane.messages::addLast));
        alpha.stepOwner();
        world.check();
    }

    private static void commitElsewhere(final SimWorld world)
    {
        final SimNode alpha = world.node(SimWorld.ALPHA);
        final SimNode beta = world.node(SimWorld.BETA);
        leaveUncommitted(world, 0);
        promote(world, beta, false);
        append(world, beta, 3);
        alpha.start();
        for (int i = 0; i < ROUNDS_MAX && !isFollowing(alpha, beta, first(world)); i++)
        {
            beta.stepOwner();
            beta.stepJournal();
            world.advance(10_000);
            alpha.stepOwner();
            alpha.stepJournal();
        }

        world.network().cut(SimWorld.ALPHA, SimWorld.BETA, true); // Its answer does not arrive, so it is not matched.
        for (int i = 0; i < 8; i++)
        {
            world.pass(SimNode.HEARTBEAT_NS / 2);
            world.check();
        }

        world.network().heal();
    }

    private static void goAloneWithoutTheRight(final SimWorld world)
    {
        final SimNode alpha = world.node(SimWorld.ALPHA);
        final SimNode beta = world.node(SimWorld.BETA);
        promoteMeanwhile(world);
        runUntil(world, () -> OwnerState.ESTABLISHING == view(world, beta).state() && 2 == view(world, beta).w());
        for (int i = 0; i < ROUNDS_MAX && OwnerState.LIVE != view(world, beta).state(); i++)
        {
            world.advance(10_000);
            alpha.stepJournal();
            beta.stepJournal();
            beta.stepOwner(); // Last, so that its own journal does not hear that the epoch is established.
        }

        beta.disk.journal().full(true);
        world.pass(SimNode.HEARTBEAT_NS);
        world.kill(beta);
        promote(world, alpha, false);
        append(world, alpha, 3);
        world.network().cut(SimWorld.ALPHA, SimWorld.BETA, true);
        world.network().cut(SimWorld.BETA, SimWorld.ALPHA, true);
        beta.start();
        settle(world);
        append(world, beta, 3);
        world.network().heal();
    }

    private static boolean isFollowing(final SimNode node, final SimNode owner, final MarketDefinition market)
    {
        final SimWire.Opened session = node.followed.get(market.marketId());

        return null != session && owner.nodeId == session.ownerNodeId();
    }

    /** The owner dies with appends in its journal that nobody else has heard of. */
    private static SimClient leaveUncommitted(final SimWorld world, final long clientId)
    {
        final SimNode alpha = world.node(SimWorld.ALPHA);
        final SimClient client = addBusyClient(world, clientId);
        world.network().cut(SimWorld.ALPHA, SimWorld.BETA, true);
        client.append(first(world).marketId());
        client.append(first(world).marketId());
        world.pass(SimNode.HEARTBEAT_NS);
        loseWhatIsUnderWay(world);
        world.kill(alpha);
        endSources(world);

        return client;
    }

    private static void loseWhatIsUnderWay(final SimWorld world)
    {
        world.network().lanesBetween(SimWorld.ALPHA, SimWorld.BETA).forEach((lane) -> lane.loseTail(Integer.MAX_VALUE));
    }

    private static void repeatTooEarly(final SimWorld world)
    {
        final SimNode alpha = world.node(SimWorld.ALPHA);
        final SimClient client = addBusyClient(world, 1);
        world.network().cut(SimWorld.ALPHA, SimWorld.BETA, true);
        client.append(first(world).marketId());
        world.round();
        world.round();
        repeat(world, client, alpha);
        world.network().heal();
    }

    private static void repeatAfterItsDeath(final SimWorld world)
    {
        final SimNode alpha = world.node(SimWorld.ALPHA);
        final SimNode beta = world.node(SimWorld.BETA);
        final SimClient client = leaveUncommitted(world, 1);
        promote(world, beta, false);
        append(world, beta, 3);
        alpha.start();
        settle(world);
        final SimClient operator = world.addClient(beta);
        world.pass(SimNode.HEARTBEAT_NS);
        operator.command(Command.HANDOVER, first(world), alpha, false);
        settle(world);
        repeat(world, client, alpha);
    }

    private static void repeatBehindALaterOne(final SimWorld world)
    {
        final SimNode beta = world.node(SimWorld.BETA);
        final SimClient former = leaveUncommitted(world, 1);
        promote(world, beta, false);
        final SimClient client = world.addClient(beta, former.clientId);
        client.succeed(former);
        world.pass(SimNode.HEARTBEAT_NS);
        client.append(first(world).marketId());
        settle(world);
        client.repeatOpenAppends();
        settle(world);
        Property.ALIVE.check(!client.isInDoubt(), () -> client + " does not know what became of its appends");
    }

    private static void takeTheSequenceOfAnother(final SimWorld world)
    {
        final SimNode alpha = world.node(SimWorld.ALPHA);
        world.addTrader(alpha);
        final SimTrader former = world.traders().get(0);
        appendDurably(world, former);
        final SimTrader trader = world.join(former, alpha);
        final SimTrader.Sent inDoubt = trader.append(first(world));
        world.kill(alpha);
        trader.pause(Long.MAX_VALUE - world.nowNs());
        alpha.start();
        former.noticeDeaths();
        appendDurably(world, former);
        trader.wake();
        trader.noticeDeaths();
        settle(world);
        Property.S9.checkEqual(io.belay.client.OutcomeKind.UNKNOWN, inDoubt.outcome(), () -> "outcome of " + inDoubt);
    }

    private static void appendDurably(final SimWorld world, final SimTrader trader)
    {
        final SimTrader.Sent[] sent = {null};
        runUntil(world, () ->
        {
            sent[0] = null == sent[0] ? trader.append(first(world)) : sent[0];

            return null != sent[0] && null != sent[0].outcome();
        });
        Property.ALIVE.checkEqual(io.belay.client.OutcomeKind.DURABLE, sent[0].outcome(), () -> "outcome of " + sent[0]);
    }

    private static void refuseAndCommit(final SimWorld world)
    {
        final SimNode alpha = world.node(SimWorld.ALPHA);
        final SimNode beta = world.node(SimWorld.BETA);
        final SimClient former = addBusyClient(world, 1);
        world.network().cut(SimWorld.BETA, SimWorld.ALPHA, true);
        final SimAppend append = former.append(first(world).marketId());
        world.pass(SimNode.HEARTBEAT_NS);
        final SimClient client = repeat(world, former, beta);
        Property.S9.checkEqual(OutcomeKind.REFUSED, append.outcome, () -> "outcome at the standby");
        world.kill(alpha);
        promote(world, beta, false);
        client.repeat(append);
        settle(world);
        Property.S9.checkEqual(OutcomeKind.DURABLE, append.outcome, () -> "outcome at the new owner");
        world.network().heal();
    }

    /** A later life of a client sends again what it does not know the outcome of. */
    private static SimClient repeat(final SimWorld world, final SimClient former, final SimNode node)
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

    /** At the first node, whose clock has its ceiling by now, so that the next append is numbered at once. */
    private static SimClient addBusyClient(final SimWorld world, final long clientId)
    {
        final SimClient client = world.addClient(world.node(SimWorld.ALPHA), clientId);
        world.pass(SimNode.HEARTBEAT_NS);
        client.append(first(world).marketId());
        world.pass(SimNode.HEARTBEAT_NS);

        return client;
    }

    private static void hold(final SimChannel channel, final boolean isHeld)
    {
        channel.lanes().forEach((lane) -> lane.isHeld = isHeld);
    }

    private static MarketDefinition first(final SimWorld world)
    {
        return world.markets().get(0);
    }

    private static OwnerView view(final SimWorld world, final SimNode node)
    {
        return node.owned.get(first(world).marketId());
    }

    private static void promote(final SimWorld world, final SimNode node, final boolean isForced)
    {
        final SimClient operator = world.addClient(node);
        world.pass(SimNode.HEARTBEAT_NS);
        operator.command(Command.PROMOTE, first(world), node, isForced);
        settle(world);
    }

    private static void append(final SimWorld world, final SimNode node, final int count)
    {
        final SimClient client = world.addClient(node);
        world.pass(SimNode.HEARTBEAT_NS);
        for (int i = 0; i < count; i++)
        {
            client.append(first(world).marketId());
        }

        settle(world);
    }

    /** What dead processes have sent arrives no more. */
    private static void endSources(final SimWorld world)
    {
        new SimNetworkFaults(world).stop();
    }

    private static void runUntil(final SimWorld world, final BooleanSupplier condition)
    {
        world.roundsUntil(ROUNDS_MAX, condition);
    }

    private static void runRounds(final SimWorld world, final int count)
    {
        for (int i = 0; i < count; i++)
        {
            world.round();
        }
    }

    private static void settle(final SimWorld world)
    {
        world.passChecked(60 * SimNode.HEARTBEAT_NS);
    }
}
