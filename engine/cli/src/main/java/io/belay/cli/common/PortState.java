package io.belay.cli.common;

import io.belay.transport.UdpPorts;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;

/** Whether a service could listen at an address. A check binds the port briefly, and sends nothing. */
public enum PortState
{
    FREE,
    /** Another socket has the port, or this user may not bind it. */
    IN_USE,
    /** The address is not assigned to this machine. */
    NOT_LOCAL;

    /** Checks a UDP port. */
    public static PortState ofUdp(final InetAddress address, final int port)
    {
        return UdpPorts.isFree(new InetSocketAddress(address, port)) ? FREE : ofFailedBind(address);
    }

    /** Checks a TCP port. */
    public static PortState ofTcp(final InetAddress address, final int port)
    {
        try (ServerSocket socket = new ServerSocket())
        {
            socket.bind(new InetSocketAddress(address, port));
            return FREE;
        }
        catch (final IOException ex)
        {
            return ofFailedBind(address);
        }
    }

    /** Returns whether an address is assigned to this machine. */
    public static boolean isLocal(final InetAddress address)
    {
        return UdpPorts.isFree(new InetSocketAddress(address, 0));
    }

    private static PortState ofFailedBind(final InetAddress address)
    {
        return isLocal(address) ? IN_USE : NOT_LOCAL;
    }
}
