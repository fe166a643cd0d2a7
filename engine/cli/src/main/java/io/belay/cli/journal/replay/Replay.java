package io.belay.cli.journal.replay;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

import io.belay.cli.journal.output.Progress;
import io.belay.journal.JournalFiles;
import io.belay.journal.tools.CommandException;
import io.belay.journal.tools.ReplayTarget;
import io.belay.journal.tools.read.EntryFilter;
import io.belay.journal.tools.read.EntryView;
import io.belay.journal.tools.read.JournalEnd;
import io.belay.journal.tools.read.LiveWalk;
import io.belay.journal.tools.read.SupersededEntries;
import io.belay.node.cli.ExitCodes;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Delivers the frames of a journal to a target, each when it is due. Superseded frames are skipped by default. Not thread-safe,
 * and allocates nothing per frame.
 */
public final class Replay
{
    private static final long SPIN_NS = TimeUnit.MICROSECONDS.toNanos(100);
    private static final long PARK_NS_MAX = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int PROGRESS_MASK = (1 << 10) - 1;

    private final EntryFilter filter;
    private final ReplayTarget target;
    private final Pacer pacer;
    private final boolean isPaced;
    private final BooleanSupplier stop;
    private final long limit;
    private final boolean includesHeader;
    private final IdleStrategy idle = new BackoffIdleStrategy();
    private Progress progress = Progress.none();
    private long beginSequence;
    private long firstSequence;
    private long lastSequence;
    private long resumeSequence;
    private long frames;
    private long bytes;
    private long entriesRead;
    private boolean isStopped;
    private JournalEnd journalEnd;
    private boolean includesSuperseded;
    private long supersededFrames;

    /**
     * @param filter  selects the frames.
     * @param target  receives the frames.
     * @param pacer   decides when each frame is due.
     * @param stop    returns true when the replay should stop early.
     * @param limit   the maximum number of frames to deliver.
     * @param includesHeader whether the byte count covers complete SBE messages rather than only the payloads.
     */
    public Replay(
        final EntryFilter filter,
        final ReplayTarget target,
        final Pacer pacer,
        final BooleanSupplier stop,
        final long limit,
        final boolean includesHeader)
    {
        this.filter = filter;
        this.target = target;
        this.pacer = pacer;
        this.isPaced = pacer.isPaced();
        this.stop = stop;
        this.limit = limit;
        this.includesHeader = includesHeader;
    }

    /** Makes the replay deliver superseded frames too. */
    public void includeSuperseded()
    {
        includesSuperseded = true;
    }

    /**
     * @return the number of frames that were skipped because they are superseded.
     */
    public long supersededFrames()
    {
        return supersededFrames;
    }

    /**
     * Creates the progress display of this replay, which is active only if standard error is a terminal.
     *
     * @param files the journal's files.
     * @param superseded  the journal's superseded entries.
     * @param notes where to display the progress.
     * @return the display, which the caller must end.
     */
    public Progress newProgress(final JournalFiles files, final SupersededEntries superseded, final PrintWriter notes)
    {
        beginSequence = Math.max(filter.firstLiveSequence(files), files.firstSequence());
        final long end = Math.min(superseded.nextSequence(), filter.lastSequence());
        progress = new Progress(
            Progress.isTerminal() ? notes : null, SystemNanoClock.INSTANCE, end - beginSequence + 1, "frames");

        return progress;
    }

    /**
     * Replays the journal up to its current end.
     *
     * @param files the journal's files.
     * @param superseded  the journal's superseded entries.
     * @throws IOException      if the journal cannot be read.
     * @throws CommandException if the target fails, or a frame is malformed.
     */
    public void run(final JournalFiles files, final SupersededEntries superseded) throws IOException, CommandException
    {
        try (LiveWalk walk = new LiveWalk(files, filter, superseded, includesSuperseded))
        {
            final long from = includesSuperseded ? filter.firstSequence() : filter.firstLiveSequence(files);
            resumeSequence = from;
            walk.startNear(from);
            walk.requireFrom(filter.requiredSequence(files));
            if (run(walk))
            {
                journalEnd = walk.classifyEnd(files);
            }

            journalEnd = null == filter.from() ? JournalEnd.lostStartOr(files, journalEnd) : journalEnd;
            supersededFrames = walk.skippedFrames();
            target.flush();
        }
    }

