package io.belay.cli.watch;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.belay.driver.BelayDriver;
import io.belay.fanout.ObservedReader;
import io.belay.node.MarketTable;
import io.belay.node.NodeCounterValues;
import io.belay.node.NodeCounters;
import io.belay.node.NodeStatus;
import io.belay.node.ReaderStatuses;
import io.belay.node.status.ReaderRetentionFile;

/**
 * The state of a reader of any node on a machine, for commands that know the media driver's directory but no node directory.
 *
 * @param reader     the reader's status, as its node would report it, except that the retained bytes are summed over all nodes on
 *                   the machine.
 * @param node       the name of the node that the reader reads from, or last read from.
 * @param isLagKnown false if that node publishes no status, or if the source is another reader's journal.
 * @param positions     the reader's position in each market, sorted by market name.
 */
public record ReaderView(NodeStatus.Reader reader, String node, boolean isLagKnown, List<MarketPosition> positions)
{
    /**
     * A reader's position in one market.
     *
     * @param market    the market's name, or its id if no node on this machine publishes the name.
     * @param txid      the txid of the last frame that the reader has consumed.
     * @param lagFrames the number of committed frames after that txid.
     */
    public record MarketPosition(String market, long txid, long lagFrames)
    {
    }

    /**
     * Lists the readers of a media driver.
     *
     * @param aeronDirectory the media driver's directory.
     * @return the readers sorted by name, including named readers that are no longer running.
     * @throws IOException if the directory cannot be read.
     */
    public static List<ReaderView> in(final String aeronDirectory) throws IOException
    {
        final Nodes nodes = new Nodes();
        NodeCounterValues.forEach(aeronDirectory, (key, value) ->
        {
            if (NodeCounters.NodeField.STARTED.code == NodeCounters.field(key) && 0 != value)
            {
                nodes.add(aeronDirectory, NodeCounters.nodeId(key), NodeCounters.instance(key));
            }
        });

        if (!BelayDriver.isAliveIn(aeronDirectory))
        {
            nodes.committedByNode.clear(); // The files of a killed driver still contain the nodes' last state, which is stale.
        }

        return ObservedReader.in(Path.of(aeronDirectory)).stream().map(nodes::viewOf)
            .sorted(Comparator.comparing((view) -> view.reader.name())).toList();
    }

    /** The combined status that the machine's nodes publish. */
    private static final class Nodes
    {
        private final Map<Integer, String> names = new HashMap<>();
        private final Map<Long, String> marketNames = new HashMap<>();
        private final Map<Long, Map<Long, Long>> committedByNode = new HashMap<>();
        private final Map<String, Long> retainedBytes = new HashMap<>();

        void add(final String aeronDirectory, final int nodeId, final long instance)
        {
            final MarketTable.Contents table = MarketTable.read(aeronDirectory, nodeId, instance);
            names.putAll(table.names());
            if (table.exists())
            {
                committedByNode.putIfAbsent((long)nodeId, new HashMap<>());
            }
            for (final NodeStatus.Market market : table.markets())
            {
                marketNames.put(market.id(), market.name());
                committedByNode.get((long)nodeId).put(market.id(), market.committedTxid());
            }

            new ReaderRetentionFile(aeronDirectory, nodeId, instance).read()
                .forEach((name, bytes) -> retainedBytes.merge(name, bytes, Long::sum));
        }

        ReaderView viewOf(final ObservedReader observed)
        {
            final Map<Long, Long> committed = committedByNode.getOrDefault(observed.nodeId(), Map.of());

            return new ReaderView(
                ReaderStatuses.reader(observed, committed, retainedBytes.getOrDefault(observed.name(), 0L)),
                observed.isUnreadable() ? "(unknown)" :
                    observed.nodeId() < 0 ? "(a copy)" : names.getOrDefault((int)observed.nodeId(), "id-" + observed.nodeId()),
                committedByNode.containsKey(observed.nodeId()),
                observed.markets().stream()
                    .map((market) ->
                    new MarketPosition(marketNames.getOrDefault(market.id(), "id-" + Long.toUnsignedString(market.id())),
                        market.txid(), Math.max(0, committed.getOrDefault(market.id(), 0L) - market.txid())))
                    .sorted(Comparator.comparing(MarketPosition::market)).toList());
        }
    }
}
