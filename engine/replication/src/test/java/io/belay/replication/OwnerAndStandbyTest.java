package io.belay.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;

import io.belay.journal.MarketHistory;
import io.belay.journal.MemoryJournal;
import io.belay.journal.Watermarks;
import io.belay.replication.log.OwnerState;
import io.belay.replication.replica.ThrowingSink;
import io.belay.wire.MarketId;
import org.junit.jupiter.api.Test;

/** Tests the whole write path on one thread: refusals, repairs and restarts. */
class OwnerAndStandbyTest
{
    // Refusals.

    @Test
    void shouldRefuseAppendsUntilTheEpochIsEstablishedOnBothReplicas()
    {
        final TestCluster cluster = new TestCluster(2);
        cluster.startAlpha();
        cluster.connect();
        cluster.pass(300_000_000L);
        cluster.append("early");
        cluster.run(10);

        assertEquals(List.of("1 REFUSED NO_QUORUM"), cluster.outcomes);
        assertEquals(0, cluster.alphaJournal.appendedSequence(), "nothing may be written before the standby agrees");
    }

    @Test
    void shouldReportStandbyNotConfiguredForMarketAndResumeOnceItIs()
    {
        final TestCluster cluster = new TestCluster(2);
        cluster.startAlpha();
        cluster.startBetaWithoutMarket();
        cluster.pass(TestCluster.RETRY_NS);
        assertEquals("standby beta: the market is not configured on that node; compare the configurations of both nodes",
            cluster.view.problem());

        cluster.killBeta();
        cluster.startBeta();
        cluster.runUntilLive();
    }

    @Test
    void shouldRefuseAnUnknownMarket()
    {
        final TestCluster cluster = TestCluster.live();
        cluster.append(MarketId.of("NO-SUCH"), new byte[] {1});
        cluster.run(10);

        assertEquals(List.of("1 REFUSED UNKNOWN_MARKET"), cluster.outcomes);
    }

    @Test
    void shouldRefuseAMarketThatAnotherNodeOwns()
    {
        final TestCluster cluster = TestCluster.live();
        final long foreign = MarketId.of("ETH-USD");
        cluster.owner.addMarket(
            new MarketDefinition("ETH-USD", foreign, TestCluster.BETA, TestCluster.ALPHA, 2),
            cluster.alphaJournal.markets().getOrCreate(foreign));
        cluster.append(foreign, new byte[] {1});
        cluster.run(10);

        assertEquals(List.of("1 REFUSED NOT_OWNER"), cluster.outcomes);
    }

    @Test
    void shouldRefuseAnOversizedAppend()
    {
        final TestCluster cluster = TestCluster.live();
        cluster.append(cluster.market.marketId(), new byte[TestCluster.FRAME_LENGTH_MAX + 1]);
        cluster.append(cluster.market.marketId(), new byte[TestCluster.FRAME_LENGTH_MAX]);
        cluster.run(10);

        assertEquals(List.of("1 REFUSED FRAME_TOO_LONG", "2 DURABLE"), cluster.outcomes);
    }

    @Test
    void shouldRefuseAppendsBeyondWindowWhileAcksArePending()
    {
        final TestCluster cluster = TestCluster.live();
        cluster.betaAcks.block(true);
        for (int i = 0; i <= TestCluster.CLIENT_WINDOW; i++)
        {
            cluster.append("f" + i);
        }

        cluster.run(20);
        assertEquals(List.of(TestCluster.CLIENT_WINDOW + 1 + " REFUSED WINDOW_FULL"), cluster.outcomes);

        cluster.betaAcks.block(false);
        cluster.run(20);
        assertEquals(TestCluster.CLIENT_WINDOW, cluster.durableTxids.size());
    }

    @Test
    void shouldReportMissingStandbyRatherThanFullWindow()
    {
        final TestCluster cluster = TestCluster.live();
        cluster.killBeta();
        for (int i = 0; i < TestCluster.CLIENT_WINDOW; i++)
        {
            cluster.append("f" + i);
        }

        cluster.pass(2 * TestCluster.REPLICA_TIMEOUT_NS);
        cluster.append("one more");
        cluster.run(10);

        assertEquals(List.of(TestCluster.CLIENT_WINDOW + 1 + " REFUSED NO_QUORUM"), cluster.outcomes);
    }

