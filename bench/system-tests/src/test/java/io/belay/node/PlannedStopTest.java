package io.belay.node;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

import io.belay.client.BelayClient;
import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.fixture.Cluster;
import io.belay.fixture.JournalContent;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A client keeps appending through a rolling restart of its nodes. */
@Timeout(value = 120, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class PlannedStopTest
{
    private static final String BTC = "BTC-USD";

    @TempDir
    private Path directory;
    private Cluster cluster;

    @AfterEach
    void stop()
    {
        cluster.close();
    }

    private static void append(final Market market, final int number)
    {
        final byte[] bytes = Integer.toString(number).getBytes(StandardCharsets.UTF_8);
        final Outcome outcome = market.appendAndAwait(new UnsafeBuffer(bytes), 0, bytes.length);

        assertTrue(outcome.isDurable(), outcome::toString);
        assertEquals(number, outcome.txid(), outcome::toString);
    }

    /** A crash would be noticed only after an hour, so the takeover must come from the graceful shutdown. */
    @Test
    void shouldContinueAtRemainingNodeAndFailBackAfterRestart()
    {
        // A graceful shutdown skips a peer that looks unresponsive or stalled, as one can on a busy machine.
        cluster = Cluster.withDriver(directory).with("belay.market.failover.after", "1h")
            .with("belay.replica.timeout", "1m").with("belay.disk.timeout", "1m");
        RunningNode alpha = cluster.start(ALPHA);
        RunningNode beta = cluster.start(BETA);
        alpha.awaitOwner(BTC, 2);
        beta.awaitState(BTC, "FOLLOWING");
        try (BelayClient client = BelayClient.connect(cluster.context(ALPHA).resendBufferLength(1 << 16)))
        {
            final Market market = client.market(BTC);
            append(market, 1);
            beta.leave();
            append(market, 2);
            beta = cluster.start(BETA);
            alpha.awaitOwner(BTC, 2);
            append(market, 3);
            alpha.leave();
            append(market, 4);
            assertEquals(BETA, market.ownerName());

            alpha = cluster.start(ALPHA);
            alpha.awaitOwner(BTC, 2);
            append(market, 5);
        }

        alpha.close();
        beta.close();
        assertEquals(5, JournalContent.of(alpha.directory()).frames(BTC).size());
        assertEquals(
            JournalContent.of(alpha.directory()).frames(BTC), JournalContent.of(beta.directory()).frames(BTC));
    }
}
