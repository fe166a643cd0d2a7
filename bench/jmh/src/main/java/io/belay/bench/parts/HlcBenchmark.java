package io.belay.bench.parts;

import io.belay.clock.HybridLogicalClock;
import org.agrona.concurrent.SystemEpochClock;
import org.openjdk.jmh.annotations.Benchmark;

/**
 * What stamping a frame costs, the look at this machine's clock included.
 */
public class HlcBenchmark extends PartBenchmark
{
    private final HybridLogicalClock clock = new HybridLogicalClock(SystemEpochClock.INSTANCE);
    private long last;

    /**
     * @return a stamp above all before it.
     */
    @Benchmark
    public long next()
    {
        final long stamp = clock.next();
        if (stamp <= last)
        {
            throw new IllegalStateException(stamp + " does not follow " + last);
        }

        last = stamp;

        return stamp;
    }

    /**
     * Takes in what another node has said, as an owner does when a replica states what it holds.
     *
     * @return whether it was taken.
     */
    @Benchmark
    public boolean observe()
    {
        return clock.observe(clock.last());
    }
}
