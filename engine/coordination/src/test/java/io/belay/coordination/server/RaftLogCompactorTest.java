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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 60, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class RaftLogCompactorTest
{
    @TempDir
    private Path directory;
    private CoordinatorArchive store;
    private long nowNs;

    @BeforeEach
    void open()
    {
        store = new CoordinatorArchive(directory);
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
        runOnce(compactor(3_000, store.contexts().archiveClient(store.aeron())));
        assertEquals(List.of(0L, 3L, 4L, 5L, 6L), CoordinatorRejoin.recordings(store.client()));
    }

    /** The service has written its part of the snapshot, but the consensus module could not write the other part. */
    @Test
    void shouldNotQueryArchiveUntilSnapshotIsComplete()
    {
        store.snapshot(1_000);
        store.snapshot(2_000);
        final AeronArchive.Context context = store.contexts().archiveClient(store.aeron());
        final RaftLogCompactor compactor = compactor(3_000, context);
        runOnce(compactor);
        context.controlRequestChannel(null); // Prevents the compactor from connecting.
        assertDoesNotThrow(() -> runOnce(compactor));
        store.snapshot(3_000);
        assertThrows(ConfigurationException.class, () -> runOnce(compactor));
    }

    private RaftLogCompactor compactor(final long snapshotPosition, final AeronArchive.Context context)
    {
        final CoordinatorService service = new CoordinatorService(0, 1, () -> {});
        service.onStart(CoordinatorServiceTest.cluster(snapshotPosition), null);

        return store.compactor(service, context, () -> nowNs);
    }

    private void runOnce(final RaftLogCompactor compactor)
    {
        nowNs += TimeUnit.SECONDS.toNanos(1);
        compactor.doWork();
    }
}
