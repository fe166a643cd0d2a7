package io.belay.journal.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.belay.support.internal.log.Loggers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FallocateTest
{
    private final List<String> warnings = new ArrayList<>();

    @TempDir
    private Path directory;

    @Test
    void shouldNotWaitForEveryFileAfterATimeout()
    {
        final List<String> program = new ArrayList<>(List.of("sh", "-c", "exec sleep 600", "fallocate"));
        final Fallocate fallocate = new Fallocate(program, 1, Loggers.to(warnings::add));
        for (int i = 0; i <= Fallocate.SKIPPED_AFTER_TIMEOUT; i++)
        {
            assertFalse(fallocate.allocate(directory.resolve("file"), 4096));
            program.set(0, "./missing-program"); // Another attempt would cause another warning.
        }

        assertEquals(1, warnings.size());
        fallocate.allocate(directory.resolve("file"), 4096);
        assertEquals(2, warnings.size());
    }

    @ParameterizedTest
    @CsvSource({
        "sh, echo not supported >&2; exit 1, 60000, exit status 1: not supported",
        "sh, exec sleep 600, 50, no result within 50 ms",
        "./missing-program, '', 60000, missing-program"})
    void shouldReportARepeatedFailureOnce(final String program, final String script, final long timeoutMs, final String reason)
    {
        final Fallocate fallocate =
            new Fallocate(List.of(program, "-c", script, "fallocate"), timeoutMs, Loggers.to(warnings::add));

        assertFalse(fallocate.allocate(directory.resolve("file"), 4096));
        assertFalse(fallocate.allocate(directory.resolve("file"), 4096));

        assertEquals(1, warnings.size(), warnings::toString);
        assertTrue(warnings.get(0).contains(reason), warnings::toString);
    }
}
