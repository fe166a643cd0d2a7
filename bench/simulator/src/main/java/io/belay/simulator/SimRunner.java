package io.belay.simulator;

import io.belay.client.Market;
import io.belay.replication.OwnerView;
import io.belay.replication.internal.machine.LocalMachine;
import io.belay.replication.internal.machine.LocalMachine.Readiness;
import io.belay.replication.log.OwnerState;
import io.belay.runner.Replica;
import io.belay.runner.Role;
import io.belay.runner.SimulatedReplica;
import io.belay.sbe.runner.MessageHeaderDecoder;
import io.belay.sbe.runner.RunnerOpenDecoder;
import io.belay.sbe.runner.RunnerSessionOpenDecoder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * A replicated state machine on the first market of a world: a replica at each node, a read-only replica, gateways, and their
 * faults. All of them run the production code.
 */
final class SimRunner
{
    private static final long MS = 1_000_000L;
    private static final long HEAL_NS = 60_000 * MS;
    private static final long PAUSE_NS_MAX = 4_000 * MS;
    private static final int GATEWAYS_MAX = 5;
    private static final List<Integer> LATE_FRAME_AGES = List.of(4, 40, Integer.MAX_VALUE);
    static final List<String> NAMES = List.of("east", "west");
    /** A gateway derives the ids of its connections from its instance, so instances are this far apart. */
    private static final int INSTANCE_STEP = 10;

    final SimMarket market;
    final SimMarket outputMarket;
    final SimRunnerHistory history;
    /** Whether the log has the format of version 0.3 until the application is upgraded. Gateways then use nothing newer. */
    final boolean startsInFirstFormat;
    private final SimWorld world;
    private final SimRandom random;
    /** Appends the frames of background tasks, and the late copies of other frames. */
    private final SimShardLog background;
    /** The frames that replicas and gateways have sent, including those that were lost. */
    private final List<byte[]> sent = new ArrayList<>();
    /** The replica of each node, followed by the read-only replica. */
    private final SimRunnerReplica[] replicas;
    private final int[] versions;
    private final List<SimGateway> gateways = new ArrayList<>();
    private final Map<String, SimGateway> newestByName = new LinkedHashMap<>();
    private final boolean takesOver;
    private final long snapshotEvery;
    private byte[] snapshot;
    private long snapshotTxid;
    private int snapshotVersion;
    private int newestVersion = 1;
    private long lastInstance;
    private boolean isConnecting;
    private boolean maySessionsTimeOut = true;

    SimRunner(final SimWorld world)
    {
        this.world = world;
        random = world.random();
        market = world.ledger().market(world.markets().get(0).marketId());
        // The output market begins with the same owner as the log, or with the other node.
        final int last = world.markets().size() - 1;
        outputMarket = world.ledger().market(world.markets().get(random.nextBoolean() ? 1 : last).marketId());
        history = new SimRunnerHistory(world, outputMarket);
        background = new SimShardLog(world, market);
        replicas = new SimRunnerReplica[world.nodes().size() + 1];
        versions = new int[replicas.length];
        startsInFirstFormat = random.oneIn(4);
        takesOver = !random.oneIn(4);
        snapshotEvery = 5L + random.nextInt(60);
    }

    Replica.Context newConfig()
    {
        return new Replica.Context()
            .market(market.definition.name())
            .outputMarket(outputMarket.definition.name())
            .snapshotEvery(snapshotEvery)
            .snapshotInterval(Duration.ofSeconds(20))
            .snapshotsAtPrimary(0 == snapshotEvery % 2)
            .stateHashInterval(Duration.ofMillis(700))
            .takeoverAfter(takesOver ? Duration.ofSeconds(2) : Duration.ZERO)
            .skip("");
    }

    /** Returns a new connection to the log. */
    SimShardLog newLog()
    {
        return new SimShardLog(world, market)
        {
            @Override
            public long append(final DirectBuffer buffer, final int length)
            {
                final long sequence = super.append(buffer, length);
                if (Market.TRY_LATER != sequence)
                {
                    final byte[] frame = new byte[length];
                    buffer.getBytes(0, frame);
                    sent.add(frame);
                }

                return sequence;
            }
        };
    }

