package io.belay.replication;

import io.belay.transport.InboundStream;
import io.belay.transport.OutboundStream;
import io.belay.transport.SourceListener;

/**
 * Opens the streams on which a node communicates with other nodes, with its own journal agent, and with clients. Each stream is
 * opened once, and is closed by the agent that uses it.
 */
public interface ReplicationStreams
{
    /**
     * Opens the WAL stream to a node and the local journal. For {@link MarketDefinition#NOBODY}, only the local journal receives
     * it.
     */
    OutboundStream wal(int nodeId);

    /** Opens the local journal's subscription to a stream of {@link #wal}, which must already be open. */
    InboundStream localWal(int nodeId, SourceListener listener);

    /** Opens the WAL stream from the owners on other nodes. */
    InboundStream walFromOthers(SourceListener listener);

    /** Opens the stream from the local journal agent to the owner agent of a node, which may be this node. */
    OutboundStream acks(int nodeId);

    /** Opens the local owner agent's stream from the local journal agent. */
    InboundStream localAcks();

    /** Opens the local owner agent's stream from other nodes' journal agents. */
    InboundStream acksFromOthers();

    /** Opens the stream from the local owner agent to another node's owner agent. */
    OutboundStream peer(int nodeId);

    /** Opens the stream from other nodes' owner agents. */
    InboundStream peers();

    /** Opens the stream to another node's snapshot agent. */
    OutboundStream snapshots(int nodeId);

    InboundStream snapshotsFromOthers();

    /** Opens the stream of requests from local clients. */
    InboundStream appends(SourceListener listener);

    /** Opens the response stream of a local client. The stream may not be connected yet. */
    OutboundStream outcomes(int responseStreamId);

    /** Opens the stream of requests from remote clients, or returns null if this node does not listen for them. */
    default InboundStream remoteAppends(final SourceListener listener)
    {
        return null;
    }

    /** Opens the response stream of a remote client, at the client's address and port. */
    default OutboundStream remoteOutcomes(final String endpoint)
    {
        throw new UnsupportedOperationException("this node does not listen for remote clients");
    }
}
