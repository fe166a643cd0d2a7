package io.belay.files.cold;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

import io.belay.files.segment.CorruptObjectException;
import io.belay.files.segment.ObjectName;
import io.belay.files.store.SegmentStore;
import io.belay.journal.Sha256;
import io.belay.journal.SnapshotException;
import io.belay.journal.SnapshotHead;
import io.belay.journal.SnapshotHeadCodec;
import io.belay.journal.SnapshotReceipt;
import io.belay.journal.SnapshotStore;
import org.agrona.concurrent.UnsafeBuffer;

/** Reads a snapshot object from a cold tier. */
final class SnapshotObject
{
    private static final int CHUNK_LENGTH = 256 << 10;

    final SnapshotHead head;
    final ObjectName name;
    private final SegmentStore store;
    private final byte[] headBytes;

    /** Reads and validates the snapshot's header. */
    SnapshotObject(final SegmentStore store, final ObjectName name) throws IOException
    {
        this.store = store;
        this.name = name;
        final int clientsOffset = SnapshotHeadCodec.clientsOffset(read(store, name, SnapshotHeadCodec.FIXED_LENGTH));
        final int clientsLength = read(store, name, clientsOffset).getInt(clientsOffset - Integer.BYTES);
        headBytes = read(store, name, clientsOffset + Math.max(0, Math.min(clientsLength, SnapshotHeadCodec.LENGTH_MAX))).array();
        head = SnapshotHeadCodec.decode(headBytes);
        if (null == head || name.marketId() != head.numbers().marketId() || name.last() != head.numbers().position() ||
            name.epoch() != head.numbers().epoch())
        {
            throw new CorruptObjectException(store, name, "has an invalid snapshot header, or one that does not match its name");
        }
    }

    /** Returns the length of the whole object according to its header. */
    long length()
    {
        return headBytes.length + head.bytesLength();
    }

    /** Returns a snapshot's timestamp with one small request, which cannot detect a corrupt header. */
    static long unverifiedHlc(final SegmentStore store, final ObjectName name) throws IOException
    {
        return SnapshotHeadCodec.lastHlc(read(store, name, SnapshotHeadCodec.FIXED_LENGTH));
    }

    private static ByteBuffer read(final SegmentStore store, final ObjectName name, final int length) throws IOException
    {
        try (InputStream in = store.open(name.toString(), 0, length))
        {
            final byte[] bytes = in.readNBytes(length);
            if (bytes.length < length)
            {
                throw new CorruptObjectException(store, name, "is truncated");
            }

            return ByteBuffer.wrap(bytes).order(LITTLE_ENDIAN);
        }
    }

    /** Opens the application's state, which follows the header. */
    InputStream openState() throws IOException
    {
        return store.open(name.toString(), headBytes.length, head.bytesLength());
    }

    /** Returns the digest of the header, which identifies the snapshot wherever it is stored. */
    Sha256 headSha256()
    {
        return Sha256.digest(ByteBuffer.wrap(headBytes));
    }

    /**
     * Copies the snapshot into a snapshot store the way a node receives one from a peer: it is verified first, and then made
     * durable.
     */
    void copyInto(final SnapshotStore snapshots) throws IOException
    {
        final long length = headBytes.length + head.bytesLength();
        final UnsafeBuffer chunk = new UnsafeBuffer(new byte[CHUNK_LENGTH]);
        try (InputStream in = store.open(name.toString(), 0, length);
            SnapshotReceipt receipt = snapshots.receive(name.marketId(), headSha256(), headBytes.length, length))
        {
            for (int count = in.read(chunk.byteArray()); count >= 0; count = in.read(chunk.byteArray()))
            {
                receipt.append(chunk, 0, count);
            }

            if (receipt.length() < length)
            {
                receipt.drop();
                throw new CorruptObjectException(store, name, "is truncated");
            }

            receipt.commit();
        }
        catch (final SnapshotException ex)
        {
            if (SnapshotException.Reason.DAMAGED == ex.reason())
            {
                throw new CorruptObjectException(store, name, "is a corrupt snapshot: " + ex.getMessage());
            }

            throw ex;
        }
    }
}
