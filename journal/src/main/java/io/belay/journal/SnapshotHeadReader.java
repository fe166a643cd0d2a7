package io.belay.journal;

import java.nio.ByteBuffer;

import org.agrona.MutableDirectBuffer;

/**
 * Presents an in-memory {@link SnapshotHead} as a snapshot without application data.
 */
final class SnapshotHeadReader implements SnapshotReader
{
    private final byte[] bytes;
    private final StoredSnapshot snapshot;

    SnapshotHeadReader(final SnapshotHead head)
    {
        bytes = SnapshotHeadCodec.encode(head).array();
        snapshot = StoredSnapshot.of(head, 0, bytes.length, Sha256.digest(ByteBuffer.wrap(bytes)));
    }

    @Override
    public StoredSnapshot snapshot()
    {
        return snapshot;
    }

    @Override
    public void read(final long fromOffset, final MutableDirectBuffer target, final int index, final int length)
    {
        target.putBytes(index, bytes, (int)fromOffset, length);
    }

    @Override
    public void close()
    {
        // There are no resources to release.
    }
}
