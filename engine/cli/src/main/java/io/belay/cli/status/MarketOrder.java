package io.belay.cli.status;

import java.util.Comparator;
import java.util.List;
import java.util.function.ToDoubleFunction;

import io.belay.node.NodeStatus;

/**
 * The order in which {@code belay status} lists markets. Ties are broken by name.
 */
enum MarketOrder
{
    /** Alphabetically by name. */
    NAME,
    /** Highest frame rate first. */
    RATE,
    /** Largest lag of the slower replica first, compared by time and then by entries. */
    LAG,
    /** Highest p99 acknowledgement latency first. */
    LATENCY;

    List<NodeStatus.Market> sort(final List<NodeStatus.Market> markets, final StatusRates rates)
    {
        return markets.stream().sorted(order(rates).thenComparing(NodeStatus.Market::name)).toList();
    }

    private Comparator<NodeStatus.Market> order(final StatusRates rates)
    {
        return switch (this)
        {
            case NAME -> Comparator.comparing(NodeStatus.Market::name);
            case RATE -> descending(rates::framesPerSecond);
            case LAG -> descending((market) -> Math.max(market.ownLagNs(), market.standbyLagNs()))
                .thenComparing(descending((market) -> Math.max(market.ownLag(), market.standbyLag())));
            case LATENCY -> descending(NodeStatus.Market::ackP99Ns);
        };
    }

    /** Returns a comparator that puts the highest value first and unknown values (NaN) last. */
    private static Comparator<NodeStatus.Market> descending(final ToDoubleFunction<NodeStatus.Market> metric)
    {
        return Comparator.comparingDouble((market) ->
        {
            final double value = metric.applyAsDouble(market);

            return Double.isNaN(value) ? Double.POSITIVE_INFINITY : -value;
        });
    }
}
