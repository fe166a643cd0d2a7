package io.belay.testkit;

import static io.belay.testkit.RunnerFixture.assertContains;
import static io.belay.testkit.TestCluster.ALPHA;
import static io.belay.testkit.TestCluster.BETA;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.client.BelayClient;
import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.fanout.BelayReader;
import io.belay.fanout.FrameHandler;
import io.belay.support.child.ChildProcess;
import io.belay.support.child.Jvm;
import io.belay.transport.Await;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TestClusterTest
{
    private static final String ORDERS = "ORDERS";
    private static final String TRADES = "TRADES";

    @TempDir
    private Path directory;

    @Test
    @Tag("slow")
    void shouldKeepEachAppendThroughHandOversFailoversPausesAndRestarts()
    {
        final TestCluster cluster = TestCluster.start(directory.resolve("with a space"), ORDERS, TRADES);
        try (cluster;
            BelayClient client = BelayClient.connect(cluster.clientContext());
            BelayReader reader = BelayReader.connect(cluster.readerContext()))
        {
            final Market market = client.market(ORDERS);
            assertEquals(ALPHA, cluster.owner(ORDERS));
            append(market, "started", 2);

            cluster.handOver(ORDERS, BETA);
            cluster.handOver(ORDERS, BETA);
            assertEquals(List.of(BETA, ALPHA), List.of(cluster.owner(ORDERS), cluster.owner(TRADES)));
            append(market, "handed over", 2);

            cluster.failOverTo(ALPHA);
            assertEquals(ALPHA, cluster.owner(ORDERS));
            append(market, "failed over", 1);
            assertFails(IllegalStateException.class, "node beta is killed", () -> cluster.handOver(ORDERS, BETA));
            assertFails(IllegalStateException.class, "node beta is killed", () -> cluster.failOverTo(BETA));

            cluster.restart(BETA);
            cluster.pause(ALPHA);
            assertEquals(ALPHA, cluster.owner(ORDERS));
            cluster.failOverTo(BETA);
            append(market, "paused", 1);

            cluster.resume(ALPHA);
            assertEquals(List.of(BETA, BETA), List.of(cluster.owner(ORDERS), cluster.owner(TRADES)));
            append(market, "resumed", 2);

            final List<String> frames = new ArrayList<>();
            final FrameHandler handler =
                (frame) -> frames.add(frame.buffer().getStringWithoutLengthUtf8(frame.offset(), frame.length()));
            Await.until("all frames are read", () -> reader.poll(handler, 10) >= 0 && frames.size() >= 5);
            assertEquals(List.of("started", "handed over", "failed over", "paused", "resumed"), frames);

            assertEquals(2, cluster.log(BETA).lines().filter((line) -> line.startsWith("READY")).count(), cluster.log(BETA));
            assertFails(IllegalArgumentException.class, "no node 'gamma'", () -> cluster.kill("gamma"));
            assertFails(IllegalArgumentException.class, "no market 'OTHER'", () -> cluster.owner("OTHER"));
            assertFails(IllegalStateException.class, "node alpha is running", () -> cluster.resume(ALPHA));
            cluster.pause(BETA);
            cluster.kill(ALPHA);
            assertFails(IllegalStateException.class, "no node is running", () -> cluster.owner(ORDERS));
        }

        assertFalse(Files.exists(Path.of(cluster.aeronDirectory())));
        assertEquals(List.of(), ProcessHandle.current().children().toList());
        assertFails(IllegalStateException.class, "the cluster is closed", () -> cluster.restart(ALPHA));
    }

    @Test
    void shouldApplyItsSettingsToTheNodes()
    {
        try (TestCluster cluster = TestCluster.start(directory, List.of(ORDERS), Map.of("belay.market.failover.after", "2s")))
        {
            final String owner = cluster.owner(ORDERS);
            cluster.kill(owner);

            Await.until("the standby has taken over", () -> !owner.equals(cluster.owner(ORDERS)));
        }
    }

    @Test
    void shouldRefuseInvalidSettingsBeforeItStartsAnything()
    {
        assertFails(IllegalArgumentException.class, "at least one market", () -> TestCluster.start(directory));
        for (final String key : List.of("aeron.dir", "belay.market.failover.after", "belay.no.such.setting"))
        {
            assertFails(IllegalArgumentException.class, key,
                () -> TestCluster.start(directory, List.of(ORDERS), Map.of(key, directory.resolve("wrong").toString())));
        }

        assertEquals(0, directory.toFile().list().length);
    }

    @Test
    void shouldQuoteTheLogOfANodeThatCannotStartAndLeaveNoProcess() throws IOException
    {
        Files.createFile(directory.resolve(BETA));

        final String message = assertThrows(IllegalStateException.class, () -> TestCluster.start(directory, ORDERS)).getMessage();

        assertContains(message, "cannot start the cluster: beta has exited with status");
        assertContains(message, "NodeRefusedException");
        assertEquals(List.of(), ProcessHandle.current().children().toList());
    }

    @Test
    void shouldLeaveNothingBehindIfTheTestIsKilledWhileANodeIsPaused() throws IOException, InterruptedException
    {
        try (ChildProcess test =
            ChildProcess.start("test", Jvm.small(PausingUser.class, directory.toString()), "READY", null, null))
        {
            assertTrue(test.awaitReady(TimeUnit.MINUTES.toMillis(3)), test::lastOutput);
            final Path aeronDirectory = Path.of(test.lastOutput().replaceFirst("(?s).*READY ", ""));
            assertTrue(Files.exists(aeronDirectory));
            final List<ProcessHandle> children = ProcessHandle.of(test.pid()).orElseThrow().children().toList();
            assertEquals(3, children.size());

            assertTrue(test.kill() || test.awaitExit(TimeUnit.MINUTES.toMillis(1)));

            // An orphan that nobody has reaped still counts as alive, but has no command.
            Await.until("the processes have exited", () -> children.stream().allMatch((each) -> each.info().command().isEmpty()));
            assertFalse(Files.exists(aeronDirectory));
        }
    }

    /** Starts a cluster, pauses a node, and waits to be killed. */
    static final class PausingUser
    {
        private PausingUser()
        {
        }

        public static void main(final String[] args) throws IOException
        {
            try (TestCluster cluster = TestCluster.start(Path.of(args[0]), ORDERS))
            {
                cluster.pause(ALPHA);
                System.out.println("READY " + cluster.aeronDirectory());
                System.in.transferTo(OutputStream.nullOutputStream());
            }
        }
    }

    private static void append(final Market market, final String text, final int w)
    {
        final UnsafeBuffer bytes = new UnsafeBuffer(text.getBytes(UTF_8));
        final Outcome outcome = market.appendAndAwait(bytes, 0, bytes.capacity());

        assertTrue(outcome.isDurable(), outcome::toString);
        assertEquals(w, outcome.w(), text);
    }

    private static void assertFails(final Class<? extends RuntimeException> type, final String part, final Executable call)
    {
        assertContains(assertThrows(type, call).getMessage(), part);
    }
}
