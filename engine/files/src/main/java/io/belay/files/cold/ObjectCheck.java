package io.belay.files.cold;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

import io.belay.files.segment.CorruptObjectException;
import io.belay.files.segment.ObjectName;
import io.belay.files.segment.SegmentHead;
import io.belay.files.segment.SegmentReader;
import io.belay.files.store.SegmentStore;
import io.belay.journal.Sha256;
import io.belay.journal.SnapshotHeadCodec;
import io.belay.wire.MarketId;

/** Verifies individual objects in a cold tier. The checks throw {@link CorruptObjectException} if an object is corrupt. */
public final class ObjectCheck
{
    private static final int CHUNK_LENGTH = 256 << 10;

    private ObjectCheck()
    {
    }

    /** Checks that an object is long enough for its kind, without accessing the object store. */
    static void requireMinimumLength(final SegmentStore store, final ObjectName name, final long length)
        throws CorruptObjectException
    {
        final int headLength = switch (name.kind())
        {
            case SEGMENT, REST -> SegmentHead.LENGTH + 1;
            case SNAPSHOT -> SnapshotHeadCodec.FIXED_LENGTH;
            case ORIGIN -> 1;
        };
        if (length < headLength)
        {
            throw new CorruptObjectException(store, name, "is truncated to " + length + " bytes");
        }
    }

    /** Reads a snapshot's header, and checks that the object is at least as long as the header states. */
    static void requireSnapshotLength(final SegmentStore store, final ObjectName name, final long length) throws IOException
    {
        final long expected = new SnapshotObject(store, name).length();
        if (length < expected)
        {
            throw new CorruptObjectException(store, name, "is truncated to " + length + " of " + expected + " bytes");
        }
    }

    /** Reads the whole object, and verifies its checksums. */
    public static void readAll(final SegmentStore store, final ObjectName name) throws IOException
    {
        switch (name.kind())
        {
            case SEGMENT, REST -> readEntries(store, name);
            case SNAPSHOT -> readSnapshot(store, name);
            case ORIGIN -> marketName(store, name);
        }
    }

    private static void readEntries(final SegmentStore store, final ObjectName name) throws IOException
    {
        try (SegmentReader reader = new SegmentReader(store, name))
        {
            while (null != reader.next())
            {
                // The reader verifies each entry.
            }
        }
    }

    private static void readSnapshot(final SegmentStore store, final ObjectName name) throws IOException
    {
        final SnapshotObject snapshot = new SnapshotObject(store, name);
        final long stateLength = snapshot.head.bytesLength();
        if (!snapshot.head.sha256().equals(digest(store, name.toString(), snapshot.length() - stateLength, stateLength)))
        {
            throw new CorruptObjectException(store, name, "does not match its SHA-256");
        }
    }

    /** Returns the SHA-256 digest of a byte range of any object. */
    public static Sha256 digest(final SegmentStore store, final String name, final long offset, final long length)
        throws IOException
    {
        final Sha256.Running digest = new Sha256.Running();
        final byte[] chunk = new byte[CHUNK_LENGTH];
        try (InputStream in = store.open(name, offset, length))
        {
            for (int count = in.read(chunk); count >= 0; count = in.read(chunk))
            {
                digest.update(ByteBuffer.wrap(chunk, 0, count));
            }
        }

        return digest.end(ByteBuffer.allocate(0));
    }

    /** Returns the market name stored in an origin object. */
    public static String marketName(final SegmentStore store, final ObjectName origin) throws IOException
    {
        try (InputStream in = store.open(origin.toString(), 0, MarketId.NAME_LENGTH_MAX))
        {
            final String name = new String(in.readAllBytes(), UTF_8);
            if (MarketId.of(name) == origin.marketId())
            {
                return name;
            }
        }
        catch (final IllegalArgumentException ignore)
        {
            // The content is not a valid market name.
        }

        throw new CorruptObjectException(store, origin, "does not contain the name of its market");
    }

    /** Validates the header of a snapshot object, and returns its txid. */
    public static long snapshotTxid(final SegmentStore store, final ObjectName name) throws IOException
    {
        return new SnapshotObject(store, name).head.numbers().txid();
    }
}
