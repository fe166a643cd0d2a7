package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.concurrent.TimeUnit;

import io.belay.client.BelayClient;
import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.client.RefusalCode;
import io.belay.driver.BelayDriver;
import io.belay.driver.DriverConfig;
import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.fixture.JournalContent;
import io.belay.journal.JournalFullException;
import io.belay.journal.WriteMode;
import io.belay.node.NodeConfig;
import io.belay.node.NodeRefusedException;
import io.belay.node.RefusingKernel;
import io.belay.node.RunningNode;
import io.belay.node.Settings;
import io.belay.transport.Await;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A node whose disk is full or fails to fsync must not lose an acknowledged frame. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class DiskTest
{
    private static final String SOLO = "SOLO";
    private static final String PAIR = "PAIR";
    private static final String WAITS = "waits for its disk:";
    private static final String RESUMED = "no longer waiting for its disk";
    private static final int FRAME_BYTES = 100_000;

    @TempDir
    private Path directory;
    private Cluster cluster;
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[FRAME_BYTES]);
    private final List<Long> acknowledged = new ArrayList<>();

    @BeforeEach
    void start()
    {
        cluster = Cluster.withDriver(directory)
            .with("belay.markets", SOLO).with("belay.market.w", "1").with("belay.market.standby", "");
    }

    @AfterEach
    void stop()
    {
        cluster.close();
    }

    /** Each frame begins with a number that is unique to the attempt. */
    private Outcome append(final Market market, final long number)
    {
        buffer.putLong(0, number);
        final Outcome outcome = market.appendAndAwait(buffer, 0, FRAME_BYTES);
        if (outcome.isDurable())
        {
            acknowledged.add(number);
        }

        return outcome;
    }

    private void assertNothingIsLost()
    {
        final List<Long> held = JournalContent.of(cluster.directoryOf(ALPHA)).frames(SOLO).stream()
            .map((frame) -> new UnsafeBuffer(frame.bytes()).getLong(0)).toList();
        assertTrue(held.containsAll(acknowledged), () -> "acknowledged " + acknowledged + ", held " + held);
        assertEquals(held.stream().distinct().sorted().toList(), held);
    }

    private static boolean run(final String... command) throws IOException, InterruptedException
    {
        try
        {
            return 0 == new ProcessBuilder(command).redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD).start().waitFor();
        }
        catch (final IOException ex)
        {
            return false; // There is no such program.
        }
    }

    /** Repeats, because a node that fails to prepare its next file frees that space again. */
    private static void fill(final Path ballast)
    {
        Await.until("the disk is full", () -> isFullWithMore(ballast));
    }

    private static boolean isFullWithMore(final Path ballast)
    {
        try (var out = Files.newOutputStream(ballast, StandardOpenOption.CREATE, StandardOpenOption.APPEND))
        {
            final byte[] bytes = new byte[4096];
            while (true)
            {
                out.write(bytes);
            }
        }
        catch (final IOException full)
        {
            return ballast.getParent().toFile().getUsableSpace() < 4096;
        }
    }

    /** Runs something while a node's directory is a small file system of its own. */
    private void onASmallDisk(final String node, final Task task) throws Exception
    {
        on("tmpfs", node, task);
    }

    private void on(final String fileSystem, final String node, final Task task) throws Exception
    {
        final Path mount = Files.createDirectory(cluster.directoryOf(node));
        assumeTrue(run("mount", "-t", fileSystem, "-o", "size=48m", fileSystem, mount.toString()),
            "a file system can only be mounted by root");
        try
        {
            task.run(mount.resolve("ballast"));
        }
        finally
        {
            cluster.close();
            run("umount", "-l", mount.toString()); // Lazily: a journal's files may stay mapped for a while.
        }
    }

    @FunctionalInterface
    private interface Task
    {
        void run(Path ballast) throws Exception;
    }

    private static long linesWith(final RunningNode node, final String text)
    {
        return node.err().lines().filter((line) -> line.contains(text)).count();
    }

    private static CommandRun status(final RunningNode node, final String... options)
    {
        final List<String> args = new ArrayList<>(List.of("status", node.directory().toString()));
        args.addAll(List.of(options));

        return CommandRun.of(args.toArray(new String[0]));
    }

    /** A node publishes its status with a delay. */
    private static void awaitHealthy(final RunningNode node)
    {
        Await.until("the node is healthy", () -> 0 == status(node).code(), () -> status(node));
    }

    /** Checks the log and status of a node whose disk is full. */
    private static void assertReportsFullDisk(final RunningNode node)
    {
        Await.until("the node reports the full disk", () -> 1 == linesWith(node, WAITS) && node.status().isJournalWaiting(),
            node::err);
        final CommandRun text = status(node);
        assertEquals(1, text.code(), text::toString);
        assertTrue(text.out().contains("WAITS FOR ITS DISK"), text::toString);
        assertTrue(text.out().contains("Free disk space"), text::toString);
        final CommandRun watch = status(node, "--watch", "--count", "1", "--interval", "50ms");
        assertEquals(1, watch.code(), watch::toString);
        assertTrue(watch.out().contains("WAITS FOR ITS DISK"), watch::toString);
        final CommandRun json = status(node, "--format", "json");
        assertEquals(1, json.code(), json::toString);
        assertTrue(json.out().contains("\"waitsForDisk\":true"), json::toString);
        assertNull(node.failure());
    }

    @ParameterizedTest
    @EnumSource(WriteMode.class)
    void shouldRefuseAppendsWhileTheDiskIsFullAndLoseNothing(final WriteMode mode) throws Exception
    {
        cluster.with("belay.journal.write.mode", mode.name());
        onASmallDisk(ALPHA, (ballast) ->
        {
            final RunningNode alpha = cluster.start(ALPHA);
            alpha.awaitLive(SOLO);
            final List<Outcome> outcomes = new ArrayList<>();
            final BelayClient client = cluster.connect(ALPHA, (outcome) -> outcomes.add(outcome.copy()));
            final Market market = client.market(SOLO);
            long number = 0;
            while (number < 30)
            {
                assertTrue(append(market, ++number).isDurable());
            }

            fill(ballast);
            final long[] next = {number};
            Await.until("appends are refused", () ->
            {
                final int count = outcomes.size();
                buffer.putLong(0, ++next[0]);
                assertTrue(market.append(buffer, 0, FRAME_BYTES) > 0);
                Await.until("an outcome", () -> client.poll() > 0 || outcomes.size() > count);
                acknowledged.addAll(outcomes.get(count).isDurable() ? List.of(next[0]) : List.of());

                return !outcomes.get(count).isDurable();
            }, alpha::err);
            final Outcome last = outcomes.get(outcomes.size() - 1);
            assertTrue(last.isRefused(), last::toString);
            assertEquals(RefusalCode.JOURNAL_UNAVAILABLE, last.code(), last::toString);
            assertReportsFullDisk(alpha);

            // The node resumes automatically when there is free space.
            Files.delete(ballast);
            Await.until("the node accepts appends", () -> append(market, ++next[0]).isDurable(), alpha::err);
            Await.until("the recovery is logged", () -> 1 == linesWith(alpha, RESUMED), alpha::err);
            assertEquals(1, linesWith(alpha, WAITS), alpha::err);
            awaitHealthy(alpha);
            client.close();
            alpha.close();
            assertNothingIsLost();

            fill(ballast);
            final String refusal = assertThrows(JournalFullException.class, () -> cluster.start(ALPHA)).getMessage();
            assertTrue(refusal.contains("Free disk space"), refusal);
            Files.delete(ballast);
            final RunningNode again = cluster.start(ALPHA);
            again.awaitLive(SOLO);
            assertTrue(append(cluster.connect(ALPHA).market(SOLO), next[0] + 1).isDurable());
            assertNothingIsLost();
        });
    }

    @Test
    void shouldResumeAutomaticallyAfterStandbyDiskWasFull() throws Exception
    {
        cluster.with("belay.markets", PAIR).with("belay.market.w", "2").with("belay.market.standby", BETA);
        onASmallDisk(BETA, (ballast) ->
        {
            final RunningNode beta = cluster.start(BETA);
            final RunningNode alpha = cluster.start(ALPHA);
            alpha.awaitLive(PAIR);
            fill(ballast);
            final Market market = cluster.connect(ALPHA).market(PAIR);
            final long[] number = {0};
            final Thread trader = new Thread(() ->
            {
                while (number[0] < 120)
                {
                    append(market, ++number[0]);
                }
            });
            trader.start();
            assertReportsFullDisk(beta);
            alpha.awaitState(PAIR, "REPAIRING");
            assertEquals(1, status(alpha).code());
            assertFalse(alpha.status().isJournalWaiting());

            Files.delete(ballast);
            alpha.awaitLive(PAIR);
            trader.join();
            Await.until("the recovery is logged", () -> 1 == linesWith(beta, RESUMED), beta::err);
            assertEquals(1, linesWith(beta, WAITS), beta::err);
            awaitHealthy(beta);
            assertNull(beta.failure());
            assertNull(alpha.failure());
        });
    }

    @Test
    void shouldRefuseToStartWithMessageWhenSharedMemoryIsFull() throws Exception
    {
        onASmallDisk("shm", (ballast) ->
        {
            final String shared = ballast.resolveSibling("aeron").toString();
            try (BelayDriver driver = BelayDriver.launch(DriverConfig.embedded()
                .with("aeron.dir", shared, "test").with("aeron.ipc.term.buffer.length", "1m", "test")
                .with("aeron.term.buffer.length", "1m", "test")))
            {
                fill(ballast);
                final Properties properties = cluster.properties(ALPHA);
                properties.setProperty("aeron.dir", driver.aeronDirectoryName());
                final NodeRefusedException refusal = assertThrows(
                    NodeRefusedException.class, () -> RunningNode.launch(NodeConfig.from(Settings.of(properties))));
                assertTrue(refusal.getMessage().toLowerCase(Locale.ROOT).contains("free some space"), refusal::getMessage);
            }
        });
    }

    @Test
    void shouldFailOverWhenDiskOfRunningOwnerStalls() throws Exception
    {
        cluster.with("belay.markets", PAIR).with("belay.market.w", "2").with("belay.market.standby", BETA)
            .with("belay.market.failover.after", "500ms").with("belay.disk.timeout", "500ms");
        try (Child alpha = Child.belay("node", cluster.file(ALPHA).toString()).awaitLine("READY"))
        {
            final RunningNode beta = cluster.start(BETA);
            final Market atAlpha = cluster.connect(ALPHA).market(PAIR);
            final Market atBeta = cluster.connect(BETA).market(PAIR);
            Await.until("the pair is live", () -> append(atAlpha, 1).isDurable(), beta::err);
            try (RefusingKernel holding = RefusingKernel.holding(alpha.pid(), directory))
            {
                final long[] number = {1};
                Await.until("appends continue", () -> append(atBeta, ++number[0]).isDurable(), alpha::output);
                alpha.awaitLine("belay: the disk is stalled");
                assertTrue(append(atBeta, ++number[0]).isDurable(), holding::toString);
            }

            beta.awaitLive(PAIR);
            Await.until("both disks count again", () -> append(atBeta, 1_000_000).w() == 2, alpha::output);
            assertEquals(143, alpha.terminate(), alpha::output);
        }
    }

    @Test
    void shouldReportFileSystemWithoutDirectIo() throws Exception
    {
        on("ramfs", ALPHA, (ballast) ->
        {
            final RunningNode alpha = cluster.start(ALPHA);
            assertEquals(1, linesWith(alpha, "does not support direct I/O"), alpha::err);
            assertTrue(append(cluster.connect(ALPHA).market(SOLO), 1).isDurable());
        });
    }

    @ParameterizedTest
    @EnumSource(WriteMode.class)
    void shouldExitWithMessageAndLoseNothingWhenFsyncFails(final WriteMode mode) throws Exception
    {
        cluster.with("belay.journal.write.mode", mode.name());
        try (Child node = Child.belay("node", cluster.file(ALPHA).toString()).awaitLine("READY");
            BelayClient impatient = BelayClient.connect(cluster.context(ALPHA).outcomeTimeoutNs(500_000_000L)))
        {
            final Market market = cluster.connect(ALPHA).market(SOLO);
            long number = 0;
            while (number < 30)
            {
                assertTrue(append(market, ++number).isDurable());
            }

            try (RefusingKernel refusing = RefusingKernel.of(node.pid(), directory))
            {
                // There is no response, so this waits for the client's timeout.
                final Outcome outcome = append(impatient.market(SOLO), ++number);
                assertFalse(outcome.isDurable(), outcome::toString);
                assertEquals(70, node.awaitExit(), refusing::toString);
            }

            assertTrue(node.output().contains("belay: the journal in " + cluster.directoryOf(ALPHA) + " has failed; restart " +
                "the node, which will verify and recover the journal"), node::output);
            assertFalse(node.output().contains("\tat "), node::output);
            assertNothingIsLost();

            try (Child again = Child.belay("node", cluster.file(ALPHA).toString()).awaitLine("READY"))
            {
                assertTrue(append(cluster.connect(ALPHA).market(SOLO), ++number).isDurable(), again::output);
                assertNothingIsLost();
                assertEquals(143, again.terminate(), again::output);
            }

            final CommandRun verify = CommandRun.of("verify", cluster.directoryOf(ALPHA).resolve("journal").toString());
            assertEquals(0, verify.code(), verify::toString);
        }
    }
}
