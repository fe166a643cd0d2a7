package io.belay.simulator;

import io.belay.replication.MarketDefinition;
import io.belay.sbe.client.Command;
import io.belay.simulator.SimMarketList.Request;
import io.belay.simulator.SimMarketList.Verb;

import java.util.List;
import java.util.stream.Stream;

/** The steps of the scenarios about the market list. Alpha owns the first configured market, and beta is its standby. */
final class SimMarketScript
{
    private static final long SETTLE_NS = 4 * SimNode.REPLICA_TIMEOUT_NS;
    private static final long STALL_NS = 100 * SETTLE_NS;
    private static final int ROUNDS = 30;

    private final SimWorld world;
    private final SimMarketList list;
    private final SimNode alpha;
    private final SimNode beta;
    private final MarketDefinition configured;
    private final MarketDefinition created;
    private final long marketId;

    SimMarketScript(final SimWorld world)
    {
        this.world = world;
        list = world.marketList();
        alpha = world.node(SimWorld.ALPHA);
        beta = world.node(SimWorld.BETA);
        configured = world.markets().get(0);
        created = list.creatable.get(0);
        marketId = configured.marketId();
    }

    void createWithASlowStandby()
    {
        beta.marketHost().mishap = SimMarketHost.Mishap.SLOW_STORE;
        list.complete(alpha, Verb.CREATE, created);
    }

    void editDefaultsDuringACreation()
    {
        alpha.marketHost().mishap = SimMarketHost.Mishap.DEATH_AFTER_STORE;
        list.begin(alpha, Verb.CREATE, List.of(created));
        rounds();
        world.nodes().forEach((node) -> list.editDefaults(node, beta, alpha));
        heal();
        Property.PLACED.check(alpha.owns(created.marketId()), () -> "the recorded owner has not begun the market");
    }

    void createAtTwoNodes()
    {
        list.editDefaults(beta, beta, alpha);
        final List<Request> requests =
            world.nodes().stream().map((node) -> list.begin(node, Verb.CREATE, List.of(created))).toList();
        heal();
        Property.PLACED.check(requests.stream().noneMatch(Request::hasSucceeded), requests::toString);
        list.complete(beta, Verb.FORCE_DELETE, created);
    }

    void closeWithAnAppendInFlight()
    {
        final SimClient client = connect(alpha);
        pauseReplication();
        final SimAppend append = client.append(marketId);
        rounds();
        final Request close = list.begin(alpha, Verb.CLOSE, List.of(configured));
        rounds();
        heal();
        Property.AGREED.check(append.isDurable() && close.hasSucceeded(), () -> append + ", " + close);
    }

    void closeWithoutTheStandby()
    {
        stallControl(beta);
        list.run(alpha, Verb.CLOSE, configured);
        world.kill(alpha);
        world.passChecked(SETTLE_NS);
        requireAppend(beta);
        heal();
        list.complete(owner(), Verb.CLOSE, configured);
    }

    void closeAtADeposedOwner()
    {
        final SimClient operator = connect(beta);
        pauseReplication();
        world.network().cut(SimWorld.BETA, SimWorld.ALPHA, true);
        operator.command(Command.PROMOTE, configured, beta, false);
        world.passChecked(3 * SimNode.HEARTBEAT_NS); // Neither node takes the other for dead yet.
        requireAppend(beta);
        world.network().peerLanes().forEach((lane) -> lane.messages.clear());
        world.network().heal();
        list.begin(alpha, Verb.CLOSE, List.of(configured));
        rounds();
        heal();
        list.complete(owner(), Verb.CLOSE, configured);
    }

    void replaceTheOwnersDisk()
    {
        list.complete(alpha, Verb.CLOSE, configured);
        beta.driftClock(-1000); // Beta does not take over.
        replaceDisk(alpha);
        append(alpha);
        beta.driftClock(0);
        heal();
        list.complete(owner(), Verb.CLOSE, configured);
    }

    void replaceTheStandbysDisk()
    {
        list.complete(alpha, Verb.CREATE, created);
        list.complete(alpha, Verb.CLOSE, configured);
        replaceDisk(beta);
        world.kill(alpha);
        world.passChecked(SETTLE_NS);
        append(beta);
        heal();
        list.complete(owner(), Verb.CLOSE, configured);
    }

