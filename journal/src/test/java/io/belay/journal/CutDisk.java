package io.belay.journal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;

import io.belay.journal.chronicle.internal.FilePool;
import io.belay.journal.cycle.Envelope;
import io.belay.journal.internal.JournalPool;
import io.belay.journal.internal.access.JournalParts;
import io.belay.wire.Crc32c;
import io.belay.wire.Entry;
import org.agrona.concurrent.EpochClock;

/**
 * Lets the simulator run a file journal on a {@link StableDisk}. The disk can fail, run out of space, and produce the image that
 * a power cut would leave at any moment, even during an fsync. This class also appends and verifies numbered entries.
 */
public final class CutDisk
{
    private static final double TORN_PAGE_SHARE = 0.3;
    private static final int SECTOR = 512;
    private static final int RECORD_OVERHEAD = Integer.BYTES + Envelope.LENGTH + Entry.FRAME_BYTES_OFFSET;

    private final StableDisk disk = new StableDisk();
    private final Frames frames = new Frames();

    /** Opens a journal. Files that already exist count as fsynced. */
    public ChronicleJournal open(final JournalConfig config, final EpochClock clock) throws IOException
    {
        if (Files.isDirectory(config.directory()))
        {
            disk.assumeFsynced(config.directory());
        }

        return ChronicleJournal.open(config, clock, JournalListener.NONE, disk);
    }

    /** Sets whether every fsync fails. */
    public void failFsyncs(final boolean isFailing)
    {
        disk.failFsyncs(isFailing);
    }

    /** Limits the free space that the file system reports. */
    public void usableBytes(final long bytes)
    {
        disk.usableBytes(bytes);
    }

    /** Sets a hook that runs before each fsync, on the calling thread. An exception from the hook aborts the fsync. */
    public void beforeFsync(final Runnable hook)
    {
        disk.beforeFsync(hook);
    }

    /**
     * Writes the image that a power cut would leave now: everything that was fsynced, and a random subset of the other pages and
     * directory entries. Some of those pages are torn.
     *
     * @param journal the journal's directory.
     * @param image the directory to create.
     * @param seed selects the subset.
     * @throws IOException if the image cannot be written.
     */
    public void cut(final Path journal, final Path image, final long seed) throws IOException
    {
        disk.cut(journal, image, new Random(seed), TORN_PAGE_SHARE);
    }

    /** Writes the image that a power cut would leave if nothing but the fsynced data had reached the disk. */
    public void cutToFsynced(final Path journal, final Path image) throws IOException
    {
        disk.cut(journal, image);
    }

    /** Gives a file the content of another on the device, while the page cache keeps its present content. */
    public void replaceOnDevice(final Path file, final Path content) throws IOException
    {
        disk.replaceOnDevice(file, content);
    }

    /** Appends the next numbered frame. */
    public void append(final Journal journal, final int payloadLength)
    {
        journal.append(frames.buffer(), 0, frames.frame(journal.appendedSequence() + 1, payloadLength));
    }

    /** Appends numbered frames whose records end at sector boundaries, until the next roll. The journal must be synced. */
    public void appendSectors(final ChronicleJournal journal, final int count) throws IOException
    {
        append(journal, Math.floorMod(-endOffset(journal) - RECORD_OVERHEAD, SECTOR));
        for (int i = 1; i < count; i++)
        {
            append(journal, SECTOR - RECORD_OVERHEAD);
        }
    }

    /** Appends a frame whose payload ends with a valid record, which claims that all entries before a sequence are fsynced. */
    public void appendImitation(final Journal journal, final long sequence)
    {
        final Frames inner = new Frames();
        final Crc32c crc = new Crc32c();
        final int innerLength = inner.frame(sequence, 0);
        final int length = frames.frame(journal.appendedSequence() + 1, 14 * SECTOR);
        frames.buffer().putInt(length - RECORD_OVERHEAD, Envelope.alignedLength(innerLength));
        final int envelope = length - RECORD_OVERHEAD + Integer.BYTES;
        Envelope.encode(frames.buffer(), envelope, sequence, sequence - 1, inner.buffer(), 0, innerLength, crc);
        crc.seal(frames.buffer(), 0, length);
        journal.append(frames.buffer(), 0, length);
    }

    /** Returns the offset after the last record that has been written to the newest file. */
    static int endOffset(final ChronicleJournal journal) throws IOException
    {
        try (CycleFile file = CycleFile.open(journal.cycles().get(journal.cycles().size() - 1).path()))
        {
            final CycleCursor cursor = file.cursor();
            while (CycleCursor.Step.ENTRY == cursor.skip())
            {
                Thread.onSpinWait();
            }

            return cursor.nextOffset();
        }
    }

    /** Enables the pool even without direct I/O, so that a run is the same on every file system. */
    public static JournalPool enablePool(final ChronicleJournal journal, final int filesMax)
    {
        JournalParts.get(journal, FilePool.class).enable(filesMax);

        return new JournalPool(journal);
    }

    /** Reads up to the end or the first entry that differs from what was appended, and returns the last correct sequence. */
    public long lastReadableSequence(final Journal journal, final long fromSequence)
    {
        final long[] last = {fromSequence - 1};
        try (JournalReader reader = journal.newReader(fromSequence))
        {
            while (0 < reader.poll((sequence, buffer, offset, length) ->
            {
                final boolean isRight = frames.matches(buffer, offset, length, sequence);
                last[0] = isRight ? sequence : last[0];

                return isRight;
            }, Integer.MAX_VALUE))
            {
                Thread.onSpinWait();
            }
        }

        return last[0];
    }

    /** Returns the last txid that the journal reports for the test market, or 0. */
    public static long lastTxid(final Journal journal)
    {
        final MarketHistory market = journal.markets().get(Frames.MARKET);

        return null == market ? 0 : market.lastTxid();
    }
}
