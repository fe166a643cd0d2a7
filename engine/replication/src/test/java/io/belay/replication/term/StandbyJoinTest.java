package io.belay.replication.term;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.TimeUnit;

import io.belay.replication.MarketDefinition;
import io.belay.replication.Pipe;
import io.belay.replication.TestNode;
import io.belay.replication.TestNodes;
import io.belay.replication.log.OwnerState;
import io.belay.sbe.repair.EntryBundleDecoder;
import io.belay.wire.MarketId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A degraded market returns to W=2 while appends continue. */
class StandbyJoinTest
{
    private static final String BTC = "BTC-USD";
    /** This market does not degrade. */
    private static final String ETH = "ETH-USD";
    private static final long DEGRADE_NS = 500_000_000L;
    private static final int APPEND_INTERVAL_MS = 21;

    private final TestNodes nodes = new TestNodes(2, ETH);
    private TestNode alpha;
    private TestNode beta;
    private int intervalCount;

    @BeforeEach
    void goAlone()
    {
        nodes.markets.add(
            new MarketDefinition(BTC, MarketId.of(BTC), TestNodes.ALPHA, TestNodes.BETA, 2, DEGRADE_NS));
        nodes.startAll();
        alpha = nodes.node(TestNodes.ALPHA);
        beta = nodes.node(TestNodes.BETA);
        beta.kill();
        nodes.runUntil(() -> 1 == alpha.view(BTC).w() && OwnerState.LIVE == alpha.view(BTC).state());
    }

    private boolean isPair()
    {
        return 2 == alpha.view(BTC).w() && OwnerState.LIVE == alpha.view(BTC).state();
    }

    private void beginCatchUp(final int missedCount)
    {
        for (int i = 0; i < missedCount; i++)
        {
            alpha.append(BTC, "missed");
        }

        beta.start();
        nodes.runUntil(() -> !beta.frames(BTC).isEmpty());
    }

    /** Lets the interval between two checks of the lag pass, and appends a frame. */
    private void assertAppendIsNotPaused(final int number)
    {
        final int answered = alpha.client.outcomes.size();
        nodes.nowNs += TimeUnit.MILLISECONDS.toNanos(APPEND_INTERVAL_MS);
        nodes.step();
        alpha.client.append(BTC, "a");
        for (int step = 0; step < 5; step++)
        {
            nodes.step();
        }

        assertEquals(answered + 1, alpha.client.outcomes.size(), "append " + number);
    }

    @Test
    void shouldNotPauseAppendsForBrieflyStalledStandbyThatIsFarBehind()
    {
        beginCatchUp(12_000);
        beta.isDiskBusy = true;
        for (int i = 0; i < 20; i++)
        {
            assertAppendIsNotPaused(i);
        }

        beta.isDiskBusy = false;
        nodes.runUntil(this::isPair);
    }

    @ParameterizedTest
    @CsvSource({ "3000, 400", "3000, 600", "3000, 1500", "12000, 600", "12000, 1500" })
    void shouldNotPauseAppendsForSlowStandbyAndAddItOnceItRecovers(final int missedCount, final int writeMs)
    {
        beginCatchUp(missedCount);

        appendBesideSlowStandby(1_000, writeMs);

        assertEquals(1, alpha.view(BTC).w());
        assertEquals(1, alpha.errors.stream().filter((line) -> line.contains("slow to acknowledge")).count(), nodes::toString);
        nodes.runUntil(this::isPair);
        assertEquals(alpha.frames(BTC), beta.frames(BTC));
    }

    @Test
    void shouldReportASlowStandbyAtEitherWUntilItRecovers()
    {
        beginCatchUp(3_000);
        assertTrue(isReportedSlowAfter(40_000, 600));
        assertEquals(1, alpha.view(BTC).w());

        beta.isDiskBusy = false;
        nodes.runUntil(this::isPair);
        assertFalse(isReportedSlowAfter(1_000, 600));
        assertTrue(isReportedSlowAfter(4_000, 600));
        assertTrue(isPair());

        assertFalse(isReportedSlowAfter(5_000, APPEND_INTERVAL_MS));
        assertTrue(isPair());
        assertEquals(List.of(), alpha.client.outcomes.values().stream().filter((o) -> !o.startsWith("DURABLE")).toList());
    }

    @Test
    void shouldNotReportADeadStandbyOrASingleStallAsSlow()
    {
        assertFalse(isReportedSlowAfter(4_000, APPEND_INTERVAL_MS));
        beta.start();
        nodes.runUntil(this::isPair);
        for (int i = 0; i < 4; i++)
        {
            assertFalse(isReportedSlowAfter(700, 700));
            assertFalse(isReportedSlowAfter(4_000, APPEND_INTERVAL_MS));
        }
    }

    private boolean isReportedSlowAfter(final int ms, final int writeMs)
    {
        boolean isSlow = false;
        for (int i = 1; i <= ms / APPEND_INTERVAL_MS; i++)
        {
            beta.isDiskBusy = 0 != ++intervalCount % (writeMs / APPEND_INTERVAL_MS);
            if (0 == i % 2)
            {
                alpha.client.append(BTC, "a");
            }

            nodes.nowNs += TimeUnit.MILLISECONDS.toNanos(APPEND_INTERVAL_MS);
            nodes.step();
            isSlow = alpha.view(BTC).pollSlowStandby(nodes.nowNs);
        }

        return isSlow;
    }