    /** Appends some frames again, as if an attempt had been delayed, possibly beyond the death of its sender. */
    void deliverLate()
    {
        for (int i = random.nextInt(4); i >= 0 && !sent.isEmpty(); i--)
        {
            final int age = random.nextInt(Math.min(sent.size(), random.any(LATE_FRAME_AGES)));
            final byte[] frame = sent.get(sent.size() - 1 - age);
            if (Market.TRY_LATER != background.append(new UnsafeBuffer(frame), frame.length))
            {
                world.inject(Fault.REPEATED_MESSAGE, () -> "a frame arrives after " + age + " later ones");
            }
        }
    }

    long nextInstance()
    {
        lastInstance += INSTANCE_STEP;
        return lastInstance;
    }

    boolean maySessionsTimeOut()
    {
        return maySessionsTimeOut;
    }

    /** Tells each node the state of its replica, as its snapshot thread does. */
    private void reportReadiness()
    {
        for (int i = 0; i < world.nodes().size(); i++)
        {
            final Role role = null == replicas[i] || replicas[i].hasEnded() ? Role.STOPPED : replicas[i].role();
            world.nodes().get(i).onMachine(new LocalMachine(market.definition.marketId(), outputMarket.definition.marketId(),
                Role.PRIMARY == role ? Readiness.PRIMARY : Role.STANDBY == role ? Readiness.STANDBY : Readiness.NOT_READY));
        }
    }

    int newestVersion()
    {
        return newestVersion;
    }

    void onSnapshot(final long txid, final int version, final byte[] content, final byte[] announcement)
    {
        if (txid > snapshotTxid)
        {
            snapshotTxid = txid;
            snapshotVersion = version;
            snapshot = content;
        }

        background.append(new UnsafeBuffer(announcement), announcement.length);
    }

    /** Starts the replicas and gateways that are not running. */
    void startAll()
    {
        for (int i = 0; i < replicas.length; i++)
        {
            startReplica(i);
        }

        gateways.removeIf(SimGateway::hasEnded);
        for (final String name : NAMES)
        {
            if (gateways.stream().noneMatch((gateway) -> name.equals(gateway.name)))
            {
                startGateway(name);
            }
        }

        if (gateways.stream().noneMatch((gateway) -> gateway.name.isEmpty()))
        {
            gateways.add(new SimGateway(world, "", null, 0));
        }
    }

    private void startReplica(final int index)
    {
        if (null == replicas[index] || replicas[index].hasEnded())
        {
            final boolean isUpgraded = world.isCalm() || random.nextBoolean();
            versions[index] = Math.max(isUpgraded ? newestVersion : Math.max(1, versions[index]), snapshotVersion);
            final boolean isReadOnly = index == world.nodes().size();
            replicas[index] = new SimRunnerReplica(world, isReadOnly ? random.any(world.nodes()) : world.nodes().get(index),
                versions[index], isReadOnly, random.oneIn(8) ? null : snapshot);
        }
    }

    /** Starts a gateway with a name, whether or not the previous one is still running. */
    private void startGateway(final String name)
    {
        final SimGateway former = newestByName.get(name);
        final SimGateway next = new SimGateway(world, name, former, null == former ? 0 : anyFirstSequence(former));
        gateways.stream().filter((each) -> name.equals(each.name) && !each.hasEnded()).forEach((each) -> each.onSuccessor(next));
        newestByName.put(name, next);
        gateways.add(next);
    }

    private long anyFirstSequence(final SimGateway former)
    {
        if (random.oneIn(5))
        {
            return world.isCalm() || !random.oneIn(4) ? 0 : SimGateway.UNKNOWN_SEQUENCE;
        }

        // The application may not have recorded the last replies.
        return Math.max(1, former.answered() + 1 - (random.nextBoolean() ? 0 : random.nextInt(20)));
    }

    private List<SimRunnerReplica> runningReplicas()
    {
        return Stream.of(replicas).filter((replica) -> null != replica && !replica.hasEnded()).toList();
    }

