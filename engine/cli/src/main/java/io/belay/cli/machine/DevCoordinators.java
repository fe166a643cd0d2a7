package io.belay.cli.machine;

import io.belay.coordination.cluster.GroupMembers;
import io.belay.coordination.server.CoordinatorAdminClient;
import io.belay.replication.MarketDefinition;
import io.belay.sbe.wal.Alone;
import io.belay.support.internal.log.Loggers;
import org.agrona.CloseHelper;

import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Asks the coordinators of {@code belay dev} whether a node may be killed. Markets accept appends before the coordinators have
 * elected a leader, but do not survive the loss of a replica until it has reported to them.
 */
final class DevCoordinators implements AutoCloseable
{
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(3);

    private final DevCluster cluster;
    private CoordinatorAdminClient client;

    DevCoordinators(final DevCluster cluster)
    {
        this.cluster = cluster;
    }

    /** Returns true at once if no market depends on coordinators. Otherwise blocks for up to a few seconds. */
    boolean allowFailover()
    {
        final GroupMembers members = cluster.firstNode().group();
        final List<String> markets = cluster.openMarkets().stream().filter((market) -> Alone.ARBITER == market.alone())
            .map(MarketDefinition::name).toList();
        if (markets.isEmpty())
        {
            return true;
        }

        try
        {
            client = null == client ? new CoordinatorAdminClient(members, cluster.driverDirectory()) : client;

            return client.query(TIMEOUT_NS, TIMEOUT_NS).allowsFailover(members, markets);
        }
        catch (final RuntimeException ex) // Aeron reports an unresponsive media driver with various exceptions.
        {
            Loggers.debugHandler(DevCoordinators.class).onError(ex);
            close();

            return false;
        }
    }

    @Override
    public void close()
    {
        CloseHelper.quietClose(client);
        client = null;
    }
}
