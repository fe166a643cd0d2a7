package io.belay.simulator;

import static io.belay.simulator.SimFollowerScript.LONG_NS;
import static io.belay.simulator.SimFollowerScript.SWAP_NS;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

import io.belay.replication.MarketDefinition;
import io.belay.replication.OwnerView;
import io.belay.sbe.client.Command;
import io.belay.sbe.repair.FollowerState;

/**
 * The steps of the scenarios about the site commands. Alpha and beta are at one site, and own all markets at first. The other
 * nodes are at a second site. The checks apply to the first market.
 */
final class SimSiteScript
{
    private static final long SILENCE_NS = 2 * SimNode.REPLICA_TIMEOUT_NS;
    private static final int REPLY_BEATS_MAX = 300;

    private final SimWorld world;
    private final SimFollowerScript steps;
    private final SimNode alpha;
    private final SimNode beta;
    private final SimNode gamma;
    /** The same as gamma in a world of three nodes. */
    private final SimNode delta;
    private final Map<SimNode, SimClient> loadClients = new HashMap<>();

    SimSiteScript(final SimWorld world)
    {
        this.world = world;
        steps = new SimFollowerScript(world);
        alpha = steps.alpha;
        beta = steps.beta;
        gamma = steps.gamma;
        delta = world.node(world.nodes().size());

        world.nodes().forEach(world::kill);
        List.of(gamma, delta).forEach((node) -> node.site = "remote");
        world.nodes().forEach(steps::start);
        completeSwitch(alpha, beta);
        steps.append(alpha, 1);
        awaitRemoteSite();
    }

    /** Switches back and forth, and kills the old owner one step later each time, until a switch ends before the kill. */
    void switchWithKills()
    {
        boolean isInterrupted = true;
        for (int step = 1; isInterrupted; step++)
        {
            final SimNode source = 1 == step % 2 ? alpha : gamma;
            final SimNode target = alpha == source ? gamma : alpha;
            final SimClient operator = begin(target, Command.SITE_SWITCH, false);
            for (int i = 0; i < step; i++)
            {
                final List<String> before = terms();
                awaitUnderLoad(() -> !operator.lastCommandReply.isEmpty() || !before.equals(terms()));
            }

            isInterrupted = operator.lastCommandReply.isEmpty();
            Property.ALIVE.check(isInterrupted || operator.lastCommandReply.startsWith("DONE"), () -> operator.lastCommandReply);
            world.kill(source);
            world.passChecked(0 == step % 3 ? SILENCE_NS : SimNode.HEARTBEAT_NS); // With and without a failover.
            steps.start(source);

            final SimNode standby = alpha == target ? beta : delta;
            completeSwitch(target, standby);
            steps.append(target, 1);
            world.refreshDurable();
            world.ledger().assertAcknowledgedIn(world.durable(target.nodeId), steps.market);
            world.ledger().assertAcknowledgedIn(world.durable(standby.nodeId), steps.market);
            world.nodes().stream().filter((node) -> node != target && node != standby).forEach(steps::awaitFollowing);
        }
    }

    void promoteAndReturn()
    {
        final String end = endOfLog(gamma);
        final long endTxid = steps.history(gamma).lastTxid();
        steps.append(alpha, 3);
        awaitRemoteSite();
        expect("REFUSED", "still responds", run(gamma, Command.SITE_PROMOTE, true));
        expect("REFUSED", "whose owner does not respond", truncate(gamma, end));

        loseOldSite();
        expect("DONE", "", truncate(gamma, end));
        // Delta is ahead now, but it does not answer in time.
        delta.pause(SILENCE_NS);
        expect("DONE", "", run(gamma, Command.SITE_PROMOTE, true));
        expect("DONE", "no market needs", run(gamma, Command.SITE_PROMOTE, true));
        steps.append(gamma, 1);
        List.of(alpha, beta).forEach(steps::start);
        world.pass(SILENCE_NS);

        for (final SimNode node : List.of(delta, alpha, beta))
        {
            expect("REFUSED", "txids " + (endTxid + 1) + " to " + (endTxid + 3), run(node, Command.REJOIN, false));
            checkKeeps(node, endTxid + 3);
            expect("DONE", "follows again", run(node, Command.REJOIN, true));
        }

        completeSwitch(alpha, beta);
        Property.S3.checkEqual(endTxid + 1, steps.history(alpha).lastTxid(), () -> "the last txid after the switch back");
        steps.append(alpha, 1);
    }

