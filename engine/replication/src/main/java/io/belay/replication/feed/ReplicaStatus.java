package io.belay.replication.feed;

import io.belay.journal.EpochChain;
import io.belay.sbe.wal.BooleanType;
import io.belay.sbe.wal.ReplicaStateDecoder;
import io.belay.sbe.wal.ResponseCode;
import io.belay.sbe.wal.StateReason;

/**
 * A decoded {@code ReplicaState} message: the state of a replica's log for one market, or its reason for not following the owner.
 * The object is reused for each message.
 */
public final class ReplicaStatus
{
    public final EpochChain chain = new EpochChain();
    public int replicaNodeId;
    public long marketId;
    public ResponseCode code;
    public StateReason reason;
    public long session;
    public long fenceEpoch;
    public long position;
    public long txid;
    public long journalId;
    public long lastHlc;
    long entryLengthMax;

    public void read(final ReplicaStateDecoder message)
    {
        replicaNodeId = message.replicaNodeId();
        marketId = message.marketId();
        code = message.code();
        reason = message.reason();
        session = message.session();
        fenceEpoch = message.fenceEpoch();
        position = message.position();
        txid = message.txid();
        journalId = message.journalId();
        lastHlc = message.lastHlc();
        entryLengthMax = message.entryLengthMax();
        chain.clear();
        for (final ReplicaStateDecoder.ChainDecoder element : message.chain())
        {
            final long epoch = element.epoch();
            chain.add(epoch, element.position(), element.firstTxid(), element.ownerJournalId(), 0);
            if (BooleanType.T == element.established())
            {
                chain.establish(epoch);
            }
        }
    }
}
