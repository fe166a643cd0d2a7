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
 * Appends one line after the other and says how each ended, until there is none left, the node is gone, nobody reads how
 * they end, or one is not durable and that is where to stop.
 */
final class LineAppender
{
    private static final long FAREWELL_S = 5;

    private final BelayClient client;
    private final OutcomePrinter printer;
    private final PrintWriter err;
    private final boolean isToStop;
    private final Map<OutcomeKind, Long> counts = new EnumMap<>(OutcomeKind.class);
    private final UnsafeBuffer buffer = new UnsafeBuffer();
    /** Held while a line is under way, so that a process that is told to end says the truth about it. */
    private final ReentrantLock turn = new ReentrantLock();
    private long lineNumber;
    private boolean isLineSent = true;
    private boolean isEnd;
    private boolean isTold;

    /**
     * @param client   to append with.
     * @param printer  of outcomes.
     * @param err      told how far it came when not all lines are durable.
     * @param isToStop whether the first line that is not durable is the last one.
     */
    LineAppender(
        final BelayClient client, final OutcomePrinter printer, final PrintWriter err, final boolean isToStop)
    {
        this.client = client;
        this.printer = printer;
        this.err = err;
        this.isToStop = isToStop;
    }

    /** Appends lines. Answers the exit code. */
    int run(final String marketName, final ByteLines lines)
    {
        final ShutdownHook farewell = new ShutdownHook("belay-append-end", this::endEarly);
        farewell.register();
        try
        {
            return appendAll(marketName, lines);
        }
        finally
        {
            farewell.close();
            turn.lock();
            try
            {
                tellCounts();
            }
            finally
            {
                turn.unlock();
            }
        }
    }

    /** The process is told to end, maybe while it waits for a line. From here on none is sent. */
    private void endEarly()
    {
        if (Interrupts.await(() -> turn.tryLock(FAREWELL_S, TimeUnit.SECONDS))) // What it prints to may be blocked for good.
        {
            tellCounts();
        }
    }

    private int appendAll(final String marketName, final ByteLines lines)
    {
        try
        {
            appendAll(client.market(marketName), lines);
            if (!isEnd && !client.isUsable())
            {
                return tellLoss(gone());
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
                isTold = 0 == lineNumber; // What is wrong with the market says enough.
                throw ex;
            }

            return tellLoss(!client.isUsable() ? gone() : ex.getMessage() +
                ". Start the owner again, or let 'belay promote' make another node the owner");
        }

        return !isEnd && printer.isClosed() ? ExitCodes.OUTPUT_CLOSED :
            isAllDurable() ? ExitCodes.OK : ExitCodes.NOT_DURABLE;
    }

    private String gone()
    {
        return client.wasPaused() ? AeronStreams.PAUSED + "; check 'belay status'" :
            "node '" + client.nodeName() + "' or its media driver is gone; start it again";
    }

    private void appendAll(final Market market, final ByteLines lines) throws IOException
    {
        boolean isGoingOn = true;
        while (isGoingOn)
        {
            final byte[] line = lines.next();
            if (null == line)
            {
                isEnd = true;
                return;
            }

            turn.lock();
            try
            {
                isGoingOn = append(market, line, lines.isTooLong()) && !printer.isClosed();
            }
            finally
            {
                turn.unlock();
            }
        }
    }

    /** Answers whether there is sense in sending the next line. */
    private boolean append(final Market market, final byte[] line, final boolean isTooLong)
    {
        lineNumber++;
        isLineSent = false;
        client.poll(); // The line may have been long in coming, and the node may have gone meanwhile.
        if (!client.isUsable())
        {
            return false;
        }

        final OutcomeKind kind = isTooLong ? refuse() : append(market, line);
        isLineSent = true;
        counts.merge(kind, 1L, Long::sum);

        return (OutcomeKind.DURABLE == kind || !isToStop) && client.isUsable();
    }

    private OutcomeKind refuse()
    {
        printer.tooLong(lineNumber);

        return OutcomeKind.REFUSED;
    }

    private OutcomeKind append(final Market market, final byte[] line)
    {
        buffer.wrap(line);
        final long startNs = System.nanoTime(); // It may be sent more than once.
        final Outcome outcome = market.appendAndAwait(buffer, 0, line.length);
        printer.print(outcome, lineNumber, startNs, client.isUsable() ? "timeout" : "node gone");

        return outcome.kind();
    }

    private int tellLoss(final String loss)
    {
        err.println("belay: " + loss + ". Then append the rest");

        return ExitCodes.UNREACHABLE;
    }

    /** Says how far it came, where that is not to the end with all lines durable. */
    private void tellCounts()
    {
        if (!isTold && !(isEnd && isAllDurable()))
        {
            err.println("belay: " + count(OutcomeKind.DURABLE) + " DURABLE, " + count(OutcomeKind.UNKNOWN) +
                " UNKNOWN, " + count(OutcomeKind.REFUSED) + " REFUSED; " + (isEnd ? "no line is left" :
                "nothing from line " + (isLineSent ? lineNumber + 1 : lineNumber) + " on was sent") +
                (0 == count(OutcomeKind.UNKNOWN) ? "" : ". An UNKNOWN line may be stored: look with 'belay dump' before you " +
                "append it again. With a longer --timeout append sends it again itself, and it is stored once, unless " +
                "the media driver has ended"));
        }

        isTold = true;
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
