package io.belay.bench.peers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.bench.floor.PeerCommand;
import io.belay.bench.load.ChildResult;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.load.Specs;
import io.belay.bench.load.WholeBenchmark;
import io.belay.bench.result.BenchJson;
import io.belay.bench.result.Measurement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the assembled peer systems, each in its own process. Needs the packaged jars. */
@Timeout(300)
@WholeBenchmark
@Tag("slow")
class PeersAssemblyTest
{
    private static final Path ASSEMBLY = Path.of("target/peers").toAbsolutePath();
    private static final long WARMUP_NS = 100_000_000;
    private static final long WINDOW_NS = 1_000_000_000; // Long enough for a loaded machine.

    @TempDir
    private Path directory;

    @Test
    void shouldReportPeerStartupFailure() throws Exception
    {
        final Process process = start("zookeeper");

        assertTrue(process.inputReader().lines().anyMatch("FAILED unknown peer system 'zookeeper'"::equals));
        assertEquals(6, process.waitFor());
    }

    @Test
    void shouldExitAndCleanUpWhenParentExits() throws Exception
    {
        final Process process = start("bookkeeper");
        assertTrue(process.inputReader().lines().anyMatch((line) -> line.startsWith("READY")));

        process.getOutputStream().close();

        assertTrue(process.waitFor(60, TimeUnit.SECONDS));
        assertFalse(Files.exists(directory.resolve("data")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"aeron-cluster-0", "bookkeeper"})
    void shouldMeasureEachRequestedLoad(final String system) throws Exception
    {
        final Process process = start(system);
        process.outputWriter()
            .append(BenchJson.line(LoadPlan.closed(1, 256, WARMUP_NS, WINDOW_NS)) + "\n")
            .append(BenchJson.line(LoadPlan.closed(64, 256, 0, WINDOW_NS)) + "\nEND\n")
            .flush();

        final List<String> output = process.inputReader().lines().toList();

        assertEquals(0, process.waitFor(), output::toString);
        assertEquals(List.of(true, true),
            parseLines(output, "MEASURED ", Measurement.class).map(Measurement::valid).toList(), output::toString);
        assertTrue(parseLines(output, "DONE ", ChildResult.class)
            .anyMatch((each) -> each.settings().get("JVM flags").contains("-Xmx2g")));
    }

    @Test
    void shouldIncludeOnlyProductClassesNeededByLoadGenerator() throws IOException
    {
        try (Stream<Path> jars = Files.list(ASSEMBLY.resolve("lib")))
        {
            final List<String> names = jars.map((path) -> path.getFileName().toString()).sorted().toList();

            assertTrue(names.stream().anyMatch((name) -> name.startsWith("bookkeeper-server")), names::toString);
            assertEquals(
                List.of(
                    "belay-bench-0.4.0.jar", "belay-journal-0.4.0.jar", "belay-media-driver-0.4.0.jar",
                    "belay-support-0.4.0.jar", "belay-transport-0.4.0.jar", "belay-wake-0.4.0.jar"),
                names.stream().filter((name) -> name.startsWith("belay")).toList());
            assertFalse(names.stream().anyMatch((name) -> name.startsWith("chronicle")), names::toString);
            assertFalse(names.stream().anyMatch((name) -> name.startsWith("agrona")), names::toString);
        }
    }

    private Process start(final String system) throws IOException
    {
        final ProcessBuilder peer = new ProcessBuilder(PeerCommand.of(ASSEMBLY.resolve("belay-peers.jar"), system));
        peer.command().add(BenchJson.line(Specs.of(directory, system, "yield", 256, Map.of())));
        peer.environment().put("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1"); // The measured times are not checked.

        return peer.redirectErrorStream(true).start();
    }

    private static <T> Stream<T> parseLines(final List<String> output, final String prefix, final Class<T> type)
    {
        return output.stream().filter((line) -> line.startsWith(prefix))
            .map((line) -> BenchJson.ofLine(line.substring(prefix.length()), type));
    }
}
