package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.BTC;
import static io.belay.fixture.Cluster.GAMMA;
import static io.belay.fixture.Commands.expect;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.fixture.Commands;
import io.belay.fixture.JournalContent;
import io.belay.node.config.FilesKeys;
import io.belay.transport.Await;
import io.belay.transport.UdpPorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Processes that download published files from each other, and the {@code belay files} commands. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class PublishedFilesTest
{
    private static final Pattern COMPLETE_BACKUP = Pattern.compile(
        "(?s).*BTC-USD [^\n]*fromSnapshot=true.*plan files [^\n]*storedTxid=(\\d+) [^\n]*fromSnapshot=true.* objects=2");

    @TempDir
    private Path directory;
    private Path source;
    private Cluster cluster;

    @BeforeEach
    void prepare() throws IOException
    {
        source = Files.createDirectories(directory.resolve("rates/2026")).getParent();
        Files.writeString(source.resolve("eur rates.csv"), "1.08");
        Files.createFile(source.resolve("empty"));
        final byte[] large = new byte[5_000_000];
        new Random(34).nextBytes(large);
        Files.write(source.resolve("2026/ticks"), large);
        cluster = Cluster.withDriver(directory).withFiles()
            .with("belay.markets", BTC + ",files").with(FilesKeys.MARKET, "files");
    }

    @AfterEach
    void stop()
    {
        cluster.close();
    }

    private Path folderOf(final String machine)
    {
        return cluster.directoryOf(machine).resolve("files");
    }

    private void assertHasAll(final String machine) throws IOException
    {
        try (Stream<Path> files = Files.walk(source))
        {
            for (final Path file : files.filter(Files::isRegularFile).toList())
            {
                assertEquals(-1, Files.mismatch(file, folderOf(machine).resolve(directory.relativize(file))), file::toString);
            }
        }
    }

    /** Starts the nodes and a file service in the given way, and publishes the source directory. */
    private <T> T addAtAlpha(final Function<String, T> service)
    {
        cluster.startNodes();
        final T process = service.apply(ALPHA);
        expect(0, "added name=\"rates/empty\" bytes=0", cluster.files().command(ALPHA, "add", source));
        expect(0, "files=3 missing=0", cluster.files().command(ALPHA, "pull"));

        return process;
    }

    @Test
    void shouldRejectWholeBatchWithPathTraversalOrNameCollision() throws IOException
    {
        expect(2, "is not in belay.markets", cluster.files().command(ALPHA, "list", "-Dbelay.files.market=other"));
        expect(6, "has never run in", cluster.files().command(ALPHA, "add", source));
        addAtAlpha(cluster.files()::start);

        for (final String name : List.of("/etc/passwd", "../up", "a//b", "a\0b", ".belay/lock", "RATES/EMPTY", "rates"))
        {
            expect(2, "belay: '", cluster.files().command(ALPHA, "add", source.resolve("empty"), "--as", name));
        }

        expect(2, "is not a published file", cluster.files().command(ALPHA, "rm", "rates/empty", "unknown"));
        expect(6, "no such file or directory",
            cluster.files().command(ALPHA, "add", source.resolve("empty"), directory.resolve("none")));
        expect(2, "other machines cannot download", cluster.files().command(ALPHA, "add", source, "-Dbelay.node.alpha.files="));
        expect(2, "contains no files",
            cluster.files().command(ALPHA, "add", source, Files.createDirectory(directory.resolve("unmounted"))));
        expect(2, "belay.files.pull.workers", cluster.files().command(ALPHA, "list", "-Dbelay.files.pull.workers=0"));
        Files.createSymbolicLink(source.resolve("link"), cluster.file(ALPHA));
        expect(6, "is a symbolic link", cluster.files().command(ALPHA, "add", source, "--as", "again"));
        expect(0, "files=3 missing=0", cluster.files().command(ALPHA, "pull"));

        // A directory that differs only by case causes a warning, because scripts for 0.2.0 publish such names.
        expect(0, "differs only by case", cluster.files().command(ALPHA, "add", source.resolve("empty"), "--as", "Rates/other"));
        expect(0, "files=4 missing=0", cluster.files().command(ALPHA, "pull"));
    }

    @Test
    void shouldDownloadFromAnyPeerRepairCorruptionAndRemoveEverywhere() throws IOException
    {
        final Child origin = addAtAlpha(cluster.files()::startInChild);
        cluster.files().start(BETA);
        expect(0, "\"complete\":true", cluster.files().command(BETA, "pull", "--format", "json"));
        assertHasAll(BETA);

        origin.kill();
        final String metrics = Commands.belay("metrics", "--once", cluster.alpha().directory(), cluster.beta().directory()).out();
        assertTrue(Stream.of("puller_up{node=\"alpha\"} 0", "pulled_total{node=\"beta\"} 2", "complete{node=\"beta\"} 1")
            .allMatch((sample) -> metrics.contains("\nbelay_files_" + sample + '\n')), metrics);
        assertFalse(metrics.contains("belay_files_complete{node=\"alpha\"}"), metrics);
        final Path ticks = folderOf(ALPHA).resolve("rates/2026/ticks");
        final FileTime time = Files.getLastModifiedTime(ticks);
        Files.setLastModifiedTime(Files.write(ticks, new byte[5_000_000]), time);
        Files.delete(folderOf(ALPHA).resolve("rates/empty"));
        expect(3, "damaged=1 good=1 missing=1", cluster.files().command(ALPHA, "verify"));
        expect(0, "pulled=1", cluster.files().command(ALPHA, "pull"));
        assertHasAll(ALPHA);
        expect(0, "good=3", cluster.files().command(ALPHA, "verify"));

        expect(0, "removed name=\"rates/2026/ticks\"", cluster.files().command(BETA, "rm", "rates/2026"));
        for (final String machine : List.of(ALPHA, BETA))
        {
            Await.until("the file is removed", () -> cluster.files().command(machine, "pull").out().contains("files=2 missing=0"),
                cluster::log);
            assertFalse(Files.exists(folderOf(machine).resolve("rates/2026")));
        }
    }

    @Test
    void shouldRemoveEveryNameAsItIsListed() throws IOException
    {
        addAtAlpha(cluster.files()::start);
        for (final String name : List.of("Zürich.csv", "say \"hi\"", "a\u202Eb", "-n", "@pom.xml", "Ame\u0301lie"))
        {
            expect(0, "added", cluster.files().command(ALPHA, "add", source.resolve("empty"), "--as=" + name));
        }

        cluster.files().command(ALPHA,
            "pull"); // This JVM's locale may be unable to store the names, but they are listed all the same.
        expect(0, "removed", cluster.files().command(ALPHA, "rm", "Amélie"));
        final String listed = expect(0, "name=\"Zürich.csv\"", cluster.files().command(ALPHA, "list")).out();
        final String[] command = Stream.concat(Stream.of("files", "rm", "--config", cluster.file(ALPHA).toString(), "--"),
            Pattern.compile("name=\"(.*)\" bytes=").matcher(listed).results().map((match) -> match.group(1))
                .filter((name) -> !name.startsWith("Ame"))).toArray(String[]::new);
        cluster.children().belay(command).awaitLine("removed name=\"Z");

        expect(0, "files=0 missing=0", cluster.files().command(ALPHA, "pull"));
    }

    /** The last txid is not fixed, because the file service appends an empty frame if it needs one to renew its snapshot. */
    private void awaitBackupFromSnapshots(final Path cold)
    {
        final long lastTxid = JournalContent.of(cluster.alpha().directory()).frames("files").stream()
            .mapToLong(JournalContent.Item::txid).max().orElseThrow();
        final Supplier<String> backup = () -> Commands.belay("rebuild", directory.resolve("none"), "--from", cold, "--dry-run") +
            " objects=" + Stream.ofNullable(cold.resolve("announced").toFile().list()).flatMap(Stream::of).count();
        Await.until("the cold tier has everything up to txid " + lastTxid, () ->
        {
            final Matcher matcher = COMPLETE_BACKUP.matcher(backup.get());
            return matcher.matches() && Long.parseLong(matcher.group(1)) >= lastTxid;
        }, () -> backup.get() + "\n" + cluster.log());
    }

    /** Retention deletes the announcements before the cold tier is enabled, so only the market's snapshot has them. */
    @Test
    void shouldRestoreFilesAndModesAfterTheSiteIsLostThoughTheColdTierCameLate() throws IOException
    {
        Files.setPosixFilePermissions(source.resolve("eur rates.csv"), PosixFilePermissions.fromString("rwx------"));
        Files.createDirectory(source.resolve("unused"));
        cluster.with("belay.journal.retention.bytes", "4m");
        addAtAlpha(cluster.files()::startInChild).kill();
        final long txid = cluster.market(BTC).append(ALPHA, 16, 900_000);
        cluster.market(BTC).awaitRetired(ALPHA, 4);
        cluster.market(BTC).snapshot(ALPHA, txid);
        final Child early = cluster.files().startInChild(ALPHA);
        Await.until("the files market has a snapshot",
            () -> 0 == Commands.belay("restore", cluster.alpha().directory(), "--market",
            "files", "--out", directory.resolve("state")).code(), cluster::log);
        early.kill();

        final Path cold = Files.createDirectory(directory.resolve("cold"));
        final String setting = "-D" + FilesKeys.COLD + "=" + cold;
        cluster.files().start(ALPHA, setting);
        expect(0, "skipping the empty directory", cluster.files().command(ALPHA, "add", source, "--as", "later"));
        awaitBackupFromSnapshots(cold);
        cluster.destroySite();

        expect(0, "rebuilt files",
            Commands.belay("rebuild", cluster.directoryOf(ALPHA), "--from", cold, "--accept-loss", "--node-id", 1));
        cluster.start(ALPHA).awaitOwner("files", 1);
        expect(0, "from_cold_tier=4", cluster.files().command(ALPHA, "pull", setting));
        assertHasAll(ALPHA);
        expect(0, "origin=\"alpha\" mode=700", cluster.files().command(ALPHA, "list"));
        assertEquals(PosixFilePermissions.fromString("rwx------"),
            Files.getPosixFilePermissions(folderOf(ALPHA).resolve("rates/eur rates.csv")));
    }

    @Test
    void shouldBeCaughtUpButIncompleteWhileNoPeerHasFile()
    {
        addAtAlpha(cluster.files()::startInChild).kill();

        expect(1, "missing=2 running=true caughtUp=true complete=false",
            cluster.files().command(BETA, "pull", "-Dbelay.files.pull.timeout=1s"));
        expect(0, "missing name=\"rates/2026/ticks\"", cluster.files().command(BETA, "list"));

        cluster.files().start(BETA, "-Dbelay.files.dir=" + directory.resolve("elsewhere"));
        Await.until("the metrics follow the puller", () -> Commands.belay("metrics", "--once", cluster.beta().directory()).out()
            .contains("belay_files_puller_up{node=\"beta\"} 1"), cluster::log);
    }

    @Test
    void shouldGiveAThirdMachineAllFilesThoughRetentionHasDeletedTheirAnnouncements() throws IOException
    {
        cluster.with("belay.journal.retention.bytes", "4m");
        addAtAlpha(cluster.files()::start);
        cluster.market(BTC).append(ALPHA, 16, 900_000);
        cluster.market(BTC).awaitRetired(ALPHA, 4);
        final String server = "127.0.0.1:" + UdpPorts.free();
        cluster.children().onThread("serve", "--listen", server, "--aeron-dir", cluster.aeronDirectory(), "--node",
            ALPHA).awaitLine("READY");
        expect(2, "belay.files.from", cluster.files().command(GAMMA, "pull"));

        cluster.files().startInChild(GAMMA, "-Dbelay.files.from=" + server, "-Daeron.dir=");
        expect(0, "files=3 missing=0", cluster.files().command(GAMMA, "pull", "-Dbelay.files.from=" + server));
        Files.writeString(source.resolve("empty"), "no more");
        expect(0, "bytes=7", cluster.files().command(ALPHA, "add", source.resolve("empty"), "--as", "rates/empty"));

        Await.until("the new bytes are there", () -> 7 == folderOf(GAMMA).resolve("rates/empty").toFile().length(), cluster::log);
        assertHasAll(GAMMA);
    }
}
