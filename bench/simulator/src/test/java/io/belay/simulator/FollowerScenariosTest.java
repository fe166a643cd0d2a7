package io.belay.simulator;

import static io.belay.simulator.FollowerWorlds.DELTA;
import static io.belay.simulator.FollowerWorlds.play;
import static io.belay.simulator.FollowerWorlds.playWithTwoLocalFollowers;
import static io.belay.simulator.SimFollowerScript.LONG_NS;
import static io.belay.simulator.SimFollowerScript.SWAP_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;

import io.belay.replication.OwnerView;
import io.belay.sbe.repair.FollowerState;
import io.belay.wire.Entry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Followers catch up and replace a lost replica, within limits of simulated time. */
class FollowerScenariosTest
{
    @Test
    void shouldRestoreTwoReplicasAfterEachNodeDiesInTurn()
    {
        play(Mix.FOLLOWERS, (s) ->
        {
            SimNode owner = s.alpha;
            SimNode standby = s.beta;
            SimNode follower = s.gamma;
            for (int i = 0; i < 6; i++)
            {
                final boolean isOwnerLost = 0 == i % 2;
                final SimNode lost = isOwnerLost ? owner : standby;
                owner = isOwnerLost ? standby : owner;
                standby = follower;
                follower = lost;

                s.world.kill(lost);
                s.awaitPair(owner, standby, (isOwnerLost ? SimWorld.FAILOVER_NS : SimNode.REPLICA_TIMEOUT_NS) + SWAP_NS);
                s.append(owner, 3);
                s.start(lost);
                s.awaitFollowing(lost);
                s.world.passChecked(2 * SimNode.REPLICA_TIMEOUT_NS);
            }
        });
    }

