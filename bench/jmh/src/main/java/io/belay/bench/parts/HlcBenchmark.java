package io.belay.bench.parts;

import io.belay.clock.HybridLogicalClock;
import org.agrona.concurrent.SystemEpochClock;
import org.openjdk.jmh.annotations.Benchmark;

/**
 * Measures the cost of timestamping a frame, including the read of the system clock.
 */
public class HlcBenchmark extends PartBenchmark
{
    private final HybridLogicalClock clock = new HybridLogicalClock(SystemEpochClock.INSTANCE);
    private long last;

    /**
     * Returns a timestamp that is greater than all previous ones.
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
     * Merges a timestamp from another node, as an owner does when a replica reports its status.
     *
     * @return whether the clock accepted the timestamp.
     */
    @Benchmark
    public boolean observe()
    {
        return clock.observe(clock.last());
    }
}
