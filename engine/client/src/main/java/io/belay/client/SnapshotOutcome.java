package io.belay.client;

import io.belay.support.api.PublicApi;

/**
 * The result of {@linkplain BelayClient#snapshot(String, long, java.nio.file.Path, long, SnapshotProgress) storing a snapshot}.
 * Immutable.
 *
 * @param result      whether the snapshot was stored, or why not.
 * @param txid        the last frame whose effect the snapshot includes.
 * @param bytesLength the snapshot's length in bytes.
 * @param sha256      the SHA-256 digest of the content in hexadecimal; empty if the upload ended before all of it was read.
 * @param text        details from the node or the client, intended for people; may be empty.
 */
@PublicApi
public record SnapshotOutcome(SnapshotResult result, long txid, long bytesLength, String sha256, String text)
{
    /**
     * Returns whether the snapshot is fsynced on the market's owner. The standby fetches it afterwards.
     *
     * @return true if the result is {@link SnapshotResult#STORED}.
     */
    public boolean isStored()
    {
        return SnapshotResult.STORED == result;
    }
}