    /** Delivers the frames. Returns true if it reached the end of the readable journal, and false if it stopped earlier. */
    private boolean run(final LiveWalk walk) throws IOException, CommandException
    {
        while (frames < limit && walk.next(true))
        {
            final EntryView entry = walk.entry();
            if (entry.isFrame() && !deliver(walk, entry))
            {
                isStopped = true;

                return false;
            }

            resumeSequence = entry.sequence() + 1;
            if (0 == (++entriesRead & PROGRESS_MASK))
            {
                updateProgress();
            }
        }

        return walk.isAtEnd();
    }

    private void updateProgress()
    {
        progress.update(resumeSequence - beginSequence, frames);
    }

    /** Delivers one frame. Returns false if a stop was requested first. */
    private boolean deliver(final LiveWalk walk, final EntryView frame) throws CommandException
    {
        if (!frame.hasPayload())
        {
            throw new CommandException(
                ExitCodes.CORRUPTION, walk.finding("a frame's payload length exceeds the length of its entry").toString());
        }

        resumeSequence = frame.sequence();
        if (stop.getAsBoolean() || (isPaced && !awaitDue(frame.hlc())))
        {
            return false;
        }

        if (!target.onFrame(frame) && !retryUntilAccepted(frame))
        {
            return false;
        }

        if (isPaced)
        {
            pacer.onSent(frame.hlc());
        }

        count(frame);

        return true;
    }

    /** Retries a frame until the target's back pressure ends. Returns false if a stop was requested first. */
    private boolean retryUntilAccepted(final EntryView frame) throws CommandException
    {
        idle.reset();
        do
        {
            if (stop.getAsBoolean())
            {
                return false;
            }

            updateProgress();
            idle.idle();
        }
        while (!target.onFrame(frame));

        return true;
    }

    private void count(final EntryView frame)
    {
        if (0 == frames)
        {
            firstSequence = frame.sequence();
        }

        lastSequence = frame.sequence();
        frames++;
        bytes += includesHeader ? frame.length() : frame.payloadLength();
    }

    private boolean awaitDue(final long hlc) throws CommandException
    {
        long remainingNs = pacer.remainingNs(hlc);
        if (remainingNs > SPIN_NS)
        {
            target.flush();
        }

        while (remainingNs > 0)
        {
            if (stop.getAsBoolean())
            {
                return false;
            }

            updateProgress();
            if (remainingNs > SPIN_NS)
            {
                LockSupport.parkNanos(Math.min(remainingNs - SPIN_NS, PARK_NS_MAX));
            }
            else
            {
                Thread.onSpinWait();
            }

            remainingNs = pacer.remainingNs(hlc);
        }

        return true;
    }

    public boolean isStopped()
    {
        return isStopped;
    }

    public String resumeAdvice()
    {
        final String next = Long.toUnsignedString(resumeSequence);

        return "stopped before sequence " + next + "; to resume, run the same command with --from " + next +
            " instead of any other --from";
    }

    /**
     * @return the sequence at which to resume: that of the first entry that was not delivered.
     */
    long resumeSequence()
    {
        return resumeSequence;
    }

    /**
     * @return the sequence of the first delivered frame, or 0 if there was none.
     */
    public long firstSequence()
    {
        return firstSequence;
    }

    /**
     * @return the sequence of the last delivered frame, or 0 if there was none.
     */
    public long lastSequence()
    {
        return lastSequence;
    }

    public long frames()
    {
        return frames;
    }

    public long bytes()
    {
        return bytes;
    }

    /**
     * @return what was found at the end of the readable journal, or null if the replay stopped earlier.
     */
    public JournalEnd journalEnd()
    {
        return journalEnd;
    }
}
