package io.belay.cli.kv;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.GAMMA;
import static io.belay.fixture.Cluster.STORE;
import static io.belay.fixture.Commands.expect;
import static io.belay.fixture.StoreCalls.awaitEqual;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.belay.fixture.Cluster;
import io.belay.fixture.Commands;
import io.belay.kv.Batch;
import io.belay.kv.BelayStore;
import io.belay.kv.ShardPlan;
import io.belay.kv.UnusualClients;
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

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The commands for shards. The tests share one store, and run in order, because a store is sharded for the first time only once.
 * The node that owns the market {@code absent} never runs.
 */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("slow")
class KvShardCommandsTest
{
    private static final String OLD = "old";
    private static final String BROKEN = "broken";
    private static final String ODD_KEY = "t\u001b[2J<b>\n";
    private static final String ODD_KEY_ESCAPED = "t\\u001b[2J<b>\\n";

    @TempDir
    private static Path directory;
    private static Cluster cluster;
    private static BelayStore store;

    @BeforeAll
    static void start() throws IOException
    {
        cluster = Cluster.withDriver(directory).withStore(STORE, "second", "third", "absent")
            .withStores(OLD, BROKEN).withGamma()
            .with("belay.kv.old.format", "3").with("belay.market.absent.owner", GAMMA);
        Files.createFile(Files.createDirectories(cluster.directoryOf(ALPHA).resolve("kv")).resolve(BROKEN));
        store = cluster.startAll().stores().connect(STORE);
        awaitEqual(store);
    }

    @AfterAll
    static void stop()
    {
        cluster.close();
    }

    /** The words of the command are separated by spaces. The further arguments are passed as they are. */
    private static CommandRun kv(final String command, final Object... args)
    {
        final Stream<Object> options = Stream.of("--config", cluster.file(ALPHA), "--store", STORE);

        return Commands.belay(Stream.<Stream<?>>of(Stream.of(("kv " + command).split(" ", -1)),
            options.limit(command.contains("--store") ? 2 : 4), Stream.of(args)).flatMap((each) -> each).toArray());
    }

    private static String out(final String command, final Object... args)
    {
        return expect(0, "", kv(command, args)).out();
    }

    /** Repeats a command until its output has all patterns. On a busy machine, a replica may miss a survey. */
    private static void await(final int code, final String command, final String... patterns)
    {
        await(() -> kv(command), code, patterns);
    }

    /** The store cancels a move to an absent node after some seconds, so each attempt begins it again if necessary. */
    private static void awaitDuringMove(final ShardPlan plan, final int code, final String command, final String... patterns)
    {
        await(() ->
        {
            if (!store.shards().map().isChanging())
            {
                UnusualClients.requestUnchecked(store, plan);
            }

            return kv(command);
        }, code, patterns);
    }

    private static void await(final Supplier<CommandRun> command, final int code, final String... patterns)
    {
        final List<CommandRun> runs = new ArrayList<>();
        Await.until(code + " and " + List.of(patterns), () ->
        {
            runs.add(0, command.get());
            final String text = runs.get(0).out() + runs.get(0).err();

            return code == runs.get(0).code() &&
                Stream.of(patterns).allMatch((pattern) -> Pattern.compile(pattern, Pattern.MULTILINE).matcher(text).find());
        }, () -> runs.get(0));
    }

    @Test
    @Order(1)
    void shouldRefuseWithoutChangingAnything()
    {
        expect(2, "specify where to split", kv("split"));
        expect(2, "specify what to merge", kv("merge m --to second"));
        expect(2, "specify what to merge", kv("merge --shard second"));
        expect(2, "missing subcommand", Commands.belay("kv", "partition"));
        expect(2, "must be one character", kv("partition add-rule o/ --separator ::"));
        expect(2, "must be UTF-8 text", kv("partition add-rule ff --hex-keys"));
        expect(2, "Put -- before", kv("partition add o/ -hot"));
        expect(2, "has no key, so it has no middle", kv("split --shard limits"));
        expect(2, "is not a boundary", kv("merge m"));
        expect(6, "run 'belay kv upgrade'", kv("split m --store old"));
        await(0, "shards --store old", "^old +\\(first\\) +\\(last\\)$", "^spare markets: none");
        await(0, "locks --store old", "^no locks$");

        assertEquals("would move the keys from '--yes' to (last), from shard limits to shard second\n",
            expect(0, "version 0.2 cannot use store 'limits' once it is sharded", kv("split --dry-run", "--", "--yes")).out());
        assertEquals(0, store.shards().map().version());
    }

