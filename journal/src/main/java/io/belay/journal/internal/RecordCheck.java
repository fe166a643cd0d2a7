package io.belay.journal.internal;

import java.io.IOException;

import io.belay.journal.Cycle;
import io.belay.journal.cycle.Envelope;
import io.belay.wire.Crc32c;
import io.belay.wire.Entry;
import io.belay.wire.FrameBatch;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;

/** Verifies the fsynced records of a cycle file that has no digest yet. The file may be growing. */
final class RecordCheck implements ScrubTarget.Check
{
    private static final int METADATA = 0x4000_0000;
    private static final int WORD = Integer.BYTES;

    private final DeviceReader file;
    private final long lastSequence;
    private final Crc32c crc = new Crc32c();
    private long sequence;
    private long offset;
    private boolean isDamaged;

    RecordCheck(final DeviceReader file, final Cycle cycle, final long lastSequence) throws IOException
    {
        this.file = file;
        this.lastSequence = lastSequence;
        file.open(cycle.path());
        // The header has the sequence before the first entry, and may be unwritten until that entry is fsynced.
        sequence = lastSequence < cycle.firstSequence() ? cycle.firstSequence() : cycle.firstSequence() - 1;
    }

    @Override
    public long step() throws IOException
    {
        final long start = offset;
        while (!isDone() && offset - start < DeviceReader.CHUNK_BYTES)
        {
            final int word = file.getInt(offset);
            isDamaged = word <= 0 || (word < METADATA && !verifyRecord(word));
            offset += isDamaged ? 0 : WORD + BitUtil.align(word & ~METADATA, WORD);
        }

        return Math.min(offset - start, DeviceReader.CHUNK_BYTES);
    }

    private boolean verifyRecord(final int length) throws IOException
    {
        if (length > file.length() || length != Envelope.alignedLength(file.getInt(offset + WORD + Envelope.LENGTH_OFFSET)))
        {
            return false;
        }

        final int envelope = file.load(offset + WORD, length);
        final DirectBuffer buffer = file.buffer();
        if (!Envelope.isIntact(buffer, envelope, envelope + length, crc) || Envelope.sequence(buffer, envelope) != sequence)
        {
            return false;
        }

        final int message = envelope + Envelope.LENGTH;
        sequence += FrameBatch.TEMPLATE_ID == Entry.templateId(buffer, message) ? FrameBatch.count(buffer, message) : 1;

        return true;
    }

    @Override
    public boolean isDone()
    {
        return isDamaged || sequence > lastSequence;
    }

    @Override
    public boolean isDamaged()
    {
        return isDamaged;
    }
}
