package io.belay.journal.snapshot;

import java.nio.ByteBuffer;

import io.belay.journal.Sha256;

/**
 * Incrementally computes the two SHA-256 digests of a snapshot: one of the header and one of the application's data.
 */
final class SnapshotDigest
{
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    private final int headLength;
    private final Sha256.Running head = new Sha256.Running();
    private final Sha256.Running bytes = new Sha256.Running();

    SnapshotDigest(final int headLength)
    {
        this.headLength = headLength;
    }

    /** Digests the remaining bytes of a buffer, which start at {@code offset} in the snapshot file. */
    void update(final ByteBuffer part, final long offset)
    {
        final ByteBuffer slice = part.duplicate();
        if (offset < headLength)
        {
            slice.limit((int)Math.min(slice.limit(), slice.position() + headLength - offset));
            head.update(slice);
            slice.position(slice.limit()).limit(part.limit());
        }

        bytes.update(slice);
    }

    /** Returns the digest of the header. May be called only once. */
    Sha256 finishHeader()
    {
        return head.end(EMPTY.duplicate());
    }

    /** Returns the digest of the application's data. May be called only once. */
    Sha256 finishData()
    {
        return bytes.end(EMPTY.duplicate());
    }
}