    @Test
    void shouldSignalImminentCommitWhenOneReplicaHasFsynced()
    {
        final TestCluster cluster = TestCluster.live();
        cluster.run(10);
        final List<String> events = new ArrayList<>();
        cluster.alphaSharedState.watermarks().mirror(new Watermarks.Mirror()
        {
            @Override
            public void onNearCommit()
            {
                events.add("near");
            }

            @Override
            public void onCommitted(final long position)
            {
                events.add("committed");
            }

            @Override
            public void onFrameCommitted(final long txid)
            {
                // Called on the journal's thread.
            }
        });
        cluster.betaAcks.block(true);
        cluster.append("a");
        cluster.run(10);
        assertEquals(List.of("near"), events);

        cluster.betaAcks.block(false);
        cluster.run(10);
        assertEquals(List.of("near", "committed"), events);
    }

    @Test
    void shouldLeaveAppendsUnreadWhileTheWalIsBackPressured()
    {
        final TestCluster cluster = TestCluster.live();
        cluster.wal.block(true);
        cluster.append("a");
        cluster.append("b");
        cluster.run(20);
        assertEquals(List.of(), cluster.outcomes, "neither dropped nor refused");

        cluster.wal.block(false);
        cluster.run(20);
        assertEquals(List.of("1 DURABLE", "2 DURABLE"), cluster.outcomes);
    }

    @Test
    void shouldStopAssigningTxidsUntilUnresponsiveStandbyReturns()
    {
        final TestCluster cluster = TestCluster.live();
        cluster.append("a");
        cluster.run(10);
        cluster.killBeta();
        cluster.append("b");
        cluster.pass(2 * TestCluster.REPLICA_TIMEOUT_NS);
        assertEquals(OwnerState.REPAIRING, cluster.view.state());
        cluster.append("c");
        cluster.run(10);
        assertEquals(List.of("1 DURABLE", "3 REFUSED NO_QUORUM"), cluster.outcomes);

        final long epoch = cluster.view.epoch();
        cluster.startBeta();
        cluster.runUntilLive();
        cluster.run(10);
        assertEquals(epoch, cluster.view.epoch(), "a standby's restart needs no new epoch");
        assertEquals(List.of("1 DURABLE", "3 REFUSED NO_QUORUM", "2 DURABLE"), cluster.outcomes);
        assertSameFrames(cluster, "1:a", "2:b");
    }

    // Normal operation.

    @Test
    void shouldAcknowledgeAppendFsyncedOnBothReplicas()
    {
        final TestCluster cluster = TestCluster.live();
        for (int i = 1; i <= 40; i++)
        {
            cluster.append("f" + i);
        }

        cluster.run(20);

        assertEquals(40, cluster.durableTxids.size());
        assertEquals(40L, cluster.durableTxids.get(39));
        assertEquals(cluster.alphaJournal.appendedSequence(), cluster.alphaJournal.durableSequence());
        assertEquals(TestCluster.frames(cluster.alphaJournal), TestCluster.frames(cluster.betaJournal));
        assertEquals(List.of(), cluster.errors);
    }

    @Test
    void shouldNotAcknowledgeBeforeTheStandbyHasSynced()
    {
        final TestCluster cluster = TestCluster.live();
        cluster.append("a");
        for (int i = 0; i < 5; i++)
        {
            cluster.owner.doWork();
            cluster.alpha.doWork();
        }

        cluster.client.poll((buffer, offset, length, id) -> true, 10);
        assertEquals(0, cluster.view.committedTxid());
        assertTrue(cluster.view.localPosition() > cluster.view.standbyPosition());
        cluster.run(5);
        assertEquals(1, cluster.view.committedTxid());
    }

    @Test
    void shouldAcknowledgeAfterLocalFsyncAtW1()
    {
        final TestCluster cluster = new TestCluster(1);
        cluster.startAlpha();
        cluster.connect();
        cluster.runUntilLive();
        cluster.append("a");
        cluster.run(5);

        assertEquals(List.of("1 DURABLE"), cluster.outcomes);
        assertEquals(List.of("1:a"), TestCluster.frames(cluster.alphaJournal));
    }

