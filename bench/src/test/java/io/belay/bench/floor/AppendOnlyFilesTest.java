package io.belay.bench.floor;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import io.belay.bench.load.LoadException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class AppendOnlyFilesTest
{
    private static final int FILE_BYTES = 4096;

    @TempDir
    private Path directory;

    @Test
    void shouldFailWhenTheNextFileCannotBeCreated() throws IOException
    {
        final Path occupied = Files.writeString(directory.resolve("kept file.1"), "precious");
        try (AppendOnlyFiles files = new AppendOnlyFiles(directory.resolve("kept file"), FILE_BYTES))
        {
            files.append(recordOf(1));

            final String message = assertThrows(LoadException.class, () -> files.append(recordOf(2))).getMessage();
            assertTrue(message.contains("cannot prepare " + occupied), message);
        }

        assertEquals("precious", Files.readString(occupied));
    }

    @Test
    void shouldOverwriteNothingAndDeleteEveryFileAtTheEnd() throws IOException
    {
        try (AppendOnlyFiles files = new AppendOnlyFiles(directory.resolve("kept file"), FILE_BYTES))
        {
            for (int i = 0; i < 3; i++)
            {
                files.append(recordOf(i + 1));
            }

            files.sync();
            for (int i = 0; i < 3; i++)
            {
                final byte[] bytes = Files.readAllBytes(directory.resolve("kept file." + i));
                assertEquals(List.of(FILE_BYTES, i + 1), List.of(bytes.length, (int)bytes[0]));
            }
        }

        try (Stream<Path> left = Files.list(directory))
        {
            assertEquals(List.of(), left.toList());
        }
    }

    private static ByteBuffer recordOf(final int firstByte)
    {
        return ByteBuffer.allocate(3000).put(0, (byte)firstByte);
    }
}
