package io.belay.bench.redis;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import io.belay.bench.kv.KvFixture;
import io.belay.bench.load.LoadException;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.result.RedisGoals;
import io.belay.support.child.ChildProcess;
import io.belay.transport.UdpPorts;
import org.agrona.CloseHelper;

import static java.net.StandardSocketOptions.TCP_NODELAY;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

/**
 * A Valkey primary and its replica on the loopback interface, which fsync each write on the disk of Belay's journals. The
 * processes stop with the cluster; {@link #close} closes only the connection that requests acknowledgements.
 */
final class Valkey implements AutoCloseable
{
    /** The settings that differ from the defaults. Snapshots and rewrites are off, because they would slow a measurement. */
    private static final Map<String, String> SETTINGS = Map.of(
        "appendonly", "yes",
        "appendfsync", "always",
        "save", "",
        "auto-aof-rewrite-percentage", "0",
        "repl-diskless-sync-delay", "0");
    private static final long POLL_INTERVAL_MS = 50;
    private static final int PORT_ATTEMPTS = 100;

    private final ValkeyProgram program;
    private final LocalCluster cluster;
    private final int keys;
    private final List<ChildProcess> servers = new ArrayList<>();
    private final ByteBuffer ackRequest;
    private final ByteBuffer ackReplies = ByteBuffer.allocate(256);
    private final InetSocketAddress primary;
    private final InetSocketAddress replica;
    private final SocketChannel ackChannel;

    /** Starts both servers, and waits until the replica has completed its initial synchronisation. */
    Valkey(final ValkeyProgram program, final LocalCluster cluster, final int keys)
        throws RunException, IOException, InterruptedException
    {
        this.program = program;
        this.cluster = cluster;
        this.keys = keys;
        final byte[] command = RespRequest.command("WAIT", "2", "1").getBytes(ISO_8859_1);
        ackRequest = ByteBuffer.allocateDirect(command.length).put(command);
        primary = start("valkey-primary", List.of());
        replica = start("valkey-replica",
            List.of("--replicaof", primary.getAddress().getHostAddress(), Integer.toString(primary.getPort())));
        cluster.await("the replica of " + program.version() + " is not in sync", POLL_INTERVAL_MS, KvFixture.TIMEOUT_NS, () ->
        {
            requireAlive();

            return query(replica, "INFO", "replication").contains("master_link_status:up") &&
                query(primary, "INFO", "replication").contains("state=online");
        });
        ackChannel = SocketChannel.open(primary).setOption(TCP_NODELAY, true);
        ackChannel.configureBlocking(false);
    }

    private InetSocketAddress start(final String name, final List<String> options)
        throws RunException, IOException, InterruptedException
    {
        final InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), freePort());
        final Path directory = Files.createDirectories(cluster.directories().data().resolve(name));
        final List<String> command = new ArrayList<>(List.of(program.file().toString(), "--dir", directory.toString(),
            "--bind", address.getAddress().getHostAddress(), "--port", Integer.toString(address.getPort())));
        SETTINGS.forEach((key, value) -> command.addAll(List.of("--" + key, value)));
        command.addAll(options);

        // Only the server's own output proves that it is the one that listens on the port.
        final AtomicBoolean isReady = new AtomicBoolean();
        servers.add(cluster.processes().startProgram(name, command,
            (line) -> isReady.compareAndSet(false, line.contains("Ready to accept connections"))));
        cluster.await(name + " is not ready", POLL_INTERVAL_MS, KvFixture.TIMEOUT_NS, () ->
        {
            requireAlive();

            return isReady.get();
        });

        return address;
    }

    /** Returns a port from this process's reserved block, which is outside the ephemeral range. */
    private static int freePort()
    {
        IOException lastFailure = null;
        for (int i = 0; i < PORT_ATTEMPTS; i++)
        {
            try (ServerSocket socket = new ServerSocket(UdpPorts.free(), 1, InetAddress.getLoopbackAddress()))
            {
                return socket.getLocalPort();
            }
            catch (final IOException ex)
            {
                lastFailure = ex;
            }
        }

        throw new LoadException("no TCP port is free for Valkey", lastFailure);
    }

    /** Sends a command on a new connection, and returns the text of its reply, which must not be an array. */
    private String query(final InetSocketAddress address, final String... words)
    {
        try (Socket socket = new Socket(address.getAddress(), address.getPort()))
        {
            socket.setSoTimeout((int)TimeUnit.NANOSECONDS.toMillis(KvFixture.TIMEOUT_NS));
            socket.getOutputStream().write((RespRequest.command(words) + RespRequest.command("QUIT")).getBytes(ISO_8859_1));

            return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
        }
        catch (final IOException ex)
        {
            throw new LoadException(words[0] + " failed at " + program.version() + ": " + ex.getMessage(), ex);
        }
    }

    /** Writes each key once, and checks that the replica has them all. */
    void fill() throws IOException
    {
        try (RespLoad load = sets())
        {
            load.sendForEachKey();
        }

        if (!query(replica, "DBSIZE").startsWith(":" + keys + "\r\n"))
        {
            throw new LoadException(
                "the replica of " + program.version() + " does not have the " + keys + " keys of its primary");
        }
    }

    /** Returns a load of SETs that complete when both servers have fsynced them. */
    RespLoad sets() throws IOException
    {
        return connect(RespRequest.setAndWaitAof()).onSilence(this::requestAck);
    }

    RespLoad gets() throws IOException
    {
        return connect(RespRequest.get());
    }

    private RespLoad connect(final RespRequest request) throws IOException
    {
        return new RespLoad(program.version(), primary, request, keys, RedisGoals.CONNECTIONS, 1);
    }

    /**
     * Makes the primary ask the replica for its fsynced offset, by waiting a millisecond for more replicas than exist.
     * <p>
     * The primary asks for that offset together with the writes, and the replica answers before it has fsynced them. The primary
     * therefore learns of an fsync only when a later WAITAOF makes it ask again, or from a report that is sent once a second. If
     * all connections are waiting, nothing asks again, and the load would stall for up to a second.
     */
    private void requestAck()
    {
        try
        {
            final int length = ackChannel.read(ackReplies.clear());
            for (int i = 0; i < length; i++)
            {
                if ('-' == ackReplies.get(i))
                {
                    throw RespRequest.wrongReply("WAIT failed at " + program.version(), ackReplies.array(), i, length);
                }
            }

            ackChannel.write(ackRequest.hasRemaining() ? ackRequest : ackRequest.rewind());
        }
        catch (final IOException ex)
        {
            throw new LoadException("WAIT failed at " + program.version() + ": " + ex.getMessage(), ex);
        }
    }

    String version()
    {
        return program.version();
    }

    Map<String, String> settings()
    {
        final Map<String, String> all = new TreeMap<>(SETTINGS);
        all.put("version", program.version());

        return all;
    }

    /** Fails if a server has exited. */
    void requireAlive() throws RunException, InterruptedException
    {
        cluster.processes().requireAlive(servers.toArray(ChildProcess[]::new));
    }

    @Override
    public void close()
    {
        CloseHelper.quietClose(ackChannel);
    }
}
