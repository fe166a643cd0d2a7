package io.belay.cli.files;

import static io.belay.fixture.Cluster.BTC;
import static io.belay.fixture.Commands.belay;
import static io.belay.fixture.Commands.expect;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import com.sun.net.httpserver.HttpServer;
import io.belay.cli.Belay;
import io.belay.files.cold.ColdDirectory;
import io.belay.files.cold.MarketHistoryFixture;
import io.belay.files.cold.Rehearsal;
import io.belay.fixture.JournalContent;
import io.belay.journal.HlcText;
import io.belay.journal.JournalFiles;
import io.belay.journal.MarketHistory;
import io.belay.journal.Markets;
import io.belay.system.CommandRun;
import io.belay.wire.Entry;
import io.belay.wire.Epoch;
import io.belay.wire.MarketId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code belay rebuild} on cold tiers that are made object by object. A frame's txid is its position less 2. */
@Tag("slow")
class RebuildCommandTest
{
    private static final String ETH = "ETH-USD";
    private static final long HOUR_MS = 3_600_000;

    private final MarketHistoryFixture btc = MarketHistoryFixture.of(BTC, 60);
    private final MarketHistoryFixture eth = MarketHistoryFixture.of(ETH, 20);

    @TempDir
    private Path directory;
    private ColdDirectory cold;
    private Path target;

    @BeforeEach
    void prepare() throws IOException
    {
        cold = new ColdDirectory(directory.resolve("cold"));
        target = directory.resolve("new");
        cold.origin(BTC);
    }

    private CommandRun rebuild(final Object... options)
    {
        return belay(Stream.concat(Stream.of("rebuild", target, "--from", cold), Stream.of(options)).toArray());
    }

    private static void expectAll(final int code, final CommandRun run, final String... texts)
    {
        Stream.of(texts).forEach((text) -> expect(code, text, run));
    }

    private void assertFrames(final long first, final long last)
    {
        expect(0, "", belay("verify", target));
        assertEquals(LongStream.rangeClosed(first, last).boxed().toList(),
            JournalContent.of(target).frames(BTC).stream().map(JournalContent.Item::txid).toList());
    }

    private MarketHistory history(final String market) throws IOException
    {
        final Markets markets = new Markets();
        JournalFiles.open(target.resolve("journal")).replayInto(markets);

        return markets.get(MarketId.of(market));
    }

    private String restored() throws IOException
    {
        expect(0, "", belay("restore", target, "--market", BTC, "--out", directory.resolve("state")));

        return Files.readString(directory.resolve("state"));
    }

    /** Leaves a rebuild that has failed after position 32, and a repaired cold tier. */
    private void interrupt(final Object... options) throws IOException
    {
        cold.segment(btc, 1, 16);
        cold.segment(btc, 17, 32);
        final Path last = cold.segment(btc, 33, 60);
        final byte[] good = ColdDirectory.corrupt(last);
        expect(3, "run it again to resume", rebuild(options));
        Files.write(last, good);
    }

    @Test
    void shouldRefuseWrongOptions() throws IOException
    {
        cold.segment(btc, 1, 60);

        expect(2, "--history must be", rebuild("--history", "3.1"));
        expect(2, "--history must be", rebuild("--history", BTC + "=newest"));
        expect(2, "--history names 'X'", rebuild("--history", "X=highest"));
        expect(2, "is not a number with a unit", rebuild("--retry-timeout", "5"));
        expect(2, "belay.markets", rebuild("-Dbelay.markets=" + "x".repeat(65)));
        expect(2, "belay.journal.cycle.length", rebuild("-Dbelay.journal.cycle.length=1m"));
        expect(6, "they end in [1.1]", rebuild("--history", BTC + "=9.1"));
        expect(6, "none of these markets has an outranked history", rebuild("--history", "outranked"));
        expect(6, "that is not excluded", rebuild("--exclude-market", BTC));
        assertFalse(Files.exists(target));
    }

    /** Retention deletes whole files, so a single large file would take the newest frames with it. */
    @Test
    void shouldWriteFilesOfTheConfiguredLength() throws IOException
    {
        IntStream.range(0, 12).forEach((i) -> btc.frame(new byte[1_000_000]));
        cold.segment(btc, 1, btc.last());

        expect(0, "rebuilt " + BTC, rebuild("-Dbelay.journal.cycle.length=4m"));

        assertFrames(1, 70);
        final List<Path> files = JournalFiles.open(target.resolve("journal")).paths();
        assertTrue(files.size() >= 4, files::toString);
    }

