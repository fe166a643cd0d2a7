package io.belay.cli.kv;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.STORE;
import static io.belay.fixture.Commands.expect;
import static io.belay.fixture.StoreCalls.awaitEqual;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.cli.Belay;
import io.belay.clock.Hlc;
import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.kv.Answer;
import io.belay.kv.Batch;
import io.belay.kv.BelayStore;
import io.belay.kv.Pin;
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

/**
 * Watches, counters, expiries, conditions and the upgrade in {@code belay kv}. All tests share one site, and each has its own
 * keys. The last test stops the nodes.
 */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("slow")
class KvFeaturesCommandTest
{
    /** A store that begins in format 3. */
    private static final String OLD = "old";
    private static final String FAR = "2999-01-01T00:00:00";
    private static final List<Process> PROCESSES = new ArrayList<>();

    @TempDir
    private static Path directory;
    private static Cluster cluster;
    private static RunningNode alpha;
    private static RunningNode beta;
    private static BelayStore store;
    private static String config;

    @BeforeAll
    static void start()
    {
        cluster = Cluster.withDriver(directory).withStores(STORE, OLD)
            .with("belay.kv." + OLD + ".format", "3").with("belay.replica.timeout", "5s")
            .with("belay.market.standby.lost", "DEGRADE").with("belay.market.degrade.after", "10ms");
        alpha = cluster.start(ALPHA);
        beta = cluster.start(BETA);
        alpha.awaitOwner(STORE, 2);
        cluster.stores().serve(ALPHA);
        cluster.stores().serve(BETA);
        config = cluster.file(ALPHA).toString();
        store = cluster.stores().connect(STORE);
        store.put("first", "1");
        awaitEqual(store);
    }

    @AfterAll
    static void stop()
    {
        PROCESSES.forEach(Process::destroyForcibly);
        cluster.close();
    }

    private static String[] arguments(final String storeName, final String command, final Object... args)
    {
        return Stream.concat(Stream.of("kv", command, "--config", config, "--store", storeName), Stream.of(args))
            .map(String::valueOf).toArray(String[]::new);
    }

    private static CommandRun kv(final String command, final Object... args)
    {
        return CommandRun.of(arguments(STORE, command, args));
    }

    private static CommandRun old(final String command, final Object... args)
    {
        return CommandRun.of(arguments(OLD, command, args));
    }

    private static String out(final String command, final Object... args)
    {
        return expect(0, "", kv(command, args)).out();
    }

    /** Runs a write, and returns its commit timestamp. */
    private static String write(final String command, final Object... args)
    {
        return out(command, args).replaceFirst("(?s).*timestamp=", "").strip();
    }

    private static String now()
    {
        return Hlc.toString(store.current().timestamp());
    }

    private static byte[] bytes(final String text)
    {
        return text.getBytes(UTF_8);
    }

    private static long expiryOf(final String key)
    {
        return store.get(key).expiry();
    }

    @Test
    void shouldStoreOrRejectValuesThatLookLikeOptions()
    {
        for (final String value : List.of("-hedged", "-V", "--help", "--json=x", "--json=true", "-Dx=1", "-1x", "--"))
        {
            store.put("mode", "plain");
            expect(2, "", kv("put", "mode", value));
            assertEquals("plain", store.get("mode").text());
            out("put", "--", "mode", value);
            assertEquals(value, store.get("mode").text());
        }

        for (final String value : List.of("-", "-1", "-1e3", "@" + config, "get"))
        {
            out("put", "mode", value);
            assertEquals(value, store.get("mode").text());
        }
    }

