package io.belay.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.files.store.DirectoryObjectStore;
import io.belay.files.store.RateLimiter;
import io.belay.files.store.SegmentStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

class ThrottledStoreTest
{
    @Test
    void shouldLimitTheRateOfReads(@TempDir final Path directory) throws IOException
    {
        Files.write(directory.resolve("object"), new byte[200_000]);
        try (SegmentStore store = new ThrottledStore(new DirectoryObjectStore(directory), new RateLimiter(1_000_000));
            InputStream in = store.open("object", 0, SegmentStore.TO_THE_END))
        {
            final long startNs = System.nanoTime();

            assertEquals(200_000, in.readAllBytes().length);
            assertTrue(System.nanoTime() - startNs >= TimeUnit.MILLISECONDS.toNanos(100));
        }
    }
}
