package io.belay.node;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

import io.belay.node.history.Event;
import io.belay.node.history.EventFile;

/** Takes a node's events from any thread, and writes them on one that may wait for the disk. */
public final class NodeHistory
{
    /** While the disk takes none. Later ones are left out. */
    private static final int WAITING_MAX = 100_000;

    private final String node;
    private final EventFile file;
    private final PrintStream err;
    private final Queue<Event> queue = new ConcurrentLinkedQueue<>();
    private final List<Event> waiting = new ArrayList<>();
    private final long startNs = System.nanoTime();
    private volatile String failure;
    private boolean isRefused;

    NodeHistory(final NodeConfig config, final PrintStream err)
    {
        node = config.self().name();
        file = new EventFile(config.directory());
        this.err = err;
    }

    /**
     * Notes why a node did not start, if one has ever run in its directory: any other is left as it is.
     *
     * @param directory of the node.
     * @param why       for people.
     */
    public static void refuse(final Path directory, final String why)
    {
        try (NodeMarkFile mark = NodeMarkFile.open(directory))
        {
            new EventFile(directory)
                .appendOnce(Event.of(mark.nodeName(), Event.Kind.REFUSED, List.of(), "did not start", String.valueOf(why), 0));
        }
        catch (final IOException | RuntimeException ignore)
        {
            // The refusal itself is what its caller tells.
        }
    }

    /** When the node that ran in a directory before was last at work; 0 when none has. */
    static long lastActivityMs(final Path directory)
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
        queue.add(Event.of(node, kind, null == market ? List.of() : List.of(market), what, cause, durationNs));
    }

    void onStart(final long lastActivityMs)
    {
        final Event last = lastStartOrStop();
        final boolean hasStopped = null != last && Event.Kind.STOP.word().equals(last.kind());
        final long sinceMs = hasStopped ? last.timeMs() : lastActivityMs;
        add(Event.Kind.START, null, "started, pid " + ProcessHandle.current().pid(),
            null == last || hasStopped ? "" : "it had died: killed, crashed, or with its machine",
            null == last ? 0 : TimeUnit.MILLISECONDS.toNanos(Math.max(0, System.currentTimeMillis() - sinceMs)));
        write();
    }

    private Event lastStartOrStop()
    {
        try
        {
            return file.newest().stream().filter((event) -> !Event.Kind.REFUSED.word().equals(event.kind()))
                .reduce((earlier, later) -> later).orElse(null);
        }
        catch (final IOException ex)
        {
            return null;
        }
    }

    /** It will end for that. */
    void onFailure(final String why)
    {
        failure = null == failure ? why : failure;
    }

    void onStop()
    {
        add(Event.Kind.STOP, null, "stopped", null == failure ? "it was told to" : failure, System.nanoTime() - startNs);
        write();
    }

    /** By one thread at a time. */
    void write()
    {
        for (Event event = queue.poll(); null != event; event = queue.poll())
        {
            if (waiting.size() < WAITING_MAX)
            {
                waiting.add(event);
            }
        }

        try
        {
            if (!waiting.isEmpty())
            {
                file.append(waiting);
                waiting.clear();
                isRefused = false;
            }
        }
        catch (final IOException ex)
        {
            if (!isRefused)
            {
                err.println("belay: WARNING the history cannot be written, and waits in memory: " + ex.getMessage());
            }

            isRefused = true;
        }
    }
}
