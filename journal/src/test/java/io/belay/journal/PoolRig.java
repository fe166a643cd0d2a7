package io.belay.journal;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.journal.disk.KernelDisk;
import io.belay.journal.disk.MachineClock;
import io.belay.journal.internal.JournalPool;

/** A small journal with a pool, on a disk whose free space and load the test sets. Time stands still unless the test moves it. */
final class PoolRig extends DelegatingDisk implements AutoCloseable
{
    static final int FILES_MAX = 3;
    static final int CYCLE_BYTES = 512 << 10;

    final Frames frames = new Frames();
    ChronicleJournal journal;
    JournalPool pool;
    long usableBytes = Long.MAX_VALUE;
    long deviceBytes;
    long nowNs;
    boolean isInPlace = true;
    String failingName = "none";
    private final KernelDisk kernel = new KernelDisk();
    private Path queue;

    static JournalConfig config(final Path directory)
    {
        return new Journals(WriteMode.DIRECT).small(directory);
    }

    void open(final JournalConfig config)
    {
        close();
        queue = config.directory().resolve("queue");
        journal = ChronicleJournal.open(config, new MachineClock(() -> 0, () -> nowNs, 1), JournalListener.NONE, this);
        pool = CutDisk.enablePool(journal, FILES_MAX);
    }

    Path newest()
    {
        return journal.cycles().get(journal.cycles().size() - 1).path();
    }

    /** Fills the current file and starts the next one, without housekeeping. */
    void rollOnly()
    {
        final Path current = newest();
        while (current.equals(newest()))
        {
            Journals.append(journal, frames, 1, 1000);
        }

        journal.sync();
    }

    void roll(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            rollOnly();
            Journals.runHousekeeping(journal);
        }
    }

    /** Lets time pass, and then polls housekeeping often enough to fill the pool. */
    void idle(final long seconds, final Runnable beforeEachPoll)
    {
        nowNs += TimeUnit.SECONDS.toNanos(seconds);
        for (int i = 0; i < 200; i++)
        {
            beforeEachPoll.run();
            journal.housekeeping().doWork();
        }
    }

    void idle(final long seconds)
    {
        idle(seconds, () -> {});
    }

    List<Path> files(final String namePattern) throws IOException
    {
        try (Stream<Path> paths = Files.list(queue))
        {
            return paths.filter((path) -> path.getFileName().toString().matches(namePattern)).sorted().toList();
        }
    }

    @Override
    public void fsyncFile(final Path file, final FileChannel channel) throws IOException
    {
        if (file.toString().endsWith(failingName))
        {
            throw new IOException("Input/output error, on command");
        }
    }

    @Override
    public void fsyncDirectory(final Path directory)
    {
        // These tests cut no power.
    }

    @Override
    public boolean allocate(final Path file, final long length)
    {
        return true;
    }

    @Override
    public boolean overwritesInPlace(final Path directory)
    {
        return isInPlace;
    }

    @Override
    public boolean isUnshared(final Path file) throws IOException
    {
        return kernel.isUnshared(file);
    }

    @Override
    public long deviceWrittenBytes(final Path directory)
    {
        return deviceBytes;
    }

    @Override
    public long usableBytes(final Path directory)
    {
        return usableBytes;
    }

    @Override
    public void close()
    {
        if (null != journal)
        {
            journal.close();
        }
    }
}
