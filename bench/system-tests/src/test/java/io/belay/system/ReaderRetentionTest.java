package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

import io.belay.client.BelayClient;
import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.fanout.BelayReader;
import io.belay.fanout.ReaderException;
import io.belay.fanout.ResumeFile;
import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.fixture.JournalContent;
import io.belay.node.NodeStatus;
import io.belay.node.RunningNode;
import io.belay.node.status.ReaderRetentionFile;
import io.belay.transport.Await;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Retention keeps what a named reader still needs, up to a limit. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class ReaderRetentionTest
{
    private static final String BTC = "BTC-USD";
    private static final int FRAME_LENGTH = 900_000;

    @TempDir
    private Path directory;
    private Cluster cluster;
    private RunningNode alpha;
    private BelayClient client;
    private final List<Long> txids = new ArrayList<>();

    @BeforeEach
    void start()
    {
        cluster = Cluster.withDriver(directory)
            .with("belay.journal.retention.bytes", "4m").with("belay.readers.keep.bytes", "24m");
        cluster.start(BETA);
        alpha = cluster.start(ALPHA);
        client = cluster.connect(ALPHA);
    }

    @AfterEach
    void close()
    {
        cluster.close();
    }

    private void append(final int count)
    {
        final Market market = client.market(BTC);
        for (int i = 0; i < count; i++)
        {
            final Outcome outcome = market.appendAndAwait(new UnsafeBuffer(new byte[FRAME_LENGTH]), 0, FRAME_LENGTH);
            assertTrue(outcome.isDurable(), outcome::toString);
        }
    }

    private BelayReader.Context context()
    {
        return new BelayReader.Context().aeronDirectoryName(cluster.aeronDirectory()).node(ALPHA).name("risk");
    }

    private void readTo(final BelayReader reader, final long txid)
    {
        Await.until("txid " + txid, () ->
        {
            reader.await((frame) -> txids.add(frame.txid()), 10, 1_000_000);

            return txids.contains(txid);
        }, txids::toString);
    }

    private long firstTxid()
    {
        return JournalContent.of(alpha.directory()).frames(BTC).get(0).txid();
    }

    private long keptBytes()
    {
        return alpha.status().readers().stream()
            .filter((reader) -> "risk".equals(reader.name())).mapToLong(NodeStatus.Reader::keptBytes).sum();
    }

    private void awaitKept(final boolean isToBe)
    {
        Await.until(isToBe ? "files are kept" : "no file is kept", () -> isToBe == (0 < keptBytes()), () -> alpha.status());
    }

    /** Waits until the node has seen the readers' current positions. It polls them once a second. */
    private void awaitReaderScan()
    {
        final ReaderRetentionFile kept = new ReaderRetentionFile(cluster.aeronDirectory(), 1, alpha.status().instance());
        try (BelayReader other = BelayReader.connect(context().name("other")))
        {
            Await.until("the node has polled its readers", () -> kept.read().containsKey("other"), other::nodeName);
        }
    }

    /** Corrupt reader files must neither delay retention nor cause errors. */
    private void writeGarbage() throws IOException
    {
        final Random random = new Random(7);
        for (int i = 0; i < 20; i++)
        {
            final byte[] bytes = new byte[1024 + 32 * i];
            random.nextBytes(bytes);
            bytes[0] = 1;
            bytes[1] = 0;
            bytes[2] = 0;
            bytes[3] = 0;
            Files.write(Path.of(cluster.aeronDirectory(), "belay-reader-broken" + i + ".row"), bytes);
        }
    }

    @Test
    void shouldStopRetainingForReaderBeyondLimitAndPointItToNewestSnapshot() throws IOException
    {
        writeGarbage();
        append(2);
        final BelayReader.Context next;
        try (BelayReader reader = BelayReader.connect(context()))
        {
            readTo(reader, 2);
            next = context().positions(reader.positions());
        }

        append(40);
        assertTrue(client.snapshot(BTC, 42, new UnsafeBuffer(new byte[10]), 0, 10, 20_000_000_000L).isStored());
        Await.until("the next frames are gone", () -> firstTxid() > 3, () -> alpha.status());
        awaitKept(false); // The reader can no longer use the old files.
        Await.until("all that is due is gone", () -> firstTxid() > 30, () -> alpha.status());

        try (BelayReader reader = BelayReader.connect(next))
        {
            final ReaderException ex = assertThrows(ReaderException.class, () -> readTo(reader, 42));
            assertEquals(ReaderException.Code.RETIRED, ex.code());
            assertTrue(ex.getMessage().contains("The newest snapshot of 'BTC-USD' is as of txid 42: 'belay restore " +
                alpha.directory() + " --market BTC-USD "), ex::getMessage);
        }

        assertTrue(CommandRun.of("status", alpha.directory().toString()).out().contains("as of txid 42"));
    }

    @Test
    void shouldRetainFramesForKilledReader()
    {
        append(2);
        final Path file = directory.resolve("position");
        try (Child child = Child.belay("read", "--all", "--format", "json", "--payload", "none", "--name", "risk",
            "--aeron-dir", cluster.aeronDirectory(), "--node", ALPHA, "--resume", file.toString()))
        {
            child.awaitLines("{", 2);
            Await.until("the status is updated", () -> 2 == alpha.market(BTC).committedTxid() &&
                alpha.status().readers().stream().anyMatch((reader) -> 0 == reader.lagFrames()), () -> alpha.status());
            awaitReaderScan();
            child.kill();
        }

        append(18);
        awaitKept(true);
        assertTrue(firstTxid() <= 3, () -> "txid " + firstTxid());
        Await.until("the node says what is committed", () -> 20 == alpha.market(BTC).committedTxid(), () -> alpha.status());
        final CommandRun status = CommandRun.of("status", alpha.directory().toString());
        assertTrue(status.out().lines().anyMatch((line) -> line.matches("risk +gone +18 .* [\\d.]+M *")), status::toString);

        try (ResumeFile positions = ResumeFile.open(file);
            BelayReader reader = BelayReader.connect(context().positions(positions.load())))
        {
            readTo(reader, 20);
            assertEquals(LongStream.rangeClosed(txids.get(0), 20).boxed().toList(), txids);
            Await.until("what was read is gone", () ->
            {
                reader.poll((frame) -> { }, 1);

                return firstTxid() > 3;
            }, () -> alpha.status());
        }
    }

    /** The drop copy has all frames, so the node need not retain them. */
    @Test
    void shouldRetainNothingForReaderOfDropCopy()
    {
        append(2);
        try (BelayReader copying = BelayReader.connect(context().journal(directory.resolve("copy")).name("copy")))
        {
            try (BelayReader reader = BelayReader.connect(context().node("copy")))
            {
                copying.await((frame) -> { }, 10, 1_000_000_000L);
                readTo(reader, 2);
            }

            append(18);
            Await.until("old frames are gone", () ->
            {
                copying.poll((frame) -> { }, 10);

                return firstTxid() > 3;
            }, () -> alpha.status());
        }
    }
}
