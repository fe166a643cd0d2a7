package io.belay.cli.kv.bulk;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.STORE;
import static io.belay.fixture.Commands.expect;
import static io.belay.fixture.StoreCalls.awaitEqual;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.kv.Answer;
import io.belay.kv.Batch;
import io.belay.kv.BelayStore;
import io.belay.kv.Item;
import io.belay.kv.Range;
import io.belay.kv.Result;
import io.belay.kv.Statistic;
import io.belay.kv.StoreException;
import io.belay.kv.Timestamps;
import io.belay.system.CommandRun;
import io.belay.transport.Await;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Runs {@code belay kv export} and {@code belay kv import} on one site. Each test begins with an empty store. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
@Isolated("replaces System.in and System.out")
class ImportExportCommandTest
{
    /** A store of format 3. */
    private static final String OLD = "old";
    private static final int LARGE = 1_000_000;

    @TempDir
    private static Path directory;
    private static Cluster cluster;
    private static BelayStore store;

    @BeforeAll
    static void start()
    {
        cluster = Cluster.withDriver(directory).withStores(STORE, OLD)
            .with("belay.kv.old.format", "3");
        cluster.startAll();
        store = cluster.stores().connect(STORE);
        awaitEqual(store);
    }

    @AfterAll
    static void stop()
    {
        cluster.close();
    }

    @BeforeEach
    void clear()
    {
        store.deletePrefix(new byte[0], null);
    }

    private static String[] args(final String storeName, final String command, final Object... args)
    {
        return Stream.concat(
            Stream.of("kv", command, "--config", cluster.file(ALPHA), "--store", storeName), Stream.of(args))
            .map(String::valueOf).toArray(String[]::new);
    }

    private static CommandRun kv(final String command, final Object... args)
    {
        return CommandRun.of(args(STORE, command, args));
    }

    private static Path table(final String name, final Stream<String> rows) throws IOException
    {
        return Files.write(directory.resolve(name), Stream.concat(Stream.of("key,value"), rows).toList());
    }

    private static Stream<String> rows(final String prefix, final int count, final String value)
    {
        return IntStream.range(0, count).mapToObj((i) -> prefix + i + "," + value);
    }

    /** On a busy machine, a frame that is late can move all expiries slightly. A key that stays shows by how much. */
    private static void assertRestored(final List<Item> expected, final List<Item> actual, final long shiftMax)
    {
        assertEquals(expected.size(), actual.size());
        for (int i = 0; i < expected.size(); i++)
        {
            final long shift = actual.get(i).expiry() - expected.get(i).expiry();
            assertArrayEquals(expected.get(i).key(), actual.get(i).key());
            assertArrayEquals(expected.get(i).value(), actual.get(i).value());
            assertTrue(shift >= 0 && shift <= shiftMax, "the expiry has moved by " + shift + ", and others by " + shiftMax);
        }
    }

    private static List<String> contents(final String prefix)
    {
        return store.scan(Range.prefix(prefix)).stream().map((item) -> item.keyText().substring(prefix.length()) + " " +
            item.value().length + " " + Arrays.hashCode(item.value()) + " " + item.expiry()).toList();
    }

    @Test
    void shouldRoundTripEveryByteAndExpiry() throws IOException
    {
        final byte[] key = "a/longest".getBytes(UTF_8);
        final byte[] longest = new byte[store.commandLengthMax() - BatchWriter.SINGLE_PUT_OVERHEAD - key.length];
        new Random(1).nextBytes(longest);
        assertThrows(IllegalArgumentException.class, () -> store.put(key, Arrays.copyOf(longest, longest.length + 1)));
        store.put(key, longest, Duration.ofHours(1));
        store.put(new byte[]{'a', '/', (byte)0xFF, 0}, new byte[0], Duration.ofDays(1));
        store.put("a/formula", "=1+1\r\n");
        final byte[] witness = "witness".getBytes(UTF_8);
        store.put(witness, new byte[0], Duration.ofHours(1));
        final long witnessExpiry = store.get(witness).expiry();
        final List<Item> expected = store.scan(Range.prefix("a/"));
        final Path scan = Files.writeString(directory.resolve("scan"), expect(0, "", kv("scan", "--json", "--end", "b")).out());
        final Path csv = directory.resolve("all.csv");
        final Path json = directory.resolve("all.jsonl");
        expect(0, "exported=3 timestamp=", kv("export", csv, "--end", "b"));
        expect(0, "{\"exported\":3,", kv("export", json, "--json", "--end", "b"));

        for (final Path file : List.of(csv, json, scan))
        {
            store.deletePrefix("a/".getBytes(UTF_8), null);
            assertEquals("", expect(0, "imported=3 expired=0", kv("import", file)).err());
            assertRestored(expected, store.scan(Range.prefix("a/")), store.get(witness).expiry() - witnessExpiry);
        }

        expect(3, "set by belay.frame.length.max", kv("import", csv, "--prefix", "x"));
    }

