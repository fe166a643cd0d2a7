package io.belay.node;

import static io.belay.fixture.Cluster.ALPHA;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.fixture.Cluster;
import io.belay.journal.cycle.JournalPaths;
import io.belay.transport.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Successive nodes in one process lose their driver, as when {@code belay node} relaunches its node. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RelaunchTest
{
    private static final String BTC = "BTC-USD";

    private final List<String> ofEarlierTests = new ArrayList<>();

    @TempDir
    private Path directory;

    @Test
    void shouldReleaseAllResourcesAfterDriverLoss()
    {
        ofEarlierTests.addAll(left());
        try (Cluster cluster = Cluster.withoutDriver(directory).with("belay.market.w", "1").with("belay.market.standby", ""))
        {
            for (int round = 0; round < 2; round++)
            {
                cluster.machine().startDriver();
                final RunningNode node = cluster.start(ALPHA);
                node.awaitLive(BTC);
                assertTrue(left().stream().anyMatch((name) -> name.contains("belay-owner")), left()::toString);
                cluster.machine().stopDriver();
                Await.until("the node reports the failure", () -> null != node.failure(), node::err);
                assertEquals(NodeFailure.Kind.DRIVER_LOST, node.failure().kind(), node.failure()::toString);
                node.close();
            }

            Await.until("nothing is left", () ->
            {
                System.gc(); // Some mappings are only released by the garbage collector.

                return left().isEmpty();
            }, this::left);
        }
    }

    @Test
    void shouldNotRelaunchWhenJournalFailedDuringClose() throws Exception
    {
        try (Cluster cluster = solo())
        {
            final RunningNode node = withoutDriver(cluster);
            try (RefusingKernel refusing = RefusingKernel.of(ProcessHandle.current().pid(), directory))
            {
                node.close();
                assertTrue(node.err().contains("/journal failed at close, "), refusing::toString);
            }

            cluster.machine().startDriver();
            final NodeRefusedException refusal = assertThrows(NodeRefusedException.class, () -> cluster.start(ALPHA));
            assertEquals(NodeFailure.Kind.JOURNAL_FAILED, refusal.kind());
            assertEquals("the journal in " + node.directory() +
                " has failed; restart the node, which will verify and recover the journal", refusal.getMessage());

            final Properties byALink = cluster.properties(ALPHA);
            byALink.setProperty(
                "belay.dir", Files.createSymbolicLink(directory.resolve("link"), node.directory()).toString());
            assertThrows(
                NodeRefusedException.class, () -> RunningNode.launch(NodeConfig.from(Settings.of(byALink))));
        }
    }

    /** As on a full disk: everything is durable except the marker of the clean stop. */
    @Test
    void shouldRelaunchWhenOnlyShutdownMarkerIsMissing() throws IOException
    {
        try (Cluster cluster = solo())
        {
            final RunningNode node = withoutDriver(cluster);
            final Path obstacle = node.directory().resolve("journal").resolve(JournalPaths.CLEAN_STOP + ".tmp");
            Files.createDirectory(obstacle);
            node.close();
            assertFalse(node.err().contains("failed"), node::err);

            cluster.machine().startDriver();
            cluster.start(ALPHA).awaitLive(BTC);
        }
    }

    private Cluster solo()
    {
        return Cluster.withDriver(directory).with("belay.market.w", "1").with("belay.market.standby", "");
    }

    /** A node that must be closed since its driver is gone. */
    private static RunningNode withoutDriver(final Cluster cluster)
    {
        final RunningNode node = cluster.start(ALPHA);
        cluster.machine().stopDriver();
        Await.until("the node reports the failure", () -> null != node.failure(), node::err);
        assertTrue(node.failure().isPassing(), node.failure()::toString);

        return node;
    }

    /** Threads, open files and mappings of nodes. */
    private List<String> left()
    {
        final List<String> left = new ArrayList<>();
        Thread.getAllStackTraces().keySet().stream()
            .map((thread) -> thread.getName() + " #" + thread.threadId())
            .filter((name) -> name.matches(".*(belay|journal|aeron-client|driver-).*"))
            .forEach(left::add);
        try (Stream<String> mappings = Files.lines(Path.of("/proc/self/maps"));
            Stream<Path> files = Files.list(Path.of("/proc/self/fd")))
        {
            Stream.concat(mappings, files.map(RelaunchTest::target))
                .filter((line) -> line.contains(directory.toString()) || line.contains("/dev/shm/aeron"))
                .forEach(left::add);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }

        left.removeAll(ofEarlierTests);

        return left;
    }

    private static String target(final Path link)
    {
        try
        {
            return Files.readSymbolicLink(link).toString();
        }
        catch (final IOException ex)
        {
            return ""; // Closed meanwhile.
        }
    }
}