    private void appendBesideSlowStandby(final int count, final int writeMs)
    {
        for (int i = 1; i <= count; i++)
        {
            beta.isDiskBusy = 0 != i % (writeMs / APPEND_INTERVAL_MS);
            assertAppendIsNotPaused(i);
        }

        beta.isDiskBusy = false;
    }

    @Test
    void shouldResumeAppendsWhenStandbyStallsDuringTheLastEntries()
    {
        beginCatchUp(100);
        beta.isDiskBusy = true;
        assertAppendIsNotPaused(1);
        final int answered = alpha.client.outcomes.size();
        nodes.nowNs += TimeUnit.MILLISECONDS.toNanos(APPEND_INTERVAL_MS);
        nodes.step();
        alpha.client.append(BTC, "paused");

        nodes.pass(TimeUnit.MILLISECONDS.toNanos(100));
        assertEquals(answered, alpha.client.outcomes.size());

        nodes.pass(TimeUnit.MILLISECONDS.toNanos(400));
        assertEquals(answered + 1, alpha.client.outcomes.size());
    }

    /** A session that begins with an up-to-date standby has no catch-up, so nothing sends it the later entries. */
    @Test
    void shouldAddStandbyThatWasUpToDateWhenItsSessionBegan()
    {
        beginCatchUp(3_000);
        appendBesideSlowStandby(190, 400);
        nodes.runUntil(() -> alpha.history(BTC).lastPosition() == beta.history(BTC).lastPosition());
        alpha.walTo(TestNodes.BETA).restart(0);
        nodes.pass(TimeUnit.MILLISECONDS.toNanos(200));
        assertEquals(1, alpha.view(BTC).w());

        for (int i = 0; i < 60; i++)
        {
            alpha.client.append(BTC, "a");
            nodes.pass(TimeUnit.MILLISECONDS.toNanos(APPEND_INTERVAL_MS));
        }

        assertEquals(2, alpha.view(BTC).w(), nodes::toString);
    }

    @Test
    void shouldCatchUpAnotherMarketWhileStandbyIsSlow()
    {
        beginCatchUp(3_000);
        nodes.runUntil(() -> OwnerState.LIVE == alpha.view(ETH).state());
        appendBesideSlowStandby(190, 400);
        nodes.cut(TestNodes.ALPHA, TestNodes.BETA, true);
        alpha.client.append(ETH, "lost on the way");
        nodes.step();
        nodes.step();
        nodes.cut(TestNodes.ALPHA, TestNodes.BETA, false);
        final long lostPosition = alpha.history(ETH).lastPosition();
        assertTrue(beta.history(ETH).lastPosition() < lostPosition);

        for (int i = 1; i <= 500; i++)
        {
            beta.isDiskBusy = 0 != i % 19;
            alpha.client.append(BTC, "a");
            nodes.pass(TimeUnit.MILLISECONDS.toNanos(APPEND_INTERVAL_MS));
        }

        assertEquals(1, alpha.view(BTC).w());
        assertTrue(beta.history(ETH).lastPosition() >= lostPosition, nodes::toString);
    }

    @Test
    void shouldNotLetAQuietMarketHoldBackTheLongCatchUpOfAnother()
    {
        final String busy = "SOL-USD";
        alpha.kill();
        nodes.markets.add(new MarketDefinition(busy, MarketId.of(busy), TestNodes.ALPHA, TestNodes.BETA, 2, DEGRADE_NS));
        nodes.startAll();
        nodes.runUntil(this::isPair);
        beta.kill();
        nodes.pass(5 * TestNodes.SECOND_NS);
        for (int i = 0; i < 8_000; i++)
        {
            alpha.append(0 == i % 100 ? BTC : busy, "x".repeat(500));
        }

        beginCatchUp(0);
        nodes.runUntil(() -> OwnerState.LIVE == alpha.view(ETH).state());
        final Pipe.Receiver sent = alpha.walTo(TestNodes.BETA).listen(null);
        beta.isDiskBusy = true;
        for (int i = 0; i < 30; i++)
        {
            sent.takeAll();
            nodes.nowNs += TimeUnit.MILLISECONDS.toNanos(APPEND_INTERVAL_MS);
            nodes.step();
        }

        assertTrue(alpha.errors.stream().anyMatch((line) -> line.contains("slow to acknowledge")), nodes::toString);
        assertTrue(sent.waiting(EntryBundleDecoder.TEMPLATE_ID) > 0);
    }

    /** Each duty cycle takes longer than it should, and brings more appends. */
    @Test
    void shouldAddStandbyToQuorumOnOverloadedMachine()
    {
        beta.start();
        int count = 0;
        while (!isPair() && count < 200)
        {
            alpha.client.append(BTC, "a");
            nodes.nowNs += 60_000_000L;
            nodes.step();
            count++;
        }

        assertTrue(isPair(), "not within " + count + " cycles: " + nodes);
        nodes.pass(TestNodes.SECOND_NS);
        assertEquals(count, alpha.client.outcomes.size(), "an append waits for ever");
        assertEquals(List.of(), alpha.client.outcomes.values().stream().filter((o) -> !o.startsWith("DURABLE")).toList());
        assertEquals(alpha.frames(BTC), beta.frames(BTC));
    }
}
