package io.belay.journal;

import java.nio.file.Path;
import java.util.List;

import io.belay.support.api.PublicApi;

/**
 * Stores the snapshots of a node's markets. A snapshot is an application's state as of a committed frame, preceded by a
 * {@link SnapshotHead header}. Storing is atomic: a snapshot is either complete and durable, or absent. {@link FileSnapshotStore}
 * is the on-disk implementation; other processes read its files with {@link SnapshotFiles}.
 * <p>
 * The store is thread-safe, but its writers, receipts and readers are not. All methods may block on disk I/O, and report failures
 * with {@link SnapshotException}.
 * <pre>{@code
 * SnapshotStore store = FileSnapshotStore.open(
 *     new SnapshotConfig(directory, SnapshotConfig.KEPT_COUNT_DEFAULT, 1L << 30), Throwable::printStackTrace);
 *
 * try (SnapshotWriter writer = store.begin(head, state.capacity())) // head is from SnapshotHead.asOf
 * {
 *     writer.write(state, 0, state.capacity());
 *     writer.commit(null);
 * }
 *
 * StoredSnapshot snapshot = store.newest(head.numbers().marketId(), 0);
 * try (SnapshotReader reader = store.open(snapshot))
 * {
 *     byte[] restored = new byte[Math.toIntExact(snapshot.bytesLength())];
 *     reader.read(snapshot.headLength(), new UnsafeBuffer(restored), 0, restored.length);
 * }
 * }</pre>
 */
@PublicApi
public interface SnapshotStore
{
    /**
     * Lists the snapshots of a market.
     *
     * @param marketId the market.
     * @return the snapshots, newest first; empty if there are none.
     */
    List<StoredSnapshot> list(long marketId);

    /**
     * Returns the newest snapshot of a market, if it is recent enough.
     *
     * @param marketId the market.
     * @param fromTxid the lowest acceptable txid of the snapshot; 0 accepts any.
     * @return the snapshot, or null if there is none at or after that txid.
     */
    StoredSnapshot newest(long marketId, long fromTxid);

    /**
     * Reads the header of a snapshot.
     *
     * @param snapshot a snapshot in this store.
     * @return the header.
     * @throws SnapshotException with reason {@code GONE} if the snapshot has been deleted, or {@code DAMAGED} if the header is
     *         corrupt.
     */
    SnapshotHead head(StoredSnapshot snapshot);

    /**
     * Removes a snapshot from the store because it belongs to a history that was discarded. The file is renamed rather than
     * deleted, so that an operator can inspect it.
     *
     * @param snapshot a snapshot in this store.
     * @return the new path of the file.
     * @throws SnapshotException with reason {@code FAILED} if the file cannot be renamed; it then reappears after a restart.
     */
    Path setAside(StoredSnapshot snapshot);

    /**
     * Opens a snapshot for reading. The store does not delete the snapshot while the reader is open.
     *
     * @param snapshot a snapshot in this store.
     * @return a new reader; the caller must close it.
     * @throws SnapshotException with reason {@code GONE} if the snapshot has been deleted.
     */
    SnapshotReader open(StoredSnapshot snapshot);

    /**
     * Starts storing a snapshot that the application supplies.
     *
     * @param head        the header, from {@link SnapshotHead#asOf}.
     * @param bytesLength the length of the application data in bytes, or {@link SnapshotHead#LENGTH_UNKNOWN}.
     * @return a new writer; the caller must commit and close it.
     * @throws SnapshotException with reason {@code FULL} if there is not enough free space.
     */
    SnapshotWriter begin(SnapshotHead head, long bytesLength);

    /**
     * Starts downloading another node's snapshot from its first byte. Deletes any earlier partial download for the market.
     *
     * @param marketId    the market.
     * @param headSha256  the digest of the header, which identifies the snapshot.
     * @param headLength  the length of the header in bytes.
     * @param totalLength the length of the header and the application data in bytes.
     * @return an empty receipt; the caller must close it.
     * @throws SnapshotException with reason {@code FULL} if there is not enough free space, or {@code DAMAGED} if the lengths are
     *         invalid.
     */
    SnapshotReceipt receive(long marketId, Sha256 headSha256, int headLength, long totalLength);

    /**
     * Resumes a partial download, including one from before a restart. The bytes received so far must be
     * {@link SnapshotReceipt#rehash rehashed} before more are appended.
     *
     * @param marketId the market.
     * @return a receipt that the caller must close, or null if there is no partial download.
     */
    SnapshotReceipt resume(long marketId);

    /**
     * Deletes all snapshots of a deleted market, including partial, damaged and superseded ones. Open readers can continue, but
     * open writers and receipts cannot commit. Idempotent.
     *
     * @param marketId the market.
     */
    default void removeMarket(final long marketId)
    {
    }
}
