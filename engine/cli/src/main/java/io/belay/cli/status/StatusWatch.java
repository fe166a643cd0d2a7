package io.belay.cli.status;

import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.belay.cli.common.Terminal;
import io.belay.node.ConfigException;
import io.belay.node.NodeStatus;
import io.belay.node.status.ObservedReplica;
import io.belay.support.process.OutputPipeMonitor;
import io.belay.support.thread.Interrupts;

/**
 * Implements {@code belay status --watch}: samples a node's status periodically and prints it with rates. If the node stops, the
 * watch waits for it to restart. Not thread-safe.
 */
public final class StatusWatch
{
    private final Supplier<NodeStatus> source;
    private final MarketSelection selection;
    private final Supplier<Terminal> terminal;
    private final boolean isJson;
    private final int rowsMax;
    private final PrintWriter out;
    private NodeStatus last;
    private long lastNs;

    /**
     * Creates a watch.
     *
     * @param source    reads the node's status; throws while the node's files are being replaced.
     * @param selection the markets to show.
     * @param terminal  returns the current terminal; called before each update, because the terminal may have been resized.
     * @param isJson    whether to print one JSON object per update instead of text.
     * @param rowsMax   the maximum number of lines per update, or 0 for the height of the terminal.
     * @param out       the output.
     */
    StatusWatch(
        final Supplier<NodeStatus> source,
        final MarketSelection selection,
        final Supplier<Terminal> terminal,
        final boolean isJson,
        final int rowsMax,
        final PrintWriter out)
    {
        this.source = source;
        this.selection = selection;
        this.terminal = terminal;
        this.isJson = isJson;
        this.rowsMax = rowsMax;
        this.out = out;
    }

    /**
     * Prints updates until the count is reached, the thread is interrupted, or the output is closed.
     *
     * @param intervalNs the pause between updates, in nanoseconds.
     * @param count      the number of updates, or 0 for no limit.
     * @return the last sample, or null if the last attempt to read the status failed.
     */
    NodeStatus run(final long intervalNs, final long count)
    {
        // A rate needs two samples. On a terminal, display the first sample while waiting for the second.
        final Terminal first = terminal.get();
        if (first.isScreen())
        {
            first.clear(out);
            printUpdate(first);
        }
        else
        {
            sample();
        }

        for (long updateCount = 0; (0 == count || updateCount < count) && pause(intervalNs) && !isOutClosed(); updateCount++)
        {
            printUpdate(terminal.get());
        }

        return last;
    }

    /**
     * Sleeps for the whole interval, however long the previous update took, because rates over a shorter time would be noisy.
     * Returns false if the thread was interrupted.
     */
    public static boolean pause(final long intervalNs)
    {
        return Interrupts.runUntilInterrupted(() -> TimeUnit.NANOSECONDS.sleep(intervalNs));
    }

    /**
     * Returns whether the output has been closed, as when it is piped into {@code head} and that has exited.
     */
    boolean isOutClosed()
    {
        return OutputPipeMonitor.isClosed(out);
    }

    /** Samples the node's status. Returns null on success, or else the reason why the status cannot be read. */
    private String sample()
    {
        try
        {
            last = source.get();
            lastNs = System.nanoTime();

            return null;
        }
        catch (final ConfigException | IllegalStateException ex)
        {
            last = null;

            return ex.getMessage();
        }
    }

    private void printUpdate(final Terminal screen)
    {
        final NodeStatus before = last;
        final long beforeNs = lastNs;
        final String failure = sample();
        final StatusRates rates =
            null == failure ? StatusRates.between(before, last, lastNs - beforeNs) : StatusRates.UNKNOWN;
        final List<NodeStatus.Market> markets = null == failure ? selection.select(last, rates) : List.of();
        final List<ObservedReplica> replicas = null == failure ? ReplicaTable.read(last, markets) : List.of();
        if (isJson)
        {
            out.println(null == failure ? StatusJson.of(last, markets, replicas, rates) : StatusJson.unavailable(failure));
        }
        else
        {
            final int rows = rowsMax > 0 ? rowsMax : screen.rows();
            screen.draw(out, null == failure ?
                StatusScreen.of(last, markets, replicas, rates, selection.order(), screen.columns(), rows) :
                List.of("waiting for the node: " + failure));
        }

        out.flush();
    }
}
