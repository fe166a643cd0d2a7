package io.belay.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.node.status.NodeMarkFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Commands must report a permission error, and not a missing file or a dead node, for files that their user cannot read. They run
 * in a process without privileges, even if the tests run as root.
 */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class PermissionDeniedTest
{
    private static final List<String> WITHOUT_PRIVILEGES = List.of("setpriv", "--bounding-set=-all", "--inh-caps=-all");

    @TempDir
    private Path root;
    private final List<Path> closed = new ArrayList<>();

    /** Runs each argument as a command, and prints its exit status and first line. */
    public static void main(final String[] args)
    {
        for (final String command : args)
        {
            final CommandRun run = CommandRun.of(command.split(" ", -1));
            System.out.println(run.code() + " " + (run.out() + run.err()).lines().findFirst().orElse(""));
        }

        System.exit(0);
    }

    private Path close(final Path path) throws IOException
    {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("---------"));
        closed.add(0, path);

        return path;
    }

    @AfterEach
    void open() throws IOException
    {
        for (final Path path : closed)
        {
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwx------"));
        }
    }

    private static void assertDenied(final List<Path> closed, final List<String> commands) throws Exception
    {
        final ProcessBuilder java = Child.java(PermissionDeniedTest.class.getName(), commands.toArray(new String[0]));
        if (Files.isReadable(closed.get(0)))
        {
            assumeTrue(isKeptOut(closed.get(0)), "root ignores file permissions, and setpriv is not installed");
            java.command().addAll(0, WITHOUT_PRIVILEGES);
        }

        final List<String> lines =
            java.redirectError(ProcessBuilder.Redirect.INHERIT).start().inputReader().lines().toList();
        assertEquals(commands.size(), lines.size(), lines::toString);
        for (int i = 0; i < lines.size(); i++)
        {
            final String line = lines.get(i);
            final Path door = closed.get(Math.min(i, closed.size() - 1));
            assertTrue(line.startsWith("6 ") && line.contains("no permission to ") && line.contains(door.toString()) &&
                line.contains("belongs to " + Files.getOwner(door).getName()), commands.get(i) + ": " + line);
        }
    }

    private static boolean isKeptOut(final Path path) throws InterruptedException
    {
        final List<String> command = new ArrayList<>(WITHOUT_PRIVILEGES);
        command.addAll(List.of("test", "!", "-r", path.toString()));
        try
        {
            return 0 == new ProcessBuilder(command).inheritIO().start().waitFor();
        }
        catch (final IOException ex)
        {
            return false;
        }
    }

    private Path node(final String name) throws IOException
    {
        final Path directory = Files.createDirectories(root.resolve(name));
        Files.createDirectories(directory.resolve("journal/queue"));
        Files.createFile(directory.resolve("journal/lock"));
        Files.createDirectories(directory.resolve("snapshots"));
        NodeMarkFile.create(directory, 1, "alpha", 11, "/dev/shm/a", 0).close();

        return directory;
    }

    @Test
    void shouldNotReportInaccessibleFilesAsMissing() throws Exception
    {
        final Path behind = node("closed/alpha");
        final Path alpha = node("alpha");
        final Path beta = node("beta");
        final Path gamma = node("gamma");
        final Path delta = node("delta");
        final Path file = Files.createFile(root.resolve("empty.properties"));
        final Path folder = close(behind.getParent());
        close(alpha);
        final Path mark = close(beta.resolve(NodeMarkFile.FILE_NAME));
        final Path journal = close(gamma.resolve("journal"));
        final Path snapshots = close(delta.resolve("snapshots"));

        assertDenied(
            List.of(folder, alpha, mark, journal, folder, alpha, journal, journal, snapshots, journal),
            List.of(
                "status " + behind, "status " + alpha, "status " + beta, "status " + gamma,
                "dump " + behind, "verify " + alpha, "export " + gamma, "diff " + delta + " " + gamma,
                "restore " + delta + " --market BTC-USD --out " + root.resolve("out"),
                "node " + file + " -Dbelay.node=alpha -Dbelay.node.alpha.id=1 -Dbelay.node.alpha.endpoint=127.0.0.1:1 " +
                    "-Dbelay.markets=BTC-USD -Dbelay.market.owner=alpha -Dbelay.market.w=1 -Dbelay.dir=" + gamma));
    }

    @Test
    void shouldNotReportNodeOrDriverDeadWhenDriverDirectoryIsInaccessible() throws Exception
    {
        try (Cluster cluster = Cluster.withDriver(root).with("belay.market.w", "1").with("belay.market.standby", ""))
        {
            cluster.start(Cluster.ALPHA).awaitLive("BTC-USD");
            final Path driver = close(Path.of(cluster.aeronDirectory()));
            final Path node = cluster.directoryOf(Cluster.ALPHA);
            assertDenied(List.of(driver), List.of(
                "status " + node,
                "append --market BTC-USD --aeron-dir " + driver,
                "promote --market BTC-USD --aeron-dir " + driver,
                "replay " + node + " --target aeron:ipc --aeron-dir " + driver));
            open();
            closed.clear();
        }
    }

    /** As in the package, the node's group may only read its files. */
    @Test
    void shouldReadFramesWithReadOnlyAccess() throws Exception
    {
        try (Cluster cluster = Cluster.withDriver(root).with("belay.market.w", "1").with("belay.market.standby", ""))
        {
            cluster.start(Cluster.ALPHA).awaitLive("BTC-USD");
            assertEquals(0, CommandRun.of("append", "--market", "BTC-USD", "--aeron-dir", cluster.aeronDirectory(),
                Files.writeString(root.resolve("lines"), "one\ntwo\n").toString()).code());
            final Path live = Path.of(cluster.aeronDirectory(), "belay-node-1.live");
            Files.setPosixFilePermissions(live, PosixFilePermissions.fromString("r--r-----"));
            final ProcessBuilder java = Child.java(PermissionDeniedTest.class.getName(),
                "read --aeron-dir " + cluster.aeronDirectory() + " --all --limit 2");
            if (Files.isWritable(live))
            {
                assumeTrue(isKeptOut(close(Files.createFile(root.resolve("probe")))), "root ignores file permissions");
                java.command().addAll(0, WITHOUT_PRIVILEGES);
            }

            final List<String> lines =
                java.redirectError(ProcessBuilder.Redirect.INHERIT).start().inputReader().lines().toList();
            assertEquals(1, lines.size(), lines::toString);
            assertTrue(lines.get(0).startsWith("0 ") && lines.get(0).contains("one"), lines::toString);
        }
    }
}
