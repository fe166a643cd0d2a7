package io.belay.simulator;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

import io.belay.journal.MarketHistory;
import io.belay.replication.MarketDefinition;
import io.belay.replication.log.OwnerState;
import io.belay.replication.OwnerView;
import io.belay.replication.internal.follower.FollowerProgress;
import io.belay.sbe.client.Command;
import io.belay.sbe.repair.FollowerState;

/** The steps of the scenarios about followers. They apply to the first market, whose follower is gamma at first. */
final class SimFollowerScript
{
    /** The time in which a follower must have become the standby once it is chosen. Each message takes a step. */
    static final long SWAP_NS = 500_000_000L;
    /** A bound for steps without a time limit of their own. A failed snapshot transfer is retried after up to ten seconds. */
    static final long LONG_NS = 30_000_000_000L;
    private static final long STEP_NS = 5_000_000L;

    final SimWorld world;
    final SimNode alpha;
    final SimNode beta;
    final SimNode gamma;
    final SimMarket market;
    final long marketId;

    SimFollowerScript(final SimWorld world)
    {
        this.world = world;
        alpha = world.node(SimWorld.ALPHA);
        beta = world.node(SimWorld.BETA);
        gamma = world.nodes().size() < SimWorld.GAMMA ? null : world.node(SimWorld.GAMMA);
        marketId = world.markets().get(0).marketId();
        market = world.ledger().market(marketId);
    }

    /** Alpha owns two markets with different standbys, and delta follows both. One of the standbys stops. */
    void stallOneMarket()
    {
        final SimNode delta = world.node(SimWorld.GAMMA + 1);
        final MarketDefinition stalled = world.markets().get(2);
        connect(gamma, 0).command(Command.HANDOVER, stalled, alpha, false);
        await("alpha owns two markets", LONG_NS, () -> OwnerState.LIVE == alpha.owned.get(stalled.marketId()).state());
        final SimClient client = connect(alpha, 0);
        await("an append is durable", LONG_NS, client.append(stalled.marketId())::isDurable);
        run(SWAP_NS);

        gamma.pause(LONG_NS);
        final SimAppend waiting = client.append(stalled.marketId());
        append(alpha, 3);
        await("the follower has the market with a quorum", SimNode.HEARTBEAT_NS, () -> isCaughtUp(delta));
        Property.ALIVE.check(!waiting.isAnswered() && null != waiting.entry, waiting::toString);

        gamma.wake();
        await("the follower has the other market too", SWAP_NS,
            () -> waiting.entry.txid == delta.marks(stalled.marketId()).committedTxid());
    }

    void loseBothReplicas()
    {
        blockFeed(gamma);
        append(alpha, 3);
        world.kill(alpha);
        world.kill(beta);
        world.passChecked(20 * SimWorld.FAILOVER_NS);
        connect(gamma, 0).command(Command.PROMOTE, market.definition, gamma, false);
        world.passChecked(10 * SimWorld.FAILOVER_NS);
        connect(gamma, 0).append(marketId); // It would get the txid of an acknowledged frame.
        world.passChecked(SimWorld.FAILOVER_NS);
        Property.S5.check(!gamma.owns(marketId), () -> "the follower has taken over");

        start(beta);
        awaitPair(beta, gamma, LONG_NS);
        world.ledger().assertAcknowledgedIn(world.durable(SimWorld.GAMMA), market);
    }

    void deliverEntriesLate()
    {
        final List<SimReceiver.Lane> lanes = world.network().followerEntriesTo(SimWorld.GAMMA).lanes().stream()
            .filter((lane) -> SimWorld.ALPHA == lane.fromNodeId).toList();
        lanes.forEach((lane) -> lane.isPaused = true);
        append(alpha, 3);
        run(SimNode.HEARTBEAT_NS);
        alpha.pause(LONG_NS);
        await("the follower accepts a session", LONG_NS, () -> gamma.followed.containsKey(marketId));

        final long reportedPosition = history(gamma).lastPosition();
        lanes.forEach((lane) -> lane.isPaused = false);
        IntStream.range(0, 20).forEach((i) -> gamma.stepJournal());
        Property.S6.checkEqual(reportedPosition, history(gamma).lastPosition(), () -> "the end of a log that is being matched");
        awaitPair(beta, gamma, SWAP_NS);
        alpha.wake();
    }

