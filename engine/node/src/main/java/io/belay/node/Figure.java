package io.belay.node;

import java.util.function.Function;

import io.belay.node.NodeCounters.NodeField;

/**
 * What is seen of a node or of a market, declared once for all formats.
 *
 * @param name  in JSON; "journal." or "link." before it is the object that it is in.
 * @param unit  of the value.
 * @param help  what it says, for people.
 * @param value of what is looked at: text, a number, or whether it is so; null while it is not known.
 * @param <T>   what is looked at.
 */
public record Figure<T>(String name, Unit unit, String help, Function<T, Object> value)
{
    /** A count goes up and down, a total only grows while the node runs, and a length in bytes has that in its name. */
    public enum Unit
    {
        TEXT, FLAG, COUNT, TOTAL, NS;

        /** By the number that a node shows. */
        Object of(final long shown)
        {
            return FLAG == this ? (Object)(0 != shown) : (Object)shown;
        }
    }

    /** Null when others are made of the field. */
    public static Figure<NodeStatus> of(final NodeField field)
    {
        return field.figure;
    }

    /** As above, of a market. */
    public static Figure<NodeStatus.Market> of(final MarketField field)
    {
        return field.figure;
    }
}
