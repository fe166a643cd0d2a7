package io.belay.replication.term;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.function.Consumer;

import io.belay.journal.ReadLease;
import io.belay.replication.MarketDefinition;
import io.belay.replication.Pipe;
import io.belay.replication.TestCluster;
import io.belay.replication.TestNode;
import io.belay.replication.TestNodes;
import io.belay.replication.log.OwnerState;
import io.belay.sbe.client.Command;
import io.belay.sbe.lease.MessageHeaderDecoder;
import io.belay.sbe.lease.MessageHeaderEncoder;
import io.belay.sbe.lease.ReadLeaseGrantDecoder;
import io.belay.sbe.lease.ReadLeaseGrantEncoder;
import io.belay.sbe.lease.ReadLeaseRequestDecoder;
import io.belay.wire.Entry;
import io.belay.wire.MarketId;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When an owner has a read lease and when it has none. The simulator checks that a lease is never stale. */
class OwnerLeaseTest
{
    private static final String BTC = "BTC-USD";
    private static final long MS = 1_000_000L;
    private static final long FAILOVER_NS = 500 * MS;
    private static final int SAMPLES = 100;

    private TestNodes nodes;
    private TestNode alpha;
    private TestNode beta;

    private void configure(final int nodeCount, final long degradeAfterNs, final long failoverAfterNs)
    {
        nodes = new TestNodes(nodeCount);
        alpha = nodes.node(TestNodes.ALPHA);
        beta = nodes.node(TestNodes.BETA);
        nodes.markets.add(new MarketDefinition(
            BTC, MarketId.of(BTC), TestNodes.ALPHA, TestNodes.BETA, 2, degradeAfterNs, failoverAfterNs, 0));
        nodes.nodes.forEach((node) -> node.leaseReads.put(BTC, true));
    }

    private void startWithLease(final int nodeCount, final long degradeAfterNs, final long failoverAfterNs)
    {
        configure(nodeCount, degradeAfterNs, failoverAfterNs);
        nodes.startAll();
        nodes.runUntil(() -> hasLease(alpha));
    }

    private static boolean hasLease(final TestNode node)
    {
        return ReadLease.NONE != node.leasedPosition(BTC);
    }

    /** Returns in how many samples of the next second a node has a lease. */
    private int countLeases(final TestNode node)
    {
        int count = 0;
        for (int i = 0; i < SAMPLES; i++)
        {
            nodes.pass(10 * MS);
            count += hasLease(node) ? 1 : 0;
        }

        return count;
    }

    private void assertKeepsLease(final TestNode node, final int w)
    {
        nodes.runUntil(() -> hasLease(node) && w == node.view(BTC).w());
        assertEquals(SAMPLES, countLeases(node));
    }

    @Test
    void shouldRenewTheLeaseWithoutWritingAndCoverEachAcknowledgedAppend()
    {
        startWithLease(2, 0, FAILOVER_NS);
        final long position = alpha.view(BTC).position();
        assertEquals(SAMPLES, countLeases(alpha));
        assertEquals(0, countLeases(beta));
        assertEquals(position, alpha.view(BTC).position());

        assertEquals("DURABLE W=2", alpha.append(BTC, "a"));
        assertEquals(alpha.view(BTC).position(), alpha.leasedPosition(BTC));
        assertEquals(List.of(), alpha.errors);
        assertEquals(List.of(), beta.errors);
    }

    @Test
    void shouldRenewTheLeasesOfMoreMarketsThanOneHeartbeatLists()
    {
        configure(2, 0, 0);
        for (int i = 0; i < 60; i++)
        {
            final String name = "market-" + i;
            nodes.markets.add(TestNodes.market(name));
            nodes.nodes.forEach((node) -> node.leaseReads.put(name, true));
        }

        nodes.startAll();
        assertKeepsLease(alpha, 2);
    }

    @Test
    void shouldLoseTheLeaseInAPartitionAndRenewItAloneOnceDegraded()
    {
        startWithLease(2, TestNodes.SECOND_NS, 0);
        nodes.cut(TestNodes.ALPHA, TestNodes.BETA, true);
        nodes.pass(ReadLease.DURATION_NS);
        assertEquals(OwnerState.LIVE, alpha.view(BTC).state());
        assertEquals(0, countLeases(alpha));
        assertKeepsLease(alpha, 1);

        nodes.cut(TestNodes.ALPHA, TestNodes.BETA, false);
        assertKeepsLease(alpha, 2);
    }

