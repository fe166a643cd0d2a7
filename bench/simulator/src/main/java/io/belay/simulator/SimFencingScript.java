package io.belay.simulator;

import io.belay.replication.MarketDefinition;
import io.belay.sbe.client.Command;

import java.util.List;

/**
 * The steps of the scenarios about forced promotions. Alpha and beta are the old site, and gamma and delta the new one.
 * Acknowledged appends are lost here by design, so the checks do not use the ledger.
 */
final class SimFencingScript
{
    private static final int DIVERGED = 4;
    private static final long MOMENT_NS = 3 * SimNode.HEARTBEAT_NS;

    private final SimWorld world;
    private final SimScript script;
    private final MarketDefinition market;
    private final SimNode alpha;
    private final SimNode beta;
    private final SimNode gamma;
    /** The same as gamma in a world of three nodes. */
    private final SimNode delta;

    SimFencingScript(final SimWorld world, final SimScript script)
    {
        this.world = world;
        this.script = script;
        market = world.markets().get(0);
        alpha = world.node(SimWorld.ALPHA);
        beta = world.node(SimWorld.BETA);
        gamma = world.node(SimWorld.GAMMA);
        delta = world.node(world.nodes().size());
    }

    void returnFromAPartition()
    {
        promoteInAPartition();
        world.network().heal();
        world.pass(MOMENT_NS);
        checkFenced(alpha, beta);
        checkAccepts(gamma);

        Property.FENCED.check(world.errors().stream().anyMatch((error) -> error.contains("This node keeps txids 9 to 9,")),
            () -> "the extra frame is not reported: " + world.errors());
        command(gamma, Command.ASSIGN, alpha, false);
        checkFenced(alpha);
        command(gamma, Command.ASSIGN, alpha, true);
        command(gamma, Command.HANDOVER, alpha, false);
        checkAccepts(alpha);
        Property.FOLLOWS.check(!isDiverged(alpha), () -> alpha + " is still reported as diverged");
    }

    void restartBesideASlowLink()
    {
        promoteInAPartition();
        restart(alpha, beta);
        cutSites();
        for (int i = 0; i < 20; i++)
        {
            world.pass(SimNode.HEARTBEAT_NS / 2);
            Property.FENCED.check(!script.isLive(alpha), () -> alpha + " resumes before the other nodes could respond");
            if (5 == i)
            {
                world.network().heal();
            }
        }

        checkFenced(alpha, beta);
    }

    void restartWithoutTheSpares()
    {
        world.kill(gamma);
        world.kill(delta);
        restart(alpha, beta);
        world.pass(7 * SimNode.HEARTBEAT_NS);
        Property.ALIVE.check(script.isLive(alpha), () -> alpha + " still waits for the spares");

        gamma.start();
        delta.start();
        restart(alpha, beta);
        world.pass(MOMENT_NS);
        Property.ALIVE.check(script.isLive(alpha), () -> alpha + " waits although all nodes have responded");
    }

    void restartWhileFenced()
    {
        promoteInAPartition();
        meet();
        restart(alpha, beta);
        cutSites();
        script.settle();
        checkFenced(alpha, beta);

        command(beta, Command.PROMOTE, beta, false);
        checkFenced(alpha, beta);
    }

    /** The old site loses its fences, as if it had crashed before it stored them. The promoted node is gone by then. */
    void returnTwice()
    {
        promoteInAPartition();
        world.kill(gamma);
        script.settle();
        meet();
        checkFenced(alpha, beta);

        List.of(alpha, beta).forEach((node) -> node.disk.fences.clear());
        restart(alpha, beta);
        cutSites();
        script.settle();
        checkAccepts(alpha);
        meet();
        checkFenced(alpha, beta);
        checkAccepts(delta);
    }

    void fenceOnlyTheStandby()
    {
        promoteInAPartition();
        world.network().peersTo(alpha.nodeId).lanes().forEach((lane) -> lane.isPaused = true);
        connect(beta, gamma);
        world.pass(MOMENT_NS);
        Property.FENCED.check(!accepts(alpha), () -> beta + " acknowledges for " + alpha);

        world.network().peersTo(alpha.nodeId).lanes().forEach((lane) -> lane.isPaused = false);
        script.settle();
        checkFenced(alpha, beta);
    }