    @Test
    void shouldPrintKeysAndValuesSoThatTheyCanBePassedBack()
    {
        final List<byte[]> samples = List.of(bytes("0xff"), new byte[]{-1}, bytes("\\xff"), bytes("a\tb"), bytes("a\\tb"),
            bytes("\u001b"), bytes("\\u001b"), bytes("\ufffd"), bytes(""));
        final String before = now();
        final Batch batch = new Batch();
        samples.forEach((sample) -> batch.put(EscapedText.unescape("text/" + EscapedText.escape(sample)), sample));
        store.commit(batch);

        final List<String> lines = out("scan", "text/").lines().toList();
        assertEquals(samples.size(), lines.stream().map((line) -> line.split("\t", -1)[1]).distinct().count(), lines::toString);
        assertEquals(lines, out("watch", "--prefix", "text/", "--after", before, "--limit", 1).lines()
            .map((line) -> line.split("\t", 3)[2]).toList());
        for (final String line : lines)
        {
            final String[] columns = line.split("\t", -1);
            out("put", "--escaped", "--", "copy/" + columns[0], columns[1]);
        }

        for (final byte[] sample : samples)
        {
            assertArrayEquals(sample, store.get(EscapedText.unescape("copy/text/" + EscapedText.escape(sample))).value());
        }

        assertEquals("a\\tb\n", out("get", "text/a\\tb"));
        assertEquals("a\\\\tb\n", out("get", "text/a\\\\tb", "--escaped"));
        expect(0, "\tPUT\ttext/\\xff\t\\xff\n", kv("history", "text/\\xff", "--escaped"));
        expect(0, "text/\\xff\t\\xff\ntext/0xff\t0xff\n", kv("txn", "get \"text/\\xff\"", "get text/0xff"));
    }

    @Test
    void shouldAddWithinBounds()
    {
        assertEquals("100\n", out("add", "n", 100));
        assertEquals("70\n", out("add", "n", -30, "--min", 0, "--max", 70));
        assertEquals("", expect(1, "value 70, and the sum would be out of bounds", kv("add", "n", -71, "--min", 0)).out());
        expect(1, "would not fit", kv("add", "n", Long.MAX_VALUE));
        expect(2, "put -- before", kv("add", "n", "-1,50"));
        expect(0, "{\"sum\":\"-9223372036854775738\",\"timestamp\":", kv("add", "n", Long.MIN_VALUE, "--json"));
        expect(2, "is not a whole number", kv("add", "n", "0.5"));
        expect(2, "is above the upper bound", kv("add", "n", 1, "--min", 1, "--max", -1));
        store.put("n", "1.5");
        expect(1, "is not a 64-bit integer", kv("add", "n", 1));
    }

    @Test
    void shouldSetKeepAndRemoveAnExpiry()
    {
        final long timestamp = Hlc.parse(write("put", "ttl", 1, "--ttl", "1d"));
        final long expiry = expiryOf("ttl");
        assertEquals(TimeUnit.DAYS.toMinutes(1), Math.round((Hlc.millis(expiry) - Hlc.millis(timestamp)) / 60_000.0));

        out("put", "ttl", 2, "--keep-ttl");
        out("add", "ttl", 1);
        out("txn", "add ttl 0.5", "add ttl 1", "put ttl 7 --keep-ttl", "add ttl 0.25");
        assertEquals("7.25", store.get("ttl").text());
        assertEquals(expiry, expiryOf("ttl"));

        out("expire", "ttl", "--at", FAR + "Z");
        assertEquals(FAR + ".000Z+0", Hlc.toString(expiryOf("ttl")));
        out("txn", "put ttl 1 --expire-at " + Hlc.toString(expiry), "add ttl 1");
        assertEquals(expiry, expiryOf("ttl"));
        out("txn", "expire ttl --ttl 1h", "add ttl 1");
        assertTrue(0 < expiryOf("ttl") && expiryOf("ttl") < expiry);
        out("expire", "ttl", "--never");
        assertEquals(0, expiryOf("ttl"));
        expect(1, "has no value", kv("expire", "no ttl", "--ttl", "1h"));
    }

