package io.belay.replication.snapshot;

import io.belay.journal.Sha256;

/**
 * The header of one part of a snapshot upload. The part's data is passed separately.
 *
 * @param correlationId identifies the upload. A later attempt by the same client has a higher id.
 * @param txid          the last txid whose effect the snapshot contains.
 * @param totalLength   the length of the whole snapshot in bytes.
 * @param sha256        the digest of the whole snapshot in the last part, otherwise null.
 */
public record SnapshotPut(
    long clientSession,
    long correlationId,
    long marketId,
    long txid,
    long offset,
    long totalLength,
    Sha256 sha256)
{
    /** Returns whether the fields are consistent. An empty part at the end of the snapshot is valid, and requests the result. */
    boolean isValid(final int length)
    {
        return txid > 0 && offset >= 0 && totalLength >= 0 && offset <= totalLength && length <= totalLength - offset &&
            (length > 0 || offset == totalLength) && (isLast(length) == (null != sha256));
    }

    boolean isLast(final int length)
    {
        return offset + length == totalLength;
    }
}
