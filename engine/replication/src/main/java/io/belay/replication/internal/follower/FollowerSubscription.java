package io.belay.replication.internal.follower;

import io.belay.sbe.repair.FollowerResponseDecoder;
import io.belay.sbe.repair.FollowerStatusEncoder;
import org.agrona.DirectBuffer;

/** The follower's side of the protocol for one market. Must be used on the journal agent's thread. */
public interface FollowerSubscription
{
    /** Runs the timers, and describes the local log. */
    void encodeStatus(FollowerStatusEncoder.MarketsEncoder status, long nowNs);

    /** @param source identifies the stream from the owner's process, and is never 0. */
    void onResponse(long source, int ownerNodeId, FollowerResponseDecoder.MarketsDecoder response, long nowNs);

    /** Reports that a source sends entries but its responses are overdue. They wait behind those entries, so it is not silent. */
    void onResponsesDelayed(long source, long nowNs);

    /** Handles an entry or a batch of frames whose structure has been validated. */
    void onEntry(long source, DirectBuffer buffer, int offset, int length, long nowNs);
}
