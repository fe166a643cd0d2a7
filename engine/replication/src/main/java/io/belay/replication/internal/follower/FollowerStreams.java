package io.belay.replication.internal.follower;

import io.belay.transport.InboundStream;
import io.belay.transport.OutboundStream;

/** Opens the streams between followers and owners. Each method is called once per node, and the agents close the streams. */
public interface FollowerStreams
{
    /** Opens the stream on which the journal agent sends its status to another node. */
    OutboundStream statusTo(int nodeId);

    /** Opens the stream on which the feed agent receives the status of other nodes. */
    InboundStream statusFromOthers();

    /** Opens the stream on which the feed agent sends responses and entries to another node. */
    OutboundStream entriesTo(int nodeId);

    /** Opens the stream on which the journal agent receives responses and entries. */
    InboundStream entriesFromOthers();
}
