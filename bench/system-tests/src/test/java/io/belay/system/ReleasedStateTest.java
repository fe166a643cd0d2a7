package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.system.Release.BTC;
import static io.belay.system.Release.ETH;
import static io.belay.system.Release.SOLO;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

import io.belay.client.BelayClient;
import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.fixture.Cluster;
import io.belay.node.RunningNode;
import io.belay.transport.Await;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The journals, snapshots, coordinator logs and reader positions of each release open intact, and can be continued. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Execution(ExecutionMode.CONCURRENT) // The tests mostly wait for nodes to start.
class ReleasedStateTest
{
    private static final Pattern TXID = Pattern.compile(" txid=(\\d+)");

    @TempDir
    private Path directory;
    private Outcome lastOutcome;

    private static List<String> framesOf(final Release release, final String node) throws IOException
    {
        return release.lines("frames-" + node + ".txt");
    }

    private static CommandRun succeeds(final String... command)
    {
        final CommandRun run = CommandRun.of(command);
        assertEquals(0, run.code(), run::toString);

        return run;
    }

    @ParameterizedTest
    @EnumSource
    void shouldReadEveryFrameAndSnapshotIntact(final Release release) throws IOException
    {
        release.unpackNodes(directory);
        for (final String node : List.of(ALPHA, BETA))
        {
            succeeds("verify", directory.resolve(node).toString());
            assertEquals(framesOf(release, node), Release.frames(directory.resolve(node)));
            assertEquals(release.isAtLeast(Release.FOURTH), Release.hasBatchFile(directory.resolve(node)));
        }

        for (final String line : release.lines("snapshots.txt"))
        {
            final String[] snapshot = line.split(" ", -1);
            assertRestored(snapshot[0], snapshot[1], Long.parseLong(snapshot[2]));
        }
    }

    private void assertRestored(final String node, final String market, final long txid) throws IOException
    {
        final Path file = directory.resolve("state");
        final CommandRun restore =
            succeeds("restore", directory.resolve(node).toString(), "--market", market, "--out", file.toString());
        assertTrue(restore.out().contains("replay=txid:" + (txid + 1)), restore::out);
        assertArrayEquals(Release.state(market, txid), Files.readAllBytes(file));
    }

    /** These nodes have been upgraded through all releases, and still have journal files of each. */
    @Test
    @Tag("slow")
    void shouldResumeTheNodesClientsAndReadersOfTheNewestRelease() throws IOException
    {
        assertResumes(Release.newest());
    }

    @ParameterizedTest
    @MethodSource("earlierReleases")
    @Tag("slow")
    void shouldResumeTheNodesClientsAndReadersOfAnEarlierRelease(final Release release) throws IOException
    {
        assertResumes(release);
    }

    static Set<Release> earlierReleases()
    {
        return EnumSet.complementOf(EnumSet.of(Release.newest()));
    }

    private void assertResumes(final Release release) throws IOException
    {
        release.unpackNodes(directory);
        final List<String> appends = release.lines("appends.txt");
        try (Cluster cluster = release.cluster(directory))
        {
            final RunningNode alpha = release.start(cluster, ALPHA);
            if (release.isAtLeast(Release.SECOND))
            {
                alpha.awaitOwner(BTC, 1);
                assertReadersResume(release, cluster);
            }

            final RunningNode owner = Map.of(ALPHA, alpha, BETA, release.start(cluster, BETA)).get(release.owner());
            owner.awaitOwner(BTC, 2);
            owner.awaitOwner(ETH, 2);
            alpha.awaitLive(SOLO);

            try (BelayClient client = BelayClient.connect(cluster.context(release.owner()).clientId(Release.CLIENT_ID)
                .outcomeHandler((outcome) -> lastOutcome = outcome.copy())))
            {
                for (final String line : appends)
                {
                    assertDeduplicated(client, line.split(" ", -1));
                }

                final Outcome next = client.market(BTC).appendAndAwait(new UnsafeBuffer(new byte[10]), 0, 10);
                assertTrue(next.isDurable(), next::toString);
                assertEquals(1 + lastTxid(release), next.txid());
                assertEquals(2, next.w());
            }
        }

        assertTrue(Release.frames(directory.resolve(ALPHA)).containsAll(framesOf(release, ALPHA)));
    }

    private static long lastTxid(final Release release) throws IOException
    {
        return framesOf(release, release.owner()).stream().filter((line) -> line.startsWith(BTC))
            .mapToLong(ReleasedStateTest::txid).max().orElseThrow();
    }

    private static long txid(final String frame)
    {
        return Long.parseLong(frame.split(" ", -1)[2]);
    }