    @Test
    void shouldRefuseToOmitAMarketThatIsConfiguredOrHasLostItsEntries() throws IOException
    {
        cold.segment(btc, 1, 60);
        Files.writeString(Files.createDirectory(directory.resolve("cold/announced")).resolve("file"), "no market");
        expect(0, "plan BTC-USD", rebuild("--dry-run"));

        expectAll(6, rebuild("-Dbelay.markets=BTC-USD,ETH-USD", "--dry-run"),
            "market 'ETH-USD' cannot be rebuilt: the market has no entries", "add --exclude-market ETH-USD");
        cold.origin(ETH);
        expect(6, "market 'ETH-USD' cannot be rebuilt", rebuild());
        expectAll(0, rebuild("--exclude-market", ETH, "--accept-loss"), "WARNING ETH-USD in this cold tier", "rebuilt BTC-USD " +
            "lastTxid=58 ");
    }

    @Test
    void shouldNameAMarketThatCannotBeReadAndRebuildTheOthersOnRequest() throws IOException
    {
        cold.segment(btc, 1, 60);
        final Path folder = cold.segment(eth, 1, 20).getParent();
        Files.createSymbolicLink(folder, Files.move(folder, directory.resolve("elsewhere")));

        expectAll(6, rebuild(), folder + " is a symbolic link", "name them with --market");
        expect(6, "may contain more markets", rebuild("-Dbelay.markets=BTC-USD"));
        expect(6, "market 'ETH-USD' cannot be rebuilt: " + folder, rebuild("-Dbelay.markets=BTC-USD,ETH-USD"));
        expect(0, "plan BTC-USD", rebuild("--market", BTC, "--accept-loss", "--dry-run"));
        expect(0, "rebuilt BTC-USD", rebuild("-Dbelay.markets=BTC-USD,ETH-USD", "--exclude-market", ETH));
    }

    @Test
    void shouldTakeALostNameFromTheConfigurationAndMentionAMarketThatBeganLater() throws IOException
    {
        cold.segment(btc, 1, 60);
        cold.segment(eth, 1, 20);
        final String id = MarketId.toHex(MarketId.of(ETH));

        expectAll(6, rebuild(), "has lost the object with the market's name", "--exclude-market " + id);
        expect(0, "plan BTC-USD", rebuild("--exclude-market", id, "--dry-run"));
        expect(0, "plan ETH-USD", rebuild("-Dbelay.markets=ETH-USD", "--dry-run"));
        expect(6, "BTC-USD, ETH-USD had no entry yet", rebuild("-Dbelay.markets=ETH-USD", "--to", "2020-01-01"));
    }