    @Test
    void shouldRejectAnExpiryThatWouldDeleteTheKeyOrOverflow()
    {
        store.put("kept", "1");
        for (final String ttl : List.of("0", "-1s", "999us", "40000d", "9999999999999999s"))
        {
            expect(2, "", kv("expire", "kept", "--ttl=" + ttl));
        }

        for (final String time : List.of("-5m", "2020-01-01T00:00:00Z", "4102444800"))
        {
            expect(2, "in the past", kv("put", "kept", 2, "--expire-at", time));
        }

        expect(2, "before the year 3084", kv("expire", "kept", "--at", "4000-01-01T00:00:00Z"));
        expect(2, "give only one of", kv("put", "kept", 2, "--ttl", "1h", "--keep-ttl"));
        expect(2, "give one of", kv("expire", "kept"));
        assertEquals("1", store.get("kept").text());
        assertEquals(0, expiryOf("kept"));
    }

    @Test
    void shouldCompareValuesNumbersAndVersions()
    {
        final String version = write("txn", "if c/n version = 0", "put c/n 9", "put c/empty \"\"");

        out("txn", "if c/n < 10", "if c/n <= 9.0", "if c/n > -10", "if c/n >= 9", "if c/n != 9.0", "if c/none != 1",
            "if c/empty exists", "if c/empty = \"\"", "if c/n version = " + version, "if c/n version > 0");
        expect(1, "has the value 9", kv("txn", "if c/n < 9"));
        expect(1, "has that value", kv("txn", "if c/n != 9"));
        expect(1, "has no value", kv("txn", "if c/none = \"\""));
        expect(1, "has no value", kv("txn", "if c/none < 1"));
        expect(1, "has no value", kv("txn", "if c/none exists"));
        expect(1, "is not a number", kv("txn", "if c/empty >= 0"));
        expect(2, "before writing the key", kv("txn", "put c/n 1", "if c/n version = 0"));
        expect(1, "is 9, and the sum would be out of bounds", kv("txn", "put c/other 1", "add c/n -9.5 --min 0"));
        assertNull(store.get("c/other"));

        final String next = write("txn", "add c/n 0.5 --min 9.5 --max 9.5");
        expect(1, "has the version " + next, kv("txn", "if c/n version = " + version));
    }

    @Test
    void shouldCountKeysAndListTheWritesOfOne()
    {
        final String first = write("txn", "put h/a 1", "put h/b 1");
        final String second = write("txn", "del h/a");
        final String third = write("put", "h/a", "", "--expire-at", FAR + "Z");

        assertEquals("2\n", out("count", "h/"));
        assertEquals("0\n", out("count", "--start", "h/c", "--end", "h/d"));
        assertEquals("{\"count\":1,\"readAt\":\"" + second + "\"}\n", out("count", "h/", "--at", second, "--json"));
        assertEquals(third + "\tPUT\th/a\t\texpiry=" + FAR + ".000Z+0\n" + second + "\tDELETE\th/a\n" + first + "\tPUT\th/a\t1\n",
            out("history", "h/a"));
        assertEquals("{\"kind\":\"DELETE\",\"key\":\"h/a\",\"timestamp\":\"" + second + "\"}\n",
            out("history", "h/a", "--at", second, "--limit", 1, "--json"));
        expect(1, "has no history", kv("history", "h/none"));
    }

    @Test
    void shouldWatchAKeyAPrefixOrARange()
    {
        final String before = now();
        final String first = write("txn", "put w/a 1", "put w/ab 2");
        final String second = write("txn", "del w/a");
        out("put", "w/b", 3, "--ttl", "1ms");

        assertEquals(first + "\tPUT\tw/a\t1\n" + second + "\tDELETE\tw/a\n",
            out("watch", "w/a", "--after", before, "--limit", 2));
        assertEquals(first + "\tPUT\tw/a\n" + first + "\tPUT\tw/ab\n",
            out("watch", "--prefix", "", "--after", before, "--limit", 1, "--keys-only"));
        assertEquals("{\"kind\":\"PUT\",\"key\":\"w/ab\",\"value\":\"2\",\"timestamp\":\"" + first + "\"}\n",
            out("watch", "--start", "w/aa", "--after", before, "--limit", 1, "--json"));
        expect(0, "\tEXPIRE\tw/b\n", kv("watch", "--start", "w/", "--end", "w/c", "--after", second, "--limit", 2));

        expect(2, "specify what to watch", kv("watch"));
        expect(2, "specify what to watch", kv("watch", "--prefix", "w/", "--start", "w/"));
        expect(2, "contains no key", kv("watch", "--start", "b", "--end", "a"));
        expect(6, "in the future", kv("watch", "w/a", "--after", FAR + "Z"));
    }

