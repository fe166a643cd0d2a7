package io.belay.system;

import static io.belay.node.Cluster.ALPHA;
import static io.belay.node.Cluster.BETA;
import static io.belay.node.Cluster.GAMMA;
import static io.belay.system.Site.BTC;
import static io.belay.system.Site.belay;
import static io.belay.system.Site.expect;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.belay.files.s3.S3Proxy;
import io.belay.node.JournalContent;
import io.belay.node.config.FilesKeys;
import io.belay.transport.Await;
import io.belay.wire.MarketId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes, with real processes that write a cold tier, and markets that come back from it. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class ColdTierTest
{
    private static final int LARGE = 900_000;

    @TempDir
    private Path directory;
    private Path cold;
    private Path copy;
    private Site site;

    @BeforeEach
    void prepare() throws IOException
    {
        cold = Files.createDirectory(directory.resolve("cold"));
        copy = directory.resolve("copy");
        site = new Site(directory);
        site.cluster.with(FilesKeys.COLD, cold.toString());
    }

    @AfterEach
    void stop()
    {
        site.close();
    }

    private void awaitPlan(final Object from, final String words)
    {
        final Supplier<CommandRun> plan =
            () -> belay("rebuild", copy, "--from", from, "--dry-run", "--config", site.cluster.file(ALPHA));
        Await.until("the plan has " + words, () -> plan.get().out().contains(words), () -> plan.get() + site.said());
    }

    private void awaitStored(final Object from, final long txid)
    {
        awaitPlan(from, "storedTxid=" + txid + " ");
    }

    private static List<Path> objects(final Path folder, final String suffix)
    {
        final File[] files = folder.resolve(MarketId.toHex(MarketId.of(BTC))).toFile().listFiles();

        return null == files ? List.of() :
            Stream.of(files).map(File::toPath).filter((file) -> file.toString().endsWith(suffix)).sorted().toList();
    }

    private static List<JournalContent.Item> frames(final Path node)
    {
        return JournalContent.of(node).frames(BTC);
    }

    @Test
    void shouldRefuseToRunWithoutAPlaceOrAsTheSecondInAFolder()
    {
        expect(2, "there is nothing to do", site.files(ALPHA, "run", "-Dbelay.files.cold="));
        expect(2, "did you mean 'belay.files.rate'", site.files(ALPHA, "run", "-Dbelay.files.rat=1m"));
        expect(2, "a directory or s3://", site.files(ALPHA, "run", "-Dbelay.files.cold=gs://bucket"));
        expect(2, "already used by another setting",
            site.files(ALPHA, "run", "-Dbelay.node.alpha.files=" + site.cluster.get("belay.node.beta.endpoint")));
        expect(6, "is not a directory: create it, or mount its disk", site.files(ALPHA, "run", "-Dbelay.files.cold=" + copy));

        site.runFiles(ALPHA).awaitLine("belay: cold tier: retrying after error: node 'alpha' does not use");
        expect(6, "another 'belay files' process is using", site.files(ALPHA, "run"));
    }

    @Test
    void shouldRefuseARebuildThatCannotBeAndLeaveNoJournal() throws IOException
    {
        expect(6, "contains no market", belay("rebuild", copy, "--from", cold));
        site.startNodes();
        final Child process = site.runFiles(ALPHA);
        awaitStored(cold, site.append(ALPHA, 1_000, 100));
        assertEquals(143, process.terminate());

        expect(6, "already exists and is not empty", belay("rebuild", site.alpha.directory(), "--from", cold));
        expect(2, "--to must be txid:N", belay("rebuild", copy, "--from", cold, "--to", "17"));
        expect(6, "is after the last txid in the cold tier, 1000",
            belay("rebuild", copy, "--from", cold, "--to", "txid:1001"));
        expect(6, "is before the market's first entry",
            belay("rebuild", copy, "--from", cold, "--to", "2020-01-01", "--market", BTC));
        expect(6, "the market has no entries", belay("rebuild", copy, "--from", cold, "--market", "ETH-USD"));
        final Path rest = objects(cold, ".rest").get(0);
        final byte[] good = Files.readAllBytes(rest);
        Files.write(rest, Arrays.copyOf(good, good.length - 1));
        expect(3, rest.getFileName().toString(), belay("rebuild", copy, "--from", cold));
        assertArrayEquals(new String[]{ ".rebuilding" }, copy.toFile().list());

        Files.write(rest, good);
        expect(0, "lastTxid=500 ", belay("rebuild", copy, "--from", cold, "--to", "txid:500"));
        assertEquals(frames(site.alpha.directory()).subList(0, 500), frames(copy));
    }

    @Test
    void shouldWriteNothingIntoTheColdTierOfAnotherCluster()
    {
        site.startNodes();
        site.runFiles(ALPHA);
        awaitStored(cold, site.append(ALPHA, 10, 100));
        site.burn();
        final List<Path> before = objects(cold, "");
        site.startNodes();

        final Child process = site.runFiles(ALPHA);

        assertEquals(6, process.awaitExit());
        assertTrue(process.output().contains("from another cluster"), process::output);
        assertEquals(before, objects(cold, ""));
    }

    @Test
    void shouldFillAStoreThatWasEmptiedAndCutOneMarketOfSeveral() throws IOException
    {
        site.cluster.with("belay.markets", BTC + ",QUIET");
        site.startNodes();
        final Child process = site.runFiles(ALPHA);
        awaitStored(cold, site.append(ALPHA, 100, 100));
        awaitPlan(cold, "plan QUIET");
        Files.move(cold, directory.resolve("dead disk"));
        Files.createDirectory(cold);

        process.awaitLine("belay: cold tier: WARNING market 'BTC-USD' cannot be rebuilt from " + cold);
        awaitStored(cold, 100);
        awaitPlan(cold, "plan QUIET");
        expect(2, "use --to BTC-USD=txid:50", belay("rebuild", copy, "--from", cold, "--to", "txid:50"));
        expect(0, "WARNING QUIET in this cold tier would not be rebuilt",
            belay("rebuild", copy, "--from", cold, "--market", BTC, "--accept-loss", "--dry-run"));
        expect(0, "rebuilt QUIET", belay("rebuild", copy, "--from", cold, "--to", BTC + "=txid:50", "--accept-loss"));
        final CommandRun dry = belay("rebuild", copy, "--from", cold, "--to", BTC + "=txid:50", "--accept-loss", "--dry-run");
        expect(0, "'BTC-USD' would lose all frames after txid:50, and any frames that were acknowledged after txid", dry);
        expect(0, "without --dry-run the rebuild would be refused with exit status 6", dry);
        assertEquals(50, frames(copy).size());
    }

    @Test
    void shouldMakeTheSameSegmentAtBothNodesOverHandOverKillAndPromotion() throws IOException
    {
        final Path other = Files.createDirectory(directory.resolve("other"));
        site.startNodes();
        site.runFiles(ALPHA);
        final Child killed = site.runFiles(BETA, "-Dbelay.files.cold=" + other);
        site.append(ALPHA, 20_000, 40);
        site.operate("handover", ALPHA, "--to", BETA);
        awaitStored(other, site.append(BETA, 20_000, 40));
        killed.kill();
        site.beta.crash();
        site.alpha.awaitState(BTC, "OWNER_SILENT");
        site.operate("promote", ALPHA);
        site.append(ALPHA, 10_000, 40);
        site.beta.close();
        site.beta = site.cluster.start(BETA);
        site.runFiles(BETA, "-Dbelay.files.cold=" + other);
        site.alpha.awaitOwner(BTC, 2);
        final long last = site.append(ALPHA, 20_000, 40);

        awaitStored(cold, last);
        awaitStored(other, last);
        final Path segment = objects(cold, ".segment").get(0);
        assertEquals(-1, Files.mismatch(segment, other.resolve(cold.relativize(segment))));
        expect(0, "is only for reading", belay("rebuild", copy, "--from", other));
        expect(0, "", belay("verify", copy));
        assertEquals(frames(site.beta.directory()), frames(copy));
    }

    @Test
    void shouldBringAMarketBackFromS3WhenBothDisksAreLostAndGoOnThere() throws IOException
    {
        try (S3Proxy s3 = S3Proxy.start(Files.createDirectory(directory.resolve("s3"))))
        {
            final Path keys = Files.write(directory.resolve("keys"), List.of(
                "aws_access_key_id=" + s3.environment().get("AWS_ACCESS_KEY_ID"),
                "aws_secret_access_key=" + s3.environment().get("AWS_SECRET_ACCESS_KEY")));
            Files.setPosixFilePermissions(keys, PosixFilePermissions.fromString("rw-------"));
            final String bucket = s3.newBucket() + "/site one";
            site.cluster.with(FilesKeys.COLD, bucket).with("belay.files.s3.endpoint", s3.endpoint().toString())
                .with("belay.files.s3.keys.file", keys.toString());
            site.startNodes();
            site.runFiles(ALPHA);
            site.runFiles(BETA);
            awaitStored(bucket, site.append(ALPHA, 3_000, 100));
            final List<JournalContent.Item> before = frames(site.alpha.directory());
            site.burn();

            final Path config = site.cluster.file(ALPHA);
            expect(0, "start the node with id 2", belay("rebuild", site.cluster.directoryOf(BETA), "--from", bucket,
                "--accept-loss", "--node-id", 2, "--config", config));
            site.beta = site.cluster.start(BETA);
            site.beta.awaitOwner(BTC, 1);
            assertEquals(3_001, site.append(BETA, 1, 100));
            site.alpha = site.cluster.start(ALPHA);
            site.beta.awaitOwner(BTC, 2);
            site.runFiles(ALPHA);
            awaitStored(bucket, site.append(BETA, 99, 100));

            expect(0, "lastTxid=3100 ", belay("rebuild", copy, "--from", bucket, "--config", config));
            assertEquals(before, frames(copy).subList(0, 3_000));
            assertEquals(frames(site.alpha.directory()), frames(copy));
        }
    }

    @Test
    void shouldNameAGapAndBridgeItWithASnapshotAlsoFromAPeer() throws IOException
    {
        site.cluster.with("belay.journal.retention.bytes", "4m");
        site.startNodes();
        final Child first = site.runFiles(ALPHA);
        awaitStored(cold, site.append(ALPHA, 2, LARGE));
        first.kill();
        final long last = site.append(ALPHA, 16, LARGE);
        site.awaitRetired(site.alpha, 4);
        site.runFiles(ALPHA).awaitLine("belay: cold tier: GAP in market 'BTC-USD'");
        awaitPlan(cold, "with txids 3 to ");
        expect(6, "no snapshot covers them", belay("rebuild", copy, "--from", cold));

        site.snapshot(last);
        awaitStored(cold, site.append(ALPHA, 1, 100));
        expect(0, "snapshotTxid=18", belay("rebuild", site.cluster.directoryOf(GAMMA), "--accept-loss",
            "--from", site.cluster.get("belay.node.alpha.files"), "--config", site.cluster.file(ALPHA)));
        site.burn();
        Files.move(site.cluster.directoryOf(GAMMA), site.cluster.directoryOf(ALPHA));
        site.startNodes();

        assertEquals(20, site.append(ALPHA, 1, 100));
        expect(0, "txid=18", belay("restore", site.beta.directory(), "--market", BTC, "--out", copy));
        assertEquals("as of 18", Files.readString(copy));
    }

    @Test
    void shouldWaitForAStoreThatIsAwayWhileTheNodeKeepsItsFramesAndGiveThemToALateReader() throws IOException
    {
        site.cluster.with("belay.journal.retention.bytes", "4m").with("belay.readers.keep.bytes", "1g");
        site.startNodes();
        final Child process = site.runFiles(ALPHA);
        awaitStored(cold, site.append(ALPHA, 1, 100));
        Files.move(cold, directory.resolve("unmounted"));
        site.append(ALPHA, 1, 100);
        process.awaitLine("belay: cold tier: retrying after error: " + cold + " is not a directory");
        final long last = site.append(ALPHA, 16, LARGE);
        Await.until("files are kept for it",
            () -> belay("status", site.alpha.directory()).out().matches("(?s).*files-alpha [^\\n]*M\\n.*"));
        Files.move(directory.resolve("unmounted"), cold);
        awaitStored(cold, last);
        site.awaitRetired(site.alpha, 4);
        site.append(ALPHA, 2, 100);

        final CommandRun read = belay("read", "--aeron-dir", site.cluster.aeronDirectory(), "--all", "--archive", cold,
            "--limit", 20, "--payload", "none");

        assertEquals(IntStream.rangeClosed(1, 20).mapToObj((txid) -> "txid=" + txid).toList(),
            read.out().lines().map((line) -> line.split(" ", -1)[2]).toList(), read::toString);
    }
}
