package io.belay.journal;

import io.belay.journal.cycle.CycleBytes;
import io.belay.journal.cycle.Envelope;
import io.belay.journal.cycle.MappedBytes;
import io.belay.journal.cycle.StreamingBytes;
import io.belay.support.api.PublicApi;
import io.belay.wire.Crc32c;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.FrameBatch;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.AtomicBuffer;

/**
 * Iterates over the entries of one cycle file, and stops at the first invalid record. Obtain a cursor from
 * {@link CycleFile#cursor()}; it is valid until that file is closed. Not thread-safe.
 * <p>
 * The cursor relies only on Chronicle Queue's framing, a 32-bit length word before each document. It ignores Chronicle's index,
 * metadata and write position, so it can read a file that another process is writing.
 * <p>
 * A stored batch is verified as a whole and returned frame by frame, as WalFrames. All its frames report the file offsets of the
 * batch.
 */
@PublicApi
public final class CycleCursor
{
    /** The result of advancing the cursor. */
    public enum Step
    {
        /** The cursor is at a valid entry. */
        ENTRY,
        /** The cursor is at the end of the data written so far. More entries may be appended later. */
        END,
        /** The cursor is at the end-of-file marker. Any further entries are in the next file. */
        SEALED,
        /** The cursor is at an invalid record, described by {@link CycleCursor#defect()}, and cannot advance past it. */
        DEFECT
    }

    private static final int NOT_COMPLETE = 0x8000_0000;
    private static final int META_DATA = 0x4000_0000;
    /** The length word that Chronicle Queue uses as the end-of-file marker. */
    public static final int END_OF_DATA = NOT_COMPLETE | META_DATA;
    private static final int LENGTH_MASK = 0x3FFF_FFFF;
    private static final int WORD = Integer.BYTES;

    private final CycleBytes bytes;
    private final AtomicBuffer buffer;
    private final int limit;
    private final Crc32c crc = new Crc32c();
    /** Null if the file's format has no batches. */
    private final FrameBatch batch;
    /** False after the header of a reused file, where a torn write can expose a stale word that resembles metadata. */
    private final boolean mayHaveMetadata;
    private boolean checksBatchEnvelopes = true;
    private boolean isInBatch;
    private boolean isFrameRepeated;
    /** The current frame of the batch, once it has been expanded. */
    private DirectBuffer frame;
    private int nextOffset;
    private int offset;
    private int base;
    private long availableEnd;
    private long expectedSequence;
    private CycleDefect defect = CycleDefect.NONE;

    /**
     * Creates a cursor.
     *
     * @param bytes         the contents of the file.
     * @param fromOffset    the file offset at which to start.
     * @param firstSequence the sequence expected at that offset.
     * @param hasBatches    whether the file's format allows batches.
     */
    CycleCursor(final CycleBytes bytes, final int fromOffset, final long firstSequence, final boolean hasBatches)
    {
        this.bytes = bytes;
        this.buffer = bytes.buffer();
        this.limit = bytes.length();
        this.nextOffset = fromOffset;
        this.offset = fromOffset;
        this.expectedSequence = firstSequence;
        this.batch = hasBatches ? new FrameBatch() : null;
        this.mayHaveMetadata = 0 == fromOffset || !(bytes instanceof MappedBytes mapped && mapped.isReused());
    }

    /**
     * Advances to the next entry and verifies its checksum and sequence. Does not wait for the writer: after {@link Step#END},
     * call this again later to see new entries.
     *
     * @return what the cursor found.
     */
    public Step next()
    {
        return next(true);
    }

    /**
     * Advances to the next entry and verifies its sequence but not its checksum, for seeking to a later entry. A batch is always
     * verified, because expansion would give corrupt frames a valid checksum.
     *
     * @return what the cursor found.
     */
    public Step skip()
    {
        return next(false);
    }

    /**
     * Consumes the stored batch that the current entry starts, without expanding its frames.
     *
     * @return the batch, valid until the next step; null if the entry is not the first frame of a batch.
     */
    public FrameBatch takeBatch()
    {
        if (!isInBatch || isFrameRepeated || 0 != batch.index())
        {
            return null;
        }

        isInBatch = false;
        expectedSequence += batch.count() - 1;

        return batch;
    }

    /**
     * Verifies batches only by their own checksum, which covers all their frames, so that the bytes are read only once. The
     * caller must not use {@link #syncedSequence()}, which is then unverified.
     */
    public void skipBatchEnvelopeChecksums()
    {
        checksBatchEnvelopes = false;
    }

    private Step next(final boolean checkBytes)
    {
        if (isInBatch && (isFrameRepeated || batch.index() + 1 < batch.count()))
        {
            return isAvailable(nextOffset - offset) ? nextFrame() : stop(CycleDefect.CUT_SHORT);
        }

        isInBatch = false;
        while (true)
        {
            offset = nextOffset;
            if (limit - offset < WORD)
            {
                return Step.END;
            }

            if (!isAvailable(WORD))
            {
                return stop(CycleDefect.CUT_SHORT);
            }

            final int word = buffer.getIntVolatile(offset - base);
            if (0 == word)
            {
                forgetLength();

                return Step.END;
            }

            if (END_OF_DATA == word)
            {
                return Step.SEALED;
            }

            if (0 != (word & NOT_COMPLETE))
            {
                return stop(CycleDefect.INCOMPLETE);
            }

            final int length = word & LENGTH_MASK;
            if (length > limit - offset - WORD)
            {
                return stop(CycleDefect.LENGTH);
            }

            if (0 == (word & META_DATA))
            {
                return isAvailable(WORD + length) ? entry(length, checkBytes) : stop(CycleDefect.CUT_SHORT);
            }

            if (!mayHaveMetadata)
            {
                return stop(CycleDefect.LENGTH);
            }

            nextOffset = after(length);
        }
    }