    @ParameterizedTest
    @ValueSource(ints = {TestNodes.ALPHA, TestNodes.BETA})
    void shouldLoseTheLeaseWhileEitherJournalWaitsForItsDisk(final int nodeId)
    {
        startWithLease(2, 0, 0);
        nodes.node(nodeId).isDiskBusy = true;
        nodes.pass(ReadLease.DURATION_NS);
        assertEquals(0, countLeases(alpha));

        nodes.node(nodeId).isDiskBusy = false;
        assertKeepsLease(alpha, 2);
    }

    @Test
    void shouldRelyOnTheNewStandbyOnlyAfterAChangeOfStandby()
    {
        startWithLease(3, 0, 0);
        assertEquals("DONE W=2 ", alpha.command(Command.ASSIGN, BTC, TestNodes.GAMMA));
        nodes.cut(TestNodes.ALPHA, TestNodes.BETA, true);
        assertKeepsLease(alpha, 2);

        nodes.cut(TestNodes.ALPHA, TestNodes.BETA, false);
        nodes.cut(TestNodes.ALPHA, TestNodes.GAMMA, true);
        nodes.pass(ReadLease.DURATION_NS);
        assertEquals(0, countLeases(alpha));
    }

    /** Returns the time from a disturbance, some time after a heartbeat, until beta is live. */
    private long timeToTakeOver(final boolean hasLeases, final long delayNs, final Consumer<TestNode> disturbance)
    {
        configure(2, 0, FAILOVER_NS);
        nodes.nodes.forEach((node) -> node.leaseReads.put(BTC, hasLeases));
        nodes.startAll();
        nodes.pass(TestNodes.SECOND_NS + delayNs);
        assertEquals(hasLeases, hasLease(alpha));

        final long startNs = nodes.nowNs;
        disturbance.accept(alpha);
        nodes.runUntil(() -> OwnerState.LIVE == beta.view(BTC).state());
        final long durationNs = nodes.nowNs - startNs;
        assertFalse(hasLease(alpha));

        return durationNs;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 30, 60, 90})
    void shouldNotDelayAFailoverAHandOverOrAPlannedStop(final int delayMs)
    {
        final List<Consumer<TestNode>> disturbances = List.of(
            TestNode::kill,
            (owner) -> nodes.cut(TestNodes.ALPHA, TestNodes.BETA, true),
            (owner) -> owner.client.command(Command.HANDOVER, MarketId.of(BTC), "beta", false, false),
            TestNode::beginShutdown);
        for (final Consumer<TestNode> disturbance : disturbances)
        {
            assertEquals(timeToTakeOver(false, delayMs * MS, disturbance), timeToTakeOver(true, delayMs * MS, disturbance));
        }
    }

    @Test
    void shouldDelayAPromotionRatherThanRefuseItEvenIfTheOwnerKeepsAsking()
    {
        startWithLease(2, 0, 0);
        beta.peerStreamTo(TestNodes.ALPHA).block(true);
        final long startNs = nodes.nowNs;

        assertTrue(beta.command(Command.PROMOTE, BTC, TestNodes.BETA).startsWith("DONE W=1"));
        assertFalse(hasLease(alpha));
        assertTrue(nodes.nowNs - startNs < 2 * ReadLease.PROMISE_NS, () -> nodes.nowNs - startNs + " ns");
        assertKeepsLease(beta, 2);
    }

    @Test
    void shouldNotDelayTheSessionWithARestartedStandby()
    {
        startWithLease(2, 0, 0);
        beta.kill();
        beta.start();
        nodes.runUntil(() -> OwnerState.REPAIRING == alpha.view(BTC).state());
        assertFalse(hasLease(alpha));

        final long startNs = nodes.nowNs;
        nodes.runUntil(() -> OwnerState.LIVE == alpha.view(BTC).state());
        assertTrue(nodes.nowNs - startNs < TestCluster.HEARTBEAT_NS / 2, () -> nodes.nowNs - startNs + " ns");
        assertKeepsLease(alpha, 2);
    }

    @Test
    void shouldHaveNoLeaseIfFailoverIsFasterThanTwoPromises()
    {
        configure(2, 0, FAILOVER_NS - 1);
        assertNoLeaseIsRequested();
    }

    @ParameterizedTest
    @ValueSource(ints = {TestNodes.ALPHA, TestNodes.BETA})
    void shouldHaveNoLeaseIfEitherNodeDisablesIt(final int nodeId)
    {
        configure(2, 0, 0);
        nodes.node(nodeId).leaseReads.put(BTC, false);
        assertNoLeaseIsRequested();
    }

    @Test
    void shouldHaveNoLeaseIfTheStandbyHasAStoreOnlyOnAnotherMarket()
    {
        configure(2, 0, 0);
        nodes.markets.add(TestNodes.market("other"));
        beta.leaseReads.clear();
        beta.leaseReads.put("other", true);
        nodes.startAll();

        assertEquals(0, countLeases(alpha));
        assertEquals(List.of(), beta.errors);
    }

    private void assertNoLeaseIsRequested()
    {
        final Pipe.Receiver sent = alpha.walTo(TestNodes.BETA).listen(null);
        nodes.startAll();

        assertEquals(0, countLeases(alpha));
        assertEquals(0, sent.waiting(ReadLeaseRequestDecoder.TEMPLATE_ID));
    }

    /** The standby may return as a release that does not know the request. */
    @Test
    void shouldSendAtMostOneRequestToAStandbyThatHasStopped()
    {
        startWithLease(2, 0, 0);
        final Pipe.Receiver sent = alpha.walTo(TestNodes.BETA).listen(null);
        beta.kill();
        nodes.pass(TestCluster.REPLICA_TIMEOUT_NS / 2);
        beta.leaseReads.clear();
        beta.start();

        assertEquals(0, countLeases(alpha));
        assertEquals(OwnerState.LIVE, alpha.view(BTC).state());
        assertEquals(1, sent.waiting(ReadLeaseRequestDecoder.TEMPLATE_ID));
    }

    @Test
    void shouldIgnoreAGrantForAnotherEpochSessionOrJournalOrFromTheFuture()
    {
        startWithLease(2, 0, 0);
        final Pipe.Receiver sent = beta.acksTo(TestNodes.ALPHA).listen(null);
        nodes.runUntil(() -> sent.waiting(ReadLeaseGrantDecoder.TEMPLATE_ID) > 0);
        final UnsafeBuffer real = sent.takeAll().stream().map(UnsafeBuffer::new)
            .filter((message) -> ReadLeaseGrantDecoder.TEMPLATE_ID == Entry.templateId(message, 0)).findFirst().orElseThrow();
        final ReadLeaseGrantDecoder grant = new ReadLeaseGrantDecoder().wrapAndApplyHeader(real, 0, new MessageHeaderDecoder());
        beta.isDiskBusy = true;
        nodes.pass(ReadLease.DURATION_NS);

        assertFalse(isAccepted(grant, (changed) -> changed.epoch(grant.epoch() + 1)));
        assertFalse(isAccepted(grant, (changed) -> changed.session(grant.session() + 100)));
        assertFalse(isAccepted(grant, (changed) -> changed.journalId(grant.journalId() + 1)));
        assertFalse(isAccepted(grant, (changed) -> changed.marketId(grant.marketId() + 1)));
        assertFalse(isAccepted(grant, (changed) -> changed.sendTimeNs(nodes.nowNs + TestNodes.SECOND_NS)));
        assertTrue(isAccepted(grant, (unchanged) -> { }));
    }

    /** Sends the owner a fresh copy of a grant, with one change. Returns whether the owner then has a lease. */
    private boolean isAccepted(final ReadLeaseGrantDecoder grant, final Consumer<ReadLeaseGrantEncoder> change)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[128]);
        final ReadLeaseGrantEncoder copy = new ReadLeaseGrantEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
            .marketId(grant.marketId())
            .epoch(grant.epoch())
            .sendTimeNs(nodes.nowNs)
            .sendTimeMs(nodes.nowNs / MS)
            .journalId(grant.journalId())
            .session(grant.session());
        change.accept(copy);
        assertTrue(beta.acksTo(TestNodes.ALPHA).offer(buffer, 0, copy.limit()));
        nodes.step();

        return hasLease(alpha);
    }
}
