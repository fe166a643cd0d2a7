package io.belay.bench.system;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

import io.belay.bench.process.NodeFile;
import io.belay.bench.process.RunException;
import io.belay.bench.process.Until;
import io.belay.node.cli.ExitCodes;
import org.agrona.CloseHelper;

/** A standby that a {@link StandbyServer} on another host runs until this is closed. */
public final class RemoteStandby implements AutoCloseable
{
    private static final int CONNECT_TIMEOUT_MS = 10_000;
    private static final int REPLY_TIMEOUT_MS = 150_000;

    private final Socket socket = new Socket();
    private final NodeFile endpoints;
    private final String host;

    /** Requests a standby for so many markets, and waits until it is ready. */
    public RemoteStandby(final InetSocketAddress address, final int ownerPort, final int markets) throws RunException
    {
        final String name = "the standby at " + NodeFile.endpoint(address);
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
            endpoints = new NodeFile(new InetSocketAddress(socket.getLocalAddress(), ownerPort), address);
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

    /** Starts the owner on an empty site, and waits until it replicates to this standby. */
    public BelaySystem startOwner(final Site site, final BelaySettings settings)
        throws RunException, IOException, InterruptedException
    {
        site.useEndpoints(endpoints);
        final BelaySystem system = new BelaySystem(site, settings, NodeFile.OWNER);
        if (!Until.holds(100, TimeUnit.SECONDS.toNanos(30), () -> site.isLive(NodeFile.OWNER, 2)))
        {
            throw new RunException(ExitCodes.UNREACHABLE, "the nodes did not connect within 30 s: open the UDP ports " +
                NodeFile.endpoint(endpoints.ownerAddress()) + " (--owner-port) and " +
                NodeFile.endpoint((InetSocketAddress)socket.getRemoteSocketAddress()) +
                ", and use the same link settings on both hosts; see " + site.directories().log(NodeFile.OWNER));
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
