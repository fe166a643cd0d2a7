package io.belay.replication.term;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;

import io.belay.replication.MarketDefinition;
import io.belay.replication.TestCluster;
import io.belay.replication.TestNode;
import io.belay.replication.TestNodes;
import io.belay.replication.log.OwnerState;
import io.belay.sbe.client.Command;
import io.belay.wire.MarketId;
import org.junit.jupiter.api.Test;

/** A node whose disk has stalled is treated as dead, although its process is running. */
class StalledDiskTest
{
    private static final String BTC = "BTC-USD";
    private static final long AFTER_NS = 500_000_000L;

    private final TestNodes nodes = new TestNodes(2);
    private final TestNode alpha = nodes.node(TestNodes.ALPHA);
    private final TestNode beta = nodes.node(TestNodes.BETA);

    private void live(final long failoverAfterNs)
    {
        nodes.markets.add(new MarketDefinition(
            BTC, MarketId.of(BTC), TestNodes.ALPHA, TestNodes.BETA, 2, 0, failoverAfterNs, 0));
        nodes.startAll();
        assertEquals("DURABLE W=2", alpha.append(BTC, "a"));
    }

    /** A shared disk stalls briefly from time to time. */
    @Test
    void shouldStayTheOwnerWhileItsDiskIsSlow()
    {
        live(AFTER_NS);
        for (int i = 0; i < 10; i++)
        {
            alpha.isDiskBusy = true;
            nodes.pass(TestCluster.DISK_TIMEOUT_NS * 8 / 10);
            alpha.isDiskBusy = false;
            nodes.pass(TestCluster.HEARTBEAT_NS);
        }

        assertEquals("DURABLE W=2", alpha.append(BTC, "b"));
        assertEquals(List.of(), beta.errors);
    }

    @Test
    void shouldRefuseAppendsOnStalledDiskEvenWithoutFailover()
    {
        live(0);
        alpha.isDiskBusy = true;
        nodes.pass(2 * TestCluster.DISK_TIMEOUT_NS);
        assertEquals("REFUSED JOURNAL_UNAVAILABLE", alpha.append(BTC, "b"));
        assertEquals(OwnerState.LIVE, alpha.view(BTC).state());

        alpha.isDiskBusy = false;
        nodes.pass(TestCluster.HEARTBEAT_NS);
        assertEquals("DURABLE W=2", alpha.append(BTC, "c"));
        assertEquals(List.of("1:a", "2:c"), beta.frames(BTC));
    }

    @Test
    void shouldFailOverToStandbyAndFollowItAfterDiskRecovers()
    {
        live(AFTER_NS);
        alpha.isDiskBusy = true;
        final long stalledNs = nodes.nowNs;
        nodes.runUntil(() -> OwnerState.LIVE == beta.view(BTC).state());
        final long tookNs = nodes.nowNs - stalledNs;
        assertTrue(tookNs >= TestCluster.DISK_TIMEOUT_NS && tookNs < TestCluster.DISK_TIMEOUT_NS + 2 * AFTER_NS,
            () -> tookNs + " ns");
        assertEquals("DURABLE W=1", beta.append(BTC, "b"));

        nodes.runUntil(() -> OwnerState.FOLLOWING == alpha.view(BTC).state()); // It tells its clients who owns the market.
        nodes.pass(10 * TestNodes.SECOND_NS);
        assertEquals("REFUSED NOT_OWNER", alpha.append(BTC, "x"));

        alpha.isDiskBusy = false;
        nodes.runUntil(() -> OwnerState.LIVE == beta.view(BTC).state() && 2 == beta.view(BTC).w());
        assertEquals("DURABLE W=2", beta.append(BTC, "c"));
        assertEquals(List.of("1:a", "2:b", "3:c"), alpha.frames(BTC));
    }

    @Test
    void shouldGiveUpOwnershipOnOperatorCommand()
    {
        live(0);
        alpha.isDiskBusy = true;
        nodes.pass(2 * TestCluster.DISK_TIMEOUT_NS);
        assertTrue(alpha.command(Command.HANDOVER, BTC, TestNodes.BETA).contains("belay promote --node beta"),
            () -> alpha.client.answers.toString());
        assertTrue(beta.command(Command.PROMOTE, BTC, TestNodes.BETA).startsWith("DONE"), () -> beta.client.answers.toString());
        assertEquals("DURABLE W=1", beta.append(BTC, "b"));
    }

    @Test
    void shouldNotBecomeOwnerWithStalledDisk()
    {
        live(AFTER_NS);
        beta.isDiskBusy = true;
        nodes.pass(2 * TestCluster.DISK_TIMEOUT_NS);
        assertTrue(beta.command(Command.PROMOTE, BTC, TestNodes.BETA).startsWith("REFUSED"),
            () -> beta.client.answers.toString());
        alpha.kill();
        nodes.pass(10 * TestNodes.SECOND_NS);
        assertEquals(OwnerState.FOLLOWING, beta.view(BTC).state());

        beta.isDiskBusy = false;
        nodes.runUntil(() -> OwnerState.LIVE == beta.view(BTC).state());
        assertEquals("DURABLE W=1", beta.append(BTC, "b"));
    }
}
