package io.belay.files.segment;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

import io.belay.files.store.SegmentStore;
import io.belay.journal.Sha256;
import io.belay.wire.Crc32c;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads the entries of a complete or partial segment. The format, checksum, market and position of each entry are verified before
 * it is returned. The digest of the whole segment is verified before any entry of the last block is returned.
 */
public final class SegmentReader implements AutoCloseable
{
    private final SegmentStore store;
    private final ObjectName name;
    private final InputStream in;
    private final SegmentHead head;
    private final Inflater inflater = new Inflater(true);
    private final Sha256.Running digest = new Sha256.Running();
    private final Crc32c crc = new Crc32c();
    private final ExpandableArrayBuffer packed = new ExpandableArrayBuffer();
    private final ExpandableArrayBuffer block = new ExpandableArrayBuffer();
    private final UnsafeBuffer entry = new UnsafeBuffer(0, 0);
    private int blockLength;
    private int offset;
    private long remainingLength;
    private long nextPosition;

    /**
     * Opens an object and reads its header.
     *
     * @throws NoSuchFileException if the object does not exist.
     * @throws CorruptObjectException if the header is corrupt or does not match the name.
     */
    public SegmentReader(final SegmentStore store, final ObjectName name) throws IOException
    {
        this(store, name, SegmentStore.TO_THE_END);
    }

    /**
     * Opens an object that is downloaded in ranges, between which the object store is free for other calls.
     *
     * @param rangeLength the length of a range in bytes, or {@link SegmentStore#TO_THE_END} for a single stream.
     */
    public SegmentReader(final SegmentStore store, final ObjectName name, final long rangeLength) throws IOException
    {
        this.store = store;
        this.name = name;
        in = SegmentStore.TO_THE_END == rangeLength ?
            store.open(name.toString(), 0, rangeLength) : new RangeInputStream(store, name.toString(), (int)rangeLength);
        try
        {
            head = SegmentHead.read(in, store, name);
        }
        catch (final IOException ex)
        {
            close();
            throw ex;
        }

        remainingLength = head.entriesLength();
        nextPosition = name.first();
    }

    public SegmentHead head()
    {
        return head;
    }

    /**
     * Reads the next entry.
     *
     * @return the entry, which spans the whole buffer and is valid until the next call; null at the end.
     * @throws CorruptObjectException if the object is corrupt.
     */
    public DirectBuffer next() throws IOException
    {
        if (nextPosition > name.last())
        {
            require(offset == blockLength && 0 == remainingLength, "has more entries than its name specifies");

            return null;
        }

        if (offset == blockLength)
        {
            readBlock();
        }

        final int start = offset + Integer.BYTES;
        final int length = start <= blockLength ? block.getInt(offset, LITTLE_ENDIAN) : -1;
        if (length < 0 || length > blockLength - start || Defect.NONE != Entry.check(block, start, length) ||
            !crc.matches(block, start, length) || name.marketId() != Entry.marketId(block, start) ||
            nextPosition != Entry.position(block, start) || !Entry.takesPosition(Entry.templateId(block, start)))
        {
            throw new CorruptObjectException(store, name, "is corrupt at position " + nextPosition);
        }

        offset = start + length;
        nextPosition++;
        entry.wrap(block.byteArray(), start, length);

        return entry;
    }

    private void readBlock() throws IOException
    {
        read(PackedSegment.BLOCK_HEADER_LENGTH);
        final int packedLength = packed.getInt(0, LITTLE_ENDIAN);
        blockLength = packed.getInt(Integer.BYTES, LITTLE_ENDIAN);
        offset = 0;
        final long lengthMax = Math.min(remainingLength, PackedSegment.BLOCK_LENGTH + PackedSegment.ENTRY_LENGTH_MAX);
        require(blockLength > 0 && blockLength <= lengthMax && packedLength > 0 &&
            packedLength <= PackedSegment.packedLengthMax(blockLength), "has a corrupt block");
        read(packedLength);
        block.checkLimit(blockLength + 1);
        try
        {
            inflater.reset();
            inflater.setInput(packed.byteArray(), 0, packedLength);
            require(blockLength == inflater.inflate(block.byteArray(), 0, blockLength + 1), "has a corrupt block");
        }
        catch (final DataFormatException ex)
        {
            throw new CorruptObjectException(store, name, "has a corrupt block: " + ex.getMessage());
        }

        digest.update(ByteBuffer.wrap(block.byteArray(), 0, blockLength));
        remainingLength -= blockLength;
        require(0 != remainingLength || (head.sha256().equals(digest.end(ByteBuffer.allocate(0))) && in.read() < 0),
            "does not match its SHA-256");
    }

    private void read(final int length) throws IOException
    {
        packed.checkLimit(length);
        require(length == in.readNBytes(packed.byteArray(), 0, length), "is truncated");
    }

    private void require(final boolean condition, final String problem) throws CorruptObjectException
    {
        if (!condition)
        {
            throw new CorruptObjectException(store, name, problem + ", after position " + (nextPosition - 1));
        }
    }

    @Override
    public void close()
    {
        inflater.end();
        CloseHelper.quietClose(in);
    }
}
