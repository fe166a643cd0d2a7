package io.belay.journal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

import io.belay.journal.cycle.CycleName;
import io.belay.journal.cycle.JournalPaths;
import io.belay.journal.cycle.internal.CycleReplacement;
import io.belay.journal.internal.OfflineRepair;
import io.belay.support.internal.log.Loggers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Interrupts a repair before each of its fsyncs, and then the recovery that follows. */
@Tag("slow")
class RepairCrashTest
{
    @TempDir
    Path directory;

    @ParameterizedTest
    @EnumSource(names = {"ZEROED_SECTOR", "MISSING"})
    void shouldLeaveTheOldOrTheNewFileWithItsOwnSummary(final RepairRig.Fault fault) throws IOException
    {
        final RepairImages cuts = new RepairImages(directory);
        final StableDisk disk = new StableDisk();
        try (RepairRig rig = new RepairRig(directory.resolve("node"), WriteMode.DIRECT, disk).fill(1))
        {
            final Path file = rig.cycle(0).path();
            fault.apply(file, 300_000);
            final byte[] damaged = contentOf(file);
            rig.pass();
            final List<Path> images = cuts.of(disk, rig.config.directory(), rig::heal);
            int completed = 0;
            for (final Path image : List.copyOf(images))
            {
                if (Files.exists(CycleName.summary(CycleReplacement.staged(in(image, file)))) && completed++ < 2)
                {
                    final StableDisk second = new StableDisk();
                    images.addAll(cuts.of(second, image, new CycleReplacement(new JournalPaths(image), second)::recover));
                }
            }

            assertTrue(completed > 2);
            for (final Path image : images)
            {
                check(rig, image, in(image, file), damaged);
            }

            assertFalse(Arrays.equals(damaged, contentOf(file)));
        }
    }

    static void check(final RepairRig rig, final Path image, final Path file, final byte[] damaged) throws IOException
    {
        final boolean isCommitted =
            !Arrays.equals(damaged, contentOf(file)) || Files.exists(CycleName.summary(CycleReplacement.staged(file)));
        if (isCommitted)
        {
            new Journals(WriteMode.DIRECT).open(image).close();
        }
        else
        {
            assertEquals(new OfflineRepair.Result(1, 0),
                OfflineRepair.run(image, List.of(rig::supply), Loggers.to((text) -> {})));
        }

        rig.assertWhole(image);
        assertArrayEquals(damaged, contentOf(image.resolve("damaged/000000001-" + file.getFileName())));
    }

    private static Path in(final Path image, final Path file)
    {
        return image.resolve("queue").resolve(file.getFileName());
    }

    static byte[] contentOf(final Path file) throws IOException
    {
        return Files.exists(file) ? Files.readAllBytes(file) : null;
    }
}
