package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.GAMMA;
import static io.belay.fixture.Cluster.STORE;
import static io.belay.fixture.Commands.belay;
import static io.belay.fixture.Failures.assertRefused;
import static io.belay.fixture.StoreCalls.bytes;
import static io.belay.fixture.StoreCalls.change;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import io.belay.fixture.Cluster;
import io.belay.fixture.Failures;
import io.belay.fixture.JournalContent;
import io.belay.kv.Batch;
import io.belay.kv.BelayStore;
import io.belay.kv.KeyOwner;
import io.belay.kv.Range;
import io.belay.kv.Result;
import io.belay.node.RunningNode;
import io.belay.node.config.ClusterConfig;
import io.belay.transport.Await;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Follows the guide that adds a second pair of nodes to a store and removes it again. Each machine has its own media driver. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class TwoPairsTest
{
    private static final String DELTA = "delta";
    private static final String MARKETS = "belay.kv.limits.markets";

    private final Map<String, RunningNode> nodes = new HashMap<>();
    @TempDir
    private Path directory;
    private Cluster cluster;

    @BeforeEach
    void configure()
    {
        cluster = Cluster.onMachines(directory)
            .withStore(STORE).with("belay.journal.retention.bytes", "4m")
            .with("belay.kv.limits.snapshot.interval", "2s").with("belay.replica.timeout", "10s");
        List.of(ALPHA, BETA).forEach(this::addAddresses);
    }

    @AfterEach
    void stop()
    {
        cluster.close();
    }

    private void addAddresses(final String node)
    {
        List.of(".clients", ".kv").forEach((key) -> cluster.with("belay.node." + node + key, ClusterConfig.freeEndpoint()));
    }

    private void startNode(final String node)
    {
        CloseHelper.close(nodes.remove(node));
        nodes.put(node, cluster.start(node));
    }

    private BelayStore connect(final String machine, final UnaryOperator<BelayStore.Context> access)
    {
        return cluster.stores().connect(access.apply(cluster.machine(machine).storeContext(STORE)));
    }

    private void addSecondPair(final BelayStore store)
    {
        cluster.withGamma().with("belay.node.delta.id", "4").with("belay.node.delta.endpoint", ClusterConfig.freeEndpoint())
            .with(MARKETS, "limits,second,third");
        List.of(GAMMA, DELTA).forEach(this::addAddresses);
        cluster.with("belay.markets", "BTC-USD,limits,second,third");
        List.of("belay.market.second", "belay.market.third")
            .forEach((market) -> cluster.with(market + ".owner", GAMMA).with(market + ".standby", DELTA));
        for (final String node : List.of(BETA, ALPHA))
        {
            startNode(node);
            cluster.stores().serve(node);
            store.put("a", "1");
        }

        List.of(GAMMA, DELTA).forEach(this::startNode);
        cluster.stores().serve(DELTA);
        cluster.stores().serve(GAMMA, MARKETS, "third,second,limits");
        Await.until("a second store is not created", () -> cluster.log().lines().anyMatch((line) ->
            line.startsWith(GAMMA) && line.contains("must begin with") && line.contains("lists limits,second,third")),
                cluster::log);
        Await.until("all nodes respond", () -> 4 == store.shards().marketsByNode().size());
        Failures.awaitFailure(Result.CONFLICT, "differs between the nodes", store.shards()::planner);
        cluster.stores().serve(GAMMA);
        Await.until("the lists are equal", () -> store.shards().check().isEmpty(), store.shards()::check);
    }

    private void assertStoresOnly(final String node, final List<String> replicas, final List<String> otherMarkets)
    {
        assertEquals(replicas, Stream.of(cluster.directoryOf(node).resolve("kv").toFile().list())
            .filter((name) -> name.startsWith(STORE)).sorted().toList());
        final JournalContent journal = JournalContent.of(cluster.directoryOf(node));
        otherMarkets.forEach((market) -> assertEquals(List.of(), journal.entries(market)));
        for (final String command : List.of("status", "readers"))
        {
            final Supplier<CommandRun> run = () -> "status".equals(command) ? belay(command, cluster.directoryOf(node)) :
                belay(command, "--aeron-dir", cluster.machine(node).aeronDirectory());
            Await.until(command + " reports no problem at " + node, () -> 0 == run.get().code(), run::get);
        }
    }

    private CommandRun kv(final String... args)
    {
        return belay(Stream.concat(Stream.of("kv"), Stream.concat(Stream.of(args), Stream.of("--store", STORE, "--aeron-dir",
            cluster.machine(ALPHA).aeronDirectory(), "--from", cluster.get("belay.node.alpha.kv"), "--timeout", "5s")))
            .toArray());
    }

    private void awaitOutput(final String pattern, final String... args)
    {
        Await.until("the output matches " + pattern,
            () -> Pattern.compile(pattern, Pattern.DOTALL).matcher(kv(args).toString()).find(), () -> kv(args));
    }

    private void assertThatOnlyTheShardsOfAStoppedPairAreAffected(final BelayStore store)
    {
        cluster.stores().stop(DELTA);
        awaitOutput("limits +healthy.*second +unhealthy.*shard second: delta does not respond", "shards");

        cluster.stores().stop(GAMMA);
        awaitOutput("\"value\": ?\"4\"", "get", "a", "--json");
        awaitOutput(": 'belay kv serve' does not respond at (gamma, delta|delta, gamma);", "get", "n");
        final long version = store.shards().map().version();
        awaitOutput("nothing was changed: no usable replica of shard 'second'", "split", "c", "--to", "second");
        assertEquals(version, store.shards().map().version());
        List.of(GAMMA, DELTA).forEach(cluster.stores()::serve);
    }

    private static void increment(final List<BelayStore> clients, final long expected)
    {
        clients.forEach((client) -> client.commit(new Batch().add(bytes("a"), 1).add(bytes("n"), 1).add(bytes("x"), 1)));
        clients.forEach((client) -> assertEquals(
            "[a=" + expected + ", n=" + expected + ", x=" + expected + "]", client.scan(Range.of("", "y")).toString()));
    }

    @Test
    void shouldMoveRangesToASecondPairAndBack()
    {
        List.of(ALPHA, BETA).forEach(this::startNode);
        List.of(ALPHA, BETA).forEach(cluster.stores()::serve);
        final BelayStore office = connect("office", (context) -> context.remote(cluster.get("belay.node.beta.kv")));
        office.commit(new Batch().put("a", "1").put("n", "1").put("x", "1"));
        addSecondPair(office);

        change(office, (planner) -> planner.split(bytes("m"), "second"));
        IntStream.range(0, 12).forEach((i) -> office.put(bytes("z"), new byte[900_000]));
        Await.until("a spare market does not block retention",
            () -> JournalContent.of(cluster.directoryOf(GAMMA)).frames("second").get(0).txid() > 1);
        change(office, (planner) -> planner.split(bytes("w"), "third"));

        final List<BelayStore> clients =
            List.of(office, connect(BETA, (context) -> context.remote(true)), connect(DELTA, (context) -> context.remote(true)));
        increment(clients, 4);
        assertEquals(new KeyOwner("third", GAMMA), office.ownerOf(bytes("x")));
        Await.until("the standby has all shards", () -> Files.exists(cluster.directoryOf(DELTA).resolve("kv/limits+third")));
        List.of(ALPHA, BETA).forEach((node) -> assertStoresOnly(node, List.of(STORE), List.of("second", "third")));
        List.of(GAMMA, DELTA).forEach((node) -> assertStoresOnly(node, List.of("limits+second", "limits+third"), List.of(STORE)));

        assertThatOnlyTheShardsOfAStoppedPairAreAffected(office);
        for (final String node : List.of(BETA, DELTA))
        {
            assertRefused(UncheckedIOException.class, "must begin with",
                () -> cluster.stores().serve(node, MARKETS, "second,limits,third"));
            cluster.stores().serve(node);
        }

        cluster.stores().stop(GAMMA);
        nodes.get(GAMMA).crash();
        for (final String market : List.of("second", "third"))
        {
            final Supplier<CommandRun> promote =
                () ->
                    belay("promote", "--aeron-dir", cluster.machine(DELTA).aeronDirectory(), "--node", DELTA, "--market", market);
            Await.until("the standby is promoted", () -> 0 == promote.get().code(), promote::get);
        }

        increment(clients, 7);

        List.of("third", "second").forEach((shard) -> change(office, (planner) -> planner.drain(shard, STORE)));
        assertEquals(List.of(), office.shards().repair((finding) -> fail(finding.toString()), (items) -> fail("discarded")));
        increment(clients, 10);
        cluster.stores().stop(DELTA);
        nodes.get(DELTA).close();

        increment(clients.subList(0, 2), 12);
    }
}
