package io.belay.replication.term;

import io.belay.clock.HybridLogicalClock;
import io.belay.replication.Pipe;
import io.belay.replication.TestCluster;
import io.belay.replication.client.ClientSessions;
import io.belay.replication.feed.OwnerLinks;
import io.belay.replication.log.OwnerConfig;
import io.belay.replication.log.OwnerNode;
import io.belay.replication.log.SharedMarketStates;
import org.agrona.concurrent.NanoClock;

/** The owner-side objects of node alpha, without its agents. */
public final class OwnerFixture
{
    public final SharedMarketStates sharedStates = new SharedMarketStates();
    public final PeerNodes nodes = new PeerNodes(TestCluster.ALPHA);
    public final OwnerNode node;
    public final OwnerLinks links;
    public final OwnerMarkets markets;

    public OwnerFixture(final long beatNs, final long timeoutNs, final NanoClock nanoClock)
    {
        final OwnerConfig config = new OwnerConfig(TestCluster.ALPHA, "alpha", 1024, 64, 128, beatNs, timeoutNs, timeoutNs, 1);
        node = new OwnerNode(config, 1000, nanoClock, new HybridLogicalClock(() -> 1), sharedStates, OwnerFixture::fail);
        links = new OwnerLinks(node);
        final ClientSessions sessions =
            new ClientSessions(config, (streamId) -> new Pipe(), 1000, OwnerFixture::fail);
        markets = new OwnerMarkets(node, nodes, links, sessions, sharedStates, () -> true);
    }

    private static void fail(final Throwable error)
    {
        throw new AssertionError(error);
    }
}
