package io.belay.cli.watch;

import io.belay.node.MarketField;
import io.belay.node.MetricDefinition;
import io.belay.node.NodeCounters.NodeField;
import io.belay.node.NodeStatus;
import io.belay.node.internal.TaskProblem;
import io.belay.node.status.NodeTotals;
import io.belay.node.status.ProductVersion;
import io.belay.sbe.client.RefusalCode;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Exports the metrics of a machine's nodes in Prometheus format. Each numeric or boolean {@link MetricDefinition} becomes a
 * metric with a derived name, so no metric is declared twice. A node that is not running exports none of these, because stale
 * values would hide the outage.
 */
public final class Metrics
{
    /** Limits label cardinality: each error text is a label value, and texts that differ only in a number are distinct. */
    private static final int ERRORS_MAX = 10;
    private static final int ERROR_LENGTH_MAX = 200;

    private final MetricWriter out;
    private final List<Labelled<MonitoredNodes.NodeSample>> all;
    private final List<Labelled<NodeStatus>> nodes = new ArrayList<>();
    private final List<Labelled<long[]>> totals = new ArrayList<>();
    private final List<Labelled<NodeStatus.Market>> markets = new ArrayList<>();
    private final List<Labelled<NodeStatus.Reader>> readers = new ArrayList<>();
    private final List<Labelled<Long>> readerBytes = new ArrayList<>();

    private record Labelled<T>(String labels, T source)
    {
        <U> Labelled<U> and(final String label, final String value, final U part)
        {
            return new Labelled<>(labels + ',' + MetricWriter.labels(label, value), part);
        }
    }

    private Metrics(final List<MonitoredNodes.NodeSample> source, final MetricWriter out)
    {
        this.out = out;
        all = source.stream().map((node) -> new Labelled<>(MetricWriter.labels("node", node.name()), node)).toList();
        all.stream().filter((node) -> isUp(node.source)).forEach(this::add);
    }

    private static boolean isUp(final MonitoredNodes.NodeSample node)
    {
        return null != node.status() && node.status().alive() && !node.status().starting();
    }

    private void add(final Labelled<MonitoredNodes.NodeSample> node)
    {
        final NodeStatus status = MarketLifecycle.settled(node.source.status());
        nodes.add(new Labelled<>(node.labels, status));
        final long[] counters = NodeTotals.read(node.source.directory());
        if (null != counters)
        {
            totals.add(new Labelled<>(node.labels, counters));
        }

        status.markets().stream().filter((market) -> !"-".equals(market.role()))
            .forEach((market) -> markets.add(node.and("market", market.name(), market)));
        // An unnamed reader is identified by its pid. If one process has several, export the one with the largest lag.
        final Map<String, NodeStatus.Reader> byName = new TreeMap<>();
        status.readers().forEach((reader) ->
            byName.merge(reader.name(), reader, (one, other) -> one.lagFrames() >= other.lagFrames() ? one : other));
        final long meanBytes = null == counters ? 0 :
            status.value(NodeField.JOURNAL_BYTES) / Math.max(1, status.journalSequence() - counters[NodeTotals.FIRST_SEQUENCE]);
        byName.forEach((name, reader) ->
        {
            readers.add(node.and("reader", name, reader));
            readerBytes.add(node.and("reader", name, reader.lagFrames() * meanBytes));
        });
    }

    /**
     * Returns the response body for one scrape.
     *
     * @param isOpenMetrics true for OpenMetrics, false for version 0.0.4 of the Prometheus text format.
     */
    public static String of(
        final List<MonitoredNodes.NodeSample> nodes,
        final ExpectedResources expected,
        final CoordinatorMetrics coordinators,
        final MonitoredStores.Sample stores,
        final RedisMetrics redis,
        final boolean isOpenMetrics)
    {
        final Metrics metrics = new Metrics(nodes, new MetricWriter(isOpenMetrics));
        final List<NodeStatus> running = metrics.nodes.stream().map(Labelled::source).toList();
        metrics.versions();
        expected.write(nodes.stream().map(MonitoredNodes.NodeSample::directory).toList(),
            nodes.stream().filter(Metrics::isUp).map(MonitoredNodes.NodeSample::status).toList(), metrics.out);
        expected.writeServices(nodes.stream().filter(Metrics::isUp).toList(), metrics.out);
        metrics.nodes();
        metrics.tasks();
        metrics.totals();
        metrics.markets();
        FollowerMetrics.write(running, metrics.out);
        metrics.readers();
        DriverMetrics.write(running, metrics.out);
        coordinators.write(metrics.out);
        BackupMetrics.write(running, metrics.out);
        PullerMetrics.write(nodes, metrics.out);
        StoreMetrics.write(stores, metrics.out);
        RunnerMetrics.write(expected.sampleReplicas(nodes), metrics.out);
        redis.write(nodes, metrics.out);

        return metrics.out.end();
    }