    /** @param frameCount the number of frames that the promoted follower lacks. With none, it lacks an epoch instead. */
    void returnWithLostFrames(final int frameCount, final boolean isBeyondRetention)
    {
        blockFeed(gamma);
        world.network().cut(SimWorld.ALPHA, SimWorld.GAMMA, true); // A restarted owner has new streams.
        if (0 == frameCount)
        {
            world.kill(alpha);
            alpha.start();
            world.network().walLanes().forEach((lane) -> lane.isPaused = false);
            awaitPair(alpha, beta, LONG_NS);
            run(SimNode.HEARTBEAT_NS);
        }

        IntStream.range(0, frameCount).forEach((i) -> append(alpha, 1));
        final long lostEpoch = history(alpha).lastEpoch();
        final long lostTxid = history(alpha).lastTxid();
        forcePromotionOfTheFollower();
        append(gamma, 5);
        if (isBeyondRetention)
        {
            storeSnapshot(gamma);
            deleteEntries(gamma);
        }

        start(alpha);
        final FollowerProgress progress = progress(alpha);
        await("the old owner reports a state", LONG_NS, () -> lostEpoch != history(alpha).lastEpoch() ||
            FollowerState.DIVERGED == progress.state() || FollowerState.FOLLOWING == progress.state());
        final FollowerState firstState = progress.state();
        world.pass(3 * SimNode.REPLICA_TIMEOUT_NS);
        Property.S1.check(lostEpoch == history(alpha).lastEpoch() && lostTxid == history(alpha).lastTxid(),
            () -> "the old owner has discarded its entries without an operator");
        Property.FOLLOWED.check(FollowerState.DIVERGED == firstState && progress.problem().contains("--accept-loss"),
            () -> firstState + ", then " + progress.state() + " " + progress.problem());

        append(gamma, 1);
        progress.acceptLoss();
        awaitFollowing(alpha);
    }

    /** Both replicas die, an operator promotes the follower, and beta becomes its standby with a new disk. */
    private void forcePromotionOfTheFollower()
    {
        world.kill(alpha);
        world.kill(beta);
        beta.replaceDisk();
        world.acceptLoss();
        world.network().followerEntriesTo(SimWorld.GAMMA).lanes().forEach((lane) -> lane.loseTail(Integer.MAX_VALUE));
        heal();
        connect(gamma, 0).command(Command.PROMOTE, market.definition, gamma, true);
        await("the follower is promoted", LONG_NS, () -> isLive(gamma));
        start(beta);
        awaitPair(gamma, beta, LONG_NS);
        run(SWAP_NS); // The owner interrupts the term when it notices that beta is a new process.
    }

    void retryOnOneDisk()
    {
        world.endFaults();
        final SimClient former = connect(alpha, 1);
        await("an append is durable", LONG_NS, former.append(marketId)::isDurable);
        world.kill(beta);
        world.kill(gamma);
        final SimAppend append = former.append(marketId);
        await("the owner has begun a term at W=1", LONG_NS, () -> 1 == view(alpha).w());
        world.passChecked(3 * SimNode.REPLICA_TIMEOUT_NS);
        Property.ALIVE.check(!append.isDurable() && history(alpha).lastTxid() == append.entry.txid, append::toString);

        former.die();
        final SimClient client = connect(alpha, former.clientId);
        client.succeed(former);
        client.repeat(append);
        final SimAppend next = client.append(marketId);
        world.passChecked(3 * SimNode.REPLICA_TIMEOUT_NS);
        Property.ALIVE.check(append.isAnswered() && next.isAnswered(), () -> "no outcome: " + append + ", " + next);

        start(gamma);
        awaitPair(alpha, gamma, 2 * SimNode.REPLICA_TIMEOUT_NS);
        client.repeat(append);
        await("the retry is durable", SWAP_NS, append::isDurable);
    }

