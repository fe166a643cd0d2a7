package io.belay.cli.cluster;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.belay.cli.common.CompactNumbers;
import io.belay.cli.common.Terminal;
import io.belay.cli.status.BackupTable;
import io.belay.cli.status.FollowerTable;
import io.belay.cli.watch.ClusterPoller;
import io.belay.cli.watch.ClusterView;
import io.belay.cli.watch.MarketView;
import io.belay.cli.watch.NodeView;
import io.belay.cli.watch.ReportedReplicas;
import io.belay.coordination.DegradedPermit;
import io.belay.node.NodeCounters.NodeField;
import io.belay.support.text.Paragraph;
import io.belay.support.text.TerminalText;
import io.belay.support.text.TextTable;

/**
 * Formats a {@link ClusterView} as text in 80 columns: the overall health and its reasons, then the nodes, coordinators and
 * markets.
 */
final class ClusterText
{
    private static final int ROWS_MAX = 12;
    private static final int NODE_LENGTH_MAX = 10;
    /** The width that the MARKET column shares with the three columns that contain a node name. */
    private static final int MARKET_LENGTH_MAX = 44;
    private static final int ENDPOINT_LENGTH_MAX = 22;
    private static final int FOLLOWER_CELL_LENGTH_MAX = 16;

    private final ClusterView view;
    private final ClusterPoller poller;
    private final Map<Integer, String> nodeNames;
    private final boolean isAll;
    private final StringWriter text = new StringWriter();
    private final PrintWriter out = new PrintWriter(text);

    ClusterText(final ClusterView view, final ClusterPoller poller, final Map<Integer, String> nodeNames, final boolean isAll)
    {
        this.view = view;
        this.poller = poller;
        this.nodeNames = nodeNames;
        this.isAll = isAll;
    }

    List<String> lines()
    {
        if (!view.nodes().isEmpty())
        {
            out.println(view.health().displayName() + " at " + view.time().truncatedTo(ChronoUnit.SECONDS));
            view.reasons().forEach((reason) -> out.println("- " + TerminalText.of(reason)));
            out.println();
            nodes();
        }

        if (null != poller.members())
        {
            out.print(view.nodes().isEmpty() ? "" : System.lineSeparator());
            CoordinatorTable.print(
                poller.members(), poller.queryResult(), view.nodes().isEmpty() ? Terminal.NONE.columns() : Paragraph.COLUMNS,
                out);
        }

        markets();
        followers();
        replicas();
        backups();
        placement();
        secrets();
        out.print(view.warnings().isEmpty() ? "" : System.lineSeparator());
        view.warnings().forEach((warning) -> out.println("WARNING " + TerminalText.of(warning)));

        // If no node is configured, the output consists of the coordinators' lines only. Scripts for earlier releases may parse
        // those lines, so they are not wrapped.
        return text.toString().lines()
            .flatMap((line) -> view.nodes().isEmpty() ? Stream.of(line) : Paragraph.fold(line, Paragraph.COLUMNS).stream())
            .toList();
    }

    /** Shortens a name by removing its beginning, because names tend to differ at the end. */
    private static String abbreviate(final String name, final int lengthMax)
    {
        final String printable = name.isEmpty() ? "-" : TerminalText.of(name);

        return printable.length() <= lengthMax ? printable : "~" + printable.substring(printable.length() - lengthMax + 1);
    }

    static String abbreviateHost(final String endpoint)
    {
        return abbreviateHost(endpoint, ENDPOINT_LENGTH_MAX);
    }

    /**
     * Shortens the host of an endpoint by removing its end, because host names tend to differ at the beginning. The port is kept.
     */
    static String abbreviateHost(final String endpoint, final int lengthMax)
    {
        final String port = endpoint.substring(Math.max(0, endpoint.lastIndexOf(':')));

        return abbreviate(endpoint.length() <= lengthMax ? endpoint :
            endpoint.substring(0, Math.max(0, lengthMax - port.length() - 1)) + '~' + port, lengthMax);
    }

    private void nodes()
    {
        final TextTable<NodeView> table = new TextTable<>(view.nodes());
        final BiConsumer<String, Function<NodeView, String>> addMetricColumn =
            (heading, cell) -> table.right(heading, (node) -> null == node.report() ? "-" : cell.apply(node));
        table.left("NODE", (node) -> abbreviate(node.name(), NODE_LENGTH_MAX));
        table.left("ENDPOINT", (node) -> abbreviateHost(node.endpoint()));
        table.left("STATE", NodeView::state);
        addMetricColumn.accept("FOR", (node) ->
            CompactNumbers.time(TimeUnit.MILLISECONDS.toNanos(view.time().toEpochMilli() - node.report().startMs())));
        addMetricColumn.accept("OWNS", (node) -> CompactNumbers.count(node.ownedCount()));
        addMetricColumn.accept("ACK-P99", (node) -> CompactNumbers.time(node.report().value(NodeField.ACK_P99_NS)));
        addMetricColumn.accept("ERRORS", (node) -> CompactNumbers.count(node.report().value(NodeField.ERRORS)));
        table.print(out);
        if (view.nodes().stream().anyMatch((node) -> !node.site().isEmpty()))
        {
            view.nodes().stream().collect(Collectors.groupingBy(NodeView::site, TreeMap::new,
                Collectors.mapping(NodeView::name, Collectors.joining(", "))))
                .forEach((site, names) ->
                    out.println(TerminalText.of((site.isEmpty() ? "no site" : "site " + site) + ": " + names)));
        }
    }

