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
 * The journal of production on a disk that loses power, keeps pages in any order, tears them, forgets names, rots, refuses
 * and is full. Oracle: what was synced is there whenever it is opened again, each entry is the one that was appended, and
 * after a force that failed nothing is promised.
 */
final class SimFiles implements AutoCloseable
{
    private static final String JOURNAL = "journal";
    private static final int ENTRY_BYTES_MAX = 8 << 10;
    private static final int PAYLOAD_LENGTH_MAX = 7_000;
    private static final int BATCH_MAX = 60;
    /** Mapped in two blocks by a queue, so that batches cross blocks and files all the time. */
    private static final int CYCLE_BYTES = 512 << 10;
    private static final int BLOCK_BYTES = 272 << 10;

    private final SimWorld world;
    private final Dice dice;
    private final SimFolder folder = new SimFolder();
    private final WriteMode mode;
    private final boolean isRetired;
    private Path home;
    private CutDisk disk;
    private ChronicleJournal journal;
    /** Up to which a sync has returned. */
    private long promised;

    /** The power is gone in the midst of a force. */
    private static final class PowerCut extends Error
    {
        private static final long serialVersionUID = 1L;
        private final Path image;

        PowerCut(final Path image)
        {
            super("power cut", null, false, false);
            this.image = image;
        }
    }

    SimFiles(final SimWorld world)
    {
        this.world = world;
        dice = world.dice();
        mode = 0 == world.seed() % 3 ? WriteMode.QUEUE : WriteMode.DIRECT;
        isRetired = 0 == world.seed() % 2;
        home = folder.next();
        disk = new CutDisk();
        open();
    }

