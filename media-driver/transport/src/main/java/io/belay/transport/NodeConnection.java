package io.belay.transport;

import org.agrona.CloseHelper;

/**
 * The two streams between a client and a node: one for requests, and one for the responses to this client only.
 *
 * @param node             the node at the other end.
 * @param requests         the stream to the node.
 * @param responses        the stream from the node.
 * @param responseStreamId the stream id on which the node must respond.
 * @param responseEndpoint the endpoint to which the node must respond, or null if the node is on this machine.
 */
public record NodeConnection(
    NodeCounter node, OutboundStream requests, InboundStream responses, int responseStreamId, String responseEndpoint)
    implements AutoCloseable
{
    /**
     * Creates a connection to a node on this machine.
     */
    public NodeConnection(
        final NodeCounter node, final OutboundStream requests, final InboundStream responses, final int responseStreamId)
    {
        this(node, requests, responses, responseStreamId, null);
    }

    /**
     * Returns whether the node is on another machine.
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
