package io.belay.journal;

import io.belay.support.api.PublicApi;
import org.agrona.DirectBuffer;

/**
 * Writes the application data of one snapshot sequentially. Not thread-safe. {@link SnapshotStore} has an example.
 */
@PublicApi
public interface SnapshotWriter extends AutoCloseable
{
    /**
     * Appends application data. Blocks on disk I/O, but the data is not durable until {@link #commit} returns.
     *
     * @param buffer contains the data. The bytes are copied, so the caller may reuse the buffer after the call.
     * @param offset the offset of the data in the buffer.
     * @param length the number of bytes.
     * @throws SnapshotException with reason {@code OUT_OF_ORDER} if the data exceeds the declared length, {@code FULL} if the
     *         disk is full, or {@code FAILED} after another I/O error.
     * @throws IllegalStateException if the writer has been committed or closed.
     */
    void write(DirectBuffer buffer, int offset, int length);

    /**
     * Returns the number of bytes of application data written so far.
     */
    long length();

    /**
     * Adds the snapshot to the store, which may then delete older ones. Blocks until the snapshot is durable.
     *
     * @param expected the digest that the application data must have, or null to skip this check.
     * @return the stored snapshot.
     * @throws SnapshotException with reason {@code DAMAGED} if the digest or the length does not match, or {@code FULL} or
     *         {@code FAILED} after an I/O error. Nothing is stored in that case.
     * @throws IllegalStateException if the writer has been committed or closed.
     */
    StoredSnapshot commit(Sha256 expected);

    /** Deletes the data written so far, unless it has been committed. Idempotent. */
    @Override
    void close();
}
