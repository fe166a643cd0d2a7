package io.belay.transport;

import org.agrona.CloseHelper;

/**
 * The two streams between a client and a node: requests there, and responses to this client only.
 *
 * @param node             at the other end.
 * @param requests         to the node.
 * @param responses        of the node.
 * @param responseStreamId id of the stream on which the node must answer.
 * @param responseEndpoint where it must answer; null when it is on this machine.
 */
public record NodeConnection(
    NodeCounter node, OutboundStream requests, InboundStream responses, int responseStreamId, String responseEndpoint)
    implements AutoCloseable
{
    /**
     * With a node of this machine.
     *
     * @param node             at the other end.
     * @param requests         to the node.
     * @param responses        of the node.
     * @param responseStreamId id of the stream on which the node must answer.
     */
    public NodeConnection(
        final NodeCounter node, final OutboundStream requests, final InboundStream responses, final int responseStreamId)
    {
        this(node, requests, responses, responseStreamId, null);
    }

    /**
     * @return whether the node is on another machine.
     */
    public boolean isRemote()
    {
        return null != responseEndpoint;
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(requests, responses);
    }
}