    private List<SimGateway> runningGateways()
    {
        return gateways.stream().filter((gateway) -> !gateway.hasEnded()).toList();
    }

    /** Runs a duty cycle of most processes. */
    void step()
    {
        reportReadiness();
        background.poll((sequence, txid, w) -> { });
        final List<SimRunnerReplica> running = runningReplicas();
        running.stream().filter((replica) -> !random.oneIn(5)).forEach(SimRunnerReplica::step);
        gateways.stream().filter((gateway) -> !random.oneIn(5)).forEach(SimGateway::step);
        if (!isConnecting)
        {
            isConnecting = true;
            running.forEach(SimRunnerReplica::connectOutputsIfWanted);
            isConnecting = false;
        }
    }

    /** Submits commands, and runs the world for so short a time that some are usually still in flight. */
    void use()
    {
        for (int i = random.nextInt(8); i >= 0; i--)
        {
            world.advance(random.nextLong(2 * MS));
            world.round();
            submitSome();
        }

        if (random.oneIn(5))
        {
            world.pass(random.nextLong(400 * MS));
        }
    }

    private void submitSome()
    {
        gateways.stream().filter((gateway) -> random.oneIn(6)).forEach(SimGateway::submit);
        runningReplicas().stream().filter((replica) -> random.oneIn(6)).forEach(SimRunnerReplica::submit);
    }

    void disturbReplica()
    {
        final int index = random.nextInt(replicas.length);
        final SimRunnerReplica replica = replicas[index];
        if (replica.hasEnded())
        {
            startReplica(index);
            return;
        }

        replica.submit();
        switch (random.nextInt(10))
        {
            case 0 -> replica.kill();
            case 1, 2 ->
            {
                replica.kill();
                newestVersion += random.oneIn(4) ? 1 : 0;
                startReplica(index);
            }
            case 3, 4 ->
            {
                final long durationNs = random.nextLong(PAUSE_NS_MAX);
                world.inject(Fault.PROCESS_PAUSE, () -> replica + " is paused for " + durationNs / MS + " ms");
                replica.pause(durationNs);
            }
            case 5 -> replica.close();
            case 6 -> replica.loseDriver();
            case 7 -> replica.requestSnapshot();
            default -> replica.loseNextAppend();
        }
    }

    boolean hasPrimaryAt(final SimNode node)
    {
        return runningReplicas().stream().anyMatch((replica) -> node == replica.node && Role.PRIMARY == replica.role());
    }

    /** Lets every gateway submit a command and wait for the reply, and then restarts all of them. */
    void restartBusyGateways()
    {
        gateways.forEach(SimGateway::submit);
        world.passUntil(10, () -> gateways.stream().allMatch(SimGateway::isIdle));
        runningGateways().forEach((gateway) -> gateway.exit(false));
        startAll();
        world.pass(SimNode.HEARTBEAT_NS);
    }

    void disturbGateway()
    {
        final SimGateway gateway = random.any(runningGateways());
        if (null == gateway)
        {
            return;
        }

        gateway.submit();
        switch (random.nextInt(6))
        {
            case 0, 1 ->
            {
                gateway.exit(random.oneIn(3));
                startAll();
            }
            case 2 ->
            {
                if (runningGateways().size() < GATEWAYS_MAX)
                {
                    startGateway(random.any(NAMES));
                }
            }
            case 3 ->
            {
                final long durationNs = random.nextLong(PAUSE_NS_MAX);
                world.inject(Fault.PROCESS_PAUSE, () -> gateway + " is paused for " + durationNs / MS + " ms");
                gateway.pause(durationNs);
            }
            default -> gateway.loseNextAppend();
        }
    }

