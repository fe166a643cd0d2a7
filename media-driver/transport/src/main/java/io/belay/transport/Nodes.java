package io.belay.transport;

import java.util.List;

/**
 * The nodes that a client can reach: those of its machine, and others where it may.
 */
public interface Nodes extends AutoCloseable
{
    /**
     * @return one for each name that is shown now, the newest; a node that died may be among them for some seconds.
     */
    List<NodeCounter> present();

    /**
     * Opens streams to a node. Blocks for as long as that takes, and does not wait until the node listens.
     *
     * @param node     to talk to.
     * @param listener that hears when the node's responses come and go, while they are polled.
     * @return the streams; the caller closes them.
     * @throws TransportException when they cannot be opened.
     */
    NodeConnection open(NodeCounter node, SourceListener listener);

    /**
     * @return longest message in bytes that can be claimed at each of them, also at those that are not open yet.
     */
    default int claimLengthMax()
    {
        return Integer.MAX_VALUE;
    }

    /**
     * @return whether any node can still be reached: false for good once the media driver is lost.
     */
    boolean isDriverAlive();

    /**
     * @return whether the media driver was lost because this process was paused.
     */
    default boolean wasPaused()
    {
        return false;
    }

    @Override
    void close();
}
