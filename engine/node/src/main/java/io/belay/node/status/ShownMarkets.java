package io.belay.node.status;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.belay.node.MarketTable;
import io.belay.node.NodeCounters;
import io.belay.node.NodeStatus;
import io.belay.node.SeenCounters;

/**
 * What a running node shows of its markets, for those who know its media driver and not its directory.
 */
public final class ShownMarkets
{
    private static final long SETTLE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private ShownMarkets()
    {
    }

    /**
     * @param aeronDirectory of the media driver that the node uses.
     * @param nodeName       of the node.
     * @return its markets by name; none when no such node shows any there.
     */
    public static List<NodeStatus.Market> of(final String aeronDirectory, final String nodeName)
    {
        return read(aeronDirectory, nodeName).markets();
    }

    /**
     * As {@link #of}, for a command that acts on the result. A node refreshes its table only a few times a second, and a former
     * owner learns its new role some time after a hand-over has ended. So this method waits, for five seconds at most, until each
     * row is newer than the call and no market {@link #isChangingRole is changing role}.
     */
    public static List<NodeStatus.Market> settled(final String aeronDirectory, final String nodeName)
    {
        final long startNs = System.nanoTime();
        final MarketTable.Contents first = read(aeronDirectory, nodeName);
        MarketTable.Contents last = first;
        while (!isSettled(last, first) && System.nanoTime() - startNs < SETTLE_TIMEOUT_NS)
        {
            LockSupport.parkNanos(POLL_NS);
            last = read(aeronDirectory, nodeName);
        }

        return last.markets();
    }

    /** Returns whether the node holds entries of a market that it does not own, and is about to be its standby. */
    public static boolean isChangingRole(final NodeStatus.Market market)
    {
        return "standby".equals(market.role()) && market.position() > 0 &&
            (List.of("OPENED", "BEHIND").contains(market.state()) ||
            ("WAITING".equals(market.state()) && market.standby().isEmpty()));
    }

    private static boolean isSettled(final MarketTable.Contents last, final MarketTable.Contents first)
    {
        return last.markets().stream().noneMatch(ShownMarkets::isChangingRole) &&
            first.sequences().entrySet().stream().noneMatch((row) -> row.getValue().equals(last.sequences().get(row.getKey())));
    }

    private static MarketTable.Contents read(final String aeronDirectory, final String nodeName)
    {
        final List<MarketTable.Contents> tables = new ArrayList<>();
        SeenCounters.forEach(aeronDirectory, (key, value) ->
        {
            final boolean isStarted = NodeCounters.NodeField.STARTED.code == NodeCounters.field(key) && 0 != value;
            if (isStarted && nodeName.equals(NodeCounters.nodeName(key)))
            {
                tables.add(MarketTable.read(aeronDirectory, NodeCounters.nodeId(key), NodeCounters.instance(key)));
            }
        });

        // Of several runs only the last one has a table.
        return tables.stream().filter((table) -> !table.markets().isEmpty()).findFirst().orElse(MarketTable.Contents.NOTHING);
    }
}