    @Test
    void shouldIgnoreDuplicateFrame()
    {
        final TestCluster cluster = TestCluster.live();
        cluster.append("a");
        cluster.owner.doWork();
        cluster.betaWal.repeatLast();
        cluster.run(10);

        assertEquals(List.of("1 DURABLE"), cluster.outcomes);
        assertSameFrames(cluster, "1:a");
    }

    @Test
    void shouldRepairAGapAndNeverApplyIt()
    {
        final TestCluster cluster = TestCluster.live();
        cluster.append("a");
        cluster.owner.doWork();
        cluster.append("b");
        cluster.append("c");
        cluster.owner.doWork();
        cluster.betaWal.drop(1);
        cluster.beta.doWork();
        assertEquals(List.of(), TestCluster.frames(cluster.betaJournal));

        cluster.runUntilLive();
        cluster.run(10);
        assertEquals(List.of("1 DURABLE", "2 DURABLE", "3 DURABLE"), cluster.outcomes);
        assertSameFrames(cluster, "1:a", "2:b", "3:c");
    }

    @Test
    void shouldEndTheSessionAtABadFrameAndRepairIt()
    {
        final TestCluster cluster = TestCluster.live();
        cluster.append("payload");
        cluster.owner.doWork();
        cluster.betaWal.flipLast(82);
        cluster.run(5);
        assertEquals(List.of(), TestCluster.frames(cluster.betaJournal));
        assertTrue(cluster.view.problem().contains("corrupt frame"), cluster.view.problem());

        cluster.pass(2 * TestCluster.RETRY_NS);
        assertEquals(OwnerState.LIVE, cluster.view.state());
        assertSameFrames(cluster, "1:payload");
    }

    // Restarts, in any order, at any moment.

    @Test
    void shouldBecomeLiveWhicheverNodeStartsFirst()
    {
        final TestCluster cluster = new TestCluster(2);
        cluster.startBeta();
        cluster.pass(500_000_000L);
        cluster.startAlpha();
        cluster.connect();
        cluster.runUntilLive();
        cluster.append("a");
        cluster.run(10);

        assertEquals(List.of("1 DURABLE"), cluster.outcomes);
    }

    @Test
    void shouldNeverAcknowledgeTxidTwiceWhenOwnerDiesBetweenSendAndLocalAppend()
    {
        final TestCluster cluster = TestCluster.live();
        cluster.append("lost");
        cluster.owner.doWork(); // Sent to both journals …
        cluster.beta.doWork();  // … stored and synced by the standby alone.
        assertEquals(List.of("1:lost"), TestCluster.frames(cluster.betaJournal));
        final long firstEpoch = cluster.view.epoch();

        cluster.killAlpha();
        cluster.startAlpha();
        cluster.connect();
        cluster.runUntilLive();
        cluster.append("second");
        cluster.run(10);

        assertTrue(cluster.view.epoch() > firstEpoch, "every start of an owner begins a new epoch");
        assertEquals(List.of("2 DURABLE"), cluster.outcomes);
        assertSameFrames(cluster, "1:lost", "2:second");
    }

    @Test
    void shouldKeepAllThatWasAcknowledgedWhenTheOwnerIsKilled()
    {
        final TestCluster cluster = TestCluster.live();
        for (int i = 1; i <= 10; i++)
        {
            cluster.append("f" + i);
        }

        cluster.run(10);
        cluster.killAlpha();
        cluster.startAlpha();
        cluster.connect();
        cluster.runUntilLive();
        cluster.append("f11");
        cluster.run(10);

        assertEquals(11, cluster.durableTxids.size());
        assertSameFrames(cluster,
            "1:f1", "2:f2", "3:f3", "4:f4", "5:f5", "6:f6", "7:f7", "8:f8", "9:f9", "10:f10", "11:f11");
    }

