package io.belay.redis.streams;

import io.belay.fanout.ReaderException;
import io.belay.redis.command.CommandException;
import io.belay.redis.command.GatewayRuntime;
import io.belay.redis.command.Inbox;
import io.belay.redis.command.RedisStatistic;
import io.belay.redis.command.WorkerPool;
import io.belay.redis.resp.Reply;

import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * The thread that executes the reads of streams. It serves them from the newest frames where it can, and otherwise passes them to
 * threads that read the journal. It follows the markets only while clients read them.
 */
final class StreamReader
{
    private static final String UNAVAILABLE = "the markets cannot be read";
    private static final int JOURNAL_THREADS = 2;
    private static final long FOLLOW_NS = TimeUnit.SECONDS.toNanos(60);
    private static final long SWEEP_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(200);

    /** A blocked read ends at most this long after its timeout. */
    private static final long FRAME_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(40);

    private final GatewayRuntime runtime;
    private final Inbox<Runnable> inbox = new Inbox<>();
    private final MarketTails tails;
    private final WorkerPool<JournalReads> journals;

    /** The commands to run when the tails are up to date. */
    private final ArrayDeque<StreamRead> runnable = new ArrayDeque<>();

    /** The commands that wait for a change of a tail. The value is true if they may wait for longer than the timeout. */
    private final Map<StreamRead, Boolean> waiting = new LinkedHashMap<>();

    private ExposedMarkets readable;
    private String problem = "";
    private long lastCommandNs;
    private long sweptNs = System.nanoTime();

    StreamReader(final ReaderSource source, final CursorCache cursors, final ExposedMarkets markets, final GatewayRuntime runtime)
    {
        this.runtime = runtime;
        tails = new MarketTails(source, this::wakeWaiters);
        readable = markets;
        journals = new WorkerPool<>(runtime, "journal", JOURNAL_THREADS, () -> new JournalReads(source, cursors, runtime));
        runtime.start("streams", this::run);
    }

    /** Thread-safe. */
    void submit(final StreamRead read)
    {
        inbox.send(() -> runnable.add(read));
    }

    /** Thread-safe. */
    void expose(final ExposedMarkets markets)
    {
        inbox.send(() ->
        {
            readable = markets;
            List.copyOf(waiting.keySet()).forEach(this::wake);
        });
    }

    private void run()
    {
        try (tails)
        {
            boolean isCaughtUp = false;
            while (runtime.isRunning())
            {
                for (Runnable event = inbox.poll(); null != event; event = inbox.poll())
                {
                    event.run();
                }

                final long nowNs = System.nanoTime();
                final boolean hasCommands = !runnable.isEmpty() || !waiting.isEmpty();
                lastCommandNs = hasCommands ? nowNs : lastCommandNs;
                if (hasCommands || (tails.isOpen() && nowNs - lastCommandNs < FOLLOW_NS))
                {
                    isCaughtUp = follow(isCaughtUp && runnable.isEmpty() && hasCommands);
                    sweep();
                    pause(isCaughtUp);
                }
                else
                {
                    tails.close();
                    inbox.await(FOLLOW_NS);
                }
            }
        }
    }

    /** Polls the markets, runs the commands if the tails are up to date, and returns whether they are. */
    private boolean follow(final boolean mayWait)
    {
        try
        {
            addTails();
            if (tails.poll(mayWait ? FRAME_WAIT_NS : 0, inbox))
            {
                if (!problem.isEmpty())
                {
                    problem = "";
                    runtime.clearWarning(UNAVAILABLE, "the markets can be read again");
                }

                for (int count = runnable.size(); count > 0 && !runtime.isBackedUp(); count--)
                {
                    advance(runnable.remove());
                }

                return true;
            }
        }
        catch (final ReaderException ex)
        {
            problem = ex.getMessage();
            runtime.warn(UNAVAILABLE, problem);
            if (!JournalReads.isTransient(ex))
            {
                restart(problem);
            }
        }
        catch (final UnavailableException | UncheckedIOException ex)
        {
            restart(ex.getMessage());
        }

        if (!tails.isOpen())
        {
            List.copyOf(waiting.keySet()).forEach(this::wake); // Silence must not pass for a market without new frames.
        }

        return false;
    }

