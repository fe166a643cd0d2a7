package io.belay.cli.machine;

import io.belay.node.ConfigException;
import io.belay.node.CoordinatorConfig;
import io.belay.node.MarketSettings;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The machines of a new configuration, and the sections of the file that follow from them.
 *
 * @param coordinatorsOnly the machines that run a coordinator and no node.
 */
record Site(List<SiteMachine> nodes, List<SiteMachine> coordinatorsOnly)
{
    /** The markets of the packaged sample configuration. */
    static final String SAMPLE_MARKETS = "BTC-USD,ETH-USD";

    private static final int COORDINATOR_COUNT = 3;

    /** @throws ConfigException if the machines cannot form a cluster. */
    void check()
    {
        if (nodes.size() < 2)
        {
            throw new ConfigException("replication needs at least two nodes: name them, as in alpha=10.0.0.7 beta=10.0.0.8");
        }

        if (coordinatorsOnly.size() > COORDINATOR_COUNT)
        {
            throw new ConfigException("the cluster has " + COORDINATOR_COUNT + " coordinators: give --coordinator less often");
        }

        final List<SiteMachine> all = machines();
        for (int i = 0; i < all.size(); i++)
        {
            all.subList(0, i).forEach(all.get(i)::requireCompatible);
        }
    }

    List<SiteMachine> machines()
    {
        return Stream.concat(nodes.stream(), coordinatorsOnly.stream()).toList();
    }

    /** Two machines have no coordinators, because these could not survive the loss of either. */
    private List<SiteMachine> coordinators()
    {
        return machines().size() < COORDINATOR_COUNT ? List.of() :
            Stream.concat(nodes.stream().limit(COORDINATOR_COUNT - coordinatorsOnly.size()), coordinatorsOnly.stream()).toList();
    }

    boolean isOnOneHost()
    {
        return machines().stream().allMatch(nodes.get(0)::sharesHostWith);
    }

    void addNodes(final ConfigText text, final Set<SiteMachine.Port> ports)
    {
        text.section("The nodes, and the UDP addresses of their services. Never change or reuse an id.");
        for (final SiteMachine node : nodes)
        {
            final String prefix = "belay.node." + node.name() + ".";
            text.set(prefix + "id", Integer.toString(nodes.indexOf(node) + 1));
            ports.forEach((port) -> text.set(prefix + port.name().toLowerCase(Locale.ROOT), node.address(port)));
            if (coordinators().contains(node))
            {
                text.set(prefix + "coordinator", node.name());
            }
        }
    }

    void addMarkets(final ConfigText text, final List<String> markets, final String failoverAfter)
    {
        text.section("The markets, which are the replicated logs, with their initial owner and standby.")
            .set("belay.markets", String.join(",", markets))
            .set("belay.market.owner", nodes.get(0).name()).set("belay.market.standby", nodes.get(1).name());
        text.section("The names that 'belay market create' accepts while the nodes run: prefixes, or * for any name.")
            .suggest(MarketSettings.DYNAMIC_KEY, "OPT-*");
        if (coordinators().isEmpty())
        {
            text.section("A standby takes over when the owner is unresponsive for this long.",
                "A market stops if its standby fails, but continues on one disk if the standby is shut down.");
        }
        else
        {
            text.section("The coordinators let a market continue when either of its nodes fails.")
                .set(CoordinatorConfig.MEMBERS, coordinators().stream()
                    .map((each) -> each.name() + "@" + each.address(SiteMachine.Port.COORDINATOR))
                    .collect(Collectors.joining(",")))
                .set("belay.market.standby.lost", "ARBITER");
        }
        text.set("belay.market.failover.after", failoverAfter);
        if (nodes.size() > 2)
        {
            text.section("A node that is neither the owner nor the standby is a follower, and replaces a lost standby.",
                "With w.min=2, nothing is acknowledged from one disk, so a market needs two running nodes.")
                .set("belay.market.followers", nodes.stream().map(SiteMachine::name).collect(Collectors.joining(",")))
                .set("belay.market.w.min", "2");
        }
    }
}
