package io.belay.bench.system;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Consumer;

import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.node.cli.ExitCodes;
import io.belay.node.config.ClusterConfig;

import static io.belay.bench.process.LocalCluster.OWNER;
import static io.belay.bench.process.LocalCluster.STANDBY;

/**
 * Runs the standby of benchmarks whose owner is on another host. Each TCP connection gets a new driver and node with an empty
 * journal, which are deleted when it closes. The node's UDP endpoint has the address and port number of the TCP socket.
 * <p>
 * A request is three integers: {@link #PROTOCOL}, the number of markets and the owner's UDP port. It cannot carry settings,
 * paths or another address. The reply is a boolean for success, and a description of this host or of the error.
 */
public final class StandbyServer implements AutoCloseable
{
    /** "BLB1". */
    static final int PROTOCOL = 0x424C4231;

    private static final int MARKETS_MAX = 100_000;
    private static final int READ_TIMEOUT_MS = 5_000;

    private final ServerSocket listener;
    private final InetAddress owner;

    /** Listens on the given address, and serves only the given owner host. */
    public StandbyServer(final InetSocketAddress address, final InetAddress owner) throws RunException
    {
        this.owner = owner;
        try
        {
            listener = new ServerSocket(address.getPort(), 1, address.getAddress());
        }
        catch (final IOException ex)
        {
            throw new RunException(ExitCodes.PRECONDITION, "cannot listen at " + ClusterConfig.endpoint(address) + ": " +
                ex.getMessage() + "; give --listen an address of this host and a free port", ex);
        }
    }

    /**
     * Serves connections one at a time until this server is closed.
     *
     * @param directory the directory for the journals, on the disk to measure.
     * @param host      a description of this host for the owner's report.
     */
    public void serve(final Path directory, final BelaySettings settings, final String host, final Consumer<String> log)
        throws InterruptedException
    {
        for (int run = 1; !listener.isClosed(); run++)
        {
            try (Socket socket = listener.accept())
            {
                log.accept("run " + run + ": connection from " + socket.getInetAddress().getHostAddress());
                serveOne(socket, directory.resolve("run-" + run), settings, host);
                log.accept("run " + run + ": finished");
            }
            catch (final IOException | RunException ex)
            {
                log.accept("run " + run + ": " + Objects.requireNonNullElse(ex.getMessage(), "the request is incomplete"));
            }
        }
    }

    private void serveOne(final Socket socket, final Path directory, final BelaySettings settings, final String host)
        throws RunException, IOException, InterruptedException
    {
        socket.setSoTimeout(READ_TIMEOUT_MS);
        final DataInputStream in = new DataInputStream(socket.getInputStream());
        final int protocol = in.readInt();
        final int markets = in.readInt();
        final int ownerPort = in.readInt();
        try
        {
            require(owner.equals(socket.getInetAddress()),
                "the connection is from " + socket.getInetAddress().getHostAddress() + ", which is not the host in --owner");
            require(PROTOCOL == protocol, "unknown request; run the same version of Belay on both hosts");
            require(markets >= 1 && markets <= MARKETS_MAX, "--markets must be from 1 to " + MARKETS_MAX);
            require(ownerPort >= 1 && ownerPort <= 0xFFFF, "--owner-port must be from 1 to 65535");
            try (LocalCluster cluster = new LocalCluster(directory, false))
            {
                cluster.config()
                    .withNode(OWNER, 1, ClusterConfig.endpoint(new InetSocketAddress(owner, ownerPort)))
                    .withNode(STANDBY, 2, ClusterConfig.endpoint((InetSocketAddress)socket.getLocalSocketAddress()));
                final BelaySystem _ = new BelaySystem(cluster, settings.withMarkets(markets), STANDBY);
                reply(socket, true, host);
                while (isOpen(socket))
                {
                    cluster.requireAlive();
                }
            }
        }
        catch (final RunException ex)
        {
            reply(socket, false, ex.getMessage());
            throw ex;
        }
    }

    private static void require(final boolean condition, final String error) throws RunException
    {
        if (!condition)
        {
            throw new RunException(ExitCodes.PRECONDITION, error);
        }
    }

    private static void reply(final Socket socket, final boolean isReady, final String text) throws IOException
    {
        final DataOutputStream out = new DataOutputStream(socket.getOutputStream());
        out.writeBoolean(isReady);
        out.writeUTF(text);
    }

    private static boolean isOpen(final Socket socket) throws IOException
    {
        try
        {
            return socket.getInputStream().read() >= 0;
        }
        catch (final SocketTimeoutException ex)
        {
            socket.getOutputStream().write(0); // TCP detects a host that is gone only when there is data to deliver.

            return true;
        }
    }

    @Override
    public void close() throws IOException
    {
        listener.close();
    }
}
