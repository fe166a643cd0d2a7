package io.belay.bench.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;

class BaselineTest
{
    @ParameterizedTest
    @CsvSource({"belay-client-0.2.0.jar, false", "belay-kv-client-0.2.0.jar, true", "belay-kv-client-0.3.0.jar, false"})
    void shouldRecognizeTheReleaseOfTheSpeedUps(final String jar, final boolean isExpected, @TempDir final Path directory)
        throws IOException
    {
        Files.createFile(Files.createDirectory(directory.resolve("lib")).resolve(jar));

        assertEquals(isExpected, new Baseline(directory).isSpeedUpReference());
    }
}
