package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Commands.belay;
import static io.belay.fixture.Commands.expect;
import static io.belay.system.Release.BTC;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.aeron.CommonContext;
import io.belay.client.BelayClient;
import io.belay.driver.LinkConfig;
import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.fixture.JournalContent;
import io.belay.node.status.PublishedMarkets;
import io.belay.transport.Await;
import io.belay.transport.UdpPorts;
import org.agrona.IoUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Releases with and without batches work with this version. Each node and its media driver are processes, as on two machines. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class ReleasedBatchesTest
{
    private static final Pattern ORDER = Pattern.compile("order-[\\w-]+");
    private static final int BURSTS = 10;

    private final Deque<Child> children = new ArrayDeque<>();
    private final Map<String, String> drivers =
        Map.of(ALPHA, CommonContext.generateRandomDirName(), BETA, CommonContext.generateRandomDirName());
    private final NavigableMap<Long, String> acknowledged = new TreeMap<>();
    private final String current = Child.classPath();

    @TempDir
    private Path directory;
    private Cluster cluster;

    @BeforeEach
    void configure()
    {
        cluster = Cluster.withoutDriver(directory).with("belay.replica.timeout", "10s")
            .with("belay.driver.profile", "frugal"); // The default on few cores, which has the private driver.
        drivers.keySet().forEach((node) -> cluster.with("belay.node." + node + ".clients", "127.0.0.1:" + UdpPorts.free()));
    }

    @AfterEach
    void stop()
    {
        children.forEach(Child::kill);
        drivers.values().forEach((driver) -> IoUtil.delete(new File(driver), true));
    }

    @ParameterizedTest
    @CsvSource({"THIRD, false", "THIRD, true", "FOURTH, true"})
    void shouldReplicateBurstsInBothDirections(final Release release, final boolean isEncrypted) throws IOException
    {
        final String released = release.classPath();
        if (isEncrypted)
        {
            final Path secret = Release.privateFile(directory,
                release.isAtLeast(Release.FOURTH) ? release.lines("roles.txt") : release.lines("link.txt").subList(0, 1));
            cluster.with(LinkConfig.FILE_KEY, secret.toString()).with(LinkConfig.MODE_KEY, "sealed");
        }

        final Child old = startPair(released);
        try (BurstClient atCurrent = client(ALPHA, true); BurstClient atReleased = client(BETA, true))
        {
            for (final String owner : List.of(ALPHA, BETA, ALPHA, BETA))
            {
                bursts(atCurrent, atReleased);
                final CompletableFuture<CommandRun> handOver = CompletableFuture.supplyAsync(() -> belay(
                    "handover", "--aeron-dir", drivers.get(owner), "--market", BTC, "--to", ALPHA.equals(owner) ? BETA : ALPHA));
                Await.until("the hand-over ends", () ->
                {
                    atCurrent.burst(); // Each burst stays in flight until the next one.
                    atReleased.burst();

                    return handOver.isDone();
                });

                expect(0, "DONE", handOver.join());
            }

            bursts(atCurrent, atReleased);
        }

        assertBothHaveEachOrderOnce();
        assertTrue(succeeds(released, "status", cluster.directoryOf(ALPHA)).matches("(?s).*BTC-USD +owner +LIVE.*"));
        if (release.isAtLeast(Release.FOURTH))
        {
            drivers.keySet().forEach((node) -> assertTrue(Release.hasBatchFile(cluster.directoryOf(node)), node));
            assertReadsEachOrderOnce(start(released, "read", "--aeron-dir", drivers.get(ALPHA), "--all"));
        }

        old.kill();
        succeeds(released, "verify", cluster.directoryOf(BETA));
    }

    @Test
    void shouldReplicateStoredBatchesToAnEmptyReleasedStandby()
    {
        final Child standby = startPair(current);
        try (BurstClient client = client(ALPHA, true))
        {
            Await.until("the owner stores batches", () ->
            {
                client.burst();
                return Release.hasBatchFile(cluster.directoryOf(ALPHA));
            });
            bursts(client);
        }

        standby.kill();
        IoUtil.delete(cluster.directoryOf(BETA).toFile(), false);
        start(Release.THIRD.classPath(), "node", config(BETA)).awaitLine("READY");
        awaitHealthy();
        try (BurstClient client = client(BETA, true))
        {
            bursts(client);
        }

        assertBothHaveEachOrderOnce();
    }

    @Test
    void shouldServeReleasedClientsAndReaders()
    {
        startPair(current);
        final String printed = ReleasePrograms.run(Release.THIRD.classPath(), "HeldTrader", drivers.get(ALPHA), ALPHA);
        assertEquals(20, printed.lines().filter((line) -> line.matches("(\\d+) held txid=\\1 DURABLE txid=\\1")).count(),
            printed);
        try (BurstClient client = client(ALPHA, false))
        {
            bursts(client);
        }

        final List<Child> late = List.of(releasedReader(ALPHA), releasedReader(BETA));
        late.forEach(this::assertReadsEachOrderOnce);
        try (BurstClient coalesced = client(BETA, false); BurstClient batching = client(ALPHA, true))
        {
            bursts(coalesced, batching);
        }

        late.forEach(this::assertReadsEachOrderOnce);
        assertReadsEachOrderOnce(releasedReader(ALPHA));
        assertFalse(Release.hasBatchFile(cluster.directoryOf(ALPHA)));
    }

    private Child releasedReader(final String node)
    {
        return start(Release.THIRD.classPath(), "read", "--aeron-dir", drivers.get(node), "--all");
    }

    private void assertReadsEachOrderOnce(final Child reader)
    {
        Await.until("the last frame",
            () -> !reader.isAlive() || reader.output().contains("txid=" + acknowledged.lastKey() + " "));
        assertIterableEquals(acknowledged.values(), ORDER.matcher(reader.output()).results().map(MatchResult::group).toList(),
            reader::output);
    }

    private void assertBothHaveEachOrderOnce()
    {
        final List<JournalContent.Item> frames = JournalContent.of(cluster.directoryOf(ALPHA)).frames(BTC);
        assertIterableEquals(acknowledged.entrySet(),
            frames.stream().map((frame) -> Map.entry(frame.txid(), new String(frame.bytes(), UTF_8))).toList());
        assertIterableEquals(frames, JournalContent.of(cluster.directoryOf(BETA)).frames(BTC));
        awaitHealthy();
    }

    private static void bursts(final BurstClient... clients)
    {
        for (int i = 0; i < BURSTS; i++)
        {
            List.of(clients).forEach(BurstClient::burst);
        }
    }

    private BurstClient client(final String machine, final boolean isBatching)
    {
        return new BurstClient(machine + "-" + isBatching,
            new BelayClient.Context().aeronDirectoryName(drivers.get(machine)).remote(true).batchAppends(isBatching),
            acknowledged);
    }

    /** Alpha runs this version and owns the market. Returns beta's node. */
    private Child startPair(final String classPathOfBeta)
    {
        List.of(start(current, "driver", config(ALPHA)), start(classPathOfBeta, "driver", config(BETA)))
            .forEach((driver) -> driver.awaitLine("READY"));
        final Child alpha = start(current, "node", config(ALPHA));
        final Child beta = start(classPathOfBeta, "node", config(BETA)).awaitLine("READY");
        assertTrue(alpha.awaitLine("READY").output().contains("linkDriver=private"), alpha::output);
        awaitHealthy();

        return beta;
    }

    private void awaitHealthy()
    {
        drivers.forEach((node, driver) -> Await.until(node + " is healthy", () -> PublishedMarkets.of(driver, node).stream()
            .anyMatch((market) -> market.isWell() && ALPHA.equals(market.owner()) && BETA.equals(market.standby())),
            () -> children.stream().map(Child::output).toList()));
    }

    private Path config(final String node)
    {
        return cluster.with("aeron.dir", drivers.get(node)).file(node);
    }

    private Child start(final String classPath, final Object... args)
    {
        children.push(Child.belayOn(classPath, Stream.of(args).map(String::valueOf).toArray(String[]::new)));

        return children.peek();
    }

    private String succeeds(final String classPath, final Object... args)
    {
        final Child command = start(classPath, args);
        assertEquals(0, command.awaitExit(), command::output);

        return command.output();
    }
}
