package io.belay.bench.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;

class ContextSwitchesTest
{
    @TempDir
    private Path proc;
    private ContextSwitches switches;

    @BeforeEach
    void startWithTwoProcesses() throws IOException
    {
        counters("1/task/1", 100, 10);
        counters("1/task/3", 5000, 500);
        counters("2/task/2", 200, 20);
        switches = new ContextSwitches(proc, List.of(1L, 2L));
    }

    @Test
    void shouldAddBothKindsOfSwitchesOfExistingAndNewThreads() throws IOException
    {
        counters("1/task/1", 101, 12);
        counters("2/task/2", 204, 20);
        counters("2/task/4", 8, 16);

        assertEquals(31, switches.count());
    }

    @Test
    void shouldNotSubtractThreadThatHasExited() throws IOException
    {
        counters("1/task/1", 107, 10);
        Files.delete(proc.resolve("1/task/3/status"));
        assertEquals(7, switches.count(), "the thread exits after it was listed");

        Files.delete(proc.resolve("1/task/3"));
        assertEquals(7, switches.count());
    }

    @Test
    void shouldCountNewThreadWithReusedIdFromZero() throws IOException
    {
        counters("1/task/3", 4, 1);

        assertEquals(5, switches.count());
    }

    @Test
    void shouldCountNothingWithoutProcFiles()
    {
        assertEquals(0, new ContextSwitches(proc.resolve("missing"), List.of(1L)).count());
    }

    private void counters(final String thread, final long voluntary, final long involuntary) throws IOException
    {
        Files.write(Files.createDirectories(proc.resolve(thread)).resolve("status"),
            List.of("voluntary_ctxt_switches:\t" + voluntary, "nonvoluntary_ctxt_switches:\t" + involuntary));
    }
}
