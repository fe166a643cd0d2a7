package io.belay.transport;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * An endpoint whose host name is resolved in the background, so that callers never block on the name service. The address is
 * refreshed on use if it is more than five seconds old.
 */
public final class HostAddress
{
    /** Matches a single {@code host:port}, without characters that have a meaning in lists or channel URIs. */
    private static final Pattern ENDPOINT = Pattern.compile("([^:\\s,|=]+|\\[[0-9A-Fa-f:.]+(%\\w+)?]):[0-9]{1,5}");
    private static final String OCTET = "(25[0-5]|2[0-4][0-9]|1?[0-9]?[0-9])";
    /** Matches only valid IP address literals. Java would resolve anything else, such as 999.1, as a host name. */
    private static final Pattern NUMERIC =
        Pattern.compile("(" + OCTET + "(\\." + OCTET + "){3}|\\[[0-9A-Fa-f:.]+(%\\w+)?]):[0-9]{1,5}");
    private static final long REFRESH_INTERVAL_NS = TimeUnit.SECONDS.toNanos(5);
    private static final int PORT_MAX = 65_535;

    private final String host;
    private final int port;
    private final CachedHost cachedHost;

    /**
     * Parses an endpoint of the form {@code host:port}, and starts resolving the host.
     */
    public HostAddress(final String endpoint)
    {
        if (!isEndpoint(endpoint))
        {
            throw new IllegalArgumentException("'" + endpoint + "' is not HOST:PORT, as in 10.0.0.7:20125");
        }

        final int colon = endpoint.lastIndexOf(':');
        host = endpoint.substring(0, colon);
        port = Integer.parseInt(endpoint.substring(colon + 1));
        cachedHost = new CachedHost(host);
        cachedHost.find(0, 0); // Start the lookup now, so that the address is likely to be ready at first use.
    }

    /**
     * Returns whether a text has the form {@code host:port}.
     */
    public static boolean isEndpoint(final String text)
    {
        return ENDPOINT.matcher(text).matches() && isPort(text);
    }

    /**
     * Returns whether a text is an IP address literal with a port. Such an endpoint needs no name resolution, so it is safe to
     * pass to the driver even if an untrusted peer supplied it.
     */
    public static boolean isNumeric(final String text)
    {
        return NUMERIC.matcher(text).matches() && isPort(text);
    }

    private static boolean isPort(final String endpoint)
    {
        final int port = Integer.parseInt(endpoint.substring(endpoint.lastIndexOf(':') + 1));

        return port > 0 && port <= PORT_MAX;
    }

    /**
     * Returns the resolved address and the port, without blocking.
     *
     * @throws TransportException if the host has not been resolved yet.
     */
    public String endpoint()
    {
        final InetAddress address = cachedHost.find(0, REFRESH_INTERVAL_NS);
        if (null == address)
        {
            throw new TransportException("no address is known for host '" + host + "' yet");
        }

        return format(address) + ':' + port;
    }

    /**
     * Returns the local address that this machine uses to reach an endpoint. No packet is sent.
     *
     * @param endpoint the remote address and port.
     * @throws IOException if there is no route to that address.
     */
    public static String localAddressFor(final String endpoint) throws IOException
    {
        final int colon = endpoint.lastIndexOf(':');
        try (DatagramSocket socket = new DatagramSocket())
        {
            socket.connect(new InetSocketAddress(
                InetAddress.getByName(endpoint.substring(0, Math.max(0, colon))),
                Integer.parseInt(endpoint.substring(colon + 1))));

            return format(socket.getLocalAddress());
        }
    }

    private static String format(final InetAddress address)
    {
        return address instanceof Inet6Address ? '[' + address.getHostAddress() + ']' : address.getHostAddress();
    }
}
