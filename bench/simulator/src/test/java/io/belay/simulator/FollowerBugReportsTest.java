package io.belay.simulator;

import static io.belay.simulator.FollowerWorlds.play;
import static io.belay.simulator.FollowerWorlds.playWithTwoLocalFollowers;
import static io.belay.simulator.SimFollowerScript.LONG_NS;
import static io.belay.simulator.SimFollowerScript.SWAP_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;

import io.belay.sbe.client.Command;
import io.belay.sbe.repair.FollowerState;
import org.junit.jupiter.api.Test;

/**
 * The situations of public bug reports about the asynchronous replicas of other systems. Those about memory and disk space are in
 * {@code FollowerFeedTest} and {@code FollowerRetentionAgentTest}.
 */
class FollowerBugReportsTest
{
    /** patroni/patroni#1307, sorintlab/stolon#173 */
    @Test
    void shouldNotFailOverToAFollowerWhenBothReplicasDie()
    {
        play(Mix.FOLLOWERS, SimFollowerScript::loseBothReplicas);
    }

    /** patroni/patroni#2587 */
    @Test
    void shouldNotPromoteARemoteFollowerWhileTheOldSiteRuns()
    {
        play(Mix.FOLLOWERS_SITES, (s) ->
        {
            final SimNode remote = s.world.node(FollowerWorlds.DELTA);
            List.of(s.alpha, s.beta, s.gamma).forEach((node) -> cut(s.world, node, remote));
            s.append(s.alpha, 3);
            s.connect(remote, 0).command(Command.PROMOTE, s.market.definition, remote, false);
            s.world.passChecked(10 * SimNode.REPLICA_TIMEOUT_NS);
            assertFalse(remote.owns(s.marketId));

            s.append(s.alpha, 3);
            s.heal();
            s.awaitFollowing(remote);
        });
    }

    /** patroni/patroni#2118 */
    @Test
    void shouldKeepAndReportTheFramesOfAForkedHistory()
    {
        play(Mix.FOLLOWERS_SNAPSHOTS, (s) -> s.returnWithLostFrames(3, false));
    }

    /** sorintlab/stolon#699 */
    @Test
    void shouldDropAnUncommittedForkWithoutAnOperator()
    {
        play(Mix.FOLLOWERS, (s) ->
        {
            final SimClient client = s.connect(s.alpha, 0);
            s.await("an append is durable", SWAP_NS, client.append(s.marketId)::isDurable);
            cut(s.world, s.alpha, s.beta);
            final SimAppend forked = client.append(s.marketId);
            s.run(SimNode.HEARTBEAT_NS);
            s.world.kill(s.alpha);
            s.world.network().lanesBetween(SimWorld.ALPHA, SimWorld.BETA).forEach((lane) -> lane.loseTail(Integer.MAX_VALUE));
            s.awaitPair(s.beta, s.gamma, LONG_NS);
            assertEquals(forked.entry.txid - 1, s.history(s.beta).lastTxid());

            s.append(s.beta, 2);
            s.start(s.alpha);
            s.awaitFollowing(s.alpha);
            assertEquals(s.market.committed(s.world), s.world.durable(SimWorld.ALPHA).frames(s.market));
        });
    }

    /** apache/bookkeeper#1591 */
    @Test
    void shouldReplaceTheStandbyOnceStalledCoordinatorsRespond()
    {
        play(Mix.FOLLOWERS, (world) -> { }, (s) ->
        {
            s.world.nodes().forEach(s.world.coordinators()::cutOrJoin);
            s.world.kill(s.beta);
            final SimAppend append = s.connect(s.alpha, 0).append(s.marketId);
            s.world.passChecked(5 * SimNode.REPLICA_TIMEOUT_NS);
            assertFalse(append.isDurable());
            assertEquals(SimWorld.BETA, s.view(s.alpha).partnerNodeId());

            s.world.endFaults();
            s.awaitPair(s.alpha, s.gamma, 2 * SimNode.REPLICA_TIMEOUT_NS);
            s.append(s.alpha, 3);
        });
    }

    /** apache/bookkeeper#611: here, whichever node is the standby is slow. */
    @Test
    void shouldSwapASlowStandbyOnlyOnce()
    {
        play(Mix.FOLLOWERS, (s) ->
        {
            final SimClient client = s.connect(s.alpha, 0);
            final List<Integer> standbys = new ArrayList<>(List.of(SimWorld.BETA));
            for (int i = 0; i < 60; i++)
            {
                final int standby = s.view(s.alpha).partnerNodeId();
                if (standby != standbys.get(standbys.size() - 1))
                {
                    standbys.add(standby);
                }

                s.world.node(standby).pauseJournal(4 * SimNode.HEARTBEAT_NS);
                client.append(s.marketId);
                s.world.passChecked(5 * SimNode.HEARTBEAT_NS);
            }

            assertEquals(List.of(SimWorld.BETA, SimWorld.GAMMA), standbys);
        });
    }

    /** k3s-io/k3s#2329: the chosen follower sends heartbeats, but cannot store what it lacks. */
    @Test
    void shouldNotLetAStuckFollowerBlockAnother()
    {
        playWithTwoLocalFollowers((s) ->
        {
            s.world.kill(s.alpha);
            s.await("a follower is chosen", LONG_NS, () -> s.beta.owns(s.marketId) && 0 != s.view(s.beta).partnerNodeId());
            final SimNode stuck = s.world.node(s.view(s.beta).partnerNodeId());
            stuck.disk.journal().full(true);
            s.awaitPair(s.beta, s.world.node(SimWorld.GAMMA + FollowerWorlds.DELTA - stuck.nodeId),
                2 * SimNode.REPLICA_TIMEOUT_NS + 2 * SWAP_NS);
        });
    }

