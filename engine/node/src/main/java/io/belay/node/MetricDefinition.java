package io.belay.node;

import java.util.function.Function;

import io.belay.node.NodeCounters.NodeField;
import io.belay.support.api.Internal;

/**
 * Defines one status value of a node or a market. All output formats (text, JSON and Prometheus) share this definition.
 *
 * @param name  the JSON key. A prefix such as "journal." or "link." names the enclosing JSON object.
 * @param unit  the unit of the value.
 * @param help  the help text of the metric.
 * @param value extracts the value, which is a string, a number or a boolean, or null if it is unknown.
 * @param <T>   the type of the status from which the value is extracted.
 */
@Internal
public record MetricDefinition<T>(String name, Unit unit, String help, Function<T, Object> value)
{
    /** A COUNT is a gauge. A TOTAL is a counter that only increases while the node runs. Sizes have "bytes" in their name. */
    public enum Unit
    {
        TEXT, FLAG, COUNT, TOTAL, NS;

        /** Converts the number that a node publishes to a value of this unit. */
        Object of(final long published)
        {
            return FLAG == this ? (Object)(0 != published) : (Object)published;
        }
    }

    /** Returns the definition for a node field, or null if the field is only an input to other values. */
    public static MetricDefinition<NodeStatus> of(final NodeField field)
    {
        return field.metric;
    }

    /** Returns the definition for a market field, or null if the field is only an input to other values. */
    public static MetricDefinition<NodeStatus.Market> of(final MarketField field)
    {
        return field.metric;
    }
}
