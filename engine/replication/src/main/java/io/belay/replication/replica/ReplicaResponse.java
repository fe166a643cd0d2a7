package io.belay.replication.replica;

import io.belay.sbe.wal.ResponseCode;
import io.belay.sbe.wal.StateReason;

/** The fields of a replica status that identify an owner's session and give the replica's response to it. */
record ReplicaResponse(int ownerNodeId, long marketId, long epoch, long session, ResponseCode code, StateReason reason)
{
}
