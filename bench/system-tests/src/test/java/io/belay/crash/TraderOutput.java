package io.belay.crash;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The acknowledgements that a {@link RemoteTraderProgram} has printed. */
final class TraderOutput
{
    private final List<Ack> acks = new ArrayList<>();
    private long longestPauseNs;
    private long steadySinceNs;

    record Ack(long number, long txid, int w, long timeNs)
    {
    }

    /** Returns whether the line is an acknowledgement. */
    synchronized boolean parse(final String line)
    {
        final String[] fields = line.split(" ", -1);
        if (5 != fields.length || !"DURABLE".equals(fields[1]))
        {
            return false;
        }

        final Ack ack =
            new Ack(Long.parseLong(fields[0]), Long.parseLong(fields[2]), Integer.parseInt(fields[3]), Long.parseLong(fields[4]));
        longestPauseNs = acks.isEmpty() ? 0 : Math.max(longestPauseNs, ack.timeNs() - last().timeNs());
        steadySinceNs = acks.isEmpty() || ack.w() != last().w() ? ack.timeNs() : steadySinceNs;

        return acks.add(ack);
    }

    synchronized int count()
    {
        return acks.size();
    }

    synchronized Ack last()
    {
        return acks.get(acks.size() - 1);
    }

    /** Returns for how long the acknowledgements have had the W of the last one. */
    synchronized long steadyDurationNs()
    {
        return last().timeNs() - steadySinceNs;
    }

    synchronized List<Ack> all()
    {
        return List.copyOf(acks);
    }

    /** Returns the longest time between two acknowledgements since the previous call. */
    synchronized long takeLongestPauseMs()
    {
        final long ms = TimeUnit.NANOSECONDS.toMillis(longestPauseNs);
        longestPauseNs = 0;

        return ms;
    }
}
