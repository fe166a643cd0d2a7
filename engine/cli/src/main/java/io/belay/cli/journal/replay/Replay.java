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
import io.belay.journal.tools.read.DeadEntries;
import io.belay.journal.tools.read.EntryFilter;
import io.belay.journal.tools.read.EntryView;
import io.belay.journal.tools.read.Hole;
import io.belay.journal.tools.read.LiveWalk;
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
    private final boolean isWhole;
    private final IdleStrategy idle = new BackoffIdleStrategy();
    private Progress progress = Progress.none();
    private long beginSequence;
    private long firstSequence;
    private long lastSequence;
    private long resumeSequence;
    private long frames;
    private long bytes;
    private long walked;
    private boolean isStopped;
    private Hole hole;
    private boolean isDeadWanted;
    private long framesLeft;

    /**
     * @param filter  selects the frames.
     * @param target  receives the frames.
     * @param pacer   decides when each frame is due.
     * @param stop    returns true when the replay should stop early.
     * @param limit   the maximum number of frames to deliver.
     * @param isWhole whether the byte count covers complete SBE messages rather than only the payloads.
     */
    public Replay(
        final EntryFilter filter,
        final ReplayTarget target,
        final Pacer pacer,
        final BooleanSupplier stop,
        final long limit,
        final boolean isWhole)
    {
        this.filter = filter;
        this.target = target;
        this.pacer = pacer;
        this.isPaced = pacer.isPaced();
        this.stop = stop;
        this.limit = limit;
        this.isWhole = isWhole;
    }

    /** Makes the replay deliver superseded frames too. */
    public void includeSuperseded()
    {
        isDeadWanted = true;
    }

    /**
     * @return the number of frames that were skipped because they are superseded.
     */
    public long framesLeft()
    {
        return framesLeft;
    }

    /**
     * Creates the progress display of this replay, which is active only if standard error is a terminal.
     *
     * @param files the journal's files.
     * @param dead  the journal's superseded entries.
     * @param notes where to display the progress.
     * @return the display, which the caller must end.
     */
    public Progress newProgress(final JournalFiles files, final DeadEntries dead, final PrintWriter notes)
    {
        beginSequence = Math.max(filter.firstLiveSequence(files), files.firstSequence());
        final long end = Math.min(dead.nextSequence(), filter.lastSequence());
        progress = new Progress(
            Progress.isTerminal() ? notes : null, SystemNanoClock.INSTANCE, end - beginSequence + 1, "frames");

        return progress;
    }

    /**
     * Replays the journal up to its current end.
     *
     * @param files the journal's files.
     * @param dead  the journal's superseded entries.
     * @throws IOException      if the journal cannot be read.
     * @throws CommandException if the target fails, or a frame is malformed.
     */
    public void run(final JournalFiles files, final DeadEntries dead) throws IOException, CommandException
    {
        try (LiveWalk walk = new LiveWalk(files, filter, dead, isDeadWanted))
        {
            final long from = isDeadWanted ? filter.firstSequence() : filter.firstLiveSequence(files);
            resumeSequence = from;
            walk.startNear(from);
            if (run(walk))
            {
                hole = walk.judgeEnd(files);
            }

            framesLeft = walk.framesLeft();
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
            if (0 == (++walked & PROGRESS_MASK))
            {
                tell();
            }
        }

        return walk.isAtEnd();
    }

    private void tell()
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

        if (!target.onFrame(frame) && !insist(frame))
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
    private boolean insist(final EntryView frame) throws CommandException
    {
        idle.reset();
        do
        {
            if (stop.getAsBoolean())
            {
                return false;
            }

            tell();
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
        bytes += isWhole ? frame.length() : frame.payloadLength();
    }

    private boolean awaitDue(final long hlc) throws CommandException
    {
        long leftNs = pacer.leftNs(hlc);
        if (leftNs > SPIN_NS)
        {
            target.flush();
        }

        while (leftNs > 0)
        {
            if (stop.getAsBoolean())
            {
                return false;
            }

            tell();
            if (leftNs > SPIN_NS)
            {
                LockSupport.parkNanos(Math.min(leftNs - SPIN_NS, PARK_NS_MAX));
            }
            else
            {
                Thread.onSpinWait();
            }

            leftNs = pacer.leftNs(hlc);
        }

        return true;
    }

    public boolean isStopped()
    {
        return isStopped;
    }

    public String resumeWords()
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
    public Hole hole()
    {
        return hole;
    }
}
