package io.belay.node.config;

import java.util.regex.Pattern;

import io.belay.support.api.PublicApi;

/**
 * A configured UDP address of a node.
 *
 * @param key   the setting that defines the address, for error messages.
 * @param value the address as {@code host:port}.
 */
@PublicApi
public record Endpoint(String key, String value)
{
    public static final int PORT_MAX = 65_535;

    private static final Pattern LOOPBACK = Pattern.compile("(?i)localhost|127(\\.\\d+){3}|\\[[0:]*:0*1]");

    public static boolean isHostAndPort(final String endpoint)
    {
        if (!endpoint.matches("[^:\\s]+:\\d{1,5}|\\[[0-9a-fA-F:]+]:\\d{1,5}"))
        {
            return false;
        }

        final int port = Integer.parseInt(endpoint.substring(endpoint.lastIndexOf(':') + 1));

        return port > 0 && port <= PORT_MAX;
    }

    public static boolean isLoopback(final String host)
    {
        return LOOPBACK.matcher(host).matches();
    }

    public String host()
    {
        return value.substring(0, value.lastIndexOf(':'));
    }

    public int port()
    {
        return Integer.parseInt(value.substring(value.lastIndexOf(':') + 1));
    }

    @Override
    public String toString()
    {
        return key + "=" + value;
    }
}
