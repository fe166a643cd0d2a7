package io.belay.cli.status;

import java.util.List;
import java.util.Set;

import io.belay.node.NodeStatus;

/**
 * Selects and sorts the markets to display.
 *
 * @param names the names of the requested markets; empty selects all markets.
 * @param order the sort order.
 */
record MarketSelection(Set<String> names, MarketOrder order)
{
    List<NodeStatus.Market> select(final NodeStatus status, final StatusRates rates)
    {
        return order.sort(
            status.markets().stream().filter((market) -> names.isEmpty() || names.contains(market.name())).toList(),
            rates);
    }

    /** Returns the requested names of which the node has no market. */
    List<String> absent(final NodeStatus status)
    {
        return names.stream()
            .filter((name) -> status.markets().stream().noneMatch((market) -> market.name().equals(name)))
            .toList();
    }
}
