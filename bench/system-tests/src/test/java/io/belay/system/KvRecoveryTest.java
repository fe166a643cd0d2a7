package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.BTC;
import static io.belay.fixture.Cluster.STORE;
import static io.belay.fixture.Commands.expect;
import static io.belay.fixture.Failures.assertFails;
import static io.belay.fixture.Failures.awaitFailure;
import static io.belay.fixture.StoreCalls.awaitEqual;
import static io.belay.fixture.StoreCalls.bytes;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.belay.fixture.Child;
import io.belay.fixture.ChildMain;
import io.belay.fixture.Cluster;
import io.belay.fixture.Commands;
import io.belay.fixture.JournalContent;
import io.belay.fixture.StoreCalls;
import io.belay.kv.Answer;
import io.belay.kv.Batch;
import io.belay.kv.BelayStore;
import io.belay.kv.Result;
import io.belay.kv.lmdb.LmdbStore;
import io.belay.kv.serve.StoreProcess;
import io.belay.transport.Await;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Store replicas whose node, driver, log or file has failed. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class KvRecoveryTest
{
    private static final long BRIEF_NS = TimeUnit.SECONDS.toNanos(1);
    private static final String MARK = "a value to be found in the file";
    private static final int PAGE_BYTES = 4096;
    private static final int PAGE_HEAD_BYTES = 16;
    private static final int FREE_ROOT_OFFSET = 80;

    @TempDir
    private Path directory;
    private Cluster cluster;

    @AfterEach
    void stop()
    {
        cluster.close();
    }

    @Test
    void shouldRefuseAMarketThatHoldsOrdersAndAppendNothingToIt() throws IOException
    {
        cluster = Cluster.withDriver(directory).withStore(STORE)
            .with("belay.kv.limits.markets", BTC);
        cluster.startNodes();
        final long txid = cluster.market(BTC).append(ALPHA, 3, 100);

        for (final String node : List.of(ALPHA, BETA))
        {
            expect(6, "market 'BTC-USD' contains frames that are not store commands", Commands.belay("kv", "serve", "--config",
                cluster.file(node)));
        }

        assertEquals(txid + 1, cluster.market(BTC).append(ALPHA, 1, 100));
        try (Stream<Path> files = Files.walk(directory))
        {
            assertEquals(List.of(), files.filter((file) -> file.endsWith(LmdbStore.DATA_FILE)).toList());
        }
    }

    @Test
    void shouldRefuseSecondProcessAndReportUnusableNativeLibraryDirectory()
    {
        cluster = Cluster.withDriver(directory).withStore(STORE).startAll();
        final Path config = cluster.file(ALPHA);
        final String elsewhere = "-Dbelay.kv.dir=" + directory.resolve("elsewhere");
        final ProcessBuilder java = serving(ALPHA, "-Dlmdbjava.extract.dir=" + directory.resolve("none"));
        java.command().add(elsewhere);

        try (Child unloadable = Child.start(java); Child second = cluster.stores().serveInChild(ALPHA))
        {
            assertEquals(6, unloadable.awaitExit(), unloadable::output);
            assertTrue(unloadable.output().contains("Specify a directory that allows it"), unloadable::output);
            assertEquals(6, second.awaitExit(), second::output);
            assertTrue(second.output().contains("another 'belay kv serve' uses"), second::output);
        }

        expect(6, "another process serves store 'limits'", Commands.belay("kv", "serve", "--config", config, elsewhere));
        cluster.stores().connect(cluster.stores().context(STORE).copy(ALPHA)).put("the first", "goes on");
    }

    private ProcessBuilder serving(final String node, final String... flags)
    {
        final ProcessBuilder java =
            Child.java(ChildMain.class.getName(), ChildMain.BELAY, "kv", "serve", "--config", cluster.file(node).toString());
        java.command().addAll(1, List.of(flags));

        return java.directory(directory.toFile()).redirectErrorStream(true);
    }

    @Test
    void shouldReportMissingDependencyAndResumeWhenAvailable()
    {
        cluster = Cluster.withDriver(directory).withStore(STORE);
        awaitFailure(Result.NO_STORE, "Start 'belay kv serve'",
            () -> cluster.stores().connect(cluster.stores().context(STORE).connectTimeoutNs(BRIEF_NS / 5)));
        cluster.stores().serve(BETA);
        final BelayStore hasty = cluster.stores().connect(cluster.stores().context(STORE).timeoutNs(BRIEF_NS));
        awaitFailure(Result.NO_STORE, "the replica at node 'beta' is waiting for its node", () -> hasty.put("a", "0"));

        cluster.startNodes();
        Await.until("it has its node", () -> String.valueOf(hasty.status()).contains("is waiting for the first frame"),
            hasty::status);
        cluster.stores().serve(ALPHA);
        final BelayStore store = cluster.stores().connect(STORE);
        store.put("a", "1");
        Await.until("both have a snapshot", () -> awaitEqual(store).snapshotTxid() > 0 &&
            store.status().values().stream().allMatch((copy) -> null != copy && copy.snapshotTxid() > 0), store::status);

        cluster.alpha().close();
        cluster.stores().stop(ALPHA);
        awaitFailure(Result.NO_OWNER, "market 'limits'", () -> hasty.get("a"));
        awaitFailure(Result.NO_OWNER, "no node has accepted appends to market 'limits'", () -> hasty.put("a", "2"));
        assertEquals("1", store.applied().get("a").text());

        cluster.start(ALPHA);
        assertEquals("1", store.get("a").text(), "by the standby's copy alone");
        store.put("a", "3");

        cluster.stores().serve(ALPHA);
        cluster.beta().close();
        awaitFailure(Result.NO_OWNER, "NO_QUORUM", () -> hasty.put("a", "4"));
        awaitFailure(Result.NO_OWNER, "NO_QUORUM",
            () -> cluster.stores().connect(cluster.stores().context(STORE).timeoutNs(BRIEF_NS))
            .transaction((writes) -> writes.put("a", writes.get("a").text() + "5")));
    }

    /** Closes a client while its command is in flight, and returns the command. */
    private byte[] abandon(final Batch batch)
    {
        final List<Answer> answers = new ArrayList<>();
        try (BelayStore client =
            cluster.stores().connect(cluster.stores().context(STORE).answerHandler((answer) -> answers.add(answer.copy()))))
        {
            client.put("the way", "is open");
            client.submit(batch);
            client.await(0);
            final BelayStore other = cluster.stores().connect(STORE);
            Await.until("it is applied", () -> other.exists("sent"));
        }

        assertEquals(List.of(Result.UNKNOWN), answers.stream().map(Answer::result).toList());

        return answers.get(0).command();
    }

    @Test
    void shouldReturnOriginalResultAfterFullRestartIncludingDriver()
    {
        cluster = Cluster.withDriver(directory).withStore(STORE);
        cluster.startNodes();
        final Child process = cluster.stores().serveInChild(ALPHA);
        final byte[] command = abandon(new Batch().expect(bytes("sent"), 0).put("sent", "first"));
        final BelayStore old = cluster.stores().connect(STORE);
        final long timestamp = old.get("sent").timestamp();
        old.put("sent", "second");

        CloseHelper.closeAll(cluster.alpha(), cluster.beta());
        cluster.machine().restartDriver();
        assertFails(Result.NO_DRIVER, "connect again", () -> old.get("sent"));
        assertFails(Result.NO_DRIVER, "connect again", () -> old.put("sent", "third"));
        cluster.startNodes();
        cluster.stores().serve(BETA);

        for (final String node : List.of(ALPHA, BETA))
        {
            final BelayStore store = cluster.stores().connect(cluster.stores().context(STORE).copy(node));
            final Answer answer = store.resend(command);

            assertEquals(List.of(Result.DONE, timestamp, 1L), List.of(answer.result(), answer.timestamp(), answer.count()));
            assertEquals("second", store.get("sent").text());
        }

        assertEquals(143, process.terminate(), process::output);
        assertTrue(process.output().contains("is waiting for its media driver"), process::output);
        final BelayStore store = cluster.stores().connect(STORE);
        assertEquals(timestamp, store.resend(command).timestamp());
        store.compact(Long.MAX_VALUE);
        assertFails(Result.UNKNOWN, "compaction has removed its result", () -> store.resend(command));
        assertEquals("second", store.get("sent").text());
    }

    private CommandRun belayKv(final String command, final Object... args)
    {
        return Commands.belay(
            Stream.concat(Stream.of("kv", command, "--config", cluster.file(ALPHA)), Stream.of(args)).toArray());
    }

    @Test
    void shouldLeaveReplicaOfFormerOwnerWhenClientOnlyReadsAppliedData()
    {
        cluster = Cluster.withDriver(directory).withStore(STORE);
        final BelayStore reader = cluster.startAll().stores().connect(STORE);
        reader.upgrade(Set.of()); // A later upgrade would send the reader a status.
        awaitEqual(reader);
        reader.put("a", "before");
        cluster.alpha().close();
        cluster.market(STORE).operate("promote", BETA, "--accept-loss");
        cluster.stores().connect(STORE).put("a", "after");

        Await.until("the reader sees the new owner's write", () -> "after".equals(reader.applied().get("a").text()));
    }

    /** Without its standby, an owner reaches its clock ceiling within seconds. A later command waits for a new one. */
    private CommandRun addWhileStandbyIsDown(final BelayStore store)
    {
        store.put("live", "");
        awaitEqual(store);
        cluster.beta().close();
        final CommandRun run = belayKv("txn", "add cash 5", "--timeout", "2s", "--json");
        cluster.start(BETA);

        return run;
    }

    @Test
    void shouldResolveUnknownOutcomeOfCliTransactionExactlyOnce() throws IOException
    {
        cluster = Cluster.withDriver(directory).withStore(STORE)
            .with("belay.replica.timeout", "1m"); // Once the standby has timed out, writes are refused rather than UNKNOWN.
        final BelayStore store = cluster.startAll().stores().connect(STORE);
        final List<Path> kept = new ArrayList<>();
        Await.until("a write is in doubt", () -> Stream.of(addWhileStandbyIsDown(store))
            .filter((run) -> 5 == run.code() && run.err().contains("belay kv resend --store limits /"))
            .anyMatch((run) -> kept.add(Path.of(run.out().strip().replaceFirst(".*\"resend\":\"(.*)\"}", "$1")))));
        final Path file = Files.move(kept.get(0), directory.resolve("doubt"));
        final String content = Files.readString(file, ISO_8859_1);

        for (final String wrong : List.of("", "other" + content.substring(STORE.length()), content.substring(0, 60)))
        {
            expect(2, "a valid store command", belayKv("resend", Files.writeString(directory.resolve("wrong"), wrong,
                ISO_8859_1)));
        }

        final String first = expect(0, "timestamp=", belayKv("resend", file, "--timeout", "60s")).out();
        assertEquals(first, belayKv("resend", file, "--timeout", "60s").out());
        assertEquals("5", cluster.stores().connect(STORE).get("cash").text());
    }

    @Test
    void shouldApplyRetentionToIdleStoreAndStartLaggingOrNewReplicaFromSnapshot()
    {
        cluster = Cluster.withDriver(directory).withStore(STORE)
            .with("belay.journal.retention.bytes", "4m").with("belay.kv.limits.snapshot.interval", "1s");
        final BelayStore store = cluster.startAll().stores().connect(STORE);
        final long early = store.put("a", "early");
        awaitEqual(store);
        cluster.stores().stop(BETA);
        store.put("a", "missed");
        final long txid = store.status().get(ALPHA).txid();

        Await.until("retention has passed the store", () ->
        {
            cluster.market(BTC).append(ALPHA, 2, 900_000);

            return JournalContent.of(cluster.beta().directory()).frames(STORE).stream().noneMatch((frame) ->
                frame.txid() <= txid);
        }, cluster::log);
        cluster.stores().serve(BETA);

        awaitEqual(store);
        cluster.awaitLog("beta: store limits: has fallen too far behind");
        cluster.awaitLog("beta: store limits: restored the snapshot");
        assertEquals("early", cluster.stores().connect(cluster.stores().context(STORE).copy(BETA)).at(early).get("a").text());

        cluster.stores().stop(ALPHA);
        IoUtil.delete(cluster.stores().directoryOf(ALPHA, STORE).toFile(), false);
        cluster.stores().serve(ALPHA);
        store.put("b", "new");

        assertEquals(2, awaitEqual(store).keys());
        cluster.awaitLog("alpha: store limits: restored the snapshot");
    }

    /** Deletes all files of a stopped node, except its store replicas, as if those were on another disk. */
    private void loseDisk(final String node) throws IOException
    {
        try (Stream<Path> files = Files.list(cluster.directoryOf(node)))
        {
            files.filter((file) -> !file.endsWith("kv")).forEach((file) -> IoUtil.delete(file.toFile(), false));
        }
    }

    private void assertWaitsForItsNode(final String node)
    {
        final BelayStore hasty = cluster.stores().connect(cluster.stores().context(STORE).copy(node).timeoutNs(BRIEF_NS));
        Await.until("the replica waits", () -> String.valueOf(hasty.status().get(node)).contains("to confirm txid"),
            hasty::status);
        awaitFailure(Result.NO_STORE, "to confirm txid", () -> hasty.applied().get("limit"));
        cluster.awaitLog(node + ": store limits: is waiting for its node to confirm txid");
        assertFalse(Files.exists(cluster.stores().directoryOf(node, STORE + ".aside")));
    }

    @Test
    void shouldNeverServeAReplicaWhoseLogWasReplaced() throws IOException
    {
        cluster = Cluster.withDriver(directory).withStore(STORE).startAll();
        cluster.alpha().close();
        cluster.start(ALPHA); // The new log will have a lower epoch.
        final BelayStore store = cluster.stores().connect(STORE);
        IntStream.range(0, 100).forEach((i) -> store.put("limit", "of the lost log"));
        awaitEqual(store);
        cluster.stores().stop(BETA);
        CloseHelper.closeAll(cluster.alpha(), cluster.beta());
        loseDisk(ALPHA);
        loseDisk(BETA);

        cluster.start(ALPHA);
        assertWaitsForItsNode(ALPHA);

        cluster.start(BETA);
        cluster.stores().serve(BETA);
        for (final String node : List.of(ALPHA, BETA))
        {
            assertNull(cluster.stores().connect(cluster.stores().context(STORE).copy(node)).applied().get("limit"));
            assertTrue(Files.exists(cluster.stores().directoryOf(node, STORE + ".aside").resolve(LmdbStore.DATA_FILE)),
                cluster::log);
        }

        store.put("other", "1");
        assertEquals(1, awaitEqual(store).keys());
    }

    @Test
    void shouldKeepAReplicaThatIsAheadOfItsEmptiedNode() throws IOException
    {
        cluster = Cluster.withDriver(directory).withStore(STORE).startAll();
        final BelayStore store = cluster.stores().connect(STORE);
        store.put("limit", "1");
        awaitEqual(store);
        cluster.stores().stop(BETA);
        cluster.beta().close();
        cluster.alpha().close();
        loseDisk(BETA);

        cluster.start(BETA);
        cluster.stores().serve(BETA);
        assertWaitsForItsNode(BETA);

        cluster.start(ALPHA);
        assertEquals("1", cluster.stores().connect(cluster.stores().context(STORE).copy(BETA)).applied().get("limit").text());
        assertFalse(Files.exists(cluster.stores().directoryOf(BETA, STORE + ".aside")), cluster::log);
    }

    @Test
    void shouldKeepServingTheOtherStoresAndRetryOneThatCannotContinue() throws IOException
    {
        cluster = Cluster.withDriver(directory).withStores("blocked", "foreign", STORE)
            .with("belay.kv.foreign.markets", BTC);
        cluster.startNodes();
        cluster.market(BTC).append(ALPHA, 1, 100);
        Files.createDirectories(cluster.stores().directoryOf(ALPHA, STORE));
        final Path obstacle = Files.createFile(cluster.stores().directoryOf(ALPHA, "blocked"));

        final StoreProcess process = cluster.stores().serve(ALPHA);
        final BelayStore foreign = cluster.stores().connect(cluster.stores().context("foreign").timeoutNs(BRIEF_NS));
        awaitFailure(Result.NO_STORE, "has failed: market 'BTC-USD' contains frames", () -> foreign.get("a"));
        process.check();
        cluster.stores().connect(STORE).put("a", "1");

        Files.delete(obstacle);
        cluster.stores().connect("blocked").put("a", "1");
        Await.until("the failure is logged again",
            () -> cluster.log().lines().filter((line) -> line.contains("store foreign: has failed")).count() > 1, cluster::log);
    }

    /** Corrupts each page that contains the marker. */
    private void damage(final String store, final ObjIntConsumer<byte[]> harm) throws IOException
    {
        try (RandomAccessFile file =
            new RandomAccessFile(cluster.stores().directoryOf(BETA, store).resolve("data.mdb").toFile(), "rw"))
        {
            final byte[] page = new byte[PAGE_BYTES];
            for (long position = 0; position < 1 << 20; position += PAGE_BYTES)
            {
                file.readFully(page);
                final int offset = new String(page, ISO_8859_1).indexOf(MARK);
                if (offset >= 0)
                {
                    harm.accept(page, offset);
                    file.seek(position);
                    file.write(page);
                }
            }
        }
    }

    /** Zeroes LMDB's list of free pages, which no read touches. The checkpoint begins with LMDB's meta page. */
    private void zeroFreePages(final String store) throws IOException
    {
        final byte[] meta = Files.readAllBytes(cluster.stores().directoryOf(BETA, store).resolve("checkpoint"));
        try (RandomAccessFile file =
            new RandomAccessFile(cluster.stores().directoryOf(BETA, store).resolve("data.mdb").toFile(), "rw"))
        {
            file.seek(new UnsafeBuffer(meta).getLong(FREE_ROOT_OFFSET) * PAGE_BYTES);
            file.write(new byte[PAGE_BYTES]);
        }
    }

    @Test
    void shouldServeCorrectValueDespiteCorruptionInRunningReplica() throws IOException
    {
        cluster = Cluster.withDriver(directory).withStore(STORE).startAll();
        final BelayStore store = cluster.stores().connect(STORE);
        store.put("limit", MARK);
        awaitEqual(store);
        damage(STORE, (page, offset) -> page[offset] ^= 1);

        assertEquals(MARK, cluster.stores().connect(cluster.stores().context(STORE).copy(BETA)).get("limit").text());
        cluster.awaitLog("a value does not match its checksum");
        awaitEqual(store);
    }

    /** Corruption may crash LMDB, so the replica runs in another process, which is restarted as a service would be. */
    @Test
    void shouldQuarantineAndRebuildCorruptFile() throws IOException
    {
        final List<String> stores = List.of("cut", "flipped", "free", "random", "zeroed");
        cluster = Cluster.withDriver(directory).withStores(stores.toArray(String[]::new)).startAll();
        final Batch batch = new Batch();
        IntStream.range(0, 200).forEach((i) -> batch.put("key" + i, MARK));
        final List<BelayStore> clients = stores.stream().map(cluster.stores()::connect).toList();
        clients.forEach((client) -> client.commit(batch));
        clients.forEach(StoreCalls::awaitEqual);
        cluster.stores().stop(BETA);
        cluster.stores().serve(BETA); // A second commit frees pages.
        cluster.stores().stop(BETA);

        final long seed = Long.getLong("belay.test.seed", 1);
        final Random random = new Random(seed);
        damage("flipped", (page, offset) -> page[offset] ^= 1);
        damage("zeroed", (page, offset) -> Arrays.fill(page, (byte)0));
        damage("random",
            (page, offset) -> IntStream.range(PAGE_HEAD_BYTES, PAGE_BYTES).forEach((i) -> page[i] = (byte)random.nextInt()));
        try (RandomAccessFile file =
            new RandomAccessFile(cluster.stores().directoryOf(BETA, "cut").resolve("data.mdb").toFile(), "rw"))
        {
            file.setLength(3 * PAGE_BYTES);
        }

        zeroFreePages("free");

        final StringBuilder output = new StringBuilder("seed " + seed + "\n");
        for (int start = 0; output.indexOf("READY") < 0; start++)
        {
            assertTrue(start < 5, output::toString);
            try (Child process = Child.start(serving(BETA, "-XX:-CreateCoredumpOnCrash", "-XX:+SuppressFatalErrorMessage")))
            {
                Await.until("it serves or ends", () -> !process.isAlive() || process.output().contains("READY"), process::output);
                if (process.isAlive())
                {
                    clients.forEach((client) -> assertEquals(200, awaitEqual(client).keys()));
                }

                output.append(process.output()).append('\n');
            }
        }

        for (final String store : stores)
        {
            assertTrue(output.indexOf(cluster.stores().directoryOf(BETA, store) + " is corrupt") >= 0, output::toString);
            assertTrue(Files.exists(cluster.stores().directoryOf(BETA, store + ".aside").resolve("data.mdb")), store);
        }
    }
}
