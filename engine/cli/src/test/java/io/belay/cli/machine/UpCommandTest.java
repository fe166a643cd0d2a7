package io.belay.cli.machine;

import io.belay.cli.Belay;
import io.belay.node.status.NodeMarkFile;
import io.belay.system.CommandRun;
import io.belay.transport.UdpPorts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The plan and the refusals of {@code belay up}, for which no service is started. */
class UpCommandTest
{
    @TempDir
    private Path directory;

    private final int port = UdpPorts.free(2 * SiteMachine.PORT_COUNT);

    private void init(final String arguments)
    {
        final CommandRun run = InitCommandTest.init(directory, arguments + " -Daeron.dir=" + directory.resolve("aeron"));
        assertEquals(0, run.code(), run::err);
    }

    private void initOnLoopback()
    {
        init("alpha=127.0.0.1:" + port + " beta=127.0.0.1:" + (port + SiteMachine.PORT_COUNT) + " --redis");
    }

    private CommandRun up(final String... options)
    {
        return CommandRun.of(Stream.concat(
            Stream.of("up", directory.resolve("belay.properties").toString(), "--dir", directory.resolve("data").toString()),
            Stream.of(options)).toArray(String[]::new));
    }

    private void assertRefused(final int status, final String message, final String... options)
    {
        final CommandRun run = up(options);

        assertEquals(status, run.code(), run::err);
        assertTrue(run.err().contains(message) && 1 == run.err().lines().count(), run::err);
        assertFalse(Files.exists(directory.resolve("data")));
    }

    private List<String> servicesOf(final String name, final String... options)
    {
        final CommandRun run =
            up(Stream.concat(Stream.of("--dry-run", "--name", name), Stream.of(options)).toArray(String[]::new));
        final List<String[]> commands = run.out().lines().map((line) -> line.split(" ", 2)[1].split(" ", -1)).toList();
        commands.forEach((words) -> Belay.commandLineFor(words).parseArgs(words));

        return commands.stream().map((words) -> words[0]).toList();
    }

    @Test
    void shouldRefuseAnUnknownOrAmbiguousName()
    {
        initOnLoopback();

        assertRefused(2, "'gamma' is neither a node nor a coordinator of the configuration: use --name with one of alpha, beta",
            "--name", "gamma");
        assertRefused(2, "several configured machines");
    }

    @Test
    void shouldRefuseTheNameOfAnotherMachine()
    {
        init("alpha=203.0.113.1:" + port + " beta=203.0.113.2");

        assertRefused(6, "203.0.113.2 (belay.node.beta.endpoint) is not an address of this host", "--name", "beta");
    }

    /** pingcap-incubator/tiup-cluster#287. */
    @Test
    void shouldRefuseAPortInUse() throws IOException
    {
        initOnLoopback();
        final InetAddress loopback = InetAddress.getLoopbackAddress();

        try (DatagramSocket socket = new DatagramSocket(port + SiteMachine.Port.CLIENTS.offset, loopback))
        {
            assertRefused(6, "UDP port 127.0.0.1:" + socket.getLocalPort() + " of the service node is in use", "--name", "alpha");
        }
        try (ServerSocket socket = new ServerSocket(0, 1, loopback))
        {
            assertRefused(6, "change belay.redis.listen", "--name", "alpha", "-Dbelay.redis.listen=" + socket.getLocalPort());
        }
    }

    @Test
    void shouldRefuseAMissingSecretAndAMisspeltKey() throws IOException
    {
        initOnLoopback();
        Files.delete(directory.resolve("secret"));

        assertRefused(6, directory.resolve("secret").toString(), "--name", "alpha");
        assertRefused(2, "belay.node.beta.serve", "--name", "alpha", "-Dbelay.node.beta.sevre=localhost:1");
    }

    @Test
    void shouldRefuseOneCoordinatorInTwoNodes()
    {
        init("alpha=192.0.2.1 beta=192.0.2.2 gamma=192.0.2.3");

        assertRefused(2, "is also the coordinator of node alpha", "--name", "gamma", "-Dbelay.node.beta.coordinator=alpha");
    }

    @Test
    void shouldPlanTheServicesThatTheConfigurationImplies()
    {
        init("alpha=192.0.2.1 beta=192.0.2.2 --coordinator gamma=192.0.2.3 --store risk --backup /backup --redis");

        assertEquals(List.of("driver", "metrics", "node", "kv", "files", "serve", "redis"), servicesOf("beta"));
        assertEquals(List.of("metrics", "coordinator"), servicesOf("gamma"));
        assertEquals(List.of("kv", "files"), servicesOf("beta", "--only", "files,coordinator,kv"));
        assertEquals(List.of("metrics", "node", "kv", "serve"),
            servicesOf("alpha", "-Dbelay.driver.embedded=true", "-Dbelay.files.cold=", "-Dbelay.redis.listen="));
    }

    @Test
    void shouldGiveASecondMachineOnAHostItsOwnDriverAndPorts()
    {
        initOnLoopback();

        final String commands = up("--dry-run", "--name", "beta").out();

        assertTrue(commands.contains("aeron-beta") && commands.contains("redis.listen=127.0.0.1:" + (port + 34)), commands);
        assertFalse(up("--dry-run", "--name", "beta", "-Daeron.dir=/dev/shm/own").out().contains("own-beta"));
    }

    @Test
    void shouldKeepTheUsersSettingsFromTheServicesOfDev()
    {
        final Map<String, String> environment = DevSession.isolate(
            Map.of("BELAY_FILES_COLD", "s3://production", "JAVA_OPTS", "-Xmx2g -Dbelay.files.cold=s3://production"));

        assertFalse(environment.toString().contains("production"), environment::toString);
        assertEquals("-Xmx2g", environment.get("JAVA_OPTS").strip());
    }

    /** A port in use ends each start that has passed the check of the data directory. */
    @Test
    void shouldCheckWhoseDataTheDirectoryHasEvenIfForced() throws IOException
    {
        initOnLoopback();
        final Path data = Files.createDirectory(directory.resolve("data"));
        final Path mark = data.resolve(NodeMarkFile.FILE_NAME);
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress()))
        {
            final String busy = "-Dbelay.redis.listen=" + socket.getLocalPort();
            NodeMarkFile.create(data, 2, "beta", 1, "", 0).close();
            final CommandRun forced = up("--name", "alpha", busy, "--force");
            final CommandRun adopted = up("--name", "alpha", busy, "--adopt-data");
            Files.write(mark, new byte[0]);
            final CommandRun incomplete = up("--name", "alpha", busy);
            Files.delete(mark);
            Files.createSymbolicLink(mark, mark);
            final CommandRun unreadable = up("--name", "alpha", busy);

            assertAll(
                () -> assertTrue(forced.err().contains("has the data of node beta"), forced::err),
                () -> assertTrue(adopted.err().contains("is in use"), adopted::err),
                () -> assertTrue(incomplete.err().matches("(?s).*WARNING cannot check which node.*is in use.*"), incomplete::err),
                () -> assertTrue(unreadable.err().matches("belay: cannot check which node.*--adopt-data\\R"), unreadable::err));
        }
    }
}