    /** Writes the versions of the exporter and of each node. They can differ after an upgrade, until the node is restarted. */
    private void versions()
    {
        out.begin("belay_build_info", "gauge", "always 1: the label is the version of this exporter");
        out.sample(MetricWriter.labels("version", ProductVersion.TEXT), 1);
        out.begin("belay_node_info", "gauge", "always 1: the label is the version of the running node");
        for (final Labelled<long[]> node : totals)
        {
            out.sample(node.and("version", ProductVersion.decode(node.source[NodeTotals.VERSION]), node).labels, 1);
        }
    }

    private void nodes()
    {
        flag("belay_node_up", "the node is running and has finished starting", all, Metrics::isUp);
        number("belay_disk_free_bytes", "free space of the file system that holds the node's directory", all,
            (node) -> node.directory().toFile().getUsableSpace());
        number("belay_disk_size_bytes", "size of the file system that holds the node's directory", all, (node) ->
            node.directory().toFile().getTotalSpace());
        flag("belay_node_stalled", "a thread of the node has made no progress for 2 s, for example because its disk has stalled",
            nodes,
            NodeStatus::isStalled);
        number("belay_node_start_time_seconds", "start time of the node, in seconds since the Unix epoch", nodes, (node) ->
            node.startMs() / 1000);
        for (final NodeField field : NodeField.values())
        {
            metric("belay_", MetricDefinition.of(field), nodes);
        }

        number("belay_coordinators", "number of configured coordinators", nodes, (node) -> node.coordinators().names().size());
        number("belay_coordinators_away", "coordinators that are unreachable or behind while the others have a quorum", nodes,
            (node) -> node.coordinators().away().size());
        flag("belay_coordinators_silent", "no coordinator responds as the leader", nodes,
            (node) -> node.coordinators().isSilent());
        number("belay_distinct_errors", "number of distinct error messages since the node started", nodes,
            (node) -> errorsOf(node).count());
        out.begin("belay_error_last_time_seconds", "gauge", "time of the last occurrence of each of the ten most recent errors");
        for (final Labelled<NodeStatus> node : nodes)
        {
            final Map<String, Long> latest = new LinkedHashMap<>();
            errorsOf(node.source).sorted(Comparator.comparingLong(NodeStatus.ObservedError::lastMs).reversed())
                .limit(ERRORS_MAX).forEach((error) -> latest.putIfAbsent(shortened(error.firstLine()), error.lastMs() / 1000));
            for (final Map.Entry<String, Long> error : latest.entrySet())
            {
                out.sample(node.and("error", error.getKey(), error).labels, error.getValue());
            }
        }
    }

    private static Stream<NodeStatus.ObservedError> errorsOf(final NodeStatus node)
    {
        return node.errors().stream().filter((error) -> !error.isNotice());
    }

    private static String shortened(final String text)
    {
        return text.substring(0, Math.min(text.length(), ERROR_LENGTH_MAX));
    }

    private void tasks()
    {
        out.begin("belay_task_blocked", "gauge",
            "1 if the background task is blocked; tasks other than sealing and retention are listed only then");
        for (final Labelled<NodeStatus> node : nodes)
        {
            final Map<String, Integer> blocked = new TreeMap<>(Map.of("sealing", 0, "retention", 0));
            NodeTasks.of(node.source).stream().filter(TaskProblem::isBlocked).forEach((each) -> blocked.put(each.task(), 1));
            blocked.forEach((task, value) -> out.sample(node.and("task", task, task).labels, value));
        }
    }

    private void totals()
    {
        number("belay_failovers_total", "markets that the node has taken over automatically from an unresponsive owner", totals,
            (counters) -> counters[NodeTotals.FAILOVERS]);
        number("belay_takeovers_total", "markets that the node has taken over by failover, promotion or hand-over", totals,
            (counters) -> counters[NodeTotals.TAKEOVERS]);
        number("belay_link_encryption_required", "the node is configured with belay.link=encrypted",
            totals.stream().filter((node) -> 0 != node.source[NodeTotals.VERSION]).toList(),
            (counters) -> counters[NodeTotals.ENCRYPTION_REQUIRED]);
        out.begin("belay_refusals_total", "counter", "appends refused, by the refusal code returned to the client");
        for (final Labelled<long[]> node : totals)
        {
            for (final RefusalCode code : EnumSet.complementOf(EnumSet.of(RefusalCode.NONE, RefusalCode.NULL_VAL)))
            {
                out.sample(node.and("code", code.name(), code).labels, node.source[NodeTotals.REFUSALS + code.value()]);
            }
        }

        histogram("belay_ack_duration_seconds", "latency from an append's arrival at the owner to its DURABLE outcome",
            NodeTotals.ACKS);
        histogram("belay_sync_duration_seconds", "duration of the journal's fsyncs", NodeTotals.FSYNCS);
    }

    private void histogram(final String name, final String help, final int first)
    {
        out.begin(name, "histogram", help);
        for (final Labelled<long[]> node : totals)
        {
            out.histogram(node.labels, node.source, first);
        }
    }

