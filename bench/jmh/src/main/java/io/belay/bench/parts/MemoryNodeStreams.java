package io.belay.bench.parts;

import io.belay.replication.ReplicationStreams;
import io.belay.transport.InboundStream;
import io.belay.transport.MemoryStreams;
import io.belay.transport.OutboundStream;
import io.belay.transport.SourceListener;

/**
 * The in-memory streams of one node of a {@link MemoryPair}.
 */
final class MemoryNodeStreams implements ReplicationStreams
{
    private final MemoryStreams streams;
    private final int nodeId;
    private final int streamId;

    MemoryNodeStreams(final MemoryStreams streams, final int nodeId, final int streamId)
    {
        this.streams = streams;
        this.nodeId = nodeId;
        this.streamId = streamId;
    }

    private OutboundStream to(final String channel)
    {
        return streams.outbound(channel, streamId);
    }

    private InboundStream from(final String channel, final SourceListener listener)
    {
        return streams.inbound(channel, streamId, listener);
    }

    @Override
    public OutboundStream wal(final int otherNodeId)
    {
        return to("wal-" + nodeId + "-" + otherNodeId);
    }

    @Override
    public InboundStream localWal(final int otherNodeId, final SourceListener listener)
    {
        return from("wal-" + nodeId + "-" + otherNodeId, listener);
    }

    @Override
    public InboundStream walFromOthers(final SourceListener listener)
    {
        return from("wal-" + (3 - nodeId) + "-" + nodeId, listener);
    }

    @Override
    public OutboundStream acks(final int otherNodeId)
    {
        return to((nodeId == otherNodeId ? "own-acks-" : "acks-") + otherNodeId);
    }

    @Override
    public InboundStream localAcks()
    {
        return from("own-acks-" + nodeId, SourceListener.NONE);
    }

    @Override
    public InboundStream acksFromOthers()
    {
        return from("acks-" + nodeId, SourceListener.NONE);
    }

    @Override
    public OutboundStream peer(final int otherNodeId)
    {
        return to("peers-" + otherNodeId);
    }

    @Override
    public InboundStream peers()
    {
        return from("peers-" + nodeId, SourceListener.NONE);
    }

    @Override
    public OutboundStream snapshots(final int otherNodeId)
    {
        return to("snapshots-" + otherNodeId);
    }

    @Override
    public InboundStream snapshotsFromOthers()
    {
        return from("snapshots-" + nodeId, SourceListener.NONE);
    }

    @Override
    public InboundStream appends(final SourceListener listener)
    {
        return from("appends", listener);
    }

    @Override
    public OutboundStream outcomes(final int responseStreamId)
    {
        return streams.outbound("outcomes", responseStreamId);
    }
}
