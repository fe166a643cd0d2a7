package io.belay.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

import io.belay.journal.cycle.CycleName;
import io.belay.journal.disk.KernelDisk;
import io.belay.journal.internal.DirectoryEntrySource;
import io.belay.journal.internal.EntrySource;
import io.belay.journal.internal.OfflineRepair;
import io.belay.support.internal.log.Loggers;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class OfflineRepairTest
{
    private static final int MIDDLE = 300_000;

    @TempDir
    Path directory;
    private final List<String> log = new ArrayList<>();
    private RepairRig rig;

    @BeforeEach
    void open()
    {
        rig = new RepairRig(directory.resolve("node"), WriteMode.DIRECT, new KernelDisk()).fill(3);
    }

    @AfterEach
    void close()
    {
        rig.close();
    }

    private void assertRepair(final int repaired, final int unrepaired, final EntrySource... sources) throws IOException
    {
        assertEquals(new OfflineRepair.Result(repaired, unrepaired),
            OfflineRepair.run(rig.config.directory(), List.of(sources), Loggers.to(log::add)), log::toString);
    }

    private void assertStarts() throws IOException
    {
        rig.restart(rig.config);
        rig.fill(1).pass();
        rig.assertWhole();
    }

    private void assertCannotStart()
    {
        assertThrows(CorruptJournalException.class, () -> rig.restart(rig.config));
    }

    @Test
    void shouldRefuseWhileTheJournalIsOpen()
    {
        assertThrows(JournalInUseException.class, () -> assertRepair(0, 0));
    }

    @Test
    void shouldNeverShortenAJournalWhoseLastEntryIsLost() throws IOException
    {
        rig.close();
        RepairRig.Fault.FLIPPED_BIT.apply(rig.cycle(3).path(), RepairRig.offsetOf(rig.cycle(3), rig.entries.size()) + 50);

        assertRepair(0, 1, rig::supply);
        assertCannotStart();
    }

    @ParameterizedTest
    @EnumSource
    void shouldRepairASealedFileFromTheSecondSource(final RepairRig.Fault fault) throws IOException
    {
        rig.close();
        fault.apply(rig.cycle(1).path(), MIDDLE);
        final EntrySource absent = new DirectoryEntrySource(directory.resolve("absent"));
        assertRepair(0, 1, absent);
        assertCannotStart();

        assertRepair(1, 0, absent, rig::supply);
        assertStarts();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldRepairAFileThatIsLostWithItsSummary(final int index) throws IOException
    {
        rig.close();
        Files.delete(rig.cycle(index).path());
        Files.delete(CycleName.summary(rig.cycle(index).path()));

        assertRepair(1, 0, rig::supply);
        assertStarts();
    }

    @Test
    void shouldRepairTheNewestFileAfterACrashAndDiscardOnlyItsTornTail() throws IOException
    {
        for (int i = 0; i < 30; i++)
        {
            rig.append(rig.markets.get(i % 3).frame("x".repeat(1000)));
            rig.journal.sync();
        }

        rig.close();
        final Cycle newest = rig.cycle(3);
        Files.delete(rig.config.directory().resolve("clean-stop"));
        RepairRig.Fault.FLIPPED_BIT.apply(newest.path(), RepairRig.offsetOf(newest, rig.entries.size()) + 50);
        assertRepair(0, 0, rig::supply);
        RepairRig.Fault.ZEROED_SECTOR.apply(newest.path(), RepairRig.offsetOf(newest, newest.firstSequence()));
        assertCannotStart();

        assertRepair(1, 0, rig::supply);
        rig.entries.remove(rig.entries.size() - 1);
        rig.restart(rig.config);
        rig.assertWhole();
    }

    @Test
    void shouldRepairFromAJournalThatIsDamagedElsewhere() throws IOException
    {
        final RepairRig other = new RepairRig(directory.resolve("other"), WriteMode.DIRECT, new KernelDisk()).fill(3);
        other.close();
        rig.close();
        RepairRig.Fault.ZEROED_SECTOR.apply(other.cycle(1).path(), MIDDLE - 50_000);
        RepairRig.Fault.TRUNCATED.apply(rig.cycle(1).path(), MIDDLE);
        RepairRig.Fault.FLIPPED_BIT.apply(CycleName.clients(rig.cycle(2).path()), 100);
        Files.copy(other.cycle(0).path(), rig.cycle(0).path(), StandardCopyOption.REPLACE_EXISTING);

        assertRepair(3, 0, new DirectoryEntrySource(other.config.directory()));
        assertStarts();
    }

    @Test
    void shouldRestoreAMissingRetentionMarkerOnlyIfRetentionIsKnownToHaveDeletedFiles() throws IOException
    {
        rig.restart(rig.config.withRetention(1200 << 10, 0));
        rig.seal();
        rig.run();
        rig.close();
        Files.delete(rig.config.directory().resolve("retained-from"));
        final Path proof = rig.config.directory().resolve("retention-used");
        Files.move(proof, directory.resolve("saved"));
        assertRepair(0, 1);
        assertCannotStart();

        Files.move(directory.resolve("saved"), proof);
        assertRepair(1, 0);
        assertStarts();
    }

    @Test
    void shouldResumeRetentionAfterItsMarkerAndTheOldestSummaryWereCorrupt() throws IOException
    {
        final JournalConfig limited = rig.config.withRetention(1200 << 10, 0);
        rig.restart(limited);
        rig.seal();
        rig.close();
        final Cycle oldest = rig.cycle(0);
        RepairRig.Fault.FLIPPED_BIT.apply(rig.config.directory().resolve("retained-from"), 20);
        RepairRig.Fault.FLIPPED_BIT.apply(CycleName.summary(oldest.path()), 100);
        assertCannotStart();

        assertRepair(1, 0);
        rig.restart(limited);
        assertEquals(oldest.summary().sha256(), rig.cycle(0).summary().sha256());
        assertEquals(Set.copyOf(oldest.summary().epochs()), Set.copyOf(rig.cycle(0).summary().epochs()));
        rig.assertWhole();
        rig.fill(1);
        assertFalse(Files.exists(oldest.path()));
    }
}
