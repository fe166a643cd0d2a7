package io.belay.testkit;

import io.belay.client.BelayClient;
import io.belay.client.Market;
import io.belay.fanout.BelayReader;
import io.belay.fixture.BackgroundCommand;
import io.belay.fixture.Cluster;
import io.belay.kv.BelayStore;
import io.belay.node.NodeStatus;
import io.belay.node.config.ClusterConfig;
import io.belay.runner.ConcurrentGateway;
import io.belay.runner.Replica;
import io.belay.runner.Role;
import io.belay.transport.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.BTC;
import static io.belay.fixture.Cluster.GAMMA;
import static io.belay.fixture.Cluster.STORE;
import static io.belay.fixture.Commands.belay;
import static io.belay.fixture.MarketActions.appendDurably;
import static io.belay.testkit.RunnerFixture.awaitRole;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Readers, stores and state machines run beside a follower, and continue when it becomes the standby and then the owner. */
@Tag("slow")
class FollowerServicesTest
{
    private static final String DELTA = "delta";
    private static final String EVENTS = "events";
    private static final List<String> NODES = List.of(ALPHA, BETA, GAMMA);

    @TempDir
    private Path directory;
    private Cluster cluster;

    @AfterEach
    void close()
    {
        cluster.close();
    }

    private void configure(final Cluster created)
    {
        cluster = created.withGamma().with("belay.market.followers", GAMMA).with("belay.market.w.min", "2")
            .with("belay.market.failover.after", "2s");
    }

    @Test
    void shouldServeOnTheMachineOfAFollowerInEachOfItsRoles() throws IOException
    {
        configure(Cluster.onMachines(directory).withStore(STORE).withFiles());
        cluster.with("belay.files.cold", Files.createDirectory(directory.resolve("backup")).toString());
        NODES.forEach((node) -> List.of("clients", "kv", "files")
            .forEach((key) -> cluster.with("belay.node." + node + "." + key, ClusterConfig.freeEndpoint())));
        cluster.startAll().start(GAMMA);
        cluster.stores().serve(GAMMA);
        cluster.files().start(GAMMA);
        final LocalServices services = new LocalServices();
        services.use();
        awaitBackup(services.txid);

        cluster.files().start(ALPHA);
        cluster.files().start(BETA);
        cluster.alpha().crash();
        awaitPair(BETA, GAMMA);
        services.use();

        cluster.start(ALPHA);
        cluster.beta().crash();
        awaitPair(GAMMA, ALPHA);
        services.use();
        awaitBackup(services.txid);

        cluster.start(BETA);
        final BelayReader atFormerOwner = cluster.closeLater(BelayReader.connect(readerContext(BETA)));
        awaitStale(atFormerOwner, false);
        cluster.alpha().crash();
        cluster.node(GAMMA).crash();
        awaitStale(atFormerOwner, true);
    }

    /** The programs on the machine of gamma, which are connected once. */
    private final class LocalServices
    {
        private final Market market = cluster.closeLater(BelayClient.connect(cluster.context(GAMMA).remote(true))).market(BTC);
        private final BelayStore store = cluster.stores().connect(cluster.machine(GAMMA).storeContext(STORE).remote(true));
        private final BelayStore localReplica =
            cluster.stores().connect(cluster.machine(GAMMA).storeContext(STORE).remote(true).copy(GAMMA));
        private final BelayReader local = cluster.closeLater(BelayReader.connect(readerContext(GAMMA)));
        private final BelayReader remote =
            cluster.closeLater(BelayReader.connect(readerContext("office").from(cluster.machine(GAMMA).serveReaders())));
        private final BackgroundCommand redis = cluster.children()
            .onThread("redis", "--config", cluster.file(GAMMA).toString(), "--listen", "0").awaitLine("READY redis");
        private long txid;

        void use() throws IOException
        {
            txid++;
            assertEquals(txid, appendDurably(market, 8).txid());
            for (final BelayReader reader : List.of(local, remote))
            {
                final List<Long> txids = new ArrayList<>();
                Await.until("the frame is read", () -> reader.poll((frame) -> txids.add(frame.txid()), 10) > 0);
                assertEquals(List.of(txid), txids);
            }
            awaitStale(local, false);

            final String value = "value-" + txid;
            store.put("key", value);
            assertEquals(value, localReplica.get("key").text());
            assertEquals(value, localReplica.applied().get("key").text());
            assertEquals(value, redisGet("key"));
        }

