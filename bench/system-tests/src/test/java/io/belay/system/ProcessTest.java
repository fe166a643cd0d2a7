package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.aeron.Aeron;
import io.belay.client.BelayClient;
import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.fixture.JournalContent;
import io.belay.journal.JournalFiles;
import io.belay.node.NodeConfig;
import io.belay.node.NodeStatus;
import io.belay.node.RefusingKernel;
import io.belay.node.status.NodeMarkFile;
import io.belay.transport.Await;
import io.belay.transport.NodeCounter;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Runs the commands as processes, and checks what a supervisor sees: ready lines, exit statuses and final messages. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Execution(ExecutionMode.CONCURRENT) // The tests mostly wait for the timeouts of drivers and nodes.
@Tag("slow")
class ProcessTest
{
    private static final String SOLO = "SOLO";
    private static final String BTC = "BTC-USD";
    /** A terminating process may leave files behind if it gets no CPU time for this long. */
    private static final long SHUTDOWN_NS = 1_500_000_000L;
    private static final String WAITS = "belay: waiting for the media driver in ";

    private final Deque<AutoCloseable> closeables = new ArrayDeque<>();
    @TempDir
    private Path directory;

    @AfterEach
    void stop()
    {
        CloseHelper.closeAll(closeables);
    }

    private Child belay(final String... args)
    {
        final Child child = Child.belay(args);
        closeables.push(child);

        return child;
    }

    /** Configures a single node at W=1. */
    private Cluster solo()
    {
        final Cluster cluster = Cluster.withoutDriver(directory)
            .with("belay.markets", SOLO).with("belay.market.w", "1").with("belay.market.standby", "")
            .with("aeron.dir", directory.resolve("aeron").toString());
        closeables.push(cluster);

        return cluster;
    }

    private String lines(final int count) throws IOException
    {
        return Files.writeString(directory.resolve("lines"), "line\n".repeat(count)).toString();
    }

    @Test
    void shouldRefuseASecondNodeOnTheSameDirectoryAndNameTheFirst()
    {
        final Cluster cluster = solo().with("belay.driver.embedded", "true");
        final Child first = belay("node", cluster.file(ALPHA).toString()).awaitLine("READY");
        final Child second = belay("node", cluster.file(ALPHA).toString(), "-Daeron.dir=" + directory.resolve("other"));
        assertEquals(6, second.awaitExit(), second::output);
        assertTrue(second.output().contains("in use by process " + first.pid()), second::output);
        assertFalse(second.output().contains("\tat "), second::output);

        assertTrue(first.isAlive());
        assertEquals(143, first.terminate(), first::output);
    }

    @Test
    void shouldWaitAfterDriverIsKilledAndResumeWithNextDriver() throws IOException
    {
        final Cluster cluster = solo().with("belay.driver.timeout", "1h"); // A killed driver is detected without this timeout.
        final String aeronDirectory = cluster.get("aeron.dir");
        final Child driver = belay("driver", "--dir", aeronDirectory).awaitLine("READY");
        final Child node = belay("node", cluster.file(ALPHA).toString()).awaitLine("READY");
        final Child append = belay("append", "--market", SOLO, "--aeron-dir", aeronDirectory, lines(20));
        assertEquals(0, append.awaitExit(), append::output);
        assertEquals(20, append.output().lines().filter((line) -> line.startsWith("DURABLE txid=")).count());

        final long instance = NodeMarkFile.instanceIn(cluster.directoryOf(ALPHA));
        driver.kill();
        while (instance == NodeMarkFile.instanceIn(cluster.directoryOf(ALPHA)))
        {
            assertEquals(node.pid(), JournalFiles.writerPid(NodeConfig.journalIn(cluster.directoryOf(ALPHA))),
                "its journal is never free, and so it is never taken for dead");
        }

        node.awaitLine(
            "belay: the media driver in " + aeronDirectory + " has stopped or is unresponsive; the node restarts automatically");
        Await.until("the node is shown as starting", () -> NodeStatus.read(cluster.directoryOf(ALPHA)).starting());
        final CommandRun status = CommandRun.of("status", cluster.directoryOf(ALPHA).toString());
        assertEquals(1, status.code(), status::toString);
        assertTrue(status.out().contains("waits for its media driver"), status::toString);
        final CommandRun promote = CommandRun.of("promote", "--market", SOLO, "--aeron-dir", aeronDirectory);
        assertEquals(4, promote.code(), promote::toString);
        assertTrue(promote.err().contains("belay: no media driver runs in " + aeronDirectory), promote::toString);

        belay("driver", "--dir", aeronDirectory).awaitLine("READY");
        node.awaitLines("READY", 2);
        final Child again = belay("append", "--market", SOLO, "--aeron-dir", aeronDirectory, lines(1));
        assertEquals(0, again.awaitExit(), again::output);
        assertTrue(again.output().startsWith("DURABLE txid=21 w=1"), again::output);
        assertEquals(143, node.terminate(), node::output);
        assertFalse(node.output().contains("\tat "), node::output);
        assertFalse(node.output().contains(WAITS), "it has said so in other words: " + node.output());
    }

