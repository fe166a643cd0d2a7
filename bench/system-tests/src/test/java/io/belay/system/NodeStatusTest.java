package io.belay.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.aeron.Aeron;
import io.aeron.Counter;
import io.belay.driver.BelayDriver;
import io.belay.driver.DriverConfig;
import io.belay.node.ConfigException;
import io.belay.node.MarketField;
import io.belay.node.MarketTable;
import io.belay.node.NodeCounters;
import io.belay.node.NodeCounters.NodeField;
import io.belay.node.NodeStatus;
import io.belay.node.SeenCoordinators;
import io.belay.node.WriterLock;
import io.belay.node.status.NodeMarkFile;
import io.belay.replication.log.OwnerState;
import io.belay.sbe.wal.Alone;
import io.belay.wire.MarketId;
import org.agrona.CloseHelper;
import org.agrona.concurrent.errors.DistinctErrorLog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Reads the status of imitated nodes whose counters are in a real driver. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class NodeStatusTest
{
    private static final int ALPHA = 1;
    private static final long INSTANCE = 0x1234_5678_9ABC_DEF0L;
    private static final long ID = MarketId.of("BTC-USD");
    /** Nodes, and two of three coordinators. */
    private static final Map<Integer, String> OTHERS = Map.of(1, "alpha", 2, "beta", -1, "c1", -2, "c2");

    @TempDir
    private Path directory;
    private final List<AutoCloseable> closeables = new ArrayList<>();
    private final Map<String, MarketTable.Row> rows = new HashMap<>();
    private MarketTable table;
    private BelayDriver driver;

    @BeforeEach
    void start()
    {
        driver = BelayDriver.launch(DriverConfig.embedded()
            .with("aeron.timer.interval", "10ms", "test"));
        closeables.add(WriterLock.hold(directory));
        mark(driver.aeronDirectoryName());
    }

    private void mark(final String aeronDirectory)
    {
        closeables.add(0, NodeMarkFile.create(
            directory, ALPHA, "alpha", INSTANCE, aeronDirectory, System.currentTimeMillis()));
    }

    @AfterEach
    void stop()
    {
        CloseHelper.closeAll(closeables);
        CloseHelper.close(driver);
    }

    private Aeron connect()
    {
        final Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName()));
        closeables.add(0, aeron);

        return aeron;
    }

    private static void show(final NodeCounters counters, final NodeField field, final long value)
    {
        counters.node(field).setRelease(value);
    }

    /** Publishes a field in the table of the instance that the mark file names. */
    private void show(final String market, final MarketField field, final long value)
    {
        if (rows.isEmpty())
        {
            table = table(INSTANCE);
        }

        rows.computeIfAbsent(market, (name) -> table.add(MarketId.of(name), name)).set(field, value);
        rows.get(market).publish();
    }

    private MarketTable table(final long instance)
    {
        return MarketTable.create(driver.aeronDirectoryName(), ALPHA, instance, List.of("BTC-USD", "OTHER-USD"), OTHERS);
    }

    @Test
    void shouldNotBeAliveWhenTheDriverIsGone()
    {
        mark(directory.resolve("no-driver").toString());
        final NodeStatus status = NodeStatus.read(directory);
        assertFalse(status.alive());
        assertEquals("alpha", status.nodeName());
        assertEquals(List.of(), status.markets());
    }

    @Test
    void shouldNotBeAliveWhenTheDriversFileWasNeverFinished() throws Exception
    {
        final Path aeron = Files.createDirectory(directory.resolve("aeron"));
        mark(aeron.toString());
        for (final int length : new int[]{0, 1, 127, 128, 4096, 1 << 20})
        {
            Files.write(aeron.resolve("cnc.dat"), new byte[length]);
            assertFalse(NodeStatus.read(directory).alive());
        }
    }

    @Test
    void shouldBeStartingUntilAllMarketsAreShown()
    {
        final NodeMarkFile mark = (NodeMarkFile)closeables.get(0);
        assertTrue(NodeStatus.read(directory).starting(), "no counters yet");
        assertEquals(1, CommandRun.of("status", directory.toString()).code());

        final NodeCounters counters = new NodeCounters(connect(), ALPHA, "alpha", INSTANCE);
        show(counters, NodeField.JOURNAL_SEQUENCE, 0);
        show("BTC-USD", MarketField.STATE, 0);
        final CommandRun starting = CommandRun.of("status", directory.toString());
        assertEquals(1, starting.code(), starting::toString);
        assertTrue(starting.out().contains(" starting  since "), starting::toString);

        show(counters, NodeField.STARTED, 1);
        show("BTC-USD", MarketField.STATE, 2);
        mark.touch(System.currentTimeMillis());
        assertFalse(NodeStatus.read(directory).starting());
        assertEquals(0, CommandRun.of("status", directory.toString()).code());

        mark.touch(System.currentTimeMillis() + 1);
        mark(driver.aeronDirectoryName());
        ((NodeMarkFile)closeables.get(0)).touch(System.currentTimeMillis() + 1);
        assertFalse(NodeStatus.read(directory).starting(), "its driver has dropped the counters of a node that ran");
    }

    @Test
    void shouldWaitForADriverWhenTheFileOfAKilledOneStillShowsTheNode()
    {
        final NodeMarkFile mark = (NodeMarkFile)closeables.get(0);
        show(new NodeCounters(connect(), ALPHA, "alpha", INSTANCE), NodeField.STARTED, 1);
        show("BTC-USD", MarketField.STATE, 2);
        mark.touch(mark.startMs() + 1);
        assertEquals(0, CommandRun.of("status", directory.toString()).code());

        mark.markClosed(); // The process keeps running, and reopens its journal.
        final CommandRun status = CommandRun.of("status", directory.toString());
        assertEquals(1, status.code(), status::toString);
        assertTrue(status.out().contains("waits for its media driver"), status::toString);
    }

    @Test
    void shouldTrustJournalLockOverCountersOfDeadNode() throws Exception
    {
        final NodeMarkFile own = (NodeMarkFile)closeables.get(0);
        show(new NodeCounters(connect(), ALPHA, "alpha", INSTANCE), NodeField.STARTED, 1);
        show("BTC-USD", MarketField.STATE, 2);
        own.touch(own.startMs() + 1);
        assertEquals(0, CommandRun.of("status", directory.toString()).code());

        // A new process has opened the journal, but has not yet replaced the mark file.
        try (RandomAccessFile mark = new RandomAccessFile(directory.resolve(NodeMarkFile.FILE_NAME).toFile(), "rw"))
        {
            mark.seek(8);
            mark.writeLong(0);
        }

        final CommandRun starting = CommandRun.of("status", directory.toString());
        assertEquals(1, starting.code(), starting::toString);
        assertTrue(starting.out().contains("pid " + ProcessHandle.current().pid() + " starting"), starting::toString);

        closeables.remove(closeables.size() - 1).close();
        final CommandRun dead = CommandRun.of("status", directory.toString());
        assertEquals(4, dead.code(), dead::toString);
        assertTrue(dead.out().contains(" NOT RUNNING "), dead::toString);
    }

    @Test
    void shouldReportErrorsWithoutClassNames()
    {
        assertEquals("disk full: 12", line("java.io.IOException: disk full: 12\n\tat x"));
        assertEquals("no driver", line("io.aeron.exceptions.DriverTimeoutException: ERROR - no driver"));
        assertEquals("it broke", line("io.belay.node.Node$Part$BrokenException: it broke"));
        assertEquals("null pointer exception", line("java.lang.NullPointerException\n\tat x"));
        assertEquals("standby beta: is silent", line("standby beta: is silent"));
        assertEquals("", line(""));
    }

    private static String line(final String text)
    {
        return new NodeStatus.ObservedError(1, 0, 0, text).firstLine();
    }

    @Test
    void shouldFailWhenNoNodeHasUsedDirectory()
    {
        assertThrows(ConfigException.class, () -> NodeStatus.read(directory.resolve("other")));
    }

    @Test
    void shouldShowInstanceFromMarkFileDespiteCountersOfKilledInstance()
    {
        final NodeCounters stale = new NodeCounters(connect(), ALPHA, "alpha", INSTANCE - 1);
        show(stale, NodeField.JOURNAL_SEQUENCE, 111);
        show(stale, NodeField.JOURNAL_FAILED, 1);
        final MarketTable.Row row = table(INSTANCE - 1).add(ID, "BTC-USD");
        row.set(MarketField.TXID, 111);
        row.set(MarketField.STANDBY_POSITION, 111);
        row.publish();

        final NodeCounters fresh = new NodeCounters(connect(), ALPHA, "alpha", INSTANCE);
        show(fresh, NodeField.JOURNAL_SEQUENCE, 7);
        assertEquals(List.of(), NodeStatus.read(directory).markets(), "the new one has not shown its markets yet");
        show("BTC-USD", MarketField.TXID, 7);
        row.set(MarketField.TXID, 112); // The old instance is still writing.
        row.publish();
        // The newest instance does not count either, because a node with the same id may have started elsewhere.
        final NodeCounters other = new NodeCounters(connect(), ALPHA, "alpha", INSTANCE + 1);
        show(other, NodeField.JOURNAL_SEQUENCE, 222);

        final NodeStatus status = NodeStatus.read(directory);
        assertEquals(7, status.journalSequence());
        assertFalse(status.journalFailed());
        assertEquals(List.of("BTC-USD"), status.markets().stream().map(NodeStatus.Market::name).toList());
        assertEquals(7, status.markets().get(0).txid());
        assertEquals(0, status.markets().get(0).standbyPosition());
    }

    @Test
    void shouldShowNothingOfOtherNodesOfTheSameDriver()
    {
        final NodeCounters beta = new NodeCounters(connect(), 2, "beta", INSTANCE);
        show(beta, NodeField.JOURNAL_SEQUENCE, 111);
        MarketTable.create(driver.aeronDirectoryName(), 2, INSTANCE, List.of("BTC-USD"), OTHERS).add(ID, "BTC-USD").publish();
        assertFalse(NodeStatus.read(directory).alive());

        show(new NodeCounters(connect(), ALPHA, "alpha", INSTANCE), NodeField.JOURNAL_SEQUENCE, 7);
        final NodeStatus status = NodeStatus.read(directory);
        assertTrue(status.alive());
        assertEquals(7, status.journalSequence());
        assertEquals(List.of(), status.markets());
    }

    @Test
    void shouldShowAThousandMarketsByNameWithEachFieldWhereItBelongs()
    {
        show(new NodeCounters(connect(), ALPHA, "alpha", INSTANCE), NodeField.CLIENTS, 0);
        final List<String> names = new ArrayList<>();
        for (int i = 0; i < 1000; i++)
        {
            names.add("M" + "x".repeat(i % 50) + i);
        }

        final MarketTable markets = MarketTable.create(driver.aeronDirectoryName(), ALPHA, INSTANCE, names, OTHERS);
        final List<MarketField> shown =
            Stream.of(MarketField.values()).filter((field) -> MarketTable.DERIVED != field.code).toList();
        for (final String name : names)
        {
            final MarketTable.Row row = markets.add(MarketId.of(name), name);
            for (final MarketField field : shown)
            {
                row.set(field, MarketId.of(name) + field.code);
            }

            row.publish();
        }

        final List<NodeStatus.Market> seen = NodeStatus.read(directory).markets();
        assertEquals(names.stream().sorted().toList(), seen.stream().map(NodeStatus.Market::name).toList());
        for (final NodeStatus.Market market : seen)
        {
            assertEquals(MarketId.of(market.name()), market.id());
            for (final MarketField field : shown)
            {
                assertEquals(market.id() + field.code, market.values().get(field));
            }
        }
    }

    @Test
    void shouldShowNoMarketOfATableThatIsNotFinishedOrOfAnotherVersion() throws Exception
    {
        show(new NodeCounters(connect(), ALPHA, "alpha", INSTANCE), NodeField.CLIENTS, 0);
        show("BTC-USD", MarketField.TXID, 7);
        final Path file = Path.of(driver.aeronDirectoryName(), "belay-node-1.markets");
        final byte[] whole = Files.readAllBytes(file);
        for (final int length : new int[]{0, 63, 64})
        {
            Files.write(file, new byte[length]);
            assertEquals(List.of(), NodeStatus.read(directory).markets());
        }

        whole[0]++;
        Files.write(file, whole);
        assertEquals(List.of(), NodeStatus.read(directory).markets());
        whole[0]--;
        Files.write(file, whole);
        assertEquals(7, NodeStatus.read(directory).markets().get(0).txid());
    }

    @Test
    void shouldShowAnOwnersMarket()
    {
        final NodeCounters counters = new NodeCounters(connect(), ALPHA, "alpha", INSTANCE);
        show(counters, NodeField.CLIENTS, 3);
        show("BTC-USD", MarketField.ROLE, 1);
        show("BTC-USD", MarketField.STATE, OwnerState.LIVE.code());
        show("BTC-USD", MarketField.EPOCH, 0x3_0001);
        show("BTC-USD", MarketField.W, 2);
        show("BTC-USD", MarketField.POSITION, 120);
        show("BTC-USD", MarketField.STANDBY_POSITION, 100);

        final NodeStatus status = NodeStatus.read(directory);
        assertEquals(3, status.clients());
        final NodeStatus.Market market = status.markets().get(0);
        assertEquals(ID, market.id());
        assertTrue(market.isOwner());
        assertEquals("LIVE", market.state());
        assertTrue(market.isWell());
        assertEquals(20, market.standbyLag());
    }

    /** Makes the node appear started and running. */
    private void run()
    {
        final NodeMarkFile mark = (NodeMarkFile)closeables.get(0);
        show(new NodeCounters(connect(), ALPHA, "alpha", INSTANCE), NodeField.STARTED, 1);
        mark.touch(mark.startMs() + 1);
    }

    private CommandRun status(final String... more)
    {
        return CommandRun.of(Stream.concat(Stream.of("status", directory.toString()), Stream.of(more)).toArray(String[]::new));
    }

    private static void assertRow(final String end, final CommandRun status)
    {
        final String row = status.out().lines().filter((line) -> line.startsWith("BTC-USD ")).findFirst().orElseThrow();
        assertTrue(row.replaceAll(" +", " ").stripTrailing().endsWith(end), status::toString);
    }

    @Test
    void shouldShowFailoverCandidateAndDegradedModePermission()
    {
        run();
        show("BTC-USD", MarketField.STATE, 2);
        assertRow(" - - nobody", status());

        show("BTC-USD", MarketField.OWNER_NODE, 2);
        show("BTC-USD", MarketField.STANDBY_NODE, ALPHA);
        show("BTC-USD", MarketField.FAILOVER_AFTER_NS, 500_000_000);
        show("BTC-USD", MarketField.ALONE, Alone.OWNER.value());
        assertRow(" - - owner", status());

        show("BTC-USD", MarketField.ALONE, Alone.STANDBY.value());
        assertRow(" alpha 500ms standby", status());
        final CommandRun json = status("--format", "json");
        assertTrue(json.out().contains(
            "\"failoverAfterNs\":500000000,\"heir\":\"alpha\",\"mayGoAlone\":\"standby\""), json::toString);
        final CommandRun watch = status("--watch", "--count", "1", "--interval", "1ms");
        assertTrue(watch.out().contains("heir     alpha after 500ms, alone: standby  (BTC-USD)"), watch::toString);
    }

    @Test
    void shouldShowNextStepWhenOwnerIsUnresponsive()
    {
        run();
        show("BTC-USD", MarketField.STATE, 5);
        show("BTC-USD", MarketField.OWNER_NODE, 2);
        show("BTC-USD", MarketField.STANDBY_NODE, ALPHA);
        show("BTC-USD", MarketField.ALONE, Alone.OWNER.value());
        assertRow("start node beta: this node is not permitted to run the market at W=1", status());

        show("BTC-USD", MarketField.ALONE, Alone.STANDBY.value());
        assertRow("start node beta, or take over on this node: 'belay promote --node alpha --market BTC-USD'", status());
        show("BTC-USD", MarketField.FAILOVER_AFTER_NS, 500_000_000);
        assertRow("standby this node takes over automatically once the owner has been unresponsive for 500ms", status());
        show("BTC-USD", MarketField.ALONE, Alone.ARBITER.value());
        assertRow("this node takes over automatically once the owner has been unresponsive for 500ms, if the coordinators " +
            "permit it", status());
    }

    @Test
    void shouldBeUnhealthyWhenNoCoordinatorResponds()
    {
        run();
        final NodeCounters counters = new NodeCounters(connect(), ALPHA, "alpha", INSTANCE);
        final Counter coordinator = counters.node(NodeField.COORDINATOR);
        show("BTC-USD", MarketField.STATE, 2);
        coordinator.setRelease(SeenCoordinators.SILENT);
        final CommandRun silent = status();
        assertEquals(1, silent.code(), silent::toString);
        assertTrue(silent.out().contains("coordinators c1, c2: NO LEADER ANSWERS. No further market can switch to W=1"),
            silent::out);

        coordinator.setRelease(2);
        final CommandRun led = status();
        assertEquals(0, led.code(), led::toString);
        assertTrue(led.out().contains("coordinators c1, c2: c2 is the leader\n"), led::out);
        assertTrue(status("--format", "json").out().contains(
            "\"coordinators\":{\"names\":[\"c1\",\"c2\"],\"leader\":\"c2\",\"silent\":false,\"away\":[]}"));

        counters.node(NodeField.COORDINATORS_AWAY).setRelease(1);
        final CommandRun reduced = status();
        assertEquals(1, reduced.code(), reduced::toString);
        assertTrue(reduced.out().contains("c2 is the leader. AWAY: c1. One more failure loses the quorum"), reduced::out);
        assertTrue(status("--format", "json").out().contains("\"silent\":false,\"away\":[\"c1\"]}"));
    }

    @Test
    void shouldLabelMarketsOfDeadNodeAsLastSeen() throws Exception
    {
        run();
        show("BTC-USD", MarketField.ROLE, 1);
        show("BTC-USD", MarketField.STATE, OwnerState.LIVE.code());
        closeables.remove(closeables.size() - 1).close();

        final CommandRun status = CommandRun.of("status", directory.toString());
        assertEquals(4, status.code(), status::toString);
        assertTrue(status.out().contains(" LIVE ") && status.out().contains("  last known state\n"), status::toString);
    }

    @Test
    void shouldListErrorFromSeveralSourcesOnce()
    {
        final NodeMarkFile mark = (NodeMarkFile)closeables.get(0);
        final DistinctErrorLog log = new DistinctErrorLog(mark.errors(), System::currentTimeMillis);
        log.record(new IllegalStateException("standby beta is silent"));
        log.record(new IllegalStateException("standby beta is silent", new IllegalStateException("a cause")));
        log.record(new IllegalStateException("the disk is full"));

        final List<NodeStatus.ObservedError> errors = NodeStatus.read(directory).errors();
        assertEquals(List.of("standby beta is silent", "the disk is full"),
            errors.stream().map(NodeStatus.ObservedError::firstLine).toList());
        assertEquals(2, errors.get(0).count());
    }

    @Test
    void shouldBeUnhealthyWhenOwnedMarketIsNotLive()
    {
        final NodeCounters counters = new NodeCounters(connect(), ALPHA, "alpha", INSTANCE);
        show(counters, NodeField.CLIENTS, 0);
        show("BTC-USD", MarketField.ROLE, 1);
        show("BTC-USD", MarketField.STATE, OwnerState.REPAIRING.code());
        assertFalse(NodeStatus.read(directory).markets().get(0).isWell());
    }

    @Test
    void shouldBeUnhealthyWhenStandbyFollowsNoOwner()
    {
        final NodeCounters counters = new NodeCounters(connect(), ALPHA, "alpha", INSTANCE);
        show(counters, NodeField.CLIENTS, 0);
        show("BTC-USD", MarketField.ROLE, 0);
        for (final int code : new int[]{0, 1, 2, 3})
        {
            show("BTC-USD", MarketField.STATE, code);
            final NodeStatus.Market market = NodeStatus.read(directory).markets().get(0);
            assertEquals("FOLLOWING".equals(market.state()), market.isWell(), market::state);
        }
    }

    @Test
    void shouldShowStandbyLagOnlyWhileInSync()
    {
        final NodeCounters counters = new NodeCounters(connect(), ALPHA, "alpha", INSTANCE);
        show(counters, NodeField.CLIENTS, 0);
        show("BTC-USD", MarketField.ROLE, 1);
        show("BTC-USD", MarketField.W, 2);
        show("BTC-USD", MarketField.POSITION, 120);
        show("BTC-USD", MarketField.STANDBY_POSITION, 120);
        for (final OwnerState state : OwnerState.values())
        {
            show("BTC-USD", MarketField.STATE, state.code());
            assertEquals(OwnerState.LIVE == state, NodeStatus.read(directory).markets().get(0).isLagKnown());
        }

        show("BTC-USD", MarketField.W, 1);
        assertFalse(NodeStatus.read(directory).markets().get(0).isLagKnown());
    }

    @Test
    void shouldReportProcessPauseDuration()
    {
        show(new NodeCounters(connect(), ALPHA, "alpha", INSTANCE), NodeField.CLIENTS, 0);
        final NodeMarkFile mark = (NodeMarkFile)closeables.stream()
            .filter(NodeMarkFile.class::isInstance).findFirst().orElseThrow();
        final long nowNs = System.nanoTime();
        mark.touch(System.currentTimeMillis(), nowNs);
        assertFalse(NodeStatus.read(directory).isStalled());
        mark.touch(System.currentTimeMillis(), nowNs - TimeUnit.SECONDS.toNanos(30));
        final NodeStatus status = NodeStatus.read(directory);
        assertTrue(status.alive());
        assertTrue(status.isStalled());
        assertTrue(status.silentMs() >= 30_000 && status.silentMs() < 60_000, status::toString);

        // A wall clock may step in either direction.
        mark.touch(System.currentTimeMillis() + 30_000, System.nanoTime());
        assertFalse(NodeStatus.read(directory).isStalled());
        mark.touch(System.currentTimeMillis() - 30_000, System.nanoTime());
        assertFalse(NodeStatus.read(directory).isStalled());
    }

    @Test
    void shouldNameAStateThatANewerVersionShows()
    {
        final NodeCounters counters = new NodeCounters(connect(), ALPHA, "alpha", INSTANCE);
        show(counters, NodeField.CLIENTS, 0);
        show("BTC-USD", MarketField.ROLE, 1);
        show("BTC-USD", MarketField.STATE, 99);
        final NodeStatus.Market market = NodeStatus.read(directory).markets().get(0);
        assertEquals("STATE-99", market.state());
        assertFalse(market.isWell());
    }
}
