package io.belay.cli.machine;

import io.belay.cli.watch.CommandDriver;
import io.belay.coordination.server.StatusRequest;
import io.belay.node.Settings;
import io.belay.node.config.Endpoint;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Lists the inbound traffic that each machine of a new configuration needs, as rules for nftables. */
final class FirewallRules
{
    /** A machine's services reach each other through its loopback interface, whichever address they use. */
    private static final List<String> BASE_RULES = List.of("iif lo accept", "ct state established,related accept");
    private static final String NEIGHBOUR_DISCOVERY =
        "icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert, nd-router-advert } accept";
    private static final String USE_ADDRESS = " # Use the address (for IPv6, with 'ip6 saddr'): a name may not resolve at boot.";

    private FirewallRules()
    {
    }

    static List<String> of(final Site site, final Path file, final Settings settings)
    {
        final List<String> lines = new ArrayList<>();
        for (final SiteMachine machine : site.machines())
        {
            final ServicePlan plan =
                new ServicePlan(file, settings, new ServicePlan.Selection(machine.name(), null, Map.of(), 0));
            final List<String> fromMachines = new ArrayList<>(ports(plan, false, (address) -> true));
            fromMachines.add(StatusRequest.RESPONSE_PORT.substring(1));
            fromMachines.add(settings.aeron().getOrDefault(CommandDriver.REPLY_PORTS_KEY, "32768 60999").replace(' ', '-'));

            lines.add("# On " + machine.name() + ":");
            lines.addAll(BASE_RULES);
            if (machine.host().startsWith("["))
            {
                lines.add(NEIGHBOUR_DISCOVERY);
            }

            site.machines().stream().filter((other) -> !other.sharesHostWith(machine)).map(SiteMachine::host).distinct()
                .forEach((host) -> add(lines, source(host) + " udp", fromMachines, isName(host) ? USE_ADDRESS : ""));
            add(lines, "udp", ports(plan, false, (address) -> address.key().matches(".*\\.(clients|kv|serve)")),
                " # Restrict this to the machines of remote clients, or omit it.");
            add(lines, "tcp", ports(plan, true, (address) -> !Endpoint.isLoopback(address.host())),
                " # Restrict this to Prometheus and the Redis clients.");
        }

        return lines;
    }

    private static boolean isName(final String host)
    {
        return !host.matches("[0-9.]+|\\[.*");
    }

    /** Without quotes, nftables reads a name that begins with a digit as a number. */
    private static String source(final String host)
    {
        return host.startsWith("[") ? "ip6 saddr " + host.substring(1, host.length() - 1) :
            "ip saddr " + (isName(host) ? '"' + host + '"' : host);
    }

    private static List<String> ports(final ServicePlan plan, final boolean isTcp, final Predicate<Endpoint> isWanted)
    {
        return plan.services().stream().filter((service) -> isTcp == service.usesTcp())
            .flatMap((service) -> service.addresses().stream()).filter(isWanted).map(Endpoint::port).sorted().map(String::valueOf)
            .toList();
    }

    private static void add(final List<String> lines, final String match, final List<String> ports, final String comment)
    {
        if (!ports.isEmpty())
        {
            lines.add(match + " dport { " + String.join(", ", ports) + " } accept" + comment);
        }
    }
}