    /** As systemd does when the driver's user logs out. */
    @Test
    void shouldResumeWithNextDriverAfterDriverDirectoryIsDeleted()
    {
        final Cluster cluster = solo().with("belay.driver.timeout", "1h");
        final String aeronDirectory = cluster.get("aeron.dir");
        final Child driver = belay("driver", "--dir", aeronDirectory).awaitLine("READY");
        final Child node = belay("node", cluster.file(ALPHA).toString()).awaitLine("READY");
        IoUtil.delete(new File(aeronDirectory), false);
        assertEquals(6, driver.awaitExit(), driver::output);
        assertTrue(driver.output().contains(
            "belay driver: the directory " + aeronDirectory + " was deleted while the media driver was running"), driver::output);

        belay("driver", "--dir", aeronDirectory).awaitLine("READY");
        node.awaitLines("READY", 2);
        assertFalse(node.output().contains("\tat "), node::output);
    }

    /** The client uses Aeron's default timeout of 10 s. */
    @Test
    void shouldNotifyClientImmediatelyWhenDriverIsKilled()
    {
        final Cluster cluster = solo();
        final Child driver = driver(cluster);
        belay("node", cluster.file(ALPHA).toString()).awaitLine("READY");
        try (BelayClient client = BelayClient.connect(new BelayClient.Context()
            .aeronDirectoryName(cluster.get("aeron.dir")).connectTimeoutNs(TimeUnit.SECONDS.toNanos(20))))
        {
            driver.kill();
            final long startNs = System.nanoTime();
            Await.until("the loss", () -> 0 == client.poll() && !client.isUsable());
            final long lossMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
            assertTrue(lossMs < 8_000, () -> lossMs + " ms");
        }
    }

    @Test
    void shouldLogPromptlyAndOnceWhenWaitingForFirstDriver()
    {
        final Cluster cluster = solo().with("belay.driver.timeout", "1h");
        final String aeronDirectory = cluster.get("aeron.dir");
        final Child node = belay("node", cluster.file(ALPHA).toString()).awaitLine(
            WAITS + aeronDirectory + "; if none is running, start one with 'belay driver --dir " + aeronDirectory + "'");
        belay("driver", "--dir", aeronDirectory).awaitLine("READY");
        node.awaitLine("READY");
        assertEquals(1, node.output().lines().filter((line) -> line.startsWith(WAITS)).count(), node::output);
    }

    @Test
    void shouldLogWaitPromptlyWhenDriverWasKilledJustBeforeStart()
    {
        final Cluster cluster = solo().with("belay.driver.timeout", "1h");
        belay("driver", "--dir", cluster.get("aeron.dir")).awaitLine("READY").kill();
        belay("node", cluster.file(ALPHA).toString()).awaitLine(WAITS + cluster.get("aeron.dir"));
    }

    @Test
    void shouldExitInsteadOfWaitingWhenJournalFailsAfterDriverLoss() throws Exception
    {
        final Cluster cluster = solo().with("belay.driver.timeout", "1h");
        final Child driver = belay("driver", "--dir", cluster.get("aeron.dir")).awaitLine("READY");
        final Child node = belay("node", cluster.file(ALPHA).toString()).awaitLine("READY");
        try (RefusingKernel refusing = RefusingKernel.of(node.pid(), directory))
        {
            driver.kill();
            assertEquals(70, node.awaitExit(), refusing::toString);
        }

        // The node reports the failure before it stops its threads, which may hang on the disk. They may still log after it.
        assertTrue(node.output().contains("belay: the journal in " + cluster.directoryOf(ALPHA) + " has failed; restart the " +
            "node, which will verify and recover the journal"), node::output);
        assertFalse(node.output().contains("\tat "), node::output);
    }

