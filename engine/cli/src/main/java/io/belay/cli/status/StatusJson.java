package io.belay.cli.status;

import io.belay.cli.watch.FollowerJson;
import io.belay.cli.watch.MarketLifecycle;
import io.belay.cli.watch.NodeTasks;
import io.belay.node.MarketField;
import io.belay.node.MetricDefinition;
import io.belay.node.NodeCounters.NodeField;
import io.belay.node.NodeStatus;
import io.belay.node.SeenCoordinators;
import io.belay.node.internal.TaskProblem;
import io.belay.node.runtime.BatchStorage;
import io.belay.node.status.LinkStatus;
import io.belay.node.status.ObservedReplica;
import io.belay.support.text.JsonLine;
import io.belay.support.text.Line;
import io.belay.wire.MarketId;

import java.util.List;
import java.util.Locale;

/**
 * Formats a node's status as one JSON object on one line. Unknown rates are written as null.
 */
public final class StatusJson
{
    private final JsonLine line = new JsonLine();
    private final NodeStatus status;
    private final StatusRates rates;

    private StatusJson(final NodeStatus status, final StatusRates rates)
    {
        this.status = status;
        this.rates = rates;
    }

    /**
     * Returns the JSON for a node's status.
     *
     * @param status  the status of the node.
     * @param markets the markets to list, in order.
     * @param rates   the node's rates, or null to omit them.
     */
    public static String of(final NodeStatus status, final List<NodeStatus.Market> markets, final StatusRates rates)
    {
        return of(status, markets, List.of(), rates);
    }

    /** Returns the JSON for a node's status and its replicas of state machines. */
    public static String of(
        final NodeStatus status,
        final List<NodeStatus.Market> markets,
        final List<ObservedReplica> replicas,
        final StatusRates rates)
    {
        final StatusJson json = new StatusJson(status, rates);
        json.node();
        json.line.objects("markets", markets, json::market);
        json.metric(MetricDefinition.of(NodeField.ERRORS), status);
        json.line.objects("errors", status.errors(), json::error);
        json.line.objects("readers", status.readers(), (reader) -> reader(json.line, reader));
        ObservedReplica.writeAll(replicas, json.line);
        TaskProblem.writeAll(NodeTasks.of(status), json.line);

        return json.line.take();
    }

    /** Returns the JSON for a node whose status cannot currently be read. */
    static String unavailable(final String reason)
    {
        final JsonLine line = new JsonLine();
        line.flag("alive", false);
        line.text("why", reason);

        return line.take();
    }

    private <T> void metric(final MetricDefinition<T> metric, final T source)
    {
        final String name = metric.name().substring(1 + metric.name().indexOf('.'));
        final Object value = metric.value().apply(source);
        if (value instanceof Long number)
        {
            line.number(name, number);
        }
        else if (value instanceof Boolean flag)
        {
            line.flag(name, flag);
        }
        else
        {
            textOrNull(name, (String)value);
        }
    }

    private void textOrNull(final String name, final String text)
    {
        line.lead(name, null == text || text.isEmpty() ? null : text);
    }

    private void node()
    {
        line.text("node", status.nodeName());
        line.number("pid", status.pid());
        line.flag("alive", status.alive());
        line.flag("starting", status.starting());
        line.flag("stalled", status.isStalled());
        line.number("silentMs", status.silentMs());
        line.number("startMs", status.startMs());
        line.text("aeronDir", status.aeronDirectory());
        line.beginObject("journal");
        metrics("journal.");
        line.text("storedBatches", BatchStorage.of(status).name());
        line.endObject();
        metrics("");
        link();
        coordinators();
        if (null != rates)
        {
            rates();
        }
    }

    /**
     * Writes the metrics whose names have the given object prefix. The error count is skipped, because it is written just before
     * the list of errors.
     */
    private void metrics(final String objectPrefix)
    {
        for (final NodeField field : NodeField.values())
        {
            final MetricDefinition<NodeStatus> metric = MetricDefinition.of(field);
            if (null != metric && NodeField.ERRORS != field && objectPrefix.equals(metric.name().replaceFirst("\\w+$", "")))
            {
                metric(metric, status);
            }
        }
    }

    private void link()
    {
        final LinkStatus source = LinkStatus.of(status);
        if (null != source)
        {
            line.beginObject("link");
            line.flag("sealed", source.isEncrypting());
            textOrNull("secret", source.secret());
            line.text("network", source.network().name().toLowerCase(Locale.ROOT));
            metrics("link.");
            line.endObject();
        }
    }

    private void coordinators()
    {
        final SeenCoordinators source = status.coordinators();
        line.beginObject("coordinators");
        line.texts("names", source.names());
        textOrNull("leader", source.leader());
        line.flag("silent", source.isSilent());
        line.texts("away", source.away());
        line.endObject();
    }

    private void rates()
    {
        line.beginObject("rates");
        line.rounded("seconds", rates.isKnown() ? rates.seconds() : Double.NaN, 3);
        rate("appends", NodeField.APPENDS);
        rate("acks", NodeField.ACKS);
        rate("unknown", NodeField.UNKNOWN);
        rate("refusedTries", NodeField.APPENDS_REFUSED);
        rate("journalEntries", NodeField.JOURNAL_SEQUENCE);
        rate("journalBytes", NodeField.JOURNAL_BYTES);
        rate("forces", NodeField.FORCES);
        rate("errors", NodeField.ERRORS);
        rate("ownerAllocatedBytes", NodeField.OWNER_ALLOCATED);
        rate("journalAllocatedBytes", NodeField.JOURNAL_ALLOCATED);
        line.endObject();
    }

    private void rate(final String name, final NodeField field)
    {
        line.rounded(name, rates.perSecond(field), 1);
    }

    private void market(final NodeStatus.Market market)
    {
        line.text("market", market.name());
        line.text("id", MarketId.toHex(market.id()));
        for (final MarketField field : MarketField.values())
        {
            if (MarketField.FAILOVER_AFTER_NS == field && null != rates)
            {
                line.rounded("framesPerSecond", rates.framesPerSecond(market), 1);
                line.rounded("commitsPerSecond", rates.commitsPerSecond(market), 1);
            }

            if (null != MetricDefinition.of(field))
            {
                metric(MetricDefinition.of(field), market);
            }
        }

        FollowerJson.writeMarket(market, line);
        MarketLifecycle.writeTo(market, line);
        FollowerJson.writeFollowers(market.followers(), line);
        if (status.backups().markets().containsKey(market.name()))
        {
            status.backups().markets().get(market.name()).writeTo(line);
        }
    }

    private void error(final NodeStatus.ObservedError error)
    {
        line.number("count", error.count());
        line.number("firstMs", error.firstMs());
        line.number("lastMs", error.lastMs());
        line.text("text", error.firstLine());
    }

    public static void reader(final Line line, final NodeStatus.Reader reader)
    {
        line.text("reader", reader.name());
        line.number("pid", reader.pid());
        line.text("state", reader.state().toString());
        line.number("lagFrames", reader.lagFrames());
        line.number("lagNs", reader.lagNs());
        line.number("framesPerSecond", reader.framesPerSecond());
        line.number("reconnects", reader.reconnectCount());
        line.number("keptBytes", reader.keptBytes());
        line.lead("error", reader.error().isEmpty() ? null : reader.error());
    }
}