    /** hapostgres/pg_auto_failover#602: retention need not wait for a follower, because a snapshot fills the gap. */
    @Test
    void shouldContinueFromASnapshotAfterALongAbsence()
    {
        play(Mix.FOLLOWERS_SNAPSHOTS, (s) ->
        {
            s.world.kill(s.gamma);
            s.append(s.alpha, 5);
            s.storeSnapshot(s.alpha);
            s.deleteEntries(s.alpha);
            s.append(s.alpha, 2);
            s.start(s.gamma);
            s.awaitFollowing(s.gamma);
            assertEquals(s.alpha.snapshots().newest(s.marketId).txid(), s.history(s.gamma).chain().baseTxid());
        });
    }

    /** openstack-experimental/keystone#1329 */
    @Test
    void shouldTellANewFollowerWhatItNeedsAfterRetention()
    {
        play(Mix.FOLLOWERS_SNAPSHOTS, (s) ->
        {
            s.world.kill(s.gamma);
            s.gamma.replaceDisk();
            s.append(s.alpha, 2);
            s.deleteEntries(s.alpha);
            s.start(s.gamma);
            s.await("the gap is reported", LONG_NS, () -> FollowerState.AWAITING_SNAPSHOT == s.progress(s.gamma).state());
            assertTrue(s.progress(s.gamma).problem().contains("store a snapshot"));

            s.storeSnapshot(s.alpha);
            s.awaitFollowing(s.gamma);
        });
    }

    /** camunda/camunda#4451. The follower also asks the dead node for the snapshot of another market. */
    @Test
    void shouldMakeAFollowerThatIsBehindTheSnapshotTheStandby()
    {
        play(Mix.FOLLOWERS_SNAPSHOTS, (s) ->
        {
            s.world.kill(s.gamma);
            s.append(s.alpha, 5);
            s.storeSnapshot(s.alpha);
            s.await("the standby has the snapshot", LONG_NS, () -> null != s.beta.snapshots().newest(s.marketId));
            s.deleteEntries(s.beta);
            s.world.kill(s.alpha);
            s.start(s.gamma);
            s.run(SWAP_NS);
            s.connect(s.beta, 0).command(Command.PROMOTE, s.market.definition, s.beta, false);
            s.awaitPair(s.beta, s.gamma, 3 * SimNode.REPLICA_TIMEOUT_NS);
            s.append(s.beta, 1);
        });
    }

    /** baidu/braft#292 */
    @Test
    void shouldFillAnEmptiedFollowerOfAnIdleMarket()
    {
        play(Mix.FOLLOWERS_LOST_DISKS, (s) ->
        {
            s.world.clients().forEach(SimClient::leave);
            s.world.kill(s.gamma);
            s.gamma.replaceDisk();
            s.start(s.gamma);
            s.await("the follower has caught up", SWAP_NS, () -> s.isCaughtUp(s.gamma));
        });
    }

    /** patroni/patroni#2157 */
    @Test
    void shouldPreferALocalFollowerToAMoreAdvancedRemoteOne()
    {
        play(Mix.FOLLOWERS_SITES, (s) ->
        {
            s.blockFeed(s.gamma);
            s.append(s.alpha, 3);
            s.run(SWAP_NS);
            s.world.kill(s.alpha);
            s.awaitPair(s.beta, s.gamma, SimWorld.FAILOVER_NS + SWAP_NS);
        });
    }

    /** hapostgres/pg_auto_failover#997 */
    @Test
    void shouldContinueWhenOnlyTheLinkBetweenTheReplicasFails()
    {
        play(Mix.FOLLOWERS, (s) ->
        {
            cut(s.world, s.alpha, s.beta);
            s.awaitPair(s.beta, s.gamma, SimNode.REPLICA_TIMEOUT_NS + SWAP_NS);
            final long epoch = s.view(s.beta).epoch();
            s.world.passChecked(10 * SimNode.REPLICA_TIMEOUT_NS);
            s.append(s.beta, 3);
            assertEquals(epoch, s.view(s.beta).epoch());

            s.heal();
            s.awaitFollowing(s.alpha);
        });
    }

    /** Basekick-Labs/arc#887 */
    @Test
    void shouldResumeTheFeedAfterTheOwnerRestarts()
    {
        play(Mix.FOLLOWERS_LOST_DISKS, (s) ->
        {
            s.world.kill(s.alpha);
            s.start(s.alpha);
            s.awaitPair(s.alpha, s.beta, LONG_NS);
            s.append(s.alpha, 3);
            s.await("the follower has caught up", SWAP_NS, () -> s.isCaughtUp(s.gamma));
        });
    }

    /** valkey-io/valkey#4037 */
    @Test
    void shouldNotStallAppendsForAFollowerThatIsBehind()
    {
        play(Mix.FOLLOWERS, (s) ->
        {
            s.blockFeed(s.gamma);
            s.append(s.alpha, 3);
            s.run(SimNode.REPLICA_TIMEOUT_NS);
            final long epoch = s.view(s.alpha).epoch();
            s.connect(s.alpha, 0).command(Command.ASSIGN, s.market.definition, s.gamma, false);
            s.run(SWAP_NS);
            s.append(s.alpha, 3);
            assertEquals(epoch, s.view(s.alpha).epoch());
        });
    }

    private static void cut(final SimWorld world, final SimNode one, final SimNode other)
    {
        world.network().cut(one.nodeId, other.nodeId, true);
        world.network().cut(other.nodeId, one.nodeId, true);
    }
}
