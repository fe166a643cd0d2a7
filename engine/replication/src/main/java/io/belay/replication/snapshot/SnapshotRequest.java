package io.belay.replication.snapshot;

import io.belay.journal.Sha256;
import io.belay.transfer.FileRequest;

/**
 * A request to start or continue a snapshot download.
 *
 * @param epoch        the highest epoch that the requester has accepted.
 * @param fromTxid     the lowest snapshot txid that is of use to the requester.
 * @param session      the requester's session. A new session restarts at the offset; the same session advances the window.
 * @param offset       the offset before which the requester has all bytes.
 * @param windowLength the number of bytes that may be sent from the offset onwards.
 * @param headSha256   identifies the snapshot that the requester has partly received, or null.
 */
public record SnapshotRequest(
    int fromNodeId,
    int toNodeId,
    long marketId,
    long epoch,
    long fromTxid,
    long journalId,
    long session,
    long offset,
    long chunkLengthMax,
    long windowLength,
    Sha256 headSha256) implements FileRequest
{
    @Override
    public boolean isSameTransfer(final FileRequest other)
    {
        return other instanceof SnapshotRequest request && fromNodeId == request.fromNodeId && marketId == request.marketId;
    }

    @Override
    public boolean isValid()
    {
        return chunkLengthMax > 0 && windowLength > 0 && offset >= 0 && fromTxid >= 0 &&
            (0 == offset || null != headSha256);
    }
}
