package io.belay.journal.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WriteThroughFileTest
{
    private static final int BLOCK = WriteThroughFile.BLOCK_MIN;

    @TempDir
    private Path directory;

    private Path file(final int blocks) throws IOException
    {
        return Files.write(directory.resolve("file"), new byte[blocks * BLOCK]);
    }

    private static ByteBuffer blocks(final int count, final int value)
    {
        final ByteBuffer bytes = WriteThroughFile.alignedBuffer(count * BLOCK, BLOCK);
        while (bytes.hasRemaining())
        {
            bytes.put((byte)value);
        }

        return bytes.flip();
    }

    @Test
    void shouldRefuseMissingFile()
    {
        final NoSuchFileException ex =
            assertThrows(NoSuchFileException.class, () -> WriteThroughFile.open(directory.resolve("none"), true).close());

        assertTrue(ex.getMessage().endsWith("none"), ex.getMessage());
    }

    @Test
    void shouldWriteAtGivenOffset() throws IOException
    {
        final Path path = file(4);
        try (WriteThroughFile file = WriteThroughFile.open(path, true))
        {
            final ByteBuffer bytes = blocks(2, 7);
            file.write(bytes, BLOCK);
            assertFalse(bytes.hasRemaining());
        }

        final byte[] all = Files.readAllBytes(path);
        assertEquals(4 * BLOCK, all.length);
        for (int i = 0; i < all.length; i++)
        {
            assertEquals(i >= BLOCK && i < 3 * BLOCK ? 7 : 0, all[i], "byte " + i);
        }
    }

    @Test
    void shouldNotTreatInterruptAsDiskFailure() throws IOException
    {
        final Path path = file(2);
        try (WriteThroughFile file = WriteThroughFile.open(path, true))
        {
            Thread.currentThread().interrupt();
            file.write(blocks(1, 3), 0);
            assertTrue(Thread.interrupted(), "the interrupt was for somebody else too");
            file.write(blocks(1, 4), BLOCK);
        }

        final byte[] all = Files.readAllBytes(path);
        assertEquals(3, all[BLOCK - 1]);
        assertEquals(4, all[BLOCK]);
    }

    @Test
    void shouldMakeWritesVisibleThroughMemoryMapping() throws IOException
    {
        final Path path = file(2);
        try (FileChannel channel = FileChannel.open(path);
            WriteThroughFile file = WriteThroughFile.open(path, true))
        {
            final MappedByteBuffer map =
                channel.map(FileChannel.MapMode.READ_ONLY, 0, 2 * BLOCK);
            assertEquals(0, map.get(5));
            for (int i = 1; i < 100; i++)
            {
                file.write(blocks(1, i), 0);
                assertEquals(i, map.get(5));
            }
        }
    }
}
