package io.belay.files.cold;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileSpoolTest
{
    @TempDir
    private Path directory;

    @Test
    void shouldRejectEntryOnWriteFailureAndResumeLater() throws IOException
    {
        final Path file = directory.resolve("missing").resolve("spool");
        final FileSpool spool = new FileSpool(file);
        spool.append(new UnsafeBuffer(new byte[10]));

        assertThrows(IOException.class, () -> spool.append(new UnsafeBuffer(new byte[50_000])));
        Files.createDirectory(file.getParent());
        spool.append(new UnsafeBuffer(new byte[40_000]));
        assertEquals(4 + 10 + 4 + 40_000, read(spool, 0).length);
    }

    @Test
    void shouldReplayFromAnyEntryWhetherBufferedOrOnDisk() throws IOException
    {
        final long seed = Long.getLong("belay.test.seed", 1);
        final Random random = new Random(seed);
        final Path file = Files.write(directory.resolve("spool"), new byte[1 << 20]); // Left by a killed process.
        final Spool twin = new MemorySpool();
        try (FileSpool spool = new FileSpool(file))
        {
            for (int i = 0; i < 100; i++)
            {
                final byte[] entry = new byte[0 == i % 30 ? 100_000 : random.nextInt(5_000)];
                random.nextBytes(entry);
                spool.append(new UnsafeBuffer(entry));
                twin.append(new UnsafeBuffer(entry));
                final int length = read(twin, 0).length;
                for (final int offset : new int[]{random.nextInt(length), length - entry.length - 4})
                {
                    assertArrayEquals(read(twin, offset), read(spool, offset), "seed " + seed);
                }
            }
        }

        assertFalse(Files.exists(file));
    }

    private static byte[] read(final Spool spool, final long offset) throws IOException
    {
        try (InputStream in = spool.open(offset))
        {
            return in.readAllBytes();
        }
    }
}