    private void markets()
    {
        out.begin("belay_market_info", "gauge", "always 1: the labels give the node's role and state, and the market's " +
            "placement");
        for (final Labelled<NodeStatus.Market> market : markets)
        {
            final NodeStatus.Market row = market.source;
            out.sample(market.labels + ',' + MetricWriter.labels("role", row.role(), "state", row.state(), "owner", row.owner(),
                "standby", row.standby(), "may_go_alone", row.mayGoAlone().toString()), 1);
        }

        final List<Labelled<NodeStatus.Market>> owned = markets.stream().filter((market) -> market.source.isOwner()).toList();
        flag("belay_market_well", "the market is healthy on this node: as the owner it accepts appends, or as the standby or a " +
            "follower it follows the owner and has caught up", markets,
            NodeStatus.Market::isWell);
        flag("belay_market_short_of_disks", "the market is running degraded, with fewer replicas than configured", owned,
            NodeStatus.Market::isShortOfDisks);
        flag("belay_market_closed", "the market has been closed, which does not affect belay_market_well", owned,
            NodeStatus.Market::isClosed);
        flag("belay_market_conflicting", "the market was closed because it was created twice", owned,
            NodeStatus.Market::isConflicting);
        for (final MarketField field : MarketField.values())
        {
            // A spare exports no series for the market, so this metric would always be 0.
            final MetricDefinition<NodeStatus.Market> metric = MarketField.SPARE == field ? null : MetricDefinition.of(field);
            // A standby reports 0 for values that only the owner knows, so export those for owners only.
            final boolean isOwnerOnly = null != metric && metric.name().matches("w|.*Lag.*|ack.*|standby.*");
            metric("belay_market_", metric, isOwnerOnly ? owned : markets);
        }
    }

    private void readers()
    {
        flag("belay_reader_up", "the reader's process is running", readers, (reader) ->
            NodeStatus.ReaderState.GONE != reader.state());
        number("belay_reader_lag_entries", "committed frames that the reader has not consumed", readers,
            NodeStatus.Reader::lagFrames);
        number("belay_reader_lag_bytes", "estimated size of the frames that the reader has not consumed, based on the node's " +
            "mean entry length", readerBytes,
            Long::longValue);
        number("belay_reader_lag_seconds", "how long the reader has been behind", readers, NodeStatus.Reader::lagNs);
        number("belay_reader_kept_bytes", "size of the expired journal files that are retained for the reader", readers,
            NodeStatus.Reader::keptBytes);
        number("belay_reader_reconnects_total", "number of times that the reader has switched to another node", readers,
            NodeStatus.Reader::reconnectCount);
    }

    /**
     * Returns the Prometheus name of a metric, without its prefix. For example, {@code journal.forceP50Ns} becomes
     * {@code journal_force_p50_seconds}, {@code errorCount} becomes {@code errors_total}, and {@code standbyLag} becomes
     * {@code standby_lag_entries}.
     */
    static String nameOf(final MetricDefinition<?> metric)
    {
        final String name = metric.name().replaceFirst("Count$", "s").replaceFirst("Ns$", "Seconds")
            .replaceFirst("Lag$", "LagEntries").replace('.', '_').replaceAll("(?=[A-Z])", "_").toLowerCase(Locale.ROOT);

        return MetricDefinition.Unit.TOTAL == metric.unit() ? name + "_total" : name;
    }

    private <T> void metric(final String prefix, final MetricDefinition<T> metric, final List<Labelled<T>> list)
    {
        if (null == metric || MetricDefinition.Unit.TEXT == metric.unit())
        {
            return;
        }

        out.begin(prefix + nameOf(metric), MetricDefinition.Unit.TOTAL == metric.unit() ? "counter" : "gauge", metric.help());
        for (final Labelled<T> each : list)
        {
            final Object value = metric.value().apply(each.source);
            if (value instanceof Boolean isSet)
            {
                out.sample(each.labels, isSet ? 1 : 0);
            }
            else if (value instanceof Long number)
            {
                write(each.labels, number, MetricDefinition.Unit.NS == metric.unit());
            }
        }
    }

    private <T> void flag(final String name, final String help, final List<Labelled<T>> list, final Predicate<T> isSet)
    {
        number(name, help, list, (source) -> isSet.test(source) ? 1 : 0);
    }

    /**
     * Writes a metric family with one sample per list element.
     *
     * @param value returns the value of a sample, in nanoseconds if the metric's name denotes a duration.
     */
    private <T> void number(final String name, final String help, final List<Labelled<T>> list, final ToLongFunction<T> value)
    {
        out.begin(name, name.endsWith("_total") ? "counter" : "gauge", help);
        for (final Labelled<T> each : list)
        {
            write(each.labels, value.applyAsLong(each.source), name.endsWith("_seconds") && !name.endsWith("_time_seconds"));
        }
    }

    private void write(final String labels, final long value, final boolean isNs)
    {
        if (isNs)
        {
            out.seconds(labels, value);
        }
        else
        {
            out.sample(labels, value);
        }
    }
}