    @Test
    @Order(2)
    void shouldNeedConfirmationForTheFirstSplitWhileAnOldClientIsConnected()
    {
        store.commit(new Batch().put("a", "1").put("b", "2").put("m", "3").put("x", "4"));

        UnusualClients.withOldClient(new BelayStore.Context(STORE).aeronDirectoryName(cluster.aeronDirectory()), () ->
        {
            await(0, "split m --dry-run --json", "\"firstChange\":true,\"oldClients\":1", "1 is connected now");
            expect(6, "specify --yes", kv("split m"));
            assertEquals("moved the keys from 'm' to (last), from shard limits to shard second\n",
                out("split --shard limits --yes"));
        });

        assertEquals(List.of(STORE, "second"), store.shards().map().shards());
    }

    @Test
    @Order(3)
    void shouldShowShardsAndEscapeKeys()
    {
        expect(2, "already begins a range", kv("split m"));
        expect(2, "lies outside shard 'limits'", kv("split x --shard limits"));
        assertFalse(expect(2, "is not a boundary", kv("merge", ODD_KEY)).err().contains("\u001b"));
        assertEquals(new CommandRun(0,
            "moved the keys from '" + ODD_KEY_ESCAPED + "' to (last), from shard second to shard third\n", ""),
            kv("split", ODD_KEY));

        await(0, "shards", "^limits +\\(first\\) +'m'$", "^second +'m' +'" + Pattern.quote(ODD_KEY_ESCAPED) + "'$",
            "^limits +healthy +alpha +4 +0% +includes moved ranges$", "^third +healthy +alpha +1 +0%$", "^spare markets: " +
                "absent$");
        await(0, "shards --json --hex-keys", "\\{\"startHex\":\"\",\"endHex\":\"6d\",\"shard\":\"limits\"}");
        await(0, "shards x", "^shard=third state=healthy owner=alpha$");
        assertEquals("a\t1\nb\t2\nm\t3\nx\t4\n", out("scan"));
    }

    @Test
    @Order(4)
    void shouldSumConflictsOverShards()
    {
        Stream.of("a", "m", "x").map((key) -> key.getBytes(UTF_8))
            .forEach((key) -> assertFalse(store.commit(new Batch().expect(key, 0).delete(key)).isDone()));
        out("txn", "add a 1", "add x -1");

        await(0, "status", "^shard third: healthy\ncopy .*\nalpha +owner .*\nbeta +follows",
            "^\\(total\\) +\\d+ +3 +1 +\\d+ +0 +0s$", "^other +3$");
        await(0, "status --json", "^\\{\"shard\":\"third\",\"copy\":\"beta\"", "^\\{\"store\":\"limits\".*\"conflicts\":3,");
        await(0, "status --shard second", "^market second, applied up to");
        await(2, "status --shard BTC-USD", "is not a shard of store");
    }

    @Test
    @Order(5)
    void shouldNotBlameAPinForAnIdleShard()
    {
        store.put("a", "5");

        expect(0, "\"pinned\":false", kv("compact --at now --json"));
    }