    private JournalConfig configIn(final Path place)
    {
        final JournalConfig config = JournalConfig.of(place.resolve(JOURNAL))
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
            throw new Violation(Property.S1, "what a cut has left is not opened, though " + promised +
                " entries were synced: " + withoutPlace(ex), ex);
        }
    }

    /** Folders have another name in each run. */
    private String withoutPlace(final Exception ex)
    {
        return String.valueOf(ex.getMessage()).replace(home.toString(), "");
    }

    void append()
    {
        final int count = 1 + dice.nextInt(BATCH_MAX);
        final int lengthMax = 1 + dice.nextInt(PAYLOAD_LENGTH_MAX);
        try
        {
            for (int i = 0; i < count; i++)
            {
                disk.append(journal, dice.nextInt(lengthMax));
            }
        }
        catch (final JournalFullException ex)
        {
            world.tell(() -> "the journal is full behind sequence " + journal.appendedSequence());
        }
        catch (final JournalFailedException ex)
        {
            onFailed(ex);

            return;
        }

        world.tell(() -> "appended up to sequence " + journal.appendedSequence());
        world.mix(journal.appendedSequence());
    }

    void sync()
    {
        try
        {
            journal.sync();
            promised = journal.durableSequence();
            world.tally().durableAppends = Math.max(world.tally().durableAppends, promised);
            world.tell(() -> "synced up to sequence " + promised);
            world.mix(promised);
        }
        catch (final JournalFailedException ex)
        {
            onFailed(ex);
        }
    }

    /** The pages of a force that failed may be lost whatever the kernel says later: as after a power cut. */
    private void onFailed(final JournalFailedException ex)
    {
        Property.S7.check(journal.durableSequence() <= promised && isFailed(),
            () -> "a journal goes on after " + withoutPlace(ex));
        world.tell(() -> "the journal has failed behind sequence " + promised);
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

    /** The next file, summaries, retention; at times the power goes meanwhile. */
    void keepHouse()
    {
        try
        {
            if (dice.oneIn(3))
            {
                cutBeforeForce(1 + dice.nextInt(6));
            }

            for (int i = dice.nextInt(30); i >= 0 && 0 < journal.housekeeping().doWork(); i--)
            {
                Thread.onSpinWait();
            }

            disk.beforeForce(() -> { });
        }
        catch (final PowerCut cut)
        {
            goOnFrom(cut.image);
        }

        if (null != journal.failure())
        {
            onFailed(journal.failure());
        }

        world.mix(journal.firstSequence());
    }

    void refuseForce()
    {
        world.inject(Fault.FAILED_SYNC, () -> "the disk refuses the next force");
        disk.refuseForce(true);
        append();
        sync();
    }

    void fill()
    {
        world.inject(Fault.FULL_DISK, () -> "the disk is full");
        disk.usableBytes(dice.nextInt(CYCLE_BYTES));
        append();
        disk.usableBytes(Long.MAX_VALUE);
    }

    /** The power goes now. */
    void cut()
    {
        goOnFrom(image());
    }

    /** The power goes in the midst of what is being done: a batch, a new file, a deletion. */
    void cutAtForce()
    {
        cutBeforeForce(1 + dice.nextInt(4));
        try
        {
            append();
            sync();
            disk.beforeForce(() -> { });
        }
        catch (final PowerCut cut)
        {
            goOnFrom(cut.image);
        }
    }

    private void cutBeforeForce(final int count)
    {
        final int[] left = {count};
        disk.beforeForce(() ->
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
            final Path next = folder.next();
            disk.cut(home.resolve(JOURNAL), next.resolve(JOURNAL), dice.nextLong());

            return next;
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** The next process finds what the cut has left; at times the power goes again before it has recovered. */
    private void goOnFrom(final Path image)
    {
        world.inject(Fault.POWER_CUT, () -> "the power is cut; synced up to sequence " + promised);
        abandon();
        SimFolder.delete(home);
        home = image;
        disk = new CutDisk();
        if (dice.oneIn(3))
        {
            cutBeforeForce(1 + dice.nextInt(12));
        }

        try
        {
            open();
            disk.beforeForce(() -> { });
        }
        catch (final PowerCut again)
        {
            goOnFrom(again.image);

            return;
        }

        check(journal);
    }

    private void check(final ChronicleJournal opened)
    {
        final long last = opened.durableSequence();
        world.tell(() -> "opened with sequences " + opened.firstSequence() + " to " + last);
        world.mix(last);
        Property.S1.check(last >= promised, () -> promised + " entries were synced, " + last + " are there");
        Property.S8.checkEqual(last, readable(opened), () -> "the last entry that is right");
        Property.S8.checkEqual(last, CutDisk.lastTxid(opened), () -> "the last txid");
        promised = last;
    }

    private long readable(final ChronicleJournal opened)
    {
        try
        {
            return disk.readable(opened, opened.firstSequence());
        }
        catch (final JournalException ex)
        {
            throw new Violation(Property.S8, "what was opened cannot be read: " + withoutPlace(ex), ex);
        }
    }

    /** A bit flips in a copy of the files: that is noticed, or does no harm. */
    void rot()
    {
        final Path copy = image();
        try
        {
            flipAnyBit(copy);
            final CutDisk other = new CutDisk();
            try (ChronicleJournal opened = other.open(configIn(copy), world::wallMs))
            {
                final long last = opened.durableSequence();
                Property.S8.checkEqual(last, other.readable(opened, opened.firstSequence()),
                    () -> "the last entry that is right after a bit has flipped");
            }
        }
        catch (final CorruptJournalException ex)
        {
            world.tell(() -> "that is noticed");
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }

        SimFolder.delete(copy);
    }

    private void flipAnyBit(final Path place) throws IOException
    {
        final Path path;
        try (Stream<Path> paths = Files.walk(place))
        {
            path = dice.any(paths.filter((each) -> Files.isRegularFile(each) && each.toFile().length() > 0).sorted().toList());
        }

        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw"))
        {
            final long offset = dice.nextLong(file.length());
            world.inject(Fault.BIT_FLIP, () -> "a bit flips at " + offset + " of " + path.getFileName());
            file.seek(offset);
            final int flipped = file.read() ^ 1 << dice.nextInt(Byte.SIZE);
            file.seek(offset);
            file.write(flipped);
        }
    }

    /** A process that stops in order. */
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
        world.tell(() -> "closed in order with sequence " + promised);
        disk = new CutDisk();
        open();
        check(journal);
    }

    /** A process that dies: its files are let go of, and nothing more is written that counts. */
    private void abandon()
    {
        disk.beforeForce(() -> { });
        disk.refuseForce(true);
        try
        {
            journal.close();
        }
        catch (final JournalException ignore)
        {
            // It has ended, as it should, without writing more.
        }
    }

    @Override
    public void close()
    {
        abandon();
        folder.close();
    }
}
