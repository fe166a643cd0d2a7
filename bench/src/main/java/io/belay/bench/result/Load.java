package io.belay.bench.result;

import java.util.Locale;

/**
 * The load that was put on a system.
 *
 * @param kind     closed, open, open-bursts or open-file.
 * @param inFlight requests that awaited their answer in a closed loop; 0 in an open one.
 * @param rate     asked for, a second; 0 in a closed loop.
 * @param burst    requests due at one moment.
 * @param bytes    of a request.
 * @param markets  that they were spread over.
 * @param text     the same for people.
 */
public record Load(String kind, int inFlight, double rate, int burst, int bytes, int markets, String text)
{
    /** A file may leave out the text. */
    public Load
    {
        text = null == text ? key(kind, inFlight, rate, burst) : text;
    }

    /** The load in a word: closed-64, open-5000. */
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
     * @return whether a number of requests await their answer always, in place of a rate.
     */
    public boolean isClosed()
    {
        return "closed".equals(kind);
    }
}