    @Test
    void shouldStopOnSignalWhileWaitingForFirstDriver()
    {
        final Cluster cluster = solo().with("belay.driver.timeout", "1h");
        final Child node = belay("node", cluster.file(ALPHA).toString());
        Await.until("it waits", () -> Files.exists(cluster.directoryOf(ALPHA).resolve(NodeMarkFile.FILE_NAME)));
        assertEquals(143, node.terminate(), node::output);
        assertFalse(node.output().contains("no media driver"), node::output);
    }

    @Test
    void shouldStopAppendingAndCountWhenTheNodeIsKilled() throws IOException
    {
        final Cluster cluster = solo();
        driver(cluster);
        final Child node = belay("node", cluster.file(ALPHA).toString()).awaitLine("READY");
        final Child append = belay("append", "--market", SOLO, "--aeron-dir", cluster.get("aeron.dir"),
            "--timeout", "4s", lines(1_000_000)).awaitLine("DURABLE");
        node.kill();
        assertEquals(4, append.awaitExit(), append::output);
        final List<String> output = append.output().lines().toList();
        final Matcher last = Pattern.compile(
            "belay: (\\d+) DURABLE, (\\d+) UNKNOWN, 0 REFUSED; line (\\d+) and later lines were not sent\\. An UNKNOWN line " +
                "may have been .*")
            .matcher(output.get(output.size() - 1));
        assertTrue(last.matches(), () -> output.get(output.size() - 1));
        final long durable = output.stream().filter((line) -> line.startsWith("DURABLE ")).count();
        final long unknown = output.stream()
            .filter((line) -> line.matches("UNKNOWN (timeout|node gone) line=\\d+")).count();
        assertEquals(durable, Long.parseLong(last.group(1)));
        assertEquals(unknown, Long.parseLong(last.group(2)));
        assertTrue(unknown >= 1);
        assertEquals(durable + unknown + 1, Long.parseLong(last.group(3)));
        // The loss of either the market or the whole node may be detected first.
        assertTrue(Pattern.compile("^belay: .*node 'alpha' (or its media driver has stopped|is gone)")
            .matcher(output.get(output.size() - 2)).find(), () -> output.get(output.size() - 2));
        assertFalse(append.output().contains("connect again"));
    }

    @Test
    void shouldStoreEachLineOnceWhenKilledNodeRestartsInTime() throws IOException
    {
        final Cluster cluster = solo();
        driver(cluster);
        final Child node = belay("node", cluster.file(ALPHA).toString()).awaitLine("READY");
        final int count = 5_000;
        final Child append = belay("append", "--market", SOLO, "--aeron-dir", cluster.get("aeron.dir"),
            "--timeout", "1m", lines(count)).awaitLine("DURABLE");
        node.kill();
        belay("node", cluster.file(ALPHA).toString()).awaitLine("READY");

        assertEquals(0, append.awaitExit(), append::output);
        assertEquals(count, JournalContent.of(cluster.directoryOf(ALPHA)).frames(SOLO).size());
    }

    /** The standby detects the owner's death long before the driver does. */
    @Test
    void shouldStoreEachLineOnceAcrossFailover() throws IOException
    {
        final Cluster cluster = Cluster.withoutDriver(directory)
            .with("aeron.dir", directory.resolve("aeron").toString()).with("belay.market.failover.after", "500ms");
        closeables.push(cluster);
        driver(cluster, "14s");
        final Child owner = belay("node", cluster.file(ALPHA).toString()).awaitLine("READY");
        final Child standby = belay("node", cluster.file(BETA).toString()).awaitLine("READY");
        awaitStandby("FOLLOWING", cluster);
        final int count = 5_000;
        final Child append = belay("append", "--market", BTC, "--aeron-dir", cluster.get("aeron.dir"), "--node", ALPHA,
            "--timeout", "10s", lines(count)).awaitLine("DURABLE");
        owner.kill();

        assertEquals(0, append.awaitExit(), append::output);
        assertEquals(143, standby.terminate(), standby::output);
        assertEquals(count, JournalContent.of(cluster.directoryOf(BETA)).frames(BTC).size());
        assertTrue(Pattern.compile("us=\\d{6,}").matcher(append.output()).find(), "one line has waited for the new owner");
    }

