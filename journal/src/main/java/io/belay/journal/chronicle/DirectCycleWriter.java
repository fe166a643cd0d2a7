package io.belay.journal.chronicle;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;

import io.belay.journal.CycleCursor;
import io.belay.journal.JournalConfig;
import io.belay.journal.cycle.CycleHeader;
import io.belay.journal.cycle.CycleName;
import io.belay.journal.cycle.Envelope;
import io.belay.journal.cycle.WriteCache;
import io.belay.journal.disk.Disk;
import io.belay.journal.disk.WriteThroughFile;
import io.belay.wire.Crc32c;
import io.belay.wire.FrameBatch;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes entries in Chronicle Queue's format without using Chronicle Queue. A batch is staged in memory until {@link #fsync()},
 * and then written with one synchronous write. Not thread-safe; used by the journal thread.
 * <p>
 * The file's blocks are preallocated and read as zeros. No page is mapped, and no index, write position or file length has to be
 * updated. Completed blocks are copied to the {@link WriteCache}. The last, partial block is written again with the following
 * entries. Its earlier bytes do not change, so a torn write cannot corrupt acknowledged entries.
 * <pre>
 *   file   ...| block        | block        | block        | zeros
 *   stage     |== written ===|== new =======|= new |zeros  |
 *              ^ stageOffset                        ^ endOffset
 * </pre>
 * Under a backlog, the {@link IoThread} writes the stage while the next batch is collected in a second one, which starts with a
 * copy of the partial block. Consecutive writes share that block, so each waits for the previous one.
 */
final class DirectCycleWriter implements CycleWriter
{
    private static final int WORD = Integer.BYTES;
    private static final int STAGE_BYTES_MIN = 1 << 20;
    /** Copying these is faster than setMemory, which may leave compiled code and fill a byte at a time. */
    private static final byte[] ZEROS = new byte[WriteThroughFile.BLOCK_MAX + WORD];

    private final Path directory;
    private final Disk disk;
    private final CyclePreparer preparer;
    private final WriteCache cache; // Null without direct I/O, because the page cache then has the bytes.
    private final long journalId;
    private final int cycleBytes;
    private final int block;
    private final byte[] preamble;
    private final UnsafeBuffer stage;
    private final Crc32c crc = new Crc32c();
    private final CycleHeader header = new CycleHeader();
    private ByteBuffer stageBytes;
    private ByteBuffer otherStageBytes;
    private IoThread ioThread;
    /** The number of the I/O thread's write that completes the fsync in progress. */
    private long fsyncWrite;
    private WriteThroughFile current;
    private int cycle;
    private int stageOffset;
    private int endOffset;
    /** The end of the bytes that have been written, or submitted to the I/O thread. */
    private int writtenOffset;
    private int lastEnvelopeOffset;
    private int fsyncedCycle;

    /** Creates a writer for a directory that has no cycle file but a prepared next file. The first call must be a roll. */
    DirectCycleWriter(
        final Path directory,
        final JournalConfig config,
        final Disk disk,
        final CyclePreparer preparer,
        final WriteCache cache,
        final long journalId) throws IOException
    {
        this.directory = directory;
        this.disk = disk;
        this.preparer = preparer;
        this.cache = cache;
        this.journalId = journalId;
        this.cycleBytes = config.cycleBytes();
        block = Math.max(WriteThroughFile.BLOCK_MIN, preparer.directBytes());
        preamble = QueuePreamble.read();

        // An empty stage must always fit one partly written block, one entry and the end-of-file marker.
        final int minLength = preamble.length + Envelope.alignedLength(config.entryBytesMax()) + 3 * block;
        final int length = BitUtil.align(Math.max(STAGE_BYTES_MIN, minLength), block);
        final ByteBuffer stages =
            null == cache ? WriteThroughFile.alignedBuffer(2 * length, block) : WriteThroughFile.contiguousBuffer(2 * length);
        stageBytes = stages.slice(0, length);
        otherStageBytes = stages.slice(length, length);
        stage = new UnsafeBuffer(stageBytes);
    }

    @Override
    public boolean fits(final int length)
    {
        return null != current && cycleBytes - endOffset >= (long)WORD + Envelope.alignedLength(length) + WORD;
    }

    @Override
    public boolean roll(
        final int formatVersion, final int nextCycle, final long firstSequence, final long synced, final long createdMs)
        throws IOException
    {
        drain();
        final WriteThroughFile next = preparer.takeOpen(CycleName.file(directory, nextCycle));
        if (null == next)
        {
            return false;
        }

        end();
        if (null != cache)
        {
            cache.startFile(nextCycle);
        }

        current = next;
        cycle = nextCycle;
        stage.putBytes(0, preamble);
        stageOffset = 0;
        writtenOffset = 0;
        endOffset = preamble.length;
        final int length = header.encode(journalId, formatVersion, nextCycle, firstSequence, createdMs);
        write(firstSequence - 1, synced, header.buffer(), 0, length);

        return true;
    }

    @Override
    public void write(
        final long sequence, final long synced, final DirectBuffer buffer, final int offset, final int length)
        throws IOException
    {
        Envelope.encode(stage, claim(length), sequence, synced, buffer, offset, length, crc);
    }

