package io.belay.crash;

import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What a {@code belay read} of one market has printed over all its lives: each txid behind the one before. */
final class Frames implements Consumer<String>
{
    private static final Pattern FRAME = Pattern.compile("\\S+ \\S+ txid=(\\d+) .*");

    private long txid;
    private String gap = "";

    @Override
    public synchronized void accept(final String line)
    {
        final Matcher frame = FRAME.matcher(line);
        if (frame.matches())
        {
            final long next = Long.parseLong(frame.group(1));
            gap = next > txid + 1 && gap.isEmpty() ? "txid " + next + " came behind " + txid : gap;
            txid = Math.max(txid, next); // What a killed one has printed last may come again.
        }
    }

    synchronized long txid()
    {
        return txid;
    }

    /** The first txids that were passed over, in words. */
    synchronized String gap()
    {
        return gap;
    }
}
