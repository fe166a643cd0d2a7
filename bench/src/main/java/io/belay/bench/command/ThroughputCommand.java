package io.belay.bench.command;

import java.util.ArrayList;
import java.util.List;

import io.belay.bench.load.LoadPlan;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The {@code belay bench throughput} command: measures throughput in a closed loop.
 */
@Command(
    name = "throughput",
    description = "Measures acknowledged appends per second, with a fixed number of appends in flight (closed loop).")
final class ThroughputCommand extends BelayBench
{
    private static final long SETTLE_NS = 500_000_000L;

    @Option(names = "--in-flight", paramLabel = "N,N", split = ",", defaultValue = "1,64,256",
        description = "Numbers of appends in flight, one measurement for each. Default: ${DEFAULT-VALUE}.")
    private int[] inFlight;

    @Override
    List<LoadPlan> plans()
    {
        final List<LoadPlan> plans = new ArrayList<>(List.of(warmup()));
        for (final int each : inFlight)
        {
            plans.add(LoadPlan.closed(each, bytes, SETTLE_NS, duration.ns()).over(markets));
        }

        return plans;
    }
}
