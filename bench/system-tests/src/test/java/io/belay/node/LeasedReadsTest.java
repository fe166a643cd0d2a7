package io.belay.node;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

import io.belay.client.BelayClient;
import io.belay.client.Outcome;
import io.belay.fanout.AgentReader;
import io.belay.fanout.BelayReader;
import io.belay.fanout.NodeFollower;
import io.belay.fixture.Cluster;
import io.belay.transport.Await;
import io.belay.wake.Sleeper;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Readers of real nodes serve reads under the lease of a store's market. */
@Timeout(value = 120, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LeasedReadsTest
{
    private static final String BTC = "BTC-USD";

    @TempDir
    private Path directory;
    private Cluster cluster;
    private Sleeper sleeper;
    private long leasedPosition;

    /** A reader at one node, and the last txid that it has received. */
    private final class Replica implements AutoCloseable
    {
        private final AgentReader reader;
        private long txid;

        Replica(final String node)
        {
            reader = new AgentReader(
                new BelayReader.Context().aeronDirectoryName(cluster.aeronDirectory()).node(node).markets(BTC), sleeper);
        }

        /** Waits for a lease, and returns the txid that a read under it sees. */
        long read()
        {
            Await.until("a lease", () ->
            {
                leasedPosition = reader.leasedPosition();
                return NodeFollower.NO_LEASE != leasedPosition;
            });
            Await.until("the leased position is consumed", () ->
            {
                reader.poll((frame) -> txid = frame.txid(), 1);
                return reader.hasConsumed(leasedPosition);
            });

            return txid;
        }

        @Override
        public void close()
        {
            reader.close();
        }
    }

    @AfterEach
    void stop()
    {
        CloseHelper.closeAll(sleeper, cluster);
    }

    private void configure(final String threading)
    {
        // A busy machine must not cause a failover, nor make a graceful shutdown skip its peer.
        cluster = Cluster.withDriver(directory).with("belay.kv.limits.markets", BTC).with("belay.threading", threading)
            .with("belay.market.failover.after", "1h").with("belay.replica.timeout", "1m").with("belay.disk.timeout", "1m");
        sleeper = Sleeper.ofAgent(Path.of(cluster.aeronDirectory()));
    }

    private void assertReadsSeeAppends(final String node, final Replica replica)
    {
        try (BelayClient client = BelayClient.connect(cluster.context(node)))
        {
            for (int i = 1; i <= 12; i++)
            {
                final Outcome outcome = client.market(BTC).appendAndAwait(new UnsafeBuffer(new byte[8]), 0, 8);
                assertTrue(outcome.isDurable(), outcome::toString);
                if (0 == i % 3)
                {
                    assertEquals(outcome.txid(), replica.read());
                }
            }
        }
    }

    @Test
    void shouldMoveTheLeaseWithTheMarketAtAPlannedStop()
    {
        configure("SHARED");
        final RunningNode alpha = cluster.start(ALPHA);
        final RunningNode beta = cluster.start(BETA);
        alpha.awaitOwner(BTC, 2);
        beta.awaitState(BTC, "FOLLOWING");
        try (Replica atAlpha = new Replica(ALPHA); Replica atBeta = new Replica(BETA))
        {
            assertReadsSeeAppends(ALPHA, atAlpha);
            assertEquals(NodeFollower.NO_LEASE, atBeta.reader.leasedPosition());

            alpha.leave();
            assertEquals(NodeFollower.NO_LEASE, atAlpha.reader.leasedPosition());
            assertEquals(atAlpha.txid, atBeta.read());
            assertReadsSeeAppends(BETA, atBeta);
        }
    }

    @Test
    void shouldLetTheLeaseOfACrashedOwnerExpireBeforeItsNextProcessIsLive()
    {
        configure("DEDICATED");
        final RunningNode alpha = cluster.start(ALPHA);
        cluster.start(BETA);
        alpha.awaitOwner(BTC, 2);
        try (Replica before = new Replica(ALPHA))
        {
            assertReadsSeeAppends(ALPHA, before);
            alpha.crash();
            cluster.start(ALPHA).awaitOwner(BTC, 2);
            assertEquals(NodeFollower.NO_LEASE, before.reader.leasedPosition());
            try (Replica after = new Replica(ALPHA))
            {
                assertEquals(before.txid, after.read());
            }
        }
    }
}
