package io.belay.replication.term;

import io.belay.replication.MarketDefinition;
import io.belay.replication.log.SharedMarketStates;
import io.belay.wire.Epoch;

/**
 * The durable state of one node's replica of a market.
 *
 * @param nodeId   the id of the node.
 * @param epoch    the newest epoch that the node knows to be established, or {@link Epoch#NONE}.
 * @param position the position of its last durable entry.
 * @param txid     the txid of its last durable frame.
 */
public record PeerReplicaStatus(int nodeId, long epoch, long position, long txid)
{
    static final PeerReplicaStatus EMPTY = new PeerReplicaStatus(MarketDefinition.NOBODY, Epoch.NONE, 0, 0);

    static PeerReplicaStatus of(final int nodeId, final SharedMarketStates.SharedState sharedState)
    {
        return new PeerReplicaStatus(nodeId, sharedState.newestEstablished(), sharedState.durablePosition(),
            sharedState.durableTxid());
    }

    /**
     * Compares by established epoch, then by position. This is valid because a later epoch extends the earlier ones, and each
     * replica stores entries in order.
     */
    boolean isAheadOf(final PeerReplicaStatus other)
    {
        return epoch > other.epoch || (epoch == other.epoch && position > other.position);
    }

    @Override
    public String toString()
    {
        return 0 == position ? "nothing" : "txid " + txid + " of epoch " + Epoch.toString(epoch);
    }
}
