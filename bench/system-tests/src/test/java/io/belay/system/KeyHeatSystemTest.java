package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.STORE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.cli.kv.HeatJson;
import io.belay.cli.kv.HeatText;
import io.belay.cli.web.DashboardCommand;
import io.belay.fixture.Cluster;
import io.belay.fixture.Commands;
import io.belay.fixture.StoreCalls;
import io.belay.kv.Batch;
import io.belay.kv.BelayStore;
import io.belay.kv.KeyHeat;
import io.belay.kv.Result;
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
import picocli.CommandLine;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** One store from its first load, through an automatic split, to the loss of a shard, in the API, the command and a browser. */
@Timeout(value = 180, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("slow")
class KeyHeatSystemTest
{
    private static final String MARKUP = "<script>alert(1)</script><img src=x>";
    private static final byte[] BINARY = {'z', 0, (byte)0xFF, 0x1B, '\n'};
    private static final int MINUTES = 10;

    @TempDir
    private static Path directory;
    private static Cluster cluster;
    private static BelayStore store;

    @BeforeAll
    static void start()
    {
        cluster = Cluster.withDriver(directory).withStore(STORE, "second")
            .with("belay.kv.limits.split.full.percent", "10").with("belay.kv.limits.split.cooldown", "1s");
        store = cluster.startAll().stores().connect(STORE);
        StoreCalls.awaitEqual(store);
    }

    @AfterAll
    static void stop()
    {
        cluster.close();
    }

    private static CommandRun heat(final Object... args)
    {
        return Commands.belay(Stream.concat(Stream.of("kv", "heat", "--config", cluster.file(ALPHA)), Stream.of(args)).toArray());
    }

    private static KeyHeat awaitHeat()
    {
        final List<KeyHeat> results = new ArrayList<>();
        Await.until("all replicas report their load", () ->
        {
            results.add(0, store.shards().heat(MINUTES));
            return results.get(0).problems().isEmpty();
        }, () -> results.get(0).problems());

        return results.get(0);
    }

    private static void assertContains(final String text, final String... parts)
    {
        Stream.of(parts).forEach((part) -> assertTrue(text.contains(part), () -> part + " in\n" + text));
    }

    @Test
    @Order(1)
    void shouldCountWritesOnceAndTheReadsOfTheStandby()
    {
        final BelayStore standby = cluster.stores().connect(cluster.stores().context(STORE).copy(BETA));
        IntStream.range(0, 20).forEach((i) -> store.put(BINARY, new byte[1]));
        IntStream.range(0, 10).forEach((i) -> standby.get(MARKUP));
        assertEquals(Result.CONFLICT, store.commit(new Batch().expect(BINARY, 0).put("a", "1")).result());

        final KeyHeat heat = awaitHeat();

        assertEquals(20, heat.total(KeyHeat.Measure.WRITES));
        assertTrue(heat.total(KeyHeat.Measure.READS) >= 10); // A client repeats a request that takes long.
        assertEquals(1, heat.total(KeyHeat.Measure.CONFLICTS));
        assertArrayEquals(StoreCalls.bytes(MARKUP), heat.hotKeys(KeyHeat.Measure.READS).get(0).key());
    }

    @Test
    @Order(2)
    void shouldSplitAFullShardOnceAndStillShowItsEarlierLoad()
    {
        IntStream.range(10, 34).forEach((i) -> store.put(StoreCalls.bytes("blob/" + i), new byte[80_000]));
        cluster.awaitLog("was split automatically, and the new shard is 'second'");
        cluster.awaitLog("is not split automatically, because the store has no spare market");
        assertEquals(Result.CONFLICT, store.commit(new Batch().expect(BINARY, 0).put(BINARY, BINARY)).result());

        final KeyHeat heat = awaitHeat();

        assertEquals(List.of(STORE, "second"), Stream.of("blob/17", "blob/25").map(StoreCalls::bytes)
            .map(store.shards().map()::shardOf).toList());
        assertEquals(44, heat.total(KeyHeat.Measure.WRITES));
        assertEquals(2, heat.total(KeyHeat.Measure.CONFLICTS));
        final KeyHeat.Row last = heat.rows(KeyHeat.Measure.WRITES).stream().reduce((one, next) -> next).orElseThrow();
        assertEquals(List.of("second", 20L), List.of(last.shard(), last.total()));
        assertContains(String.join("\n", HeatText.lines(heat)), "@", "\nsecond ", "writes 44", "conflicts 2", MARKUP);
    }

    @Test
    @Order(3)
    void shouldPrintTextAndJsonWithEscapedKeys()
    {
        final String text = heat("--by", "writes").out();
        assertContains(text, "Estimated writes", "second  z\\x00\\xff\\x1b\\n", "??");
        assertTrue(text.chars().allMatch((character) -> '\n' == character || (character >= ' ' && character <= '~')), text);
        assertContains(heat("--by", "conflicts", "--minutes", 60, "--json").out(), "\"counts\":[null,",
            "\"hotKeys\":[{\"keyHex\":\"7a00ff1b0a\",\"shard\":\"second\",\"count\":2}]");
        Commands.expect(2, "from 1 to 60", heat("--minutes", 0));
        Commands.expect(2, "from 1 to 60", heat("--minutes", 61));
        Commands.expect(2, "--by must be", heat("--by", "size"));
    }

    @Test
    @Order(4)
    void shouldShowKeysAsTextInABrowser() throws IOException, InterruptedException
    {
        Programs.assumeInstalled("chromium");
        final Path dom = directory.resolve("dom.html");
        final StringWriter out = new StringWriter();
        final Thread dashboard = new Thread(new FutureTask<>(() -> new CommandLine(new DashboardCommand())
            .setOut(new PrintWriter(out)).execute("--listen", "127.0.0.1:0", "--config", cluster.file(ALPHA).toString())));
        dashboard.start();
        try
        {
            Await.until("the dashboard listens", () -> out.toString().endsWith("\n"));
            openInBrowser(URI.create(out.toString().replaceFirst("(?s).*url=(\\S+).*", "$1")), dom);
        }
        finally
        {
            dashboard.interrupt();
            dashboard.join();
        }

        final String section = Files.readString(dom).replaceFirst("(?s).*?(<section id=\"heat\".*?</section>).*", "$1");
        assertContains(section, "<section id=\"heat\">", ">second<", "heat6", "heat-unknown", "2 conflicts",
            MARKUP.replace("<", "&lt;").replace(">", "&gt;"), ">z\\x00\\xff\\x1b\\n<");
        assertFalse(section.contains("<script") || section.contains("<img"), section);
    }

    private static void openInBrowser(final URI page, final Path dom) throws IOException, InterruptedException
    {
        final Process browser = new ProcessBuilder(Chromium.command(page, directory)).redirectOutput(dom.toFile())
            .redirectError(ProcessBuilder.Redirect.DISCARD).start();
        try
        {
            assertTrue(browser.waitFor(100, TimeUnit.SECONDS));
        }
        finally
        {
            browser.destroyForcibly();
        }
    }

    @Test
    @Order(5)
    void shouldLeaveOutHiddenKeys()
    {
        final String json = HeatJson.forDisplay(STORE, awaitHeat(), KeyHeat.Measure.OPERATIONS, false);

        assertContains(json, "\"hotKeys\":[{\"shard\":");
        assertFalse(json.contains("script") || json.contains("blob"), json);
    }

    @Test
    @Order(6)
    void shouldShowAnUnreachableShardAsUnknown()
    {
        cluster.stores().stop(BETA);
        cluster.stores().stop(ALPHA);
        cluster.with("belay.kv.limits.markets", STORE); // The process now has no replica of the second shard.
        cluster.stores().serve(ALPHA);

        final CommandRun run = heat("--minutes", 1);

        Commands.expect(1, "the load of shard 'second' is unknown", run);
        assertContains(run.out(), "second  |??????|", "node 'beta'", "At least: ");
    }
}