    /** Adding a market reopens the reader, so those that are listed by name are added together, and others when they are read. */
    private void addTails()
    {
        if (tails.isEmpty())
        {
            tails.addExisting(readable.names().stream().sorted().toList());
        }

        for (final Iterator<StreamRead> reads = runnable.iterator(); reads.hasNext();)
        {
            final StreamRead read = reads.next();
            final List<String> missing = marketsWithoutTail(read);
            if (!missing.isEmpty() && !tails.add(missing))
            {
                reads.remove();
                if (readable.names().containsAll(missing))
                {
                    read.job.failTemporarily("the node has no market " + String.join(" or ", missing));
                }
                else
                {
                    read.job.complete(ExposedMarkets.unknown(marketsWithoutTail(read)));
                }
            }
        }
    }

    private List<String> marketsWithoutTail(final StreamRead read)
    {
        for (final String market : read.markets)
        {
            if (null == tails.get(market))
            {
                return read.markets.stream().filter((each) -> null == tails.get(each)).distinct().toList();
            }
        }

        return List.of();
    }

    /** Returns the error of a command whose market has been deleted or hidden since it arrived, or null. */
    private Reply refusalOf(final StreamRead read)
    {
        for (final String market : read.markets)
        {
            if (!readable.contains(market))
            {
                return Reply.error("ERR no such stream '" + market + "': it is no longer in belay.redis.read.markets");
            }

            if (null == tails.get(market))
            {
                return ExposedMarkets.unknown(List.of(market));
            }
        }

        return null;
    }

    /** The commands that have begun may refer to where the old tails ended, so they fail. */
    private void restart(final String reason)
    {
        List.copyOf(waiting.keySet()).forEach(this::wake);
        runnable.forEach((read) -> read.job.failTemporarily(reason));
        runnable.clear();
        tails.close();
    }

    private void pause(final boolean isCaughtUp)
    {
        if (!tails.isOpen() && !isCaughtUp)
        {
            LockSupport.parkNanos(RETRY_NS);
        }
        else if (isCaughtUp && runnable.isEmpty() && waiting.isEmpty())
        {
            inbox.await(SWEEP_NS);
        }
        else if (isCaughtUp ? runtime.isBackedUp() : tails.isStalled())
        {
            LockSupport.parkNanos(PAUSE_NS);
        }
    }

    /** Ends the waits that have timed out, and the commands that have not been able to run in time. */
    private void sweep()
    {
        final long nowNs = System.nanoTime();
        if (nowNs - sweptNs < SWEEP_NS)
        {
            return;
        }

        sweptNs = nowNs;
        waiting.entrySet().stream()
            .filter((each) -> each.getValue() ? each.getKey().hasWaitedEnough(nowNs) : each.getKey().isOverdue())
            .map(Map.Entry::getKey).toList().forEach(this::wake);
        runnable.removeIf((read) ->
        {
            final boolean isOverdue = read.isOverdue();
            if (isOverdue)
            {
                read.job.failTemporarily(problem.isEmpty() ?
                    "the node that the gateway reads from is down, or has not caught up with the market: check " +
                    "'belay cluster status'" : problem);
            }

            return isOverdue;
        });
    }