    /** Resends a recorded append, which must get its original txid. */
    private void assertDeduplicated(final BelayClient client, final String... append)
    {
        final Market market = client.market(append[0]);
        final byte[] bytes = append[3].getBytes(StandardCharsets.UTF_8);
        lastOutcome = null;
        Await.until("an outcome of " + append[3], () ->
        {
            if (null == lastOutcome)
            {
                retry(market, Long.parseLong(append[1]), bytes);
                client.poll();
            }

            return null != lastOutcome;
        });
        assertTrue(lastOutcome.isDurable() && lastOutcome.isRepeated(), lastOutcome::toString);
        assertEquals(append[2], Long.toString(lastOutcome.txid()), lastOutcome::toString);
    }

    private static void retry(final Market market, final long sequence, final byte[] bytes)
    {
        try
        {
            market.retry(sequence, new UnsafeBuffer(bytes), 0, bytes.length);
        }
        catch (final IllegalArgumentException ignore)
        {
            // The append is still in flight.
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void shouldReplicateAReleasedJournalToAnEmptyStandby(final Release release) throws IOException
    {
        release.unpackNodes(directory);
        final String empty = ALPHA.equals(release.owner()) ? BETA : ALPHA;
        IoUtil.delete(directory.resolve(empty).toFile(), false);
        try (Cluster cluster = release.cluster(directory))
        {
            final RunningNode owner = release.start(cluster, release.owner());
            release.start(cluster, empty);
            owner.awaitOwner(BTC, 2);
            owner.awaitOwner(ETH, 2);
        }

        final long snapshot = release.lines("snapshots.txt").stream().filter((line) -> line.startsWith(empty + " " + BTC))
            .mapToLong(ReleasedStateTest::txid).max().orElseThrow();
        final List<String> afterTheSnapshot = framesOf(release, release.owner()).stream()
            .filter((line) -> line.startsWith(BTC) && txid(line) > snapshot)
            .toList();
        final List<String> replicated = Release.frames(directory.resolve(empty));
        assertTrue(replicated.containsAll(afterTheSnapshot), replicated::toString);
        assertEquals(lastTxid(release) - snapshot, afterTheSnapshot.size());
    }

    /** Alpha has continued at W=1 and has frames that beta lacks, which only the coordinators can tell beta. */
    @ParameterizedTest
    @EnumSource(names = "SECOND") // In later records beta is the standby, and knows of the decision.
    @Tag("slow")
    void shouldKeepTheDecisionsOfTheCoordinators(final Release release) throws IOException
    {
        release.unpackNodes(directory);
        try (Cluster cluster = release.cluster(directory))
        {
            final RunningNode beta = release.start(cluster, BETA);
            Await.until("beta considers itself the owner", () -> beta.market(BTC).isOwner(), beta::err);
            final String config = cluster.file(BETA).toString();
            Await.until("the coordinators answer", () -> CommandRun.of("cluster", "status", "--config", config).out()
                .contains("alpha        none: beta is away"), () -> CommandRun.of("cluster", "status", "--config", config));
            final CommandRun files = CommandRun.of("cluster", "files", "--config", config);
            assertEquals(4, files.out().lines().filter((line) -> line.contains("alpha, beta")).count(), files::toString);

            final CommandRun promoted = CommandRun.of("promote", "--aeron-dir", cluster.aeronDirectory(), "--node", BETA,
                "--market", BTC);
            assertEquals(1, promoted.code(), promoted::toString);
            assertTrue(promoted.out().contains("'belay cluster status' shows the market's replicas"), promoted::out);

            release.start(cluster, ALPHA).awaitOwner(BTC, 2);
        }
    }

    private void assertReadersResume(final Release release, final Cluster cluster) throws IOException
    {
        succeeds("verify", directory.resolve(Release.DROP_COPY).toString());
        final long last = lastTxid(release);
        for (final String line : release.lines("readers.txt"))
        {
            final String[] reader = line.split(" ", -1);
            final long printed = Long.parseLong(reader[1]);
            final CommandRun read = succeeds("read", "--aeron-dir", cluster.aeronDirectory(), "--market", BTC,
                Release.DROP_COPY.equals(reader[0]) ? "--journal" : "--resume", directory.resolve(reader[0]).toString(),
                "--payload", "none", "--limit", Long.toString(last - printed));
            assertEquals(
                LongStream.rangeClosed(printed + 1, last).boxed().toList(),
                TXID.matcher(read.out()).results().map((found) -> Long.parseLong(found.group(1))).toList());
        }
    }
}
