package io.belay.node;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.GAMMA;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.belay.client.BelayClient;
import io.belay.client.Change;
import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.fixture.Cluster;
import io.belay.fixture.JournalContent;
import io.belay.transport.Await;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Operator commands change the owner of a market on real nodes, and no acknowledged frame is lost. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class OwnerChangeTest
{
    private static final String BTC = "BTC-USD";
    private static final long TIMEOUT_NS = 20_000_000_000L;

    @TempDir
    private Path directory;
    private Cluster cluster;
    private RunningNode alpha;
    private RunningNode beta;

    @BeforeEach
    void start()
    {
        cluster = Cluster.withDriver(directory);
    }

    @AfterEach
    void stop()
    {
        cluster.close();
    }

    private void startPair()
    {
        alpha = cluster.start(ALPHA);
        beta = cluster.start(BETA);
        alpha.awaitLive(BTC);
        beta.awaitState(BTC, "FOLLOWING");
    }

    private static Outcome append(final Market market, final String text)
    {
        final byte[] bytes = text.getBytes(StandardCharsets.UTF_8);

        return market.appendAndAwait(new UnsafeBuffer(bytes), 0, bytes.length);
    }

    private static void appendDurably(final Market market, final String text, final int w)
    {
        final Outcome outcome = append(market, text);
        assertTrue(outcome.isDurable(), outcome::toString);
        assertEquals(w, outcome.w(), outcome::toString);
    }

    private void awaitPair(final RunningNode owner, final RunningNode standby)
    {
        Await.until("two disks again", () -> owner.market(BTC).isOwner() && 2 == owner.market(BTC).w() &&
            "LIVE".equals(owner.market(BTC).state()), () -> owner.status().markets() + owner.err());
        standby.awaitState(BTC, "FOLLOWING");
        Await.until("the standby knows", () -> 2 == standby.market(BTC).w(), () -> standby.status().markets().toString());
    }

    private void assertSameFrames(final int count)
    {
        alpha.close();
        beta.close();
        assertEquals(count, JournalContent.of(alpha.directory()).frames(BTC).size());
        assertEquals(
            JournalContent.of(alpha.directory()).frames(BTC), JournalContent.of(beta.directory()).frames(BTC));
    }

    @Test
    void shouldRefusePromotionWhenOwnerMayRunDegraded()
    {
        cluster.with("belay.market.standby.lost", "DEGRADE");
        startPair();
        appendDurably(cluster.connect(ALPHA).market(BTC), "a", 2);
        alpha.crash();

        final Change change = cluster.connect(BETA).operator().promote(BTC, false, TIMEOUT_NS);
        assertEquals(Change.Ending.REFUSED, change.ending(), change::toString);
        assertTrue(change.text().contains("gives the degraded-mode permit"), change::text);
        assertTrue(change.text().contains("--accept-loss"), change::text);
    }

    @Test
    void shouldRefuseToHandOverToANodeThatIsNotTheStandby()
    {
        startPair();

        final Change change = cluster.connect(ALPHA).operator().handOver(BTC, "gamma", TIMEOUT_NS);
        assertEquals(Change.Ending.REFUSED, change.ending(), change::toString);
    }

    @Test
    void shouldRunDegradedAfterOwnerTimeoutAndReturnToW2WhenItRejoins()
    {
        startPair();
        appendDurably(cluster.connect(ALPHA).market(BTC), "a", 2);
        alpha.close();

        final BelayClient client = cluster.connect(BETA);
        final Change change = client.operator().promote(BTC, false, TIMEOUT_NS);
        assertTrue(change.isDone(), change::toString);
        assertEquals(1, change.w(), change::toString);
        assertTrue(change.text().contains("running on one replica, until node 'alpha' has caught up; if that node does not " +
            "return, 'belay assign --market BTC-USD --standby NODE' gives"), change::text);
        final Market market = client.market(BTC);
        appendDurably(market, "b", 1);

        alpha = cluster.start(ALPHA);
        awaitPair(beta, alpha);
        appendDurably(market, "c", 2);
        assertEquals(BETA, cluster.connect(ALPHA).market(BTC).ownerName(), "one that asks the old owner is sent on");
        assertSameFrames(3);
    }

    @Test
    void shouldFailOverAutomaticallyWhenConfigured()
    {
        // After a late takeover, beta would already have timed out alpha as its standby, without logging it.
        cluster.with("belay.market.failover.after", "500ms").with("belay.replica.timeout", "4s");
        startPair();
        appendDurably(cluster.connect(ALPHA).market(BTC), "a", 2);
        alpha.crash();
        beta.awaitLive(BTC);
        final Market market = cluster.connect(BETA).market(BTC);
        appendDurably(market, "b", 1);

        Await.until("beta reports its standby as unresponsive", () -> beta.err().contains(" alpha is unresponsive"), beta::err);
        alpha = cluster.start(ALPHA);
        awaitPair(beta, alpha);
        appendDurably(market, "c", 2);
        assertSameFrames(3);
        assertEquals(1, beta.err().lines().filter("belay: standby alpha is reachable now"::equals).count(), beta::err);
    }

    @Test
    void shouldShowReplacedNodeAsSpareAndRefuseItsPromotion()
    {
        cluster.withGamma();
        startPair();
        appendDurably(cluster.connect(ALPHA).market(BTC), "a", 2);
        alpha.close();
        final RunningNode gamma = cluster.start(GAMMA);
        final BelayClient client = cluster.connect(BETA);
        assertTrue(client.operator().promote(BTC, false, TIMEOUT_NS).isDone());
        Await.until("gamma is the standby", () ->
            client.operator().assign(BTC, GAMMA, false, true, TIMEOUT_NS).isDone(), gamma::err);

        alpha = cluster.start(ALPHA);
        Await.until("alpha knows", () -> alpha.err().contains("became the owner of the market"), alpha::err);
        Await.until("alpha is a spare", () -> alpha.market(BTC).isConfirmedSpare(), () -> alpha.status().markets());
        final Change change = cluster.connect(ALPHA).operator().promote(BTC, false, TIMEOUT_NS);
        assertEquals(Change.Ending.REFUSED, change.ending(), change::toString);
        assertTrue(change.text().contains("node 'beta' owns the market and is running"), change::text);
        final Market market = client.market(BTC);
        for (int i = 0; i < 500; i++)
        {
            appendDurably(market, "while alpha is left", 2);
        }

        assertFalse(alpha.market(BTC).isOwner(), "an attempt that has ended does not make the node the owner");
        Await.until("alpha is still a spare", () -> alpha.market(BTC).isConfirmedSpare(), () -> alpha.status().markets());
    }

    @Test
    void shouldDeduplicateAtNewOwnerAppendsStoredByOldOwner()
    {
        startPair();
        final BelayClient.Context context = cluster.context(ALPHA).clientId(4711);
        try (BelayClient client = BelayClient.connect(context))
        {
            appendDurably(client.market(BTC), "a", 2);
        }

        alpha.close();
        final List<Outcome> outcomes = new ArrayList<>();
        try (BelayClient client = BelayClient.connect(
            cluster.context(BETA).clientId(4711).outcomeHandler((outcome) -> outcomes.add(outcome.copy()))))
        {
            assertTrue(client.operator().promote(BTC, false, TIMEOUT_NS).isDone());
            final Market market = client.market(BTC);
            final byte[] bytes = "a".getBytes(StandardCharsets.UTF_8);
            market.retry(1, new UnsafeBuffer(bytes), 0, bytes.length);
            Await.until("an outcome", () -> client.poll() > 0);
            assertTrue(outcomes.get(0).isDurable() && outcomes.get(0).isRepeated(), outcomes::toString);
            assertEquals(1, outcomes.get(0).txid());

            final Outcome next = append(market, "b");
            assertEquals(2, next.clientSequence(), "sequences continue after those of the earlier process");
            assertEquals(2, next.txid());
        }
    }

    @Test
    void shouldKeepOneOwnerAndReportLossWhenOldOwnerReturnsAfterForcedPromotion()
    {
        cluster.with("belay.market.standby.lost", "DEGRADE").with("belay.market.degrade.after", "200ms");
        startPair();
        final Market market = cluster.connect(ALPHA).market(BTC);
        appendDurably(market, "a", 2);
        beta.crash();
        Await.until("alone", () -> 1 == alpha.market(BTC).w() && "LIVE".equals(alpha.market(BTC).state()));
        appendDurably(market, "b", 1);
        alpha.crash();

        beta = cluster.start(BETA);
        final BelayClient client = cluster.connect(BETA);
        assertTrue(client.operator().promote(BTC, true, TIMEOUT_NS).isDone());
        appendDurably(client.market(BTC), "c", 1);
        alpha = cluster.start(ALPHA);
        alpha.awaitState(BTC, "DIVERGED");

        final Change refused = client.operator().assign(BTC, ALPHA, false, false, TIMEOUT_NS);
        assertEquals(Change.Ending.REFUSED, refused.ending(), refused::toString);
        assertTrue(refused.text().contains("txids 2 to 2"), refused::text);
        final Change change = client.operator().assign(BTC, ALPHA, true, false, TIMEOUT_NS);
        assertTrue(change.isDone() && change.text().contains("txids 2 to 2"), change::toString);
        appendDurably(client.market(BTC), "d", 2);
        assertSameFrames(3);
    }

    @Test
    void shouldHandOverAndBackWhileOwnerIsResponsive()
    {
        startPair();
        final BelayClient atAlpha = cluster.connect(ALPHA);
        final BelayClient atBeta = cluster.connect(BETA);
        appendDurably(atAlpha.market(BTC), "a", 2);

        Change there = atBeta.operator().promote(BTC, false, TIMEOUT_NS);
        while (there.isDone() && 1 == there.w())
        {
            // On a busy machine, the owner did not respond within 100 ms. Hand the market back, and try again.
            awaitPair(beta, alpha);
            final Change undone = atBeta.operator().handOver(BTC, ALPHA, TIMEOUT_NS);
            assertTrue(undone.isDone(), undone::toString);
            awaitPair(alpha, beta);
            there = atBeta.operator().promote(BTC, false, TIMEOUT_NS);
        }

        assertTrue(there.isDone(), there::toString);
        assertEquals(2, there.w());
        appendDurably(atBeta.market(BTC), "b", 2);
        Await.until("both say that the configuration names another owner", () ->
            alpha.market(BTC).configDiffers() && beta.market(BTC).configDiffers());

        final Change back = atBeta.operator().handOver(BTC, ALPHA, TIMEOUT_NS);
        assertTrue(back.isDone(), back::toString);
        alpha.awaitLive(BTC);
        appendDurably(atAlpha.market(BTC), "c", 2);
        assertSameFrames(3);
    }

    @Test
    void shouldOnlyPauseClientDuringRepeatedHandovers()
    {
        startPair();
        final List<Outcome> outcomes = new ArrayList<>();
        final BelayClient trader = BelayClient.connect(cluster.context(ALPHA)
            .resendBufferLength(1 << 16)
            .outcomeHandler((outcome) -> outcomes.add(outcome.copy())));
        try (trader; BelayClient atAlpha = cluster.connect(ALPHA); BelayClient atBeta = cluster.connect(BETA))
        {
            final Market market = trader.market(BTC);
            final CompletableFuture<Void> isDone = CompletableFuture.runAsync(() ->
            {
                final Change there = atBeta.operator().promote(BTC, false, TIMEOUT_NS);
                assertTrue(there.isDone(), there::toString);
                // Refused until the old owner has caught up as the standby.
                Await.until("alpha is promoted again", () -> atAlpha.operator().promote(BTC, false, TIMEOUT_NS).isDone());
            });
            final UnsafeBuffer bytes = new UnsafeBuffer(new byte[8]);
            long sent = 0;
            while (!isDone.isDone() || sent < 1_000 || trader.inFlight() > 0)
            {
                bytes.putLong(0, sent);
                sent += (!isDone.isDone() || sent < 1_000) && Market.TRY_LATER != market.append(bytes, 0, 8) ? 1 : 0;
                trader.poll();
            }

            isDone.join();
            assertEquals(sent, outcomes.size());
            for (int i = 0; i < sent; i++)
            {
                assertTrue(outcomes.get(i).isDurable(), outcomes.get(i)::toString);
                assertEquals(i + 1, outcomes.get(i).txid(), "in the order in which they were appended");
            }
        }
    }

    @Test
    void shouldContinueAtStandbyWhenOwnerProcessExits()
    {
        startPair();
        final Market market = cluster.connect(ALPHA).market(BTC);
        appendDurably(market, "a", 2);
        alpha.close();
        assertTrue(cluster.connect(BETA).operator().promote(BTC, false, TIMEOUT_NS).isDone());

        appendDurably(market, "b", 1);
        assertEquals(BETA, market.ownerName());
    }

    @Test
    void shouldRunDegradedByPolicyAndReturnToW2WhenStandbyRejoins()
    {
        cluster.with("belay.market.standby.lost", "DEGRADE").with("belay.market.degrade.after", "200ms");
        startPair();
        final Market market = cluster.connect(ALPHA).market(BTC);
        appendDurably(market, "a", 2);
        beta.crash();
        Await.until("alone", () -> 1 == alpha.market(BTC).w() && "LIVE".equals(alpha.market(BTC).state()),
            () -> alpha.status().markets() + alpha.err());
        appendDurably(market, "b", 1);

        beta = cluster.start(BETA);
        awaitPair(alpha, beta);
        appendDurably(market, "c", 2);
        assertSameFrames(3);
    }
}
