package io.belay.bench.system;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.process.Until;
import io.belay.node.cli.ExitCodes;
import io.belay.node.config.ClusterConfig;
import org.agrona.CloseHelper;

import static io.belay.bench.process.LocalCluster.OWNER;
import static io.belay.bench.process.LocalCluster.STANDBY;

/** A standby on another host, which a {@link StandbyServer} runs until this object is closed. */
public final class RemoteStandby implements AutoCloseable
{
    private static final int CONNECT_TIMEOUT_MS = 10_000;
    private static final int REPLY_TIMEOUT_MS = 150_000;

    private final Socket socket = new Socket();
    private final String ownerEndpoint;
    private final String standbyEndpoint;
    private final String host;

    /** Requests a standby with the given number of markets, and waits until it is ready. */
    public RemoteStandby(final InetSocketAddress address, final int ownerPort, final int markets) throws RunException
    {
        standbyEndpoint = ClusterConfig.endpoint(address);
        final String name = "the standby at " + standbyEndpoint;
        try
        {
            socket.connect(address, CONNECT_TIMEOUT_MS);
            socket.setSoTimeout(REPLY_TIMEOUT_MS);
            final DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            out.writeInt(StandbyServer.PROTOCOL);
            out.writeInt(markets);
            out.writeInt(ownerPort);
            final DataInputStream in = new DataInputStream(socket.getInputStream());
            if (!in.readBoolean())
            {
                final String error = in.readUTF();
                socket.close();
                throw new RunException(ExitCodes.PRECONDITION, name + " did not start: " + error);
            }

            host = in.readUTF();
            ownerEndpoint = ClusterConfig.endpoint(new InetSocketAddress(socket.getLocalAddress(), ownerPort));
        }
        catch (final IOException ex)
        {
            CloseHelper.quietClose(socket);
            throw new RunException(ExitCodes.UNREACHABLE, "cannot reach " + name + ": " +
                Objects.requireNonNullElse(ex.getMessage(), "connection closed") + "; check that 'belay bench standby' " +
                "runs there, serves no other benchmark, and that its TCP port is open", ex);
        }
    }

    /** Returns the hardware and settings of the standby's host. */
    public String host()
    {
        return host;
    }

    /** Starts the owner on an empty cluster, and waits until it replicates to this standby. */
    public BelaySystem startOwner(final LocalCluster cluster, final BelaySettings settings)
        throws RunException, IOException, InterruptedException
    {
        cluster.config().withNode(OWNER, 1, ownerEndpoint).withNode(STANDBY, 2, standbyEndpoint);
        final BelaySystem system = new BelaySystem(cluster, settings, OWNER);
        if (!Until.holds(100, TimeUnit.SECONDS.toNanos(30), () -> cluster.liveCount(OWNER, 2) > 0))
        {
            throw new RunException(ExitCodes.UNREACHABLE, "the nodes did not connect within 30 s: open the UDP ports " +
                ownerEndpoint + " (--owner-port) and " + standbyEndpoint +
                ", and use the same link settings on both hosts; see " + cluster.directories().log(OWNER));
        }

        return system;
    }

    /** Waits until the other host has stopped the standby and deleted its journal. */
    @Override
    public void close()
    {
        try (socket)
        {
            socket.shutdownOutput();
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        }
        catch (final IOException ignore)
        {
            // The server also cleans up when the connection breaks.
        }
    }
}
