package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.client.Market;
import io.belay.fixture.Child;
import io.belay.fixture.ChildMain;
import io.belay.fixture.Cluster;
import io.belay.node.NodeStatus;
import io.belay.node.status.ReaderRetentionFile;
import io.belay.transport.Await;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The files in a media driver's directory, which processes of several users create and read. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class SharedFilesTest
{
    private static final String BTC = "BTC-USD";
    private static final int OTHER_GROUP = 64_001;

    @TempDir
    private Path directory;

    /** A command with umask 077, and without root's right to read every file. */
    private static Child restricted(final boolean isRoot, final String... args)
    {
        final ProcessBuilder builder = Child.java(ChildMain.class.getName(), ChildMain.BELAY).redirectErrorStream(true);
        builder.command().addAll(List.of(args));
        builder.command().addAll(0, List.of("sh", "-c", "umask 077; exec \"$@\"", "sh"));
        if (isRoot)
        {
            builder.command().addAll(0, List.of("setpriv", "--bounding-set=-dac_override,-dac_read_search"));
        }

        return Child.start(builder);
    }

    @Test
    void shouldShareFilesUnderAnyUmaskAndRetainEverythingForUnreadableReaderStatus() throws IOException
    {
        final boolean isRoot = 0 == (int)Files.getAttribute(directory, "unix:uid");
        assumeTrue(!isRoot || Files.isExecutable(Path.of("/usr/bin/setpriv")), "root can read every file without setpriv");
        try (Cluster cluster = Cluster.withDriver(directory).with("belay.market.w", "1").with("belay.market.standby", "")
            .with("belay.journal.retention.bytes", "4m").with("belay.readers.keep.bytes", "1g"))
        {
            final Path driver = Path.of(cluster.aeronDirectory());
            final List<Path> ofDriver = list(driver);
            if (isRoot)
            {
                Files.setAttribute(driver, "unix:gid", OTHER_GROUP);
            }

            try (Child node = restricted(isRoot, "node", cluster.file(ALPHA).toString()).awaitLine("READY");
                Child reader = restricted(isRoot, "read", "--aeron-dir", driver.toString(), "--name", "risk"))
            {
                final Path row = driver.resolve("belay-reader-risk.row");
                Await.until("both show themselves",
                    () -> Files.exists(row) && Files.exists(driver.resolve("belay-node-1.kept")), reader::output);
                assertShared(driver, ofDriver);

                reader.kill();
                Files.setPosixFilePermissions(row, Set.of());
                Await.until("the node reports it",
                    () -> node.output().contains("for reader 'risk', because its position is unknown"), node::output);
                final Market market = cluster.connect(ALPHA).market(BTC);
                for (int i = 0; i < 16; i++)
                {
                    assertTrue(market.appendAndAwait(new UnsafeBuffer(new byte[900_000]), 0, 900_000).isDurable());
                }

                final ReaderRetentionFile kept = new ReaderRetentionFile(driver.toString(), 1,
                    NodeStatus.read(cluster.directoryOf(ALPHA)).instance());
                Await.until("files are kept for it", () -> kept.read().getOrDefault("risk", 0L) > 0, kept::read);
                try (Child list = restricted(isRoot, "readers", "--aeron-dir", driver.toString()))
                {
                    list.awaitExit();
                    assertTrue(list.output().contains(row.toString()), list::output);
                }
            }
        }
    }

    private static void assertShared(final Path driver, final List<Path> except) throws IOException
    {
        for (final Path file : list(driver))
        {
            if (!except.contains(file) && !Files.isDirectory(file) && !file.toString().endsWith(".new"))
            {
                assertEquals("rw-rw----", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)), file::toString);
                assertEquals(Files.getAttribute(driver, "unix:gid"), Files.getAttribute(file, "unix:gid"), file::toString);
            }
        }
    }

    private static List<Path> list(final Path folder) throws IOException
    {
        try (Stream<Path> files = Files.list(folder))
        {
            return files.toList();
        }
    }
}
