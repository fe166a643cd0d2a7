package io.belay.redis;

import static io.belay.fixture.Cluster.ALPHA;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Set;

import io.belay.client.BelayClient;
import io.belay.fixture.Cluster;
import io.belay.kv.BelayStore;

/** The settings of gateways that connect to a cluster's node alpha, and listen on a free port of the loopback address. */
final class GatewayConfigs
{
    private GatewayConfigs()
    {
    }

    /** Returns the settings of a gateway without a store, whose clients may read and write the given markets. */
    static RedisConfig ofStreams(final Cluster cluster, final String... markets)
    {
        final RedisConfig config = new RedisConfig().address(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .reader(() -> cluster.machine().readerContext().node(ALPHA));

        return 0 == markets.length ? config : config.readableMarkets(Set.of(markets)).writableMarkets(
            Set.of(markets), () -> new BelayClient.Context().aeronDirectoryName(cluster.aeronDirectory()).node(ALPHA));
    }

    /** Returns the settings of a gateway that also serves a store. */
    static RedisConfig ofStore(final Cluster cluster, final String store, final String... markets)
    {
        return ofStreams(cluster, markets)
            .store(() -> new BelayStore.Context(store).aeronDirectoryName(cluster.aeronDirectory()));
    }
}
