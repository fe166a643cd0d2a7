package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.STORE;
import static io.belay.fixture.Commands.belay;
import static io.belay.fixture.Commands.expect;
import static io.belay.fixture.Commands.jsonValue;
import static io.belay.fixture.StoreCalls.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.cli.kv.ShardCheckReport;
import io.belay.files.cold.ColdTierStatus;
import io.belay.files.cold.RecoveryPoint;
import io.belay.fixture.BackgroundCommand;
import io.belay.fixture.Cluster;
import io.belay.fixture.JournalContent;
import io.belay.fixture.StoreCalls;
import io.belay.kv.Batch;
import io.belay.kv.BelayStore;
import io.belay.kv.Item;
import io.belay.kv.Range;
import io.belay.kv.Result;
import io.belay.kv.ShardFinding.Kind;
import io.belay.kv.internal.MapProgress;
import io.belay.sbe.kv.KvCommitDecoder;
import io.belay.sbe.kv.KvImportDecoder;
import io.belay.sbe.kv.KvMapDecoder;
import io.belay.sbe.kv.KvRangeStepDecoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.transport.Await;
import io.belay.wire.Entry;
import io.belay.wire.MarketId;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A sharded store whose markets {@code belay rebuild} has ended at different points. */
@Timeout(value = 240, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class ShardRecoveryTest
{
    private static final List<String> USED = List.of(STORE, "second", "third");

    @TempDir
    private Path directory;
    private Cluster cluster;
    private Path cold;

    @BeforeEach
    void start() throws IOException
    {
        cold = Files.createDirectory(directory.resolve("cold"));
        cluster = Cluster.withDriver(directory).withFiles().withStore(STORE, "second", "third", "spare")
            .with("belay.files.cold", cold.toString());
        cluster.startAll();
    }

    @AfterEach
    void stop()
    {
        cluster.close();
    }

    private List<JournalContent.Item> frames(final String market)
    {
        return JournalContent.of(cluster.directoryOf(ALPHA)).frames(market);
    }

    private long txidOfLast(final String market, final int template)
    {
        return frames(market).stream().filter((frame) -> template == Entry.templateId(new UnsafeBuffer(frame.bytes()), 0))
            .mapToLong(JournalContent.Item::txid).max().orElseThrow();
    }

    /** Backs up all markets, destroys the site, and rebuilds it with the given markets ending early. */
    private CommandRun rebuild(final Map<String, Long> lastTxids)
    {
        backUpAndDestroy();

        return restore(lastTxids.entrySet().stream().map((end) -> end.getKey() + "=txid:" + end.getValue()).toList());
    }

    private void backUpAndDestroy()
    {
        cluster.stores().closeClients();
        List.of(ALPHA, BETA).forEach(cluster.stores()::stop);
        cluster.files().start(ALPHA);
        USED.forEach((market) -> ReleaseServices.awaitUploaded(directory, market, frames(market).size()));
        final Supplier<CommandRun> check = () -> belay("files", "check", "--from", cold, "--config", cluster.file(ALPHA));
        Await.until("the backup is complete although a market is unused", () -> 0 == check.get().code(), check::get);
        cluster.destroySite();
    }

    private CommandRun restore(final List<String> ends)
    {
        final List<Object> args = new ArrayList<>(List.of("rebuild", cluster.directoryOf(ALPHA), "--from", cold));
        ends.forEach((end) -> args.addAll(List.of("--to", end)));
        final CommandRun unconfigured = belay(Stream.concat(args.stream(), Stream.of("--dry-run")).toArray());
        args.addAll(List.of("--config", cluster.file(ALPHA), "--accept-loss", "--node-id=1"));
        final CommandRun run = belay(args.toArray());
        expect(0, "", run);
        assertEquals(linesAboutTheStore(run), linesAboutTheStore(unconfigured), "without the configuration");
        cluster.startAll();

        return run;
    }

    private static List<String> linesAboutTheStore(final CommandRun run)
    {
        return (run.out() + run.err()).lines().filter((line) -> line.startsWith("omitted ") || line.contains("is inconsistent"))
            .sorted().toList();
    }

    private static String report(final BelayStore store, final boolean repairs, final boolean isJson, final int status)
    {
        final StringWriter out = new StringWriter();
        assertEquals(status, ShardCheckReport.run(store, repairs, isJson, new PrintWriter(out)), out::toString);

        return out.toString();
    }

    private static List<String> findings(final BelayStore store)
    {
        return store.shards().check().stream().map((each) -> each.kind() + " " + each.shard() + " " +
            new String(each.range().from(), UTF_8) + "-" + new String(each.range().to(), UTF_8)).toList();
    }

    @Test
    void shouldRepairTheRangesWithoutDestroyingTheOnlyCopyOfAKey() throws IOException
    {
        final BelayStore before = cluster.stores().connect(STORE);
        before.commit(new Batch().put("a", "1").put("n", "1").put("x", "1"));
        final long unsplit = frames(STORE).size();
        StoreCalls.change(before, (planner) -> planner.split(bytes("m"), "second"));
        before.commit(new Batch().put("n", "2").put("x", "2"));
        StoreCalls.change(before, (planner) -> planner.addRule("orders/", '/'));
        StoreCalls.change(before, (planner) -> planner.split(bytes("w"), "third"));
        before.put("x", "3");
        assertEquals(List.of(), findings(before));
        rebuild(Map.of(STORE, unsplit, "third", txidOfLast("third", KvImportDecoder.TEMPLATE_ID)));

        // The first shard has forgotten the split, so it accepts writes that belong to the others.
        final BelayStore store = cluster.stores().connect(STORE);
        final String longValue = "0123456789".repeat(20_000);
        store.commit(new Batch().put("o", longValue).put("y", "late"));
        assertEquals(List.of("OLD_MAP second -", "OLD_MAP third -", "NO_HOLDER second w-", "TWO_HOLDERS limits m-w",
            "TWO_HOLDERS limits w-", "ORPHANED_IMPORT third w-", "WRONG_MAP second m-", "WRONG_RULES second orders/-orders0"),
            findings(store));
        final String problems = report(store, false, false, 1);
        assertTrue(problems.contains("all writes to the range after"), problems);

        assertThrows(IllegalStateException.class, () -> store.shards().repair((finding) -> { }, (items) ->
        {
            throw new IllegalStateException("the disk is full");
        }));
        assertEquals(longValue, store.get("o").text());
        assertEquals(Kind.ORPHANED_FENCE, store.shards().check().get(0).kind());

        final String repair = report(store, true, true, 0);
        final Path saved = Path.of(repair.replaceAll("(?s).*\"savedFile\":\"([^\"]+).*", "$1"));
        assertTrue(repair.contains("\"result\":\"CONSISTENT\"") && repair.contains("\"savedKeys\":2"), repair);
        assertEquals("[a=1, n=2, x=2]", store.scan(Range.all()).toString());
        assertEquals(List.of(STORE, "second"), store.shards().map().shards());
        final long version = store.shards().map().version();
        assertTrue(report(store, true, true, 0).contains("\"repaired\":0"));
        assertEquals(version, store.shards().map().version());

        expect(0, "", belay("kv", "import", Files.move(saved, directory.resolve("saved.jsonl")), "--config",
            cluster.file(ALPHA)));
        StoreCalls.change(store, (planner) -> planner.split(bytes("w"), "third"));
        StoreCalls.change(store, (planner) -> planner.merge(bytes("m")));
        assertEquals("[a=1, n=2, o=" + longValue + ", x=2, y=late]",
            cluster.stores().connect(STORE).scan(Range.all()).stream().map((item) ->
                item.keyText() + "=" + item.text()).toList().toString());
        assertEquals(List.of(), findings(store));
    }

    @Test
    void shouldEndTheMarketsWhereEveryTransactionIsWhole() throws IOException
    {
        final BelayStore before = cluster.stores().connect(STORE);
        StoreCalls.change(before, (planner) -> planner.split(bytes("w"), "third"));
        StoreCalls.change(before, (planner) -> planner.split(bytes("m"), "second"));
        before.commit(new Batch().put("a", "1").put("n", "1").put("x", "1"));
        before.scan(Range.all());
        final BackgroundCommand uploader = cluster.files().start(ALPHA);
        final long resolved = frames("second").size();
        Await.until("the first transaction is uploaded", () ->
        {
            final CommandRun run = belay("files", "check", "--from", cold, "--market", "second", "--format", "json");
            return 0 == run.code() && Long.parseLong(jsonValue(run.out(), "lastTxid")) >= resolved;
        });
        Await.until("it is the recovery point", () -> reportedTxid("second") >= resolved, cluster::log);
        uploader.close();
        final Path second = cold.resolve(MarketId.toHex(MarketId.of("second")));
        final Path earlier = Files.move(second, directory.resolve("earlier"));
        before.put("y", "alone");
        before.commit(new Batch().put("a", "2").put("n", "2").put("x", "2"));
        before.scan(Range.all());
        final long commit = txidOfLast(STORE, KvCommitDecoder.TEMPLATE_ID);
        final byte[] inDoubt = frames(STORE).get((int)commit - 1).bytes();
        backUpAndDestroy();
        Files.move(second, directory.resolve("later"));
        Files.move(earlier, second);

        expect(0, "ok " + STORE + " firstTxid=1 lastTxid=" + (commit - 1) + " ",
            belay("files", "check", "--from", cold, "--config", cluster.file(ALPHA)));
        expect(0, "omitted " + STORE + " store=" + STORE + " firstTxid=" + commit + " ", restore(List.of()));

        final BelayStore store = cluster.stores().connect(STORE);
        store.put("b", "later");
        assertEquals(Result.ABORTED, store.resend(inDoubt).result());
        assertEquals("[a=1, b=later, n=1, x=1, y=alone]", store.scan(Range.all()).toString());
        assertEquals(List.of(), findings(store));

        final long epoch = Entry.epoch(new UnsafeBuffer(frames(STORE).get(0).message()), 0);
        backUpAndDestroy();
        final CommandRun abandoned = belay("rebuild", directory.resolve("none"), "--from", cold, "--dry-run", "--market", STORE,
            "--history", STORE + "=" + epoch, "--to", "txid:" + commit);
        expect(0, "endTxid=" + commit + " ", abandoned);
    }

    @Test
    void shouldReportTxidsThatBreakATransactionAndNotAcquireAnIncompleteCopy()
    {
        final BelayStore before = cluster.stores().connect(STORE);
        StoreCalls.change(before, (planner) -> planner.split(bytes("m"), "second"));
        before.commit(new Batch().put("a", "1").put("n", "1").put("x", "1"));
        StoreCalls.change(before, (planner) -> planner.split(bytes("w"), "third"));
        before.commit(new Batch().put("n", "2").put("y", "2"));
        before.scan(Range.all());

        final CommandRun run =
            rebuild(Map.of(STORE, txidOfLastTransferInMap(), "third", txidOfLast("third", KvImportDecoder.TEMPLATE_ID) - 1));

        assertTrue(run.err().contains("store '" + STORE + "' is inconsistent at these txids"), run::err);
        final BelayStore store = cluster.stores().connect(STORE);
        final long version = store.shards().map().version();
        Await.until("a mover has tried twice", () -> store.shards().map().version() >= version + 2);
        assertTrue(findings(store).contains("STUCK_CHANGE third -"), () -> findings(store).toString());
        expect(1, "BROKEN_TRANSACTIONS", belay("kv", "shards", "--repair", "--config", cluster.file(ALPHA)));
        assertEquals("[a=1, n=2, x=1]", store.scan(Range.all()).toString());
    }

    /** The destination lacks only the mark, as it does if a mover of release 0.3.0 stops after the RELEASE. */
    @Test
    void shouldAcquireACompleteCopyWithoutTheMark()
    {
        final BelayStore before = cluster.stores().connect(STORE);
        final String longValue = "0123456789".repeat(20_000);
        StoreCalls.change(before, (planner) -> planner.split(bytes("m"), "second"));
        before.commit(new Batch().put("n", "1").put("x", longValue).put("y", "1"));
        before.put(bytes("z"), bytes("1"), Duration.ofDays(1));
        before.delete("y");
        StoreCalls.change(before, (planner) -> planner.split(bytes("w"), "third"));
        rebuild(Map.of(STORE, txidOfLastTransferInMap(), "third", txidOfLast("third", KvImportDecoder.TEMPLATE_ID)));

        final BelayStore store = cluster.stores().connect(STORE);
        Await.until("the move has ended", () -> !store.shards().map().isChanging(), cluster::log);
        assertEquals("third", store.shards().map().shardOf(bytes("x")));
        assertEquals(List.of("1", longValue, "1"), store.scan(Range.all()).stream().map(Item::text).toList());
        assertEquals(List.of(), findings(store));
    }

    /** Returns the recovery point that the status and the metrics show, or -1. */
    private long reportedTxid(final String market)
    {
        final ColdTierStatus status = assertDoesNotThrow(() -> ColdTierStatus.read(cluster.directoryOf(ALPHA)));
        final RecoveryPoint point = null == status ? null : status.markets().get(market);

        return null != point && RecoveryPoint.State.OK == point.state() ? point.txid() : -1;
    }

    private long txidOfLastTransferInMap()
    {
        return frames(STORE).stream().filter((frame) -> isMoving(frame.bytes())).mapToLong(JournalContent.Item::txid).max()
            .orElseThrow();
    }

    private static boolean isMoving(final byte[] payload)
    {
        final UnsafeBuffer frame = new UnsafeBuffer(payload);
        if (KvMapDecoder.TEMPLATE_ID != Entry.templateId(frame, 0))
        {
            return false;
        }

        final KvMapDecoder decoder = new KvMapDecoder().wrapAndApplyHeader(frame, 0, new MessageHeaderDecoder());
        final byte[] map = new byte[decoder.shardMapLength()];
        decoder.getShardMap(map, 0, map.length);

        return 0 != MapProgress.decode(map).transfer();
    }

    @Test
    void shouldCancelAMoveWhoseDestinationHasLostIt()
    {
        final BelayStore before = cluster.stores().connect(STORE);
        before.commit(new Batch().put("a", "1").put("n", "1").put("x", "1"));
        StoreCalls.change(before, (planner) -> planner.split(bytes("w"), "third"));
        StoreCalls.change(before, (planner) -> planner.split(bytes("m"), "second"));
        rebuild(Map.of(STORE, txidOfLast(STORE, KvRangeStepDecoder.TEMPLATE_ID), "second", 1L));
        final BelayStore store = cluster.stores().connect(STORE);

        Await.until("the change is stuck", () -> findings(store).contains("STUCK_CHANGE second -"), () -> findings(store));
        report(store, true, false, 0);

        assertFalse(store.shards().map().isChanging());
        store.commit(new Batch().put("o", "2").put("y", "2"));
        StoreCalls.change(store, (planner) -> planner.split(bytes("m"), "second"));
        assertEquals("[a=1, n=1, o=2, x=1, y=2]", store.scan(Range.all()).toString());
    }
}
