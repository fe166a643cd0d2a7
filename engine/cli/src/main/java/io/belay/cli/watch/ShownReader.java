package io.belay.cli.watch;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.belay.driver.BelayDriver;
import io.belay.fanout.SeenReader;
import io.belay.node.MarketTable;
import io.belay.node.NodeCounters;
import io.belay.node.NodeStatus;
import io.belay.node.SeenCounters;
import io.belay.node.SeenReaders;
import io.belay.node.status.KeptForReaders;

/**
 * A reader of any node of a machine, for those who know the media driver and no node's directory.
 *
 * @param reader     as its node's status has it; the bytes are those that all nodes of the machine keep for it.
 * @param node       that it reads or read last, by name.
 * @param isLagKnown false when that node shows nothing, or is another reader's copy.
 * @param places     where it stands, by the name of the market.
 */
public record ShownReader(NodeStatus.Reader reader, String node, boolean isLagKnown, List<Place> places)
{
    /**
     * Where a reader stands in one market.
     *
     * @param market    by name; by its id when no node here shows it.
     * @param txid      of the last frame that it has taken.
     * @param lagFrames committed ones behind that.
     */
    public record Place(String market, long txid, long lagFrames)
    {
    }

    /**
     * @param aeronDirectory of a media driver.
     * @return its readers by name, also those with a name that are gone.
     * @throws IOException when the directory cannot be read.
     */
    public static List<ShownReader> in(final String aeronDirectory) throws IOException
    {
        final Nodes nodes = new Nodes();
        SeenCounters.forEach(aeronDirectory, (key, value) ->
        {
            if (NodeCounters.NodeField.STARTED.code == NodeCounters.field(key) && 0 != value)
            {
                nodes.add(aeronDirectory, NodeCounters.nodeId(key), NodeCounters.instance(key));
            }
        });

        if (!BelayDriver.isAliveIn(aeronDirectory))
        {
            nodes.committedByNode.clear(); // The files of a driver that was killed show its nodes as they were.
        }

        return SeenReader.in(Path.of(aeronDirectory)).stream().map(nodes::show)
            .sorted(Comparator.comparing((shown) -> shown.reader.name())).toList();
    }

    /** What the nodes of the machine show, taken together. */
    private static final class Nodes
    {
        private final Map<Integer, String> names = new HashMap<>();
        private final Map<Long, String> marketNames = new HashMap<>();
        private final Map<Long, Map<Long, Long>> committedByNode = new HashMap<>();
        private final Map<String, Long> keptBytes = new HashMap<>();

        void add(final String aeronDirectory, final int nodeId, final long instance)
        {
            final MarketTable.Contents table = MarketTable.read(aeronDirectory, nodeId, instance);
            names.putAll(table.names());
            for (final NodeStatus.Market market : table.markets())
            {
                marketNames.put(market.id(), market.name());
                committedByNode.computeIfAbsent((long)nodeId, (id) -> new HashMap<>()).put(market.id(), market.committedTxid());
            }

            new KeptForReaders(aeronDirectory, nodeId, instance).read()
                .forEach((name, bytes) -> keptBytes.merge(name, bytes, Long::sum));
        }

        ShownReader show(final SeenReader seen)
        {
            final Map<Long, Long> committed = committedByNode.getOrDefault(seen.nodeId(), Map.of());

            return new ShownReader(
                SeenReaders.reader(seen, committed, keptBytes.getOrDefault(seen.name(), 0L)),
                seen.isUnreadable() ? "(unknown)" :
                    seen.nodeId() < 0 ? "(a copy)" : names.getOrDefault((int)seen.nodeId(), "id-" + seen.nodeId()),
                !committed.isEmpty(),
                seen.markets().stream()
                    .map((market) -> new Place(marketNames.getOrDefault(market.id(), "id-" + Long.toUnsignedString(market.id())),
                        market.txid(), Math.max(0, committed.getOrDefault(market.id(), 0L) - market.txid())))
                    .sorted(Comparator.comparing(Place::market)).toList());
        }
    }
}
