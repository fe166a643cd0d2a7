package io.belay.bench.floor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.belay.bench.load.ChildSpec;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.load.Specs;
import io.belay.bench.process.JavaCommand;
import io.belay.bench.result.BenchJson;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs a floor benchmark as a child process. */
@Timeout(300)
class FloorMainTest
{
    @TempDir
    private Path directory;

    private Process process;

    @AfterEach
    void end() throws InterruptedException
    {
        process.destroyForcibly().waitFor();
    }

    @Test
    void shouldReportMeasurementFailure() throws Exception
    {
        start(FloorMain.NIO_PAIR, 7);

        assertTrue(process.inputReader().lines()
            .anyMatch("FAILED request size is 7 bytes, but must be from 8 to 1048576"::equals));
        assertEquals(6, process.waitFor());
    }

    @Test
    void shouldStopChildrenAndDeleteFilesWhenParentExits() throws Exception
    {
        final ChildSpec spec = start(FloorMain.NIO_PAIR, 256);
        assertTrue(process.inputReader().lines().anyMatch((line) -> line.startsWith("READY")));
        final List<ProcessHandle> standbys = process.descendants().toList();
        assertEquals(1, standbys.size());

        process.outputWriter().append(BenchJson.line(LoadPlan.closed(1, 256, 0, TimeUnit.HOURS.toNanos(1))) + "\n").close();

        assertEquals(143, process.waitFor());
        standbys.get(0).onExit().get();
        assertFalse(Files.exists(Path.of(spec.data())) || Files.exists(Path.of(spec.shared())));
    }

    private ChildSpec start(final String system, final int bytes) throws IOException
    {
        final ChildSpec spec = Specs.of(directory.resolve("two words"), system, "wait", bytes, Map.of("file.bytes", "2097152"));
        process = new ProcessBuilder(JavaCommand.ofThisProcess().running(FloorMain.class, List.of(BenchJson.line(spec))))
            .redirectErrorStream(true).start();

        return spec;
    }
}
