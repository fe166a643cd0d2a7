package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.system.Release.BTC;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.belay.client.BelayClient;
import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.node.RunningNode;
import io.belay.node.cli.ExitCodes;
import io.belay.node.runtime.BatchGate;
import io.belay.node.runtime.BatchStorage;
import io.belay.transport.Await;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Readers of the releases before 0.3.0 get every frame or a clear error from a node whose clients append in batches. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class ReleasedReadersTest
{
    private static final String REJECTION = "upgrade-this-reader-or-use-belay-serve";
    private static final Pattern PAYLOAD = Pattern.compile("order-(\\d+)");

    @TempDir
    private Path directory;
    private Cluster cluster;
    private RunningNode node;
    private String oldClassPath;
    private int frames;

    @BeforeEach
    void configure()
    {
        cluster = Cluster.withDriver(directory).with("belay.markets", BTC)
            .with("belay.market." + BTC + ".w", "1").with("belay.market." + BTC + ".standby", "");
    }

    @AfterEach
    void stop()
    {
        cluster.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"SECOND", "THIRD"})
    void shouldRejectAnOldReaderThatArrivesAfterBatchesWereStored(final Release release) throws Exception
    {
        use(release);
        storeBatches();
        assertAllFrames(Child.belay(readAll()));
        assertEquals(BatchStorage.ALLOWED, BatchStorage.of(node.status()));
        assertRejected(old(readAll()));

        await(BatchStorage.OLD_READER);
        restart(BatchStorage.OLD_READER);
        assertRejected(old(readAll()));

        cluster.with("belay.journal.batches", "NEVER");
        restart(BatchStorage.DISABLED);
        append();
        assertRejected(old(readAll()));
        try (Child server = Child.belay(serve()))
        {
            assertAllFrames(old(readAll("--from", endpoint(server))));
        }
    }

    @Test
    void shouldStoreNoBatchesUntilOldReadersCanBeRejected() throws Exception
    {
        use(Release.THIRD);
        restart(BatchStorage.ALLOWED);
        final Path obstacle = Files.createFile(node.directory().resolve("journal-has-stored-batches--" + REJECTION));
        append();
        await(BatchStorage.CHECK_FAILED);
        append();
        try (Child verify = old("verify", node.directory().toString()))
        {
            assertEquals(0, verify.awaitExit(), verify::output);
        }

        Files.delete(obstacle);
        appendUntilBatchesAreStored();
        await(BatchStorage.ALLOWED);
        assertRejected(old(readAll()));
    }

    @Test
    void shouldRejectOldServicesUntilRetentionHasDeletedTheBatches() throws Exception
    {
        use(Release.THIRD);
        cluster.with("belay.journal.retention.bytes", "8m").with("belay.kv.limits.markets", BTC)
            .with("belay.kv.limits.size", "64m")
            .with("belay.files.cold", Files.createDirectory(directory.resolve("cold")).toString());
        storeBatches();
        final String config = cluster.file(ALPHA).toString();
        try (Child server = old(serve());
            Child files = old("files", "run", "--config", config);
            Child store = old("kv", "serve", "--config", config))
        {
            assertRejected(old(readAll("--from", endpoint(server))));
            Await.until("files reports the rejection", () -> files.output().contains(REJECTION), files::output);
            Await.until("kv reports the rejection", () -> store.output().contains(REJECTION), store::output);
        }

        final UnsafeBuffer large = new UnsafeBuffer(new byte[100_000]);
        try (BelayClient client = cluster.connect(ALPHA))
        {
            Await.until("retention has deleted the batches", () ->
            {
                final long txid = client.market(BTC).appendAndAwait(large, 0, large.capacity()).txid();
                client.snapshot(BTC, txid, large, 0, 1, TimeUnit.MINUTES.toNanos(1));

                return node.err().contains("contains no stored batches");
            });
        }

        frames = 1;
        try (Child reader = old(readAll()))
        {
            assertEquals(0, reader.awaitExit(), reader::output);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SECOND", "THIRD"})
    void shouldStoreNoBatchesAfterAnOldReaderWasAttached(final Release release) throws Exception
    {
        use(release);
        restart(BatchStorage.ALLOWED);
        final Path hold = node.directory().resolve(BatchGate.HOLD_FILE);
        try (Child reader = old("read", "--aeron-dir", cluster.aeronDirectory(), "--all", "--payload", "text"))
        {
            await(BatchStorage.OLD_READER);
            append();
            Await.until("the reader has all frames", () -> reader.output().contains("order-" + frames), reader::output);

            // A stalled reader sends no signal, so a node without the hold file knows it only by its progress file.
            reader.signal("STOP");
            node.close();
            Files.delete(hold);
            restart(BatchStorage.OLD_READER);
            append();
            reader.kill();
        }

        node.close();
        cluster.machine().restartDriver();
        restart(BatchStorage.OLD_READER);
        append();
        assertAllFrames(old(readAll()));
        assertTrue(node.err().contains(BatchStorage.OLD_READER.line()), node::err);
        assertTrue(CommandRun.of("status", node.directory().toString()).out().contains(BatchStorage.OLD_READER.line()));
    }

    private void use(final Release release)
    {
        oldClassPath = release.classPath();
    }

    private Child old(final String... args)
    {
        return Child.belayOn(oldClassPath, args);
    }

    private void restart(final BatchStorage expected)
    {
        CloseHelper.close(node);
        node = cluster.start(ALPHA);
        node.awaitLive(BTC);
        await(expected);
    }

    private void await(final BatchStorage state)
    {
        Await.until(state.line(), () -> state == BatchStorage.of(node.status()), node::err);
    }

    private void storeBatches()
    {
        restart(BatchStorage.ALLOWED);
        appendUntilBatchesAreStored();
    }

    private void appendUntilBatchesAreStored()
    {
        Await.until("batches are stored", () ->
        {
            append();

            return node.err().contains("contains stored batches");
        });
    }

    private void append()
    {
        try (BelayClient client = BelayClient.connect(cluster.context(ALPHA).batchAppends(true)
            .outcomeHandler((outcome) -> assertTrue(outcome.isDurable(), outcome::toString))))
        {
            for (int i = 1; i <= 100; i++)
            {
                final UnsafeBuffer frame = new UnsafeBuffer(("order-" + ++frames).getBytes(StandardCharsets.UTF_8));
                assertTrue(client.market(BTC).append(frame, 0, frame.capacity()) > 0);
                while (0 == i % 10 && client.inFlight() > 0)
                {
                    client.await(1_000_000);
                }
            }
        }
    }

    private String[] serve()
    {
        return new String[] {"serve", "--aeron-dir", cluster.aeronDirectory(), "--listen", "127.0.0.1:0"};
    }

    private static String endpoint(final Child server)
    {
        return server.awaitLine("READY serve").output().replaceAll("(?s).*endpoint=(\\S+).*", "$1");
    }

    private String[] readAll(final String... more)
    {
        return Stream.concat(Stream.of("read", "--aeron-dir", cluster.aeronDirectory(), "--market", BTC, "--all",
            "--payload", "text", "--limit", Integer.toString(frames)), Stream.of(more)).toArray(String[]::new);
    }

    private void assertAllFrames(final Child reader)
    {
        try (reader)
        {
            assertEquals(0, reader.awaitExit(), reader::output);
            assertEquals(IntStream.rangeClosed(1, frames).boxed().toList(),
                PAYLOAD.matcher(reader.output()).results().map((match) -> Integer.valueOf(match.group(1))).toList());
        }
    }

    private static void assertRejected(final Child reader)
    {
        try (reader)
        {
            assertEquals(ExitCodes.CORRUPTION, reader.awaitExit(), reader::output);
            assertTrue(reader.output().contains(REJECTION) && !PAYLOAD.matcher(reader.output()).find(), reader::output);
        }
    }
}