    private static Process startWatch(final String key, final Path err) throws IOException
    {
        final Process process = Child.java(Belay.class.getName(), arguments(STORE, "watch", key, "--after", now(),
            "--timeout", "60s")).redirectError(err.toFile()).start();
        PROCESSES.add(process);

        return process;
    }

    @Test
    void shouldFlushChangesAndEndOnASignalOrAClosedPipe() throws IOException, InterruptedException
    {
        final Process signalled = startWatch("pipe", directory.resolve("signalled"));
        final Process abandoned = startWatch("pipe", directory.resolve("abandoned"));
        final String line = write("put", "pipe", 1) + "\tPUT\tpipe\t1";

        try (BufferedReader lines = abandoned.inputReader(UTF_8))
        {
            assertEquals(line, lines.readLine());
        }

        assertEquals(line, signalled.inputReader(UTF_8).readLine());
        assertTrue(signalled.toHandle().destroy());
        assertEquals(143, signalled.waitFor());
        assertEquals(141, abandoned.waitFor());
        assertEquals("", Files.readString(directory.resolve("abandoned")));

        final String position = Files.readString(directory.resolve("signalled")).replaceFirst(".* --after ", "").strip();
        final String next = write("put", "pipe", 2);
        assertEquals(next + "\tPUT\tpipe\t2\n", out("watch", "pipe", "--after", position, "--limit", 1));
    }

    @Test
    void shouldReportPinBlockingCompactionAndCompactedWatch()
    {
        final String first = write("put", "late", 1);
        try (Pin pin = store.current().pin(Duration.ofMinutes(5)))
        {
            store.put("late", "2");
            final CommandRun held = expect(0, "\"pinned\":true", kv("compact", "--at", "now", "--json"));
            assertTrue(held.err().contains("a client still reads at " + Hlc.toString(pin.timestamp())), held::toString);
        }

        final String limit = write("put", "late", 3);
        assertEquals("", expect(0, "compacted=" + limit, kv("compact", "--at", limit)).err());
        assertFalse(expect(1, "the watch is too late", kv("watch", "late", "--after", first)).err().contains("to resume"));

        final String next = write("put", "late", 4);
        assertEquals(next + "\tPUT\tlate\t4\n", out("watch", "late", "--after", limit, "--limit", 1));
        expect(0, "\"pinned\":false", kv("compact", "--at", "now", "--json"));
    }

    /** Closes a client while its command is in flight, and saves the command as a failed write does. */
    private static Path unknownOutcome(final Batch batch) throws IOException
    {
        final List<Answer> answers = new ArrayList<>();
        Await.until("an outcome is unknown", () ->
        {
            try (BelayStore client = BelayStore.connect(new BelayStore.Context(STORE)
                .aeronDirectoryName(cluster.aeronDirectory()).answerHandler((answer) -> answers.add(0, answer.copy()))))
            {
                client.submit(batch);
            }

            return null != answers.get(0).command();
        }, () -> answers);

        return Files.write(
            Files.writeString(directory.resolve("command"), STORE + '\n'), answers.get(0).command(), StandardOpenOption.APPEND);
    }

    @Test
    void shouldResendAnAdd() throws IOException
    {
        store.put("resent", "5");
        store.put("resent text", "five");

        expect(1, "never will be, because key 'resent' has the value 5, and the sum would be out of bounds",
            kv("resend", unknownOutcome(new Batch().add(bytes("resent"), -6, 0, 10))));
        expect(1, "is not a 64-bit integer", kv("resend", unknownOutcome(new Batch().add(bytes("resent text"), 1))));

        final Path file = unknownOutcome(new Batch().put("resent", "5").add(bytes("resent"), 1));
        assertEquals(expect(0, "sum=6 timestamp=", kv("resend", file)).out(), out("resend", file));
    }

