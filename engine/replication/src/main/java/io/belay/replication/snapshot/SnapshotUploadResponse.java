package io.belay.replication.snapshot;

import io.belay.sbe.client.SnapshotCode;

/**
 * The response to a snapshot upload, which reports its progress or its final result.
 *
 * @param nextOffset the offset before which all bytes have been received.
 * @param text       the reason for a rejection, otherwise empty.
 */
public record SnapshotUploadResponse(
    SnapshotCode code, long clientSession, long correlationId, long marketId, long txid, long nextOffset, String text)
{
}
