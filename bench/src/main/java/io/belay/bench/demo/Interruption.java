package io.belay.bench.demo;

import java.util.List;
import java.util.stream.LongStream;

import io.belay.bench.audit.Append;

/**
 * The effect of a fault, as observed by the sample trading process.
 *
 * @param ackedBefore  the number of events acknowledged before the pause.
 * @param pauseStartNs the {@link System#nanoTime()} of the last acknowledgement before the pause.
 * @param pauseEndNs   the time of the first acknowledgement after the pause.
 * @param sentAgain    the number of retries, each with its original sequence number.
 * @param repeated     the number of retried events that the market had already stored, and deduplicated.
 * @param alone        the number of acknowledgements at W=1.
 */
record Interruption(int ackedBefore, long pauseStartNs, long pauseEndNs, int sentAgain, int repeated, int alone)
{
    static final Interruption NONE = new Interruption(0, 0, 0, 0, 0, 0);

    /** Takes as the pause the longest gap between consecutive acknowledgements that ended after the kill. */
    static Interruption of(final List<Append> appends, final int sentAgain, final long killNs)
    {
        final long faultNs = 0 == killNs ? Long.MAX_VALUE : killNs;
        long lastNs = ackNs(appends).filter((ns) -> ns <= faultNs).max().orElse(0);
        long startNs = lastNs;
        long endNs = lastNs;
        for (final long ns : ackNs(appends).filter((ns) -> ns > faultNs).sorted().toArray())
        {
            if (ns - lastNs > endNs - startNs)
            {
                startNs = lastNs;
                endNs = ns;
            }

            lastNs = ns;
        }

        final long beforeNs = startNs;

        return new Interruption((int)ackNs(appends).filter((ns) -> ns <= beforeNs).count(), startNs, endNs, sentAgain,
            (int)appends.stream().filter((append) -> append.isDurable() && append.isRepeated()).count(),
            (int)appends.stream().filter((append) -> append.isDurable() && 1 == append.w()).count());
    }

    private static LongStream ackNs(final List<Append> appends)
    {
        return appends.stream().filter(Append::isDurable).mapToLong(Append::endedNs);
    }
}
