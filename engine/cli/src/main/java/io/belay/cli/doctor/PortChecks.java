package io.belay.cli.doctor;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import io.belay.cli.common.PortState;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.driver.Check;
import io.belay.node.CoordinatorConfig;
import io.belay.node.config.Endpoint;
import io.belay.node.internal.ServiceProbe;
import io.belay.node.runtime.ConfiguredNode;

/** Checks that the UDP ports of a local node are available. Each port is bound briefly, and nothing is sent. */
final class PortChecks
{
    private static final String EXPECTED = "free, or used by node";

    private final HostResolver hostResolver;
    private final ConfiguredNode node;
    private final boolean isRunning;
    private final ServiceProbe services;

    PortChecks(final HostResolver hostResolver, final ConfiguredNode node, final boolean isRunning, final ServiceProbe services)
    {
        this.services = services;
        this.hostResolver = hostResolver;
        this.node = node;
        this.isRunning = isRunning;
    }

    List<Check> all()
    {
        final List<Check> checks = new ArrayList<>();
        for (final String use : List.of("endpoint", "clients"))
        {
            node.address(node.name(), use).ifPresent((endpoint) -> checks.add(check(use, endpoint, 1, "")));
        }

        node.address(node.name(), "files").ifPresent((endpoint) -> checks.add(check("files", endpoint, 1, "belay files run")));
        node.address(node.name(), "kv").ifPresent((endpoint) -> checks.add(check("kv", endpoint, 1, "belay kv serve")));
        node.address(node.name(), "serve").ifPresent((endpoint) -> checks.add(check("serve", endpoint, 1, "belay serve")));
        final CoordinatorConfig embeddedCoordinator = node.config().coordinator();
        if (null != embeddedCoordinator)
        {
            final GroupMembers.Member member = embeddedCoordinator.members().named(embeddedCoordinator.name());
            checks.add(check("member", new Endpoint(CoordinatorConfig.MEMBERS, member.host() + ":" + member.port()),
                GroupMembers.PORT_COUNT, ""));
        }

        return checks;
    }

    /**
     * Checks a range of consecutive ports.
     *
     * @param use              the name of the port. That of a service's port is the service's label.
     * @param expectedListener the command that is expected to listen there, or an empty string for the node itself.
     */
    private Check check(final String use, final Endpoint endpoint, final int count, final String expectedListener)
    {
        final String name = use + " port";
        final InetAddress address = hostResolver.addressOf(endpoint.host()).orElse(null);
        if (null == address)
        {
            return Check.unknown(name, EXPECTED, "the host of " + endpoint + " cannot be resolved");
        }

        if (!PortState.isLocal(address))
        {
            return Check.of(name, "not a local address", EXPECTED).failure(
                endpoint + ": the address is not assigned to this machine", "use an address that 'ip address' lists, or set " +
                    "belay.node");
        }

        final int port = IntStream.range(endpoint.port(), endpoint.port() + count)
            .filter((each) -> PortState.FREE != PortState.ofUdp(address, each)).findFirst().orElse(0);
        if (0 == port || (isRunning && expectedListener.isEmpty()))
        {
            return Check.of(name, endpoint.port() + (0 == port ? " free" : " used by node"), EXPECTED);
        }

        if (!expectedListener.isEmpty() && services.problems(List.of(use)).isEmpty())
        {
            return Check.of(name, port + " used by " + use, EXPECTED);
        }

        final Check inUse = Check.of(name, port + " in use", EXPECTED);

        return !expectedListener.isEmpty() ?
            inUse.withResult(Check.Result.UNKNOWN,
            "this is expected if '" + expectedListener + "' uses the port; 'ss -lunp' shows the process",
            "") :
            inUse.failure(endpoint + ": no node is running in " + node.config().directory() + ", but UDP port " + port +
                " is in use, or this user may not bind it", "run 'ss -lunp' to find the process. If it is this node's media " +
                "driver, specify the node's directory: -Dbelay.dir=DIR. If the node has just been killed, try again in a " +
                "minute, when the driver has released the port");
    }
}
