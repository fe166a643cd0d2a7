package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.GAMMA;
import static io.belay.fixture.Cluster.STORE;
import static io.belay.fixture.Failures.assertFails;
import static io.belay.fixture.Failures.assertRefused;
import static io.belay.fixture.Failures.awaitFailure;
import static io.belay.fixture.StoreCalls.awaitEqual;
import static io.belay.fixture.StoreCalls.awaitResponses;
import static io.belay.fixture.StoreCalls.bytes;
import static io.belay.fixture.StoreCalls.statistic;
import static io.belay.fixture.StoreCalls.take;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.kv.Answer;
import io.belay.kv.Batch;
import io.belay.kv.BelayStore;
import io.belay.kv.Range;
import io.belay.kv.Result;
import io.belay.kv.ShardPlan;
import io.belay.kv.Statistic;
import io.belay.kv.Timestamps;
import io.belay.kv.Watch;
import io.belay.node.RunningNode;
import io.belay.transport.Await;
import org.agrona.IoUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A store of release 4599dc31 can be served by either version until it is upgraded, and only by this one afterwards. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class ReleasedStoreTest
{
    private static final Release RELEASE = Release.THIRD;
    private static final byte[] KEY = bytes("limit/anna");

    private final List<Answer> answers = new ArrayList<>();
    @TempDir
    private Path directory;
    private Cluster cluster;
    private String oldClassPath;

    @BeforeEach
    void startNodes() throws IOException
    {
        RELEASE.unpack(ReleaseServices.ARCHIVE, directory);
        oldClassPath = RELEASE.classPath();
        cluster = ReleaseServices.site(directory);
        cluster.startNodes();
    }

    @AfterEach
    void stop()
    {
        cluster.close();
    }

    private Child serveReleased(final String node)
    {
        return Child.belayOn(oldClassPath, "kv", "serve", "--config", cluster.file(node).toString());
    }

    private BelayStore connect()
    {
        return cluster.stores().connect(cluster.stores().context(STORE).answerHandler((answer) -> answers.add(answer.copy())));
    }

    /** @param history lines with a timestamp and the content at that time. */
    private static void assertHistory(final List<String> history, final BelayStore store)
    {
        for (final String line : history)
        {
            final String[] version = line.split(" ", 2);
            assertEquals(version[1], ReleaseServices.content(store.at(Long.parseLong(version[0]))));
        }
    }

    /** Writes in the ways that format 3 allows, and returns lines for {@link #assertHistory}. */
    private List<String> write(final BelayStore store)
    {
        final List<Long> timestamps = new ArrayList<>();
        timestamps.add(store.put(KEY, bytes("1"), Duration.ofHours(1)));
        timestamps.add(store.transaction((transaction) ->
        {
            transaction.put("limit/ben", "of " + transaction.scan(Range.prefix("limit/")).size());
            transaction.delete(KEY);
        }));
        answers.clear();
        store.submit(new Batch().put(KEY, bytes("2")));
        IntStream.range(0, 3).forEach((i) -> store.submitGet(KEY));
        awaitResponses(store);
        timestamps.add(answers.get(0).timestamp());

        assertEquals("[null, limit/anna=2, limit/anna=2, limit/anna=2]", answers.stream().map(Answer::item).toList().toString());
        assertEquals(List.of("PUT limit/anna=2", "DELETE limit/anna", "PUT limit/anna=1"),
            KvOperationsTest.history(store.current(), KEY).subList(0, 3));

        return timestamps.stream().map((timestamp) -> timestamp + " " + ReleaseServices.content(store.at(timestamp))).toList();
    }

    private static void assertFormat3(final BelayStore store)
    {
        final long expiry = Timestamps.of(Instant.now().plusSeconds(3600));
        final String advice = "run 'belay kv upgrade'";
        assertFails(Result.UNSUPPORTED, advice, () -> store.add(KEY, 1));
        assertFails(Result.UNSUPPORTED, advice, () -> store.submit(new Batch().putKeepingTtl(KEY, KEY)));
        assertFails(Result.UNSUPPORTED, advice, () -> store.commit(new Batch().putUntil(KEY, KEY, expiry)));
        assertFails(Result.UNSUPPORTED, advice, () -> store.transaction((writes) -> writes.expireAt(KEY, expiry)));
        assertFails(Result.UNSUPPORTED, advice, () -> store.watch(Range.all()));
        assertFails(Result.UNSUPPORTED, advice, () -> store.current().pin(Duration.ofMinutes(1)));
        assertEquals(3, store.format());
    }

    @Test
    void shouldRollBackUntilTheStoreIsUpgraded()
    {
        cluster.with("belay.kv.limits.snapshot.interval", "1s");
        List.of(ALPHA, BETA).forEach(cluster.stores()::serve);
        final BelayStore store = connect();
        final List<String> history = new ArrayList<>(write(store));
        assertFormat3(store);
        final long txid = awaitEqual(store).txid();
        Await.until("this version has stored a snapshot", () -> store.status().values().stream()
            .allMatch((replica) -> null != replica && replica.snapshotTxid() >= txid), store::status);
        List.of(ALPHA, BETA).forEach(cluster.stores()::stop);
        cluster.with("belay.kv.limits.snapshot.interval", "8784h");
        IoUtil.delete(cluster.stores().directoryOf(BETA, STORE).toFile(), false);

        try (Child alpha = serveReleased(ALPHA); Child beta = serveReleased(BETA))
        {
            alpha.awaitLine("READY");
            beta.awaitLine("READY");
            assertHistory(history, store);
            history.addAll(write(store));
            assertFormat3(store);
            awaitEqual(store);
            assertTrue(beta.output().contains("snapshot"), beta::output);

            beta.terminate();
            cluster.stores().serve(BETA);
            history.addAll(write(store));
            awaitEqual(store);
            awaitFailure(Result.NO_STORE, "node 'alpha' runs a version without format 4", () -> store.upgrade(Set.of()));
            assertEquals(3, statistic(store, ALPHA, Statistic.NEWEST_FORMAT));
            alpha.terminate();
        }

        cluster.stores().serve(ALPHA);
        awaitEqual(store);
        assertEquals(1, store.upgrade(Set.of()).count());

        assertEquals(3, store.add(KEY, 1));
        awaitEqual(store);
        for (final String node : List.of(ALPHA, BETA))
        {
            assertHistory(history, cluster.stores().connect(cluster.stores().context(STORE).copy(node)));
            assertFalse(Files.exists(cluster.stores().directoryOf(node, STORE + ".aside")), cluster::log);
        }
    }

    @Test
    void shouldServeOldClientsUntilTheFirstSplitIsConfirmed() throws IOException, ReflectiveOperationException
    {
        List.of(cluster.alpha(), cluster.beta()).forEach(RunningNode::close);
        cluster.with("belay.markets", cluster.get("belay.markets") + ",second")
            .with("belay.kv.limits.markets", "second,limits");
        cluster.startNodes();
        assertRefused(UncheckedIOException.class, "the first shard is in market 'limits'", () -> cluster.stores().serve(ALPHA));
        cluster.with("belay.kv.limits.markets", "limits,second");
        List.of(ALPHA, BETA).forEach(cluster.stores()::serve);
        final BelayStore store = connect();

        try (ReleasedStoreClient old = new ReleasedStoreClient(oldClassPath, cluster.aeronDirectory()))
        {
            old.await("returned", "put", "x", "1");
            awaitEqual(store);
            assertEquals(List.of(), store.shards().check());
            assertFails(Result.UNSUPPORTED, "run 'belay kv upgrade'", store.shards()::planner);
            store.upgrade(Set.of());
            old.await("returned", "put", "y", "2");

            Await.until("the old client is counted", () -> 1 == store.shards().planner().split(KEY, null).releasedClients());
            final ShardPlan plan = store.shards().planner().split(bytes("m"), null);
            assertFails(Result.CONFLICT, "of version 0.2", () -> store.shards().execute(plan, (map) -> { }));
            old.await("returned y=2", "get", "y");
            store.shards().execute(plan.confirmed(), (map) -> { });

            old.await("upgrade its belay-kv-client jar", "get", "limit/ben");
            old.await("upgrade its belay-kv-client jar", "put", "x", "3");
        }

        assertEquals("[limit/ben=103, x=1, y=2]", Stream.of("limit/ben", "x", "y").map(store::get).toList().toString());
        assertEquals("second", store.ownerOf(bytes("x")).shard());
        assertFalse(Files.exists(cluster.stores().directoryOf(ALPHA, STORE + ".aside")), cluster::log);
    }

    /** The owner's replica starts last, because it compacts the history once the record is a year old. */
    @Test
    void shouldKeepTheHistoryAndOldClientsButLockOutOldReplicasAfterTheUpgrade() throws IOException
    {
        IoUtil.delete(cluster.stores().directoryOf(BETA, STORE).toFile(), false);
        cluster.stores().serve(BETA);
        final BelayStore store = connect();
        final BelayStore other = cluster.stores().connect(STORE);
        assertFormat3(other);
        assertFails(Result.NO_STORE, "no replica responds at node 'alpha'", () -> store.upgrade(Set.of()));
        assertRefused(IllegalArgumentException.class, "are nodes", () -> store.upgrade(Set.of(GAMMA)));

        assertEquals(1, store.upgrade(Set.of(ALPHA)).count());
        assertEquals(0, store.upgrade(Set.of()).count());

        assertEquals(4, store.format());
        assertHistory(RELEASE.lines("store.txt"), store);
        final Watch watch = other.watch(Range.key("limit/ben"));
        assertEquals(104, other.add(bytes("limit/ben"), 1));
        assertEquals("[PUT limit/ben=104]", take(watch, 1).toString());
        cluster.stores().serve(ALPHA);
        awaitEqual(store);

        store.deletePrefix(new byte[0], null);
        assertEquals(Files.readString(RELEASE.file("program").resolve("StoreUser.txt")),
            ReleasePrograms.run(oldClassPath, "StoreUser", cluster.aeronDirectory(), STORE));

        cluster.stores().stop(BETA);
        try (Child released = serveReleased(BETA))
        {
            assertNotEquals(0, released.awaitExit(), released::output);
            assertTrue(released.output().contains("snapshot.tmp") && !released.output().contains("READY"), released::output);
        }

        cluster.stores().serve(BETA);
        awaitEqual(store);
        assertFalse(Files.exists(cluster.stores().directoryOf(BETA, STORE + ".aside")), cluster::log);
    }
}