    @Test
    void shouldExportARangeAsOfATimeAndKeepTheFileOnFailure() throws IOException
    {
        final long first = store.commit(new Batch().put("a", "1").put("b", "2").put("c", "3")).timestamp();
        store.put("b", "4");
        final Path file = directory.resolve("range.csv");

        expect(0, "exported=1", kv("export", file, "--start", "b", "--end", "c", "--at", first));
        final String content = Files.readString(file);
        assertTrue(content.contains("\nb,2,,\r\n"), content);
        assertEquals(0, store.statistics().get(ALPHA).get(Statistic.PINS).orElseThrow());

        store.compact(Long.MAX_VALUE);
        expect(6, "is compacted", kv("export", file, "--at", first));
        assertEquals(content, Files.readString(file));
        expect(6, "there is no directory", kv("export", directory.resolve("none/a.csv")));
        expect(2, "specify --format", kv("export", directory.resolve("limits")));
        expect(2, "not both", kv("export", file, "--prefix", "a", "--end", "b"));
    }

    @Test
    void shouldExportOneSnapshotToAPipeDespiteCompaction() throws IOException
    {
        expect(0, "imported=300", kv("import", table("pipe.csv", rows("a/", 300, "x".repeat(2000)))));
        final List<String> expected = contents("a/");
        final ByteArrayOutputStream pipe = new ByteArrayOutputStream()
        {
            @Override
            public synchronized void write(final byte[] bytes, final int offset, final int length)
            {
                if (0 == size())
                {
                    clear();
                    store.compact(Long.MAX_VALUE);
                }

                super.write(bytes, offset, length);
            }
        };

        final PrintStream out = System.out;
        final InputStream in = System.in;
        try
        {
            System.setOut(new PrintStream(pipe, false, UTF_8));
            assertEquals("", expect(0, "exported=300", kv("export", "--prefix", "a/")).out());
            System.setIn(new ByteArrayInputStream(pipe.toByteArray()));
            expect(0, "imported=300", kv("import", "-", "--prefix", "b/"));
        }
        finally
        {
            System.setOut(out);
            System.setIn(in);
        }

        assertEquals(expected, contents("b/a/"));
    }

    @Test
    void shouldWriteNothingUnlessTheWholeFileIsValidAndFits() throws IOException
    {
        final Path valid = table("valid.csv", rows("a", 2000, "1"));
        final Path bad = table("bad.csv", Stream.concat(rows("a", 2000, "1"), Stream.of("b")));

        expect(3, "line 2002: expected 2 columns", kv("import", bad));
        expect(6, "raise belay.kv.limits.size", kv("import", table("large.csv", rows("a", 4200, "x".repeat(2000)))));
        expect(6, "no such file", kv("import", directory.resolve("none.csv")));
        expect(6, "is not the progress file", kv("import", valid, "--progress-file", valid));
        expect(2, "--encoding=none is not known", kv("import", valid, "--encoding", "none"));
        expect(2, "--resume needs --progress-file", kv("import", "-", "--resume"));
        final String dryRun = expect(0, "checked=2000", kv("import", valid, "--dry-run")).out();
        assertEquals(List.of(), contents(""));

        expect(0, "The import continues", kv("import", valid, "--progress-file", directory.resolve("none/progress")));
        final long liveBytes = store.statistics().get(ALPHA).get(Statistic.LIVE_BYTES).orElseThrow();
        assertTrue(dryRun.endsWith("bytes=" + liveBytes + "\n"), dryRun);
    }

    @Test
    void shouldApplyRowsInOrderAndSkipExpiredOnesInBothFormats() throws IOException
    {
        final Instant expiry = Instant.now().plusSeconds(3600);
        final Path file = Files.writeString(directory.resolve("order.csv"), "key,value,expiry,ttl\n" +
            IntStream.range(0, 6000).mapToObj((i) -> "a," + i + ",,\n").collect(Collectors.joining()) +
            "a,expired,2020-01-01T00:00:00Z,\nb,1," + expiry + ",\nc,1,,1h\n");
        for (final String name : List.of(STORE, OLD))
        {
            final CommandRun run = expect(0, "imported=6002 expired=1", CommandRun.of(args(name, "import", file)));
            final BelayStore client = cluster.stores().connect(name);

            assertEquals(OLD.equals(name), run.err().contains("format 3"), run::toString);
            assertEquals("5999", client.get("a").text());
            assertTrue(client.get("b").expiry() >= Timestamps.of(expiry) && client.get("c").expiry() > Timestamps.of(expiry));
        }

        expect(0, "is not pinned", CommandRun.of(args(OLD, "export", directory.resolve("old.csv"))));
    }

