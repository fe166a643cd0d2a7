package io.belay.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import io.belay.journal.disk.KernelDisk;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Retention returns the disk space that it should, and no more. */
class LongRetentionTest
{
    @TempDir
    private Path directory;

    @Test
    void shouldDeleteOnlyTheExcessAndLeaveNoDescriptorMappingOrSideFile() throws IOException
    {
        assumeTrue(Files.isDirectory(Path.of("/proc/self/fd")), "needs Linux");
        try (RepairRig rig = new RepairRig(directory, WriteMode.DIRECT, new KernelDisk()).fill(3))
        {
            rig.restart(rig.config.withRetention(Long.MAX_VALUE, Long.MAX_VALUE));
            rig.seal();
            assertEquals(1, rig.journal.firstSequence(), "the largest limits do not overflow");

            rig.restart(rig.config.withRetention(3L * rig.config.cycleBytes(), 0));
            while (rig.scrubber.scrubbedBytes() < 100_000)
            {
                rig.step();
            }

            Files.createFile(rig.config.directory().resolve("scrub-paused"));
            rig.fill(4).run();
            assertEquals(4, rig.journal.cycles().size(), "three sealed files and the current one");
            assertEquals(List.of(), deletedFilesInUse());
            try (Stream<Path> files = Files.walk(directory))
            {
                assertTrue(files.filter((file) -> file.toString().matches(".*\\.(summary|clients|tmp)")).count() <= 5);
            }
        }
    }

    private List<String> deletedFilesInUse() throws IOException
    {
        final List<String> files = new ArrayList<>(Files.readAllLines(Path.of("/proc/self/maps")));
        for (final File descriptor : new File("/proc/self/fd").listFiles())
        {
            try
            {
                files.add(Files.readSymbolicLink(descriptor.toPath()).toString());
            }
            catch (final NoSuchFileException ignore)
            {
                // The descriptor has just been closed.
            }
        }

        return files.stream().filter((file) -> file.contains(directory.toString()) && file.endsWith(".cq4 (deleted)")).toList();
    }
}
