package io.belay.bench.demo;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * The parameters of a demo run.
 *
 * @param orders  the file of order events, or null for synthetic events.
 * @param events  the number of events in that file; 0 for synthetic events.
 * @param seed    the seed for synthetic events.
 * @param count   the number of events to send.
 * @param rate    events per second: the fixed rate, or the average rate of synthetic events.
 * @param speed   the speed-up factor for the events' own timestamps; 0 for a fixed rate.
 * @param asap    whether events are sent as fast as they are accepted.
 * @param markets the names of the markets.
 * @param out     the output directory.
 * @param keep    whether the journals are kept in the output directory.
 * @param fault   the fault to inject in the middle of the run.
 * @param readers the number of readers that follow the markets during the run.
 * @param sealed  whether each node has its own media driver, with encrypted links.
 */
record DemoConfig(
    Path orders,
    int events,
    long seed,
    int count,
    double rate,
    double speed,
    boolean asap,
    List<String> markets,
    Path out,
    boolean keep,
    Fault fault,
    int readers,
    boolean sealed)
{
    private static final int WARMUP_DIVISOR = 5;
    private static final double RATE_TOLERANCE = 0.95;

    DemoConfig
    {
        markets = List.copyOf(markets);
    }

    /** Returns the number of initial events that are excluded from the latency statistics, to allow for JIT compilation. */
    int warmup()
    {
        return count / WARMUP_DIVISOR;
    }

    /**
     * Returns the maximum number of events to send before the fault. The rest wait, so that the fault happens mid-run even on a
     * slow machine.
     */
    int countBeforeFault()
    {
        return Fault.NONE == fault ? count : count - count / 4;
    }

    /** Returns the intended average rate in events per second, or 0 if there is none. */
    double targetRate()
    {
        return asap ? 0 : speed > 0 ? null == orders ? rate * speed : 0 : rate;
    }

    boolean isRateMissed(final double sentRate)
    {
        return sentRate < RATE_TOLERANCE * targetRate();
    }

    /** Returns the number of times the file is sent in each market, counting a partial last pass; 0 for synthetic events. */
    int rounds()
    {
        return 0 == events ? 0 : (countPerMarket() + events - 1) / events;
    }

    private int countPerMarket()
    {
        return (count + markets.size() - 1) / markets.size();
    }

    String flowText()
    {
        if (null == orders)
        {
            return "synthetic order events, seed " + seed;
        }

        final String times = 1 == rounds() ? "" :
            String.format(Locale.ROOT, ", repeated %,d times with new order ids", rounds());
        final String spacing = asap ? ", ignoring their timestamps" : speed > 0 ? "" : ", spaced evenly";
        final String part = countPerMarket() < events ? String.format(Locale.ROOT, "the first %,d of ", countPerMarket()) : "";

        return String.format(Locale.ROOT, "%s%,d events from %s%s%s", part, events, orders, times, spacing);
    }

    String paceText()
    {
        if (asap)
        {
            return "as fast as they are acknowledged (closed loop)";
        }

        if (speed > 0)
        {
            return (null == orders ? String.format(Locale.ROOT, "in bursts, %,.0f/s on average", rate * speed) :
                String.format(Locale.ROOT, "at %s times their own speed", Double.toString(speed).replaceAll("\\.0$", ""))) +
                " (open loop)";
        }

        return String.format(Locale.ROOT, "evenly at %,.0f/s (open loop)", rate);
    }
}
