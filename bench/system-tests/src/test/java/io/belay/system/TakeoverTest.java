package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;

import io.belay.fixture.JournalContent;
import io.belay.transport.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Whichever node of a market is lost, the other takes over, and the pair recovers when the lost node returns. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class TakeoverTest extends ArbitratedPair
{
    @Test
    void shouldContinueAtNeitherNodeWithoutCoordinatorQuorum()
    {
        coordinator.close();
        beta.crash();
        Await.until("the missing leader is logged", () -> alpha.err().contains("no leader among coordinators c1;"), alpha::err);
        Await.until("the status shows the missing leader", () -> CommandRun.of("status", alpha.directory().toString()).out()
            .contains("coordinators c1: NO LEADER ANSWERS"), () -> alpha.status().coordinators());
        assertFalse(alpha.market(BTC).isOwner() && 1 == alpha.market(BTC).w(), () -> alpha.market(BTC).toString());

        startCoordinator();
        alpha.awaitOwner(BTC, 1);
        assertTrue(alpha.err().contains("the coordinators are reachable again"), alpha::err);
        Await.until("its status names the leader", () -> "c1".equals(alpha.status().coordinators().leader()));
        append(ALPHA, 1);
        beta = cluster.start(BETA);
        awaitPair(alpha, beta);
        assertSameFrames(2);
    }

    @Test
    void shouldContinueAtEitherSurvivingNodeAndReturnToW2WhenPeerRejoins()
    {
        alpha.crash();
        beta.awaitOwner(BTC, 1);
        append(BETA, 1);

        alpha = cluster.start(ALPHA);
        awaitPair(beta, alpha);
        append(BETA, 2);

        alpha.crash();
        beta.awaitOwner(BTC, 1);
        append(BETA, 1);

        alpha = cluster.start(ALPHA);
        awaitPair(beta, alpha);
        append(BETA, 2);

        beta.crash();
        alpha.awaitOwner(BTC, 1);
        append(ALPHA, 1);
        beta = cluster.start(BETA);
        awaitPair(alpha, beta);
        assertSameFrames(6);
    }

    private void assertSameFrames(final int count)
    {
        alpha.close();
        beta.close();
        assertEquals(count, JournalContent.of(alpha.directory()).frames(BTC).size());
        assertEquals(
            JournalContent.of(alpha.directory()).frames(BTC), JournalContent.of(beta.directory()).frames(BTC));
    }
}
