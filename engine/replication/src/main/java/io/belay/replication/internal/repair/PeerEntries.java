package io.belay.replication.internal.repair;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.belay.journal.internal.EntrySource;
import io.belay.journal.internal.PendingRepair;
import io.belay.sbe.repair.RepairResponseDecoder;
import io.belay.transport.InboundStream;
import io.belay.transport.MessageHandler;
import io.belay.transport.OutboundStream;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SleepingMillisIdleStrategy;

/**
 * Fetches entries from running nodes for a node that is stopped. There are no heartbeats then, so a node counts as available if
 * it has subscribed to the repair stream. Not thread-safe.
 */
public final class PeerEntries implements EntrySource
{
    private static final int POLL_LIMIT = 256;

    private final int nodeId;
    private final Map<Integer, OutboundStream> peers;
    private final InboundStream inbound;
    private final IdleStrategy idle = new SleepingMillisIdleStrategy();
    private final long startNs = System.nanoTime();

    /** Creates the source. The caller closes the streams. */
    public PeerEntries(final int nodeId, final Map<Integer, OutboundStream> peers, final InboundStream inbound)
    {
        this.nodeId = nodeId;
        this.peers = peers;
        this.inbound = inbound;
    }

    @Override
    public void supply(final PendingRepair repair) throws IOException
    {
        final RepairClient client =
            new RepairClient(nodeId, System.nanoTime(), awaitPeers(), (peer) -> true, () -> List.of(repair));
        final MessageHandler handler = (buffer, offset, length, sourceId) ->
        {
            if (Defect.NONE == MessageGuard.check(buffer, offset, length) &&
                RepairResponseDecoder.TEMPLATE_ID == Entry.templateId(buffer, offset))
            {
                client.onResponse(buffer, offset, System.nanoTime());
            }

            return true;
        };

        do
        {
            idle.idle(client.doWork(System.nanoTime()) + inbound.poll(handler, POLL_LIMIT));
        }
        while (client.isFetching());
    }

    private Map<Integer, RepairPublisher> awaitPeers() throws IOException
    {
        while ((inbound.sourceCount() < peers.size() || !peers.values().stream().allMatch(OutboundStream::isConnected)) &&
            System.nanoTime() - startNs < RepairClient.TIMEOUT_NS)
        {
            idle.idle(inbound.poll((buffer, offset, length, sourceId) -> true, POLL_LIMIT));
        }

        final Map<Integer, RepairPublisher> connected = new TreeMap<>();
        peers.keySet().stream().filter((peer) -> peers.get(peer).isConnected())
            .forEach((peer) -> connected.put(peer, new RepairPublisher(peers.get(peer))));
        if (connected.isEmpty())
        {
            throw new IOException("no other node responds. Check that a node runs version 0.4.0 or later, and is reachable");
        }

        return connected;
    }
}
