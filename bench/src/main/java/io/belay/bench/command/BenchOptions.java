package io.belay.bench.command;

import io.belay.bench.run.Duration;
import io.belay.bench.run.SystemOptions;
import io.belay.bench.system.BelaySettings;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * What all benchmarks of Belay have in common.
 */
final class BenchOptions
{
    @Option(names = "--bytes", paramLabel = "N", defaultValue = "256",
        description = "Length of each frame's payload. Default: ${DEFAULT-VALUE}.")
    int bytes;

    @Option(names = "--markets", paramLabel = "N", defaultValue = "1",
        description = "Markets, which the frames go to in turn. Default: ${DEFAULT-VALUE}.")
    int markets;

    @Option(names = "--warmup", paramLabel = "TIME", defaultValue = "12s", converter = Duration.class,
        description = "Load before each run's measurements, so that the JVMs have compiled. Default: ${DEFAULT-VALUE}.")
    Duration warmup;

    @Option(names = "--duration", paramLabel = "TIME", defaultValue = "5s", converter = Duration.class,
        description = "Of each measurement. Default: ${DEFAULT-VALUE}.")
    Duration duration;

    @Option(names = "--rounds", paramLabel = "N", defaultValue = "1",
        description = "How often all is done again, with new processes. Default: ${DEFAULT-VALUE}.")
    int rounds;

    @Option(names = "--client-idle", paramLabel = "NAME", defaultValue = "wait",
        description = "What the client does while it waits: wait (as the nodes do), yield, adaptive or spin. " +
            "Default: ${DEFAULT-VALUE}.")
    String clientIdle;

    @Mixin
    SystemOptions system;

    @Option(names = "--keep", description = "Keeps the journals.")
    boolean keep;

    BelaySettings settings()
    {
        return system.settings(clientIdle, markets);
    }
}
