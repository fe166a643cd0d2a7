package io.belay.cli.status;

import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.belay.cli.common.Terminal;
import io.belay.node.ConfigException;
import io.belay.node.NodeStatus;
import io.belay.support.process.OutputReader;
import io.belay.support.thread.Interrupts;

/**
 * Looks at a node again and again, and shows each time what it is and how fast it goes. A node that stops is waited for.
 * Of one thread.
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
     * @param source    of what is seen; it throws while the node's files are being replaced.
     * @param selection of the markets to show.
     * @param terminal  asked before each picture, for people resize it.
     * @param isJson    whether one JSON object is written each time.
     * @param rowsMax   of a picture, 0 for what the terminal has.
     * @param out       to write to.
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
     * Runs until it has shown so many pictures, it is interrupted, or nobody reads them.
     *
     * @param intervalNs between two pictures.
     * @param count      of pictures, 0 for no end.
     * @return the last look, or null when the node could not be read then.
     */
    NodeStatus run(final long intervalNs, final long count)
    {
        // A rate needs two looks. Who sits at a screen is shown the first one while waiting for the second.
        final Terminal first = terminal.get();
        if (first.isScreen())
        {
            first.clear(out);
            show(first);
        }
        else
        {
            look();
        }

        for (long shown = 0; (0 == count || shown < count) && pause(intervalNs) && !isOutClosed(); shown++)
        {
            show(terminal.get());
        }

        return last;
    }

    /** From one look to the next, however long that took: rates over a shorter time would be chance. */
    public static boolean pause(final long intervalNs)
    {
        return Interrupts.runUntilInterrupted(() -> TimeUnit.NANOSECONDS.sleep(intervalNs));
    }

    /**
     * @return whether nobody reads any more what is written: the other end of a pipe may go, as head does.
     */
    boolean isOutClosed()
    {
        return OutputReader.isGone(out);
    }

    /** @return why the node cannot be read, or null when it was. */
    private String look()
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

    private void show(final Terminal screen)
    {
        final NodeStatus before = last;
        final long beforeNs = lastNs;
        final String why = look();
        final StatusRates rates =
            null == why ? StatusRates.between(before, last, lastNs - beforeNs) : StatusRates.UNKNOWN;
        if (isJson)
        {
            out.println(null == why ?
                StatusJson.of(last, selection.of(last, rates), rates) : StatusJson.waiting(why));
        }
        else
        {
            final int rows = rowsMax > 0 ? rowsMax : screen.rows();
            screen.draw(out, null == why ?
                StatusScreen.of(last, selection.of(last, rates), rates, selection.order(), screen.columns(), rows) :
                List.of("waiting for the node: " + why));
        }

        out.flush();
    }
}
