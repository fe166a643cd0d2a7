package io.belay.bench.load;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CpuUsageMeterTest
{
    @TempDir
    private Path proc;

    @Test
    void shouldReportUnknownWithoutProcfs()
    {
        final CpuUsageMeter use = new CpuUsageMeter(proc.resolve("none"), List.of());
        use.begin();

        assertEquals(-1, use.end().foreign());
    }

    @Test
    void shouldCountCpuOfUnrelatedProcessesExcludingKernelThreads() throws IOException
    {
        total(100, 50, 1000, 10);
        process(7, 1, 30, 10);
        process(8, 1, 30, 10);
        process(9, 2, 5, 5);
        final CpuUsageMeter use = new CpuUsageMeter(proc, List.of(7L));
        use.begin();

        // Of 200 more ticks, 100 are busy: 40 for our processes and 20 for the kernel.
        total(160, 80, 1100, 20);
        process(7, 1, 50, 30);
        process(8, 1, 60, 20);
        process(9, 2, 15, 15);

        assertEquals(0.2, use.end().foreign(), 1e-9);
    }

    @Test
    void shouldTolerateExitedProcessAndNamesWithSpaces() throws IOException
    {
        total(100, 0, 1000, 0);
        process(7, 1, 10, 0);
        final CpuUsageMeter use = new CpuUsageMeter(proc, List.of(7L, 99L));
        use.begin();
        total(150, 0, 1050, 0);
        process(7, 1, 60, 0);

        assertEquals(0, use.end().foreign(), 1e-9);
    }

    private void total(final long user, final long system, final long idle, final long steal) throws IOException
    {
        Files.writeString(proc.resolve("stat"),
            "cpu  " + user + " 0 " + system + " " + idle + " 0 0 0 " + steal + " 0 0\ncpu0 1 2 3\n");
    }

    private void process(final long pid, final long parent, final long user, final long system) throws IOException
    {
        Files.createDirectories(proc.resolve(Long.toString(pid)));
        Files.writeString(proc.resolve(Long.toString(pid)).resolve("stat"), pid + " (a (b) c) S " + parent +
            " 1 1 0 -1 0 0 0 0 0 " + user + " " + system + " 0 0\n");
    }
}
