package io.belay.cli.kv.bulk;

import static io.belay.fixture.Cluster.STORE;
import static io.belay.fixture.Commands.expect;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.fixture.StoreCalls;
import io.belay.kv.Answer;
import io.belay.kv.BelayStore;
import io.belay.kv.Range;
import io.belay.kv.ShardPlan;
import io.belay.kv.ShardPlanner;
import io.belay.kv.Statistic;
import io.belay.kv.StoreSurvey;
import io.belay.node.RunningNode;
import io.belay.system.CommandRun;
import io.belay.transport.Await;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Imports into and exports from a store whose shards begin at the keys m and t. Each test has its own keys. The tests that change
 * the shards or stop a node come last.
 */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
@Isolated("replaces System.out")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ShardedImportExportTest
{
    private static final List<String> SHARDS = List.of(STORE, "second", "third");
    /** The first letters of keys, one for each shard. */
    private static final String LETTERS = "amt";

    @TempDir
    private static Path directory;
    private static Cluster cluster;
    private static RunningNode alpha;
    private static BelayStore store;

    @BeforeAll
    static void start()
    {
        cluster = Cluster.withDriver(directory).withStore(STORE, "second", "third")
            .with("belay.market.failover.after", "300ms");
        alpha = cluster.start(Cluster.ALPHA);
        cluster.start(Cluster.BETA);
        cluster.stores().serve(Cluster.ALPHA);
        cluster.stores().serve(Cluster.BETA);
        store = cluster.stores().connect(STORE);
        StoreCalls.awaitEqual(store);
        change((planner) -> planner.split("t".getBytes(UTF_8), "third"));
        change((planner) -> planner.split("m".getBytes(UTF_8), "second"));
    }

    @AfterAll
    static void stop()
    {
        cluster.close();
    }

    private static void change(final Function<ShardPlanner, ShardPlan> plan)
    {
        store.shards().execute(plan.apply(store.shards().planner()), (map) -> { });
    }

    private static String[] args(final String command, final Object... args)
    {
        return Stream.concat(Stream.of("kv", command, "--config", cluster.file(Cluster.ALPHA), "--timeout", "60s"),
            Stream.of(args)).map(String::valueOf).toArray(String[]::new);
    }

    private static CommandRun kv(final String command, final Object... args)
    {
        return CommandRun.of(args(command, args));
    }

    private static Path table(final String name, final int count, final IntFunction<String> row) throws IOException
    {
        return Files.write(
            directory.resolve(name), Stream.concat(Stream.of("key,value"), IntStream.range(0, count).mapToObj(row)).toList());
    }

    /** Returns keys that take turns among the shards. */
    private static String key(final String name, final int index)
    {
        return LETTERS.charAt(index % LETTERS.length()) + "/" + name + "/" + index;
    }

    private static long count(final String name)
    {
        return IntStream.range(0, LETTERS.length()).mapToLong((i) -> store.count(Range.prefix(LETTERS.charAt(i) + "/" + name)))
            .sum();
    }

    private static long crossShardCommits()
    {
        final StoreSurvey survey = store.shards().survey();

        return SHARDS.stream().flatMap((shard) -> survey.replicas().get(shard).values().stream()).filter(Objects::nonNull)
            .mapToLong((replica) -> replica.get(Statistic.CROSS_SHARD_COMMITS).orElse(0)).sum();
    }

    @Test
    @Order(1)
    void shouldGroupRowsByShardAndKeepTheOrderOfEachKey() throws IOException
    {
        expect(0, "imported=6000", kv("import", table("order.csv", 6000, (i) -> key("order", i % 30) + "," + i)));

        IntStream.range(0, 30).forEach((i) -> assertEquals(Integer.toString(5970 + i), store.get(key("order", i)).text()));
        assertEquals(0, crossShardCommits());
    }

    @Test
    @Order(2)
    void shouldCheckRoutesAndTheCapacityOfEachShardBeforeItWrites() throws IOException
    {
        final String value = "x".repeat(2000);
        change((planner) -> planner.addRule("orders/", '/'));
        change((planner) -> planner.assignPartition("orders/", "BTC", "second"));
        final List<String> keys = List.of("a/check", "orders/BTC/1", "orders/ETH/1");

        expect(3, "line 4: the key \"orders/ETH/1\" is UNROUTABLE", kv("import", table("rule.csv", 3, (i) -> keys.get(i) +
            ",1")));
        expect(6, "shard 'third' of store 'limits' has a capacity of",
            kv("import", table("one.csv", 4200, (i) -> "t/check" + i + "," + value)));
        assertEquals("", expect(0, "checked=4200",
            kv("import", table("all.csv", 4200, (i) -> key("check", i) + "," + value), "--dry-run")).err());
        assertEquals(0, count("check"));
    }

    @Test
    @Order(3)
    void shouldResumeAfterSigterm() throws IOException
    {
        final int count = 40_000;
        final Path file = table("term.csv", count, (i) -> key("term", i) + ",1");
        final Path progress = directory.resolve("term.csv.limits.progress");
        try (Child child = Child.belay(args("import", file)))
        {
            Await.until("progress is saved", () -> Files.exists(progress), child::output);
            assertNotEquals(0, child.terminate(), child::output);
        }

        expect(0, "resuming at line", kv("import", file, "--resume"));
        assertEquals(count, count("term"));
        assertFalse(Files.exists(progress));
    }

    @Test
    @Order(4)
    void shouldExportOneSnapshotWhileARangeMoves() throws IOException
    {
        expect(0, "imported=300", kv("import", table("move.csv", 300, (i) -> key("z", i) + "," + "x".repeat(2000))));
        final Path expected = directory.resolve("expected.csv");
        expect(0, "exported=", kv("export", expected, "--start", "m/z", "--end", "t/p"));
        final ByteArrayOutputStream pipe = new ByteArrayOutputStream()
        {
            @Override
            public synchronized void write(final byte[] bytes, final int offset, final int length)
            {
                if (0 == size())
                {
                    store.put(key("order", 2), "before the move");
                    change((planner) -> planner.split("m/z/5".getBytes(UTF_8), "third"));
                    store.delete(key("z", 97));
                    store.compact(Long.MAX_VALUE);
                }

                super.write(bytes, offset, length);
            }
        };

        final PrintStream out = System.out;
        try
        {
            System.setOut(new PrintStream(pipe, false, UTF_8));
            expect(0, "exported=110", kv("export", "--start", "m/z", "--end", "t/p"));
        }
        finally
        {
            System.setOut(out);
        }

        assertEquals(rowsOf(Files.readString(expected)), rowsOf(pipe.toString(UTF_8)));
    }

    /** Leaves out the end marker, which has the timestamp of the export. */
    private static List<String> rowsOf(final String export)
    {
        return export.lines().filter((line) -> !line.startsWith(",")).toList();
    }

    /** The third shard gets a row only now and then, so its batch is far behind those of the others. */
    @Test
    @Order(5)
    void shouldReportOnlyDurableLinesThroughAMoveAndAFailover()
    {
        final int count = 40_000;
        final IntFunction<String> keys = (line) -> key("fail", 1 == line % 1000 ? 3 * line + 2 : 3 * line + line % 2);
        final Queue<Answer> answers = new ArrayDeque<>();
        final List<Long> durableLines = new ArrayList<>();
        try (BelayStore client = BelayStore.connect(new BelayStore.Context(STORE).timeoutNs(TimeUnit.SECONDS.toNanos(60))
            .aeronDirectoryName(cluster.aeronDirectory()).answerHandler((answer) -> answers.add(answer.copy()))))
        {
            final BatchWriter writer = new BatchWriter(client, answers, new BatchWriter.Listener()
            {
                @Override
                public void onDurable(final Row row, final long timestamp)
                {
                    final int rareLine = (int)(row.line - 1) / 1000 * 1000 + 1;
                    assertTrue(store.exists(keys.apply(rareLine).getBytes(UTF_8)), () -> "line " + rareLine);
                    durableLines.add(row.line);
                }

                @Override
                public void onUnknownOutcome()
                {
                    // The writer resolves it.
                }
            });
            for (int line = 1; line <= count; line++)
            {
                writer.add(new Row(line, keys.apply(line).getBytes(UTF_8), new byte[1], 0, 0));
                if (count / 8 == line)
                {
                    change((planner) -> planner.split("a/fail/3".getBytes(UTF_8), "second"));
                }
                else if (count / 2 == line)
                {
                    SHARDS.forEach((shard) -> alpha.awaitOwner(shard, 2));
                    alpha.crash();
                }
            }

            assertFalse(durableLines.isEmpty(), "a shard with few rows must not hold back the progress until the end");
            writer.flush();
            assertEquals(count, writer.writtenCount());
        }

        assertEquals(durableLines.stream().sorted().toList(), durableLines);
        assertEquals(count, durableLines.get(durableLines.size() - 1));
        assertEquals(count, count("fail"));
    }
}
