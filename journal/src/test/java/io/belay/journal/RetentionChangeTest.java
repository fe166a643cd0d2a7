package io.belay.journal;

import io.belay.journal.disk.KernelDisk;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class RetentionChangeTest
{
    @TempDir
    Path directory;

    @Test
    void shouldSetAndRemoveTheSizeLimit()
    {
        try (RepairRig rig = new RepairRig(directory, WriteMode.DIRECT, new KernelDisk()).fill(5))
        {
            assertThrows(IllegalArgumentException.class, () -> rig.journal.changeRetention(1, -1));
            assertEquals(rig.config, rig.journal.config());

            rig.journal.changeRetention(1 << 20, 0);
            rig.seal();
            assertEquals(3, rig.journal.cycles().size());

            final long first = rig.journal.firstSequence();
            rig.journal.changeRetention(0, 0);
            assertEquals(first, rig.fill(2).journal.firstSequence());
        }
    }

    @Test
    void shouldSetAndLowerTheAgeLimit()
    {
        try (RepairRig rig = new RepairRig(directory, WriteMode.DIRECT, new KernelDisk()).fill(1))
        {
            rig.nowMs += 2 * RepairRig.WEEK_MS;
            rig.fill(2).journal.changeRetention(0, 3 * RepairRig.WEEK_MS);
            rig.seal();
            assertEquals(4, rig.journal.cycles().size());

            rig.journal.changeRetention(0, RepairRig.WEEK_MS);
            rig.seal();
            assertEquals(3, rig.journal.cycles().size());
        }
    }

    @Test
    void shouldChangeTheReserveOfSnapshots()
    {
        final FileSnapshotStore store = FileSnapshotStore.open(new SnapshotConfig(directory, 1, 1L << 60), (error) -> {});
        assertThrows(SnapshotException.class, () -> store.begin(SnapshotRig.head(1), 1).close());

        store.changeReserve(0);
        store.begin(SnapshotRig.head(1), 1).close();
    }
}
