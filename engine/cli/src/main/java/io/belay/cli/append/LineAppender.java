package io.belay.cli.append;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

import io.belay.client.BelayClient;
import io.belay.client.BelayException;
import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.client.OutcomeKind;
import io.belay.node.cli.ExitCodes;
import io.belay.support.process.ShutdownHook;
import io.belay.support.thread.Interrupts;
import io.belay.transport.AeronStreams;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Appends lines one at a time and prints each outcome. Stops at the end of the input, when the node is lost, when standard output
 * is closed, or, if requested, at the first line that is not durable.
 */
final class LineAppender
{
    private static final long SHUTDOWN_TIMEOUT_S = 5;

    private final BelayClient client;
    private final OutcomePrinter printer;
    private final PrintWriter err;
    private final boolean stopsOnFailure;
    private final Map<OutcomeKind, Long> counts = new EnumMap<>(OutcomeKind.class);
    private final UnsafeBuffer buffer = new UnsafeBuffer();
    /** Locked while an append is in flight, so that the shutdown hook reports accurate counts. */
    private final ReentrantLock appendLock = new ReentrantLock();
    private long lineNumber;
    private boolean isLineSent = true;
    private boolean isEndOfInput;
    private boolean isSummaryPrinted;

    /**
     * @param client   the client to append with.
     * @param printer  prints the outcomes.
     * @param err      receives a summary unless all lines are durable.
     * @param stopsOnFailure whether to stop at the first line that is not durable.
     */
    LineAppender(
        final BelayClient client, final OutcomePrinter printer, final PrintWriter err, final boolean stopsOnFailure)
    {
        this.client = client;
        this.printer = printer;
        this.err = err;
        this.stopsOnFailure = stopsOnFailure;
    }

    /** Appends the lines, and returns the exit status. */
    int run(final String marketName, final ByteLineReader lines)
    {
        final ShutdownHook shutdownHook = new ShutdownHook("belay-append-end", this::onShutdown);
        shutdownHook.register();
        try
        {
            return appendAll(marketName, lines);
        }
        finally
        {
            shutdownHook.close();
            appendLock.lock();
            try
            {
                printSummary();
            }
            finally
            {
                appendLock.unlock();
            }
        }
    }

    /**
     * Runs as a shutdown hook, possibly while the main thread waits for input. Never releases the lock, so that no further line
     * is sent after the summary.
     */
    private void onShutdown()
    {
        // The output may be blocked forever.
        if (Interrupts.await(() -> appendLock.tryLock(SHUTDOWN_TIMEOUT_S, TimeUnit.SECONDS)))
        {
            printSummary();
        }
    }

    private int appendAll(final String marketName, final ByteLineReader lines)
    {
        try
        {
            appendAll(client.market(marketName), lines);
            if (!isEndOfInput && !client.isUsable())
            {
                return reportNodeLoss(nodeLossMessage());
            }
        }
        catch (final IOException ex)
        {
            err.println("belay: line " + (lineNumber + 1) + " cannot be read: " + ex.getMessage());

            return ExitCodes.PRECONDITION;
        }
        catch (final BelayException ex)
        {
            if (BelayException.Code.NODE_LOST != ex.code() && BelayException.Code.DRIVER_LOST != ex.code())
            {
                isSummaryPrinted = 0 == lineNumber; // An error about the market needs no summary.
                throw ex;
            }

            return reportNodeLoss(!client.isUsable() ? nodeLossMessage() : ex.getMessage() +
                ". Restart the owner, or make another node the owner with 'belay promote'");
        }

        return !isEndOfInput && printer.isClosed() ? ExitCodes.OUTPUT_CLOSED :
            isAllDurable() ? ExitCodes.OK : ExitCodes.NOT_DURABLE;
    }

    private String nodeLossMessage()
    {
        return client.wasPaused() ? AeronStreams.PAUSED + "; check 'belay status'" :
            "node '" + client.nodeName() + "' or its media driver has stopped; restart it";
    }

    private void appendAll(final Market market, final ByteLineReader lines) throws IOException
    {
        boolean shouldContinue = true;
        while (shouldContinue)
        {
            final byte[] line = lines.next();
            if (null == line)
            {
                isEndOfInput = true;
                return;
            }

            appendLock.lock();
            try
            {
                shouldContinue = append(market, line, lines.isTooLong()) && !printer.isClosed();
            }
            finally
            {
                appendLock.unlock();
            }
        }
    }

    /** Appends one line, and returns whether to continue with the next. */
    private boolean append(final Market market, final byte[] line, final boolean isTooLong)
    {
        lineNumber++;
        isLineSent = false;
        client.poll(); // The node may have been lost while this thread waited for input.
        if (!client.isUsable())
        {
            return false;
        }

        final OutcomeKind kind = isTooLong ? rejectTooLong() : append(market, line);
        isLineSent = true;
        counts.merge(kind, 1L, Long::sum);

        return (OutcomeKind.DURABLE == kind || !stopsOnFailure) && client.isUsable();
    }

    private OutcomeKind rejectTooLong()
    {
        printer.printTooLong(lineNumber);

        return OutcomeKind.REFUSED;
    }

    private OutcomeKind append(final Market market, final byte[] line)
    {
        buffer.wrap(line);
        final long startNs = System.nanoTime(); // Measured here, because the client may send the frame more than once.
        final Outcome outcome = market.appendAndAwait(buffer, 0, line.length);
        printer.print(outcome, lineNumber, startNs, client.isUsable() ? "timeout" : "node gone");

        return outcome.kind();
    }

    private int reportNodeLoss(final String loss)
    {
        err.println("belay: " + loss + ". Then append the remaining lines");

        return ExitCodes.UNREACHABLE;
    }

    /** Prints the counts of outcomes, at most once, unless the whole input was appended durably. */
    private void printSummary()
    {
        if (!isSummaryPrinted && !(isEndOfInput && isAllDurable()))
        {
            err.println("belay: " + count(OutcomeKind.DURABLE) + " DURABLE, " + count(OutcomeKind.UNKNOWN) +
                " UNKNOWN, " + count(OutcomeKind.REFUSED) + " REFUSED; " + (isEndOfInput ? "all input was processed" :
                "line " + (isLineSent ? lineNumber + 1 : lineNumber) + " and later lines were not sent") +
                (0 == count(OutcomeKind.UNKNOWN) ? "" : ". An UNKNOWN line may have been stored: check with 'belay dump' " +
                "before you append it again. With a longer --timeout, 'belay append' retries the line itself without creating " +
                "a duplicate, unless the media driver has stopped"));
        }

        isSummaryPrinted = true;
        err.flush();
    }

    private boolean isAllDurable()
    {
        return 0 == count(OutcomeKind.UNKNOWN) + count(OutcomeKind.REFUSED);
    }

    private long count(final OutcomeKind kind)
    {
        return counts.getOrDefault(kind, 0L);
    }
}
