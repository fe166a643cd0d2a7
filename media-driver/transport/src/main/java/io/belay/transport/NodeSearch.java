package io.belay.transport;

import java.util.Objects;

import org.agrona.ErrorHandler;

/**
 * The parameters for finding a node from another process on the same machine.
 *
 * @param aeronDirectoryName the media driver's directory, or null for Aeron's default. Ignored if streams are given.
 * @param streams            an existing Aeron client, which is left open; or null to create one.
 * @param nodeName           the node's name, or null for the only node.
 * @param timeoutNs          the timeout of the whole search, in nanoseconds.
 * @param errorHandler       the error handler of a newly created Aeron client, called on its conductor thread.
 */
public record NodeSearch(
    String aeronDirectoryName,
    AeronStreams streams,
    String nodeName,
    long timeoutNs,
    ErrorHandler errorHandler)
{
    /** Checks that there is an error handler and that the timeout is positive. */
    public NodeSearch
    {
        Objects.requireNonNull(errorHandler, "errorHandler");
        if (timeoutNs <= 0)
        {
            throw new IllegalArgumentException("timeout of " + timeoutNs + " ns is not positive");
        }
    }
}
