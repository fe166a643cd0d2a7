package io.belay.coordination.server;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.aeron.archive.client.AeronArchive;
import io.aeron.exceptions.ConfigurationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 60, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RaftLogCompactorTest
{
    @TempDir
    private Path directory;
    private Store store;
    private long nowNs;

    @BeforeEach
    void open()
    {
        store = new Store(directory);
    }

    @AfterEach
    void close()
    {
        store.close();
    }

    /** A member whose source died during a snapshot install may have recorded its snapshots in any order. */
    @Test
    void shouldKeepTheNewestSnapshotThoughAnOlderOneWasStoredLater()
    {
        store.snapshot(1_000);
        store.snapshot(3_000);
        store.snapshot(2_000);
        look(keeper(3_000, store.parts().archiveClient(store.aeron())));
        assertEquals(List.of(0L, 3L, 4L, 5L, 6L), CoordinatorRejoin.recordings(store.client()));
    }

    /** The service has written its part of the snapshot, but the consensus module could not write the other part. */
    @Test
    void shouldNotQueryArchiveUntilSnapshotIsComplete()
    {
        store.snapshot(1_000);
        store.snapshot(2_000);
        final AeronArchive.Context context = store.parts().archiveClient(store.aeron());
        final RaftLogCompactor keeper = keeper(3_000, context);
        look(keeper);
        context.controlRequestChannel(null); // Prevents the compactor from connecting.
        assertDoesNotThrow(() -> look(keeper));
        store.snapshot(3_000);
        assertThrows(ConfigurationException.class, () -> look(keeper));
    }

    private RaftLogCompactor keeper(final long snapshotPosition, final AeronArchive.Context context)
    {
        final CoordinatorService service = new CoordinatorService(0, 1, () -> {});
        service.onStart(CoordinatorServiceTest.cluster(snapshotPosition), null);

        return store.keeper(service, context, () -> nowNs);
    }

    private void look(final RaftLogCompactor keeper)
    {
        nowNs += TimeUnit.SECONDS.toNanos(1);
        keeper.doWork();
    }
}
