package io.belay.node.status;

import io.belay.node.MarketTable;
import io.belay.node.NodeCounterValues;
import io.belay.node.NodeCounters;
import io.belay.node.NodeStatus;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Reads the market status that a running node publishes, for callers that know its media driver but not its node directory.
 */
public final class PublishedMarkets
{
    private static final long STABLE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private PublishedMarkets()
    {
    }

    /**
     * Returns the status of a node's markets.
     *
     * @param aeronDirectory the directory of the node's media driver.
     * @param nodeName       the name of the node.
     * @return the markets, sorted by name; empty if no such node publishes any there.
     */
    public static List<NodeStatus.Market> of(final String aeronDirectory, final String nodeName)
    {
        return read(aeronDirectory, nodeName).markets();
    }

    /**
     * Returns the same as {@link #of}, for a command that acts on the result. A node refreshes its table only a few times a
     * second, and a former owner learns its new role some time after a hand-over has finished. This method therefore waits, for
     * at most five seconds, until each row is newer than the call and no market {@link #isChangingRole is changing role}.
     */
    public static List<NodeStatus.Market> awaitStable(final String aeronDirectory, final String nodeName)
    {
        final long startNs = System.nanoTime();
        final MarketTable.Contents first = read(aeronDirectory, nodeName);
        MarketTable.Contents last = first;
        while (!isStable(last, first) && System.nanoTime() - startNs < STABLE_TIMEOUT_NS)
        {
            LockSupport.parkNanos(POLL_NS);
            last = read(aeronDirectory, nodeName);
        }

        return last.markets();
    }

    /** Returns the names of a running node's peers and coordinators, and its own, by id. Coordinators have negative ids. */
    public static Map<Integer, String> namesAt(final NodeStatus node)
    {
        return node.markets().isEmpty() ? read(node.aeronDirectory(), node.nodeName()).names() : node.markets().get(0).nodes();
    }

    /** Returns whether a node that has started lists no markets because its table is missing, rather than empty. */
    public static boolean isTableMissing(final NodeStatus node)
    {
        return node.alive() && !node.starting() && node.markets().isEmpty() && namesAt(node).isEmpty();
    }

    /** Returns whether the node has entries of a market that it does not own, and is about to become the market's standby. */
    public static boolean isChangingRole(final NodeStatus.Market market)
    {
        return "standby".equals(market.role()) && market.position() > 0 &&
            (List.of("OPENED", "BEHIND").contains(market.state()) ||
            ("WAITING".equals(market.state()) && market.standby().isEmpty()));
    }

    private static boolean isStable(final MarketTable.Contents last, final MarketTable.Contents first)
    {
        return last.markets().stream().noneMatch(PublishedMarkets::isChangingRole) &&
            first.sequences().entrySet().stream().noneMatch((row) -> row.getValue().equals(last.sequences().get(row.getKey())));
    }

    private static MarketTable.Contents read(final String aeronDirectory, final String nodeName)
    {
        final List<MarketTable.Contents> tables = new ArrayList<>();
        NodeCounterValues.forEach(aeronDirectory, (key, value) ->
        {
            final boolean isStarted = NodeCounters.NodeField.STARTED.code == NodeCounters.field(key) && 0 != value;
            if (isStarted && nodeName.equals(NodeCounters.nodeName(key)))
            {
                tables.add(MarketTable.read(aeronDirectory, NodeCounters.nodeId(key), NodeCounters.instance(key)));
            }
        });

        // If the counters of several runs exist, only the latest run has a table.
        return tables.stream().filter(MarketTable.Contents::exists).findFirst().orElse(MarketTable.Contents.EMPTY);
    }
}
