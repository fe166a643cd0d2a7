package io.belay.replication;

import static io.belay.replication.TestNodes.ALPHA;
import static io.belay.replication.TestNodes.BETA;
import static io.belay.replication.TestNodes.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

import io.belay.clock.Hlc;
import io.belay.sbe.client.Command;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A market's clock ceiling is raised before it expires only while a client has the market open. */
class IdleMarketTest
{
    private static final String BTC = "BTC-USD";
    private static final String ETH = "ETH-USD";
    private static final long MINUTE_NS = 60 * SECOND_NS;
    private static final long WINDOW_MS = 3_000;

    @TempDir
    private Path directory;
    private TestNodes nodes;
    private TestNode alpha;
    private TestNode beta;

    /** Opens the first market, and runs until the initial ceilings have expired. */
    private void start(final String... markets)
    {
        nodes = new TestNodes(2, markets);
        nodes.snapshots = directory;
        nodes.startAll();
        alpha = nodes.node(ALPHA);
        beta = nodes.node(BETA);
        alpha.client.openMarket(markets[0]);
        nodes.pass(5 * SECOND_NS);
    }

    private long writtenIn(final long durationNs, final TestNode node)
    {
        final long before = node.journal.appendedSequence();
        nodes.pass(durationNs);

        return node.journal.appendedSequence() - before;
    }

    private long leftMs(final TestNode node)
    {
        return node.history(BTC).ceilingMs() - nodes.nowNs / 1_000_000;
    }

    @Test
    void shouldWriteFirstAppendAfterIdleMinuteImmediately()
    {
        start(BTC);
        alpha.append(BTC, "a");
        nodes.pass(MINUTE_NS);

        final long sequence = alpha.client.append(BTC, "b");
        alpha.step(); // The standby does not run, so nothing is committed meanwhile.

        assertEquals(List.of("1:a", "2:b"), alpha.frames(BTC));
        nodes.runUntil(() -> alpha.client.outcomes.containsKey(sequence));
        assertEquals("DURABLE W=2", alpha.client.outcomes.get(sequence));
    }

    @Test
    void shouldRenewCeilingEarlyButNoFurtherAheadThanForActiveMarket()
    {
        start(BTC);
        for (int i = 0; i < 1_000; i++)
        {
            nodes.pass(SECOND_NS / 100);
            assertTrue(leftMs(beta) > 700 && leftMs(beta) <= WINDOW_MS, leftMs(beta) + " ms are left");
        }
    }

    @Test
    void shouldWriteNothingForAMarketThatNoClientHasOpen()
    {
        start(BTC, ETH);
        beta.client.openMarket(ETH); // This client is redirected to the owner.
        final long position = alpha.history(ETH).lastPosition();

        assertEquals(30, writtenIn(MINUTE_NS, alpha));
        assertEquals(position, alpha.history(ETH).lastPosition());
    }

    @Test
    void shouldStopRenewingCeilingWhenClientCloses()
    {
        start(BTC);
        alpha.client.close();

        assertEquals(0, writtenIn(MINUTE_NS, alpha));
    }

    @Test
    void shouldStopRenewingCeilingWhenClientDies()
    {
        start(BTC);
        alpha.client.requests().restart(0);

        assertEquals(0, writtenIn(MINUTE_NS, alpha));
    }

    @Test
    void shouldRenewAllMarketsTogetherWheneverTheyWereOpenedOrUsed()
    {
        final String[] markets = IntStream.range(0, 20).mapToObj((i) -> "M" + i).toArray(String[]::new);
        start(markets);
        for (final String market : markets)
        {
            alpha.client.openMarket(market);
            alpha.append(market, "a");
            nodes.pass(SECOND_NS / 7);
        }

        nodes.pass(5 * SECOND_NS);
        final long before = beta.journal.durableSequence();
        final Set<Long> syncs = new HashSet<>();
        for (final long endNs = nodes.nowNs + 20 * SECOND_NS; nodes.nowNs < endNs; nodes.nowNs += SECOND_NS / 100)
        {
            nodes.step();
            syncs.add(beta.journal.durableSequence());
        }

        syncs.remove(before);
        assertEquals(10, syncs.size());
        assertEquals(10L * markets.length, beta.journal.durableSequence() - before);
    }

    @Test
    void shouldNotAccumulateRenewalsWhileStandbyIsDown()
    {
        start(BTC);
        beta.kill();
        assertTrue(writtenIn(MINUTE_NS, alpha) <= 1);

        beta.start();
        nodes.pass(5 * SECOND_NS);
        assertTrue(leftMs(beta) > 0);
    }

    @Test
    void shouldWriteNothingWhileTheDiskIsFull()
    {
        start(BTC);
        alpha.journal.room(false);
        assertEquals(0, writtenIn(MINUTE_NS, alpha));

        alpha.journal.room(true);
        nodes.pass(SECOND_NS);
        assertTrue(leftMs(beta) > 0);
    }

    @Test
    void shouldResumeRenewalsOnceMarketIsOpenedAtNextOwner()
    {
        start(BTC);
        beta.command(Command.PROMOTE, BTC, BETA);
        assertEquals("DURABLE W=2", beta.append(BTC, "a"));
        assertTrue(Hlc.millis(beta.history(BTC).lastHlc()) - nodes.nowNs / 1_000_000 <= WINDOW_MS + 1);
        nodes.pass(10 * SECOND_NS);
        assertEquals(0, writtenIn(MINUTE_NS, beta));

        beta.client.openMarket(BTC);
        nodes.pass(MINUTE_NS);
        assertTrue(leftMs(alpha) > 0);
    }
}
