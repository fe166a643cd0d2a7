package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import io.belay.client.BelayClient;
import io.belay.client.Market;
import io.belay.driver.DriverConfig;
import io.belay.driver.DriverProfile;
import io.belay.driver.ParkAtOnce;
import io.belay.fanout.BelayReader;
import io.belay.fixture.Cluster;
import io.belay.node.RunningNode;
import io.belay.transport.Await;
import io.belay.transport.UdpPorts;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A process that uses every kind of stream between machines: appends from a remote client, a snapshot transfer, a remote reader,
 * and a failover that three coordinators decide.
 */
public final class AllStreamsWorkload
{
    /** A text that occurs in each frame and in the snapshot. */
    static final String MARK = "sell 4711 at 42;";

    private static final String ELSEWHERE = "elsewhere";

    private AllStreamsWorkload()
    {
    }

    /** The arguments are the directory, the driver profile, whether the drivers are embedded, and an optional secret. */
    public static void main(final String[] args)
    {
        int code = 1;
        try (Cluster cluster = Cluster.onMachines(Path.of(args[0]), drivers(DriverProfile.of(args[1]))))
        {
            Stream.of(args).skip(3).forEach((secret) ->
                List.of(ALPHA, BETA, ELSEWHERE).forEach((machine) -> cluster.machine(machine).writeSecrets(secret)));
            cluster.withCoordinators(3).with("belay.driver.profile", args[1]).with("belay.driver.embedded", args[2])
                .with("belay.market.standby.lost", "ARBITER").with("belay.market.failover.after", "2s")
                .with("belay.replica.timeout", "5s").with("belay.node.alpha.clients", "127.0.0.1:" + UdpPorts.free())
                .with("belay.node.beta.clients", "127.0.0.1:" + UdpPorts.free());
            run(cluster);
            code = 0;
        }
        catch (final RuntimeException | AssertionError ex)
        {
            ex.printStackTrace(System.out);
        }

        System.exit(code);
    }

    /** Uses the profile's threads without spinning, because six spinning threads would starve the others. */
    private static DriverConfig drivers(final DriverProfile profile)
    {
        final DriverConfig config =
            DriverConfig.of(profile).withForce(true).with("aeron.term.buffer.sparse.file", "true", "test");

        return profile.isLenient() ? config : config
            .with("aeron.sender.idle.strategy", ParkAtOnce.class.getName(), "test")
            .with("aeron.receiver.idle.strategy", ParkAtOnce.class.getName(), "test");
    }

    private static void run(final Cluster cluster)
    {
        final RunningNode beta = cluster.start(BETA, "belay.coordination.member", "c2");
        final RunningNode alpha = cluster.start(ALPHA, "belay.coordination.member", "c1");
        cluster.coordinators().startOn(ELSEWHERE, "c3", (error) -> {});
        ArbitratedPair.awaitPair(alpha, beta);
        final UnsafeBuffer bytes = new UnsafeBuffer(MARK.repeat(1_000).getBytes(US_ASCII));
        final Market market =
            cluster.closeLater(BelayClient.connect(cluster.machine(ELSEWHERE).clientContext().resendBufferLength(1 << 20)
            .remoteNode(ALPHA, cluster.get("belay.node.alpha.clients"))
            .remoteNode(BETA, cluster.get("belay.node.beta.clients")))).market(Cluster.BTC);
        assertEquals(2, market.appendAndAwait(bytes, 0, bytes.capacity()).w());

        try (BelayClient near = BelayClient.connect(cluster.machine(ALPHA).clientContext()))
        {
            assertTrue(near.snapshot(Cluster.BTC, 1, bytes, 0, bytes.capacity(), Cluster.TIMEOUT_NS).isStored());
        }

        Await.until("the standby has the snapshot", () -> 1 == beta.market(Cluster.BTC).snapshotTxid());
        cluster.coordinators().await(ELSEWHERE, (findings) -> findings.state().isReportedByBoth(Cluster.BTC));
        alpha.crash();
        beta.awaitOwner(Cluster.BTC, 1);
        assertEquals(2, market.appendAndAwait(bytes, 0, bytes.capacity()).txid());

        final BelayReader reader = cluster.closeLater(BelayReader.connect(
            new BelayReader.Context().aeronDirectoryName(cluster.machine(ELSEWHERE).aeronDirectory())
                .from(cluster.machine(BETA).serveReaders())));
        final List<Integer> lengths = new ArrayList<>();
        Await.until("both are read", () -> reader.poll((frame) -> lengths.add(frame.length()), 2) > 0 && 2 == lengths.size());
        assertEquals(List.of(bytes.capacity(), bytes.capacity()), lengths);
    }
}
