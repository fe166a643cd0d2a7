package io.belay.replication.snapshot;

import org.agrona.DirectBuffer;

/**
 * Sends snapshot messages to other nodes. A result of false means back pressure: nothing was sent. Messages to a node that has no
 * stream are discarded and reported as sent.
 */
public interface SnapshotOutput
{
    boolean request(SnapshotRequest request);

    /** Sends a response and its chunk. The length is 0 if there is no chunk. */
    boolean response(SnapshotResponse response, DirectBuffer buffer, int offset, int length);

    /** Returns the maximum length of a chunk in one message to a node, in bytes. */
    int chunkLengthMax(int nodeId);
}