    /** Returns whether the file still has at least this many bytes from the current offset. */
    private boolean isAvailable(final int length)
    {
        final long end = (long)offset + length;
        if (end > availableEnd)
        {
            availableEnd = bytes.reach(offset, end);
            base = bytes.base();
        }

        return end <= availableEnd;
    }

    /** Discards the cached file length, so that the next step detects a truncation. Call this before resuming after a pause. */
    public void forgetLength()
    {
        availableEnd = 0;
    }

    private Step entry(final int length, final boolean checkBytes)
    {
        final int envelope = envelopeIndex();
        if (length < Envelope.LENGTH || !Envelope.hasMagic(buffer, envelope))
        {
            return stop(CycleDefect.MAGIC);
        }

        if (length != Envelope.alignedLength(Envelope.length(buffer, envelope)) ||
            !Envelope.isLengthPossible(buffer, envelope, envelope + length))
        {
            return stop(CycleDefect.LENGTH);
        }

        final boolean isBatch = null != batch && messageLength() >= Entry.HEADER_LENGTH &&
            FrameBatch.TEMPLATE_ID == Entry.templateId(buffer, messageOffset());
        // The writer has just computed or verified the checksums of the records that the sealer receives through memory.
        final boolean isVerified = bytes instanceof StreamingBytes streaming && streaming.isFromWriter(offset);
        if (checkBytes && !isVerified && (checksBatchEnvelopes || !isBatch) && !Envelope.crcMatches(buffer, envelope, crc))
        {
            return stop(CycleDefect.CRC);
        }

        if (Envelope.sequence(buffer, envelope) != expectedSequence)
        {
            return stop(CycleDefect.SEQUENCE);
        }

        if (isBatch)
        {
            return enterBatch(length, isVerified);
        }

        nextOffset = after(length);
        expectedSequence++;

        return Step.ENTRY;
    }

    private Step enterBatch(final int length, final boolean isVerified)
    {
        // The checksum comes first because it loads the bytes into the cache faster than the walk over the frames.
        if (!isVerified && messageLength() >= Entry.PREFIX_LENGTH && !crc.matches(buffer, messageOffset(), messageLength()))
        {
            return stop(CycleDefect.CRC);
        }

        if (Defect.NONE != FrameBatch.check(buffer, messageOffset(), messageLength()))
        {
            return stop(CycleDefect.MAGIC);
        }

        batch.wrap(buffer, messageOffset());
        isInBatch = true;
        nextOffset = after(length);

        return nextFrame();
    }

    private Step nextFrame()
    {
        if (!isFrameRepeated)
        {
            batch.next();
            frame = null;
        }

        isFrameRepeated = false;
        expectedSequence++;

        return Step.ENTRY;
    }

    private Step stop(final CycleDefect found)
    {
        defect = found;

        return Step.DEFECT;
    }

    private int after(final int length)
    {
        return (offset + WORD + length + Envelope.ALIGNMENT - 1) & -Envelope.ALIGNMENT;
    }

    /**
     * Returns whether the defect could be caused by a write in progress. A truncation cannot, since the writer never truncates.
     */
    public boolean mayBeInFlight()
    {
        return CycleDefect.CUT_SHORT != defect;
    }

    /** Clears a sequence mismatch and rereads the record, accepting the sequence that it has. */
    Step acceptSequence()
    {
        expectedSequence = Envelope.sequence(buffer, envelopeIndex());
        defect = CycleDefect.NONE;

        return next(true);
    }

    /** Moves back by one entry, so that the next call of {@link #next()} returns the current entry again. */
    public void stepBack()
    {
        isFrameRepeated = isInBatch;
        nextOffset = isInBatch ? nextOffset : offset;
        expectedSequence--;
    }

    private int envelopeIndex()
    {
        return offset - base + WORD;
    }

    /**
     * Returns the buffer that contains the current entry. The cursor owns it; it is valid until the cursor advances.
     */
    public DirectBuffer buffer()
    {
        if (!isInBatch)
        {
            return buffer;
        }

        if (null == frame)
        {
            frame = batch.frame();
        }

        return frame;
    }

    /**
     * Returns the file offset of the current record, the end of the data, or the defect.
     */
    public int offset()
    {
        return offset;
    }

    /**
     * Returns the file offset just after the last entry that was read.
     */
    public int nextOffset()
    {
        return nextOffset;
    }

    /**
     * Returns the offset of the current entry's message in {@link #buffer()}.
     */
    public int messageOffset()
    {
        return isInBatch ? 0 : envelopeIndex() + Envelope.LENGTH;
    }

    /**
     * Returns the length of the current entry's message in bytes.
     */
    public int messageLength()
    {
        return isInBatch ? batch.frameLength() : Envelope.length(buffer, envelopeIndex());
    }

    /**
     * Returns the sequence of the current entry.
     */
    public long sequence()
    {
        return expectedSequence - 1;
    }

    /**
     * Returns the sequence that the next entry must have.
     */
    public long nextSequence()
    {
        return expectedSequence;
    }

    /**
     * Returns the highest sequence that was known to be fsynced when the current entry was written.
     */
    public long syncedSequence()
    {
        return Envelope.synced(buffer, envelopeIndex());
    }

    /**
     * Returns what is wrong at {@link #offset()}. Only meaningful after {@link Step#DEFECT}.
     */
    public CycleDefect defect()
    {
        return defect;
    }
}
