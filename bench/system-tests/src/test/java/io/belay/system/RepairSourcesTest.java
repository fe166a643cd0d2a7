package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.BTC;
import static io.belay.fixture.Commands.belay;
import static io.belay.fixture.Commands.expect;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

import io.belay.files.s3.S3Proxy;
import io.belay.fixture.BackgroundCommand;
import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.fixture.JournalContent;
import io.belay.journal.Cycle;
import io.belay.journal.JournalFiles;
import io.belay.node.config.FilesKeys;
import io.belay.transport.Await;
import io.belay.wire.MarketId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Repairs the journals of real nodes from the cold tier, and with {@code belay verify --repair}. */
@Tag("slow")
class RepairSourcesTest
{
    @TempDir
    Path directory;

    @Test
    void shouldRepairFromTheColdTierAndFromThePeer() throws IOException
    {
        final Path cold = Files.createDirectory(directory.resolve("cold"));
        try (Cluster cluster = Cluster.withDriver(directory).withFiles().with(FilesKeys.COLD, cold.toString()).startNodes())
        {
            final Path alpha = cluster.directoryOf(ALPHA);
            final Path config = cluster.file(ALPHA);
            cluster.files().start(ALPHA);
            cluster.market(BTC).snapshot(ALPHA, cluster.market(BTC).append(ALPHA, 50, 100_000));
            final List<JournalContent.Item> frames = JournalContent.of(alpha).frames(BTC);
            Await.until("all is sealed and uploaded", () -> !snapshots(cold).isEmpty() && null != cycles(alpha).get(0).summary());
            expect(2, "require --repair", belay("verify", alpha, "--from", cold));
            expect(6, "no such directory", belay("verify", alpha, "--repair", "--from", cold.resolve("absent")));
            expect(6, "stop the node first", belay("verify", alpha, "--repair", "--config", config));

            cluster.beta().close();
            final Path file = cycles(alpha).get(0).path();
            Files.delete(file);
            Files.delete(snapshots(alpha.resolve("snapshots")).get(0).toPath());
            Await.until("both are back",
                () -> Files.exists(file) && !snapshots(alpha.resolve("snapshots")).isEmpty(), cluster::log);

            cluster.alpha().close();
            corrupt(file);
            expect(3, "not repaired: " + file, belay("verify", alpha, "--repair", "--config", config, "--from", alpha));
            expect(0, "repaired=1 unrepaired=0", belay("verify", alpha, "--repair", "--config", config, "--from", cold));

            cluster.start(BETA);
            corrupt(file);
            final Path shared = Files.write(directory.resolve("shared.properties"), Files.readAllLines(config).stream()
                .filter((line) -> !line.matches("belay\\.(node|dir|files\\.cold)=.*")).toList());
            expect(3, "-Dbelay.node=NAME", belay("verify", alpha, "--repair", "--config", shared));
            expect(0, "repaired=1 unrepaired=0", belay("verify", alpha, "--repair", "--config", shared, "-Dbelay.node=alpha"));
            cluster.start(ALPHA).awaitOwner(BTC, 2);
            assertEquals(frames, JournalContent.of(alpha).frames(BTC));
        }
    }

    @Test
    @Tag("soak")
    void shouldRepairOverEncryptedLinks() throws IOException
    {
        try (Cluster cluster = Cluster.onMachines(directory).with("belay.replica.timeout", "30s"))
        {
            final String secret = Release.THIRD.lines("link.txt").get(0);
            Stream.of(ALPHA, BETA).forEach((node) -> cluster.machine(node).writeSecrets(secret));
            final Path file = fillFirstFile(cluster.startNodes());

            Files.delete(file);
            Await.until("the file is back", () -> cluster.alpha().err().contains("has been repaired"), cluster.alpha()::err);

            cluster.alpha().crash();
            cluster.machine(ALPHA).stopDriver();
            corrupt(file);
            expect(0, "repaired=1 unrepaired=0", repair(cluster));
        }
    }