    /** Delays or drops hellos, statuses and replies, or delays the appends of a client. */
    void disturbStreams()
    {
        runningReplicas().forEach(SimRunnerReplica::step);
        final boolean isAppends = random.oneIn(4);
        final List<SimReceiver.Lane> lanes = isAppends ? world.network().appendLanes() : gatewayLanes();
        final SimReceiver.Lane lane =
            random.any(lanes.stream().filter((each) -> !each.isEnded && !each.messages.isEmpty()).toList());
        if (null != lane && (isAppends || lane.isPaused || random.oneIn(3)))
        {
            lane.isPaused = !lane.isPaused;
            world.inject(Fault.LATE_MESSAGES, () -> lane + (lane.isPaused ? " stalls" : " resumes"));
        }
        else if (null != lane)
        {
            final int lost = lane.loseTail(1 + random.nextInt(3));
            world.inject(Fault.LOST_MESSAGES, () -> lane + " loses its last " + lost + " messages");
        }
    }

    private List<SimReceiver.Lane> gatewayLanes()
    {
        final List<SimReceiver.Lane> lanes = new ArrayList<>();
        runningGateways().forEach((gateway) -> lanes.addAll(gateway.lanes()));
        for (final SimNode node : world.nodes())
        {
            lanes.addAll(world.network().hellosTo(node.nodeId, true).lanes());
            lanes.addAll(world.network().hellosTo(node.nodeId, false).lanes());
        }

        return lanes;
    }

    /** Ends the delays and pauses, and starts the processes that are not running. */
    void repair()
    {
        gatewayLanes().forEach((lane) -> lane.isPaused = false);
        runningReplicas().forEach((replica) -> replica.pause(0));
        gateways.forEach((gateway) -> gateway.pause(0));
        startAll();
    }

    /** Checks, once all faults are healed, that all work ends, that a divergence is reported, and that a standby takes over. */
    void heal()
    {
        repair();
        checkProgress();
        checkLostRepliesAreResent();
        checkDivergenceIsReported();
        await(Property.SESSION, "the session of a dead gateway does not time out",
            () -> startsInFirstFormat || replicas[0].machine.sessionCount() == runningGateways().size());
        checkProgress();
        maySessionsTimeOut = false;
        if (takesOver)
        {
            checkTakeover();
            checkProgress();
        }

        await(Property.OUTPUTS, "the output market does not follow the state machine", this::areMarketsTogether);
        maySessionsTimeOut = true;
        checkLateRequestsForSessionsAreIgnored();
    }

    /** Such requests are rare among the frames that {@link #deliverLate} chooses from. */
    private void checkLateRequestsForSessionsAreIgnored()
    {
        for (final byte[] frame : sent)
        {
            final UnsafeBuffer buffer = new UnsafeBuffer(frame);
            final int templateId = new MessageHeaderDecoder().wrap(buffer, 0).templateId();
            if (RunnerOpenDecoder.TEMPLATE_ID == templateId || RunnerSessionOpenDecoder.TEMPLATE_ID == templateId)
            {
                background.append(buffer, frame.length);
            }
        }

        checkProgress();
    }

    /** Without followers, an output market can follow only to its own standby. */
    private boolean areMarketsTogether()
    {
        final List<OwnerView> owners = world.ownersOf(outputMarket.definition.marketId());

        return null != primary() && 1 == owners.size() && OwnerState.LIVE == owners.get(0).state() &&
            (!world.mix().hasFollowers() || primary().node.owns(outputMarket.definition.marketId())) &&
            (1 == owners.get(0).w() ||
                primary().node.nodeId != world.holders(outputMarket.definition.marketId(), owners.get(0).epoch()).get(1));
    }

    private void checkProgress()
    {
        for (int i = 0; i < 2; i++)
        {
            await(Property.RESPONDS, "there is not exactly one primary", () -> null != primary());
            runningGateways().forEach(SimGateway::submit);
            runningReplicas().forEach(SimRunnerReplica::submit);
            await(Property.RESPONDS, "a gateway has no session, or a command has no reply", () ->
                gateways.stream().allMatch(SimGateway::isIdle) &&
                runningReplicas().stream().allMatch(SimRunnerReplica::hasAllReplies));
        }

        await(Property.SESSION, "a message does not arrive", () -> gateways.stream().allMatch(SimGateway::hasAllMessages));
        final long txid = history.txid();
        await(Property.RESPONDS, "a replica is stuck", () -> Stream.of(replicas).allMatch((replica) -> replica.txid() >= txid));
        await(Property.TIMERS, "a timer does not fire", () -> Stream.of(replicas).noneMatch((each) -> each.machine.hasTimers()));
        await(Property.OUTPUTS, "an output is not stored", history::hasStoredAllOutputs);
    }

