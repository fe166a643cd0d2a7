package io.belay.node.runtime;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

import io.belay.node.ConfigException;
import io.belay.node.NodeConfig;
import io.belay.node.history.Event;
import io.belay.node.history.EventFile;
import io.belay.node.history.RefusalRateLimiter;
import io.belay.node.status.NodeMarkFile;
import io.belay.replication.log.Caller;
import io.belay.replication.log.CommandAuthoriser;
import io.belay.sbe.client.CommandCode;
import io.belay.support.internal.log.Loggers;

import static java.lang.System.Logger.Level.WARNING;

/** Accepts a node's events from any thread, and writes them to the event log on a thread that may block on the disk. */
public final class NodeEventLog
{
    /** The maximum number of events that are buffered while writes fail. Further events are dropped. */
    private static final int PENDING_MAX = 100_000;
    /** The maximum time that a command waits for its fsync, because the command may be the remedy for a stalled disk. */
    private static final long SYNC_TIMEOUT_MS = 1_000;

    private final String node;
    private final EventFile file;
    private final System.Logger log;
    private final Queue<Event> queue = new ConcurrentLinkedQueue<>();
    private final List<Event> pending = new ArrayList<>();
    private final long startNs = System.nanoTime();
    private final RefusalRateLimiter refusals = new RefusalRateLimiter(startNs);
    private final AtomicReference<CountDownLatch> waiter = new AtomicReference<>();
    private volatile Thread writer;
    private volatile String failure;
    private volatile String writeError;

    public NodeEventLog(final NodeConfig config, final System.Logger log)
    {
        node = config.self().name();
        file = new EventFile(config.directory());
        this.log = log;
    }

    /** The signature of release 0.3.0, which logs on the calling thread. */
    public NodeEventLog(final NodeConfig config, final PrintStream err)
    {
        this(config, Loggers.printingTo(err));
    }

    /**
     * Logs why a node did not start. Leaves the directory unchanged if no node has ever run in it.
     *
     * @param directory the node directory.
     * @param why       the reason, for operators.
     */
    public static void logFailedStart(final Path directory, final String why)
    {
        try (NodeMarkFile mark = NodeMarkFile.open(directory))
        {
            new EventFile(directory)
                .appendOnce(Event.of(mark.nodeName(), Event.Kind.REFUSED, List.of(), "failed to start", String.valueOf(why), 0));
        }
        catch (final IOException | RuntimeException ignore)
        {
            // The caller reports the failure to start in any case.
        }
    }

    /** Returns when the previous node in a directory was last active, in Unix milliseconds; 0 if no node has run there. */
    public static long lastActivityMs(final Path directory)
    {
        try (NodeMarkFile mark = NodeMarkFile.open(directory))
        {
            return mark.activityMs();
        }
        catch (final ConfigException ex)
        {
            return 0;
        }
    }

    void add(final Event.Kind kind, final String market, final String what, final String cause, final long durationNs)
    {
        addForMarkets(kind, null == market ? List.of() : List.of(market), what, cause, durationNs);
    }

    void addForMarkets(
        final Event.Kind kind, final List<String> markets, final String what, final String cause, final long durationNs)
    {
        queue.add(Event.of(node, kind, markets, what, cause, durationNs));
    }

    /** Logs a command before it runs, and waits for the fsync unless the caller is refused. */
    void onRequest(final String market, final String command, final CommandAuthoriser.Decision decision)
    {
        final boolean isRefusal = null != decision.refusal();
        addCommand(Event.Kind.REQUEST, market, command, isRefusal ? refusals.admit("", System.nanoTime()) : "", 0,
            decision.caller());
        if (!isRefusal)
        {
            awaitWrite();
        }
    }

    /** Logs a command that the {@code belay} tool carries out itself, so that the node learns no result but a refusal. */
    void onToolCommand(final String command, final CommandAuthoriser.Decision decision)
    {
        if (null == decision.refusal())
        {
            onRequest(null, command, decision);
        }
        else
        {
            onResult(null, command, CommandCode.REFUSED.name(), decision.refusal(), 0, decision.caller());
        }
    }