    @Test
    void shouldCatchUpStandbyThatLostItsTail()
    {
        final TestCluster cluster = TestCluster.live();
        cluster.append("a");
        cluster.run(10);
        cluster.append("b");
        cluster.owner.doWork();
        cluster.alpha.doWork();
        cluster.killBeta();
        cluster.startBeta();
        cluster.runUntilLive();
        cluster.run(10);
        cluster.pass(500_000_000L);

        assertSameFrames(cluster, "1:a", "2:b");
        assertTrue(cluster.outcomes.contains("2 DURABLE"));
    }

    @Test
    void shouldBeginANewEpochWhenTheStandbyComesBackWithAnotherJournal()
    {
        final TestCluster cluster = TestCluster.live();
        cluster.append("a");
        cluster.run(10);
        final long epoch = cluster.view.epoch();
        cluster.killBeta();
        cluster.betaJournal = new MemoryJournal(303);
        cluster.startBeta();
        cluster.pass(2 * TestCluster.REPLICA_TIMEOUT_NS);

        assertEquals(OwnerState.LIVE, cluster.view.state(), cluster.view::problem);
        assertNotEquals(epoch, cluster.view.epoch());
        final MarketHistory history = cluster.betaJournal.markets().get(cluster.market.marketId());
        assertEquals(303, history.chain().standbyJournalId(history.chain().size() - 1));
        assertSameFrames(cluster, "1:a");
    }

    @Test
    void shouldReportStandbyJournalClonedFromOwnerJournal()
    {
        final TestCluster cluster = new TestCluster(2);
        cluster.betaJournal = new MemoryJournal(cluster.alphaJournal.journalId());
        cluster.startAlpha();
        cluster.startBeta();
        cluster.pass(TestCluster.RETRY_NS);

        assertFalse(OwnerState.LIVE == cluster.view.state());
        assertTrue(cluster.view.problem().contains("copy"), cluster.view.problem());
    }

    @Test
    void shouldRespondServerInternalAndSurviveWhenSinkThrows()
    {
        final TestCluster cluster = new TestCluster(2);
        final ThrowingSink sink = new ThrowingSink(new JournalFrameSink(cluster.betaJournal));
        cluster.betaSink = sink;
        cluster.startAlpha();
        cluster.startBeta();
        cluster.connect();
        cluster.runUntilLive();
        for (int i = 1; i <= 10; i++)
        {
            cluster.append("f" + i);
        }

        sink.throwAt("apply", 3);
        cluster.run(5);
        assertTrue(cluster.view.problem().contains("cannot be stored"), cluster.view.problem());
        assertTrue(cluster.durableTxids.size() <= 2, "nothing is acknowledged that was not stored");

        cluster.pass(2 * TestCluster.RETRY_NS);
        assertEquals(OwnerState.LIVE, cluster.view.state());
        assertEquals(10, cluster.durableTxids.size());
        assertEquals(TestCluster.frames(cluster.alphaJournal), TestCluster.frames(cluster.betaJournal));
    }

    @Test
    void shouldAcknowledgeNothingWhenTheStandbysSyncFails()
    {
        final TestCluster cluster = TestCluster.live();
        cluster.betaJournal.refuseSync();
        cluster.append("a");
        cluster.pass(TestCluster.RETRY_NS / 2);

        assertEquals(List.of(), cluster.outcomes);
        assertTrue(cluster.betaSink.isFailed());
    }

    @Test
    void shouldRefuseBeforeAssigningTxidWhileLocalDiskIsFull()
    {
        final TestCluster cluster = TestCluster.live();
        cluster.append("a");
        cluster.run(10);
        cluster.alphaJournal.room(false);
        cluster.append("b");
        cluster.run(10);
        assertEquals(List.of("1 DURABLE", "2 REFUSED JOURNAL_UNAVAILABLE"), cluster.outcomes);
        assertEquals(OwnerState.LIVE, cluster.view.state());

        cluster.alphaJournal.room(true);
        cluster.append("c");
        cluster.run(10);
        assertEquals("3 DURABLE", cluster.outcomes.get(2));
        assertEquals(List.of("1:a", "2:c"), TestCluster.frames(cluster.betaJournal));
    }

    @Test
    void shouldAcknowledgeNothingWhenLocalFsyncFails()
    {
        final TestCluster cluster = TestCluster.live();
        cluster.alphaJournal.refuseSync();
        cluster.append("a");
        cluster.pass(TestCluster.RETRY_NS / 2);

        assertEquals(0, cluster.durableTxids.size());
        assertFalse(OwnerState.LIVE == cluster.view.state());
    }

