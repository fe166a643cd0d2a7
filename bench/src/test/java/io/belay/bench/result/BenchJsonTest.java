package io.belay.bench.result;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BenchJsonTest
{
    @TempDir
    private Path folder;

    /** Gson wraps what a writer throws once a result is longer than its buffer. */
    @Test
    void shouldReportWriteFailureOfLargeResult()
    {
        final Path full = Path.of("/dev/full");
        final IOException ex =
            assertThrows(IOException.class, () -> BenchJson.write(Map.of("a", "long ".repeat(100_000)), full));

        assertEquals("cannot write /dev/full: No space left on device", ex.getMessage());
    }

    @Test
    void shouldReplaceAFile() throws IOException
    {
        final Path file = Files.writeString(folder.resolve("result.json"), "before");
        BenchJson.write(Map.of("a", 1), file);

        assertTrue(Files.readString(file).contains("\"a\": 1"), Files.readString(file));
    }
}
