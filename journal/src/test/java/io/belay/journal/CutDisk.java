package io.belay.journal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;

import org.agrona.concurrent.EpochClock;

/**
 * Lets the simulator run a file journal on a {@link StableDisk}. The disk can fail, run out of space, and produce the image that
 * a power cut would leave at any moment, even during an fsync. This class also appends and verifies numbered entries.
 */
public final class CutDisk
{
    private static final double TORN_PAGE_SHARE = 0.3;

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
