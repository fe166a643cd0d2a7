package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.GAMMA;
import static io.belay.fixture.Cluster.STORE;
import static io.belay.fixture.Commands.belay;
import static io.belay.fixture.Commands.expect;
import static io.belay.fixture.StoreCalls.bytes;
import static io.belay.system.ReleaseShards.ACCOUNTS;
import static io.belay.system.ReleaseShards.SECOND;
import static io.belay.system.ReleaseShards.THIRD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.belay.clock.Hlc;
import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.fixture.Failures;
import io.belay.fixture.JournalContent;
import io.belay.kv.BelayStore;
import io.belay.kv.ReplicaStatistics;
import io.belay.kv.Result;
import io.belay.kv.Shards;
import io.belay.kv.Statistic;
import io.belay.sbe.kv.KvPrepareDecoder;
import io.belay.transport.Await;
import io.belay.wire.Entry;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** This version completes what was in progress in the sharded store of a release; see {@link ReleaseShards}. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class ReleasedShardsTest
{
    @TempDir
    private Path directory;
    private Cluster cluster;

    private void startNodes(final Release release) throws IOException
    {
        release.unpack(ReleaseShards.ARCHIVE, directory);
        ReleaseShards.assertInterrupted(directory);
        cluster = ReleaseShards.cluster(directory);
        cluster.start(GAMMA);
        cluster.startNodes();
    }

    @AfterEach
    void stop()
    {
        CloseHelper.close(cluster);
    }

    /** Alpha's replicas open their database files, and beta's are restored from the snapshots. */
    @ParameterizedTest
    @EnumSource(from = "FOURTH")
    void shouldFinishTheMoveAndResolveTheTransactions(final Release release) throws IOException
    {
        startNodes(release);
        IoUtil.delete(directory.resolve(BETA).resolve("kv").toFile(), false);
        List.of(ALPHA, BETA).forEach(cluster.stores()::serve);

        assertRecovered(release);
        assertEquals(List.of(BETA, BETA), cluster.log().lines().filter((line) -> line.contains("snapshot"))
            .map((line) -> line.substring(0, line.indexOf(':'))).toList(), cluster::log);
    }

    /** The released process serves the owner's replicas, as it does halfway through a rolling upgrade. */
    @ParameterizedTest
    @EnumSource(from = "FOURTH")
    void shouldAgreeWithAReleasedReplica(final Release release) throws IOException
    {
        startNodes(release);
        try (Child released = Child.belayOn(release.classPath(), "kv", "serve", "--config", cluster.file(ALPHA).toString()))
        {
            released.awaitLine("READY");
            cluster.stores().serve(BETA);

            assertRecovered(release);
            final BelayStore store = cluster.stores().connect(STORE);
            Failures.assertFails(
                Result.NO_STORE, "node 'alpha' runs a version without format 5", () -> store.upgrade(5, Set.of(GAMMA)));
            assertFormat(4, store, STORE, THIRD);
        }
    }

    @ParameterizedTest
    @EnumSource(from = "FOURTH")
    void shouldUpgradeEachShardToFormat5AndASpareOneWhenARangeMovesThere(final Release release) throws IOException
    {
        startNodes(release);
        List.of(ALPHA, BETA).forEach(cluster.stores()::serve);
        assertRecovered(release);
        final BelayStore store = cluster.stores().connect(STORE);
        final Shards shards = store.shards();
        shards.execute(shards.planner().drain(SECOND, STORE), (map) -> { });
        assertFalse(shards.map().shards().contains(SECOND));

        assertThrows(IllegalArgumentException.class, () -> store.upgrade(6, Set.of()));
        assertEquals(1, store.upgrade(5, Set.of(GAMMA)).count());
        assertEquals(0, store.upgrade(5, Set.of(GAMMA)).count());
        assertEquals(0, store.upgrade(Set.of()).count());
        assertEquals(5, store.format());
        assertFormat(5, store, STORE, THIRD);
        assertFormat(4, store, SECOND);

        shards.execute(shards.planner().drain(THIRD, SECOND), (map) -> { });
        assertFormat(5, store, SECOND);
        assertEquals("[anna=100, ida=70, karl=101, paul=129]", ACCOUNTS.stream().map(store::get).toList().toString());
    }

    @ParameterizedTest
    @EnumSource(from = "FOURTH")
    void shouldNotUpgradeWhileAReleasedProcessServesOnlyASpareMarket(final Release release) throws IOException
    {
        startNodes(release);
        List.of(ALPHA, BETA).forEach(cluster.stores()::serve);
        try (Child released = Child.belayOn(release.classPath(), "kv", "serve", "--config", cluster.file(GAMMA).toString()))
        {
            final BelayStore store = cluster.stores().connect(STORE);
            final Shards shards = store.shards();
            Await.until("the move has ended", () -> !shards.map().isChanging(), cluster::log);
            shards.execute(shards.planner().drain(SECOND, STORE), (map) -> { });
            Await.until("gamma responds", () -> null != shards.statistics(SECOND).get(GAMMA), released::output);
            Await.until("gamma has no shard", () -> Stream.of(STORE, THIRD).noneMatch(
                (shard) -> shards.statistics(shard).containsKey(GAMMA)), released::output);

            Failures.assertFails(
                Result.NO_STORE, "node 'gamma' runs a version without format 5", () -> store.upgrade(5, Set.of()));
        }
    }

    /** The release's own process uploads the logs and the snapshots. */
    @ParameterizedTest
    @EnumSource(from = "FOURTH")
    void shouldRebuildTheBackupOfARelease(final Release release) throws IOException
    {
        release.unpack(ReleaseShards.ARCHIVE, directory);
        final Path cold = Files.createDirectory(directory.resolve(ReleaseServices.COLD));
        cluster = ReleaseShards.cluster(directory).withFiles().with("belay.files.cold", cold.toString());
        cluster.start(GAMMA);
        cluster.startNodes();
        final JournalContent journal = JournalContent.of(directory.resolve(ALPHA));
        try (Child uploader = Child.belayOn(release.classPath(), "files", "run", "--config", cluster.file(ALPHA).toString()))
        {
            uploader.awaitLine("READY");
            Stream.of(STORE, SECOND, THIRD)
                .forEach((shard) -> ReleaseServices.awaitUploaded(directory, shard, journal.frames(shard).size()));
        }

        // "third" ends before its last prepare, so "second" must end before the commit.
        final long prepareHlc = journal.frames(THIRD).stream()
            .filter((frame) -> KvPrepareDecoder.TEMPLATE_ID == Entry.templateId(new UnsafeBuffer(frame.bytes()), 0))
            .mapToLong((frame) -> Entry.hlc(new UnsafeBuffer(frame.message()), 0)).max().orElseThrow();
        cluster.destroySite();
        expect(0, "omitted " + SECOND, belay("rebuild", cluster.directoryOf(ALPHA), "--from", cold, "--config",
            cluster.file(ALPHA), "--accept-loss", "--node-id=1", "--to",
            THIRD + "=" + Instant.ofEpochMilli(Hlc.millis(prepareHlc) - 1)));
        cluster.start(GAMMA);
        final BelayStore store = cluster.startAll().stores().connect(STORE);

        Await.until("the move has ended", () -> !store.shards().map().isChanging(), cluster::log);
        assertEquals("[anna=100, ida=100, karl=100, paul=100]", ACCOUNTS.stream().map(store::get).toList().toString());
        ReleaseServices.assertSameContent(
            String.join(" ", release.lines("shards.txt")), String.join(" ", ReleaseShards.otherKeys(store)));
    }

    private static void assertFormat(final long format, final BelayStore store, final String... shards)
    {
        for (final String shard : shards)
        {
            final Supplier<Set<Long>> formats = () -> store.shards().statistics(shard).values().stream().filter(Objects::nonNull)
                .map((replica) -> replica.get(Statistic.FORMAT).orElse(0)).collect(Collectors.toSet());
            Await.until(shard + " has format " + format, () -> Set.of(format).equals(formats.get()), formats::get);
        }
    }

    private void assertRecovered(final Release release) throws IOException
    {
        final BelayStore store = cluster.stores().connect(STORE);
        final Shards shards = store.shards();
        Await.until("the move has ended", () -> !shards.map().isChanging(), cluster::log);
        assertEquals(List.of(STORE, THIRD, SECOND, THIRD, STORE), Stream.of("anna", "book/BTC/1", "ida", "paul", "trade/1")
            .map((key) -> shards.map().shardOf(bytes(key))).toList(), cluster::log);
        assertEquals("[anna=100, ida=70, karl=100, paul=130]", ACCOUNTS.stream().map(store::get).toList().toString());
        ReleaseServices.assertSameContent(
            String.join(" ", release.lines("shards.txt")), String.join(" ", ReleaseShards.otherKeys(store)));
        Await.until("no lock is left", () -> shards.locks(SECOND).isEmpty() && shards.locks(THIRD).isEmpty());
        assertEquals(List.of(), shards.check());

        Failures.assertFails(Result.UNROUTABLE, "book/ETH/1", () -> store.put("book/ETH/1", "bid"));
        assertEquals(Result.DONE, store.commit(ReleaseShards.transfer("paul", "karl", 1).delete(bytes("trade/1"))).result());
        assertEquals("[anna=100, ida=70, karl=101, paul=129]", ACCOUNTS.stream().map(store::get).toList().toString());
        for (final String shard : List.of(STORE, THIRD))
        {
            Await.until("the replicas of " + shard + " are equal", () -> haveEqualDigests(shards.statistics(shard)),
                () -> shards.statistics(shard));
        }
    }

    private static boolean haveEqualDigests(final Map<String, ReplicaStatistics> replicas)
    {
        return null != replicas.get(ALPHA) && null != replicas.get(BETA) &&
            replicas.get(ALPHA).status().digest() == replicas.get(BETA).status().digest();
    }
}
