package io.belay.crash;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks that {@code belay read} prints the txids of one market without a gap, across its restarts. */
final class ReaderOutput
{
    private static final Pattern FRAME = Pattern.compile("\\S+ \\S+ txid=(\\d+) .*");

    private long txid;
    private String gap = "";

    /** Returns whether the line is a frame. */
    synchronized boolean parse(final String line)
    {
        final Matcher frame = FRAME.matcher(line);
        if (!frame.matches())
        {
            return false;
        }

        final long next = Long.parseLong(frame.group(1));
        gap = next > txid + 1 && gap.isEmpty() ? "txid " + next + " followed " + txid : gap;
        txid = Math.max(txid, next); // After a kill, a reader may repeat its last frames.

        return true;
    }

    synchronized long txid()
    {
        return txid;
    }

    /** Returns a description of the first gap, or an empty string. */
    synchronized String gap()
    {
        return gap;
    }
}
