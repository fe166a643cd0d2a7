package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.BTC;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

import io.belay.client.BelayClient;
import io.belay.client.Outcome;
import io.belay.fanout.BelayReader;
import io.belay.fanout.MarketExtent;
import io.belay.fanout.ReadPosition;
import io.belay.fanout.ReaderException;
import io.belay.fanout.ResumeFile;
import io.belay.fanout.WhenGone;
import io.belay.fixture.Cluster;
import io.belay.fixture.JournalContent;
import io.belay.journal.Cycle;
import io.belay.journal.JournalFiles;
import io.belay.node.NodeConfig;
import io.belay.node.RunningNode;
import io.belay.transport.Await;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Lists, moves and forgets readers, including those whose position is out of range. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Execution(ExecutionMode.CONCURRENT) // Most of the time they wait for nodes.
@Tag("slow")
class ReaderPositionsTest
{
    private static final String ETH = "ETH-USD";
    private static final int LONG_FRAME = 900_000;

    @TempDir
    private Path directory;
    private Cluster cluster;
    private RunningNode alpha;
    private BelayClient client;
    private Path file;
    private final List<String> received = new ArrayList<>();

    @AfterEach
    void stop()
    {
        cluster.close();
    }

    private void start(final String... settings)
    {
        file = directory.resolve("place");
        cluster = Cluster.onMachines(directory)
            .with("belay.markets", BTC + "," + ETH);
        cluster.start(BETA);
        alpha = cluster.start(ALPHA, settings);
        alpha.awaitLive(BTC);
        alpha.awaitLive(ETH);
        client = cluster.closeLater(BelayClient.connect(cluster.machine(ALPHA).clientContext()));
    }

    /** Appends frames, and returns a time between them and any later frames. */
    private Instant append(final String market, final int count, final int length)
    {
        final AtomicLong txid = new AtomicLong();
        long ms = 0;
        for (int i = 0; i < count; i++)
        {
            final Outcome outcome = client.market(market).appendAndAwait(new UnsafeBuffer(new byte[length]), 0, length);
            assertTrue(outcome.isDurable(), outcome::toString);
            txid.set(outcome.txid());
            ms = outcome.hlc() >>> 16;
        }

        final Instant behind = Instant.ofEpochMilli(ms + 1);
        Await.until("they are past", () -> Instant.now().isAfter(behind) && txid.get() == alpha.market(market).committedTxid());
        assertEquals(txid.get() + 1, BelayReader.extents(local(), null).get(market).nextTxid(), "the last frame is committed");

        return behind;
    }

    private BelayReader.Context local()
    {
        return new BelayReader.Context().aeronDirectoryName(cluster.machine(ALPHA).aeronDirectory());
    }

    private CommandRun run(final String line)
    {
        return CommandRun.of(
            Stream.concat(Stream.of(line.split(" ")), Stream.of("--aeron-dir", cluster.machine(ALPHA).aeronDirectory()))
            .map((word) -> "FILE".equals(word) ? file.toString() : word).toArray(String[]::new));
    }

    private void expect(final int code, final String words, final String line)
    {
        final CommandRun run = run(line);
        assertTrue(code == run.code() && (run.out() + run.err()).contains(words), run::toString);
    }

    private BelayReader connect(final BelayReader.Context context, final WhenGone whenGone)
    {
        received.clear();

        return BelayReader.connect(
            context.whenGone(whenGone).jumpHandler((jump) -> received.add(jump.market() + " jumps, " + jump.cause())));
    }

    private void readUntil(final BelayReader reader, final String... words)
    {
        Await.until(String.join(", ", words), () ->
        {
            final long before = frameCount();
            final int count = reader.await((frame) -> received.add(frame.market() + " " + frame.txid()), 10, 1_000_000);
            assertEquals(frameCount() - before, count);

            return received.containsAll(List.of(words));
        }, received::toString);
    }

    private long frameCount()
    {
        return received.stream().filter((line) -> !line.contains("jumps")).count();
    }

    private List<String> receivedOf(final String market)
    {
        return received.stream().filter((line) -> line.startsWith(market)).map((line) -> line.substring(market.length() + 1))
            .toList();
    }

    private long oldestTxid()
    {
        return JournalContent.of(alpha.directory()).frames(BTC).get(0).txid();
    }

