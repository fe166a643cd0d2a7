package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.BTC;
import static io.belay.fixture.Commands.belay;
import static io.belay.fixture.Commands.expect;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.belay.files.cold.ColdTierStatus;
import io.belay.files.cold.RecoveryPoint;
import io.belay.files.pull.PublishedFileObjects;
import io.belay.files.segment.ObjectName;
import io.belay.fixture.BackgroundCommand;
import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.journal.Sha256;
import io.belay.node.RunningNode;
import io.belay.node.config.FilesKeys;
import io.belay.transport.Await;
import io.belay.wire.MarketId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A real node and its {@code belay files run}, while the cold tier loses objects, fails, or is another cluster's. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class BackupFaultsTest
{
    private static final int LARGE = 900_000;
    private static final String QUIET = "QUIET";

    @TempDir
    private Path directory;
    private Path cold;
    private Cluster cluster;

    @BeforeEach
    void prepare() throws IOException
    {
        cold = Files.createDirectory(directory.resolve("cold"));
        cluster = Cluster.withDriver(directory).withFiles()
            .with(FilesKeys.COLD, cold.toString()).with("belay.markets", BTC + "," + QUIET);
    }

    @AfterEach
    void stop()
    {
        cluster.close();
    }

    private RecoveryPoint point(final String market)
    {
        try
        {
            final ColdTierStatus status = ColdTierStatus.read(cluster.directoryOf(ALPHA));

            return null == status ? RecoveryPoint.unknown("") : status.markets().getOrDefault(market, RecoveryPoint.unknown(""));
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private void awaitPoint(final String market, final Predicate<RecoveryPoint> condition)
    {
        Await.until("the recovery point of " + market, () -> condition.test(point(market)), () -> point(market) + cluster.log());
    }

    private void awaitStored(final String market, final long txid)
    {
        awaitPoint(market, (point) -> RecoveryPoint.State.OK == point.state() && txid == point.txid());
    }

    private void awaitSound(final long txid)
    {
        Await.until("a deep check passes",
            () -> check("--deep").out().matches("(?s).*lastTxid=" + txid + " .*broken=0 .*gaps=0 corrupt=0 .*"),
            () -> check("--deep") + cluster.log());
    }

    private CommandRun check(final String... options)
    {
        return belay(Stream.concat(Stream.of("files", "check", "--from", cold), Stream.of(options)).toArray());
    }

    private Path folder(final String market)
    {
        return cold.resolve(MarketId.toHex(MarketId.of(market)));
    }

    private Path first(final String suffix) throws IOException
    {
        try (Stream<Path> files = Files.list(folder(BTC)))
        {
            return files.filter((file) -> file.toString().endsWith(suffix)).sorted().findFirst().orElseThrow();
        }
    }

    @Test
    void shouldCheckWithAnExitStatusForEachKindOfDefect() throws IOException
    {
        expect(2, "no cold tier is configured: use --from", belay("files", "check"));
        expect(6, "contains no market", check());
        cluster.startNodes();
        final BackgroundCommand process = cluster.files().start(ALPHA);
        awaitStored(BTC, cluster.market(BTC).append(ALPHA, 100, 100));
        awaitStored(QUIET, 0);
        process.close();
        expect(0, "ok BTC-USD firstTxid=1 lastTxid=100 ", check("--deep"));
        expect(0, "{\"kind\":\"summary\",\"markets\":2,", check("--format", "json"));
        expect(1, "broken ETH-USD", check("-Dbelay.markets=ETH-USD"));

        final Path rest = first(".rest");
        final byte[] bytes = Files.readAllBytes(rest);
        bytes[bytes.length - 3] ^= 4;
        Files.write(rest, bytes);
        expect(0, "deep=false", check());
        expect(3, rest.getFileName().toString(), check("--deep"));
        expect(0, "ok QUIET", check("--deep", "--market", QUIET));

        final Path announced = Files.createDirectory(cold.resolve("announced"));
        Files.writeString(announced.resolve(Sha256.OF_NOTHING.hex()), "not empty");
        expect(3, "corrupt announced object=announced/", check("--deep"));
    }

    @Test
    void shouldHaveARecoveryPointWithoutWaitingForTheFirstInterval()
    {
        cluster.with("belay.files.cold.interval", "1h");
        cluster.startNodes();
        cluster.files().start(ALPHA);

        awaitStored(BTC, 0);
    }

    @Test
    void shouldReuploadMissingOrTruncatedObjects() throws IOException
    {
        cluster.startNodes();
        final Child process = cluster.files().startInChild(ALPHA);
        final long last = cluster.market(BTC).append(ALPHA, 70_000, 10);
        awaitStored(BTC, last);

        Files.delete(first(".segment"));
        process.awaitLine("belay: cold tier: WARNING market 'BTC-USD' cannot be rebuilt");
        process.awaitLine("belay: cold tier: market 'BTC-USD' can be rebuilt again");
        awaitSound(last);

        try (FileChannel segment = FileChannel.open(first(".segment"), StandardOpenOption.WRITE))
        {
            segment.truncate(segment.size() / 2);
        }

        awaitSound(last);
        process.kill();
        Files.write(first(".rest"), new byte[0]);
        cluster.files().start(ALPHA);
        awaitSound(cluster.market(BTC).append(ALPHA, 1, 10));
    }

    @Test
    void shouldRememberACorruptObjectOverARestartAndNoticeThatItWasRestored() throws IOException
    {
        cluster.with("belay.journal.retention.bytes", "4m").with("belay.readers.keep.bytes", "1g");
        cluster.startNodes();
        final Child first = cluster.files().startInChild(ALPHA);
        cluster.market(BTC).append(ALPHA, 3 * 65_536, 10);
        final long last = cluster.market(BTC).append(ALPHA, 16, LARGE);
        awaitStored(BTC, last);
        cluster.market(BTC).awaitRetired(ALPHA, 2 * 65_536);
        final Path middle;
        try (Stream<Path> files = Files.list(folder(BTC)))
        {
            middle = files.filter((file) -> file.toString().endsWith(".segment")).sorted().toList().get(1);
        }

        final byte[] good = Files.readAllBytes(middle);
        Files.delete(first(".origin"));
        first.awaitLine("belay: cold tier: market 'BTC-USD' can be rebuilt again"); // So a check has seen the whole segment.
        Files.write(middle, Arrays.copyOf(good, good.length / 2));
        // The status file may still say that the origin is missing.
        awaitPoint(BTC, (point) -> RecoveryPoint.State.BROKEN == point.state() && point.reason().contains("lacks the entries"));
        first.terminate();

        Files.delete(cluster.directoryOf(ALPHA).resolve(ColdTierStatus.FILE));
        Files.write(middle, new byte[good.length]); // So the listing will not show when it is restored.
        cluster.files().start(ALPHA);
        awaitPoint(BTC, (point) -> RecoveryPoint.State.UNKNOWN != point.state());
        assertEquals(RecoveryPoint.State.BROKEN, point(BTC).state());

        Files.write(middle, good);
        awaitStored(BTC, last);
    }

    @Test
    void shouldUploadOtherMarketsWhileOneFailsAndReportItAtShutdown() throws IOException
    {
        Files.writeString(folder(QUIET), "a file where the market's folder belongs");
        cluster.startNodes();
        final Child process = cluster.files().startInChild(ALPHA);
        awaitStored(BTC, cluster.market(BTC).append(ALPHA, 10, 100));
        awaitPoint(QUIET, (point) -> RecoveryPoint.State.OK != point.state() && point.pendingSinceMs() > 0);

        process.terminate();
        assertTrue(process.output().contains("stopped before all entries were known to be uploaded: 'QUIET'"), process::output);
        cluster.files().start(ALPHA).awaitLine("belay: cold tier: market 'QUIET' cannot be uploaded");
        Files.delete(folder(QUIET));
        awaitStored(QUIET, 0);
    }

    @Test
    void shouldRetainEntriesNotYetUploadedEvenBeforeFirstStart()
    {
        cluster.with("belay.journal.retention.bytes", "4m").with("belay.readers.keep.bytes", "1g");
        cluster.startNodes();
        final long early = cluster.market(BTC).append(ALPHA, 16, LARGE);
        final Child first = cluster.files().startInChild(ALPHA);
        awaitStored(BTC, early);
        first.terminate();

        final long last = cluster.market(BTC).append(ALPHA, 16, LARGE);
        final Child idle = cluster.files().startInChild(ALPHA, "-Dbelay.files.cold.interval=1h");
        awaitPoint(BTC, (point) -> point.pendingSinceMs() > 0);
        Await.until("status counts unstored frames as lag",
            () -> belay("status", cluster.alpha().directory()).out().matches("(?s).*files-alpha +live +16 [^\\n]*M\\n.*"),
            () -> belay("status", cluster.alpha().directory()).out());
        idle.kill();

        cluster.files().start(ALPHA);
        awaitStored(BTC, last);
        cluster.market(BTC).awaitRetired(ALPHA, 4);
        expect(0, "ok BTC-USD firstTxid=1 ", check());
    }

    @Test
    void shouldNotReportFilesMarketAsBackedUpBeforeItsFiles() throws IOException
    {
        cluster.with(FilesKeys.MARKET, QUIET);
        final Path obstacle = Files.writeString(cold.resolve("announced"), "a file where their folder belongs");
        cluster.startNodes();
        cluster.files().start(ALPHA);
        expect(0, "", cluster.files().command(ALPHA, "add", Files.writeString(directory.resolve("rate"), "1.08")));
        awaitPoint(QUIET, (point) -> point.txid() > 0);
        assertEquals(RecoveryPoint.State.UNKNOWN, point(QUIET).state());

        Files.delete(obstacle);
        awaitPoint(QUIET, (point) -> RecoveryPoint.State.OK == point.state() && 0 == point.pendingSinceMs());
        assertEquals(1, obstacle.toFile().list().length);
    }

    @Test
    void shouldFindAnAnnouncedFileThatIsMissingOrTruncatedButNotOneThatWasRemoved() throws IOException
    {
        cluster.with(FilesKeys.MARKET, QUIET);
        cluster.startNodes();
        final BackgroundCommand process = cluster.files().start(ALPHA);
        expect(0, "", cluster.files().command(ALPHA, "add", Files.writeString(directory.resolve("rate"), "1.08"),
            Files.writeString(directory.resolve("old"), "0.9"), Files.createFile(directory.resolve("empty"))));
        expect(0, "files=3 ", cluster.files().command(ALPHA, "pull"));
        expect(0, "", cluster.files().command(ALPHA, "rm", "old"));
        awaitPoint(QUIET, (point) -> RecoveryPoint.State.OK == point.state() && 4 == point.txid() && 0 == point.pendingSinceMs());
        awaitStored(BTC, 0);
        process.close();
        expect(2, "is not running here", cluster.files().command(ALPHA, "rm", "other"));
        final String setting = "-D" + FilesKeys.MARKET + "=" + QUIET;
        Files.deleteIfExists(announcedObject("0.9"));
        expect(0, "missingFiles=0", check(setting));
        assertTrue(check().err().contains("missing published files cannot be detected"));

        Files.writeString(announcedObject("1.08"), "1.");
        expect(1, "the file 'rate' is missing or truncated", check(setting));
        Files.delete(announcedObject("1.08"));
        expect(1, "missingFiles=1", check(setting, "--deep"));
        expect(1, "missingFiles=1", check(setting, "--market", QUIET));
        expect(0, "missingFiles=0", check(setting, "--market", BTC));

        final Path rebuilt = directory.resolve("rebuilt");
        expect(0, "lacks the published file 'rate'", belay("rebuild", rebuilt, "--from", cold, setting, "--dry-run"));
        expect(0, "lacks the published file 'rate'", belay("rebuild", rebuilt, "--from", cold, setting));
    }

    private Path announcedObject(final String content)
    {
        return cold.resolve(PublishedFileObjects.namesOf(Sha256.digest(UTF_8.encode(content))).get(0));
    }

    @Test
    void shouldRestrictRehearsalOnBothNodesToItsOwnColdTier() throws IOException
    {
        cluster.startNodes();
        cluster.files().start(ALPHA);
        awaitStored(BTC, cluster.market(BTC).append(ALPHA, 10, 100));
        awaitStored(QUIET, 0);
        try (Cluster drill = Cluster.withDriver(Files.createDirectory(directory.resolve("drill"))).withFiles())
        {
            drill.with(FilesKeys.COLD, cold.toString()).with("belay.markets", BTC + "," + QUIET);
            expect(0, "", belay("rebuild", drill.directoryOf(ALPHA), "--from", cold, "--rehearsal", "--node-id", 1));
            drill.startNodes();
            assertEquals(60, drill.market(BTC).append(ALPHA, 50, 100));
            for (final String node : List.of(ALPHA, BETA))
            {
                drill.files().start(node).awaitLine("belay: cold tier: retrying after error: this cluster is a rehearsal")
                    .close();
            }

            awaitStored(BTC, cluster.market(BTC).append(ALPHA, 5, 100));
            expect(0, "ok BTC-USD firstTxid=1 lastTxid=15 ", check("--deep"));

            cold = Files.createDirectory(directory.resolve("own"));
            drill.files().start(ALPHA, "-Dbelay.files.cold=" + cold);
            awaitSound(60);
        }
    }

    @Test
    void shouldNotReportConflictAtStandbyResyncingAfterRecovery() throws IOException
    {
        cluster.startNodes();
        cluster.files().start(ALPHA);
        awaitStored(BTC, cluster.market(BTC).append(ALPHA, 10, 100));
        // A short last object, which the upload of the forced epoch replaces. So the number of objects need not grow.
        awaitStored(BTC, cluster.market(BTC).append(ALPHA, 1, 100));
        awaitStored(QUIET, 0);
        cluster.destroySite();
        expect(0, "", belay("rebuild", cluster.directoryOf(ALPHA), "--from", cold, "--accept-loss", "--node-id", 1));
        cluster.start(BETA);
        final BackgroundCommand standby = cluster.files().start(BETA);
        Await.until("the empty standby's process reads", () -> isReadToEnd(cluster.beta()));

        // A standby's readers do not get the start of the forced epoch before a frame follows it.
        final long lostEpoch = newestStoredEpoch();
        cluster.start(ALPHA);
        cluster.alpha().awaitOwner(BTC, 2);
        final BackgroundCommand owner = cluster.files().start(ALPHA);
        Await.until("the forced epoch is stored", () -> newestStoredEpoch() > lostEpoch, owner::output);
        Await.until("the standby's process has caught up", // Its lag is also 0 while the standby is still empty.
            () -> 11 == cluster.beta().market(BTC).committedTxid() && isReadToEnd(cluster.beta()),
            () -> belay("status", cluster.beta().directory()) + standby.output());
        owner.close();
        Files.delete(first(".origin"));

        standby.awaitLine("belay: cold tier: market 'BTC-USD' can be rebuilt again");
        assertFalse(standby.output().contains("diverged histories"), standby::output);
    }

    private static boolean isReadToEnd(final RunningNode node)
    {
        return belay("status", node.directory()).out().matches("(?s).*\\nfiles-\\w+ +live +0 .*");
    }

    private long newestStoredEpoch()
    {
        final Path folder = folder(BTC);

        return Stream.of(folder.toFile().list((parent, name) -> name.endsWith(".rest")))
            .mapToLong((name) -> ObjectName.parse(folder.getFileName() + "/" + name).epoch()).max().orElse(0);
    }

    @Test
    void shouldKeepTheLastRecoveryPointDuringAnOutageAndCountOnlyNewFramesAsPending() throws IOException
    {
        cluster.startNodes();
        cluster.files().start(ALPHA);
        awaitStored(BTC, cluster.market(BTC).append(ALPHA, 10, 100));
        awaitStored(QUIET, 0);

        Files.move(cold, directory.resolve("unmounted"));
        cluster.market(BTC).append(ALPHA, 1, 100);
        awaitPoint(BTC, (point) -> RecoveryPoint.State.UNKNOWN == point.state() && point.pendingSinceMs() > 0 &&
            System.currentTimeMillis() - point.pendingSinceMs() > 8_000); // So the uploader has stopped reading for a while.

        assertEquals(10, point(BTC).txid());
        assertEquals(1, point(BTC).reason().split(";", -1).length, point(BTC)::reason);
        assertEquals(0, point(QUIET).pendingSinceMs());
    }

    @Test
    void shouldReportAMarketWhoseBeginningWasDeletedBeforeTheColdTierBegan()
    {
        cluster.with("belay.journal.retention.bytes", "4m");
        cluster.startNodes();
        final long last = cluster.market(BTC).append(ALPHA, 16, LARGE);
        cluster.market(BTC).awaitRetired(ALPHA, 4);

        cluster.files().start(ALPHA).awaitLine("belay: cold tier: WARNING market 'BTC-USD' cannot be rebuilt");
        awaitPoint(BTC, (point) -> RecoveryPoint.State.BROKEN == point.state());
        expect(1, "store a snapshot of this market", check());
        cluster.market(BTC).snapshot(ALPHA, last);
        awaitStored(BTC, last);
    }
}