        private String redisGet(final String key) throws IOException
        {
            final String port = redis.output().replaceFirst("(?s).*READY redis [^\n]*address=[\\d.]+:(\\d+).*", "$1");
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(port)))
            {
                socket.getOutputStream().write(("GET " + key + "\r\n").getBytes(UTF_8));
                final BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
                final String header = in.readLine();

                return header.matches("\\$\\d+") ? in.readLine() : header;
            }
        }
    }

    private BelayReader.Context readerContext(final String machine)
    {
        return cluster.machine(machine).readerContext().markets(BTC);
    }

    private static void awaitStale(final BelayReader reader, final boolean isStale)
    {
        Await.until("stale is " + isStale, () -> 0 == reader.poll((frame) -> { }, 10) && isStale == reader.isLocalNodeStale());
    }

    private void awaitBackup(final long txid)
    {
        Await.until("the backup is complete",
            () -> checkBackup().contains("ok " + BTC + " firstTxid=1 lastTxid=" + txid + " "), this::checkBackup);
    }

    private String checkBackup()
    {
        return cluster.files().command(GAMMA, "check", "--deep").out();
    }

    @Test
    void shouldKeepAStateMachineWithTheNodesThatHaveAReadyReplica()
    {
        configure(Cluster.withDriver(directory));
        cluster.with("belay.markets", BTC + "," + EVENTS).with("belay.market.followers", GAMMA + "," + DELTA)
            .with("belay.node.delta.id", "4").with("belay.node.delta.endpoint", ClusterConfig.freeEndpoint()).startNodes();
        cluster.start(GAMMA);
        cluster.start(DELTA);
        final RunnerFixture runner = cluster.closeLater(new RunnerFixture(cluster, BTC));
        runner.start(replicaAt(runner, ALPHA), new Ledger(true), Role.PRIMARY);
        final Ledger atDelta = new Ledger(true);
        final Replica delta = runner.start(replicaAt(runner, DELTA), atDelta, Role.STANDBY);
        awaitPair(ALPHA, DELTA);

        final Ledger atGamma = new Ledger(true);
        final Replica gamma = runner.start(replicaAt(runner, GAMMA), atGamma, Role.STANDBY);
        final ConcurrentGateway gateway = runner.connect();
        LongStream.range(0, 10).forEach((i) -> gateway.submit("add 1").join());
        Await.until("the follower has the standby's snapshot", () -> atDelta.snapshotCount > 0 &&
            10 == atGamma.total && cluster.node(GAMMA).market(BTC).snapshotTxid() > 10);
        assertEquals(0, atGamma.snapshotCount);

        cluster.alpha().crash();
        awaitPair(DELTA, GAMMA);
        assertEquals("11", gateway.submit("add 1").join().text());

        // eBay/NuRaft#553: a learner must not ask for the leadership.
        final Ledger atBeta = new Ledger(true);
        runner.start(replicaAt(runner, BETA), atBeta, Role.STANDBY);
        delta.close();
        awaitRole(gamma, Role.PRIMARY);
        cluster.node(GAMMA).awaitOwner(EVENTS, 2);
        assertEquals("12", gateway.submit("add 1").join().text());
        Await.until("the follower's replica is current", () -> 12 == atBeta.total);
        assertTrue(belay("events", cluster.directoryOf(GAMMA)).out().contains("promote"));
        assertFalse(belay("events", cluster.directoryOf(BETA)).out().contains("promote"));
    }

    private static Replica.Context replicaAt(final RunnerFixture runner, final String node)
    {
        return runner.at(node).outputMarket(EVENTS).snapshotEvery(10).takeoverAfter(RunnerFixture.PATIENCE);
    }

    @Test
    void shouldDeleteWhatASnapshotCoversAtAFollower()
    {
        configure(Cluster.withDriver(directory).with("belay.journal.retention.bytes", "4m"));
        cluster.startNodes().start(GAMMA);
        cluster.market(BTC).snapshot(ALPHA, cluster.market(BTC).append(ALPHA, 1, 8));
        Await.until("the follower has the snapshot", () -> 1 == cluster.node(GAMMA).market(BTC).snapshotTxid());

        final long txid = cluster.market(BTC).append(ALPHA, 130, 100_000);
        cluster.market(BTC).snapshot(ALPHA, txid);

        Await.until("the follower has the newer snapshot", () -> txid == cluster.node(GAMMA).market(BTC).snapshotTxid());
        cluster.market(BTC).awaitRetired(GAMMA, 2);
    }

    private void awaitPair(final String owner, final String standby)
    {
        for (final String name : cluster.markets())
        {
            Await.until(name + " is at " + owner + " and " + standby, () ->
            {
                final NodeStatus.Market market = cluster.node(owner).market(name);

                return market.isOwner() && "LIVE".equals(market.state()) && 2 == market.w() && standby.equals(market.standby());
            }, () -> cluster.node(owner).status().markets() + cluster.node(owner).err());
        }
    }
}
