package io.belay.cli.append;

import java.io.PrintWriter;

import io.belay.client.Held;
import io.belay.client.HeldHandler;
import io.belay.client.Outcome;
import io.belay.support.process.OutputReader;

/**
 * Writes how appends ended, a line each, and when they were held if it has heard that.
 */
final class OutcomePrinter implements HeldHandler
{
    private final PrintWriter out;
    private final boolean isJson;
    private boolean isHeld;
    private long heldTimeNs;

    OutcomePrinter(final PrintWriter out, final boolean isJson)
    {
        this.out = out;
        this.isJson = isJson;
    }

    /** The client does not even send it. */
    void tooLong(final long line)
    {
        write(isJson ? "{\"line\":" + line + ",\"outcome\":\"REFUSED\",\"code\":\"FRAME_TOO_LONG\"}" :
            "REFUSED FRAME_TOO_LONG line=" + line);
    }

    @Override
    public void onHeld(final Held held)
    {
        isHeld = held.isEarly();
        heldTimeNs = held.receiveTimeNs();
    }

    /** The append began at that time, and has ended now. Why it is not known, should it be UNKNOWN. */
    void print(final Outcome outcome, final long line, final long startNs, final String whyUnknown)
    {
        final long latencyNs = System.nanoTime() - startNs;
        final long heldNs = heldTimeNs - startNs;
        write(isJson ? json(outcome, line, latencyNs, whyUnknown) + (isHeld ? ",\"heldNs\":" + heldNs + "}" : "}") :
            text(outcome, line, latencyNs, whyUnknown) + (isHeld ? " held-us=" + heldNs / 1000 : ""));
        isHeld = false;
    }

    /** Whether nobody reads what is printed any more. */
    boolean isClosed()
    {
        return OutputReader.isGone(out);
    }

    private static String text(
        final Outcome outcome, final long line, final long latencyNs, final String whyUnknown)
    {
        if (outcome.isDurable())
        {
            return "DURABLE txid=" + outcome.txid() + " w=" + outcome.w() + " us=" + latencyNs / 1000;
        }

        return outcome.kind() + " " + (outcome.isUnknown() ? whyUnknown : outcome.code()) + " line=" + line;
    }

    private static String json(
        final Outcome outcome, final long line, final long latencyNs, final String whyUnknown)
    {
        return "{\"line\":" + line + ",\"outcome\":\"" + outcome.kind() + "\",\"code\":\"" + outcome.code() +
            (outcome.isUnknown() ? "\",\"why\":\"" + whyUnknown : "") + "\",\"txid\":" + outcome.txid() +
            ",\"epoch\":" + outcome.epoch() + ",\"hlc\":" + outcome.hlc() + ",\"hlcText\":\"" + outcome.hlc() +
            "\",\"w\":" + outcome.w() + ",\"latencyNs\":" + latencyNs;
    }

    private void write(final String text)
    {
        out.println(text);
        out.flush();
    }
}