    /** The configured standby, which an empty owner asks first, has become the follower. */
    void emptyTheOwner()
    {
        connect(alpha, 0).command(Command.ASSIGN, market.definition, gamma, false);
        awaitPair(alpha, gamma, LONG_NS);
        awaitFollowing(beta);
        blockFeed(beta);
        append(alpha, 3);
        world.kill(alpha);
        alpha.replaceDisk();
        world.kill(gamma);
        start(alpha);
        world.passChecked(5 * SimNode.REPLICA_TIMEOUT_NS);
        Property.S5.check(0 == history(alpha).lastPosition(), () -> "the owner has not waited for its standby");

        start(gamma);
        awaitPair(alpha, gamma, 5 * SimNode.REPLICA_TIMEOUT_NS);
        world.ledger().assertAcknowledgedIn(world.durable(SimWorld.ALPHA), market);
        append(alpha, 1);
        awaitFollowing(beta);
    }

    /**
     * The configured standby has been replaced, and offers a snapshot because retention has deleted its first entries.
     *
     * @param isReleased whether it knows that it has been replaced.
     */
    void emptyTheOwnerBesideAnOldSnapshot(final boolean isReleased)
    {
        append(alpha, 3);
        storeSnapshot(alpha);
        deleteEntries(beta);
        blockFeed(beta);
        if (isReleased)
        {
            connect(alpha, 0).command(Command.ASSIGN, market.definition, gamma, false);
            awaitPair(alpha, gamma, LONG_NS);
            world.kill(beta);
        }
        else
        {
            world.kill(beta);
            world.passChecked(2 * SimNode.REPLICA_TIMEOUT_NS);
            // Like a permit of the coordinators, the confirmation replaces the standby without its knowledge.
            connect(alpha, 0).command(Command.ASSIGN, marketId, "n" + gamma.nodeId, false, true);
            awaitPair(alpha, gamma, LONG_NS);
        }

        append(alpha, 3);
        storeSnapshot(alpha);
        deleteEntries(gamma);
        world.kill(gamma);
        world.kill(alpha);
        alpha.replaceDisk();
        start(alpha);
        start(beta);
        world.passChecked(5 * SimNode.REPLICA_TIMEOUT_NS);
        Property.S5.check(0 == history(alpha).lastPosition(), () -> "the owner has not waited for its last standby");
        final String advice = isReleased ? "Start the market's last standby" : "may have newer entries";
        Property.ALIVE.check(world.errors().stream().anyMatch((error) -> error.contains(advice)), world.errors()::toString);

        start(gamma);
        awaitPair(alpha, gamma, LONG_NS);
        append(alpha, 1);
        awaitFollowing(beta);
    }

    void emptyBothReplicas()
    {
        for (final SimNode node : List.of(alpha, beta))
        {
            world.kill(node);
            node.replaceDisk();
        }

        start(alpha);
        start(beta);
        world.passChecked(5 * SimNode.REPLICA_TIMEOUT_NS);
        Property.S5.check(!isLive(alpha), () -> "the market has started from scratch beside its follower");
        Property.ALIVE.check(view(alpha).problem().contains("--accept-loss"), view(alpha)::problem);

        connect(gamma, 0).command(Command.PROMOTE, market.definition, gamma, true);
        await("the follower has a standby", LONG_NS, () -> isLive(gamma) && 2 == view(gamma).w());
        append(gamma, 1);
        world.ledger().assertAcknowledgedIn(world.durable(SimWorld.GAMMA), market);
    }

