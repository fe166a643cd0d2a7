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
 */
final class DirectCycleWriter implements CycleWriter
{
    private static final int WORD = Integer.BYTES;
    private static final int STAGE_BYTES_MIN = 1 << 20;
    /** Copying these is faster than setMemory, which on JDK 17 leaves compiled code and may fill a byte at a time. */
    private static final byte[] ZEROS = new byte[WriteThroughFile.BLOCK_MAX];

    private final Path directory;
    private final Disk disk;
    private final CyclePreparer preparer;
    private final WriteCache cache; // Null without direct I/O, because the page cache then has the bytes.
    private final long journalId;
    private final int cycleBytes;
    private final int block;
    private final byte[] preamble;
    private final ByteBuffer stageBytes;
    private final UnsafeBuffer stage;
    private final Crc32c crc = new Crc32c();
    private final CycleHeader header = new CycleHeader();
    private WriteThroughFile current;
    private int cycle;
    private int stageOffset;
    private int endOffset;
    private int writtenOffset;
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
        stageBytes = null == cache ? WriteThroughFile.alignedBuffer(length, block) : WriteThroughFile.contiguousBuffer(length);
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
        if (endOffset - stageOffset + WORD + entryLength + WORD > stage.capacity())
        {
            writeStage();
            evictWrittenBlocks();
        }

        final int at = endOffset - stageOffset;
        stage.putInt(at, entryLength, ByteOrder.LITTLE_ENDIAN);
        endOffset += WORD + entryLength;

        return at + WORD;
    }

    @Override
    public void fsync() throws IOException
    {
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

    /** Clears the rest of the last block, and returns the length of the stage including that block. */
    private int padStage()
    {
        final int used = endOffset - stageOffset;
        final int length = BitUtil.align(used, block);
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
            endOffset = stageOffset + padStage(); // Completes the last block.
            writeStage();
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
        if (null != current)
        {
            current.close();
            current = null;
        }
    }
}
