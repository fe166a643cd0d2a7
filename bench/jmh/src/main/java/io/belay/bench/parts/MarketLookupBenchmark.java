package io.belay.bench.parts;

import java.util.SplittableRandom;

import io.belay.journal.MarketHistory;
import io.belay.journal.Markets;
import io.belay.wire.MarketId;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;

/**
 * Measures looking up a market by the id that every message carries. The order is random, to defeat prefetching.
 */
public class MarketLookupBenchmark extends PartBenchmark
{
    private static final int LOOKUPS = 1 << 16;
    private static final long SEED = 42;

    /** Number of markets. */
    @Param({"1", "1000", "100000"})
    public int markets;

    private final Markets known = new Markets();
    private final long[] lookupIds = new long[LOOKUPS];
    private int next;

    /** Creates the markets and the random sequence of ids to look up. */
    @Setup
    public void fill()
    {
        final long[] ids = new long[markets];
        for (int i = 0; i < markets; i++)
        {
            ids[i] = MarketId.of("MARKET-" + i);
            known.getOrCreate(ids[i]);
        }

        final SplittableRandom random = new SplittableRandom(SEED);
        for (int i = 0; i < LOOKUPS; i++)
        {
            lookupIds[i] = ids[random.nextInt(markets)];
        }
    }

    /**
     * Looks up a market and returns its last position, so that the market's state is accessed too.
     */
    @Benchmark
    public long find()
    {
        final MarketHistory history = known.get(lookupIds[next++ & (LOOKUPS - 1)]);

        return history.lastPosition();
    }
}