    void promoteBesideASlowFollower()
    {
        final String end = endOfLog(gamma);
        steps.append(alpha, 3);
        awaitRemoteSite();
        loseOldSite();
        expect("DONE", "", truncate(gamma, end));

        delta.pause(7 * SimNode.HEARTBEAT_NS);
        expect("DONE", "this node owns", run(gamma, Command.SITE_PROMOTE, true));
        steps.awaitPair(gamma, delta, LONG_NS);
        steps.append(gamma, 1);
    }

    void promoteBesideTheStandby()
    {
        steps.connect(alpha, 0).command(Command.ASSIGN, steps.market.definition, gamma, false);
        steps.awaitPair(alpha, gamma, LONG_NS);
        steps.run(SWAP_NS);
        steps.awaitFollowing(delta);
        gamma.pauseJournal(2 * SILENCE_NS); // It has not taken over yet.
        List.of(alpha, beta).forEach(world::kill);
        world.passChecked(SILENCE_NS);
        expect("REFUSED", "has every acknowledged append", run(delta, Command.SITE_PROMOTE, true));

        gamma.wake();
        List.of(alpha, beta).forEach(steps::start);
        completeSwitch(gamma, delta);
    }

    void truncateAndFollowAgain()
    {
        completeSwitch(gamma, delta);
        steps.append(gamma, 1);
        final String endAsStandby = endOfLog(delta);
        completeSwitch(alpha, beta);
        steps.append(alpha, 1);
        awaitRemoteSite();
        final String end = endOfLog(delta);
        steps.append(alpha, 3);
        awaitRemoteSite();
        final long lastTxid = steps.history(alpha).lastTxid();

        loseOldSite();
        expect("DONE", "", truncate(gamma, end));
        expect("REFUSED", "was the owner or the standby", truncate(delta, endAsStandby));
        expect("DONE", "", truncate(delta, end));
        world.kill(gamma);
        List.of(gamma, alpha, beta).forEach(steps::start);
        awaitRemoteSite();

        completeSwitch(gamma, delta);
        for (final SimNode node : world.nodes())
        {
            Property.S1.checkEqual(lastTxid, steps.history(node).lastTxid(), () -> "the last txid of " + node);
        }

        // An empty node gets each entry once, although the owner's journal has some twice.
        world.kill(beta);
        beta.replaceDisk();
        steps.start(beta);
        steps.append(gamma, 1);
        steps.awaitFollowing(beta);
    }

    void rejoinWithoutAnOwner()
    {
        final long lastTxid = promoteAfterALostFrame();
        steps.start(alpha);
        steps.await("the old owner has diverged", LONG_NS, () -> FollowerState.DIVERGED == steps.progress(alpha).state());

        cutSites();
        expect("FAILED", "no owner responds", run(alpha, Command.REJOIN, true));
        steps.heal();
        world.pass(2 * SILENCE_NS);
        checkKeeps(alpha, lastTxid);
        expect("DONE", "follows again", run(alpha, Command.REJOIN, true));
    }

    void rejoinAsTheStandby()
    {
        cutSites();
        world.kill(alpha);
        alpha.start();
        world.passChecked(SILENCE_NS);
        steps.await("a new epoch is live", LONG_NS, () -> steps.isLive(alpha) || steps.isLive(beta));
        final long lastTxid = promoteAfterALostFrame();
        steps.start(alpha);
        world.pass(SILENCE_NS);

        expect("REFUSED", "txids " + lastTxid + " to " + lastTxid, run(alpha, Command.REJOIN, false));
        checkKeeps(alpha, lastTxid);
        expect("DONE", "follows again", run(alpha, Command.REJOIN, true));
        steps.awaitPair(gamma, alpha, LONG_NS);
        steps.append(gamma, 1);
    }

