package io.belay.bench.result;

import java.util.Locale;

/**
 * The load that was applied to a system.
 *
 * @param kind     closed, open, open-bursts or open-file.
 * @param inFlight the number of requests in flight in a closed loop; 0 in an open loop.
 * @param rate     the scheduled requests per second; 0 in a closed loop.
 * @param burst    the number of requests scheduled together.
 * @param bytes    the request length.
 * @param markets  the number of markets over which the requests were distributed.
 * @param text     a human-readable description.
 */
public record Load(String kind, int inFlight, double rate, int burst, int bytes, int markets, String text)
{
    /** Supplies a default for a file that omits the text. */
    public Load
    {
        text = null == text ? key(kind, inFlight, rate, burst) : text;
    }

    /** Returns a short key for the load, such as closed-64 or open-5000. */
    public String key()
    {
        return key(kind, inFlight, rate, burst);
    }

    private static String key(final String kind, final int inFlight, final double rate, final int burst)
    {
        final String size = inFlight > 0 ? "-" + inFlight :
            rate > 0 ? "-" + String.format(Locale.ROOT, "%.1f", rate).replace(".0", "") : "";

        return kind + size + (burst > 1 ? "-burst-" + burst : "");
    }

    /**
     * Returns whether the load is a closed loop, with a fixed number of requests in flight instead of a fixed rate.
     */
    public boolean isClosed()
    {
        return "closed".equals(kind);
    }
}
