package io.belay.bench.command;

import java.util.ArrayList;
import java.util.List;

import io.belay.bench.load.LoadPlan;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The {@code belay bench sweep} command: measures latency at a series of rates.
 */
@Command(
    name = "sweep",
    description = "Measures open-loop latency at a series of rates. The rate at which latency rises sharply is the machine's " +
        "capacity.")
final class SweepCommand extends BelayBench
{
    private static final long SETTLE_NS = 500_000_000L;

    @Option(names = "--rates", paramLabel = "N,N", split = ",",
        defaultValue = "1000,2000,5000,10000,20000,50000,100000,150000",
        description = "Rates in frames per second. Default: ${DEFAULT-VALUE}.")
    private double[] rates;

    @Override
    List<LoadPlan> plans()
    {
        final List<LoadPlan> plans = new ArrayList<>(List.of(warmup(), openWarmup()));
        for (final double each : rates)
        {
            plans.add(LoadPlan.open(each, bytes, SETTLE_NS, duration.ns()).over(markets));
        }

        return plans;
    }
}
