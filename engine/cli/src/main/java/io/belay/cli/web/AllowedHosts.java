package io.belay.cli.web;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/**
 * The values of the Host header that a {@link WebServer} accepts. Without this check, any web site could read the server through
 * the operator's browser by pointing its own name at the server's address (DNS rebinding).
 */
final class AllowedHosts
{
    static final String OPTION = "--allow-host";

    private static final String IP_ADDRESS = "\\d+(\\.\\d+){3}|\\[[0-9a-f:.]+]";
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.\\d+){3}|\\[::1]");

    @Option(names = OPTION, paramLabel = "NAME", split = ",", converter = HostName.class,
        description = "Also accepts requests for this host name, such as a proxy's; may be repeated. Without it, a loopback " +
            "address accepts only localhost, and any other address accepts every name.")
    private List<String> names = List.of();

    /** Rejects URLs and wildcards, which would never match. */
    static final class HostName implements ITypeConverter<String>
    {
        @Override
        public String convert(final String text)
        {
            final String name = nameIn(text);
            if (!name.matches("[a-z0-9_][a-z0-9._-]*|" + IP_ADDRESS))
            {
                throw new TypeConversionException("'" + text + "' is not a host name such as belay.example.com");
            }

            return name;
        }
    }

    /**
     * Returns whether a request with the given Host header is accepted.
     *
     * @param header the header's value, or null if the request has none. Browsers always send one.
     */
    boolean allows(final String header, final InetSocketAddress listening)
    {
        if (null == header)
        {
            return true;
        }

        final String name = nameIn(header);
        if (names.contains(name) || LOOPBACK.matcher(name).matches() || name.equalsIgnoreCase(listening.getHostString()))
        {
            return true;
        }

        // Probes and scrapes usually use an IP address, which is not subject to DNS rebinding.
        return !listening.getAddress().isLoopbackAddress() && (names.isEmpty() || name.matches(IP_ADDRESS));
    }

    /** Normalises a host: converts it to lower case, and removes the port and a trailing dot. */
    private static String nameIn(final String host)
    {
        return host.strip().toLowerCase(Locale.ROOT).replaceFirst("\\.?(:\\d+)?$", "");
    }
}
