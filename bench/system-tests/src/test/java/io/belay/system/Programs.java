package io.belay.system;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Programs that some tests need, and are skipped without. */
final class Programs
{
    /** The alert rules, the Grafana dashboard and their neighbours. */
    static final Path MONITORING = Path.of("../../scripts/package/monitoring");

    private Programs()
    {
    }

    static void assumeInstalled(final String program)
    {
        assumeTrue(
            Stream.of(System.getenv("PATH").split(":", -1)).anyMatch((path) -> Files.isExecutable(Path.of(path, program))),
            program + " is not installed");
    }
}
