package io.belay.kv.serve;

import io.belay.journal.SnapshotException;
import io.belay.journal.SnapshotFiles;
import io.belay.kv.BelayStore;
import io.belay.kv.StoreException;
import io.belay.kv.lmdb.LmdbStore;
import io.belay.kv.wire.NodeAddresses;
import io.belay.kv.wire.StoreStreams;
import io.belay.wire.MarketId;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Refuses a {@code belay.kv.NAME.markets} that does not begin with the store's first shard. With such a list, the process would
 * create a second, empty store in a spare market, and clients would write to it.
 */
final class MarketListCheck
{
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(2);

    private MarketListCheck()
    {
    }

    /** Compares the list of a first shard with the replicas that this machine has, before any of them is opened. */
    static void checkDirectories(final ProcessConfig process, final StoreConfig first) throws IOException
    {
        final Path asLaterShard = directoryOf(process, first, first.market());
        if (LmdbStore.existsIn(asLaterShard))
        {
            throw wrongOrder(first, asLaterShard + " shows that market '" + first.market() + "' is not the first shard. " +
                "If the list is correct, move that directory away, and keep it until the store is verified");
        }

        if (!LmdbStore.existsIn(process.directory().resolve(first.name())) || hasSnapshot(process, first.market()))
        {
            return;
        }

        for (final String market : first.markets())
        {
            if (hasSnapshot(process, market) && !LmdbStore.existsIn(directoryOf(process, first, market)))
            {
                throw wrongOrder(first, "the node's snapshots show that the first shard is in market '" + market + "'");
            }
        }
    }

    private static Path directoryOf(final ProcessConfig process, final StoreConfig store, final String market)
    {
        return process.directory().resolve(StoreStreams.shardName(store.name(), market));
    }

    private static boolean hasSnapshot(final ProcessConfig process, final String market) throws IOException
    {
        try
        {
            return null != new SnapshotFiles(process.nodeDirectory().resolve(SnapshotFiles.FOLDER)).newest(MarketId.of(market));
        }
        catch (final SnapshotException ex)
        {
            return true; // The replica reports that it is corrupt.
        }
    }

    /** Compares the list of a store that is about to be created with the lists of the other nodes that respond. */
    static void checkOtherNodes(final ProcessConfig process, final StoreConfig first) throws IOException
    {
        for (final Map.Entry<String, List<String>> node : marketsOfOtherNodes(process, first.name()).entrySet())
        {
            if (!first.market().equals(node.getValue().get(0)))
            {
                throw wrongOrder(first, "node '" + node.getKey() + "' lists " + String.join(",", node.getValue()));
            }
        }
    }

    private static Map<String, List<String>> marketsOfOtherNodes(final ProcessConfig process, final String name)
    {
        final List<String> addresses = process.nodes().stream().map(NodeAddresses::store)
            .filter((address) -> !address.isEmpty() && !address.equals(process.address())).toList();
        if (addresses.isEmpty())
        {
            return Map.of();
        }

        final BelayStore.Context context = new BelayStore.Context(name).aeronDirectoryName(process.driverDirectory())
            .connectTimeoutNs(TIMEOUT_NS).timeoutNs(TIMEOUT_NS);
        addresses.forEach(context::remote);
        try (BelayStore store = BelayStore.connect(context))
        {
            return store.shards().marketsByNode();
        }
        catch (final StoreException ex)
        {
            return Map.of(); // The process that starts first must be able to create the store.
        }
    }

    static IOException wrongOrder(final StoreConfig config, final String evidence)
    {
        return new IOException("belay.kv." + config.name() + ".markets=" + String.join(",", config.markets()) +
            " must begin with the market in which the store was created, but " + evidence + ". No data is lost");
    }
}
