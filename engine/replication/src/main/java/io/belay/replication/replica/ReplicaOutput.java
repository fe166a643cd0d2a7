package io.belay.replication.replica;

import java.util.function.Consumer;

import io.belay.journal.MarketHistory;
import io.belay.replication.FrameSink;
import io.belay.sbe.wal.ResponseCode;
import io.belay.sbe.wal.StateReason;
import org.agrona.DirectBuffer;

/**
 * The messages that a replica sends to owners. A method that returns false was back pressured and has sent nothing.
 */
public interface ReplicaOutput
{
    /**
     * Enables batched acks for one incarnation of an owner. Its next incarnation may run a release that does not support them.
     */
    void enableAckBatching(int ownerNodeId, long ownerInstance);

    /** Sends the market's durable position in the current session, or an error code if an entry could not be stored. */
    boolean ack(ReplicaMarket market, long journalId);

    /**
     * Sends an early acknowledgement: the position that is appended but not yet fsynced. It is dropped under back pressure,
     * because the ack that follows implies it.
     */
    void earlyAck(ReplicaMarket market, long journalId);

    /** Flushes the acks of one fsync. Passes the markets whose acks were back pressured to {@code unsent}, to be queued again. */
    void endOfAcks(Consumer<ReplicaMarket> unsent);

    boolean status(ReplicaMarket market, StateReason reason, ResponseCode code, FrameSink sink);

    boolean entry(int ownerNodeId, DirectBuffer buffer, int offset, int length);

    /** Sends a status that rejects an owner. */
    boolean reject(ReplicaResponse replicaResponse, long fenceEpoch, int entryLengthMax, MarketHistory history);

    /** Responds to a heartbeat, and includes this replica's features if the owner has requested them. */
    boolean heartbeat(int ownerNodeId, long journalId, long ownerInstance, boolean withFeatures);

    /** Sends the grant of a read lease. It is dropped under back pressure, because the owner repeats its request. */
    void readLeaseGrant(ReplicaMarket market, long journalId, long sendTimeNs, long sendTimeMs);
}
