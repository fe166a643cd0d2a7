package io.belay.journal;

import io.belay.support.api.PublicApi;

/**
 * The metadata of a snapshot that is durable on this node. Immutable.
 *
 * @param marketId    the market.
 * @param txid        the txid of the last frame that the snapshot includes.
 * @param position    the position of that frame.
 * @param epoch       the epoch of that frame.
 * @param generation  a counter local to this node; of two snapshots with the same txid, the higher generation is newer.
 * @param headLength  the length of the header in bytes.
 * @param bytesLength the length in bytes of the application data, which follows the header.
 * @param sha256      the digest of the application data.
 * @param headSha256  the digest of the header, which identifies the snapshot on every node.
 */
@PublicApi
public record StoredSnapshot(
    long marketId,
    long txid,
    long position,
    long epoch,
    long generation,
    int headLength,
    long bytesLength,
    Sha256 sha256,
    Sha256 headSha256)
{
    /**
     * Creates the metadata from a header that includes the length and digest of the application data.
     *
     * @param head       the header.
     * @param generation the local generation of the snapshot.
     * @param headLength the length of the encoded header in bytes.
     * @param headSha256 the digest of the encoded header.
     * @return the metadata.
     */
    public static StoredSnapshot of(
        final SnapshotHead head, final long generation, final int headLength, final Sha256 headSha256)
    {
        final SnapshotHead.Numbers numbers = head.numbers();

        return new StoredSnapshot(
            numbers.marketId(), numbers.txid(), numbers.position(), numbers.epoch(), generation, headLength,
            head.bytesLength(), head.sha256(), headSha256);
    }

    /**
     * Returns the length of the header and the application data in bytes.
     */
    public long totalLength()
    {
        return headLength + bytesLength;
    }

    /**
     * Compares two snapshots by txid, and then by generation.
     *
     * @param other a snapshot of the same market on the same node.
     * @return true if this snapshot is the newer one.
     */
    public boolean isNewerThan(final StoredSnapshot other)
    {
        return txid != other.txid ? txid > other.txid : generation > other.generation;
    }
}
