package io.belay.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

import io.belay.journal.cycle.CycleName;
import io.belay.journal.cycle.JournalPaths;
import io.belay.journal.cycle.SummaryFile;
import io.belay.wire.FrameBatch;

/**
 * Finds the intact entries of a corrupted journal by scanning its bytes, independently of the journal's readers. A test can then
 * tell whether recovery has ignored evidence of data loss.
 */
final class IntactEntries
{
    private static final byte[] MAGIC = {'B', 'L', 'A', 'Y'};
    private static final int HEADER = 24;

    private final List<Entry> entries = new ArrayList<>();
    private long sealedSequence;
    private int count;

    private record Entry(String file, int offset, long sequence, long synced)
    {
    }

    private IntactEntries()
    {
    }

    static IntactEntries in(final Path root) throws IOException
    {
        final IntactEntries intactEntries = new IntactEntries();
        for (final Path path : JournalPaths.cycleFilesIn(root.resolve("queue"), root.resolve("cycles")))
        {
            if (Files.isRegularFile(path))
            {
                intactEntries.scan(path.getFileName().toString(), Files.readAllBytes(path));
            }

            intactEntries.readSummary(path);
        }

        return intactEntries;
    }

    private void readSummary(final Path path) throws IOException
    {
        if (Files.isRegularFile(CycleName.summary(path)))
        {
            final CycleSummary summary = SummaryFile.read(path);
            sealedSequence = Math.max(sealedSequence, null == summary ? 0 : summary.lastSequence() + 1);
        }
    }

    private void scan(final String name, final byte[] bytes)
    {
        final ByteBuffer buffer = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        for (int at = 0; at + HEADER <= bytes.length; at += Integer.BYTES)
        {
            if (bytes[at] == MAGIC[0] && bytes[at + 1] == MAGIC[1] && bytes[at + 2] == MAGIC[2] &&
                bytes[at + 3] == MAGIC[3] && isIntact(buffer, at))
            {
                final long sequence = buffer.getLong(at + 16);
                final boolean isBatch = buffer.getInt(at + 8) >= FrameBatch.FRAMES_OFFSET &&
                    (short)FrameBatch.TEMPLATE_ID == buffer.getShort(at + HEADER + 2);
                count += isBatch ? buffer.getShort(at + HEADER + 76) : 1;
                entries.add(new Entry(name, at, sequence, sequence - (buffer.getInt(at + 12) & 0xFFFF_FFFFL)));
            }
        }
    }

    private static boolean isIntact(final ByteBuffer buffer, final int at)
    {
        final int length = buffer.getInt(at + 8);
        if (length < 0 || length > buffer.capacity() - at - HEADER)
        {
            return false;
        }

        final CRC32C crc = new CRC32C();
        crc.update(buffer.slice(at + 8, HEADER - 8 + length));

        return (int)crc.getValue() == buffer.getInt(at + 4);
    }

    /**
     * Describes an intact entry that was written after a sequence had been fsynced, or returns null if there is none.
     *
     * @param sequence the first sequence that could not be read.
     * @param file the file in which reading ended. Only entries after that point count.
     */
    String proofOf(final long sequence, final String file)
    {
        final int readOffset = entries.stream()
            .filter(entry -> entry.file.equals(file) && entry.sequence < sequence)
            .mapToInt(Entry::offset).max().orElse(0);
        for (final Entry entry : entries)
        {
            final int order = entry.file.compareTo(file);
            if (entry.synced >= sequence && (order > 0 || (0 == order && entry.offset > readOffset)))
            {
                return entry.toString();
            }
        }

        return null;
    }

    /** Returns the sequence that the newest surviving summary proves to have been fsynced, or 0 if there is no summary. */
    long sealedSequence()
    {
        return sealedSequence;
    }

    int count()
    {
        return count;
    }
}