    @Test
    void shouldOutlastThrottlingThatExhaustsTheClientsOwnRetries() throws IOException
    {
        final StringWriter err = new StringWriter();
        final HttpServer s3 = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        s3.createContext("/", (exchange) ->
        {
            final boolean isOver = err.toString().contains("retrying for");
            final byte[] body = (isOver ? "<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>" :
                "<Error><Code>SlowDown</Code></Error>").getBytes(UTF_8);
            exchange.sendResponseHeaders(isOver ? 200 : 503, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        final Path keys = Files.write(directory.resolve("keys"), List.of("aws_access_key_id=id", "aws_secret_access_key=key"));
        Files.setPosixFilePermissions(keys, PosixFilePermissions.fromString("rw-------"));
        final String[] args = {
            "rebuild", target.toString(), "--from", "s3://bucket/site", "--retry-timeout", "1m",
            "-Dbelay.files.s3.keys.file=" + keys, "-Dbelay.files.s3.region=us-east-1",
            "-Dbelay.files.s3.endpoint=http://127.0.0.1:" + s3.getAddress().getPort() };
        s3.start();
        try
        {
            assertEquals(6, Belay.commandLineFor(args).setErr(new PrintWriter(err)).execute(args));
        }
        finally
        {
            s3.stop(0);
        }

        assertTrue(err.toString().contains("SlowDown") && err.toString().contains("contains no market"), err::toString);
    }

    @Test
    void shouldPredictEndOfPointInTimeRecovery() throws IOException
    {
        cold.segment(btc, 1, 32);
        cold.segment(btc, 33, 60);
        final String time = HlcText.instant(Entry.hlc(btc.entries(40, 40).get(0), 0));

        expectAll(0, rebuild("--to", time, "--dry-run"), "storedTxid=58 ", "endTxid=38 endTime=" + time, "after txid 38;");
        expect(0, "lastTxid=38 lastTime=" + time, rebuild("--to", time));
    }

    @Test
    void shouldFailRatherThanEndEarlierOrStartLaterBecauseOfACorruptObject() throws IOException
    {
        cold.segment(btc, 1, 16);
        final Path middle = cold.segment(btc, 17, 32);
        final Path last = cold.segment(btc, 33, 60);
        final byte[] good = ColdDirectory.corrupt(middle);
        expect(3, middle.getFileName().toString(), rebuild("--after-gap"));

        Files.write(middle, good);
        Files.write(last, new byte[0]);
        expect(3, last.getFileName().toString(), rebuild("--dry-run"));
        expect(0, "lastTxid=20 ", rebuild("--to", "txid:20"));
    }

    @Test
    void shouldReplaceCorruptObjectsWithDuplicatesAndOverlappingObjects() throws IOException
    {
        Files.write(cold.partialSegment(btc, 1, 16), new byte[0]); // Of two objects with the same range, the partial segment is
                                                                   // read first.
        cold.segment(btc, 1, 16);
        ColdDirectory.corrupt(cold.segment(btc, 17, 60));
        cold.partialSegment(btc, 17, 40);
        cold.partialSegment(btc, 30, 60);

        final CommandRun run = expect(0, "rebuilt BTC-USD lastTxid=58 ", rebuild());

        assertEquals(2, run.err().lines().filter((line) -> line.contains("is rebuilt without a corrupt object")).count(),
            run::err);
        assertFrames(1, 58);
    }

    @Test
    void shouldBridgeACorruptSegmentWithALaterSnapshot() throws IOException
    {
        cold.segment(btc, 1, 16);
        ColdDirectory.corrupt(cold.segment(btc, 17, 32));
        cold.segment(btc, 33, 60);
        cold.snapshot(btc, 40);

        expectAll(0, rebuild("--accept-loss"), "later than planned, at the snapshot of txid 38", "lastTxid=58 ");
        expect(0, "", belay("verify", target));
        assertEquals(38, history(BTC).chain().baseTxid());
        assertEquals("state 40", restored());
    }

    @Test
    void shouldFailForACorruptSnapshotOnlyIfNoOtherServes() throws IOException
    {
        cold.segment(btc, 17, 60);
        ColdDirectory.corrupt(cold.snapshot(btc, 20));
        expect(3, ".snapshot", rebuild());

        cold.snapshot(btc, 30);
        ColdDirectory.corrupt(cold.snapshot(btc, 40));
        expectAll(0, rebuild(), "firstTxid=19 ", "snapshotTxid=28", "is rebuilt without a corrupt object");
        assertFrames(19, 58);
        assertEquals("state 30", restored());
    }

    @Test
    void shouldStartAtNewestIntactSnapshotBeforeTarget() throws IOException
    {
        cold.segment(btc, 1, 60);
        cold.snapshot(btc, 20);
        cold.snapshot(btc, 30);
        ColdDirectory.corrupt(cold.snapshot(btc, 40));
        cold.snapshot(btc, 50);

        expect(0, "firstTxid=49 ", rebuild("--newest-snapshot", "--dry-run"));
        expect(0, "firstTxid=1 ", rebuild("--newest-snapshot", "--to", "txid:17", "--dry-run"));
        expect(0, "snapshotTxid=28", rebuild("--newest-snapshot", "--to", "txid:45"));
        assertFrames(29, 45);
    }

    @Test
    void shouldResumeWithoutRereadingRestoredEntries() throws IOException
    {
        interrupt();
        ColdDirectory.corrupt(cold.segment(btc, 1, 16));

        expectAll(0, rebuild("--accept-loss"), "after 32 entries", "lastTxid=58 ");
        assertFrames(1, 58);
        assertFalse(Files.exists(target.resolve(".rebuilding")));
    }

    @Test
    void shouldResumeARebuildThatWasKilledWhileItMovedItsFiles() throws IOException
    {
        cold.segment(btc, 1, 60);
        cold.snapshot(btc, 40);
        expect(0, "", rebuild());
        Files.move(target.resolve("journal"), Files.createDirectory(target.resolve(".rebuilding")).resolve("journal"));

        expect(0, "after 60 entries", rebuild());
        assertFrames(1, 58);
        assertEquals("state 40", restored());
    }

    @Test
    void shouldStartOverForAnEarlierEnd() throws IOException
    {
        interrupt();

        expect(0, "starting over", rebuild("--to", "txid:10"));
        assertFrames(1, 10);
    }

    @Test
    void shouldStartOverForAnotherClusterWithTheSameEpochs() throws IOException
    {
        interrupt();
        cold = new ColdDirectory(directory.resolve("other"));
        cold.origin(BTC);
        cold.segment(MarketHistoryFixture.of(BTC, 2).pause(1).to(50), 1, 50);

        expect(0, "starting over", rebuild());
        assertFrames(1, 48);
    }

    @Test
    void shouldMarkARehearsalAlsoAfterAnInterruptedRecovery() throws IOException
    {
        interrupt("--accept-loss");

        final CommandRun run = expect(0, "starting over", rebuild("--rehearsal"));

        assertFalse(run.err().contains("may still be running"), run::err);
        assertTrue(Rehearsal.isMarked(history(BTC).chain().ownerJournalId(1)));
    }

    @Test
    void shouldNotMarkARecoveryAfterAnInterruptedRehearsal() throws IOException
    {
        interrupt("--rehearsal");

        expect(0, "starting over", rebuild("--accept-loss"));
        assertFalse(Rehearsal.isMarked(history(BTC).chain().ownerJournalId(1)));
    }

    @Test
    void shouldWarnBeforeItOutranksAClusterThatHasJustWritten() throws IOException
    {
        final List<Path> files = List.of(cold.origin(BTC), cold.segment(btc, 1, 60));
        expect(0, "For a test use --rehearsal", rebuild("--accept-loss", "--dry-run"));

        for (final Path file : files)
        {
            Files.setLastModifiedTime(file, FileTime.fromMillis(1));
        }

        assertFalse(expect(0, "", rebuild("--accept-loss", "--dry-run")).err().contains("--rehearsal"));
    }

    @Test
    void shouldRequireAChoiceAndEndTheConflictWithIt() throws IOException
    {
        final MarketHistoryFixture drill = btc.upTo(20).force().to(30);
        cold.segment(drill, 1, 30);
        cold.segment(btc, 21, 60);
        cold.origin(ETH);
        cold.segment(eth.upTo(20).force().to(25), 1, 25); // Production has not written to it since.

        expectAll(6, rebuild("--accept-loss"),
            "state=highest txid=26 ", "epoch=1.1 state=outranked txid=58 ", "--history outranked");
        expectAll(0, rebuild("--history", "highest", "--dry-run"), "endTxid=26 ", "endTxid=21 ");
        expectAll(0, rebuild("--history", "outranked", "--accept-loss"),
            "rebuilt BTC-USD lastTxid=58 ", "rebuilt ETH-USD lastTxid=18 ", "'ETH-USD' is rebuilt without the entries");
        assertFrames(1, 58);
        final long drillEpoch = Entry.epoch(drill.entries(30, 30).get(0), 0);
        assertTrue(history(BTC).lastEpoch() > Epoch.after(drillEpoch, 1 << 24, 1) - 2);
        assertEquals(2, history(ETH).chain().size(), "the drill's epoch is not part of it");
    }

    @Test
    void shouldListAnAbandonedHistoryAndTakeItOnRequest() throws IOException
    {
        cold.segment(btc, 1, 60);
        cold.segment(btc.upTo(20).pause(HOUR_MS).force().to(30), 21, 30);

        expectAll(0, rebuild("--dry-run"), "epoch=1.1 state=abandoned txid=58 ", "endTxid=26 ");
        expect(0, "lastTxid=58 ", rebuild("--history", BTC + "=1.1"));
        assertFrames(1, 58);
    }

    @Test
    void shouldNotHideACompetingHistoryWhoseOnlyObjectIsCorrupt() throws IOException
    {
        cold.segment(btc.upTo(20).force().to(30), 1, 30);
        final Path competitor = Files.write(cold.segment(btc, 21, 60), new byte[0]);

        expect(3, competitor.getFileName().toString(), rebuild());
        expect(0, "endTxid=26 ", rebuild("--history", "highest", "--dry-run"));
    }
}
