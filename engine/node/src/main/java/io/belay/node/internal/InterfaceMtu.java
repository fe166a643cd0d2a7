package io.belay.node.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.NetworkInterface;
import java.util.stream.Stream;

import io.belay.transport.HostAddress;
import io.belay.transport.internal.DatagramSize;

/** Fits the default size of the datagrams between nodes to this machine's network interfaces. Sends and resolves nothing. */
public final class InterfaceMtu
{
    private InterfaceMtu()
    {
    }

    /** Returns the size for Ethernet, or less if an interface with a smaller MTU, such as a tunnel, may lead to a node. */
    public static int datagramBytes(final Stream<String> endpoints)
    {
        return endpoints.filter((endpoint) -> !DatagramSize.isLoopback(endpoint))
            .mapToInt(InterfaceMtu::datagramBytesTo).min().orElse(DatagramSize.ETHERNET_BYTES);
    }

    private static int datagramBytesTo(final String endpoint)
    {
        try
        {
            int bytes = DatagramSize.ETHERNET_BYTES;
            for (final NetworkInterface each : NetworkInterface.networkInterfaces().toList())
            {
                final int fittingBytes = DatagramSize.fitting(each.getMTU());
                if (fittingBytes < bytes && each.isUp() && mayLeadTo(each, endpoint))
                {
                    bytes = fittingBytes;
                }
            }

            return Math.max(DatagramSize.BYTES_MIN, bytes);
        }
        catch (final IOException | UncheckedIOException ex)
        {
            return DatagramSize.ANY_PATH_BYTES; // There is no route yet, or an interface has just been removed.
        }
    }

    /** Any interface may lead to a host name, whose address can change. */
    private static boolean mayLeadTo(final NetworkInterface candidate, final String endpoint) throws IOException
    {
        if (!HostAddress.isNumeric(endpoint))
        {
            return true;
        }

        final String source = withoutScope(HostAddress.localAddressFor(endpoint));

        return candidate.inetAddresses().anyMatch((address) -> source.equals(withoutScope(address.getHostAddress())));
    }

    private static String withoutScope(final String address)
    {
        return address.replaceAll("%.*|[\\[\\]]", "");
    }
}
