package io.belay.testkit;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.testkit.RunnerFixture.awaitStatus;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.belay.driver.BelayDriver;
import io.belay.driver.DriverConfig;
import io.belay.fanout.BelayReader;
import io.belay.fanout.FrameServer;
import io.belay.fanout.MarketSnapshot;
import io.belay.fanout.ReaderException;
import io.belay.fixture.Cluster;
import io.belay.fixture.SharedCluster;
import io.belay.runner.Replica;
import io.belay.runner.Role;
import io.belay.transport.Await;
import io.belay.transport.UdpPorts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** A read-only replica and a reader that have a media driver of their own, as on a machine without a node. */
@Timeout(value = 120, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RemoteReplicaTest
{
    /** Makes the snapshot longer than the buffers of a stream. */
    private static final int PADDING_BYTES = 3 << 20;

    @RegisterExtension
    final SharedCluster shared = new SharedCluster();

    private final List<Throwable> serverErrors = new CopyOnWriteArrayList<>();

    @Test
    void shouldStartFromARemoteSnapshotAndFollowAcrossARestartOfTheServer() throws Exception
    {
        final Cluster cluster = shared.cluster();
        final String market = shared.newMarket();
        try (BelayDriver remoteDriver = BelayDriver.launch(DriverConfig.embedded());
            RunnerFixture site = new RunnerFixture(cluster, market))
        {
            final String endpoint = "127.0.0.1:" + UdpPorts.free();
            final AutoCloseable firstServer = site.closeLater(serve(cluster, endpoint));
            final BelayReader.Context remote =
                new BelayReader.Context().aeronDirectoryName(remoteDriver.aeronDirectoryName()).from(endpoint).markets(market);
            assertEquals(ReaderException.Code.UNKNOWN_MARKET,
                assertThrows(ReaderException.class, () -> BelayReader.newestSnapshot(remote, "NONE")).code());
            assertNull(BelayReader.newestSnapshot(remote, market));

            final Replica primary = site.start(site.at(ALPHA), paddedLedger(), Role.PRIMARY);
            primary.submit("add 7").join();
            primary.snapshot().join();
            primary.submit("add 1").join();
            final Ledger ledger = paddedLedger();
            final Replica replica = site.start(new Replica.Context().aeronDirectoryName(remoteDriver.aeronDirectoryName())
                .market(market).readOnly("x").from(endpoint), ledger, Role.READ_ONLY);
            Await.until("the replica has applied the command after the snapshot", () -> 8 == ledger.total);
            assertEquals(1, ledger.commandCount);
            readAfterSnapshot(remote, market);

            firstServer.close();
            primary.submit("add 2").join();
            awaitStatus(replica, "the replica reports the missing server", (status) -> !status.problem().isEmpty());
            site.closeLater(serve(cluster, endpoint));
            Await.until("the replica follows the new server", () -> 10 == ledger.total, replica::status);
            awaitStatus(replica, "the replica has caught up", (status) -> 0 == status.lagNs());
            assertEquals(2, ledger.commandCount);
            assertEquals(List.of(), serverErrors);
        }
    }

    private static Ledger paddedLedger()
    {
        return new Ledger()
        {
            @Override
            public void onStart(final DataInputStream snapshot, final int version) throws IOException
            {
                super.onStart(snapshot, version);
                if (null != snapshot)
                {
                    snapshot.readFully(new byte[PADDING_BYTES]);
                }
            }

            @Override
            public void onSnapshot(final DataOutputStream snapshot) throws IOException
            {
                super.onSnapshot(snapshot);
                snapshot.write(new byte[PADDING_BYTES]);
            }
        };
    }

    private static void readAfterSnapshot(final BelayReader.Context context, final String market)
    {
        try (MarketSnapshot snapshot = BelayReader.newestSnapshot(context, market))
        {
            context.positions(Map.of(market, snapshot.position()));
        }

        final BelayReader reader = BelayReader.connect(context);
        try (reader)
        {
            assertFalse(reader.isCaughtUp());
            Await.until("the reader has caught up",
                () -> 0 == reader.poll((frame) -> { }, 100) && reader.isCaughtUp() && 0 == reader.lagFrames());
        }

        assertEquals(BelayReader.UNKNOWN_LAG, reader.lagFrames());
    }

    /** Starts a server. The result stops it, and may be closed more than once. */
    private AutoCloseable serve(final Cluster cluster, final String endpoint)
    {
        final FrameServer server = FrameServer.launch(
            new BelayReader.Context().aeronDirectoryName(cluster.aeronDirectory()), endpoint, serverErrors::add);
        final AtomicBoolean isStopped = new AtomicBoolean();
        final Thread thread = new Thread(() -> server.run(isStopped::get), "serve");
        thread.start();

        return () ->
        {
            if (!isStopped.getAndSet(true))
            {
                thread.join();
                server.close();
            }
        };
    }
}
