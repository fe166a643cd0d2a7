package io.belay.testkit;

import static io.belay.testkit.ExchangeGateway.COMMAND_COUNT;
import static io.belay.testkit.TestCluster.ALPHA;
import static io.belay.testkit.TestCluster.BETA;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.belay.support.child.ChildProcess;
import io.belay.support.child.Jvm;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Runs the matching engine exchange-core on two replicas, and kills processes while a gateway is submitting orders. */
@Tag("slow")
@Timeout(value = 15, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ExchangeCoreTest
{
    static final String MARKET = "EXCHANGE";

    private static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(3);
    private static final int SNAPSHOT_AT = 2_000;

    private final List<ChildProcess> processes = new CopyOnWriteArrayList<>();
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;
    private TestCluster cluster;
    private ChildProcess gateway;
    /** The last command that the gateway is allowed to submit. */
    private int limit;

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(() -> CloseHelper.closeAll(processes), cluster);
    }

    @Test
    void shouldEndWithTheBooksAccountsAndRepliesOfAnUninterruptedRun() throws IOException, InterruptedException
    {
        cluster = TestCluster.start(directory, MARKET);
        ChildProcess atAlpha = startReplica(ALPHA);
        final ChildProcess atBeta = startReplica(BETA);
        startGateway();
        await(atAlpha, "role PRIMARY");
        submitUpTo(SNAPSHOT_AT);
        atBeta.writeLine("snapshot " + SNAPSHOT_AT);
        await(atBeta, "stored ");

        // The primary's process dies. Each kill comes while the gateway has commands left to submit.
        submitUpTo(5_000);
        await(gateway, "replies 3500");
        kill(atAlpha);
        submitUpTo(6_000);
        cluster.handOver(MARKET, BETA);
        await(atBeta, "role PRIMARY");
        atAlpha = restartFromSnapshot(ALPHA);

        // The primary's node dies, and its process stays.
        submitUpTo(9_000);
        await(gateway, "replies 7000");
        cluster.kill(BETA);
        submitUpTo(10_000);
        cluster.failOverTo(ALPHA);
        await(atAlpha, "role PRIMARY");
        cluster.restart(BETA);

        // The gateway dies with replies that it has not recorded, and submits their commands again.
        submitUpTo(11_900);
        await(gateway, "replies 11500");
        kill(gateway);
        assertEquals(11_000, startGateway());

        // The primary's process and its node die together.
        submitUpTo(16_000);
        await(gateway, "replies 14000");
        kill(atAlpha);
        cluster.kill(ALPHA);
        submitUpTo(17_000);
        cluster.failOverTo(BETA);
        await(atBeta, "role PRIMARY");
        cluster.restart(ALPHA);
        atAlpha = restartFromSnapshot(ALPHA);

        // The last commands go to a primary that has started from a snapshot.
        submitUpTo(19_000);
        cluster.handOver(MARKET, ALPHA);
        await(atAlpha, "role PRIMARY");
        submitUpTo(COMMAND_COUNT);
        await(gateway, "replies " + COMMAND_COUNT);

        final ExchangeMachine uninterrupted = new ExchangeMachine();
        uninterrupted.onStart(null, 0);
        final List<String> replies = new ArrayList<>();
        ExchangeGateway.commands().forEach((command) -> replies.add(uninterrupted.apply(command, 0)));
        final List<String> report = uninterrupted.report();
        assertTrue(replies.stream().filter((reply) -> reply.contains("TRADE")).count() > 3_000, "the commands must trade");
        assertTrue(replies.contains("RISK_NSF"), "some orders must exceed a balance");
        assertTrue(report.stream().filter((line) -> line.startsWith("order ")).count() > 100, "some orders must rest");

        assertIterableEquals(replies, Files.readAllLines(directory.resolve("replies")));
        assertIterableEquals(report, reportOf(atAlpha, ALPHA));
        assertIterableEquals(report, reportOf(atBeta, BETA));
    }

    private ChildProcess startReplica(final String node) throws IOException
    {
        return start("replica-" + node, ExchangeReplica.class, cluster.aeronDirectory(), node, directory.toString());
    }

    private ChildProcess restartFromSnapshot(final String node) throws IOException, InterruptedException
    {
        final ChildProcess replica = startReplica(node);
        final long restoredCount = Long.parseLong(await(replica, "started "));
        assertTrue(restoredCount >= SNAPSHOT_AT, "the replica has started with " + restoredCount + " commands");

        return replica;
    }

    /** Returns the number of replies that the gateway has found in its file. */
    private int startGateway() throws IOException, InterruptedException
    {
        gateway = start("gateway", ExchangeGateway.class, cluster.aeronDirectory(), directory.resolve("replies").toString());
        limit = Integer.parseInt(await(gateway, "resumed "));

        return limit;
    }

    private static void kill(final ChildProcess process) throws InterruptedException
    {
        assertTrue(process.kill() || process.awaitExit(TimeUnit.NANOSECONDS.toMillis(TIMEOUT_NS)));
    }

    private void submitUpTo(final int sequence)
    {
        gateway.writeLine(Integer.toString(sequence - limit));
        limit = sequence;
    }

    private List<String> reportOf(final ChildProcess replica, final String node) throws IOException, InterruptedException
    {
        replica.writeLine("report " + COMMAND_COUNT);
        assertEquals("false", await(replica, "diverged "), replica::lastOutput);

        return Files.readAllLines(directory.resolve(node + ".report"));
    }

    private ChildProcess start(final String name, final Class<?> main, final String... arguments) throws IOException
    {
        final Path log = directory.resolve(name + "-" + processes.size() + ".log");
        final ChildProcess process = ChildProcess.start(name, Jvm.small(main, arguments), ChildProcess.END, log, null);
        processes.add(process);

        return process;
    }

    /** Skips a process's output up to a line with a prefix, and returns the rest of that line. */
    private String await(final ChildProcess process, final String prefix) throws InterruptedException
    {
        String line = process.nextLine(TIMEOUT_NS);
        while (null != line && !ChildProcess.END.equals(line))
        {
            if (line.startsWith(prefix))
            {
                return line.substring(prefix.length());
            }

            line = process.nextLine(TIMEOUT_NS);
        }

        return fail(process.name() + " has not printed '" + prefix + "'. The logs are in " + directory + processes.stream()
            .map((each) -> "\n--- " + each.name() + "\n" + each.lastOutput()).collect(Collectors.joining()));
    }
}