    @Test
    void shouldSwapWithoutATimeoutAndFailBackAtGracefulRestarts()
    {
        play(Mix.FOLLOWERS, (s) ->
        {
            s.alpha.leave();
            s.awaitPair(s.beta, s.gamma, SWAP_NS);
            s.await("alpha has stopped", SimNode.LEAVE_NS, () -> !s.alpha.isRunning());
            s.append(s.beta, 3);
            s.start(s.alpha);
            s.awaitPair(s.alpha, s.beta, LONG_NS);
            s.world.passChecked(10 * SimNode.REPLICA_TIMEOUT_NS);

            s.beta.leave();
            s.awaitPair(s.alpha, s.gamma, SWAP_NS);
            s.await("beta has stopped", SimNode.LEAVE_NS, () -> !s.beta.isRunning());
            s.append(s.alpha, 3);
            s.start(s.beta);
            s.awaitFollowing(s.beta);
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {SimWorld.GAMMA, DELTA})
    void shouldChooseTheMostAdvancedFollower(final int nodeId)
    {
        playWithTwoLocalFollowers((s) ->
        {
            s.blockFeed(s.world.node(SimWorld.GAMMA + DELTA - nodeId));
            s.append(s.alpha, 3);
            s.run(SWAP_NS);
            s.world.kill(s.alpha);
            s.awaitPair(s.beta, s.world.node(nodeId), SimWorld.FAILOVER_NS + SWAP_NS);
        });
    }

    /** The invariants are not checked here, because they assume that each node has each market. */
    @Test
    void shouldLeaveASpareThatLacksTheMarket()
    {
        try (SimWorld world = Scenario.newWorld(Mix.SPARES, new Trace(false)))
        {
            final SimFollowerScript s = new SimFollowerScript(world);
            world.endFaults();
            s.gamma.unlistedMarket = s.market.definition;
            world.nodes().forEach(SimNode::start);
            world.pass(3 * SimNode.REPLICA_TIMEOUT_NS);
            world.kill(s.alpha);
            world.pass(2 * SimNode.REPLICA_TIMEOUT_NS);
            s.start(s.alpha);
            world.pass(2 * SimNode.REPLICA_TIMEOUT_NS);

            final OwnerView owner = s.view(s.beta);
            assertTrue(s.isLive(s.beta), owner::problem);
            assertEquals(List.of(2, SimWorld.ALPHA), List.of(owner.w(), owner.partnerNodeId()));
        }
    }

    @Test
    void shouldContinueAPlainStreamBeyondRetention()
    {
        play(Mix.FOLLOWERS_STREAMS, (s) ->
        {
            s.world.kill(s.gamma);
            s.append(s.alpha, 5);
            s.world.passChecked(SimNode.REPLICA_TIMEOUT_NS);
            s.deleteEntries(s.alpha);
            s.append(s.alpha, 2);
            s.start(s.gamma);
            s.awaitFollowing(s.gamma);
            assertTrue(s.history(s.gamma).chain().baseTxid() > 8);
        });
    }

    @Test
    void shouldNotAskForASnapshotOfFramesThatItHasCopied()
    {
        play(Mix.FOLLOWERS_STREAMS, (s) ->
        {
            s.world.kill(s.gamma);
            s.append(s.alpha, 5);
            s.start(s.gamma);
            final SimChannel requests = s.world.network().snapshotsTo(s.alpha.nodeId);
            requests.sources().forEach((stream) -> stream.block(true));
            s.awaitFollowing(s.gamma);
            s.deleteEntries(s.alpha);
            requests.sources().forEach((stream) -> stream.block(false));
            s.run(LONG_NS / 2);

            assertNull(s.gamma.snapshots().agent().replicationError());
            assertEquals(List.of(), s.world.errors().stream().filter((error) -> error.contains("has no snapshot")).toList());
        });
    }

    @Test
    void shouldNeedNoSnapshotIfOnlyControlEntriesAreDeleted()
    {
        play(Mix.FOLLOWERS_SNAPSHOTS, (s) ->
        {
            s.world.kill(s.gamma);
            s.world.kill(s.alpha);
            s.start(s.alpha);
            s.awaitPair(s.alpha, s.beta, LONG_NS);
            s.run(SWAP_NS);
            s.deleteEntries(s.alpha);
            s.start(s.gamma);
            s.awaitFollowing(s.gamma);
            assertTrue(s.history(s.gamma).chain().basePosition() > 0);
            s.append(s.alpha, 1);
            s.awaitFollowing(s.gamma);
        });
    }

    @Test
    void shouldNeitherFeedNorChooseAFollowerOfAnotherCluster()
    {
        try (SimWorld other = new SimWorld(4711, Mix.FOLLOWERS, new Trace(false)))
        {
            other.endFaults();
            new SimScript(other).play((script) -> { });
            play(Mix.FOLLOWERS, (s) ->
            {
                s.world.acceptLoss(); // The checks know only the entries of one cluster.
                s.world.kill(s.gamma);
                s.gamma.disk = other.node(SimWorld.GAMMA).disk.copy();
                final long position = s.history(s.gamma).lastPosition();
                s.start(s.gamma);
                s.await("the conflict is reported", LONG_NS, () -> FollowerState.FOREIGN == s.progress(s.gamma).state());
                s.append(s.alpha, 3);

                s.world.kill(s.beta);
                s.world.pass(5 * SimNode.REPLICA_TIMEOUT_NS);
                assertEquals(SimWorld.BETA, s.view(s.alpha).partnerNodeId());
                s.start(s.beta);
                s.awaitPair(s.alpha, s.beta, 2 * SimNode.REPLICA_TIMEOUT_NS);
                assertEquals(position, s.history(s.gamma).lastPosition());
            });
        }
    }

    @Test
    void shouldFeedOnlyTheLivePartOfAStoredBatch()
    {
        play(Mix.FOLLOWERS_SITES, (s) ->
        {
            final SimClient client = s.connect(s.alpha, 0);
            s.await("an append is durable", SWAP_NS, client.append(s.marketId)::isDurable);
            final long txid = s.history(s.alpha).lastTxid();
            final long batchCount = s.world.tally().batches;
            s.beta.disk.tearsBatches = true;
            s.beta.disk.journal().fullAfter(2);
            for (int i = 0; i < 6; i++)
            {
                client.append(s.marketId);
            }

            s.run(SimNode.HEARTBEAT_NS);
            assertTrue(s.alpha.replicas.get(s.marketId).durableTxid() > txid + 2);
            assertEquals(txid + 2, s.history(s.beta).lastTxid());
            assertEquals(batchCount + 1, s.world.tally().batches);
            s.world.kill(s.alpha);
            s.world.network().walLanes().forEach((lane) -> lane.loseTail(Integer.MAX_VALUE));
            s.beta.disk.journal().full(false);
            s.awaitPair(s.beta, s.gamma, LONG_NS);
            s.append(s.beta, 6);
            s.start(s.alpha);
            s.awaitFollowing(s.alpha);

            // Alpha becomes the owner again, and feeds an empty follower from the journal with that batch.
            s.world.kill(s.beta);
            s.awaitPair(s.gamma, s.alpha, LONG_NS);
            s.run(SWAP_NS);
            s.world.kill(s.gamma);
            s.start(s.beta);
            s.awaitPair(s.alpha, s.beta, LONG_NS);
            final SimNode delta = s.world.node(DELTA);
            s.world.kill(delta);
            delta.replaceDisk();
            s.start(delta);
            s.awaitFollowing(delta);
            assertEquals(txid + 8, s.history(delta).lastTxid());
            assertEquals(s.market.committed(s.world), s.world.durable(DELTA).frames(s.market));
        });
    }

    @Test
    void shouldWaitAtADamagedEntryUntilItIsRepaired()
    {
        play(Mix.FOLLOWERS_SNAPSHOTS, (s) ->
        {
            s.world.kill(s.gamma);
            s.append(s.alpha, 1);
            final long txid = s.history(s.alpha).lastTxid();
            s.alpha.disk.entries().forEach((sequence, entry) ->
            {
                if (Entry.WAL_FRAME == Entry.templateId(entry, 0) && txid == Entry.txid(entry, 0))
                {
                    s.alpha.disk.unreadable.add(sequence);
                }
            });
            s.append(s.alpha, 2);

            s.start(s.gamma);
            s.await("the damage is reported", LONG_NS, () -> s.progress(s.gamma).problem().contains("cannot read"));
            s.append(s.alpha, 2);
            s.world.passChecked(3 * SimNode.REPLICA_TIMEOUT_NS);
            assertEquals(txid - 1, s.history(s.gamma).lastTxid());
            assertEquals(1, s.world.errors().stream().filter((error) -> error.contains("cannot read or send")).count());

            s.alpha.disk.unreadable.clear();
            s.awaitFollowing(s.gamma);
        });
    }

    @Test
    void shouldPassOverAFollowerWithAFullDiskUntilItHasSpace()
    {
        playWithTwoLocalFollowers((s) ->
        {
            s.gamma.disk.journal().room(false);
            s.await("the follower stops", SWAP_NS, () -> FollowerState.FAILED == s.progress(s.gamma).state());
            s.run(SWAP_NS);
            s.world.kill(s.alpha);
            s.awaitPair(s.beta, s.world.node(DELTA), SimWorld.FAILOVER_NS + SWAP_NS);
            s.append(s.beta, 3);
            s.run(SWAP_NS);
            assertFalse(s.isCaughtUp(s.gamma));

            s.gamma.disk.journal().room(true);
            s.awaitFollowing(s.gamma);
        });
    }

    @Test
    void shouldContinueAfterAWriteHasFailedWithinABatch()
    {
        play(Mix.FOLLOWERS_SNAPSHOTS, (s) ->
        {
            s.append(s.alpha, 1);
            s.awaitFollowing(s.gamma);
            s.gamma.disk.journal().fullAfter(3);
            s.append(s.alpha, 6);
            s.await("the follower stops", SWAP_NS, () -> FollowerState.FAILED == s.progress(s.gamma).state());
            s.append(s.alpha, 6);
            s.gamma.disk.journal().full(false);
            s.awaitFollowing(s.gamma);
        });
    }
}