    @Test
    void shouldRetainFilesForStoppedReaderUntilForgotten()
    {
        start("belay.journal.retention.bytes", "4m", "belay.readers.keep.bytes", "64m");
        assertEquals(4, CommandRun.of("readers", "--aeron-dir", directory.toString()).code());
        expect(0, "no readers", "readers");
        expect(6, "has the name 'risk'", "readers forget risk");
        append(BTC, 2, 8);
        final String longName = "a-name-that-is-much-too-long-for-a-column-of-any-table-we-print";
        try (BelayReader reader = BelayReader.connect(local().name("risk"));
            BelayReader other = BelayReader.connect(local().name(longName).markets(ETH)))
        {
            readUntil(reader, "BTC-USD 2");
            expect(1, "is still running", "readers forget risk");
            expect(0, "\n- " + longName, "readers list");
            assertTrue(run("readers --places").out().lines().allMatch((line) -> line.length() <= 80), other::nodeName);
        }

        append(BTC, 14, LONG_FRAME);
        Await.until("files are kept", () -> run("readers").out().matches("(?s).*\nrisk +alpha +gone +14 +\\S+ +[\\d.]+M\n.*"),
            () -> run("readers"));
        assertTrue(run("readers --places").out().matches("(?s).*\nrisk +BTC-USD +2 +14\n.*"));
        expect(0, "\"node\":\"alpha\",\"lagKnown\":true,\"places\":[{\"market\":\"BTC-USD\",\"txid\":2,\"lagFrames\":14},",
            "readers --format json");

        expect(0, "forgot reader 'risk'", "readers forget risk");
        assertFalse(run("readers").out().contains("risk"));
        Await.until("old files are gone", () -> oldestTxid() > 3);
    }

    @Test
    void shouldMovePositionAndReportEffect() throws IOException
    {
        start();
        append(ETH, 2, 8);
        append(BTC, 10, LONG_FRAME);
        final Instant time = append(BTC, 1, LONG_FRAME);
        append(ETH, 1, 8);
        final Instant late = append(BTC, 9, LONG_FRAME);
        expect(6, file + " does not exist", "readers move --resume FILE --to oldest");
        expect(0, "txid=3", "read --all --resume FILE --payload none --limit 23");
        expect(2, "--to must be oldest", "readers move --resume FILE --to 7");
        expect(2, "txids are per market", "readers move --resume FILE --to txid:7");
        expect(6, "has no txid 22 yet", "readers move --resume FILE --market BTC-USD --to txid:22");
        expect(6, "has no market XRP", "readers move --resume FILE --market XRP --to oldest");
        try (ResumeFile used = ResumeFile.open(file))
        {
            expect(6, "is in use", "readers move --resume FILE --to oldest");
            assertEquals(20, used.load().get(BTC).txid());
        }

        final String before = Files.readString(file);
        expect(0, "would move BTC-USD: next txid 1, was 21; read again: 20 frames, 1 to 20\n",
            "readers move --resume FILE --to oldest --dry-run");
        assertEquals(before, Files.readString(file));

        expect(0, """
            moved BTC-USD: next txid 12, was 21; read again: 9 frames, 12 to 20
            moved ETH-USD: next txid 3, was 4; read again: txid 3
            """, "readers move --resume FILE --to " + time);
        expect(0, "BTC-USD txid=12 ", "read --resume FILE --market BTC-USD --payload none --limit 1");
        expect(0, "next txid 15, was 13; skipped: 2 frames, 13 to 14",
            "readers move --resume FILE --market BTC-USD --to txid:15");
        expect(0, "ETH-USD txid=3 ", "read --resume FILE --market ETH-USD --limit 1");
        expect(0, "\"fromTxid\":15,\"toTxid\":21,\"skippedFrames\":6", "readers move --resume FILE --to newest --format json");
        append(BTC, 1, 8);
        expect(0, "BTC-USD txid=21 ", "read --resume FILE --limit 1");

        corruptFirstFile();
        assertEquals(new MarketExtent(1, 21, 22), BelayReader.extents(local(), late).get(BTC), "its summary was enough");
        expect(3, "", "readers move --resume FILE --to 2020-01-01");
    }

    private void corruptFirstFile() throws IOException
    {
        final Path journal = NodeConfig.journalIn(alpha.directory());
        Await.until("the first file is sealed", () -> null != firstCycle(journal).summary());
        try (FileChannel channel = FileChannel.open(firstCycle(journal).path(), StandardOpenOption.WRITE))
        {
            channel.write(ByteBuffer.wrap(new byte[] {1, 2, 3}), LONG_FRAME / 2);
        }
    }

    private static Cycle firstCycle(final Path journal)
    {
        return assertDoesNotThrow(() -> JournalFiles.open(journal)).cycles().get(0);
    }

