package io.belay.testkit;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.testkit.RunnerFixture.awaitRole;
import static io.belay.testkit.RunnerFixture.awaitStatus;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.client.BelayClient;
import io.belay.driver.BelayDriver;
import io.belay.driver.DriverConfig;
import io.belay.fanout.BelayReader;
import io.belay.fanout.FrameHandler;
import io.belay.fixture.Cluster;
import io.belay.node.NodeConfig;
import io.belay.node.RunningNode;
import io.belay.node.Settings;
import io.belay.node.config.ClusterConfig;
import io.belay.runner.ConcurrentGateway;
import io.belay.runner.Replica;
import io.belay.runner.Reply;
import io.belay.runner.Role;
import io.belay.runner.StateMachineException;
import io.belay.transport.Await;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Replicas and gateways while real nodes and media drivers fail. */
@Timeout(value = 180, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class ReplicaFailoverTest
{
    private static final String ORDERS = "ORDERS";
    private static final String TRADES = "TRADES";
    private static final int BURST = 3_000;

    @TempDir
    private Path directory;
    private Cluster cluster;
    private RunnerFixture site;

    @BeforeEach
    void configure()
    {
        cluster = Cluster.withDriver(directory).with("belay.markets", ORDERS + "," + TRADES);
        site = new RunnerFixture(cluster, ORDERS);
    }

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(site, cluster);
    }

    @Test
    void shouldReportMissingAddressesBeforeTheyAreNeeded()
    {
        final String second = site.closeLater(BelayDriver.launch(DriverConfig.embedded())).aeronDirectoryName();
        cluster.start(ALPHA);
        final Properties atBeta = cluster.properties(BETA);
        atBeta.setProperty("aeron.dir", second);
        site.closeLater(RunningNode.launch(NodeConfig.from(Settings.of(atBeta))));
        final Replica primary = site.start(site.at(ALPHA), new Ledger(), Role.PRIMARY);

        final Replica standby = site.start(site.at(BETA).aeronDirectoryName(second), new Ledger(), Role.STANDBY);

        Await.until("the standby reports it", () -> standby.status().problem().startsWith("can neither store snapshots nor take"),
            standby::status);
        assertEquals("", primary.status().problem());
    }

    @Test
    void shouldNeedNoAddressesOfNodesForAPrimaryOnTheSameMachine()
    {
        final String address = ClusterConfig.freeEndpoint();
        cluster.start(ALPHA);
        cluster.start(BETA);
        site.start(site.at(ALPHA).listen(address), new Ledger(), Role.PRIMARY);

        final ConcurrentGateway gateway = site.closeLater(ConcurrentGateway.connect(site.gateway().replicas(address)));

        assertEquals("1", gateway.submit("add 1").join().text());
    }

    @Test
    void shouldApplyAndPublishEachCommandOnceAcrossAFailoverToAnotherMachine()
    {
        final List<String> addresses = List.of(ClusterConfig.freeEndpoint(), ClusterConfig.freeEndpoint());
        final BelayDriver secondDriver = site.closeLater(BelayDriver.launch(DriverConfig.embedded()));
        final String second = secondDriver.aeronDirectoryName();
        cluster.with("belay.node.alpha.clients", ClusterConfig.freeEndpoint())
            .with("belay.node.beta.clients", ClusterConfig.freeEndpoint());
        final RunningNode alpha = cluster.start(ALPHA);
        final Properties atBeta = cluster.properties(BETA);
        atBeta.setProperty("aeron.dir", second);
        final RunningNode beta = site.closeLater(RunningNode.launch(NodeConfig.from(Settings.of(atBeta))));
        final Replica old = site.start(site.at(ALPHA).outputMarket(TRADES).listen(addresses.get(0)), new Ledger(true),
            Role.PRIMARY);
        final Ledger ledger = new Ledger(true);
        final Replica next = site.start(
            site.at(BETA).aeronDirectoryName(second).outputMarket(TRADES).listen(addresses.get(1)), ledger, Role.STANDBY);
        next.snapshot().join(); // The owner is on the other machine.

        // This gateway has a third driver, and learns the nodes' addresses from the replicas.
        final String third = site.closeLater(BelayDriver.launch(DriverConfig.embedded())).aeronDirectoryName();
        final ConcurrentGateway gateway = site.closeLater(ConcurrentGateway.connect(site.gateway()
            .aeronDirectoryName(third).replicas(addresses.get(0), addresses.get(1))));
        final List<CompletableFuture<Reply>> replies = new ArrayList<>();
        Stream.generate(() -> gateway.submit("add 1")).limit(BURST).forEach(replies::add);
        replies.get(BURST / 2).join();
        alpha.crash();
        Stream.generate(() -> gateway.submit("add 1")).limit(BURST).forEach(replies::add);
        try (BelayClient client = BelayClient.connect(cluster.context(BETA).aeronDirectoryName(second)))
        {
            assertTrue(client.operator().promoteAllOf(ALPHA, false, RunnerFixture.PATIENCE.toNanos()).isDone(), beta::err);
        }

        final List<String> totals = LongStream.rangeClosed(1, 2 * BURST).mapToObj(Long::toString).toList();
        assertEquals(totals, replies.stream().map((reply) -> reply.join().text()).toList());
        awaitRole(old, Role.STANDBY);
        assertEquals(List.of(Role.STANDBY, Role.PRIMARY), ledger.roles);
        assertEquals(totals, outputs(next, new BelayReader.Context().aeronDirectoryName(second), totals.size()));
    }

    /** Reads the outputs, and checks that the market has no further ones. */
    private static List<String> outputs(final Replica primary, final BelayReader.Context context, final int count)
    {
        final List<String> outputs = new ArrayList<>();
        try (BelayReader reader = BelayReader.connect(context.markets(TRADES)))
        {
            final FrameHandler handler =
                (frame) -> outputs.add(frame.buffer().getStringWithoutLengthUtf8(frame.offset(), frame.length()));
            Await.until("all outputs are read", () -> reader.poll(handler, count) >= 0 && outputs.size() >= count,
                primary::status);
            awaitStatus(primary, "no output is pending", (status) -> 0 == status.pendingOutputCount());
            assertEquals(0, reader.poll(handler, count));
        }

        return outputs;
    }

    /** The state machine's market returns to an earlier copy, while the output market keeps everything. */
    @Test
    void shouldPublishNewOutputsAfterTheLossOfCommandsWasAccepted() throws IOException
    {
        cluster.with("belay.market.w", "1").with("belay.market." + TRADES + ".owner",
            BETA).common().remove("belay.market.standby");
        cluster.start(BETA);
        final Path node = cluster.directoryOf(ALPHA);
        final Path copy = directory.resolve("copy");
        publishAndStop("add 1");
        try (Stream<Path> files = Files.walk(node))
        {
            for (final Path file : files.toList())
            {
                Files.copy(file, copy.resolve(node.relativize(file)));
            }
        }

        publishAndStop("add 10", "add 10");
        IoUtil.delete(node.toFile(), false);
        Files.move(copy, node);

        final Replica last = publishAndStop("add 100");

        assertEquals(List.of("1", "11", "21", "101"),
            outputs(last, new BelayReader.Context().aeronDirectoryName(cluster.aeronDirectory()).node(BETA), 4));
    }

    private Replica publishAndStop(final String... commands)
    {
        try (RunningNode alpha = cluster.start(ALPHA);
            Replica replica = site.start(site.at(ALPHA).outputMarket(TRADES), new Ledger(true), Role.PRIMARY))
        {
            final long txid = Stream.of(commands).mapToLong((command) -> replica.submit(command).join().txid()).max().orElse(0);
            Await.until("the outputs are stored",
                () -> Stream.of(replica.status()).allMatch((status) -> status.txid() >= txid && 0 == status.pendingOutputCount()),
                () -> replica.status() + alpha.err());

            return replica;
        }
    }

    @Test
    void shouldStayThePrimaryWhileTheOtherNodeLeavesAndRejoins()
    {
        cluster.with("belay.market.standby.lost", "DEGRADE");
        final RunningNode alpha = cluster.start(ALPHA);
        final RunningNode beta = cluster.start(BETA);
        final Replica replica = site.start(site.at(ALPHA), new Ledger(), Role.PRIMARY);
        final long firstEpoch = alpha.market(ORDERS).epoch();
        final AtomicBoolean isDone = new AtomicBoolean();
        final CompletableFuture<Long> commands = CompletableFuture.supplyAsync(() ->
            Stream.generate(() -> replica.submit("add 1").join()).takeWhile((reply) -> !isDone.get()).count());

        beta.leave();
        alpha.awaitOwner(ORDERS, 1);
        cluster.start(BETA);
        alpha.awaitOwner(ORDERS, 2);
        isDone.set(true);

        assertTrue(alpha.market(ORDERS).epoch() > firstEpoch);
        assertEquals(Long.toString(commands.join() + 1), replica.submit("add 0").join().text());
    }

    @Test
    void shouldTakeNoOverdueSnapshotBetweenTwoOfItsOwnTerms()
    {
        final RunningNode alpha = cluster.start(ALPHA);
        cluster.start(BETA);
        final Ledger ledger = new Ledger();
        final Replica replica = site.start(site.at(ALPHA).snapshotEvery(1), ledger, Role.PRIMARY);
        awaitStatus(replica, "the first snapshot is stored", (status) -> status.snapshotTxid() > 0);
        replica.submit("add 1").join();
        final int snapshotCount = ledger.snapshotCount;

        alpha.crash();
        awaitRole(replica, Role.STANDBY);
        cluster.start(ALPHA);
        awaitRole(replica, Role.PRIMARY);

        assertEquals(snapshotCount, ledger.snapshotCount);
    }

    @Test
    void shouldContinueWithItsTimersAndOutputsAfterItsDriverAndNodesHaveRestarted()
    {
        final List<RunningNode> nodes = List.of(cluster.start(ALPHA), cluster.start(BETA));
        final Ledger ledger = new Ledger(true);
        final Replica replica = site.start(site.at(ALPHA).outputMarket(TRADES), ledger, Role.PRIMARY);
        final ConcurrentGateway first = site.closeLater(ConcurrentGateway.connect(site.gateway().name("fix")));
        first.submit("add 1").join();
        first.submit("later 10 2000").join();

        nodes.forEach(RunningNode::crash);
        cluster.machine().restartDriver();
        awaitRole(replica, Role.STANDBY);
        cluster.start(ALPHA);
        cluster.start(BETA);

        Await.until("the timer has fired", () -> 11 == ledger.total, replica::status);
        Await.until("the gateway has ended", () -> null != first.failure());
        assertEquals(StateMachineException.Code.DRIVER_LOST, first.failure().code());
        final ConcurrentGateway second = site.closeLater(ConcurrentGateway.connect(site.gateway().name("fix").firstSequence(1)));
        assertEquals("1", second.submit("add 1").join().text());
        assertEquals(List.of("1", "11"),
            outputs(replica, new BelayReader.Context().aeronDirectoryName(cluster.aeronDirectory()).node(ALPHA), 2));
    }
}
