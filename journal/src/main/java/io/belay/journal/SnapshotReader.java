package io.belay.journal;

import io.belay.support.api.PublicApi;
import org.agrona.MutableDirectBuffer;

/**
 * Provides random access to a stored snapshot: the header followed by the application data. Not thread-safe.
 *
 * @see SnapshotStore#open(StoredSnapshot)
 */
@PublicApi
public interface SnapshotReader extends AutoCloseable
{
    /**
     * Returns the snapshot that is being read.
     */
    StoredSnapshot snapshot();

    /**
     * Reads exactly {@code length} bytes. Blocks on disk I/O, and does not verify the digest.
     *
     * @param fromOffset the offset in the snapshot. The header starts at 0, and the application data at
     *                   {@link StoredSnapshot#headLength()}.
     * @param target     the buffer to read into.
     * @param index      the offset in {@code target}.
     * @param length     the number of bytes; the range must lie within the snapshot.
     * @throws SnapshotException with reason {@code FAILED}, {@code GONE} or {@code DAMAGED} if the bytes cannot be read.
     */
    void read(long fromOffset, MutableDirectBuffer target, int index, int length);

    /** Closes the reader, which allows the store to delete the snapshot. Idempotent. */
    @Override
    void close();
}