    /** Logs the result of a command. Does not block. */
    void onResult(
        final String market,
        final String command,
        final String result,
        final String cause,
        final long durationNs,
        final Caller caller)
    {
        addCommand(Event.Kind.COMMAND, market, command + ": " + result,
            CommandCode.REFUSED.name().equals(result) ? refusals.admit(cause, System.nanoTime()) : cause, durationNs, caller);
    }

    /** Queues a command event and wakes the writer, which fsyncs it immediately. Skips the event if the cause is null. */
    private void addCommand(
        final Event.Kind kind,
        final String market,
        final String what,
        final String cause,
        final long durationNs,
        final Caller caller)
    {
        if (null != cause)
        {
            queue.add(Event.of(node, kind, null == market ? List.of() : List.of(market), what, cause, durationNs)
                .withCaller(caller));
            LockSupport.unpark(writer);
        }
    }

    /** Waits until the writer has tried to write the events added so far. Only one thread at a time may wait. */
    private void awaitWrite()
    {
        final CountDownLatch written = new CountDownLatch(1);
        waiter.set(written);
        LockSupport.unpark(writer);
        try
        {
            if (!written.await(SYNC_TIMEOUT_MS, TimeUnit.MILLISECONDS))
            {
                log.log(WARNING, "WARNING an operator command starts before it is logged, because " + EventFile.NAME +
                    " was not fsynced within " + SYNC_TIMEOUT_MS + " ms; check the node's disk");
            }
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
        }
    }

    /** Sets the thread that calls {@link #write} periodically and parks in between. */
    void writer(final Thread thread)
    {
        writer = thread;
    }

    public void onStart(final long lastActivityMs)
    {
        final Event last = lastStartOrStop();
        final boolean hasStopped = null != last && Event.Kind.STOP.storedName().equals(last.kind());
        final long sinceMs = hasStopped ? last.timeMs() : lastActivityMs;
        add(Event.Kind.START, null, "started, pid " + ProcessHandle.current().pid(),
            null == last || hasStopped ? "" :
                "the previous run did not stop cleanly: the process was killed or crashed, or the machine failed",
            null == last ? 0 : TimeUnit.MILLISECONDS.toNanos(Math.max(0, System.currentTimeMillis() - sinceMs)));
        write();
    }

    private Event lastStartOrStop()
    {
        try
        {
            return file.last((event) -> !Event.Kind.REFUSED.storedName().equals(event.kind())).orElse(null);
        }
        catch (final IOException ex)
        {
            return null;
        }
    }

    /** Records the first failure, which is logged as the cause when the node stops. */
    public void onFailure(final String why)
    {
        failure = null == failure ? why : failure;
    }

    public void onStop()
    {
        add(Event.Kind.STOP, null, "stopped", null == failure ? "shutdown was requested" : failure, System.nanoTime() - startNs);
        write();
    }

    /** Returns why events cannot be written, or null if they can. */
    String writeError()
    {
        return writeError;
    }

    /** Writes the queued events. Only one thread at a time may call this. */
    void write()
    {
        // Read first, so that the events that it awaits are already queued.
        final CountDownLatch written = waiter.getAndSet(null);
        writeQueued();
        if (null != written)
        {
            written.countDown();
        }
    }

    private void writeQueued()
    {
        for (Event event = queue.poll(); null != event; event = queue.poll())
        {
            if (pending.size() < PENDING_MAX)
            {
                pending.add(event);
            }
        }

        try
        {
            if (!pending.isEmpty())
            {
                file.append(pending);
                pending.clear();
                writeError = null;
            }
        }
        catch (final IOException ex)
        {
            if (null == writeError)
            {
                writeError = "the event log cannot be written, so events are buffered in memory: " + ex.getMessage();
                log.log(WARNING, "WARNING " + writeError);
            }
        }
    }
}
