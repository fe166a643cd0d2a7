package io.belay.cli.doctor;

import io.belay.driver.Check;
import io.belay.node.ConfigException;
import io.belay.node.MarketFollower;
import io.belay.node.NodeConfig;
import io.belay.node.NodeStatus;
import io.belay.node.status.PublishedMarkets;
import io.belay.replication.MarketDefinition;

import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks that the markets with a minimum W of 2 can replace a replica, and that the followers known to a node are healthy. */
final class FollowerChecks
{
    private static final String FOLLOWERS = "followers";
    private static final String FOLLOWING = "following";

    private FollowerChecks()
    {
    }

    /** Returns no check for a configuration with neither followers nor a minimum W. */
    static List<Check> of(final NodeConfig config, final boolean isRunning)
    {
        final List<Check> checks = new ArrayList<>();
        if (definitions(config).anyMatch((market) -> market.wMin() > 1))
        {
            checks.add(minimumW(config));
        }

        if (isRunning && definitions(config).anyMatch(MarketDefinition::hasFollowers))
        {
            checks.add(followers(config));
        }

        return checks;
    }

    private static Stream<MarketDefinition> definitions(final NodeConfig config)
    {
        return Stream.concat(config.markets().stream(), config.marketSettings().dynamicDefinitions().stream()).distinct();
    }

    private static Check minimumW(final NodeConfig config)
    {
        final Map<Integer, String> sites =
            config.nodes().values().stream().collect(Collectors.toMap(NodeConfig.NodeAddress::id, NodeConfig.NodeAddress::site));
        final List<String> exposed = definitions(config)
            .filter((market) -> market.wMin() > 1 && market.memberNodeIds().stream()
                .filter((id) -> id != market.ownerNodeId() && id != market.standbyNodeId())
                .noneMatch((id) -> sites.get(id).equals(sites.get(market.ownerNodeId()))))
            .map(MarketDefinition::name).toList();
        final String wanted = "a local follower";

        return exposed.isEmpty() ? Check.of("w.min", wanted, wanted) : Check.of("w.min", "no local follower", wanted).warning(
            (1 == exposed.size() ? "market " + exposed.get(0) : exposed.size() + " markets") + " cannot accept appends while " +
            "the owner or the standby is down, because only a follower at the owner's site replaces it automatically",
            "add a node of that site to belay.market.followers, or set belay.market.w.min=1");
    }

    private static Check followers(final NodeConfig config)
    {
        final NodeStatus status;
        try
        {
            status = NodeStatus.readShown(config.directory());
        }
        catch (final ConfigException | UncheckedIOException | IllegalStateException ex)
        {
            return Check.unknown(FOLLOWERS, FOLLOWING, "cannot read the node's status: " + ex.getMessage());
        }

        if (!status.alive() || status.starting() || status.isStalled() || PublishedMarkets.isTableMissing(status))
        {
            return Check.unknown(FOLLOWERS, FOLLOWING, "the node publishes no current status");
        }

        // The markets with followers may all have been deleted, or not have been created yet.
        final Set<String> configured = config.markets().stream().filter(MarketDefinition::hasFollowers)
            .map(MarketDefinition::name).collect(Collectors.toSet());
        if (status.markets().stream().noneMatch(NodeStatus.Market::hasFollowers) &&
            status.markets().stream().anyMatch((market) -> configured.contains(market.name())))
        {
            return Check.of(FOLLOWERS, "not in effect", FOLLOWING).warning(
                "the running node is of version 0.3, or started before belay.market.followers was set", "restart the node");
        }

        final List<MarketFollower> known = status.markets().stream().flatMap((market) -> market.followers().stream()).toList();
        final List<MarketFollower> unhealthy = known.stream().filter((follower) -> !follower.isWell()).toList();
        if (unhealthy.isEmpty())
        {
            return Check.of(FOLLOWERS, known.isEmpty() ? "none of this node" : FOLLOWING, FOLLOWING);
        }

        return Check.of(FOLLOWERS, unhealthy.get(0).state().name(), FOLLOWING)
            .warning(unhealthy.stream().map(MarketFollower::problem).distinct().collect(Collectors.joining("; ")), "");
    }
}