    void forceTheOldSiteAgain()
    {
        promoteInAPartition();
        final SimClient operator = script.addReadyClient(delta);
        world.network().cut(gamma.nodeId, delta.nodeId, true);
        operator.command(Command.PROMOTE, market, delta, true);
        script.settle();
        meet();
        checkAccepts(delta);

        cutSites();
        command(alpha, Command.PROMOTE, alpha, true);
        checkAccepts(alpha);
        meet();
        checkFenced(gamma, delta);
        checkAccepts(alpha);
    }

    void forceTwoNodesAtOnce()
    {
        leaveCopyAtGamma();
        world.acceptLoss();
        cutSites();
        final SimClient operator = script.addReadyClient(beta);
        world.network().cut(alpha.nodeId, beta.nodeId, true);
        operator.command(Command.PROMOTE, market, beta, true);
        command(gamma, Command.PROMOTE, gamma, true);
        connect(alpha, beta);
        script.settle();
        checkAccepts(beta);
        checkAccepts(gamma);

        final boolean isBetaHigher = script.view(beta).epoch() > script.view(gamma).epoch();
        meet();
        checkFenced(isBetaHigher ? gamma : beta);
        checkAccepts(isBetaHigher ? beta : gamma);
    }

    void continueAtAReplacedOwner()
    {
        world.acceptLoss();
        world.kill(alpha);
        command(beta, Command.PROMOTE, beta, false);
        command(beta, Command.ASSIGN, gamma, false);
        command(beta, Command.HANDOVER, gamma, false);
        command(gamma, Command.ASSIGN, delta, false);
        checkAccepts(gamma);

        world.kill(beta);
        script.endSources();
        alpha.start();
        cutSites();
        script.settle();
        script.addReadyClient(alpha).command(Command.ASSIGN, market.marketId(), "", true, true);
        script.settle();
        checkAccepts(alpha);
        meet();
        checkFenced(gamma, delta);
        checkAccepts(alpha);
    }

    void returnWithEmptyDisks()
    {
        promoteInAPartition();
        meet();
        replaceOldSite();
        script.settle();
        Property.FENCED.check(!alpha.owns(market.marketId()) && !isDiverged(alpha), () -> script.view(alpha).problem());

        command(gamma, Command.ASSIGN, alpha, false);
        command(gamma, Command.HANDOVER, alpha, false);
        checkAccepts(alpha);
    }

    void meetAnotherCluster()
    {
        promoteInAPartition();
        replaceOldSite();
        cutSites();
        script.settle();
        checkAccepts(alpha);
        meet();
        checkAccepts(alpha);
        checkAccepts(gamma);
    }

    void meetALogOfUnknownOrigin()
    {
        world.acceptLoss();
        cutSites();
        command(gamma, Command.PROMOTE, gamma, true);
        meet();
        checkFenced(alpha, beta);
        Property.FENCED.check(world.errors().stream().anyMatch((error) -> error.contains("does not identify its cluster")),
            () -> "the unknown origin is not reported: " + world.errors());
    }

    void promoteFollowerBesideAReplica()
    {
        enableFencing();
        final SimClient operator = script.addReadyClient(delta);
        alpha.pause(2 * SimNode.HEARTBEAT_NS);
        // The owner wakes after the request's timeout. Its refusal and its status arrive in either order, and both suffice.
        checkRefused(operator, "node 'n1' (owns the market and is running, and this node is only a follower|responds)");

        world.kill(alpha);
        beta.pauseJournal(SimNode.REPLICA_TIMEOUT_NS);
        checkRefused(operator, "node 'n2' responds");
        checkAccepts(beta);
        alpha.start();
    }

