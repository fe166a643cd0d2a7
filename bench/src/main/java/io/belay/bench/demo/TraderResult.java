package io.belay.bench.demo;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.belay.bench.audit.Append;
import io.belay.bench.audit.History;

/**
 * The results of the sample trading process.
 *
 * @param acked      the number of acknowledged events.
 * @param unknown    the number of events that were not acknowledged.
 * @param refused    the number of attempts that the client resent automatically.
 * @param disordered the number of outcomes that were not in their market's txid order.
 * @param elapsedNs  the time from the first scheduled event to the last outcome, excluding the events that probed the markets.
 * @param sentRate   the average number of events sent per second.
 * @param stateHash  the state hash of the process's order books.
 * @param resting    the number of resting orders in those books.
 * @param pause      the effect of the fault, if any.
 */
record TraderResult(
    int acked,
    int unknown,
    long refused,
    long disordered,
    long elapsedNs,
    double sentRate,
    long stateHash,
    int resting,
    Interruption pause)
{
    /**
     * Computes the results from a history.
     *
     * @param history the history of the process, which has exited.
     * @param markets the number of markets. The process waits for one acknowledgement from each before it starts its schedule.
     * @param killNs  the time at which a node was killed, or 0.
     */
    static TraderResult of(final History history, final int markets, final long killNs)
    {
        final List<Append> appends = history.appends(0);
        final Set<Long> live = new HashSet<>();
        long startNs = 0;
        int prelude = 0;
        while (live.size() < markets && prelude < appends.size())
        {
            startNs = appends.get(prelude).endedNs();
            live.add(appends.get(prelude++).marketId());
        }

        final Map<Long, Append> lasts = new HashMap<>();
        long endNs = startNs;
        long disordered = 0;
        for (final Append append : appends)
        {
            if (append.isDurable())
            {
                final Append last = lasts.put(append.marketId(), append);
                disordered += null != last && (append.txid() <= last.txid() || append.endedNs() < last.endedNs()) ? 1 : 0;
                endNs = Math.max(endNs, append.endedNs());
            }
        }

        final int acked = (int)history.durableCount();
        final long elapsedNs = Math.max(1, endNs - startNs);
        final History.Totals sum = history.totals();

        return new TraderResult(
            acked, appends.size() - acked, sum.resent(), disordered, elapsedNs, (appends.size() - prelude) * 1e9 / elapsedNs,
            sum.stateHash(), sum.resting(), Interruption.of(appends, (int)sum.resent(), killNs));
    }
}
