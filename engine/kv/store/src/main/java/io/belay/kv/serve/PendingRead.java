package io.belay.kv.serve;

import io.belay.fanout.NodeFollower;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.KvShardRequestDecoder;
import io.belay.sbe.kv.ReadSubject;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A KvRead or a KvWatch that has no response yet. Instances are pooled. */
final class PendingRead
{
    /** The request as it was received. The three keys of a watch refer to it. */
    final ExpandableArrayBuffer request = new ExpandableArrayBuffer();
    final UnsafeBuffer from = new UnsafeBuffer(0, 0);
    final UnsafeBuffer to = new UnsafeBuffer(0, 0);
    final UnsafeBuffer lastKey = new UnsafeBuffer(0, 0);
    ClientSession session;
    long ticket;
    long receivedNs;
    /** The read barrier that the read is waiting for, or 0 if it has not requested one. */
    long readBarrier;
    /** The log position that the read is waiting for under a lease, or {@link NodeFollower#NO_LEASE}. */
    long leasedPosition;
    /** Whether the request came in a KvShardRequest. The next four fields are those of that message, or their defaults. */
    boolean isRouted;
    long timestampMax;
    long advanceTo;
    long rangesVersion;
    ReadSubject subject;
    /** The clock when a linearizable read was found to be current, and the timestamp chosen for the read; 0 before that. */
    long arrivalClock;
    long chosenTimestamp;
    /** False for a client of release f33dd25b, which would not ask all shards that have held a range before it returned. */
    boolean supportsEarlierHoldings;
    boolean isWatch;
    boolean isKeysOnly;
    /** With {@link #lastKey}, the position up to which a watch has received the changes. */
    long timestamp;
    /** When a watch gets an empty page if nothing has changed. */
    long deadlineNs;
    /** The index of a waiting watch in {@link WaitingWatches}, or -1. The next four fields belong to that class too. */
    int waitingIndex = -1;
    int prefixLength;
    int prefixHash;
    PendingRead previous;
    PendingRead next;

    /** @param envelope null if the request came without one. */
    void setRouting(final KvShardRequestDecoder envelope)
    {
        isRouted = null != envelope;
        timestampMax = isRouted ? envelope.timestampMax() : Long.MAX_VALUE;
        advanceTo = isRouted ? envelope.advanceTo() : 0;
        rangesVersion = isRouted ? envelope.rangesVersion() : StoreFormat.ANY_VERSION;
        subject = isRouted ? envelope.subject() : ReadSubject.KEYS;
    }

    /** Moves a watch's position forward to a timestamp, up to which its range is known not to have changed. */
    void skipTo(final long unchangedUpTo)
    {
        if (unchangedUpTo >= timestamp)
        {
            timestamp = unchangedUpTo;
            lastKey.wrap(request, 0, 0);
        }
    }
}
