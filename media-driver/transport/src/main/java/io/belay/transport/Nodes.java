package io.belay.transport;

import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The nodes that a client can reach: those on its own machine and, if enabled, remote ones.
 */
public interface Nodes extends AutoCloseable
{
    /**
     * Returns the newest advertisement of each node name. A node that has died may be included for some seconds.
     */
    List<NodeCounter> available();

    /**
     * Opens streams to a node. Blocks until the driver has opened them, but does not wait for the node to subscribe.
     *
     * @param node     the node to connect to.
     * @param listener notified during polling when the node's response stream becomes available or unavailable.
     * @return the streams, which the caller must close.
     * @throws TransportException if the streams cannot be opened.
     */
    NodeConnection open(NodeCounter node, SourceListener listener);

    /**
     * Notes that a remote node has not granted a session for some seconds. It may then be left out of {@link #available}.
     */
    default void onUnreachable(final NodeCounter node)
    {
    }

    /**
     * Returns a limit in bytes on claimed messages that holds for every node, including those that are not connected yet.
     */
    default int claimLengthMax()
    {
        return Integer.MAX_VALUE;
    }

    /**
     * Returns whether nodes can still be reached. Once the media driver is lost, the result is permanently false.
     */
    boolean isDriverAlive();

    /**
     * Returns whether the media driver was lost because this process was paused.
     */
    default boolean wasPaused()
    {
        return false;
    }

    /**
     * Keeps the streams' buffers mapped after the loss of the media driver, for as long as a condition is true. Another thread
     * polls the condition. Has no effect on streams that the application has supplied.
     */
    default void delayUnmappingWhile(final BooleanSupplier isInUse)
    {
    }

    @Override
    void close();
}