    /** Returns the last txid of the old site. */
    private long promoteAfterALostFrame()
    {
        cutSites();
        steps.append(steps.isLive(alpha) ? alpha : beta, 1);
        final long lastTxid = steps.history(alpha).lastTxid();
        loseOldSite();
        expect("DONE", "this node owns", run(gamma, Command.SITE_PROMOTE, true));

        return lastTxid;
    }

    private void loseOldSite()
    {
        world.acceptLoss();
        List.of(alpha, beta).forEach(world::kill);
        world.network().followerLanes().forEach((lane) -> lane.loseTail(Integer.MAX_VALUE));
        steps.heal();
        world.pass(SimNode.REPLICA_TIMEOUT_NS + 2 * SimNode.HEARTBEAT_NS);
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

    private void awaitRemoteSite()
    {
        List.of(gamma, delta).forEach(steps::awaitFollowing);
    }

    /** Repeats the switch while it is refused, as it is until the nodes have caught up. It may leave out no market. */
    private void completeSwitch(final SimNode owner, final SimNode standby)
    {
        String reply = run(owner, Command.SITE_SWITCH, false);
        for (int i = 0; i < 3 && reply.startsWith("REFUSED"); i++)
        {
            reply = run(owner, Command.SITE_SWITCH, false);
        }

        expect("DONE", "", reply);
        for (final MarketDefinition market : world.markets())
        {
            final OwnerView view = (owner.owns(market.marketId()) ? owner : standby).owned.get(market.marketId());
            Property.ALIVE.check(view.isOwner() && 2 == view.w() && world.node(view.partnerNodeId()).site.equals(owner.site),
                () -> market.name() + " is not at the site of " + owner + ": " + terms());
        }

        if (!owner.owns(steps.marketId))
        {
            steps.connect(standby, 0).command(Command.HANDOVER, steps.market.definition, owner, false);
        }

        steps.awaitPair(owner, standby, LONG_NS);
    }

    private List<String> terms()
    {
        return world.nodes().stream().filter(SimNode::isRunning).map(steps::view)
            .map((view) -> view.isOwner() ? view.state() + " W=" + view.w() + " " + view.partnerNodeId() : "-").toList();
    }

    private void awaitUnderLoad(final BooleanSupplier condition)
    {
        steps.await("the switch takes a step", LONG_NS, () ->
        {
            for (final SimNode node : world.nodes())
            {
                final SimClient client = loadClients.compute(
                    node, (key, known) -> null == known || known.isGone() ? world.addClient(node) : known);
                if (client.isReady() && node.owns(steps.marketId) && 0 == world.random().nextInt(16))
                {
                    client.append(steps.marketId);
                }
            }

            return condition.getAsBoolean();
        });
    }

    private String endOfLog(final SimNode node)
    {
        return steps.history(node).lastPosition() + ":" + steps.history(node).lastTxid();
    }

    private String truncate(final SimNode node, final String end)
    {
        final SimClient operator = steps.connect(node, 0);
        operator.command(Command.TRUNCATE, steps.marketId, end, true);

        return awaitReply(operator);
    }

    private String run(final SimNode node, final Command command, final boolean isLossAccepted)
    {
        return awaitReply(begin(node, command, isLossAccepted));
    }

    private SimClient begin(final SimNode node, final Command command, final boolean isLossAccepted)
    {
        final SimClient operator = steps.connect(node, 0);
        operator.command(command, 0, "", isLossAccepted);

        return operator;
    }

    private String awaitReply(final SimClient operator)
    {
        world.passUntil(REPLY_BEATS_MAX, () -> !operator.lastCommandReply.isEmpty());

        return operator.lastCommandReply;
    }

    private void checkKeeps(final SimNode node, final long lastTxid)
    {
        world.pass(SimNode.REPLICA_TIMEOUT_NS);
        Property.S1.checkEqual(lastTxid, steps.history(node).lastTxid(), () -> "the last txid of " + node + " without consent");
        Property.FENCED.check(!node.owns(steps.marketId), () -> node + " owns the market");
    }

    private static void expect(final String code, final String text, final String reply)
    {
        Property.GOES_ON.check(reply.startsWith(code) && reply.contains(text),
            () -> "expected " + code + " '" + text + "', but the reply is " + reply);
    }
}