    /** Starts a driver with a client liveness timeout of two seconds. */
    private Child driver(final Cluster cluster)
    {
        return driver(cluster, "2s");
    }

    private Child driver(final Cluster cluster, final String clientTimeout)
    {
        return belay("driver", "--dir", cluster.get("aeron.dir"), "-D", "aeron.client.liveness.timeout=" + clientTimeout)
            .awaitLine("READY");
    }

    @Test
    void shouldReportPauseAndResumeAfterDriverTimedOutNode()
    {
        final Cluster cluster = solo();
        final Child driver = driver(cluster, "10s"); // Longer than a busy machine may pause a running node.
        final Child node = belay("node", cluster.file(ALPHA).toString()).awaitLine("READY");
        node.signal("STOP");
        Await.until("the node is shown as stalled", () -> NodeStatus.read(cluster.directoryOf(ALPHA)).isStalled());
        Await.until("the driver times out the node", () -> !NodeStatus.read(cluster.directoryOf(ALPHA)).alive());
        final CommandRun status = CommandRun.of("status", cluster.directoryOf(ALPHA).toString());
        assertEquals(4, status.code(), status::toString);
        assertTrue(status.out().contains("STALLED: no progress for "), status::toString);
        node.signal("CONT");
        node.awaitLines("READY", 2);
        assertTrue(Pattern.compile("belay: this process was paused for \\d+ s, .*; the node restarts automatically")
            .matcher(node.output()).find(), node::output);
        assertFalse(node.output().contains("has stopped or is unresponsive"), node::output);
        assertFalse(node.output().contains("AgentTermination"), node::output);
        assertFalse(node.output().contains("\tat "), node::output);
        assertTrue(driver.isAlive());
    }

    @Test
    void shouldResumeWithSameDriverAfterItPausesDuringClientChurn() throws IOException
    {
        final Cluster cluster = Cluster.withoutDriver(directory)
            .with("aeron.dir", directory.resolve("aeron").toString()).with("belay.driver.timeout", "2s");
        closeables.push(cluster);
        final Child driver = driver(cluster);
        final Child alpha = belay("node", cluster.file(ALPHA).toString()).awaitLine("READY");
        final Child beta = belay("node", cluster.file(BETA).toString()).awaitLine("READY");
        // Each client opens a session, for which the owner requests a stream from the driver.
        for (int i = 0; i < 3; i++)
        {
            final Child appender = Child.appender(cluster.get("aeron.dir"), ALPHA, "BTC-USD",
                Files.createDirectory(directory.resolve("appender-" + i)).toString(), "1");
            closeables.push(appender);
        }

        Await.until("appends", () -> Files.exists(directory.resolve("appender-0/acknowledged")));
        driver.signal("STOP");
        for (final Child node : List.of(alpha, beta))
        {
            node.awaitLine("belay: the media driver in " + cluster.get("aeron.dir") + " has stopped or is unresponsive; ");
        }

        driver.signal("CONT");
        for (final Child node : List.of(alpha, beta))
        {
            node.awaitLines("READY", 2);
            assertFalse(node.output().contains("AgentTermination"), node::output);
            assertFalse(node.output().contains("\tat "), node::output);
        }

        Await.until("its market is live", () ->
            "LIVE".equals(NodeStatus.read(cluster.directoryOf(ALPHA)).markets().get(0).state()), alpha::output);
    }