    private void followers()
    {
        final FollowerTable followers = new FollowerTable(view.followers(), !isAll && view.markets().size() > ROWS_MAX);
        out.print(followers.isEmpty() ? "" : System.lineSeparator());
        followers.table((name) -> abbreviate(name, FOLLOWER_CELL_LENGTH_MAX)).print(Paragraph.COLUMNS, out);
    }

    private void markets()
    {
        final boolean isGrouped = !isAll && view.markets().size() > ROWS_MAX;
        final List<List<MarketView>> rows = view.markets().stream()
            .collect(Collectors.groupingBy((MarketView market) -> !isGrouped ? List.of(market.name()) :
                List.of(market.owner(), market.standby(), market.state(), wOf(market), market.nextFailureEffect()),
                LinkedHashMap::new, Collectors.toList()))
            .values().stream().sorted(Comparator.comparing((List<MarketView> group) -> group.get(0).health()).reversed())
            .toList();
        final int nodeLength = Math.min(NODE_LENGTH_MAX, Math.max("STANDBY".length(),
            view.nodes().stream().mapToInt((node) -> node.name().length()).max().orElse(0)));
        final TextTable<List<MarketView>> table = new TextTable<>(rows);
        table.left("MARKET", (group) -> group.size() > 1 ? group.size() + " markets" :
            abbreviate(group.get(0).name(), MARKET_LENGTH_MAX - 3 * nodeLength));
        table.left("OWNER", (group) -> abbreviate(group.get(0).owner(), nodeLength));
        table.left("STANDBY", (group) -> abbreviate(group.get(0).standby(), nodeLength));
        table.left("W", (group) -> wOf(group.get(0)));
        table.left("STATE", (group) -> group.get(0).state());
        table.right("LAG", (group) -> null == group.get(0).row() || !group.get(0).row().isLagKnown() ? "-" :
            CompactNumbers.count(group.stream().mapToLong((market) -> market.row().standbyLag()).max().orElse(0)));
        table.left("ONE MORE LOSS", (group) -> group.get(0).nextFailureEffect().startsWith("stops if ") ?
            "stops if " + abbreviate(group.get(0).nextFailureEffect().substring("stops if ".length()), nodeLength) :
            group.get(0).nextFailureEffect().isEmpty() ? "-" : group.get(0).nextFailureEffect());
        out.print(rows.isEmpty() ? "" : System.lineSeparator());
        table.print(out);
    }

    private void replicas()
    {
        final List<ReportedReplicas.Row> rows = view.nodes().stream().filter((node) -> null != node.report())
            .flatMap((node) -> ReportedReplicas.rows(node.report().replicas()).stream()).toList();
        final TextTable<ReportedReplicas.Row> table = new TextTable<>(rows);
        table.left("REPLICA", (row) -> abbreviate(row.name(), MARKET_LENGTH_MAX));
        table.left("ROLE", (row) -> TerminalText.of(row.role()));
        table.right("TXID", (row) -> TerminalText.of(row.txid()));
        out.print(rows.isEmpty() ? "" : System.lineSeparator());
        table.print(out);
        rows.stream().filter((row) -> !row.problem().isEmpty())
            .forEach((row) -> out.println("- " + TerminalText.of(row.name() + " " + row.problem())));
    }

    private void backups()
    {
        if (!view.backups().isEmpty())
        {
            out.println();
            BackupTable.print(view.backups(), !isAll && view.backups().size() > ROWS_MAX,
                (name) -> abbreviate(name, BackupTable.MARKET_LENGTH_MAX), Terminal.NONE.columns(), out);
        }
    }

    private void secrets()
    {
        final List<String> lines = poller.secrets().lines();
        out.print(lines.isEmpty() ? "" : System.lineSeparator());
        lines.forEach((line) -> Paragraph.print(out, "", TerminalText.of(line)));
    }

    private static String wOf(final MarketView market)
    {
        return null == market.row() ? "-" : Integer.toString(market.row().w());
    }

    /**
     * Prints the placement recorded by the coordinators, for those markets whose owner has not reported that it accepts appends.
     */
    private void placement()
    {
        if (null == poller.queryResult() || null == poller.queryResult().state())
        {
            return;
        }

        final Map<String, DegradedPermit> permits = new TreeMap<>(poller.queryResult().state().permits());
        view.markets().stream().filter((market) -> !market.nextFailureEffect().isEmpty())
            .forEach((market) -> permits.remove(market.name()));
        if (!permits.isEmpty() && (isAll || view.nodes().isEmpty() || permits.size() <= ROWS_MAX))
        {
            out.println(view.nodes().isEmpty() ? "" : System.lineSeparator() + "placement recorded by the coordinators:");
            PlacementTable.print(permits, nodeNames, out);
            ClusterCommand.printStaleStateWarning(poller.queryResult(), out);
        }
    }
}