    /** That release supplies snapshots, but no entries. */
    @Test
    @Tag("soak")
    void shouldRepairFromS3BesideAReleasedNode() throws IOException
    {
        try (S3Proxy s3 = S3Proxy.start(Files.createDirectory(directory.resolve("s3")));
            Cluster cluster = Cluster.withDriver(directory).withFiles().with("belay.replica.timeout", "30s");
            Child beta = Child.belayOn(Release.FOURTH.classPath(), "node", cluster.file(BETA).toString()).awaitLine("READY"))
        {
            final Path alpha = cluster.directoryOf(ALPHA);
            final String bucket = s3.newBucket();
            final Path keys = Release.privateFile(directory, List.of(
                "aws_access_key_id=" + s3.environment().get("AWS_ACCESS_KEY_ID"),
                "aws_secret_access_key=" + s3.environment().get("AWS_SECRET_ACCESS_KEY")));
            cluster.with(FilesKeys.COLD, bucket).with("belay.files.s3.endpoint", s3.endpoint().toString())
                .with("belay.files.s3.keys.file", keys.toString()).start(ALPHA).awaitOwner(BTC, 2);
            final Path file = fillFirstFile(cluster);
            final BackgroundCommand uploader = cluster.files().start(ALPHA);
            cluster.market(BTC).snapshot(ALPHA, 50);
            Await.until("all is uploaded", () -> belay("rebuild", directory.resolve("copy"), "--from", bucket, "--dry-run",
                "--config", cluster.file(ALPHA)).out().contains("storedTxid=50 "), cluster::log);
            Await.until("beta has the snapshot", () -> !snapshots(cluster.directoryOf(BETA).resolve("snapshots")).isEmpty());
            uploader.close();

            Files.delete(snapshots(alpha.resolve("snapshots")).get(0).toPath());
            Await.until("the snapshot is back", () -> cluster.alpha().err().contains("has been replaced"), cluster.alpha()::err);
            Files.delete(file);
            Await.until("status names the cause", () -> belay("status", alpha).out().contains("version 0.4.0 or later"));
            cluster.market(BTC).append(ALPHA, 1, 8);
            cluster.files().start(ALPHA);
            Await.until("the file is back", () -> cluster.alpha().err().contains("has been repaired"), cluster::log);

            cluster.alpha().close();
            corrupt(file);
            expect(0, "repaired=1 unrepaired=0", repair(cluster));
            assertEquals(JournalContent.of(cluster.directoryOf(BETA)).frames(BTC), JournalContent.of(alpha).frames(BTC));
            assertTrue(beta.isAlive(), beta::output);
        }
    }

    private static Path fillFirstFile(final Cluster cluster)
    {
        cluster.market(BTC).append(ALPHA, 50, 100_000);
        Await.until("the file is sealed", () -> null != cycles(cluster.directoryOf(ALPHA)).get(0).summary());

        return cycles(cluster.directoryOf(ALPHA)).get(0).path();
    }

    private static CommandRun repair(final Cluster cluster)
    {
        return belay("verify", cluster.directoryOf(ALPHA), "--repair", "--config", cluster.file(ALPHA));
    }

    @ParameterizedTest
    @EnumSource
    void shouldRepairAFileThatAReleaseWrote(final Release release) throws IOException
    {
        release.unpackNodes(directory);
        release.unpackNodes(directory.resolve("copy"));
        final Path alpha = directory.resolve(ALPHA);
        final Cycle largest = cycles(alpha).stream().filter((cycle) -> null != cycle.summary())
            .max(Comparator.comparingLong((cycle) -> cycle.summary().bytesLength())).orElseThrow();
        corrupt(largest.path());

        expect(0, "repaired=1 unrepaired=0", belay("verify", alpha, "--repair", "--from", directory.resolve("copy/alpha")));
        assertEquals(release.lines("frames-alpha.txt"), Release.frames(alpha));
    }

    private static List<Cycle> cycles(final Path node)
    {
        return assertDoesNotThrow(() -> JournalFiles.open(node.resolve("journal")).cycles());
    }

    private static List<File> snapshots(final Path parent)
    {
        final File[] files = parent.resolve(MarketId.toHex(MarketId.of(BTC))).toFile().listFiles();

        return null == files ? List.of() : Stream.of(files).filter((file) -> file.getName().endsWith(".snapshot")).toList();
    }

    /** Overwrites a sector in the middle of the entries. The payloads are zeros, so zeros would change nothing. */
    private static void corrupt(final Path path) throws IOException
    {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw"))
        {
            file.seek(1 << 20);
            file.writeBytes("?".repeat(4096));
        }
    }
}