    @Test
    void shouldRestartAfterKillWithoutWaitingForClientLivenessTimeout()
    {
        final Cluster cluster = solo();
        belay("driver", "--dir", cluster.get("aeron.dir"), "-D", "aeron.client.liveness.timeout=60s",
            "-D", "aeron.publication.unblock.timeout=90s").awaitLine("READY");
        final Child killed = belay("node", cluster.file(ALPHA).toString()).awaitLine("READY");
        killed.kill();
        final Child node = belay("node", cluster.file(ALPHA).toString()).awaitLine("READY");
        assertFalse(node.output().contains("waiting"), node::output);

        // The dead node's streams are closed too. Otherwise they would back pressure every sender.
        try (Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(cluster.get("aeron.dir"))))
        {
            Await.until("one node is left", () -> 1 == NodeCounter.find(aeron.countersReader()).size());
        }
    }

    @Test
    void shouldReportUnresponsiveOwnerBeforeDriverTimesItOut()
    {
        final Cluster cluster = Cluster.withoutDriver(directory).with("aeron.dir", directory.resolve("aeron").toString());
        closeables.push(cluster);
        belay("driver", "--dir", cluster.get("aeron.dir"), "-D", "aeron.client.liveness.timeout=60s",
            "-D", "aeron.publication.unblock.timeout=90s").awaitLine("READY");
        final Child owner = belay("node", cluster.file(ALPHA).toString()).awaitLine("READY");
        belay("node", cluster.file(BETA).toString()).awaitLine("READY");
        awaitStandby("FOLLOWING", cluster);
        owner.kill();

        awaitStandby("OWNER_SILENT", cluster);
        final CommandRun status = CommandRun.of("status", cluster.directoryOf(BETA).toString());
        assertEquals(1, status.code(), status::toString);
        assertTrue(status.out().contains("owner alpha is unresponsive"), status::toString);

        belay("node", cluster.file(ALPHA).toString()).awaitLine("READY");
        awaitStandby("FOLLOWING", cluster);
    }

    private static void awaitStandby(final String state, final Cluster cluster)
    {
        Await.until("the standby is " + state,
            () -> state.equals(NodeStatus.read(cluster.directoryOf(BETA)).markets().get(0).state()),
            () -> NodeStatus.read(cluster.directoryOf(BETA)));
    }

    @Test
    void shouldWaitForDriverToTimeOutKilledNodeWithSameName()
    {
        final Child waiting = startElsewhereAfterKill("600s").awaitLine("belay: node alpha with id 1 is registered with this " +
            "media driver but unresponsive: waiting for the driver to time it out");

        assertEquals(143, waiting.terminate(), waiting::output);
    }

    @Test
    void shouldStartOnceDriverHasTimedOutKilledNodeWithSameName()
    {
        startElsewhereAfterKill("15s").awaitLine("READY");
    }

    private Child startElsewhereAfterKill(final String clientTimeout)
    {
        final Cluster cluster = solo();
        belay("driver", "--dir", cluster.get("aeron.dir"), "-D", "aeron.client.liveness.timeout=" + clientTimeout,
            "-D", "aeron.publication.unblock.timeout=1200s").awaitLine("READY");
        belay("node", cluster.file(ALPHA).toString()).awaitLine("READY").kill();

        return belay("node", cluster.file(ALPHA).toString(), "-Dbelay.dir=" + directory.resolve("elsewhere"));
    }

    @Test
    void shouldRefuseToStartWhileNodeWithSameNameRuns()
    {
        final Cluster cluster = solo();
        driver(cluster);
        final Child first = belay("node", cluster.file(ALPHA).toString()).awaitLine("READY");
        final String elsewhere = "-Dbelay.dir=" + directory.resolve("elsewhere");
        for (final String difference : new String[]{"-Dbelay.market.w=1", "-Dbelay.node.alpha.id=7"})
        {
            final Child second = belay("node", cluster.file(ALPHA).toString(), elsewhere, difference);
            assertEquals(6, second.awaitExit(), second::output);
            assertTrue(second.output().contains("belay: node alpha with id 1 is already running on this media driver with " +
                "another belay.dir; "), second::output);
            assertFalse(second.output().contains("\tat "), second::output);
        }

        assertTrue(first.isAlive());
        assertEquals(143, first.terminate(), first::output);
    }

    @Test
    void shouldReplaceTheEmbeddedDriverThatAKilledNodeHasLeft()
    {
        final Cluster cluster = solo().with("belay.driver.embedded", "true");
        cluster.common().remove("aeron.dir");
        final Child killed = belay("node", cluster.file(ALPHA).toString()).awaitLine("READY");
        final String aeronDirectory = NodeStatus.read(cluster.directoryOf(ALPHA)).aeronDirectory();
        killed.kill();
        assertTrue(Files.exists(Path.of(aeronDirectory)));

        final Child node = belay("node", cluster.file(ALPHA).toString()).awaitLine("READY");
        assertEquals(aeronDirectory, NodeStatus.read(cluster.directoryOf(ALPHA)).aeronDirectory());
        final long startNs = System.nanoTime();
        assertEquals(143, node.terminate(), node::output);
        final boolean isLate = System.nanoTime() - startNs > SHUTDOWN_NS;
        assertTrue(isLate || !Files.exists(Path.of(aeronDirectory)), "left behind: " + aeronDirectory);
        IoUtil.delete(new File(aeronDirectory), true);
    }
}
