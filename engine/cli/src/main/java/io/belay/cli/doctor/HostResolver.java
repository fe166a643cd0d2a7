package io.belay.cli.doctor;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.belay.driver.Check;
import io.belay.transport.UdpPorts;

/** Resolves the host names of a configuration. Results are cached, because a lookup can be slow. */
final class HostResolver
{
    private final Network network;
    private final Map<String, Optional<InetAddress>> addresses = new TreeMap<>();

    HostResolver(final Network network)
    {
        this.network = network;
    }

    Optional<InetAddress> addressOf(final String host)
    {
        return addresses.computeIfAbsent(host, this::resolve);
    }

    boolean isLocal(final String host)
    {
        return addressOf(host).filter((address) -> UdpPorts.isFree(new InetSocketAddress(address, 0))).isPresent();
    }

    Check check(final List<String> hosts)
    {
        final List<String> unresolved = hosts.stream().distinct().filter((host) -> addressOf(host).isEmpty()).toList();

        return unresolved.isEmpty() ? Check.of("host names", "all resolve", "all resolve") :
            Check.of("host names", unresolved.size() + " unresolved", "all resolve").failure(
                "cannot resolve " + String.join(", ", unresolved), "use IP addresses, or add the names to /etc/hosts");
    }

    private Optional<InetAddress> resolve(final String host)
    {
        try
        {
            return Optional.of(network.resolve(host));
        }
        catch (final UnknownHostException ex)
        {
            return Optional.empty();
        }
    }
}