    @Override
    public void writeFrame(final long sequence, final long synced, final FrameBatch batch) throws IOException
    {
        Envelope.encodeFrame(stage, claim(batch.frameLength()), sequence, synced, batch, crc);
    }

    /** Starts a Chronicle Queue document for a message, and returns the index of its envelope in the stage. */
    private int claim(final int length) throws IOException
    {
        evictWrittenBlocks();
        final int entryLength = Envelope.alignedLength(length);
        if (endOffset - stageOffset + WORD + entryLength + 2 * WORD > stage.capacity())
        {
            emptyStage();
        }

        final int at = endOffset - stageOffset;
        stage.putInt(at, entryLength, ByteOrder.LITTLE_ENDIAN);
        lastEnvelopeOffset = endOffset + WORD;
        endOffset += WORD + entryLength;

        return at + WORD;
    }

    private void emptyStage() throws IOException
    {
        if (null == ioThread)
        {
            writeStage();
            evictWrittenBlocks();
        }
        else
        {
            submitStage();
        }
    }

    @Override
    public void startIoThread(final Runnable onCompletion)
    {
        ioThread = new IoThread(disk, cache, onCompletion);
    }

    @Override
    public boolean startFsync() throws IOException
    {
        if (null == ioThread || fsyncedCycle != cycle)
        {
            return false;
        }

        fsyncWrite = submitStage();

        return true;
    }

    /** Passes the stage to the I/O thread, and continues in the other one. Returns the number of the write. */
    private long submitStage() throws IOException
    {
        final ByteBuffer submitted = stageBytes;
        final int fullBlockBytes = (endOffset - stageOffset) & -block;
        final long number = ioThread.submit(current, submitted.clear().limit(padStage()), stageOffset, fullBlockBytes);
        stageBytes = otherStageBytes.clear();
        otherStageBytes = submitted;
        stageOffset += fullBlockBytes;
        writtenOffset = endOffset;
        stage.getBytes(fullBlockBytes, stageBytes, 0, endOffset - stageOffset);
        stage.wrap(stageBytes);

        return number;
    }

    @Override
    public boolean pollFsync(final boolean shouldBlock) throws IOException
    {
        if (shouldBlock)
        {
            ioThread.await(fsyncWrite);
        }

        return ioThread.isComplete(fsyncWrite);
    }

    /** Without this, the next write would not prove to recovery that the previous one was fsynced. */
    @Override
    public void onDurable(final long sequence)
    {
        if (endOffset > writtenOffset)
        {
            Envelope.updateSynced(stage, lastEnvelopeOffset - stageOffset, sequence, crc);
        }
    }

    private void drain() throws IOException
    {
        if (null != ioThread)
        {
            ioThread.drain();
        }
    }

    @Override
    public void fsync() throws IOException
    {
        drain();
        if (endOffset > writtenOffset)
        {
            writeStage();
        }

        if (fsyncedCycle != cycle)
        {
            // Makes the rename from the prepared name to the final name durable.
            disk.fsyncDirectory(directory);
            fsyncedCycle = cycle;
        }
    }

    /** Writes the stage synchronously, padded with zeros to a whole block. */
    private void writeStage() throws IOException
    {
        disk.writeThrough(current, stageBytes.clear().limit(padStage()), stageOffset);
        writtenOffset = endOffset;
    }

    @Override
    public void onIdle()
    {
        evictWrittenBlocks();
    }

    /** Moves the full blocks that have been written from the stage to the cache. */
    private void evictWrittenBlocks()
    {
        final int fullBlockBytes = (writtenOffset - stageOffset) & -block;
        if (fullBlockBytes > 0)
        {
            if (null != cache)
            {
                cache.append(stage, fullBlockBytes);
            }

            stage.putBytes(0, stage, fullBlockBytes, endOffset - stageOffset - fullBlockBytes);
            stageOffset += fullBlockBytes;
        }
    }

    /**
     * Clears the rest of the last block, and returns the length of the stage including that block. Unless the file ends first, at
     * least one word is cleared, so that a reader stops there whatever the file contained before.
     */
    private int padStage()
    {
        final int used = endOffset - stageOffset;
        final int length = Math.min(BitUtil.align(used + WORD, block), BitUtil.align(cycleBytes, block) - stageOffset);
        stage.putBytes(used, ZEROS, 0, length - used);

        return length;
    }

    /** Ends the current file, if any, with Chronicle Queue's end-of-file marker. */
    private void end() throws IOException
    {
        if (null != current)
        {
            evictWrittenBlocks();
            stage.putInt(endOffset - stageOffset, CycleCursor.END_OF_DATA, ByteOrder.LITTLE_ENDIAN);
            endOffset += WORD;
            writeStage();
            endOffset = BitUtil.align(endOffset, block); // Completes the last block.
            writtenOffset = endOffset;
            evictWrittenBlocks();
            current.close();
        }
    }

    @Override
    public void seal() throws IOException
    {
        fsync();
        end();
    }

    @Override
    public int cycle()
    {
        return cycle;
    }

    @Override
    public int writtenBytes()
    {
        return endOffset;
    }

    @Override
    public Path path()
    {
        return null == current ? null : current.path();
    }

    @Override
    public void close()
    {
        CloseHelper.close(ioThread);
        if (null != current)
        {
            current.close();
            current = null;
        }
    }
}
