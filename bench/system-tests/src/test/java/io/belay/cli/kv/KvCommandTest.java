package io.belay.cli.kv;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.BTC;
import static io.belay.fixture.Cluster.STORE;
import static io.belay.fixture.Commands.expect;
import static io.belay.fixture.StoreCalls.awaitEqual;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.clock.Hlc;
import io.belay.fixture.Cluster;
import io.belay.fixture.Commands;
import io.belay.kv.Timestamps;
import io.belay.kv.wire.StoreStreams;
import io.belay.system.CommandRun;
import io.belay.transport.Await;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The {@code belay kv} commands. All tests share one store, and each has its own keys. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class KvCommandTest
{
    @TempDir
    private static Path directory;
    private static Cluster cluster;

    @BeforeAll
    static void start()
    {
        cluster = Cluster.withDriver(directory).withStore(STORE).startAll();
        awaitEqual(cluster.stores().connect(STORE));
    }

    @AfterAll
    static void stop()
    {
        cluster.close();
    }

    private static CommandRun kv(final String command, final Object... args)
    {
        return Commands.belay(
            Stream.concat(Stream.of("kv", command, "--config", cluster.file(ALPHA)), Stream.of(args)).toArray());
    }

    /** Runs a command that must succeed, and returns its output. */
    private static String out(final String command, final Object... args)
    {
        return expect(0, "", kv(command, args)).out();
    }

    /** Retries a command whose short timeout may expire on a busy machine. */
    private static void await(final int code, final String words, final String command, final Object... args)
    {
        Await.until(code + " and '" + words + "'", () -> Stream.of(kv(command, args))
            .anyMatch((run) -> code == run.code() && (run.out() + run.err()).contains(words)), () -> kv(command, args));
    }

    private static String put(final Object... args)
    {
        return out("put", args).strip().replace("timestamp=", "");
    }

    @Test
    void shouldRefuseAWrongCommandLine() throws IOException
    {
        final Path large = Files.write(directory.resolve("large"), new byte[Cluster.FRAME_LENGTH_MAX]);

        expect(2, "missing subcommand", Commands.belay("kv"));
        expect(2, "a key cannot be empty", kv("get", ""));
        expect(2, "the limit is 500", kv("put", "x".repeat(501), "1"));
        expect(2, "give the value either after the key or with --file", kv("put", "a"));
        expect(2, "give the value either after the key or with --file", kv("put", "a", "1", "--file", large));
        expect(2, "belay.frame.length.max", kv("put", "a", "--file", large));
        expect(2, "is too long", kv("put", "a", "--file", Files.write(large, new byte[Cluster.FRAME_LENGTH_MAX + 1])));
        expect(2, "is a directory: specify a file", kv("put", "a", "--file", directory));
        expect(6, "no such file or directory", kv("put", "a", "--file", directory.resolve("none")));
        expect(2, "LC_ALL=C.UTF-8", kv("put", "a", "Z\uFFFD\uFFFDrich"));
        expect(2, "LC_ALL=C.UTF-8", kv("txn", "del Z\uFFFD\uFFFDrich"));
        expect(2, "is not hexadecimal", kv("put", "a", "abc", "--hex"));
        expect(2, "is not a number with a unit", kv("put", "a", "1", "--ttl", "soon"));
        expect(2, "is not a number with a unit", kv("put", "a", "1", "--ttl", "90"));
        expect(2, "1 ms to 100 years", kv("put", "a", "1", "--ttl", "0s"));
        expect(2, "is not a valid time", kv("get", "a", "--at", "yesterday"));
        expect(2, "is not a valid time", kv("get", "a", "--at", "-5"));
        expect(2, "is not a valid time", kv("get", "a", "--at", "99999999999999999999"));
        expect(2, "give one of them", kv("get", "a", "--at", "-5m", "--applied"));
        expect(2, "not both", kv("scan", "a", "--start", "b"));
        expect(2, "must not be negative", kv("scan", "--limit", "-1"));
        expect(2, "specify what to delete", kv("del"));
        expect(2, "use --all", kv("del", "--prefix", ""));
        expect(2, "it must begin with the prefix", kv("del", "--prefix", "p/", "--except", "keep/"));
        expect(2, "--at", kv("compact"));
        expect(2, "is in the future", kv("compact", "--at", Instant.now().plusSeconds(3600)));
        expect(2, "invalid store name", kv("get", "a", "--store", "a b"));
        expect(2, "specify its host and port", kv("get", "a", "--from", "there"));
        expect(2, "specify --store limits or other", kv("get", "a", "-Dbelay.kv.other.markets=" + BTC));
        expect(1, "has no value", kv("get", "a"));
    }

    @Test
    void shouldReportUnreachableStore() throws IOException
    {
        final Path nowhere = directory.resolve("nowhere");
        final Path empty = Files.writeString(directory.resolve("empty.properties"), "");

        await(4, "stores here: limits", "get", "a", "--store", "other", "--timeout", "500ms");
        expect(4, "belay driver", kv("put", "a", "1", "--aeron-dir", nowhere, "--timeout", "200ms"));
        expect(4, "no store is configured", Commands.belay("kv", "status", "--config", empty, "--aeron-dir", nowhere));
        expect(2, "--from needs the name", Commands.belay("kv", "get", "a", "--config", empty, "--from", "127.0.0.1:1"));
        Files.createFile(StoreStreams.lockFile(Path.of(cluster.aeronDirectory()), "ended", ALPHA));
        expect(1, "has no value", Commands.belay("kv", "get", "a", "--config", empty, "--aeron-dir", cluster.aeronDirectory()));
    }

    @Test
    void shouldReadLatestAndAtEachTimeFormatUntilCompacted()
    {
        final String first = put("time", "1");
        final String second = put("time", "2");

        assertEquals("2\n", out("get", "time"));
        assertEquals("2\n", out("get", "time", "--at", "now"));
        assertEquals("2\n", out("get", "time", "--applied"));
        assertEquals("2\n", out("get", "time", "--at", "-0s"));
        final String instant = Timestamps.instant(Hlc.parse(second)).plusNanos(7).toString();
        assertEquals("2\n", out("get", "time", "--at", instant));
        assertEquals("2\n", out("get", "time", "--at", instant.replace('.', ',').replace("Z", "+00:00")), "as by date -Ins");
        assertEquals("1\n", out("get", "time", "--at", first));
        assertEquals("time\t1\n", out("scan", "time", "--at", Hlc.parse(first)));
        assertEquals("{\"key\":\"time\",\"value\":\"1\",\"timestamp\":\"" + first + "\",\"readAt\":\"" + first + "\"}\n",
            out("get", "time", "--at", first, "--json"));
        expect(6, "its clock is at", kv("get", "time", "--at", Instant.now().plusSeconds(3600)));

        expect(0, "compacted=" + second, kv("compact", "--at", second));
        expect(6, "is compacted", kv("get", "time", "--at", first));
        expect(6, "is compacted", kv("scan", "--at", "-5m"));
        expect(0, "\"removed\":", kv("compact", "--at", "now", "--json"));
        assertEquals("2\n", out("get", "time"));
    }

    @Test
    void shouldKeepValuesAsTheyAreGiven() throws IOException
    {
        final Path file = Files.write(directory.resolve("value"), new byte[]{ (byte)0xFF, 0, '\r', '\n' });
        for (final String value : List.of("@" + file, "@@", "-5", "-0.25", "", " a b ", "\"a\"", "1,5 \u20ac", "${HOME}"))
        {
            put("value", value);
            assertEquals(value + "\n", out("get", "value"));
        }

        expect(2, "-x", kv("put", "value", "-x"));
        put("--", "-key", "--json");
        assertEquals("--json\n", out("get", "--", "-key"));

        put("value", "--file", file, "--ttl", "1h");
        assertEquals("0xff000d0a\n", out("get", "value"));
        expect(0, "\"valueHex\":\"ff000d0a\"", kv("get", "value", "--json"));
        expect(0, "\"expiry\":", kv("get", "value", "--json"));
        assertEquals("", out("get", "value", "--out", directory.resolve("copy")));
        assertEquals(-1, Files.mismatch(file, directory.resolve("copy")));
        expect(1, "has no value", kv("get", "no value", "--out", directory.resolve("no copy")));
        assertFalse(Files.exists(directory.resolve("no copy")));

        put("00Ff", "0x1B5b324a", "--hex", "--hex-keys");
        assertEquals("1b5b324a\n", out("get", "00ff", "--hex", "--hex-keys"));
        assertFalse(out("scan", "00", "--hex-keys").contains("\u001b"));
    }

    @Test
    void shouldScanAndDelete()
    {
        out("txn", "put s/a 1", "put s/b/1 \"x\\ty\\nz\"", "put s/b/2 3", "put s/c 4");

        assertEquals("s/a\t1\ns/b/1\tx\\ty\\nz\ns/b/2\t3\ns/c\t4\n", out("scan", "s/"));
        assertEquals("s/c\ns/b/2\n", out("scan", "s/", "--reverse", "--limit", "2", "--keys-only"));
        assertEquals("s/b/2\t3\n", out("scan", "--start", "s/b/2", "--end", "s/c"));
        expect(0, "{\"key\":\"s/b/1\",\"value\":\"x\\ty\\nz\",", kv("scan", "s/b/1", "--json"));

        assertEquals("deleted=1\n", out("del", "s/a"));
        assertEquals("{\"deleted\":0,\"w\":2}\n", out("del", "s/a", "--json"));
        assertEquals("deleted=1\n", out("del", "--prefix", "s/", "--except", "s/b"));
        out("del", "--all", "--except", "s/b/2");
        assertEquals("s/b/2\t3\n", out("scan"));
    }

    @Test
    void shouldRunTransactionAtomically()
    {
        expect(2, "either as arguments or with --file", kv("txn"));
        expect(2, "statement 2: invalid statement", kv("txn", "put t/a 1", "put t/b two words"));
        expect(2, "a quoted word is not closed", kv("txn", "put t/a \"open"));
        expect(2, "'1,5' is not a decimal number", kv("txn", "add t/a 1,5"));
        expect(1, "statement 2 does not hold: key 't/b' has no value", kv("txn", "put t/a 1", "if t/b = 1"));
        expect(1, "statement 2 cannot add", kv("txn", "put t/a one", "add t/a 1"));
        assertEquals("", out("scan", "t/"));

        expect(0, "t/a\t5\nt/a\t4.75\ntimestamp=", kv("txn", "if t/a absent", "add t/a 5", "add t/a -0.25", "get t/none"));
        expect(1, "has a value", kv("txn", "if t/a absent", "del t/a"));
        expect(0, "{\"key\":\"t/b\",\"value\":\"\"}", kv("txn", "if t/a = 4.75", "del t/a", "put t/b \"\"", "get t/b", "--json"));
        assertEquals("t/b\t\n", out("scan", "t/"));

        out("put", "rate", "1", "--ttl", "1h");
        out("txn", "add rate 1", "add rate 1");
        expect(0, "\"expiry\":", kv("get", "rate", "--json"));
        out("txn", "add rate 1", "put rate 0", "add rate 1");
        assertFalse(out("get", "rate", "--json").contains("expiry"));
    }

    @Test
    void shouldReadStatementFilesAsEditorsSaveThem() throws IOException
    {
        final String text = "# limits\nput file/a \"Z\u00fcrich desk\"\n\n\tadd\tfile/b  1 \n";
        final Path file = directory.resolve("statements");
        final List<byte[]> forms = List.of(
            text.getBytes(UTF_8), text.strip().replace('\n', '\r').getBytes(UTF_8),
            ("\uFEFF" + text.replace("\n", "\r\n")).getBytes(UTF_8), ("\uFEFF" + text).getBytes(StandardCharsets.UTF_16LE));

        expect(2, "line 2: the file is neither UTF-8", kv("txn", "--file", Files.write(file, text.getBytes(ISO_8859_1))));
        for (final byte[] form : forms)
        {
            out("txn", "--file", Files.write(file, form));
            assertEquals("file/a\tZ\u00fcrich desk\nfile/b\t1\n", out("scan", "file/"));
            out("del", "--prefix", "file/");
        }
    }

    @Test
    void shouldShowEachReplicaIncludingUnresponsiveOne()
    {
        Await.until("both replicas are healthy",
            () -> kv("status").out().matches("(?s).*alpha +owner.*beta +follows.*market limits.*"));
        await(0, "{\"copy\":\"beta\",\"state\":\"follows\",\"market\":\"limits\"", "status", "--json");

        cluster.stores().stop(BETA);
        expect(1, "silent", kv("status"));
        await(4, "at node 'beta'", "get", "a", "--copy", BETA, "--timeout", "500ms");
        cluster.stores().serve(BETA);
        awaitEqual(cluster.stores().connect(STORE));
    }
}
