package io.belay.bench.compare;

import java.io.IOException;
import java.util.List;

import io.belay.bench.run.Benchmark;
import io.belay.bench.run.Findings;
import io.belay.bench.run.ProfileOption;
import io.belay.bench.run.QuickDefault;
import io.belay.bench.system.BelaySettings;
import io.belay.node.cli.ExitCodes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The {@code belay bench floor} command: measures the floor, which is the machine's raw latency for the I/O that an append needs.
 */
@Command(
    name = "floor",
    description = "Measures this machine's floor, the minimum latency of a replicated append: a write and fsync in two " +
        "concurrent processes, a UDP round trip, a shared memory round trip, and the sum of the three.",
    footerHeading = "%nExit status:%n",
    footer = "  0 success, 1 a measurement failed, 2 usage error, 70 internal error.")
public final class FloorCommand extends Benchmark
{
    private static final long WINDOW_NS = 2_000_000_000L;
    private static final long WARM_UP_LIMIT_NS = 30_000_000_000L;
    private static final long QUICK_WARM_UP_LIMIT_NS = 4_000_000_000L;
    private static final int RATE = 5000;

    @QuickDefault("1")
    @Option(names = "--rounds", paramLabel = "N", defaultValue = "3", description = "Number of rounds. Default: " +
        "${DEFAULT-VALUE}.")
    private int rounds;

    @Option(names = "--bytes", paramLabel = "N", defaultValue = "256",
        description = "Record size in bytes. Default: ${DEFAULT-VALUE}.")
    private int bytes;

    @Option(names = "--profile", paramLabel = "NAME", defaultValue = "dev", converter = ProfileOption.class,
        description = "Media driver profile: dev, frugal, low-latency or throughput. Default: ${DEFAULT-VALUE}. " +
            "A profile that needs spare cores is used even if this machine has too few.")
    private String profile;

    @Override
    protected int measure(final Findings found) throws IOException, InterruptedException
    {
        final BelaySettings settings = new BelaySettings(profile, "yield", 1, List.of());
        final Comparison comparison = new Comparison(found, found.isQuick() ? QUICK_WARM_UP_LIMIT_NS : WARM_UP_LIMIT_NS);
        final Loads loads = new Loads(List.of(bytes), List.of(1), List.of(RATE), WINDOW_NS);
        final List<Contender> floors = new Contenders(settings, loads, false).floors();
        found.announce(comparison.seconds(floors, rounds));
        for (final Contender floor : floors)
        {
            comparison.run(List.of(floor), 1, rounds);
        }

        found.revise(FloorSum::added);
        found.measurements().stream().filter((each) -> FloorSum.NAME.equals(each.system())).forEach(found.screen()::measurement);
        write(found.file(profile, rounds, List.of()));

        return found.failures().isEmpty() ? ExitCodes.OK : ExitCodes.NEGATIVE;
    }
}
