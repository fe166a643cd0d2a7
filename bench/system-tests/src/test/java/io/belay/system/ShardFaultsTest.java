package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.GAMMA;
import static io.belay.fixture.Cluster.STORE;
import static io.belay.fixture.Failures.assertFails;
import static io.belay.fixture.Failures.awaitFailure;
import static io.belay.fixture.StoreCalls.bytes;
import static io.belay.fixture.StoreCalls.change;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.kv.Answer;
import io.belay.kv.Batch;
import io.belay.kv.BelayStore;
import io.belay.kv.Range;
import io.belay.kv.Result;
import io.belay.kv.ShardFinding.Kind;
import io.belay.kv.ShardMap;
import io.belay.kv.ShardPlan;
import io.belay.kv.Shards;
import io.belay.kv.StoreException;
import io.belay.kv.StoreLock;
import io.belay.node.RunningNode;
import io.belay.transport.Await;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Failures and bad requests in a store with three shards, which the tests share. Shard 'third' has the keys from 'a' to 'm' and
 * a standby of its own, and shard 'second' has the keys after them.
 */
@Timeout(value = 240, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
@Tag("slow")
class ShardFaultsTest
{
    private static final long SHORT_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(2);

    private Cluster cluster;
    private RunningNode gamma;
    private BelayStore store;

    @BeforeAll
    void start(@TempDir final Path directory)
    {
        cluster = Cluster.withDriver(directory).withStore(STORE, "second", "third")
            .withGamma().with("belay.market.third.standby", GAMMA).with("belay.replica.timeout", "5m");
        gamma = cluster.start(GAMMA);
        store = cluster.startAll().stores().connect(STORE);
        change(store, (planner) -> planner.split(bytes("m"), "second"));
        change(store, (planner) -> planner.split(bytes("a"), "third"));
    }

    @AfterEach
    void checkShards()
    {
        Await.until("the shards are consistent", () -> store.shards().check().isEmpty(), store.shards()::check);
        store.deletePrefix(new byte[0], null);
    }

    @AfterAll
    void stop()
    {
        cluster.close();
    }

    private void fill(final String prefix, final int count)
    {
        IntStream.range(0, count).forEach((i) -> store.put(bytes(prefix + i), new byte[900_000]));
    }

    @Test
    void shouldCancelAMoveWhoseDestinationFillsUp()
    {
        fill("b", 15);
        fill("z", 5);

        assertFails(Result.FULL, "shard 'third' has no space", () -> change(store, (plan) -> plan.split(bytes("z"), "third")));

        assertEquals("second", store.ownerOf(bytes("z0")).shard());
        assertEquals(20, store.scan(Range.all().keysOnly()).size());
        store.commit(new Batch().put("b0", "1").put("z0", "1"));
    }

    @Test
    void shouldRefuseOneOfTwoSplitsAtOnce()
    {
        final List<Supplier<Result>> splits = Stream.of("1", "2").<Supplier<Result>>map((key) ->
        {
            final Shards shards = cluster.stores().connect(STORE).shards();
            final ShardPlan plan = shards.planner().split(bytes(key), "second");

            return () -> resultOf(() -> shards.execute(plan, (map) -> { }));
        }).toList();

        final List<CompletableFuture<Result>> results =
            splits.stream().map((split) -> CompletableFuture.supplyAsync(split, (task) -> new Thread(task).start())).toList();

        assertEquals(List.of(Result.DONE, Result.CONFLICT), results.stream().map(CompletableFuture::join).sorted().toList());
    }

    private static Result resultOf(final Runnable call)
    {
        try
        {
            call.run();

            return Result.DONE;
        }
        catch (final StoreException ex)
        {
            return ex.result();
        }
    }

    @Test
    void shouldCompleteAMoveWhoseProcessIsKilled()
    {
        fill("u", 8);
        cluster.stores().stop(ALPHA);
        final Child process = cluster.stores().serveInChild(ALPHA).awaitLine("READY");
        final Shards shards = store.shards();
        Await.until("the process serves", () -> Stream.of(STORE, "second").allMatch((shard) -> Stream.ofNullable(
            shards.statistics(shard).get(ALPHA)).anyMatch((replica) -> replica.status().isOwner())));
        final long requested = shards.map().version() + 1;

        final ShardMap moved = shards.execute(shards.planner().split(bytes("u"), STORE), (map) ->
        {
            if (map.version() > requested)
            {
                process.kill();
            }
        });

        assertFalse(process.isAlive());
        assertEquals(STORE, moved.shardOf(bytes("u0")));
        assertEquals(8, store.scan(Range.prefix("u")).stream().filter((item) -> 900_000 == item.value().length).count());
        cluster.stores().serve(ALPHA);
        change(store, (planner) -> planner.merge(bytes("u")));
    }

    @Test
    void shouldKeepOnlyTheKeysOfATransactionLockedWhileItsPrimaryIsDown()
    {
        final BelayStore impatient = cluster.stores().connect(cluster.stores().context(STORE).timeoutNs(SHORT_TIMEOUT_NS));
        final BelayStore reader = cluster.stores().connect(cluster.stores().context(STORE).timeoutNs(SHORT_TIMEOUT_NS));
        Await.until("the client is connected to both shards",
            () -> Result.DONE == resultOf(() -> impatient.commit(new Batch().put("c", "0").put("o", "0"))));
        gamma.crash();
        final List<StoreException> failures = new ArrayList<>();
        Await.until("the commit is in doubt", () -> failures.add(assertThrows(StoreException.class,
            () -> impatient.commit(new Batch().add(bytes("b"), 1).add(bytes("n"), 1)))) &&
            Result.UNKNOWN == failures.get(failures.size() - 1).result(), () -> failures);
        impatient.close();

        awaitFailure(Result.LOCKED, "key 'n' in shard 'second'", () -> reader.get("n"));
        final StoreLock met = assertThrows(StoreException.class, () -> reader.get("n")).lock();
        assertEquals("n second third", new String(met.key(), UTF_8) + " " + met.shard() + " " + met.primary());
        final StoreLock lock = store.shards().locks("second").get(0);
        assertEquals("n third", new String(lock.key(), UTF_8) + " " + lock.primary());
        assertTrue(lock.ageMs() > 0);
        store.put("p", "1");
        assertEquals("1", store.get("p").text());
        Await.until("a repair refuses to guess", () -> reader.shards().repair((finding) -> fail(finding.toString()), (items) ->
            fail("discarded")).stream().anyMatch((each) -> Kind.UNREACHABLE == each.kind() && "third".equals(each.shard())));

        gamma = cluster.start(GAMMA);
        Await.until("the resolver has released the lock", () -> store.shards().locks("second").isEmpty());
        for (int i = 0; i < 2; i++)
        {
            final Answer answer = store.resend(failures.get(failures.size() - 1).command());
            assertEquals(List.of(1L, 1L), List.of(answer.sum(0), answer.sum(1)));
            assertEquals("[b=1, c=0, n=1, o=0, p=1]", store.scan(Range.all()).toString());
        }
    }
}
