package io.belay.simulator;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import io.belay.journal.ChronicleJournal;
import io.belay.journal.CutDisk;
import io.belay.journal.FileSnapshotStore;
import io.belay.journal.JournalConfig;
import io.belay.journal.JournalException;
import io.belay.journal.JournalFiles;
import io.belay.journal.SnapshotConfig;
import io.belay.journal.internal.OfflineRepair;
import io.belay.journal.internal.PendingRepair;
import io.belay.journal.internal.ScrubListener;
import io.belay.journal.internal.Scrubber;
import io.belay.journal.tools.WalEntries;
import io.belay.journal.tools.verify.JournalCheck;
import io.belay.support.internal.log.Loggers;
import io.belay.wire.MarketNames;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Runs the production scrubber on a disk that has lost the first half of a sealed file, while the page cache still has all of it.
 * The power is cut before each fsync of the repair.
 */
final class SimFileRepair
{
    private static final int CYCLE_BYTES = 512 << 10;
    /** Enough to verify the whole journal. */
    private static final int SCRUB_STEPS = 400;
    private static final long SCRUB_INTERVAL_MS = 60_000;

    private final SimRandom random;
    private final SimTempDirectory directories;
    private final CutDisk disk = new CutDisk();
    private final List<byte[]> entriesOfPeer = new ArrayList<>();
    private final List<Path> images = new ArrayList<>();
    private long nowMs = WalEntries.START_MS;

    private SimFileRepair(final SimRandom random, final SimTempDirectory directories)
    {
        this.random = random;
        this.directories = directories;
    }

    static void play(final SimRandom random)
    {
        try (SimTempDirectory directories = new SimTempDirectory())
        {
            new SimFileRepair(random, directories).damageAndRepair(directories.next());
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private static JournalConfig configOf(final Path directory)
    {
        return JournalConfig.of(directory)
            .withEntryBytesMax(8 << 10).withCycleBytes(CYCLE_BYTES).withBlockBytes(272 << 10).withReserveBytes(0);
    }

    private void damageAndRepair(final Path node) throws IOException
    {
        final Path directory = node.resolve("journal");
        try (ChronicleJournal journal = disk.open(configOf(directory), () -> nowMs))
        {
            sealOneFile(journal);
            final Path file = journal.cycles().get(0).path();
            final byte[] bytes = Files.readAllBytes(file);
            Arrays.fill(bytes, 0, CYCLE_BYTES / 2, (byte)0);
            final Path damaged = Files.write(node.resolve("device"), bytes);
            disk.replaceOnDevice(file, damaged);

            scrub(journal, node, directory);
            for (final Path image : images)
            {
                check(image, image.resolve(directory.relativize(file)), damaged);
            }
        }
    }

    private void sealOneFile(final ChronicleJournal journal)
    {
        final List<WalEntries> markets = List.of(new WalEntries("A"), new WalEntries("B"));
        for (final WalEntries market : markets)
        {
            append(journal, market.epochStart(1));
            append(journal, market.epochEstablished());
        }

        while (journal.cycles().size() < 2)
        {
            append(journal, random.any(markets).frame("x".repeat(random.nextInt(4_000))));
        }

        journal.sync();
        while (null == journal.cycles().get(0).summary())
        {
            journal.housekeeping().doWork();
        }
    }

    private void append(final ChronicleJournal journal, final WalEntries entry)
    {
        journal.append(entry.buffer(), 0, entry.length());
        entriesOfPeer.add(Arrays.copyOf(entry.buffer().byteArray(), entry.length()));
    }

    private void scrub(final ChronicleJournal journal, final Path node, final Path directory)
    {
        final FileSnapshotStore snapshots =
            FileSnapshotStore.open(new SnapshotConfig(node.resolve("snapshots"), 2, 0),
                Loggers.debugHandler(SimFileRepair.class));
        final Scrubber scrubber = new Scrubber(journal, snapshots, node, SCRUB_INTERVAL_MS, () -> nowMs, new ScrubListener()
        {
        });
        try
        {
            for (int i = 0; i < SCRUB_STEPS; i++)
            {
                nowMs += Scrubber.IDLE_MS;
                scrubber.doWork();
            }

            Property.REPAIRED.check(!scrubber.repairs().isEmpty(), () -> "the scrubber has not noticed the bad sectors");
            scrubber.repairs().forEach(this::supply);
            disk.beforeFsync(() -> cutPower(directory));
            scrubber.doWork();
            Property.REPAIRED.check(scrubber.damage().isEmpty(), () -> "the damage remains, although the peer has all entries");
            cutPower(directory);
        }
        finally
        {
            disk.beforeFsync(() -> { });
            scrubber.onClose();
        }
    }

    private void supply(final PendingRepair repair)
    {
        entriesOfPeer.forEach((entry) -> repair.offer(WalEntries.OWNER_JOURNAL_ID, new UnsafeBuffer(entry), 0, entry.length));
    }

    private void cutPower(final Path directory)
    {
        try
        {
            final Path image = directories.next().resolve("journal");
            disk.cutToFsynced(directory, image);
            images.add(image);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** Once the file has been replaced, the node must start without an operator. */
    private void check(final Path image, final Path file, final Path damaged) throws IOException
    {
        final String when = "after power cut " + images.indexOf(image) + ", ";
        if (isCopy(file, damaged))
        {
            OfflineRepair.run(image, List.of(this::supply), Loggers.to((message) -> { }));
        }

        try (ChronicleJournal journal = new CutDisk().open(configOf(image), () -> nowMs))
        {
            Property.RESTORED.checkEqual((long)entriesOfPeer.size(), journal.durableSequence(), () -> when + "the last sequence");
        }
        catch (final JournalException ex)
        {
            throw new Violation(Property.RESTORED, when + "the journal cannot be opened", ex);
        }

        final JournalCheck check =
            new JournalCheck(JournalFiles.open(image), new LongHashSet(), new MarketNames(), (entry) -> { });
        Property.RESTORED.check(null == check.run((bytes) -> { }), () -> when + "the journal fails verification");
        Property.RESTORED.check(isCopy(image.resolve("damaged/000000001-" + file.getFileName()), damaged),
            () -> when + "the original file is lost");
    }

    private static boolean isCopy(final Path file, final Path original) throws IOException
    {
        return Files.exists(file) && Files.mismatch(file, original) < 0;
    }
}
