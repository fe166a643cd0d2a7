package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.BTC;
import static io.belay.fixture.Cluster.GAMMA;
import static io.belay.fixture.Commands.belay;
import static io.belay.fixture.Commands.expect;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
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
import io.belay.fixture.BackgroundCommand;
import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.fixture.JournalContent;
import io.belay.node.config.FilesKeys;
import io.belay.transport.Await;
import io.belay.wire.MarketId;
import org.agrona.IoUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes and processes back up markets to a cold tier, from which they are restored. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class ColdTierTest
{
    private static final int LARGE = 900_000;

    @TempDir
    private Path directory;
    private Path cold;
    private Path copy;
    private Cluster cluster;

    @BeforeEach
    void prepare() throws IOException
    {
        cold = Files.createDirectory(directory.resolve("cold"));
        copy = directory.resolve("copy");
        cluster = Cluster.withDriver(directory).withFiles()
            .with(FilesKeys.COLD, cold.toString());
    }

    @AfterEach
    void stop()
    {
        cluster.close();
    }

    private void awaitPlan(final Object from, final String words)
    {
        final Supplier<CommandRun> plan =
            () -> belay("rebuild", copy, "--from", from, "--dry-run", "--config", cluster.file(ALPHA));
        Await.until("the plan has " + words, () -> plan.get().out().contains(words), () -> plan.get() + cluster.log());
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
    void shouldRefuseToRunWithInvalidSettingsOrLockedDirectory()
    {
        expect(2, "there is nothing to do", cluster.files().command(ALPHA, "run", "-Dbelay.files.cold="));
        expect(2, "did you mean 'belay.files.rate'", cluster.files().command(ALPHA, "run", "-Dbelay.files.rat=1m"));
        expect(2, "a directory or s3://", cluster.files().command(ALPHA, "run", "-Dbelay.files.cold=gs://bucket"));
        expect(2, "already used by another setting",
            cluster.files().command(ALPHA, "run", "-Dbelay.node.alpha.files=" + cluster.get("belay.node.beta.endpoint")));
        expect(6, "is not a directory: create it, or mount its disk",
            cluster.files().command(ALPHA, "run", "-Dbelay.files.cold=" + copy));

        cluster.files().start(ALPHA).awaitLine("belay: cold tier: retrying after error: node 'alpha' does not use");
        expect(6, "another 'belay files' process is using", cluster.files().command(ALPHA, "run"));
    }

    @Test
    void shouldRefuseImpossibleRebuildAndLeaveNoJournal() throws IOException
    {
        expect(6, "contains no market", belay("rebuild", copy, "--from", cold));
        cluster.startNodes();
        final Child process = cluster.files().startInChild(ALPHA);
        awaitStored(cold, cluster.market(BTC).append(ALPHA, 1_000, 100));
        assertEquals(143, process.terminate());

        expect(6, "already exists and is not empty", belay("rebuild", cluster.alpha().directory(), "--from", cold));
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
        assertEquals(frames(cluster.alpha().directory()).subList(0, 500), frames(copy));
    }

    @Test
    void shouldWriteNothingIntoTheColdTierOfAnotherCluster()
    {
        cluster.startNodes();
        cluster.files().start(ALPHA);
        awaitStored(cold, cluster.market(BTC).append(ALPHA, 10, 100));
        cluster.destroySite();
        final List<Path> before = objects(cold, "");
        cluster.startNodes();

        final Child process = cluster.files().startInChild(ALPHA);

        assertEquals(6, process.awaitExit());
        assertTrue(process.output().contains("from another cluster"), process::output);
        assertEquals(before, objects(cold, ""));
    }

    @Test
    void shouldRefillWipedObjectStoreAndRebuildOneMarketToTxid() throws IOException
    {
        cluster.with("belay.markets", BTC + ",QUIET");
        cluster.startNodes();
        final BackgroundCommand process = cluster.files().start(ALPHA);
        awaitStored(cold, cluster.market(BTC).append(ALPHA, 100, 100));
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
        cluster.startNodes();
        cluster.files().start(ALPHA);
        final Child killed = cluster.files().startInChild(BETA, "-Dbelay.files.cold=" + other);
        cluster.market(BTC).append(ALPHA, 20_000, 40);
        cluster.market(BTC).operate("handover", ALPHA, "--to", BETA);
        awaitStored(other, cluster.market(BTC).append(BETA, 20_000, 40));
        killed.kill();
        cluster.beta().crash();
        cluster.alpha().awaitState(BTC, "OWNER_SILENT");
        cluster.market(BTC).operate("promote", ALPHA);
        cluster.market(BTC).append(ALPHA, 10_000, 40);
        cluster.beta().close();
        cluster.start(BETA);
        cluster.files().start(BETA, "-Dbelay.files.cold=" + other);
        cluster.alpha().awaitOwner(BTC, 2);
        final long last = cluster.market(BTC).append(ALPHA, 20_000, 40);

        awaitStored(cold, last);
        awaitStored(other, last);
        final Path segment = objects(cold, ".segment").get(0);
        assertEquals(-1, Files.mismatch(segment, other.resolve(cold.relativize(segment))));
        expect(0, "is only for reading", belay("rebuild", copy, "--from", other));
        expect(0, "", belay("verify", copy));
        assertEquals(frames(cluster.beta().directory()), frames(copy));
    }

    @Test
    void shouldRestoreMarketFromS3AndContinueAfterBothDisksAreLost() throws IOException
    {
        try (S3Proxy s3 = S3Proxy.start(Files.createDirectory(directory.resolve("s3"))))
        {
            final Path keys = Files.write(directory.resolve("keys"), List.of(
                "aws_access_key_id=" + s3.environment().get("AWS_ACCESS_KEY_ID"),
                "aws_secret_access_key=" + s3.environment().get("AWS_SECRET_ACCESS_KEY")));
            Files.setPosixFilePermissions(keys, PosixFilePermissions.fromString("rw-------"));
            final String bucket = s3.newBucket() + "/site one";
            cluster.with(FilesKeys.COLD, bucket).with("belay.files.s3.endpoint", s3.endpoint().toString())
                .with("belay.files.s3.keys.file", keys.toString());
            cluster.startNodes();
            cluster.files().start(ALPHA);
            cluster.files().start(BETA);
            awaitStored(bucket, cluster.market(BTC).append(ALPHA, 3_000, 100));
            final List<JournalContent.Item> before = frames(cluster.alpha().directory());
            cluster.destroySite();

            final Path config = cluster.file(ALPHA);
            expect(0, "start the node with id 2", belay("rebuild", cluster.directoryOf(BETA), "--from", bucket,
                "--accept-loss", "--node-id", 2, "--config", config));
            cluster.start(BETA);
            cluster.beta().awaitOwner(BTC, 1);
            assertEquals(3_001, cluster.market(BTC).append(BETA, 1, 100));
            cluster.start(ALPHA);
            cluster.beta().awaitOwner(BTC, 2);
            cluster.files().start(ALPHA);
            awaitStored(bucket, cluster.market(BTC).append(BETA, 99, 100));

            expect(0, "lastTxid=3100 ", belay("rebuild", copy, "--from", bucket, "--config", config));
            assertEquals(before, frames(copy).subList(0, 3_000));
            assertEquals(frames(cluster.alpha().directory()), frames(copy));
        }
    }

    @Test
    void shouldNameAGapAndBridgeItWithASnapshotAlsoFromAPeer() throws IOException
    {
        cluster.with("belay.journal.retention.bytes", "4m");
        cluster.startNodes();
        final Child first = cluster.files().startInChild(ALPHA);
        awaitStored(cold, cluster.market(BTC).append(ALPHA, 2, LARGE));
        first.kill();
        final long last = cluster.market(BTC).append(ALPHA, 16, LARGE);
        cluster.market(BTC).awaitRetired(ALPHA, 4);
        cluster.files().start(ALPHA).awaitLine("belay: cold tier: GAP in market 'BTC-USD'");
        awaitPlan(cold, "with txids 3 to ");
        expect(6, "no snapshot covers them", belay("rebuild", copy, "--from", cold));

        cluster.market(BTC).snapshot(ALPHA, last);
        awaitStored(cold, cluster.market(BTC).append(ALPHA, 1, 100));
        expect(0, "snapshotTxid=18", belay("rebuild", cluster.directoryOf(GAMMA), "--accept-loss",
            "--from", cluster.get("belay.node.alpha.files"), "--config", cluster.file(ALPHA)));
        cluster.destroySite();
        Files.move(cluster.directoryOf(GAMMA), cluster.directoryOf(ALPHA));
        cluster.startNodes();

        assertEquals(20, cluster.market(BTC).append(ALPHA, 1, 100));
        expect(0, "txid=18", belay("restore", cluster.beta().directory(), "--market", BTC, "--out", copy));
        assertEquals("as of 18", Files.readString(copy));
    }

    @Test
    void shouldNotBlameRetentionForTheEntriesThatANewStandbyNeverHad()
    {
        cluster.with("belay.journal.retention.bytes", "4m");
        cluster.startNodes();
        final BackgroundCommand first = cluster.files().start(ALPHA);
        awaitStored(cold, cluster.market(BTC).append(ALPHA, 2, LARGE));
        first.close();
        cluster.market(BTC).snapshot(ALPHA, cluster.market(BTC).append(ALPHA, 16, LARGE));
        cluster.market(BTC).awaitRetired(ALPHA, 4);
        cluster.beta().close();
        IoUtil.delete(cluster.directoryOf(BETA).toFile(), false);
        cluster.start(BETA);
        Await.until("the standby has the snapshot", () -> 18 == cluster.beta().market(BTC).committedTxid(), cluster::log);

        final BackgroundCommand standby = cluster.files().start(BETA)
            .awaitLine("belay: cold tier: market 'BTC-USD' begins after txid 18 on this node");
        assertFalse(standby.output().contains("GAP in market 'BTC-USD'"), standby::output);
        cluster.files().start(ALPHA).awaitLine("belay: cold tier: GAP in market 'BTC-USD'");
    }

    @Test
    void shouldRetainFramesDuringObjectStoreOutageAndServeThemToLateReader() throws IOException
    {
        cluster.with("belay.journal.retention.bytes", "4m").with("belay.readers.keep.bytes", "1g");
        cluster.startNodes();
        final BackgroundCommand process = cluster.files().start(ALPHA);
        awaitStored(cold, cluster.market(BTC).append(ALPHA, 1, 100));
        Files.move(cold, directory.resolve("unmounted"));
        cluster.market(BTC).append(ALPHA, 1, 100);
        process.awaitLine("belay: cold tier: retrying after error: " + cold + " is not a directory");
        final long last = cluster.market(BTC).append(ALPHA, 16, LARGE);
        Await.until("files are kept for it",
            () -> belay("status", cluster.alpha().directory()).out().matches("(?s).*files-alpha [^\\n]*M\\n.*"));
        Files.move(directory.resolve("unmounted"), cold);
        awaitStored(cold, last);
        cluster.market(BTC).awaitRetired(ALPHA, 4);
        cluster.market(BTC).append(ALPHA, 2, 100);

        final CommandRun read = belay("read", "--aeron-dir", cluster.aeronDirectory(), "--all", "--archive", cold,
            "--limit", 20, "--payload", "none");

        assertEquals(IntStream.rangeClosed(1, 20).mapToObj((txid) -> "txid=" + txid).toList(),
            read.out().lines().map((line) -> line.split(" ", -1)[2]).toList(), read::toString);
        assertFalse(read.err().contains("node 'archive'"), read::toString);
    }
}
