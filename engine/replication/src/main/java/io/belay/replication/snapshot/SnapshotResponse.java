package io.belay.replication.snapshot;

import io.belay.journal.Sha256;
import io.belay.sbe.wal.ResponseCode;

/**
 * The header of a response to a {@link SnapshotRequest}. The chunk's data is passed separately.
 *
 * @param epoch            the highest epoch that the responding node has accepted.
 * @param position         the log position of the snapshot, or 0 if there is none.
 * @param txid             the txid of the snapshot, or the last committed txid if there is none.
 * @param totalLength      the length of the snapshot including its head, or 0 if there is none.
 * @param headSha256       identifies the snapshot, or null if there is none.
 * @param areFramesDeleted whether retention has deleted the log from the requested txid, so that the requester needs the
 *                         snapshot.
 */
public record SnapshotResponse(
    ResponseCode code,
    int fromNodeId,
    int toNodeId,
    long marketId,
    long epoch,
    long position,
    long txid,
    long journalId,
    long session,
    long offset,
    long totalLength,
    Sha256 headSha256,
    long headLength,
    boolean areFramesDeleted)
{
    boolean isCaughtUp()
    {
        return ResponseCode.OK == code && 0 == totalLength;
    }
}
