package io.belay.cli.journal.diff;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

import io.belay.journal.tools.read.EntryView;
import org.agrona.collections.LongArrayList;

/**
 * The digests of one market's entries, one for each block of {@link #LENGTH} positions. They allow two long logs to be compared
 * in little memory, however their journals interleave the markets. Not thread-safe.
 */
final class BlockDigests
{
    /** The number of positions in a block. */
    static final int LENGTH = 256;

    private final long firstPosition;
    private final long lastPosition;
    private final MessageDigest digest;
    private final LongArrayList digests = new LongArrayList();
    private final LongArrayList sequences = new LongArrayList();
    private long block = -1;
    private byte[] bytes = new byte[512];

    /**
     * @param firstPosition the first position to digest, at which the first block starts.
     * @param lastPosition  the last position to digest, inclusive.
     */
    BlockDigests(final long firstPosition, final long lastPosition)
    {
        this.firstPosition = firstPosition;
        this.lastPosition = lastPosition;
        try
        {
            digest = MessageDigest.getInstance("SHA-256");
        }
        catch (final NoSuchAlgorithmException ex)
        {
            throw new IllegalStateException("SHA-256 is not available in this JVM", ex);
        }
    }

    /**
     * Adds an entry to the digest of its block. Entries must be added in position order.
     *
     * @param entry an entry of the market.
     */
    void onEntry(final EntryView entry)
    {
        final long position = entry.position();
        if (Long.compareUnsigned(position, firstPosition) < 0 || Long.compareUnsigned(position, lastPosition) > 0)
        {
            return;
        }

        final long entryBlock = Long.divideUnsigned(position - firstPosition, LENGTH);
        while (block < entryBlock)
        {
            end();
            block++;
            sequences.addLong(entry.sequence());
        }

        final int length = entry.length();
        if (bytes.length < length)
        {
            bytes = new byte[Math.max(length, 2 * bytes.length)];
        }

        entry.buffer().getBytes(entry.offset(), bytes, 0, length);
        digest.update(bytes, 0, length);
    }

    /** Completes the digest of the current block. */
    void end()
    {
        if (block >= 0 && digests.size() <= block)
        {
            final byte[] sum = digest.digest();
            long value = 0;
            for (int i = 0; i < Long.BYTES; i++)
            {
                value = value << Byte.SIZE | (sum[i] & 0xFF);
            }

            digests.addLong(value);
        }
    }

    /**
     * @param other the digests of the same positions in the other journal.
     * @return the index of the first block that differs, or -1 if all are equal.
     */
    int firstDifference(final BlockDigests other)
    {
        final int size = Math.max(digests.size(), other.digests.size());
        for (int i = 0; i < size; i++)
        {
            if (i >= digests.size() || i >= other.digests.size() ||
                digests.getLong(i) != other.digests.getLong(i))
            {
                return i;
            }
        }

        return -1;
    }

    /**
     * @param index the index of a block.
     * @return a sequence at or before the block's first entry.
     */
    long sequence(final int index)
    {
        return sequences.isEmpty() ? 1 : sequences.getLong(Math.min(index, sequences.size() - 1));
    }

    /**
     * @param index the index of a block.
     * @return the block's first position.
     */
    long position(final int index)
    {
        return firstPosition + (long)index * LENGTH;
    }
}
