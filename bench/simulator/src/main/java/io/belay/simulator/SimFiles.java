package io.belay.simulator;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

import io.belay.journal.ChronicleJournal;
import io.belay.journal.CorruptJournalException;
import io.belay.journal.CutDisk;
import io.belay.journal.JournalConfig;
import io.belay.journal.JournalException;
import io.belay.journal.JournalFailedException;
import io.belay.journal.JournalFullException;
import io.belay.journal.WriteMode;

/**
 * Runs the production journal on a disk that loses power, persists pages in any order, tears pages, loses directory entries,
 * flips bits, fails fsyncs and fills up. Invariants: fsynced entries are present after every reopening, each entry equals the one
 * appended, and nothing becomes durable after a failed fsync.
 */
final class SimFiles implements AutoCloseable
{
    private static final String JOURNAL = "journal";
    private static final int ENTRY_BYTES_MAX = 8 << 10;
    private static final int PAYLOAD_LENGTH_MAX = 7_000;
    private static final int BATCH_MAX = 60;
    /** A Chronicle queue maps a file of this size in two blocks, so batches often cross block and file boundaries. */
    private static final int CYCLE_BYTES = 512 << 10;
    private static final int BLOCK_BYTES = 272 << 10;

    private final SimWorld world;
    private final SimRandom random;
    private final SimTempDirectory tempDirectory = new SimTempDirectory();
    private final WriteMode mode;
    private final boolean isRetired;
    private Path home;
    private CutDisk disk;
    private ChronicleJournal journal;
    /** The highest sequence for which an fsync has returned. */
    private long promised;

    /** Thrown to simulate a power cut during an fsync. */
    private static final class PowerCut extends Error
    {
        private static final long serialVersionUID = 1L;
        private final transient Path image;

        PowerCut(final Path image)
        {
            super("power cut", null, false, false);
            this.image = image;
        }
    }

    SimFiles(final SimWorld world)
    {
        this.world = world;
        random = world.random();
        mode = 0 == world.seed() % 3 ? WriteMode.QUEUE : WriteMode.DIRECT;
        isRetired = 0 == world.seed() % 2;
        home = tempDirectory.next();
        disk = new CutDisk();
        open();
    }

    private JournalConfig configIn(final Path directory)
    {
        final JournalConfig config = JournalConfig.of(directory.resolve(JOURNAL))
            .withEntryBytesMax(ENTRY_BYTES_MAX).withCycleBytes(CYCLE_BYTES).withBlockBytes(BLOCK_BYTES)
            .withReserveBytes(0).withWriteMode(mode);

        return isRetired ? config.withRetention(2L * CYCLE_BYTES, 0) : config;
    }

