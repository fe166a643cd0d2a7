package io.belay.journal.chronicle;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.belay.journal.JournalConfig;
import io.belay.journal.cycle.CycleHeader;
import io.belay.journal.cycle.CycleMap;
import io.belay.journal.cycle.CycleName;
import io.belay.journal.cycle.Envelope;
import io.belay.journal.disk.Disk;
import io.belay.wire.Crc32c;
import net.openhft.chronicle.bytes.Bytes;
import net.openhft.chronicle.bytes.SyncMode;
import net.openhft.chronicle.queue.ChronicleQueue;
import net.openhft.chronicle.queue.ExcerptAppender;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueueBuilder;
import net.openhft.chronicle.wire.DocumentContext;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes entries through Chronicle Queue's appender into memory-mapped files, and fsyncs exactly the written range. Not
 * thread-safe; used by the journal thread.
 * <p>
 * Chronicle Queue never fsyncs ({@link SyncMode#NONE}), never rolls on its own (this class supplies its clock) and never
 * allocates blocks: entries are written only where the file has been filled with zeros.
 */
final class QueueCycleWriter implements CycleWriter
{
    private static final String METADATA = "metadata.cq4t";
    private static final int WORD = Integer.BYTES;

    private final Path directory;
    private final Disk disk;
    private final CyclePreparer preparer;
    private final long journalId;
    private final int cycleBytes;
    private final ChronicleQueue queue;
    private final ExcerptAppender appender;
    private final UnsafeBuffer window = new UnsafeBuffer(0, 0);
    private final Crc32c crc = new Crc32c();
    private final CycleHeader header = new CycleHeader();
    private final List<CycleMap> rolled = new ArrayList<>();
    private final List<Integer> rolledEnds = new ArrayList<>();
    private CycleMap current;
    private int cycle;
    private int endOffset;
    private int fsyncedCycle;

    /** Opens the queue in a directory that has no cycle file. The first call must be a roll. */
    QueueCycleWriter(
        final Path directory,
        final JournalConfig config,
        final Disk disk,
        final CyclePreparer preparer,
        final long journalId) throws IOException
    {
        this.directory = directory;
        this.disk = disk;
        this.preparer = preparer;
        this.journalId = journalId;
        this.cycleBytes = config.cycleBytes();

        // The metadata file holds a lock by process id, which another process may have reused, and may be all zeros after a power
        // failure. Deleting it is safe: the journal lock is held, and Chronicle Queue recreates the file at once.
        Files.deleteIfExists(directory.resolve(METADATA));
        queue = SingleChronicleQueueBuilder.binary(directory)
            .rollCycle(CycleName.SECONDS)
            .timeProvider(this::timeMs)
            .syncMode(SyncMode.NONE)
            .blockSize(config.blockBytes())
            .checkInterrupts(false)
            .build();
        appender = queue.createAppender();
        appender.singleThreadedCheckDisabled(true); // Opened on one thread and used on another, but never concurrently.
    }

    private long timeMs()
    {
        return CycleName.timeMs(cycle);
    }

    /** Also leaves space for Chronicle Queue's index and end-of-file marker. */
    @Override
    public boolean fits(final int length)
    {
        return null != current && current.allocatedBytes() - endOffset >=
            (long)WORD + Envelope.alignedLength(length) + CycleName.INDEX_BYTES + 2 * CycleMap.TRAILER;
    }

    @Override
    public boolean roll(
        final int formatVersion, final int nextCycle, final long firstSequence, final long synced, final long createdMs)
        throws IOException
    {
        if (nextCycle < 0)
        {
            throw new IOException("Chronicle Queue cannot write " + CycleName.of(nextCycle) + " or later files; use the write " +
                "mode DIRECT");
        }

        if (!preparer.take(directory.resolve(CycleName.of(nextCycle) + CycleName.PRECREATED_SUFFIX)))
        {
            return false;
        }

        final Path path = CycleName.file(directory, nextCycle);
        if (null != current)
        {
            rolled.add(current);
            rolledEnds.add(endOffset);
            current = null;
        }

        cycle = nextCycle;
        endOffset = 0;

        // On this write, Chronicle Queue ends the old file, opens the prepared one, and writes its own header and first index.
        final int length = header.encode(journalId, formatVersion, nextCycle, firstSequence, createdMs);
        put(firstSequence - 1, synced, header.buffer(), 0, length);

        final File written = appender.currentFile();
        if (null == written || !written.toPath().toAbsolutePath().equals(path.toAbsolutePath()))
        {
            throw new IOException("Chronicle Queue rolled to " + written + " instead of " + path);
        }

        current = CycleMap.open(path, cycleBytes, disk);

        return true;
    }

    @Override
    public void write(
        final long sequence, final long synced, final DirectBuffer buffer, final int offset, final int length)
        throws IOException
    {
        put(sequence, synced, buffer, offset, length);
    }

    private void put(
        final long sequence, final long synced, final DirectBuffer buffer, final int offset, final int length)
        throws IOException
    {
        final int entryLength = Envelope.alignedLength(length);
        final DocumentContext context = appender.writingDocument();
        try
        {
            final Bytes<?> bytes = context.wire().bytes();
            final long position = bytes.writePosition();
            final long gap = position - WORD - endOffset;
            if (gap < 0 || (0 != endOffset && gap > CycleName.INDEX_BYTES) ||
                position + entryLength > allocatedBytes())
            {
                throw new IOException("Chronicle Queue would write at offset " + position + " of cycle " + CycleName.of(cycle) +
                    ", but the last entry ends at offset " + endOffset);
            }

            window.wrap(bytes.addressForWrite(position), entryLength);
            Envelope.encode(window, 0, sequence, synced, buffer, offset, length, crc);
            bytes.writeSkip(entryLength);
            endOffset = (int)(position + entryLength);
        }
        catch (final IOException | RuntimeException ex)
        {
            context.rollbackOnClose();
            throw ex;
        }
        finally
        {
            context.close();
        }
    }

    private int allocatedBytes()
    {
        return null == current ? cycleBytes : current.allocatedBytes();
    }

    @Override
    public void fsync() throws IOException
    {
        for (int i = 0; i < rolled.size(); i++)
        {
            rolled.get(i).fsync(rolledEnds.get(i));
            rolled.get(i).close();
        }

        rolled.clear();
        rolledEnds.clear();
        current.fsync(endOffset);

        if (fsyncedCycle != cycle)
        {
            // Makes the rename from the prepared name to the final name durable.
            disk.fsyncDirectory(directory);
            fsyncedCycle = cycle;
        }
    }

    @Override
    public void seal() throws IOException
    {
        fsync();
        queue.close();
        current.end(endOffset);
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
        queue.close();
        rolled.forEach(CycleMap::close);
        rolled.clear();
        if (null != current)
        {
            current.close();
            current = null;
        }
    }
}
