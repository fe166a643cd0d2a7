package io.belay.journal.internal;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.belay.journal.Cycle;
import io.belay.journal.CycleCursor;
import io.belay.journal.CycleFile;
import io.belay.journal.Sha256;
import io.belay.journal.chronicle.QueuePreamble;
import io.belay.journal.cycle.CycleHeader;
import io.belay.journal.cycle.CycleMap;
import io.belay.journal.cycle.CycleName;
import io.belay.journal.cycle.Envelope;
import io.belay.wire.Crc32c;
import io.belay.wire.Entry;
import io.belay.wire.FrameBatch;
import io.belay.wire.FrameBatchBuilder;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes a complete cycle file from the intact records of a damaged one and the fetched entries. The result has the layout of the
 * write mode DIRECT, and the format version of the original. Not thread-safe.
 */
final class CycleRewriter
{
    /** An fsync of appends can wait for one fsync of this many bytes. */
    private static final int FSYNC_BYTES = 1 << 20;
    private static final int BATCH_BYTES_MAX = 32 << 10;
    private static final int CYCLE_BYTES_MAX = 1 << 30;

    private final JournalStorage storage;
    private final Path path;
    private final FileChannel channel;
    private final ExpandableArrayBuffer stage = new ExpandableArrayBuffer();
    private final Sha256.Running digest = new Sha256.Running();
    private final Crc32c crc = new Crc32c();
    private final FrameBatchBuilder builder = new FrameBatchBuilder();
    private final List<DirectBuffer> pending = new ArrayList<>();
    private int pendingBytes;
    private boolean hasBatches;
    private int staged;
    private long length;
    private long nextSequence;

    CycleRewriter(final JournalStorage storage, final Path path, final FileChannel channel)
    {
        this.storage = storage;
        this.path = path;
        this.channel = channel;
    }

    /** Writes and fsyncs the file, and returns its digest. */
    Sha256 write(final Cycle cycle, final long lastSequence, final IntactRecords records, final RepairPlan plan)
        throws IOException
    {
        final byte[] preamble = QueuePreamble.read();
        stage.putBytes(0, preamble);
        staged = preamble.length;
        // If the header is lost, the file had batches if its entries would not have fitted otherwise.
        final long originalBytes = null == cycle.summary() ? CYCLE_BYTES_MAX : cycle.summary().bytesLength();
        hasBatches = records.hasBatches() ||
            (null == records.header() && staged + records.recordBytes() + plan.recordBytes() > originalBytes);
        writeHeader(cycle, records.header());
        records.forEachRecord((buffer, envelope, count) ->
        {
            fillUpTo(Envelope.sequence(buffer, envelope), plan);
            writeRecord(
                buffer, envelope + Envelope.LENGTH, Envelope.length(buffer, envelope), Envelope.synced(buffer, envelope), count);
        });
        fillUpTo(lastSequence + 1, plan);
        stage.putLong(staged, Integer.toUnsignedLong(CycleCursor.END_OF_DATA), LITTLE_ENDIAN);
        staged += CycleMap.TRAILER;
        flush();

        return digest.end(ByteBuffer.allocate(0));
    }

    private void writeHeader(final Cycle cycle, final byte[] original) throws IOException
    {
        nextSequence = cycle.firstSequence() - 1;
        if (null != original)
        {
            writeRecord(new UnsafeBuffer(original), 0, original.length, 0, 1);
            return;
        }

        final CycleHeader header = new CycleHeader();
        final int headerLength = header.encode(
            storage.journalId(), hasBatches ? CycleFile.BATCH_FORMAT_VERSION : CycleFile.FORMAT_VERSION, cycle.cycle(),
            cycle.firstSequence(), CycleName.timeMs(cycle.cycle()));
        writeRecord(header.buffer(), 0, headerLength, 0, 1);
    }

    private void fillUpTo(final long endSequence, final RepairPlan plan) throws IOException
    {
        for (long sequence = nextSequence; sequence < endSequence; sequence++)
        {
            final DirectBuffer entry = plan.take(sequence);
            if (!crc.matches(entry, 0, entry.capacity()))
            {
                throw new IOException("a fetched entry was corrupted on the disk");
            }

            if (!continuesBatch(entry))
            {
                writePending();
            }

            pending.add(entry);
            pendingBytes += entry.capacity();
        }

        writePending();
    }

    /** Frames are batched again, because a file of small frames would otherwise grow tenfold. */
    private boolean continuesBatch(final DirectBuffer entry)
    {
        if (!hasBatches || pending.isEmpty() || pendingBytes + entry.capacity() > BATCH_BYTES_MAX)
        {
            return false;
        }

        final DirectBuffer last = pending.get(pending.size() - 1);

        return Entry.WAL_FRAME == Entry.templateId(last, 0) && Entry.WAL_FRAME == Entry.templateId(entry, 0) &&
            Entry.marketId(entry, 0) == Entry.marketId(last, 0) && Entry.hlc(entry, 0) == Entry.hlc(last, 0) + 1 &&
            Entry.committedTxid(entry, 0) == Entry.committedTxid(last, 0) &&
            Entry.firstWord(entry, 0) == Entry.firstWord(last, 0) && Entry.secondWord(entry, 0) == Entry.secondWord(last, 0) + 1;
    }

    private void writePending() throws IOException
    {
        if (1 == pending.size())
        {
            writeRecord(pending.get(0), 0, pendingBytes, 0, 1);
        }
        else if (!pending.isEmpty())
        {
            final DirectBuffer first = pending.get(0);
            builder.begin(true).marketId(Entry.marketId(first, 0)).epoch(Entry.epoch(first, 0)).position(Entry.position(first, 0))
                .txid(Entry.txid(first, 0)).committedTxid(Entry.committedTxid(first, 0)).hlc(Entry.hlc(first, 0))
                .clientId(Entry.firstWord(first, 0)).clientSequence(Entry.secondWord(first, 0));
            pending.forEach((frame) -> builder.add(frame, Entry.FRAME_BYTES_OFFSET, Entry.frameBytesLength(frame, 0)));
            final FrameBatch batch = builder.end();
            writeRecord(batch.buffer(), batch.offset(), batch.length(), 0, batch.count());
        }

        pending.clear();
        pendingBytes = 0;
    }

    private void writeRecord(final DirectBuffer buffer, final int offset, final int bytes, final long synced, final int count)
        throws IOException
    {
        stage.putInt(staged, Envelope.alignedLength(bytes), LITTLE_ENDIAN);
        Envelope.encode(stage, staged + Integer.BYTES, nextSequence, synced, buffer, offset, bytes, crc);
        staged += Integer.BYTES + Envelope.alignedLength(bytes);
        nextSequence += count;
        if (staged >= FSYNC_BYTES)
        {
            flush();
        }
    }

    private void flush() throws IOException
    {
        if (length + staged > Integer.MAX_VALUE)
        {
            throw new IOException("the repaired file would be longer than 2 GiB");
        }

        storage.requireFreeSpace(staged);
        final ByteBuffer bytes = ByteBuffer.wrap(stage.byteArray(), 0, staged);
        digest.update(bytes);
        storage.disk().write(path, channel, bytes, length);
        storage.disk().fsyncFile(path, channel);
        length += staged;
        staged = 0;
    }
}
