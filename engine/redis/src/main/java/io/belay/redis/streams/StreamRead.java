package io.belay.redis.streams;

import io.belay.redis.command.Job;
import io.belay.redis.resp.Reply;
import java.util.List;
import java.util.function.Function;

/** A command that reads one or more streams. It belongs to one thread at a time. */
abstract class StreamRead
{
    final Job job;
    final List<String> markets;

    /** For each market, the last frame that this gateway had acknowledged when the command arrived. */
    final Acknowledged[] acknowledged;

    /** When the command fails if the markets cannot be read. A command that has been blocked gets a new deadline. */
    long deadlineNs;

    StreamRead(final Job job, final List<String> markets)
    {
        this.job = job;
        this.markets = markets;
        acknowledged = new Acknowledged[markets.size()];
        deadlineNs = job.deadlineNs();
    }

    /**
     * The next step of a command. If both components are null, it waits for new frames.
     *
     * @param reply       the reply, if the frames in memory were sufficient.
     * @param journalRead computes the reply on a thread that may block. It returns null if the command should run again.
     */
    record Step(Reply reply, Function<JournalReads, Reply> journalRead)
    {
        static final Step WAIT = new Step(null, null);

        static Step of(final Reply reply)
        {
            return new Step(reply, null);
        }

        static Step fromJournal(final Function<JournalReads, Reply> read)
        {
            return new Step(null, read);
        }
    }

    /** Called as soon as the tails are up to date, so that the command can note where they end. */
    void begin(final List<MarketTail> tails)
    {
    }

    /** Called when the tails are up to date and know their start. */
    abstract Step run(List<MarketTail> tails);

    /** Returns whether a command that waits for new frames should stop waiting. */
    boolean hasWaitedEnough(final long nowNs)
    {
        return job.requester().isGone() || job.requester().hasEndedInput();
    }

    boolean isOverdue()
    {
        return job.requester().isGone() || System.nanoTime() - deadlineNs >= 0;
    }
}