    /** Returns the primary, or null unless there is exactly one, and it is beside the owner. */
    private SimRunnerReplica primary()
    {
        final List<SimRunnerReplica> primaries =
            runningReplicas().stream().filter((each) -> Role.PRIMARY == each.role()).toList();
        return 1 == primaries.size() && primaries.get(0).node.owns(market.definition.marketId()) ? primaries.get(0) : null;
    }

    /** A loss during the faults is usually followed by a failover or a restart, which would hide that nothing is resent. */
    private void checkLostRepliesAreResent()
    {
        gateways.forEach(SimGateway::submit);
        gateways.forEach((gateway) -> gateway.pause(2 * SimNode.HEARTBEAT_NS));
        world.pass(SimNode.HEARTBEAT_NS);
        world.inject(Fault.LOST_MESSAGES, () -> "the messages between gateways and replicas are lost");
        gatewayLanes().forEach((lane) -> lane.loseTail(Integer.MAX_VALUE));
        await(Property.RESPONDS, "a lost reply is not sent again", () -> gateways.stream().allMatch(SimGateway::isIdle));
    }

    private void checkDivergenceIsReported()
    {
        // Replicas of different versions do not compare their state hashes, so all of them are upgraded first.
        for (int i = 0; i < replicas.length; i++)
        {
            if (versions[i] != newestVersion && !replicas[i].hasEnded())
            {
                replicas[i].kill();
            }
        }

        startAll();
        checkProgress();
        final SimRunnerReplica replica = replicas[replicas.length - 1];
        replica.machine.inject(random.any(List.of(SimStateMachine.Defect.values())));
        await(Property.DIVERGENCE, "a divergence is not reported", () ->
        {
            submitSome();
            return 0 != replica.divergence().toTxid();
        });

        final SimulatedReplica.Divergence range = replica.divergence();
        final long txid = replica.machine.divergedTxid();
        Property.DIVERGENCE.check(range.fromTxid() <= txid && txid <= range.toTxid(),
            () -> replica + " has diverged at txid " + txid + ", but reports " + range);
        replica.kill();
    }

    private void checkTakeover()
    {
        await(Property.RESPONDS, "there is not exactly one primary", () -> null != primary());
        final SimRunnerReplica former = primary();
        submitSome();
        if (random.nextBoolean())
        {
            former.kill();
        }
        else
        {
            former.close();
        }

        final long startNs = world.nowNs();
        while (null == primary() || former == primary())
        {
            Property.RESPONDS.check(world.nowNs() - startNs < HEAL_NS, () -> "no replica takes over from " + former);
            pass(startNs);
        }
    }

    /** Runs the world until a condition holds, and restarts the processes that end. */
    private void await(final Property property, final String failure, final BooleanSupplier condition)
    {
        final long startNs = world.nowNs();
        startAll();
        while (!condition.getAsBoolean())
        {
            property.check(world.nowNs() - startNs < HEAL_NS, () -> failure + " once all faults are healed");
            pass(startNs);
            startAll();
        }
    }

    /** Time passes slowly at first. A wall clock that is behind is corrected, if a log of format 1 may be waiting for it. */
    private void pass(final long startNs)
    {
        final long newestMs = !startsInFirstFormat ? 0 :
            world.nodes().stream().mapToLong(SimNode::wallMs).reduce(history.timeMs(), Math::max);
        world.nodes().stream().filter((node) -> node.wallMs() < newestMs).forEach((node) -> node.jump(newestMs - world.wallMs()));
        world.advance(Math.min(SimNode.HEARTBEAT_NS / 4, MS + (world.nowNs() - startNs) / 10));
        world.round();
        world.check();
    }
}
