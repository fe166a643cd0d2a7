package io.belay.node.runtime;

import io.belay.wake.ForwardingAgent;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Runs an agent, and refreshes its gauges on the same thread ten times a second. With many markets, each refresh covers only a
 * quarter of them, because their state has usually been evicted from the CPU cache.
 */
final class GaugedAgent extends ForwardingAgent
{
    static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int GAUGES_PER_REFRESH_MIN = 256;
    private static final int PARTS = 4;

    private final Agent agent;
    private final NanoClock clock;
    private final Supplier<List<Runnable>> source;
    private List<Runnable> gauges;
    private int next;
    private long nextNs;

    GaugedAgent(final Agent agent, final NanoClock clock, final List<Runnable> gauges)
    {
        this(agent, clock, () -> gauges);
    }

    /** Takes the gauges from a source at the start of each round. */
    GaugedAgent(final Agent agent, final NanoClock clock, final Supplier<List<Runnable>> source)
    {
        super(agent);
        this.agent = agent;
        this.clock = clock;
        this.source = source;
        nextNs = clock.nanoTime();
    }

    @Override
    public int doWork() throws Exception
    {
        final int work = agent.doWork();
        final long nowNs = clock.nanoTime();
        if (nowNs - nextNs >= 0)
        {
            nextNs = nowNs + INTERVAL_NS;
            gauges = 0 == next ? source.get() : gauges;
            final int end = Math.min(gauges.size(), next + Math.max(GAUGES_PER_REFRESH_MIN, gauges.size() / PARTS + 1));
            while (next < end) // The node's gauges come last, because they sum those of the markets.
            {
                gauges.get(next++).run();
            }

            next = end == gauges.size() ? 0 : end;
        }

        return work;
    }
}
