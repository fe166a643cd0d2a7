package io.belay.testkit;

import io.belay.cli.Belay;
import io.belay.fixture.Cluster;
import io.belay.fixture.Commands;
import io.belay.fixture.JournalContent;
import io.belay.node.ConfigException;
import io.belay.node.NodeConfig;
import io.belay.node.Settings;
import io.belay.node.cli.ExitCodes;
import io.belay.runner.ConcurrentGateway;
import io.belay.runner.Replica;
import io.belay.runner.ReplicaStatus;
import io.belay.runner.Role;
import io.belay.runner.StateMachineException;
import io.belay.system.CommandRun;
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
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.testkit.RunnerFixture.assertContains;
import static io.belay.testkit.RunnerFixture.awaitStatus;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A state machine with an output market, while operators move, restart, repair and inspect it. */
@Timeout(value = 240, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class OperatedReplicaTest
{
    private static final String ORDERS = "ORDERS";
    private static final String TRADES = "TRADES";

    @TempDir
    private Path directory;
    private Cluster cluster;
    private RunnerFixture site;

    @BeforeEach
    void configure()
    {
        cluster = Cluster.withDriver(directory).with("belay.markets", "ORDERS,TRADES,OTHER");
        site = new RunnerFixture(cluster, ORDERS);
    }

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(site, cluster);
    }

    private Replica start(final String node, final Role role)
    {
        return site.start(site.at(node).outputMarket(TRADES), new Ledger(true), role);
    }

    private CommandRun belay(final String line)
    {
        return Commands.belay((Object[])(line + " --aeron-dir " + cluster.aeronDirectory()).split(" ", -1));
    }

    private void awaitHealth(final int status, final String text)
    {
        final Supplier<CommandRun> run = () -> Commands.belay("cluster", "status", "--config", cluster.file(ALPHA));
        Await.until(text, () -> Stream.of(run.get())
            .allMatch((result) -> status == result.code() && result.out().replaceAll("\\s+", " ").contains(text)), run::get);
    }

    private List<String> trades(final String node)
    {
        return JournalContent.of(cluster.directoryOf(node)).frames(TRADES).stream()
            .map((frame) -> new String(frame.bytes(), UTF_8)).toList();
    }

    @Test
    void shouldRefuseOrReportAWrongOutputMarket()
    {
        cluster.startNodes();
        start(ALPHA, Role.PRIMARY);

        assertContains(assertThrows(StateMachineException.class,
            () -> Replica.start(site.at(BETA).outputMarket("TRADE"), new Ledger())).getMessage(), "TRADE");
        awaitStatus(site.start(site.at(BETA).outputMarket("OTHER"), new Ledger(true), Role.STANDBY), "it is reported",
            (status) -> status.problem().startsWith("has another output market"));
        awaitHealth(1, "no ready standby");
    }

    @Test
    void shouldMoveBothMarketsAndOnlyToAReadyReplica()
    {
        cluster.startNodes();
        start(ALPHA, Role.PRIMARY).snapshot().join();
        awaitHealth(1, "its replica at beta is not running");
        Commands.expect(1, "has no ready replica at node 'beta'", belay("handover --node alpha --market ORDERS --to beta"));
        Commands.expect(1, "has no ready replica", belay("promote --node beta --all-of alpha"));

        final Replica standby = start(BETA, Role.STANDBY);
        final ConcurrentGateway gateway = site.connect();
        Commands.expect(0, "DONE", belay("handover --node alpha --market TRADES --to beta"));
        Commands.expect(0, "already moved", belay("handover --node alpha --market ORDERS --to beta"));
        RunnerFixture.awaitRole(standby, Role.PRIMARY);
        assertTrue(Long.parseLong(gateway.submit("time").join().text()) <= System.currentTimeMillis() + 50,
            "the time has jumped");
        Commands.expect(0, "DONE", belay("promote --node alpha --market ORDERS"));
        cluster.alpha().awaitOwner(TRADES, 2);
    }

    @Test
    void shouldRebalanceBothMarketsAsOne()
    {
        cluster.startNodes();
        start(ALPHA, Role.PRIMARY).snapshot().join();
        final Replica standby = start(BETA, Role.STANDBY);
        awaitHealth(0, "WELL");
        Await.until("the output market is not counted", () -> belay("rebalance --node alpha --dry-run").out()
            .contains("1 moved; markets owned: alpha 1, beta 1"), () -> belay("rebalance --node alpha --dry-run"));

        Commands.expect(0, "hand ORDERS over to beta", belay("rebalance --node alpha"));
        RunnerFixture.awaitRole(standby, Role.PRIMARY);
        cluster.beta().awaitOwner(TRADES, 2);
        cluster.alpha().awaitOwner("OTHER", 2);
    }

    @Test
    void shouldFailBackOnlyOnceTheReplicaIsReady()
    {
        cluster.with("belay.market.failover.after", "30s").startNodes();
        final Replica old = start(ALPHA, Role.PRIMARY);
        final Replica next = start(BETA, Role.STANDBY);
        awaitHealth(0, "WELL");
        cluster.alpha().leave();
        old.close();
        RunnerFixture.awaitRole(next, Role.PRIMARY);
        cluster.start(ALPHA).awaitOwner("OTHER", 2);
        awaitHealth(1, "its replica at alpha is STOPPED");
        assertTrue(cluster.beta().market(ORDERS).isOwner() && cluster.beta().market(TRADES).isOwner());

        start(ALPHA, Role.PRIMARY);
        cluster.alpha().awaitOwner(TRADES, 2);
    }

    @Test
    void shouldReportAnOutageAcrossARebootUntilTheStateMachineIsRetired()
    {
        cluster.startNodes();
        Commands.expect(6, "no replica", belay("engine retire --market ORDERS"));
        start(ALPHA, Role.PRIMARY).close();
        awaitHealth(0, "WELL");

        final List<Replica> replicas = List.of(start(ALPHA, Role.PRIMARY), start(BETA, Role.STANDBY));
        Await.until("it is required", () ->
            Commands.belay("status", cluster.directoryOf(ALPHA), "--format", "json").out().contains("\"required\":true"));
        Commands.expect(1, "is still running", belay("engine retire --market ORDERS"));
        CloseHelper.closeAll(replicas);
        CloseHelper.closeAll(cluster.alpha(), cluster.beta());
        cluster.machine().restartDriver();
        cluster.startNodes();
        awaitHealth(ExitCodes.UNREACHABLE, "the state machine does not answer");
        Commands.expect(0, "retired replica 'ORDERS@beta'", belay("engine retire --market ORDERS"));
        awaitHealth(0, "WELL");
    }

    @Test
    void shouldNoticeADeclaredStateMachineThatHasNeverStarted()
    {
        assertContains(assertThrows(ConfigException.class,
            () -> NodeConfig.from(Settings.of(cluster.with("belay.state.machines", "ORDERS:TRADE").properties(ALPHA))))
            .getMessage(), "invalid entry 'ORDERS:TRADE'");
        cluster.with("belay.state.machines", "ORDERS:TRADES").startNodes();

        awaitHealth(ExitCodes.UNREACHABLE, "ORDERS@alpha has not been started");
    }

    @Test
    void shouldNotStoreTheSnapshotOfADivergedStandby() throws IOException
    {
        cluster.startNodes();
        final Replica primary = site.start(site.at(ALPHA).snapshotEvery(1), new Ledger(), Role.PRIMARY);
        final long txid = awaitStatus(primary, "there is a snapshot", (status) -> status.snapshotTxid() > 0).snapshotTxid();
        final Path temporary = Files.createDirectory(directory.resolve("temporary"));
        Files.createFile(temporary.resolve("belay-snapshot-999999999-1.tmp"));
        final Ledger wrong = new Ledger()
        {
            @Override
            public long stateHash()
            {
                return 7 * total;
            }
        };
        final Replica standby = site.start(site.at(BETA).snapshotEvery(1).temporaryDirectory(temporary), wrong, Role.STANDBY);
        primary.submit("add 1").join();
        awaitStatus(standby, "it has diverged", ReplicaStatus::hasDiverged);
        Await.until("the snapshot and the leftover are deleted", () -> 0 == temporary.toFile().list().length);

        assertEquals(List.of(1, txid), List.of(wrong.snapshotCount, cluster.alpha().market(ORDERS).snapshotTxid()));
        awaitStatus(primary, "the primary has taken one", (status) ->
            0 == belay("engine snapshot --market ORDERS --at-primary").code() && status.snapshotTxid() > txid);
    }

    @Test
    void shouldTakeASnapshotOnRequestPrintTheLogAndStartDespiteADamagedSnapshot() throws IOException
    {
        cluster.startNodes();
        start(ALPHA, Role.PRIMARY);
        final Replica standby = start(BETA, Role.STANDBY);
        site.closeLater(ConcurrentGateway.connect(site.gateway().name("fix"))).submit("add 7").join();
        Commands.expect(0, "stored a snapshot of ORDERS", belay("engine snapshot --market ORDERS"));
        Commands.expect(0, "of fix: \"add 7\"", belay("engine log --market ORDERS"));
        Commands.expect(0, "  reply: \"7\"", belay("engine log --market ORDERS --class " + Ledger.class.getName()));
        Commands.expect(2, "must implement StateMachine", belay("engine log --market ORDERS --class java.lang.String"));
        final PrintWriter closed = new PrintWriter(Writer.nullWriter());
        closed.close();
        assertEquals(ExitCodes.OUTPUT_CLOSED, Belay.commandLineFor("engine").setOut(closed)
            .execute("engine", "log", "--market", ORDERS, "--aeron-dir", cluster.aeronDirectory()));

        standby.close();
        Await.until("both nodes have the snapshot", () -> Stream.of(ALPHA, BETA)
            .allMatch((node) -> cluster.node(node).market(ORDERS).snapshotTxid() >= standby.status().snapshotTxid()));
        try (Stream<Path> files = Files.walk(cluster.directoryOf(BETA).resolve("snapshots")))
        {
            for (final Path file : files.filter((each) -> each.toString().endsWith(".snapshot")).toList())
            {
                final byte[] bytes = Files.readAllBytes(file);
                bytes[bytes.length - 1]++;
                Files.write(file, bytes);
            }
        }

        final Ledger restored = new Ledger(true);
        site.start(site.at(BETA).outputMarket(TRADES), restored, Role.STANDBY);
        assertEquals(7, restored.total);
    }

    @Test
    void shouldPublishAgainWhatTheOutputMarketHasLostBeforeAndAfterTheSnapshot()
    {
        cluster.with("belay.market.w", "1").with("belay.market.TRADES.owner", BETA).common().remove("belay.market.standby");
        cluster.start(ALPHA);
        cluster.start(BETA);
        try (Replica replica = start(ALPHA, Role.PRIMARY))
        {
            for (int i = 0; i < 2; i++)
            {
                replica.snapshot().join();
                final long txid = replica.submit("add 1").join().txid();
                awaitStatus(replica, "it is stored", (status) -> status.txid() >= txid && 0 == status.pendingOutputCount());
            }
        }

        cluster.beta().close();
        IoUtil.delete(cluster.directoryOf(BETA).toFile(), false);
        cluster.start(BETA);
        start(ALPHA, Role.PRIMARY).submit("add 1").join();

        Await.until("the last output is stored", () -> trades(BETA).contains("3"));
        assertEquals(List.of("1", "2", "3"), trades(BETA));
    }

    @Test
    void shouldPublishAgainWhatTheOutputMarketLosesWhileThePrimaryRuns()
    {
        cluster.with("belay.market.w", "1").with("belay.market.TRADES.owner", BETA).common().remove("belay.market.standby");
        cluster.start(ALPHA);
        cluster.start(BETA);
        final Replica replica = start(ALPHA, Role.PRIMARY);
        final long txid = replica.submit("add 1").join().txid();
        awaitStatus(replica, "it is stored", (status) -> status.txid() >= txid && 0 == status.pendingOutputCount());

        cluster.beta().close();
        IoUtil.delete(cluster.directoryOf(BETA).toFile(), false);
        replica.submit("add 1").join();
        cluster.start(BETA);

        Await.until("the last output is stored", () -> trades(BETA).contains("2"), replica::status);
        assertEquals(List.of("1", "2"), trades(BETA));
    }

    @Test
    void shouldResynchroniseAnOutputMarketWhoseFirstFramesAreDeleted()
    {
        cluster.with("belay.journal.retention.bytes", "4m").startNodes();
        final Replica primary = start(ALPHA, Role.PRIMARY);
        IntStream.range(0, 20).forEach((i) -> primary.submit("event 900000").join());
        final long txid = primary.submit("add 1").join().txid();
        awaitStatus(primary, "all are stored", (status) -> status.txid() >= txid && 0 == status.pendingOutputCount());
        primary.snapshot().join();
        cluster.market(TRADES).awaitRetired(ALPHA, 1);
        cluster.beta().close();
        IoUtil.delete(cluster.directoryOf(BETA).toFile(), false);
        cluster.start(BETA);

        site.connect().submit("add 1").join();
        Await.until("the new node has the new output", () -> trades(BETA).contains("2"), cluster.beta()::err);
    }
}