    private void advance(final StreamRead read)
    {
        final Reply refusal = refusalOf(read);
        if (null != refusal)
        {
            read.job.complete(refusal);
            return;
        }

        final List<MarketTail> own = read.markets.stream().map(tails::get).toList();
        if (IntStream.range(0, own.size()).anyMatch((i) -> !read.acknowledged[i].isReachedBy(own.get(i))))
        {
            park(read, own, false);
            return;
        }

        read.begin(own);
        if (own.stream().anyMatch((tail) -> MarketTail.UNKNOWN == tail.startId))
        {
            own.forEach(this::lookUpStart);
            park(read, own, false);
            return;
        }

        final StreamRead.Step step = read.run(own);
        if (null != step.reply())
        {
            read.job.complete(step.reply());
        }
        else if (null != step.journalRead())
        {
            journals.execute((journal) -> readJournal(journal, read, step.journalRead()));
        }
        else
        {
            park(read, own, true);
        }
    }

    private void park(final StreamRead read, final List<MarketTail> own, final boolean isBlocked)
    {
        waiting.put(read, isBlocked);
        own.forEach((tail) -> tail.waiters.add(read));
        runtime.add(RedisStatistic.BLOCKED_CONNECTIONS, isBlocked ? 1 : 0);
    }

    private void wakeWaiters(final MarketTail tail)
    {
        while (!tail.waiters.isEmpty())
        {
            wake(tail.waiters.iterator().next());
        }
    }

    private void wake(final StreamRead read)
    {
        if (waiting.remove(read))
        {
            runtime.add(RedisStatistic.BLOCKED_CONNECTIONS, -1);
            read.deadlineNs = System.nanoTime() + runtime.timeoutNs();
        }

        read.markets.forEach((market) -> tails.get(market).waiters.remove(read));
        runnable.add(read);
    }

    /** Finds the id at which a tail begins. */
    private void lookUpStart(final MarketTail tail)
    {
        if (MarketTail.UNKNOWN != tail.startId || tail.isLookingUp)
        {
            return;
        }

        tail.isLookingUp = true;
        final long deadlineNs = System.nanoTime() + runtime.timeoutNs();
        journals.execute((journal) ->
        {
            try
            {
                final StreamEntry entry = journal.retrying(
                    () -> System.nanoTime() - deadlineNs >= 0, () -> journal.entryAt(tail.market, tail.startTxid));
                inbox.send(() -> onStartFound(tail, entry));
            }
            catch (final ReaderException | UnavailableException ex)
            {
                inbox.send(() -> onStartNotFound(tail, ex));
            }
        });
    }

    private void onStartNotFound(final MarketTail tail, final RuntimeException cause)
    {
        if (MarketTails.isUnknownMarket(cause))
        {
            tail.isLookingUp = false;
            tails.onUnknownMarket();
            wakeWaiters(tail);
        }
        else
        {
            restart(cause.getMessage());
        }
    }

    private void onStartFound(final MarketTail tail, final StreamEntry entry)
    {
        if (!tail.equals(tails.get(tail.market)))
        {
            return;
        }

        tail.startId = null == entry ? MarketTail.DELETED : entry.id;
        wakeWaiters(tail);
    }

    /** Runs on a thread of the journal pool. */
    private void readJournal(final JournalReads journal, final StreamRead read, final Function<JournalReads, Reply> step)
    {
        try
        {
            final Reply reply = read.isOverdue() ? null : journal.retrying(read::isOverdue, () -> step.apply(journal));
            if (null != reply)
            {
                read.job.complete(reply);
            }
            else if (read.isOverdue())
            {
                read.job.failTemporarily("the journal was not read in time, because other clients are reading it");
            }
            else
            {
                submit(read);
            }
        }
        catch (final CommandException ex)
        {
            read.job.complete(ex.reply());
        }
        catch (final UnavailableException ex)
        {
            read.job.failTemporarily(ex.getMessage());
        }
        catch (final ReaderException ex)
        {
            if (JournalReads.isTransient(ex))
            {
                read.job.failTemporarily(ex.getMessage());
            }
            else
            {
                read.job.complete(MarketTails.isUnknownMarket(ex) ?
                    ExposedMarkets.unknown(read.markets) : Reply.error("ERR " + ex.getMessage()));
            }
        }
    }
}