    void retryAfterAClose()
    {
        final SimAppend append = requireAppend(alpha);
        list.complete(alpha, Verb.CLOSE, configured);
        append.client.repeat(append);
        rounds();
        Property.S9.check(append.isDurable(), append::toString);
        world.nodes().forEach(world::kill);
        heal();
        append(owner());
    }

    void deleteWhileANodeIsAway()
    {
        list.complete(alpha, Verb.CREATE, created);
        list.complete(alpha, Verb.CLOSE, created);
        list.complete(alpha, Verb.CLOSE, configured);
        world.kill(beta);
        list.complete(alpha, Verb.FORCE_DELETE, created);
        list.complete(alpha, Verb.FORCE_DELETE, configured);
        world.kill(alpha);
        heal();
        Property.GONE.check(!list.run(alpha, Verb.CREATE, created).hasSucceeded(), () -> "a deleted name is reused");
    }

    void deleteBeforeAReader()
    {
        list.run(alpha, Verb.DELETE, configured);
        beta.disk.neededMarketIds.add(marketId);
        list.complete(alpha, Verb.CLOSE, configured);
        list.run(alpha, Verb.DELETE, configured);
        beta.disk.neededMarketIds.clear();
        list.complete(alpha, Verb.DELETE, configured);
    }

    void deleteBeforeAFollower()
    {
        world.network().followerEntriesTo(SimWorld.GAMMA).sources().forEach((stream) -> stream.block(true));
        requireAppend(alpha);
        list.complete(alpha, Verb.CLOSE, configured);
        Property.NEEDED.check(!list.run(alpha, Verb.DELETE, configured).hasSucceeded(), () -> "the follower lacks a frame");
        heal();
        list.complete(alpha, Verb.DELETE, configured);
    }

    /** @param staleNodeId the replica that the follower replaces, and that later reaches only the coordinators. */
    void returnAfterADeletion(final int staleNodeId)
    {
        final SimNode stale = world.node(staleNodeId);
        world.kill(stale);
        world.passChecked(SETTLE_NS);
        list.complete(owner(), Verb.CLOSE, configured);
        list.complete(owner(), Verb.FORCE_DELETE, configured);
        world.passChecked(SETTLE_NS);
        world.nodes().stream().filter(SimNode::isRunning).forEach(world::kill);
        stale.start();
        world.passChecked(3 * SETTLE_NS);
        append(stale);
        heal();
    }

    /** The node starts with an empty disk, and is slow to store the market list. */
    private void replaceDisk(final SimNode node)
    {
        world.kill(node);
        node.replaceDisk();
        node.start();
        stallControl(node);
        world.passChecked(SETTLE_NS);
    }

    private static void stallControl(final SimNode node)
    {
        node.marketHost().stall(node.marketHost().tasks.control(), STALL_NS);
    }

    private void pauseReplication()
    {
        Stream.concat(world.network().walLanes().stream(), world.network().ackLanes().stream())
            .forEach((lane) -> lane.isPaused = true);
    }

    private SimNode owner()
    {
        return alpha.owns(marketId) ? alpha : beta;
    }

    private SimClient connect(final SimNode node)
    {
        final SimClient client = world.addClient(node, 1 + world.clients().size());
        rounds();

        return client;
    }

    private SimAppend append(final SimNode node)
    {
        return append(node, configured);
    }

    private SimAppend append(final SimNode node, final MarketDefinition market)
    {
        final SimAppend append = connect(node).append(market.marketId());
        rounds();

        return append;
    }

    private SimAppend requireAppend(final SimNode node)
    {
        return requireAppend(node, configured);
    }

    SimAppend requireAppend(final SimNode node, final MarketDefinition market)
    {
        final SimAppend append = append(node, market);
        Property.ALIVE.check(append.isDurable(), append::toString);

        return append;
    }

    private void rounds()
    {
        world.roundsUntil(ROUNDS, () -> false);
    }

    private void heal()
    {
        final SimActs acts = new SimActs(world);
        acts.repair();
        world.passChecked(SETTLE_NS);
        acts.markets().checkAgreed();
    }
}
