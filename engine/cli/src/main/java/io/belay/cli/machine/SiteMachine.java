package io.belay.cli.machine;

import io.belay.node.ConfigException;
import io.belay.node.NodeConfig;
import io.belay.node.config.Endpoint;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A machine of a new configuration. All of its ports follow from the first one. */
record SiteMachine(String name, String host, int port)
{
    static final int DEFAULT_PORT = 20_123;

    /** The number of ports, from the first, that are reserved for a machine's services. */
    static final int PORT_COUNT = 20;

    /** The number of ports at which a machine receives replies. A client needs one for each server that it uses. */
    static final int REPLY_PORT_COUNT = 500;

    private static final int PORT_MIN = 1024;
    private static final Pattern FORM =
        Pattern.compile("([A-Za-z0-9][A-Za-z0-9._-]{0,63})=([A-Za-z0-9][A-Za-z0-9._-]*|\\[[0-9a-fA-F:]+])(?::([0-9]{1,5}))?");

    /** The uses of a machine's ports. From the default port, the offsets give the numbers that the manual uses. */
    enum Port
    {
        ENDPOINT(0), CLIENTS(2), FILES(5), KV(7), SERVE(8), COORDINATOR(9), REDIS(14), METRICS(15), DASHBOARD(16);

        final int offset;

        Port(final int offset)
        {
            this.offset = offset;
        }
    }

    SiteMachine
    {
        final int portMax = Endpoint.PORT_MAX - PORT_COUNT - REPLY_PORT_COUNT;
        if (port < PORT_MIN || port > portMax)
        {
            throw new ConfigException("the port of " + name + " is " + port + ": choose one from " + PORT_MIN + " to " + portMax);
        }
    }

    /** @throws ConfigException if the text is not {@code NAME=HOST} or {@code NAME=HOST:PORT}. */
    static SiteMachine parse(final String text)
    {
        final Matcher parts = FORM.matcher(text);
        if (!parts.matches())
        {
            throw new ConfigException("'" + text + "' is not NAME=HOST or NAME=HOST:PORT, such as alpha=10.0.0.7 or " +
                "alpha=[fd00::7]:20123; " +
                (text.matches(".*=[^\\[]*:.*:.*") ? "put an IPv6 address in brackets" : NodeConfig.NODE_NAME_IN_WORDS));
        }

        final String host = parts.group(2);
        if (host.matches("[0.]+|\\[[0:]+]") ||
            (host.matches("[0-9.]+") && !(host + ".").matches("((25[0-5]|2[0-4][0-9]|1?[0-9]?[0-9])\\.){4}")))
        {
            throw new ConfigException(
                "other machines cannot reach '" + text + "': give an address that 'ip address' lists there");
        }

        return new SiteMachine(parts.group(1), host, null == parts.group(3) ? DEFAULT_PORT : Integer.parseInt(parts.group(3)));
    }

    int port(final Port use)
    {
        return port + use.offset;
    }

    String address(final Port use)
    {
        return host + ":" + port(use);
    }

    boolean sharesHostWith(final SiteMachine other)
    {
        return ConfiguredMachines.isSameHost(host, other.host);
    }

    /** @throws ConfigException if the two machines cannot be in one cluster. */
    void requireCompatible(final SiteMachine other)
    {
        if (name.equals(other.name))
        {
            throw new ConfigException("two machines are named " + name + ": give each its own name");
        }

        if (sharesHostWith(other) && Math.abs(port - other.port) < PORT_COUNT)
        {
            throw new ConfigException(other.name + " and " + name + " are on the same host: give them ports that are at least " +
                PORT_COUNT + " apart, such as " + name + "=" + host + ":" + (other.port + 100));
        }

        if (Endpoint.isLoopback(host) != Endpoint.isLoopback(other.host))
        {
            throw new ConfigException("only one of " + other.name + " and " + name + " has a loopback address, which the other " +
                "cannot reach: give its network address");
        }
    }
}
