package io.belay.cli.watch;

import io.belay.node.MarketBackup;
import io.belay.node.MarketField;
import io.belay.node.MarketFollower;
import io.belay.node.MayGoAlone;
import io.belay.node.MetricDefinition;
import io.belay.node.NodeCounters.NodeField;
import io.belay.node.NodeStatus;
import io.belay.node.internal.ServiceProbe;
import io.belay.node.internal.TaskProblem;
import io.belay.support.text.JsonLine;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The state of a whole cluster at one point in time, including the nodes and coordinators that did not respond.
 *
 * @param time         when the cluster was polled.
 * @param nodes        the nodes, sorted by name.
 * @param coordinators the coordinators in configuration order; empty if none are configured.
 * @param markets      the markets, sorted by name.
 * @param backups      the backups by market name, for the markets reported by a node that has a cold tier.
 * @param followers    the followers by market name.
 * @param unreported   the markets for which the coordinators lack the report of a node.
 */
public record ClusterView(
    Instant time,
    List<NodeView> nodes,
    List<Coordinator> coordinators,
    List<MarketView> markets,
    Map<String, MarketBackup> backups,
    Map<String, List<MarketFollower>> followers,
    Set<String> unreported)
{
    /**
     * The state of one coordinator.
     *
     * @param name    the coordinator's name.
     * @param address its host and first port.
     * @param state   LEADS (leader), THERE (follower), BEHIND (running, but not following the leader) or AWAY (unreachable).
     */
    public record Coordinator(String name, String address, String state)
    {
        boolean isParticipating()
        {
            return "LEADS".equals(state) || "THERE".equals(state);
        }
    }

    /**
     * Combines the reports of the nodes and coordinators.
     *
     * @param marketNames the configured markets; other markets that the nodes report are included too, and deleted ones
     *                    are omitted.
     * @param canGetPermit whether the coordinators have the reports that they need to let a market run degraded.
     */
    public static ClusterView of(
        final Instant time,
        final List<NodeView> nodes,
        final List<Coordinator> coordinators,
        final Collection<String> marketNames,
        final Predicate<String> canGetPermit)
    {
        final Map<String, Map<String, NodeStatus.Market>> rows = new TreeMap<>();
        marketNames.forEach((name) -> rows.put(name, new TreeMap<>()));
        nodes.forEach((node) ->
            node.markets().forEach((row) -> rows.computeIfAbsent(row.name(), (name) -> new TreeMap<>()).put(node.name(), row)));
        nodes.forEach((node) -> node.machine().deletedMarkets().forEach(rows::remove));
        // A machine that fails may also host a coordinator, and the quorum may not survive the loss of another one.
        final long unavailableCount = coordinators.stream().filter((each) -> !each.isParticipating()).count();
        final String effectWithArbiter = !hasLeader(coordinators) ? "stops" :
            unavailableCount > 0 && unavailableCount >= (coordinators.size() - 1) / 2 ? "may stop" : "goes on";
        final List<String> oldNodes = nodes.stream().filter(NodeView::isOldVersion).map(NodeView::name).toList();
        final Set<String> unreported = rows.keySet().stream().filter(canGetPermit.negate()).collect(Collectors.toSet());
        final List<MarketView> markets = rows.entrySet().stream()
            .map((market) -> MarketView.of(market.getKey(), market.getValue(),
                unreported.contains(market.getKey()) ? "stops" : effectWithArbiter, oldNodes))
            .map(new ServiceHealth(nodes)::apply)
            .map((market) -> FollowerHealth.apply(market, rows.get(market.name())))
            .map((market) -> MarketLifecycle.apply(market, rows.get(market.name()).values())).toList();
        final Map<String, List<MarketFollower>> followers = new TreeMap<>();
        markets.forEach((market) -> followers.put(market.name(), FollowerHealth.followersOf(market, rows.get(market.name()))));

        return new ClusterView(time, nodes, coordinators, markets, ClusterBackups.combine(nodes, markets), followers,
            unreported);
    }

    private static boolean hasLeader(final List<Coordinator> coordinators)
    {
        return coordinators.stream().anyMatch((each) -> "LEADS".equals(each.state));
    }

    public ClusterHealth health()
    {
        final List<ClusterHealth> parts = new ArrayList<>(markets.stream().map(MarketView::health).toList());
        // Only the nodes know the created markets, so without a node, an empty list does not show that none is down.
        parts.add(!markets.isEmpty() || nodes.isEmpty() || nodes.stream().anyMatch((node) -> node.isUp() || node.isOldVersion()) ?
            ClusterHealth.WELL : ClusterHealth.DOWN);
        parts.add(coordinators.isEmpty() || hasLeader(coordinators) ? ClusterHealth.WELL : ClusterHealth.DOWN);
        parts.add(nodes.stream().allMatch(NodeView::isUp) && coordinators.stream().allMatch(Coordinator::isParticipating) ?
            ClusterHealth.WELL : ClusterHealth.AT_RISK);
        parts.add(nodes.stream().flatMap(NodeView::blockedTasks).findAny().isEmpty() ?
            ClusterHealth.WELL : ClusterHealth.AT_RISK);
        parts.add(nodes.stream().anyMatch((node) -> node.machine().isDegraded()) ? ClusterHealth.AT_RISK : ClusterHealth.WELL);
        parts.add(backups.values().stream().allMatch(MarketBackup::isOk) ? ClusterHealth.WELL : ClusterHealth.AT_RISK);

        return Collections.max(parts);
    }

    /** Returns one message for each problem, starting with the markets in the worst health. */
    public List<String> reasons()
    {
        final List<String> reasons = new ArrayList<>();
        markets.stream().filter((market) -> ClusterHealth.WELL != market.health())
            .sorted(Comparator.comparing(MarketView::health).reversed())
            .collect(Collectors.groupingBy(MarketView::advice, LinkedHashMap::new, Collectors.toList()))
            .forEach((advice, group) -> reasons.add(namesOf(group) + ": " + advice));
        nodes.stream().filter((node) -> !node.isUp()).forEach((node) -> reasons.add("node " + node.name() + ": " +
            (null != node.report() ? node.state().toLowerCase(Locale.ROOT) + "; run 'belay status' on its machine" :
            node.isOldVersion() ? "runs an earlier version, which cannot report its state; run 'belay status' on its machine" :
            "down, unreachable, or using a different secret")));
        if (!coordinators.isEmpty() && !hasLeader(coordinators))
        {
            reasons.add("the coordinators have no leader: no market can switch to W=1 until a majority of them is running" +
                (2 * coordinators.stream().filter(Coordinator::isParticipating).count() > coordinators.size() ?
                ", not counting any with an empty directory" : ""));
        }

        coordinators.stream().filter((each) -> !each.isParticipating())
            .forEach((each) -> reasons.add("coordinator " + each.name + ": " +
                ("BEHIND".equals(each.state) ? "running, but not following the leader" : "unreachable")));
        nodes.forEach((node) ->
            node.blockedTasks().forEach((task) -> reasons.add("node " + node.name() + ": " + task.message())));
        nodes.stream().filter((node) -> node.machine().isDegraded()).flatMap(NodeView::serviceMessages).forEach(reasons::add);
        reasons.addAll(BackupProblem.messages(backups));

        return reasons;
    }

    /**
     * Returns the problems that do not affect the health: stopped services that their node does not require, and markets that the
     * coordinators do not know, which normally lasts only a moment.
     */
    public List<String> warnings()
    {
        final List<String> warnings = new ArrayList<>();
        nodes.stream().filter((node) -> !node.machine().isDegraded()).flatMap(NodeView::serviceMessages).forEach(warnings::add);
        final List<MarketView> unknown = markets.stream().filter(this::isUnknownToCoordinators).toList();
        if (!unknown.isEmpty() && hasLeader(coordinators))
        {
            warnings.add(namesOf(unknown) + ": cannot fail over until both nodes have reported to the coordinators; if these " +
                "were recreated, restart the nodes one at a time");
        }

        return warnings;
    }

    /** The coordinators learn of a new market after its nodes, and forget a closed one while it is being deleted. */
    private boolean isUnknownToCoordinators(final MarketView market)
    {
        return unreported.contains(market.name()) && ClusterHealth.WELL == market.health() &&
            "stops".equals(market.nextFailureEffect()) && MayGoAlone.COORDINATORS == market.row().mayGoAlone() &&
            !market.row().isJustCreated() && !market.row().isClosed();
    }

    private static String namesOf(final List<MarketView> group)
    {
        return group.size() > 2 ? group.size() + " markets" :
            group.stream().map(MarketView::name).collect(Collectors.joining(", "));
    }

    /** Returns this view as one JSON object on one line. */
    public String json()
    {
        return json(new ClusterSecrets(List.of()));
    }

    /** Returns this view, with the secrets of the nodes and coordinators, as one JSON object on one line. */
    public String json(final ClusterSecrets secrets)
    {
        final JsonLine line = new JsonLine();
        line.text("time", time.toString());
        line.text("verdict", health().jsonValue());
        line.texts("reasons", reasons());
        line.texts("warnings", warnings());
        line.objects("nodes", nodes, (node) -> node(line, node));
        line.objects("coordinators", coordinators, (each) ->
        {
            line.text("coordinator", each.name);
            line.text("address", each.address);
            line.text("state", each.state);
        });
        line.objects("markets", markets, (market) -> market(line, market));
        secrets.writeTo(line);

        return line.take();
    }

    private static void node(final JsonLine line, final NodeView node)
    {
        line.text("node", node.name());
        line.text("endpoint", node.endpoint());
        if (!node.site().isEmpty())
        {
            line.text("site", node.site());
        }

        line.text("state", node.state());
        if (null != node.report())
        {
            line.number("startMs", node.report().startMs());
            line.number("owns", node.ownedCount());
            for (final NodeField field : List.of(NodeField.CLIENTS, NodeField.ACKS, NodeField.ACK_P50_NS, NodeField.ACK_P99_NS,
                NodeField.FORCE_P99_NS, NodeField.ERRORS))
            {
                line.number(MetricDefinition.of(field).name().replace("journal.", ""), node.report().value(field));
            }

            ReportedReplicas.write(node.report().replicas(), line);
            TaskProblem.writeAll(node.report().tasks(), line);
            services(line, "stoppedServices", ServiceProbe.stopped(node.machine().serviceProblems()));
            services(line, "unknownServices", ServiceProbe.unknown(node.machine().serviceProblems()));
        }
    }

    private static void services(final JsonLine line, final String key, final List<String> names)
    {
        if (!names.isEmpty())
        {
            line.texts(key, names);
        }
    }

    private void market(final JsonLine line, final MarketView market)
    {
        line.text("market", market.name());
        line.text("verdict", market.health().jsonValue());
        line.text("state", market.state());
        line.lead("owner", market.owner().isEmpty() ? null : market.owner());
        line.lead("standby", market.standby().isEmpty() ? null : market.standby());
        line.lead("oneMoreLoss", market.nextFailureEffect().isEmpty() ? null : market.nextFailureEffect());
        if (null != market.row())
        {
            for (final MarketField field : List.of(MarketField.W, MarketField.EPOCH, MarketField.COMMITTED_TXID,
                MarketField.STANDBY_LAG, MarketField.STANDBY_LAG_NS, MarketField.ACK_P99_NS))
            {
                if (MetricDefinition.of(field).value().apply(market.row()) instanceof Long value)
                {
                    line.number(MetricDefinition.of(field).name(), value);
                }
            }

            FollowerJson.writeMarket(market.row(), line);
            MarketLifecycle.writeTo(market.row(), line);
        }

        FollowerJson.writeFollowers(followers.get(market.name()), line);
        if (backups.containsKey(market.name()))
        {
            backups.get(market.name()).writeTo(line);
        }
    }
}