    @Test
    void shouldResumeWhenDiskSpaceIsFreed()
    {
        final TestCluster cluster = TestCluster.live();
        cluster.alphaJournal.full(true);
        cluster.append("a");
        cluster.pass(TestCluster.RETRY_NS / 2);
        assertEquals(0, cluster.durableTxids.size());

        cluster.alphaJournal.full(false);
        cluster.pass(3 * TestCluster.RETRY_NS);
        assertEquals(OwnerState.LIVE, cluster.view.state(), cluster.view::problem);
        cluster.append("b");
        cluster.run(10);
        assertTrue(cluster.outcomes.contains("2 DURABLE"), cluster.outcomes.toString());
        assertEquals(TestCluster.frames(cluster.alphaJournal), TestCluster.frames(cluster.betaJournal));
    }

    @Test
    void shouldKeepMarketLiveWhenClientDiesWithAppendsInFlight()
    {
        final TestCluster cluster = TestCluster.live();
        cluster.append("a");
        cluster.append("b");
        cluster.owner.doWork();
        cluster.appends.restart(0);
        cluster.owner.doWork();
        cluster.run(10);
        assertEquals(0, cluster.owner.sessionCount());

        cluster.sessionId = 0;
        cluster.connect();
        cluster.append("c");
        cluster.run(10);
        assertTrue(cluster.outcomes.contains("3 DURABLE"));
        assertSameFrames(cluster, "1:a", "2:b", "3:c");
    }

    private static void assertSameFrames(final TestCluster cluster, final String... frames)
    {
        assertEquals(List.of(frames), TestCluster.frames(cluster.alphaJournal));
        assertEquals(List.of(frames), TestCluster.frames(cluster.betaJournal));
    }

    @Test
    void shouldSurviveFailureToOpenClientStream()
    {
        final TestCluster cluster = TestCluster.live();
        cluster.append("a");
        cluster.run(10);
        cluster.clientStreams = (streamId) ->
        {
            throw new IllegalStateException("not enough space for buffers");
        };
        cluster.requestSession();
        cluster.run(10);

        assertEquals(1, cluster.errors.size(), cluster.errors::toString);
        assertTrue(cluster.errors.get(0).getMessage().contains("not enough space for buffers"), cluster.errors::toString);
        assertEquals(1, cluster.owner.sessionCount());
        cluster.append("b");
        cluster.run(10);
        assertEquals(List.of("1:a", "2:b"), TestCluster.frames(cluster.betaJournal));
    }

    @Test
    void shouldAcknowledgeNothingAfterDutyCycleThrows()
    {
        final TestCluster cluster = TestCluster.live();
        cluster.clientStreams = (streamId) ->
        {
            throw new AssertionError("planted");
        };
        cluster.append("sent before it failed");
        cluster.requestSession();
        assertThrows(AssertionError.class, cluster.owner::doWork);

        cluster.alpha.doWork();
        cluster.beta.doWork();
        assertEquals(cluster.alphaJournal.durableSequence(), cluster.betaJournal.durableSequence());
        assertThrows(IllegalStateException.class, cluster.owner::doWork);
        cluster.owner.onClose();
        assertEquals(0, cluster.client.poll((buffer, offset, length, source) -> true, 1), "no response is sent");
    }

    @Test
    void shouldLogOnceThatStandbyNeverResponded()
    {
        final TestCluster cluster = new TestCluster(2);
        cluster.startAlpha();
        cluster.pass(TestCluster.REPLICA_TIMEOUT_NS / 2);
        assertEquals(List.of(), cluster.errors);
        cluster.pass(3 * TestCluster.REPLICA_TIMEOUT_NS);
        assertEquals(1, cluster.errors.size(), cluster.errors::toString);
        assertEquals("standby beta has not responded yet; until it does, markets that need it accept no appends",
            cluster.errors.get(0).getMessage());

        cluster.startBeta();
        cluster.runUntilLive();
        assertEquals(1, cluster.errors.size(), cluster.errors::toString);
    }
}
