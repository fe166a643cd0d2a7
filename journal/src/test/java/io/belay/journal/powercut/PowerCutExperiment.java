package io.belay.journal.powercut;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

import io.belay.journal.RiggedDisk.Omission;
import io.belay.journal.WriteMode;

/**
 * Runs power cuts of every variant on one type of file system. Each journal is cut up to three times, so that later cuts hit a
 * journal that has already been recovered.
 */
final class PowerCutExperiment
{
    private static final int CUTS_PER_JOURNAL = 3;
    private static final int[] CYCLE_MIB = {8, 16, 32};
    /** With retention, a cut can also hit the deletion of files. */
    private static final long KEPT_CYCLES = 3;

    private final FileSystem fileSystem;
    private final Path directory;
    private final long seed;
    private final long runMs;
    private final Consumer<CutResult> onResult;
    private int storages;

    /**
     * @param directory receives the images, mount points and process output.
     * @param runMs the maximum time that a writer runs.
     * @param onResult called after each cut.
     */
    PowerCutExperiment(
        final FileSystem fileSystem,
        final Path directory,
        final long seed,
        final long runMs,
        final Consumer<CutResult> onResult)
    {
        this.fileSystem = fileSystem;
        this.directory = directory;
        this.seed = seed;
        this.runMs = runMs;
        this.onResult = onResult;
    }

    /** Runs a number of cuts on journals that omit no fsync. */
    List<CutResult> cut(final int cuts) throws IOException, InterruptedException
    {
        final List<CutResult> results = new ArrayList<>();
        final Variant[] variants = Variant.values();
        for (int i = 0; i < variants.length; i++)
        {
            final int share = cuts / variants.length + (i < cuts % variants.length ? 1 : 0);
            final int cutsPerJournal = Variant.IN_CREATION == variants[i] ? 1 : CUTS_PER_JOURNAL;
            for (int done = 0; done < share; done += cutsPerJournal)
            {
                results.addAll(cutOneJournal(variants[i], Omission.NOTHING, Math.min(cutsPerJournal, share - done)));
            }
        }

        return results;
    }

    /** Runs the control group: cuts on journals that omit some fsyncs. */
    List<CutResult> control(final Omission omission, final int cuts) throws IOException, InterruptedException
    {
        final List<CutResult> results = new ArrayList<>();
        for (int i = 0; i < cuts; i++)
        {
            results.addAll(cutOneJournal(
                Omission.RECOVERED_COPY == omission ? Variant.IN_RECOVERY : Variant.PLAIN, omission, 1));
        }

        return results;
    }

    /** Returns the mode set by the system property. Otherwise alternates, starting with a different mode on each file system. */
    private WriteMode mode()
    {
        final String configured = System.getProperty("belay.test.write.mode");

        return null != configured ? WriteMode.valueOf(configured) :
            FileSystem.EXT4 == fileSystem == (0 == storages % 2) ? WriteMode.DIRECT : WriteMode.QUEUE;
    }

    private List<CutResult> cutOneJournal(final Variant variant, final Omission omission, final int cutsPerJournal)
        throws IOException, InterruptedException
    {
        final Path work = Files.createDirectories(
            directory.resolve(fileSystem.label() + '-' + omission + '-' + ++storages));
        final long storageSeed = (seed * 31 + storages) * 31 + fileSystem.label().length();
        final Random random = new Random(storageSeed);
        final List<CutResult> results = new ArrayList<>();
        try (Storage storage = Storage.create(fileSystem, variant.hasVolatileCache(), work))
        {
            final int cycleBytes = CYCLE_MIB[random.nextInt(CYCLE_MIB.length)] << 20;
            final CutArguments arguments = new CutArguments(
                storage.journal(), work, work.resolve("generations"), storageSeed, cycleBytes,
                random.nextBoolean() ? cycleBytes : 1 << 20,
                Omission.NOTHING == omission && random.nextBoolean() ? KEPT_CYCLES * cycleBytes : 0,
                omission, false, mode(), 0);
            boolean isRight = true;
            for (int i = 0; i < cutsPerJournal && isRight; i++)
            {
                final CutResult result =
                    new PowerCut(storage, fileSystem, variant, work, arguments, random, runMs).run();
                onResult.accept(result);
                results.add(result);
                isRight = result.isRight();
            }
        }

        return results;
    }
}