    @Test
    void shouldServeFormat3UntilItIsUpgraded()
    {
        final BelayStore client = cluster.stores().connect(OLD);
        expect(0, "n\t100000000000000000000.5\n", old("txn", "put n 99999999999999999999 --ttl 1h", "add n 1.5 --min 0"));
        expect(0, "", old("txn", "if n > 0", "add n 1"));
        assertTrue(client.get("n").expiry() > 0);
        expect(0, "\tPUT\tn\t100000000000000000001.5\t", old("history", "n"));
        expect(0, "", old("expire", "n", "--never"));
        expect(6, "run 'belay kv upgrade'", old("add", "m", 1));
        expect(6, "run 'belay kv upgrade'", old("put", "n", 1, "--keep-ttl"));
        expect(6, "run 'belay kv upgrade'", old("watch", "n"));

        cluster.stores().stop(BETA);
        expect(4, "no replica responds at node 'beta'", old("upgrade"));
        expect(2, "are nodes", old("upgrade", "--no-replica", "bet"));
        expect(0, "belay.kv.old.format=4", expect(0, "was upgraded to format 4", old("upgrade", "--no-replica", BETA)));
        cluster.stores().serve(BETA);
        awaitEqual(client);
        expect(0, "{\"store\":\"old\",\"format\":4,\"upgraded\":false,", old("upgrade", "--json"));
        expect(0, "1\n", old("add", "m", 1));
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void shouldReportTheLossOfTheStandbyTheOwnerAndTheReplicas()
    {
        final List<List<String>> writes = List.of(
            List.of("put", "w", "1"), List.of("add", "w", "1"), List.of("expire", "w", "--never"), List.of("txn", "put w 1"),
            List.of("del", "w"), List.of("del", "--prefix", "w"));
        for (final List<String> write : writes)
        {
            final Object[] args = Stream.concat(write.stream().skip(1), Stream.of("--json")).toArray();
            assertEquals("", expect(0, ",\"w\":2}", kv(write.get(0), args)).err());
        }

        beta.leave();
        alpha.awaitOwner(STORE, 1);
        expect(0, ",\"w\":1}", kv("put", "trading", "open", "--json"));
        assertTrue(expect(0, "(W=1)", kv("put", "trading", "open")).out().matches("timestamp=\\S+\n"));
        assertEquals("", expect(0, "trading\topen\n", kv("txn", "get trading")).err());

        final String before = now();
        final String last = write("put", "last", 1);
        alpha.crash();
        // The replica still serves the read, so only the validation of the false condition needs the owner.
        expect(4, "no node has accepted appends", kv("txn", "if trading = halted", "put orders 0", "--timeout=3s"));

        final CommandRun watch =
            stoppingReplicasAtFirstOutput(arguments(STORE, "watch", "last", "--after", before, "--timeout=3s"));
        assertEquals(last + "\tPUT\tlast\t1\n", expect(4, "to resume the watch", watch).out());
        assertTrue(Hlc.parse(watch.err().replaceFirst("(?s).* --after (\\S+).*", "$1")) >= Hlc.parse(last), watch::toString);
    }

    private static CommandRun stoppingReplicasAtFirstOutput(final String... args)
    {
        final StringWriter err = new StringWriter();
        final StringWriter out = new StringWriter()
        {
            @Override
            public void write(final String text, final int offset, final int length)
            {
                if (getBuffer().isEmpty())
                {
                    cluster.stores().stop(BETA);
                    cluster.stores().stop(ALPHA);
                }

                super.write(text, offset, length);
            }
        };
        final int code = Belay.commandLineFor(args).setOut(new PrintWriter(out)).setErr(new PrintWriter(err)).execute(args);

        return new CommandRun(code, out.toString(), err.toString());
    }
}
