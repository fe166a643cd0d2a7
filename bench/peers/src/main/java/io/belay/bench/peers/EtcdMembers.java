package io.belay.bench.peers;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.belay.bench.load.LoadException;
import io.belay.transport.UdpPorts;

/**
 * The members of an etcd cluster, each a process on the loopback interface with etcd's default settings. A shutdown hook kills
 * them when this process exits.
 */
final class EtcdMembers
{
    private static final String HOST = InetAddress.getLoopbackAddress().getHostAddress();

    private final Path directory;
    private final List<String> endpoints = new ArrayList<>();
    private final List<Process> processes = new ArrayList<>();
    private boolean isKilled;

    EtcdMembers(final String program, final Path directory, final int count) throws IOException
    {
        this.directory = Files.createDirectories(directory);
        Runtime.getRuntime().addShutdownHook(new Thread(this::kill, "end-of-etcd"));
        final List<String> peers = Stream.generate(EtcdMembers::freeUrl).limit(count).toList();
        final String cluster = IntStream.range(0, count).mapToObj((i) -> i + "=" + peers.get(i)).collect(Collectors.joining(","));
        for (int i = 0; i < count; i++)
        {
            final String endpoint = freeUrl();
            final ProcessBuilder member = new ProcessBuilder(program, "--name", Integer.toString(i),
                "--data-dir", directory.resolve("member-" + i).toString(), "--initial-cluster", cluster,
                "--listen-peer-urls", peers.get(i), "--initial-advertise-peer-urls", peers.get(i),
                "--listen-client-urls", endpoint, "--advertise-client-urls", endpoint);
            // These variables would configure a different etcd.
            member.environment().keySet().removeIf((name) -> name.startsWith("ETCD_"));
            start(member.redirectErrorStream(true).redirectOutput(log(i).toFile()));
            endpoints.add(endpoint);
        }
    }

    private synchronized void start(final ProcessBuilder member) throws IOException
    {
        if (!isKilled)
        {
            processes.add(member.start());
        }
    }

    /** Returns a URL with a port from this process's reserved block, which is outside the ephemeral range. */
    private static String freeUrl()
    {
        IOException lastFailure = null;
        for (int i = 0; i < 100; i++)
        {
            try (ServerSocket socket = new ServerSocket(UdpPorts.free(), 1, InetAddress.getLoopbackAddress()))
            {
                return "http://" + HOST + ":" + socket.getLocalPort();
            }
            catch (final IOException ex)
            {
                lastFailure = ex;
            }
        }

        throw new LoadException("no TCP port is free for etcd: " + lastFailure.getMessage(), lastFailure);
    }

    private Path log(final int member)
    {
        return directory.resolve("member-" + member + ".log");
    }

    List<String> endpoints()
    {
        return endpoints;
    }

    /**
     * Checks that all members are running.
     *
     * @throws LoadException with the last log line of a member that has exited.
     */
    synchronized void requireAlive() throws IOException
    {
        for (int i = 0; i < processes.size(); i++)
        {
            if (!processes.get(i).isAlive())
            {
                throw new LoadException("etcd exited with status " + processes.get(i).exitValue() + "; last log line: " +
                    Files.readAllLines(log(i), StandardCharsets.ISO_8859_1).stream().reduce("(none)", (earlier, line) -> line));
            }
        }
    }

    synchronized void kill()
    {
        isKilled = true;
        processes.forEach((process) -> process.destroyForcibly().onExit().join());
    }
}