    @Test
    void shouldResetPositionOnlyInMarketAffectedByRetention()
    {
        start("belay.journal.retention.bytes", "4m");
        append(ETH, 1, 8);
        append(BTC, 1, 8);
        expect(0, "txid=1", "read --all --resume FILE --limit 2");
        try (BelayReader overtaken = connect(local(), WhenGone.OLDEST))
        {
            append(BTC, 19, LONG_FRAME);
            Await.until("old files are gone", () -> oldestTxid() > 10);
            append(ETH, 2, 8);
            readUntil(overtaken, "BTC-USD 20", "ETH-USD 3");
            assertEquals(List.of("jumps, RETIRED", "2", "3"), receivedOf(ETH));
            assertEquals("jumps, RETIRED", receivedOf(BTC).get(0));
        }

        final Map<String, ReadPosition> places;
        try (ResumeFile resume = ResumeFile.open(file))
        {
            places = resume.load();
        }

        for (final BelayReader.Context context : List.of(local(), local().from(cluster.machine(ALPHA).serveReaders())))
        {
            context.positions(places).name("risk");
            try (BelayReader reader = connect(context, WhenGone.STOP))
            {
                assertEquals(BTC, assertThrows(ReaderException.class, () -> readUntil(reader, "BTC-USD 20")).market());
            }

            try (BelayReader reader = connect(context, WhenGone.OLDEST))
            {
                readUntil(reader, "BTC-USD 20", "ETH-USD 3");
                assertEquals("jumps, RETIRED", receivedOf(BTC).get(0));
                assertEquals(List.of("2", "3"), receivedOf(ETH));
                assertEquals(1, reader.jumpCount());
            }

            try (BelayReader reader = connect(context, WhenGone.NEWEST))
            {
                readUntil(reader, "BTC-USD jumps, RETIRED", "ETH-USD 3");
                final long next = alpha.market(BTC).txid() + 1;
                append(BTC, 1, 8);
                readUntil(reader, "BTC-USD " + next);
                assertEquals(List.of("jumps, RETIRED", "" + next), receivedOf(BTC));
                assertEquals(List.of("2", "3"), receivedOf(ETH));
            }
        }

        expect(6, "retention has deleted", "read --resume FILE --market BTC-USD --limit 1");
        expect(0, "needs --archive", "readers move --resume FILE --market BTC-USD --to txid:2 --dry-run");
        expect(0, "belay: market 'BTC-USD' jumps from txid 1 to the oldest retained frame",
            "read --resume FILE --market BTC-USD --payload none --limit 1 --when-gone oldest");
        expect(0, "moved BTC-USD", "readers move --resume FILE --to oldest");
        expect(0, "BTC-USD txid=", "read --resume FILE --market BTC-USD --payload none --limit 1");
    }

    @Test
    void shouldResetPositionOnlyInDivergedMarket()
    {
        start();
        expect(2, "cannot skip frames", "read --journal FILE --when-gone newest");
        assertThrows(IllegalArgumentException.class, () -> connect(local().journal(file), WhenGone.OLDEST));
        append(BTC, 2, 8);
        append(ETH, 2, 8);
        final ReadPosition real;
        try (BelayReader reader = BelayReader.connect(local()))
        {
            readUntil(reader, "BTC-USD 2");
            real = reader.positions().get(BTC);
        }

        final String server = cluster.machine(ALPHA).serveReaders();
        final ReadPosition beyondTheEnd = new ReadPosition(real.epoch(), 900, 800);
        final ReadPosition ofAnotherTime = new ReadPosition(real.epoch(), real.position(), real.txid(), real.hlc() - 1);
        for (final ReadPosition place : List.of(beyondTheEnd, ofAnotherTime))
        {
            try (BelayReader reader = connect(local().from(server).positions(Map.of(BTC, place)), WhenGone.OLDEST))
            {
                readUntil(reader, "BTC-USD 2", "ETH-USD 2");
                assertEquals(List.of("jumps, ANOTHER_HISTORY", "1", "2"), receivedOf(BTC));
                assertEquals(List.of("1", "2"), receivedOf(ETH));
            }

            try (BelayReader reader = connect(local().positions(Map.of(BTC, place)), WhenGone.NEWEST))
            {
                readUntil(reader, "BTC-USD jumps, ANOTHER_HISTORY", "ETH-USD 2");
                assertEquals(List.of("1", "2"), receivedOf(ETH));
                Await.until("the position has the last txid", () -> 0 == reader.poll((frame) -> fail(frame.market()), 10) &&
                    2 == reader.positions().get(BTC).txid(), () -> reader.positions().toString());
                assertEquals(1, receivedOf(BTC).size());
            }
        }
    }
}
