package io.belay.site;

import org.agrona.IoUtil;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.File;
import java.io.IOException;
import java.nio.MappedByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;

class SharedMemorySizeTest
{
    private static final int LENGTH = 1 << 20;

    @TempDir
    private Path directory;

    @Test
    void shouldCountASparseFileInFullAndADeletedOneUntilItIsUnmapped() throws IOException
    {
        final Path real = directory.toRealPath();
        final File file = Files.createDirectory(real.resolve("publications")).resolve("1.logbuffer").toFile();
        final List<Long> pids = List.of(ProcessHandle.current().pid(), Long.MAX_VALUE);
        final MappedByteBuffer first = IoUtil.mapNewFile(file, LENGTH, false);
        final MappedByteBuffer second = IoUtil.mapExistingFile(file, "log buffer");
        assertEquals(LENGTH, SharedMemorySize.fileBytes(real.toFile()));
        assertEquals(0, SharedMemorySize.deletedBytes(real, pids));

        Files.delete(file.toPath());
        assertEquals(0, SharedMemorySize.fileBytes(real.toFile()));
        assertEquals(LENGTH, SharedMemorySize.deletedBytes(real, pids));
        assertEquals(0, SharedMemorySize.deletedBytes(real.resolve("other"), pids));

        IoUtil.unmap(first);
        IoUtil.unmap(second);
        assertEquals(0, SharedMemorySize.deletedBytes(real, pids));
    }
}
