package io.belay.journal.powercut;

import java.io.IOException;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;

import io.belay.journal.ChronicleJournal;
import io.belay.journal.JournalHousekeeping;
import io.belay.journal.JournalListener;
import io.belay.journal.RiggedDisk;
import io.belay.wire.FrameBatch;
import org.agrona.concurrent.SystemEpochClock;

/** A process that repeats three steps until it is killed: append some entries, fsync them, and acknowledge them. */
public final class CutWriter implements JournalListener
{
    private static final int BATCH_MAX = 64;

    private final CutArguments arguments;
    private final SharedProgress sharedProgress;
    private final SeededFrames frames;
    private final Thread journalThread = Thread.currentThread();
    private ChronicleJournal journal;
    private long cycleOffset;
    private volatile int stepsLeft = SharedProgress.NO_STEP;

    private CutWriter(final CutArguments arguments) throws IOException
    {
        this.arguments = arguments;
        this.sharedProgress = SharedProgress.open(arguments.progressFile());
        this.frames = new SeededFrames(arguments.seed());
    }

    /** The arguments are those of {@link CutArguments}. */
    public static void main(final String[] args) throws IOException
    {
        Parent.haltOnExit();
        new CutWriter(CutArguments.parse(args)).run();
    }

    private void run() throws IOException
    {
        sharedProgress.opening();
        // Use the production disk, unless fsyncs must be omitted or the writer must pause at a step.
        journal = arguments.isDiskPlain() ?
            ChronicleJournal.open(arguments.config(), SystemEpochClock.INSTANCE, this) :
            RiggedDisk.open(
                arguments.config(), SystemEpochClock.INSTANCE, this, arguments.omission(), this::beforeFsync);
        journal.allowStoredBatches(true);
        startHousekeeping(journal.housekeeping());

        final int generation =
            Generations.read(arguments.generations()).begin(journal.durableSequence() + 1);
        sharedProgress.opened(journal.durableSequence() + 1);
        write(generation, new Random(arguments.seed() + generation));
    }

    private static void startHousekeeping(final JournalHousekeeping housekeeping)
    {
        final Thread thread = new Thread(() ->
        {
            while (true)
            {
                if (0 == housekeeping.doWork())
                {
                    LockSupport.parkNanos(1_000_000);
                }
            }
        }, housekeeping.roleName());
        thread.setDaemon(true);
        thread.start();
    }

    private void write(final int generation, final Random random)
    {
        while (true)
        {
            for (int i = random.nextInt(BATCH_MAX); i >= 0; i--)
            {
                final int length = append(generation, random);
                cycleOffset += RiggedDisk.bytesInCycle(length);
                sharedProgress.cycleOffset(cycleOffset);
            }

            sharedProgress.syncing();
            journal.sync();
            sharedProgress.acked(journal.durableSequence());
        }
    }

    /** Appends a frame or a batch, and returns the length of the message. */
    private int append(final int generation, final Random random)
    {
        final long sequence = journal.appendedSequence() + 1;
        if (0 == random.nextInt(4))
        {
            final FrameBatch batch = frames.batch(sequence, generation, random.nextInt(4) > 0);
            journal.appendBatch(batch);

            return batch.length();
        }

        final int length = frames.encode(sequence, generation);
        journal.append(frames.buffer(), 0, length);

        return length;
    }

    @Override
    public void onRoll(final int cycle, final long durationNs, final boolean wasReady)
    {
        cycleOffset = 0;
        sharedProgress.rolled(journal.appendedSequence() + 1);
        if (SharedProgress.NO_STEP == stepsLeft)
        {
            stepsLeft = sharedProgress.holdStep();
        }

        step();
    }

    private void beforeFsync()
    {
        if (Thread.currentThread() == journalThread)
        {
            step();
        }
        else if (SharedProgress.NO_STEP != stepsLeft)
        {
            // Pause housekeeping too: on ext4, its fsyncs would also persist the directory entries of other files.
            SharedProgress.parkForever();
        }
    }

    private void step()
    {
        if (0 == stepsLeft)
        {
            sharedProgress.hold();
        }

        stepsLeft = Math.max(SharedProgress.NO_STEP, stepsLeft - 1);
    }
}
