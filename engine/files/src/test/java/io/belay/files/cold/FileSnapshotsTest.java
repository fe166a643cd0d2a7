package io.belay.files.cold;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import io.belay.journal.FileSnapshotStore;
import io.belay.journal.MarketHistory;
import io.belay.journal.Markets;
import io.belay.journal.SnapshotConfig;
import io.belay.journal.SnapshotException;
import io.belay.journal.SnapshotHead;
import io.belay.journal.SnapshotWriter;
import io.belay.journal.StoredSnapshot;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileSnapshotsTest
{
    @Test
    void shouldNotOfferADamagedSnapshotThatTheScrubberHasNotReached(@TempDir final Path directory) throws IOException
    {
        final MarketHistory history = new Markets().getOrCreate(7);
        history.chain().add(1L << 16 | 1, 1, 1, 71, 72);
        final FileSnapshotStore store = FileSnapshotStore.open(new SnapshotConfig(directory, 2, 0), Assertions::fail);
        final StoredSnapshot snapshot;
        try (SnapshotWriter writer = store.begin(SnapshotHead.ofEntries(history, 2, 1, 71), 100))
        {
            writer.write(new UnsafeBuffer(new byte[100]), 0, 100);
            snapshot = writer.commit(null);
        }

        final FileSnapshots snapshots = new FileSnapshots(directory);
        snapshots.open(snapshot).close();
        final byte[] bytes = Files.readAllBytes(store.file(snapshot));
        bytes[bytes.length - 1] ^= 1;
        Files.write(store.file(snapshot), bytes);

        assertEquals(SnapshotException.Reason.DAMAGED,
            assertThrows(SnapshotException.class, () -> snapshots.open(snapshot)).reason());
    }
}
