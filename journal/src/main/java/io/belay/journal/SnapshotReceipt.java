package io.belay.journal;

import io.belay.support.api.PublicApi;
import io.belay.transfer.IncomingFile;

/**
 * A download of another node's snapshot, which is written sequentially and can be resumed after a restart. Not thread-safe.
 * <p>
 * Failures throw {@link SnapshotException}, with reason {@code DAMAGED} if the bytes do not match the expected snapshot.
 *
 * @see SnapshotStore#receive(long, Sha256, int, long)
 * @see SnapshotStore#resume(long)
 */
@PublicApi
public interface SnapshotReceipt extends IncomingFile
{
    /**
     * Returns the digest of the header, which identifies the snapshot.
     */
    Sha256 headSha256();

    /**
     * Returns the length of the header in bytes.
     */
    int headLength();

    /**
     * Returns the header, or null until it has been received and verified.
     */
    SnapshotHead head();

    /**
     * Verifies all digests and lengths, and adds the snapshot to the store. Blocks until the snapshot is durable.
     *
     * @return the stored snapshot.
     * @throws SnapshotException with reason {@code OUT_OF_ORDER} if bytes are still missing, {@code DAMAGED} if a digest does not
     *         match, or {@code FULL} or {@code FAILED} after an I/O error.
     */
    StoredSnapshot commit();
}