    /** No entry records that the last frame of the old site was acknowledged, and no other node could become the standby. */
    void promoteFollowerAtMinimumW()
    {
        enableFencing();
        world.acceptLoss();
        cutSites();
        final SimAppend append = script.addReadyClient(alpha).append(market.marketId());
        world.roundsUntil(100_000, append::isDurable);
        final long lastTxid = script.view(alpha).committedTxid();
        world.kill(alpha);
        world.kill(beta);
        world.network().followerLanes().forEach((lane) -> lane.loseTail(Integer.MAX_VALUE));
        script.endSources();

        final String reply = command(gamma, Command.PROMOTE, gamma, true);
        Property.FENCED.check(reply.startsWith("DONE W=1 accepting no appends") && !accepts(gamma), () -> reply);
        alpha.start();
        beta.start();
        script.settle();
        checkFenced(alpha, beta);
        for (final SimNode node : List.of(alpha, beta))
        {
            Property.FENCED.checkEqual(lastTxid, node.replicas.get(market.marketId()).durableTxid(),
                () -> "last txid of " + node);
        }

        command(gamma, Command.ASSIGN, alpha, true);
        checkAccepts(gamma);
        beta.replicas.get(market.marketId()).followerProgress().acceptLoss();
        script.settle();
        Property.FOLLOWS.check(!isDiverged(beta), () -> beta + " does not follow");
    }

    private void checkRefused(final SimClient operator, final String reasonPattern)
    {
        operator.command(Command.PROMOTE, market, operator.node, true);
        script.settle();
        Property.FENCED.check(operator.lastCommandReply.matches("REFUSED.*" + reasonPattern + ".*"),
            () -> "a follower is promoted beside a replica: " + operator.lastCommandReply);
    }

    private void enableFencing()
    {
        world.enableFencing();
        restart(world.nodes().toArray(SimNode[]::new));
        script.settle();
    }

    private void leaveCopyAtGamma()
    {
        command(alpha, Command.ASSIGN, gamma, false);
        command(alpha, Command.ASSIGN, beta, false);
    }

    /** Afterwards each site has a pair of replicas, and has acknowledged another frame under the same txid. */
    private void promoteInAPartition()
    {
        leaveCopyAtGamma();
        world.acceptLoss();
        cutSites();
        script.settle();
        command(gamma, Command.PROMOTE, gamma, true);
        checkAccepts(gamma);
        checkAccepts(alpha);
    }

    private void cutSites()
    {
        for (final SimNode old : List.of(alpha, beta))
        {
            for (final SimNode remote : List.of(gamma, delta))
            {
                world.network().cut(old.nodeId, remote.nodeId, true);
                world.network().cut(remote.nodeId, old.nodeId, true);
            }
        }
    }

    private void connect(final SimNode one, final SimNode other)
    {
        world.network().cut(one.nodeId, other.nodeId, false);
        world.network().cut(other.nodeId, one.nodeId, false);
    }

    private void meet()
    {
        world.network().heal();
        script.settle();
    }

    /** Also heals the network. */
    private void restart(final SimNode... nodes)
    {
        List.of(nodes).forEach(world::kill);
        script.endSources();
        List.of(nodes).forEach(SimNode::start);
    }

    private void replaceOldSite()
    {
        List.of(alpha, beta).forEach(world::kill);
        List.of(alpha, beta).forEach(SimNode::replaceDisk);
        script.endSources();
        List.of(alpha, beta).forEach(SimNode::start);
    }

    private String command(final SimNode node, final Command command, final SimNode target, final boolean isLossAccepted)
    {
        final SimClient operator = script.addReadyClient(node);
        operator.command(command, market, target, isLossAccepted);
        script.settle();
        script.settle();
        return operator.lastCommandReply;
    }

    private boolean accepts(final SimNode node)
    {
        final SimAppend append = script.addReadyClient(node).append(market.marketId());
        script.settle();
        return append.isDurable();
    }

    private void checkAccepts(final SimNode node)
    {
        Property.ALIVE.check(accepts(node), () -> node + " accepts no appends: " + script.view(node).problem());
    }

    private void checkFenced(final SimNode... nodes)
    {
        for (final SimNode node : nodes)
        {
            Property.FENCED.check(!node.owns(market.marketId()) && !accepts(node), () -> node + " continues the old history");
            Property.FENCED.check(isDiverged(node), () -> node + " does not show that it has diverged");
        }
    }

    private boolean isDiverged(final SimNode node)
    {
        return DIVERGED == node.replicas.get(market.marketId()).stateCode();
    }
}
