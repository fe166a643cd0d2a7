package io.belay.transport;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Where a host is that is known by its name. Nobody waits for the name service, and it is asked again from time to time while
 * somebody wants to know.
 */
public final class HostAddress
{
    /** As somebody writes it who means one place. */
    private static final Pattern ENDPOINT = Pattern.compile("([^:\\s,|=]+|\\[[0-9A-Fa-f:.]+(%\\w+)?]):[0-9]{1,5}");
    private static final String OCTET = "(25[0-5]|2[0-4][0-9]|1?[0-9]?[0-9])";
    /** Java would look up anything else, such as 999.1, as a name. */
    private static final Pattern NUMERIC =
        Pattern.compile("(" + OCTET + "(\\." + OCTET + "){3}|\\[[0-9A-Fa-f:.]+(%\\w+)?]):[0-9]{1,5}");
    private static final long LOOK_INTERVAL_NS = TimeUnit.SECONDS.toNanos(5);
    private static final int PORT_MAX = 65_535;

    private final String host;
    private final int port;
    private final KnownHost known;

    /**
     * @param endpoint host and port.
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
        known = new KnownHost(host);
        known.find(0, 0); // So that it may be known when it is wanted.
    }

    /**
     * @param text that may be host and port.
     * @return whether it is.
     */
    public static boolean isEndpoint(final String text)
    {
        return ENDPOINT.matcher(text).matches() && isPort(text);
    }

    /**
     * Whether nobody has to be asked where an endpoint is, so that what a stranger names may be given to the driver.
     *
     * @param text that may be address and port.
     * @return whether it is.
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
     * @return address and port.
     * @throws TransportException when no address is known by now.
     */
    public String endpoint()
    {
        final InetAddress address = known.find(0, LOOK_INTERVAL_NS);
        if (null == address)
        {
            throw new TransportException("no address is known for host '" + host + "' now");
        }

        return inWords(address) + ':' + port;
    }

    /**
     * Where this machine is seen from there. Nothing is sent for that.
     *
     * @param endpoint address and port of somebody else.
     * @return own address.
     * @throws IOException when there is no way to that address.
     */
    public static String ownTowards(final String endpoint) throws IOException
    {
        final int colon = endpoint.lastIndexOf(':');
        try (DatagramSocket socket = new DatagramSocket())
        {
            socket.connect(new InetSocketAddress(
                InetAddress.getByName(endpoint.substring(0, Math.max(0, colon))),
                Integer.parseInt(endpoint.substring(colon + 1))));

            return inWords(socket.getLocalAddress());
        }
    }

    private static String inWords(final InetAddress address)
    {
        return address instanceof Inet6Address ? '[' + address.getHostAddress() + ']' : address.getHostAddress();
    }
}
