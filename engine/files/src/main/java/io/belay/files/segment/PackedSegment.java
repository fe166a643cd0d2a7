package io.belay.files.segment;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.zip.Deflater;

import io.belay.files.store.Content;
import io.belay.files.store.RateLimiter;
import io.belay.journal.Sha256;
import io.belay.sbe.wal.EpochStartDecoder;
import io.belay.wire.Entry;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A compressed segment in memory: a header followed by blocks. Each block consists of its compressed length (4 bytes), its
 * uncompressed length (4 bytes), and a deflated sequence of complete, length-prefixed entries. A block ends with the entry that
 * brings its uncompressed length to 256 KiB.
 */
public final class PackedSegment implements Content
{
    static final int BLOCK_LENGTH = 256 << 10;
    /** Large enough for a 1 MiB frame, or for an EpochStart with a long epoch chain. */
    static final int ENTRY_LENGTH_MAX = 2 << 20;
    static final int BLOCK_HEADER_LENGTH = 2 * Integer.BYTES;

    private final List<byte[]> parts;
    private final SegmentHead head;

    private PackedSegment(final List<byte[]> parts, final SegmentHead head)
    {
        this.parts = parts;
        this.head = head;
    }

    /** Builds a segment from consecutive entries of one market. */
    public static final class Builder
    {
        private final RateLimiter rateLimiter;
        private final List<byte[]> parts = new ArrayList<>();
        private final ExpandableArrayBuffer block = new ExpandableArrayBuffer();
        private final Sha256.Running digest = new Sha256.Running();
        private final UnsafeBuffer first = new UnsafeBuffer(new byte[Entry.PREFIX_LENGTH]);
        private final UnsafeBuffer last = new UnsafeBuffer(new byte[Entry.PREFIX_LENGTH]);
        private long previousEpoch;
        private int blockLength;
        private long entriesLength;

        /**
         * Creates an empty builder.
         *
         * @param rateLimiter is charged with the uncompressed length of each block.
         */
        public Builder(final RateLimiter rateLimiter)
        {
            this.rateLimiter = rateLimiter;
        }

        /** Adds an entry, which spans the whole buffer. */
        public void add(final DirectBuffer entry)
        {
            if (0 == entriesLength)
            {
                first.putBytes(0, entry, 0, Entry.PREFIX_LENGTH);
                previousEpoch = Entry.EPOCH_START != Entry.templateId(entry, 0) ? Entry.epoch(entry, 0) :
                    new EpochStartDecoder().wrap(entry, Entry.HEADER_LENGTH, Entry.blockLength(entry, 0), 0).previousEpoch();
            }

            last.putBytes(0, entry, 0, Entry.PREFIX_LENGTH);
            block.putInt(blockLength, entry.capacity(), LITTLE_ENDIAN);
            block.putBytes(blockLength + Integer.BYTES, entry, 0, entry.capacity());
            blockLength += Integer.BYTES + entry.capacity();
            entriesLength += Integer.BYTES + entry.capacity();
            if (blockLength >= BLOCK_LENGTH)
            {
                endBlock();
            }
        }

        private void endBlock()
        {
            digest.update(ByteBuffer.wrap(block.byteArray(), 0, blockLength));
            final ByteBuffer packed =
                ByteBuffer.allocate(BLOCK_HEADER_LENGTH + packedLengthMax(blockLength)).order(LITTLE_ENDIAN);
            final Deflater deflater = new Deflater(Deflater.BEST_SPEED, true);
            try
            {
                deflater.setInput(block.byteArray(), 0, blockLength);
                deflater.finish();
                packed.putInt(0, deflater.deflate(packed.position(BLOCK_HEADER_LENGTH))).putInt(Integer.BYTES, blockLength);
                if (!deflater.finished())
                {
                    throw new IllegalStateException(blockLength + " bytes were deflated to more than " + packed.capacity());
                }
            }
            finally
            {
                deflater.end();
            }

            parts.add(Arrays.copyOf(packed.array(), packed.position()));
            rateLimiter.acquire(blockLength);
            blockLength = 0;
        }

        /** Builds the segment. Call this once, after adding at least one entry. */
        public PackedSegment build()
        {
            if (blockLength > 0)
            {
                endBlock();
            }

            final SegmentHead head = new SegmentHead(
                Entry.marketId(first, 0), previousEpoch, Entry.position(first, 0), Entry.position(last, 0), Entry.epoch(last, 0),
                Entry.txidBefore(first, 0), Entry.lastTxid(last, 0), Entry.hlc(first, 0), Entry.hlc(last, 0), entriesLength,
                digest.end(ByteBuffer.allocate(0)));
            parts.add(0, head.encode());

            return new PackedSegment(parts, head);
        }
    }

    /** Returns an upper bound on the deflated length of incompressible data, for any version of zlib. */
    static int packedLengthMax(final int length)
    {
        return length + length / 7 + 64;
    }

    public SegmentHead head()
    {
        return head;
    }

    @Override
    public long length()
    {
        return parts.stream().mapToLong((part) -> part.length).sum();
    }

    @Override
    public InputStream open(final long offset) throws IOException
    {
        final InputStream all =
            new SequenceInputStream(Collections.enumeration(parts.stream().map(ByteArrayInputStream::new).toList()));
        all.skipNBytes(offset);

        return all;
    }
}
