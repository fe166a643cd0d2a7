package io.belay.journal.powercut;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.TimeUnit;

import io.belay.journal.ChronicleJournal;
import io.belay.journal.CorruptJournalException;
import io.belay.journal.JournalFiles;
import io.belay.journal.JournalListener;
import io.belay.journal.JournalReader;
import io.belay.journal.RiggedDisk;
import io.belay.journal.Verification;
import io.belay.journal.powercut.Verdict.Outcome;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.SystemEpochClock;

/**
 * A process that verifies a journal after a power cut, recovers it, compares every entry, appends more, closes it, and verifies
 * it again.
 */
public final class CutRecovery implements JournalListener
{
    private static final int READ_LIMIT = 1000;
    /** The exit status of verify for a directory that is missing or has no journal files yet. */
    private static final int NO_JOURNAL = 6;

    private final CutArguments arguments;
    private final SharedProgress sharedProgress;
    private final SeededFrames frames;
    private final Generations generations;
    private int verifyExitCode;
    private long junkBytes;
    private long junkBytesBefore;
    private long scanned;
    private String scanEnd = "";
    private long recovered;
    private long openMs;
    private long last;
    private int rolls;
    private int stepsLeft;

    private CutRecovery(final CutArguments arguments) throws IOException
    {
        this.arguments = arguments;
        this.sharedProgress = SharedProgress.open(arguments.progressFile());
        this.frames = new SeededFrames(arguments.seed());
        this.generations = Generations.read(arguments.generations());
        this.stepsLeft = sharedProgress.holdStep();
    }

    /** Prints a {@link Verdict}. The arguments are those of {@link CutArguments}. */
    public static void main(final String[] args) throws IOException
    {
        Parent.haltOnExit();
        System.out.println(new CutRecovery(CutArguments.parse(args)).run().line());
    }

    private Verdict run() throws IOException
    {
        verifyAsIs();
        junkBytesBefore = junkBytes;
        scan();
        final long beginNs = System.nanoTime();
        sharedProgress.opening();
        try (ChronicleJournal journal = open())
        {
            openMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beginNs);
            recovered = journal.durableSequence();
            sharedProgress.opened(recovered + 1);
            if (recovered < arguments.acked())
            {
                return verdict(Outcome.LOST, "opened with less than was acknowledged");
            }

            final String fault = null == faultBefore() ? continueWith(journal) : faultBefore();

            return verdict(null == fault ? Outcome.RIGHT : Outcome.WRONG, null == fault ? "" : fault);
        }
        catch (final CorruptJournalException ex)
        {
            return verdict(Outcome.REFUSED, ex.getMessage());
        }
    }

    private Verdict verdict(final Outcome outcome, final String detail)
    {
        return new Verdict(outcome, scanned, recovered, openMs, junkBytesBefore, detail + scanEnd);
    }

    /** Returns the problem that the checks before recovery have found, or null. */
    private String faultBefore()
    {
        if (scanned < arguments.acked())
        {
            return "an external reader sees only " + scanned;
        }

        if (scanned > recovered)
        {
            return "an external reader saw " + scanned + ", and recovery kept " + recovered;
        }

        return verifyExitCode == 0 || verifyExitCode == NO_JOURNAL ? null : "verify exited with status " + verifyExitCode;
    }

    /** A power cut must cause no corruption, but may leave unacknowledged bytes after the last valid entry. */
    private void verifyAsIs()
    {
        final Verification verification = Verification.of(arguments.journal());
        verifyExitCode = verification.exitCode();
        junkBytes = verification.tailBytes();
    }

    private ChronicleJournal open()
    {
        return arguments.isHeld() ?
            RiggedDisk.open(
                arguments.config(), SystemEpochClock.INSTANCE, this, arguments.omission(), this::beforeFsync) :
            ChronicleJournal.open(arguments.config(), SystemEpochClock.INSTANCE, this);
    }

    private void beforeFsync()
    {
        if (0 == stepsLeft)
        {
            sharedProgress.hold();
        }

        stepsLeft = Math.max(SharedProgress.NO_STEP, stepsLeft - 1);
    }

    /** Reads the files before recovery. Anything may follow the last acknowledged entry. */
    private void scan() throws IOException
    {
        if (!Files.isDirectory(arguments.journal()))
        {
            return;
        }

        try
        {
            final JournalFiles files = JournalFiles.open(arguments.journal());
            last = files.firstSequence() - 1;
            readAll(files.newReader(files.firstSequence()));
        }
        catch (final NoSuchFileException ex)
        {
            scanEnd = "; there was no journal yet";
        }
        catch (final CorruptJournalException | UncheckedIOException ex)
        {
            scanEnd = "; the scan ended: " + ex.getMessage();
        }

        scanned = last;
    }

    private void readAll(final JournalReader reader)
    {
        try (reader)
        {
            while (0 < reader.poll(this::onEntry, READ_LIMIT))
            {
                Thread.onSpinWait();
            }
        }
    }

    private boolean onEntry(final long sequence, final DirectBuffer buffer, final int offset, final int length)
    {
        if (sequence != last + 1 || !frames.matches(buffer, offset, length, sequence, generations.of(sequence)))
        {
            throw new IllegalStateException("sequence " + sequence + " after " + last + " is not the one that" +
                " generation " + generations.of(sequence) + " wrote");
        }

        last = sequence;

        return true;
    }

    /** Checks the journal, appends across a roll, and checks it again. Returns the problem found, or null. */
    private String continueWith(final ChronicleJournal journal) throws IOException
    {
        if (journal.firstSequence() > 1 && 0 == arguments.retention())
        {
            return "the journal begins at " + journal.firstSequence();
        }

        final String fault = faultOf(journal, recovered);
        if (null != fault)
        {
            return fault;
        }

        final int generation = generations.begin(recovered + 1);
        append(journal, generation, 5);
        rolls = 0;
        while (0 == rolls)
        {
            append(journal, generation, 64);
        }

        append(journal, generation, 4);
        final long end = journal.appendedSequence();
        final String faultAfter = faultOf(journal, end);
        journal.close();

        return null == faultAfter ? reopen(end) : faultAfter;
    }

    private String faultOf(final ChronicleJournal journal, final long end)
    {
        if (end != journal.durableSequence())
        {
            return journal.durableSequence() + " is durable, not " + end;
        }

        last = journal.firstSequence() - 1;
        readAll(journal.newReader(journal.firstSequence()));
        if (end != last)
        {
            return "of " + end + " entries " + last + " can be read";
        }

        return frames.areAtEnd(journal.markets(), end) ? null : "the markets are not those of " + end + " entries";
    }

    private void append(final ChronicleJournal journal, final int generation, final int count)
    {
        for (int i = 0; i < count; i++)
        {
            journal.append(frames.buffer(), 0, frames.encode(journal.appendedSequence() + 1, generation));
        }

        journal.sync();
    }

    private String reopen(final long end)
    {
        verifyAsIs();
        if (0 != verifyExitCode || 0 != junkBytes)
        {
            return "verify exited with status " + verifyExitCode + " and found " + junkBytes + " bytes of junk after a close";
        }

        try (ChronicleJournal journal = ChronicleJournal.open(arguments.config(), SystemEpochClock.INSTANCE))
        {
            return faultOf(journal, end);
        }
    }

    @Override
    public void onRoll(final int cycle, final long durationNs, final boolean wasReady)
    {
        rolls++;
    }
}
