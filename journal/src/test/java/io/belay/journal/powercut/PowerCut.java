package io.belay.journal.powercut;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

import io.belay.journal.RiggedDisk.Omission;

/**
 * One power cut: runs a writer, shuts down its file system, kills the writer, mounts the file system again, and runs a recovery
 * that reports what has survived.
 */
final class PowerCut
{
    private static final long TIMEOUT_S = 120;
    private static final int ROLL_STEPS = 5;
    private static final int OPENING_STEPS = 14;
    private static final int OPENING_MS = 500;

    private final Storage storage;
    private final FileSystem fileSystem;
    private final Variant variant;
    private final Path work;
    private final CutArguments arguments;
    private final Random random;
    private final long runMs;
    private final WriteBackPlan writeBacks;

    /**
     * @param storage the storage that loses power. It may already have a journal.
     * @param work a directory on another file system.
     * @param arguments the writer's arguments, in which the progress file is replaced.
     * @param runMs the maximum time that the writer runs.
     */
    PowerCut(
        final Storage storage,
        final FileSystem fileSystem,
        final Variant variant,
        final Path work,
        final CutArguments arguments,
        final Random random,
        final long runMs)
    {
        this.storage = storage;
        this.fileSystem = fileSystem;
        this.variant = variant;
        this.work = work;
        this.arguments = arguments;
        this.random = random;
        this.runMs = runMs;
        this.writeBacks = new WriteBackPlan(storage, arguments.cycleBytes(), variant.isReordered(), random);
    }

    CutResult run() throws IOException, InterruptedException
    {
        final SharedProgress.Snapshot progress = Variant.IN_CREATION == variant ? SharedProgress.Snapshot.NOTHING : cutWriter();
        int recoveryCuts = 0;
        for (int i = variant.isInRecovery() ? 1 + random.nextInt(3) : 0; i > 0; i--)
        {
            recoveryCuts += cutRecovery(progress.acked()) ? 1 : 0;
        }

        return new CutResult(
            variant, fileSystem, arguments.omission(), progress, recoveryCuts, recover(progress.acked()));
    }

    private SharedProgress.Snapshot cutWriter() throws IOException
    {
        final Variant.Moment moment = moment();
        final boolean isHeld = Variant.Moment.HELD_AT_ROLL == moment;
        final SharedProgress.Snapshot progress;
        try (SharedProgress sharedProgress = SharedProgress.create(work);
            JavaProcess writer = start(CutWriter.class, arguments.with(sharedProgress.path(), isHeld, 0)))
        {
            await(writer, () -> SharedProgress.OPEN == sharedProgress.phase());
            try (PowerSwitch power = PowerSwitch.open(sharedProgress, storage.power()))
            {
                await(moment, sharedProgress, writer);
                progress = power.cut(writeBacks.plan(sharedProgress.cycleOffset()));
            }
        }

        storage.restart();

        return progress;
    }

    /** Omitting an fsync of a roll loses data only if the cut comes right after the roll's acknowledgement. */
    private Variant.Moment moment()
    {
        return switch (arguments.omission())
        {
            case NOTHING -> variant.moment(random);
            case EVERY_FSYNC, FILE_START, RECOVERED_COPY -> Variant.Moment.ANY_TIME;
            case ROLLED_FILE, DIRECTORY -> Variant.Moment.HELD_AT_ROLL;
        };
    }

    private JavaProcess start(final Class<?> main, final CutArguments with) throws IOException
    {
        return JavaProcess.start(main, work.resolve(main.getSimpleName() + ".txt"), with.toArray());
    }

    private void await(final Variant.Moment moment, final SharedProgress sharedProgress,
        final JavaProcess writer) throws IOException
    {
        pause(random.nextInt((int)runMs));
        final long rolls = sharedProgress.rolls();
        switch (moment)
        {
            case ANY_TIME ->
            {
            }
            case IN_SYNC -> await(writer, sharedProgress::isSyncing);
            case AT_ROLL -> await(writer, () -> rolls != sharedProgress.rolls());
            case HELD_AT_ROLL ->
            {
                sharedProgress.holdStep(
                    Omission.NOTHING == arguments.omission() ? random.nextInt(ROLL_STEPS) : ROLL_STEPS - 1);
                await(writer, sharedProgress::isHeld);
            }
        }
    }

    private static void pause(final long ms)
    {
        final long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms);
        for (long leftNs = endNs - System.nanoTime(); leftNs > 0; leftNs = endNs - System.nanoTime())
        {
            LockSupport.parkNanos(leftNs);
        }
    }

    private static void await(final JavaProcess process, final BooleanSupplier condition) throws IOException
    {
        final long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_S);
        boolean isAlive = process.isAlive();
        while (!condition.getAsBoolean())
        {
            if (!isAlive || System.nanoTime() - endNs > 0)
            {
                throw new IOException("the process exited or timed out before the expected step; its output: " +
                    process.output());
            }

            LockSupport.parkNanos(20_000);
            isAlive = process.isAlive();
        }
    }

    /** Cuts the power during a recovery, and returns whether the journal was still being opened. */
    private boolean cutRecovery(final long acked) throws IOException
    {
        // Omitting the copy's fsync loses data only once the original has been replaced, so let that recovery finish.
        final boolean isControl = Omission.NOTHING != arguments.omission();
        final boolean isHeld = isControl || 0 != random.nextInt(3);
        final SharedProgress.Snapshot progress;
        try (SharedProgress sharedProgress = SharedProgress.create(work))
        {
            sharedProgress.holdStep(
                isHeld && !isControl ? random.nextInt(OPENING_STEPS) : SharedProgress.NO_STEP);
            try (PowerSwitch power = PowerSwitch.open(sharedProgress, storage.power());
                JavaProcess recovery = start(CutRecovery.class, arguments.with(sharedProgress.path(), isHeld, acked)))
            {
                await(recovery, () -> 0 != sharedProgress.phase());
                pause(isHeld ? 0 : random.nextInt(OPENING_MS));
                // The journal may also refuse to open, which the last recovery reports.
                await(recovery, () ->
                    !isHeld || sharedProgress.isHeld() || SharedProgress.OPEN == sharedProgress.phase() || !recovery.isAlive());

                progress = power.cut(writeBacks.plan(0));
            }
        }

        storage.restart();

        return SharedProgress.OPENING == progress.phase();
    }

    private Verdict recover(final long acked) throws IOException, InterruptedException
    {
        try (SharedProgress sharedProgress = SharedProgress.create(work);
            JavaProcess recovery = start(CutRecovery.class, arguments.with(sharedProgress.path(), false, acked)))
        {
            if (!recovery.await(TIMEOUT_S))
            {
                return Verdict.wrong("the recovery timed out: " + recovery.output());
            }

            return recovery.output().stream()
                .map(Verdict::parse)
                .filter(verdict -> null != verdict)
                .findFirst()
                .orElse(Verdict.wrong("no verdict: " + recovery.output()));
        }
    }
}