    @Test
    void shouldSplitABatchThatReplacesTooManyBytes() throws IOException
    {
        IntStream.range(0, 4).forEach((i) -> store.put("a" + i, "x".repeat(LARGE)));
        final Path file = table("split.csv", Stream.of(rows("a", 4, "first"), rows("b", 600, "1"), rows("a", 1, "last"))
            .flatMap(Function.identity()));

        expect(0, "imported=605", kv("import", file));
        assertEquals("[a0=last, a1=first, a2=first, a3=first]", store.scan(Range.prefix("a")).toString());
    }

    @Test
    void shouldResumeAfterAFailureOnlyWithTheSameFileOptionsAndStore() throws IOException
    {
        IntStream.range(0, 16).forEach((i) -> store.put("fill/" + i, "x".repeat(LARGE)));
        final Path file = table("full.csv", rows("a", 1000, "x".repeat(1000)));
        final Path progress = directory.resolve("full.csv.limits.progress");
        final String content = Files.readString(file);

        final CommandRun failed = expect(6, "repeat the command with --resume", kv("import", file));
        assertTrue(failed.err().matches("(?s).*it will become full.*is full.*"), failed::toString);
        store.deletePrefix("fill/".getBytes(UTF_8), null);
        expect(6, "other options", kv("import", file, "--resume", "--prefix", "b"));
        expect(6, "the store lacks rows", CommandRun.of(args(OLD, "import", file, "--resume", "--progress-file", progress)));
        expect(6, "the file has changed", kv("import", Files.writeString(file, content.replace("a0,", "b0,")), "--resume"));

        store.put("a0", "changed");
        expect(0, "resuming at line", kv("import", Files.writeString(file, content), "--resume"));
        assertEquals(1000, store.count(Range.prefix("a")));
        assertEquals("changed", store.get("a0").text());
        assertFalse(Files.exists(progress));
        expect(6, "does not exist", kv("import", file, "--resume"));
    }

    @Test
    void shouldResumeAfterAKill() throws IOException
    {
        final Path file = table("kill.csv", rows("a", 40_000, "1"));
        try (Child child = Child.belay(args(STORE, "import", file)))
        {
            Await.until("progress is saved", () -> Files.exists(directory.resolve("kill.csv.limits.progress")), child::output);
        }

        expect(0, "resuming at line", kv("import", file, "--resume"));
        assertEquals(40_000, store.count(Range.prefix("a")));
    }

    @Test
    void shouldResolveUnknownOutcomesAndKeepTheOrder()
    {
        Await.until("a batch is sent after the replicas have stopped", this::writeWhileReplicasAreStopped);
    }

    /** A client sends only within 500 ms of a replica's last response. Returns false if stopping the replicas took longer. */
    private boolean writeWhileReplicasAreStopped()
    {
        final Queue<Answer> answers = new ArrayDeque<>();
        final List<Long> durableLines = new ArrayList<>();
        final List<String> stopped = new ArrayList<>(List.of(ALPHA, BETA));
        try (BelayStore client = BelayStore.connect(new BelayStore.Context(STORE).timeoutNs(TimeUnit.SECONDS.toNanos(4))
            .aeronDirectoryName(cluster.aeronDirectory()).answerHandler((answer) -> answers.add(answer.copy()))))
        {
            final BatchWriter writer = new BatchWriter(client, answers, new BatchWriter.Listener()
            {
                @Override
                public void onDurable(final Row row, final long timestamp)
                {
                    durableLines.add(row.line);
                }

                @Override
                public void onUnknownOutcome()
                {
                    stopped.forEach(cluster.stores()::serve);
                    stopped.clear();
                    awaitEqual(store);
                }
            });

            // The log accepts the batches, but no replica responds.
            cluster.stores().stop(BETA);
            client.put("a", "0");
            cluster.stores().stop(ALPHA);
            for (int i = 1; i <= 1500; i++)
            {
                writer.add(new Row(i, "a".getBytes(UTF_8), Integer.toString(i).getBytes(UTF_8), 0, 0));
            }

            writer.flush();
        }
        catch (final StoreException ex)
        {
            if (stopped.isEmpty() || Result.NO_STORE != ex.result())
            {
                throw ex;
            }

            stopped.forEach(cluster.stores()::serve);
            awaitEqual(store);
            assertEquals("0", store.get("a").text(), "a batch that was reported as not sent");

            return false;
        }

        assertEquals(List.of(), stopped);
        assertEquals(List.of(500L, 1000L, 1500L), durableLines);
        assertEquals("1500", store.get("a").text());

        return true;
    }
}
