package io.belay.journal.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;

import io.belay.journal.disk.KernelDisk;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CyclePreparerTest
{
    private static final int PAGE = 4096;
    private static final int CYCLE_BYTES = 16 * PAGE;

    private int yieldCount;

    @Test
    void shouldYieldOnlyWhileNoCallerWaitsForTheFile(@TempDir final Path directory)
    {
        try (CyclePreparer preparer =
            new CyclePreparer(directory, CYCLE_BYTES, CYCLE_BYTES, 0, false, () -> 0, new KernelDisk(), () -> yieldCount++))
        {
            assertTrue(preparer.prepareNow(false));
            assertTrue(preparer.take(directory.resolve("first")));
            assertEquals(0, yieldCount, "opening a journal");

            assertTrue(preparer.doWork(2 * PAGE));
            assertEquals(2, yieldCount, "background work");

            assertTrue(preparer.take(directory.resolve("second")));
            assertEquals(2, yieldCount, "completing the file for an append");
        }
    }
}
