package io.belay.bench.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

import io.belay.bench.load.ChildResult;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.LoadedSystem;
import io.belay.bench.result.Measurement;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class WarmUpTest implements LoadedSystem
{
    private static final long MINUTE_NS = 60_000_000_000L;

    @TempDir
    private Path proc;

    private final List<LoadPlan> given = new ArrayList<>();
    private List<String> compilerAfterEachLoad;

    @Test
    void shouldNotMistakeStarvedCompilerForIdle() throws Exception
    {
        assertFalse(warmUp(1000, "R 0").isComplete());
    }

    @Test
    void shouldNotReportSuccessWhenNoCompilerIsFound() throws Exception
    {
        assertFalse(warmUp(1000).isComplete());
    }

    @Test
    void shouldRepeatTheMeasuredLoadUntilTheCompilerIsIdle() throws Exception
    {
        assertTrue(warmUp(MINUTE_NS, "S 200", "S 201", "S 250", "S 251", "S 252", "S 253").isComplete());
        assertEquals(Collections.nCopies(6, LoadPlan.closed(64, 256, 500_000_000, 1_500_000_000)), given);
    }

    private WarmUp warmUp(final long limitNs, final String... statesAndTicks) throws Exception
    {
        compilerAfterEachLoad = List.of(statesAndTicks);

        return WarmUp.run(this, List.of(LoadPlan.closed(64, 256, 1, 3)), new JitCompilerThreads(proc, List.of(7L)), limitNs);
    }

    @Override
    public Measurement run(final LoadPlan plan) throws IOException
    {
        thread(7, "java", "R " + 1000 * given.size());
        if (given.size() < compilerAfterEachLoad.size())
        {
            thread(8, "C2 CompilerThre", compilerAfterEachLoad.get(given.size()));
        }

        given.add(plan);

        return null;
    }

    private void thread(final int id, final String name, final String stateAndTicks) throws IOException
    {
        Files.writeString(Files.createDirectories(proc.resolve("7/task/" + id)).resolve("stat"),
            id + " (" + name + ") " + stateAndTicks.replace(" ", " 1 7 7 0 -1 4194368 9000 0 0 0 ") + " 0 0 0 20\n");
    }

    @Override
    public ChildResult end()
    {
        throw new AssertionError("a warm-up must leave the system running");
    }
}