    private void open()
    {
        try
        {
            journal = disk.open(configIn(home), world::wallMs);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
        catch (final JournalException ex)
        {
            throw new Violation(Property.S1, "the journal cannot be opened after a power cut, although " + promised +
                " entries were fsynced: " + withoutDirectory(ex), ex);
        }
    }

    /** Returns the exception's message without the directory, whose name differs in each run. */
    private String withoutDirectory(final Exception ex)
    {
        return String.valueOf(ex.getMessage()).replace(home.toString(), "");
    }

    void append()
    {
        final int count = 1 + random.nextInt(BATCH_MAX);
        final int lengthMax = 1 + random.nextInt(PAYLOAD_LENGTH_MAX);
        try
        {
            for (int i = 0; i < count; i++)
            {
                disk.append(journal, random.nextInt(lengthMax));
            }
        }
        catch (final JournalFullException ex)
        {
            world.trace(() -> "the journal is full after sequence " + journal.appendedSequence());
        }
        catch (final JournalFailedException ex)
        {
            onFailed(ex);

            return;
        }

        world.trace(() -> "appended up to sequence " + journal.appendedSequence());
        world.mix(journal.appendedSequence());
    }

    void sync()
    {
        try
        {
            journal.sync();
            promised = journal.durableSequence();
            world.tally().durableAppends = Math.max(world.tally().durableAppends, promised);
            world.trace(() -> "fsynced up to sequence " + promised);
            world.mix(promised);
        }
        catch (final JournalFailedException ex)
        {
            onFailed(ex);
        }
    }

    /** Treats a failed fsync as a power cut, because its pages may be lost whatever the kernel reports later. */
    private void onFailed(final JournalFailedException ex)
    {
        Property.S7.check(journal.durableSequence() <= promised && isFailed(),
            () -> "the journal continues after " + withoutDirectory(ex));
        world.trace(() -> "the journal has failed after sequence " + promised);
        cut();
    }

    private boolean isFailed()
    {
        try
        {
            journal.sync();

            return false;
        }
        catch (final JournalFailedException ex)
        {
            return true;
        }
    }

    /** Runs housekeeping (next file, summaries, retention), sometimes with a power cut in the middle. */
    void runHousekeeping()
    {
        try
        {
            if (random.oneIn(3))
            {
                cutBeforeForce(1 + random.nextInt(6));
            }

            for (int i = random.nextInt(30); i >= 0 && 0 < journal.housekeeping().doWork(); i--)
            {
                Thread.onSpinWait();
            }

            disk.beforeFsync(() -> { });
        }
        catch (final PowerCut cut)
        {
            recoverFrom(cut.image);
        }

        if (null != journal.failure())
        {
            onFailed(journal.failure());
        }

        world.mix(journal.firstSequence());
    }

    void refuseForce()
    {
        world.inject(Fault.FAILED_SYNC, () -> "the next fsync fails");
        disk.failFsyncs(true);
        append();
        sync();
    }

    void fill()
    {
        world.inject(Fault.FULL_DISK, () -> "the disk is full");
        disk.usableBytes(random.nextInt(CYCLE_BYTES));
        append();
        disk.usableBytes(Long.MAX_VALUE);
    }

    /** Cuts the power immediately. */
    void cut()
    {
        recoverFrom(image());
    }

    /** Cuts the power in the middle of an operation, such as writing a batch, creating a file or deleting one. */
    void cutAtForce()
    {
        cutBeforeForce(1 + random.nextInt(4));
        try
        {
            append();
            sync();
            disk.beforeFsync(() -> { });
        }
        catch (final PowerCut cut)
        {
            recoverFrom(cut.image);
        }
    }

    private void cutBeforeForce(final int count)
    {
        final int[] left = {count};
        disk.beforeFsync(() ->
        {
            if (0 == --left[0])
            {
                throw new PowerCut(image());
            }
        });
    }

    private Path image()
    {
        try
        {
            final Path next = tempDirectory.next();
            disk.cut(home.resolve(JOURNAL), next.resolve(JOURNAL), random.nextLong());

            return next;
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** Recovers from the disk image that a power cut left. Sometimes the power is cut again during recovery. */
    private void recoverFrom(final Path image)
    {
        world.inject(Fault.POWER_CUT, () -> "the power is cut; fsynced up to sequence " + promised);
        abandon();
        SimTempDirectory.delete(home);
        home = image;
        disk = new CutDisk();
        if (random.oneIn(3))
        {
            cutBeforeForce(1 + random.nextInt(12));
        }

        try
        {
            open();
            disk.beforeFsync(() -> { });
        }
        catch (final PowerCut again)
        {
            recoverFrom(again.image);

            return;
        }

        check(journal);
    }

    private void check(final ChronicleJournal opened)
    {
        final long last = opened.durableSequence();
        world.trace(() -> "opened with sequences " + opened.firstSequence() + " to " + last);
        world.mix(last);
        Property.S1.check(last >= promised, () -> promised + " entries were fsynced, but " + last + " were recovered");
        Property.S8.checkEqual(last, readable(opened), () -> "the last valid entry");
        Property.S8.checkEqual(last, CutDisk.lastTxid(opened), () -> "the last txid");
        promised = last;
    }

    private long readable(final ChronicleJournal opened)
    {
        try
        {
            return disk.lastReadableSequence(opened, opened.firstSequence());
        }
        catch (final JournalException ex)
        {
            throw new Violation(Property.S8, "the recovered journal cannot be read: " + withoutDirectory(ex), ex);
        }
    }

    /** Flips a bit in a copy of the files, which must be either detected or harmless. */
    void flipBit()
    {
        final Path copy = image();
        try
        {
            flipAnyBit(copy);
            final CutDisk other = new CutDisk();
            try (ChronicleJournal opened = other.open(configIn(copy), world::wallMs))
            {
                final long last = opened.durableSequence();
                Property.S8.checkEqual(last, other.lastReadableSequence(opened, opened.firstSequence()),
                    () -> "the last valid entry after a bit flip");
            }
        }
        catch (final CorruptJournalException ex)
        {
            world.trace(() -> "the corruption is detected");
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }

        SimTempDirectory.delete(copy);
    }

    private void flipAnyBit(final Path directory) throws IOException
    {
        final Path path;
        try (Stream<Path> paths = Files.walk(directory))
        {
            path = random.any(paths.filter((each) -> Files.isRegularFile(each) && each.toFile().length() > 0).sorted().toList());
        }

        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw"))
        {
            final long offset = random.nextLong(file.length());
            world.inject(Fault.BIT_FLIP, () -> "a bit flips at " + offset + " of " + path.getFileName());
            file.seek(offset);
            final int flipped = file.read() ^ 1 << random.nextInt(Byte.SIZE);
            file.seek(offset);
            file.write(flipped);
        }
    }

    /** Closes the journal cleanly and reopens it. */
    void restart()
    {
        try
        {
            journal.close();
        }
        catch (final JournalFailedException ex)
        {
            onFailed(ex);

            return;
        }

        promised = journal.durableSequence();
        world.trace(() -> "closed cleanly at sequence " + promised);
        disk = new CutDisk();
        open();
        check(journal);
    }

    /** Simulates a crash: releases the files without fsyncing anything more. */
    private void abandon()
    {
        disk.beforeFsync(() -> { });
        disk.failFsyncs(true);
        try
        {
            journal.close();
        }
        catch (final JournalException ignore)
        {
            // Expected, since fsyncs are made to fail.
        }
    }

    @Override
    public void close()
    {
        abandon();
        tempDirectory.close();
    }
}
