package io.belay.bench.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.belay.bench.result.BenchFile.Figure;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;

class DeviceBytesTest
{
    @TempDir
    private Path proc;

    @Test
    void shouldReportNothingWhenTheKernelCountsNothing()
    {
        final DeviceBytes device = new DeviceBytes(proc, List.of(1L, 2L));
        device.begin();
        device.endRound(1000);

        assertEquals(List.of(), device.figures());
    }

    @Test
    void shouldCountReadsWritesAndDeferredWorkPerReplica() throws IOException
    {
        final DeviceBytes device = new DeviceBytes(proc, List.of(1L, 2L));
        counters(0, 5000);
        device.begin();
        counters(0, 6000);
        device.endRound(1000);
        counters(1000, 8000);
        device.endRound(1000);
        counters(2000, 8000);

        assertEquals(List.of(1.5, 3.5), device.figures().stream().map(Figure::value).toList());
    }

    private void counters(final long read, final long written) throws IOException
    {
        for (final String pid : List.of("1", "2"))
        {
            Files.write(Files.createDirectories(proc.resolve(pid)).resolve("io"), List.of(
                "wchar: " + written, "read_bytes: " + read, "write_bytes: " + written, "cancelled_write_bytes: " + written));
        }
    }
}
