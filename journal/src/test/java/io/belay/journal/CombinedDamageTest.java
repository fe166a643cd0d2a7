package io.belay.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;

import io.belay.journal.cycle.CycleName;
import io.belay.journal.disk.KernelDisk;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Damage that involves several files, or that changes during its repair. */
@Tag("slow")
class CombinedDamageTest
{
    private RepairRig rig;
    private Path file;

    @BeforeEach
    void fill(@TempDir final Path directory)
    {
        rig = new RepairRig(directory, WriteMode.DIRECT, new KernelDisk()).fill(2);
        file = rig.cycle(1).path();
    }

    @AfterEach
    void close()
    {
        rig.close();
    }

    @Test
    void shouldRepairAnEmptyFileBesideOneThatIsLostWithItsSummary() throws IOException
    {
        RepairRig.Fault.TRUNCATED.apply(rig.cycle(0).path(), 0);
        Files.delete(file);
        Files.delete(CycleName.summary(file));
        Files.deleteIfExists(CycleName.clients(file));

        assertRepaired();
    }

    @Test
    void shouldRepairAFileThatHasTheContentOfAnother() throws IOException
    {
        Files.write(file, Files.readAllBytes(rig.cycle(0).path()));
        Files.write(CycleName.summary(file), Files.readAllBytes(CycleName.summary(rig.cycle(0).path())));

        assertRepaired();
    }

    @Test
    void shouldRepairDamageThatSpreadsWhileEntriesAreFetched() throws IOException
    {
        RepairRig.Fault.ZEROED_SECTOR.apply(file, 300_000);
        rig.pass();
        final FileTime modified = Files.getLastModifiedTime(file);
        RepairRig.Fault.ZEROED_SECTOR.apply(file, 200_000);
        Files.setLastModifiedTime(file, modified);
        rig.heal();
        assertEquals(1, rig.scrubber.damage().size());

        assertRepaired();
    }

    @Test
    void shouldNoticeThatAnOperatorHasPutTheFileBack() throws IOException
    {
        final Path saved = Files.move(file, rig.directory.resolve("saved"));
        rig.pass();
        assertEquals(1, rig.scrubber.repairs().size());

        Files.move(saved, file);
        rig.run();

        rig.assertWhole();
    }

    private void assertRepaired() throws IOException
    {
        rig.pass();
        rig.heal();
        rig.pass();
        rig.assertWhole();
        rig.restart(rig.config);
        rig.pass();
        assertEquals(0, rig.scrubber.damagedCount());
    }
}
