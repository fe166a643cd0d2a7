package io.belay.replication.replica;

import java.util.function.Consumer;

import io.belay.journal.MarketHistory;
import io.belay.replication.FrameSink;
import io.belay.sbe.wal.ResponseCode;
import io.belay.sbe.wal.StateReason;
import org.agrona.DirectBuffer;

/**
 * What a replica sends to owners. Each call answers false when it cannot be sent now.
 */
public interface ReplicaOutput
{
    /** An owner says that it reads several acks in one message: that process of it, not the next one there. */
    void gatherAcks(int ownerNodeId, long ownerInstance);

    /** What is durable of a market in this session, or that an entry could not be taken. */
    boolean ack(ReplicaMarket market, long journalId);

    /** What is appended of a market in this session, before its sync. Left out when there is no room: the ack says more. */
    void held(ReplicaMarket market, long journalId);

    /** All acks of one sync were given; told are the markets whose acks found no room, and are owed as before. */
    void endOfAcks(Consumer<ReplicaMarket> unsent);

    boolean state(ReplicaMarket market, StateReason reason, ResponseCode code, FrameSink sink);

    boolean entry(int ownerNodeId, DirectBuffer buffer, int offset, int length);

    /** An owner is not followed. */
    boolean refuse(Answer answer, long fenceEpoch, int entryLengthMax, MarketHistory history);

    /** Answers a heartbeat, with the features of this replica if the owner asked for them. */
    boolean heartbeat(int ownerNodeId, long journalId, long ownerInstance, boolean withFeatures);
}