    @Test
    @Order(6)
    void shouldManagePartitionsAndRejectOtherKeys()
    {
        expect(6, "would reject key 'b'", kv("partition add-rule b"));
        assertEquals("added the partition rule 'c/'\n", out("partition add-rule c/"));
        assertEquals("added the partition 'ETH' of the rule 'c/'\n", out("partition add c/ ETH"));
        store.put("c/ETH/1", "1");
        assertEquals("moved the keys from 'c/ETH/' to 'c/ETH0', from shard limits to shard third\n",
            out("partition add c/ ETH --to third"));
        assertEquals("partition rule 'c/', separator '/', 1 partition\npartition  shard\n'ETH'      third\n",
            out("partition list"));
        await(0, "shards c/ETH/1", "^shard=third .* partition=\"ETH\"$");

        expect(2, "is covered by a partition rule", kv("split c/ETH/5"));
        Stream.of("get c/BTC/1", "put c/BTC/1 1", "add c/BTC/1 1", "del c/BTC/1", "history c/BTC/1", "shards c/BTC/1")
            .forEach((command) -> await(6, command, "'belay kv partition add'"));
        expect(6, "belongs to none of its partitions", kv("txn", "put x 0", "put c/BTC/1 1"));
        expect(6, "would reject key 'c/ETH/1'", kv("partition remove c/ ETH"));

        assertEquals("deleted=1\n", out("del --prefix c/"));
        assertEquals("removed the partition 'ETH' of the rule 'c/'\n", out("partition remove c/ ETH"));
        assertEquals("removed the partition rule 'c/'\n", out("partition remove-rule c/"));
    }

    @Test
    @Order(7)
    void shouldMerge()
    {
        expect(0, "\"source\":\"third\",\"destination\":\"second\"", kv("merge --escaped --json", ODD_KEY_ESCAPED));
        out("merge --shard third --to limits");

        assertEquals(List.of(STORE, "second"), store.shards().map().shards());
        assertEquals("3\n", out("get x"));
    }

    @Test
    @Order(8)
    void shouldExportTheNewestWriteOfALaterShard()
    {
        assertEquals("second", store.ownerOf("o-new".getBytes(UTF_8)).shard());
        store.put("o-new", "latest");

        expect(0, "exported=1 ", kv("export --prefix o-new", directory.resolve("newest.csv")));
    }

    @Test
    @Order(9)
    void shouldListALockThatCannotBeResolved()
    {
        UnusualClients.abandonLock(store, "second", STORE, "n");
        await(0, "locks --resolve", "^no locks$|^second +limits .* aborted +'n'$");
        UnusualClients.abandonLock(store, "second", "absent", "o\t");

        await(0, "locks", "^second +absent +\\S+ +1 +'o\\\\t'$");
        await(0, "locks --json", "^\\{\"shard\":\"second\",\"primary\":\"absent\",\"ageMs\":\\d+,\"locks\":1,\"key\":\"o\\\\t\"");
        await(4, "locks --resolve --timeout 500ms", "^second +absent .* unresolved ");
        await(6, "get o\t --timeout 500ms", "whose primary is shard 'absent'");
        await(6, "put o\t 1 --timeout 500ms", "whose primary is shard 'absent'");
    }

    @Test
    @Order(10)
    void shouldRefuseASecondChangeAndShowAnUnreachableShardAsUnknown()
    {
        await(4, "split b --to absent --timeout 1s", "nothing was changed: no usable replica of shard 'absent'");

        final ShardPlan plan = store.shards().planner().split("b".getBytes(UTF_8), "absent");
        awaitDuringMove(plan, 6, "split x --to third --dry-run", "Only one change runs at a time");
        awaitDuringMove(plan, 1, "shards", "^limits +healthy", "^absent +unknown +- +- +-$", "^moving the keys from 'b' to 'm'");
        awaitDuringMove(plan, 1, "status", "^shard absent: unknown$", "^\\(total\\)( +-){6}$");
        awaitDuringMove(plan, 4, "locks", "the locks of shard absent are unknown", "^second +absent");

        // The range cannot be released while it has the lock that an earlier test has abandoned.
        await(5, "split o --to third --timeout 1s", "has not ended");
    }

    @Test
    @Order(11)
    void shouldShowMetricsOfFailedReplicaAsUnknown()
    {
        await(1, "status --store broken", "^alpha +waits( +-){7}$", "^alpha has failed");
        await(1, "status --store broken --json", "^\\{\"copy\":\"alpha\"(?!.*\"keys\").*has failed");
    }

    @Test
    @Order(12)
    void shouldReportNodesThatListDifferentMarkets()
    {
        cluster.stores().stop(BETA);
        cluster.with("belay.kv.limits.markets", "limits,second,third");
        cluster.stores().serve(BETA);

        await(1, "status", "differs between the nodes: alpha has limits,second,third,absent; beta has limits,second,third\\.");
    }
}
