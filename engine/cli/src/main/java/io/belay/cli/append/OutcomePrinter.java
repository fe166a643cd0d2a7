package io.belay.cli.append;

import java.io.PrintWriter;

import io.belay.client.Held;
import io.belay.client.HeldHandler;
import io.belay.client.Outcome;
import io.belay.client.OutcomeKind;
import io.belay.client.RefusalCode;
import io.belay.support.process.OutputPipeMonitor;
import io.belay.support.text.JsonLine;

/**
 * Prints the outcome of each append on one line, including the time to its early acknowledgement if one was received.
 */
final class OutcomePrinter implements HeldHandler
{
    private final PrintWriter out;
    private final boolean isJson;
    private final JsonLine json = new JsonLine();
    private boolean isHeld;
    private long heldTimeNs;

    OutcomePrinter(final PrintWriter out, final boolean isJson)
    {
        this.out = out;
        this.isJson = isJson;
    }

    /** Prints the refusal of a line that was not sent because it exceeds the maximum frame length. */
    void printTooLong(final long line)
    {
        if (isJson)
        {
            beginJson(line, OutcomeKind.REFUSED, RefusalCode.FRAME_TOO_LONG);
        }

        write(isJson ? json.take() : "REFUSED FRAME_TOO_LONG line=" + line);
    }

    @Override
    public void onHeld(final Held held)
    {
        isHeld = held.isEarly();
        heldTimeNs = held.receiveTimeNs();
    }

    /**
     * Prints the outcome of an append that started at {@code startNs} and has just completed. The given reason is printed only if
     * the outcome is UNKNOWN.
     */
    void print(final Outcome outcome, final long line, final long startNs, final String unknownReason)
    {
        final long latencyNs = System.nanoTime() - startNs;
        final long heldNs = heldTimeNs - startNs;
        write(isJson ? json(outcome, line, latencyNs, heldNs, unknownReason) :
            text(outcome, line, latencyNs, unknownReason) + (isHeld ? " held-us=" + heldNs / 1000 : ""));
        isHeld = false;
    }

    /** Returns whether the output has been closed by its reader. */
    boolean isClosed()
    {
        return OutputPipeMonitor.isClosed(out);
    }

    private static String text(
        final Outcome outcome, final long line, final long latencyNs, final String unknownReason)
    {
        if (outcome.isDurable())
        {
            return "DURABLE txid=" + outcome.txid() + " w=" + outcome.w() + " us=" + latencyNs / 1000;
        }

        return outcome.kind() + " " + (outcome.isUnknown() ? unknownReason : outcome.code()) + " line=" + line;
    }

    private String json(final Outcome outcome, final long line, final long latencyNs, final long heldNs,
        final String unknownReason)
    {
        beginJson(line, outcome.kind(), outcome.code());
        if (outcome.isUnknown())
        {
            json.text("why", unknownReason);
        }

        json.number("txid", outcome.txid());
        json.number("epoch", outcome.epoch());
        json.begin("hlc").append(outcome.hlc()); // Unlike number(), always prints hlcText, even for small values.
        json.text("hlcText", Long.toString(outcome.hlc()));
        json.number("w", outcome.w());
        json.number("latencyNs", latencyNs);
        if (isHeld)
        {
            json.number("heldNs", heldNs);
        }

        return json.take();
    }

    private void beginJson(final long line, final OutcomeKind kind, final RefusalCode code)
    {
        json.number("line", line);
        json.text("outcome", kind.toString());
        json.text("code", code.toString());
    }

    private void write(final String text)
    {
        out.println(text);
        out.flush();
    }
}