    /** Appends frames at once, and waits until they are durable. */
    void append(final SimNode owner, final int count)
    {
        final SimClient client = connect(owner, 0);
        final List<SimAppend> appends = IntStream.range(0, count).mapToObj((i) -> client.append(marketId)).toList();
        await("the appends are durable", SWAP_NS, () -> appends.stream().allMatch(SimAppend::isDurable));
    }

    SimClient connect(final SimNode node, final long clientId)
    {
        final SimClient client = world.addClient(node, clientId);
        await("a client is connected", SWAP_NS, client::isReady);
        run(4 * STEP_NS); // It opens the markets.

        return client;
    }

    void storeSnapshot(final SimNode owner)
    {
        final long txid = view(owner).committedTxid();
        connect(owner, 0).store(market, txid, world.isLossAccepted() ? new byte[1] : world.archive().stateAfter(market, txid));
        await("the snapshot is stored", LONG_NS, () -> null != owner.snapshots().newest(marketId));
        world.passChecked(SimNode.REPLICA_TIMEOUT_NS);
    }

    /** Deletes all of a node's entries but the last. */
    void deleteEntries(final SimNode node)
    {
        world.check();
        node.disk.journal().seal();
        node.disk.journal().retireBefore(node.disk.journal().durableSequence());
    }

    /** Puts the streams that feed a follower under back pressure, until the network is healed. */
    void blockFeed(final SimNode follower)
    {
        world.network().followerEntriesTo(follower.nodeId).sources().forEach((stream) -> stream.block(true));
    }

    void heal()
    {
        new SimNetworkFaults(world).stop();
    }

    void start(final SimNode node)
    {
        heal();
        node.start();
    }

    void awaitPair(final SimNode owner, final SimNode standby, final long limitNs)
    {
        await(owner + " and " + standby + " run at W=2", limitNs,
            () -> isLive(owner) && 2 == view(owner).w() && standby.nodeId == view(owner).partnerNodeId());
    }

    void awaitFollowing(final SimNode node)
    {
        await(node + " has caught up", LONG_NS, () -> FollowerState.FOLLOWING == progress(node).state() && isCaughtUp(node));
    }

    /** Returns whether a node has the whole log of a live owner, and shows it to its readers. */
    boolean isCaughtUp(final SimNode node)
    {
        return world.nodes().stream().filter(this::isLive).map(this::view).anyMatch((owner) ->
            owner.epoch() == history(node).lastEpoch() && owner.position() == history(node).lastPosition() &&
            owner.txid() == node.marks(marketId).committedTxid());
    }

    void await(final String event, final long limitNs, final BooleanSupplier condition)
    {
        final long endNs = world.nowNs() + limitNs;
        while (!condition.getAsBoolean())
        {
            Property.GOES_ON.check(world.nowNs() < endNs, () -> "timed out waiting until " + event + ": " + describeNodes());
            world.advance(STEP_NS);
            world.round();
            world.check();
        }
    }

    void run(final long durationNs)
    {
        final long endNs = world.nowNs() + durationNs;
        await("the time has passed", LONG_NS, () -> world.nowNs() >= endNs);
    }

    private List<String> describeNodes()
    {
        return world.nodes().stream().filter(SimNode::isRunning).map((node) -> node + " is " + view(node).state() + " at W=" +
            view(node).w() + " " + view(node).problem() + ", " + progress(node).state() + " at position " +
            history(node).lastPosition() + " " + progress(node).problem()).toList();
    }

    boolean isLive(final SimNode node)
    {
        return node.owns(marketId) && OwnerState.LIVE == view(node).state();
    }

    OwnerView view(final SimNode node)
    {
        return node.owned.get(marketId);
    }

    FollowerProgress progress(final SimNode node)
    {
        return node.replicas.get(marketId).followerProgress();
    }

    MarketHistory history(final SimNode node)
    {
        return node.disk.journal().markets().getOrCreate(marketId);
    }
}
