package io.belay.simulator;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

import io.belay.journal.ChronicleJournal;
import io.belay.journal.CutDisk;
import io.belay.journal.JournalConfig;
import io.belay.journal.JournalException;
import io.belay.journal.internal.JournalPool;

/**
 * Cuts the power while the production journal overwrites retired files. The first file has payloads that imitate records, and
 * records start at sector boundaries, so that a torn write exposes complete stale ones.
 */
final class SimFileReuse
{
    private static final int CYCLE_BYTES = 512 << 10;
    private static final int RECORDS_PER_WRITE = 100;
    private static final int WRITES_MAX = 200;
    private static final int IMITATIONS = 36;
    private static final int CUTS = 24;

    private final SimRandom random;
    private final SimTempDirectory directories;
    private final Path home;
    private final CutDisk disk = new CutDisk();
    /** Each image with the sequence that was durable. They are checked later, because the journal would catch a violation. */
    private final Map<Path, Long> images = new LinkedHashMap<>();
    private int cuts;

    private SimFileReuse(final SimRandom random, final SimTempDirectory directories)
    {
        this.random = random;
        this.directories = directories;
        home = directories.next();
    }

    static void play(final SimRandom random)
    {
        try (SimTempDirectory directories = new SimTempDirectory())
        {
            new SimFileReuse(random, directories).run();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private static JournalConfig configIn(final Path directory)
    {
        return JournalConfig.of(directory.resolve("journal"))
            .withEntryBytesMax(8 << 10).withCycleBytes(CYCLE_BYTES).withReserveBytes(0).withRetention(CYCLE_BYTES, 0);
    }

    private void run() throws IOException
    {
        try (ChronicleJournal journal = disk.open(configIn(home), () -> 0))
        {
            final JournalPool pool = CutDisk.enablePool(journal, 1);
            for (int i = 0; i < IMITATIONS; i++)
            {
                disk.appendImitation(journal, Integer.MAX_VALUE);
            }

            journal.sync();
            disk.beforeFsync(() ->
            {
                if (pool.reusedCount() > 0 && cuts++ < CUTS)
                {
                    cut(journal.durableSequence());
                }
            });

            for (int i = 0; i < WRITES_MAX && cuts < CUTS; i++)
            {
                disk.appendSectors(journal, RECORDS_PER_WRITE);
                journal.sync();
                while (0 < journal.housekeeping().doWork())
                {
                    Thread.onSpinWait();
                }

                images.forEach(this::check);
                images.clear();
            }

            Property.ALIVE.check(cuts >= CUTS, () -> "no retired file is reused");
        }
    }

    private void cut(final long promised)
    {
        final Path image = directories.next();
        try
        {
            disk.cut(configIn(home).directory(), configIn(image).directory(), random.nextLong());
            images.put(image, promised);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private void check(final Path image, final long promised)
    {
        try (ChronicleJournal recovered = new CutDisk().open(configIn(image), () -> 0))
        {
            final long last = recovered.durableSequence();
            Property.S1.check(last >= promised, () -> promised + " entries were fsynced, but " + last + " were recovered");
            Property.S8.checkEqual(
                last, disk.lastReadableSequence(recovered, recovered.firstSequence()), () -> "the last valid entry");
        }
        catch (final JournalException ex)
        {
            throw new Violation(Property.S1, "the journal cannot be read after a power cut in a reused file: " +
                ex.getMessage().replace(image.toString(), ""), ex);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }

        SimTempDirectory.delete(image);
    }
}
