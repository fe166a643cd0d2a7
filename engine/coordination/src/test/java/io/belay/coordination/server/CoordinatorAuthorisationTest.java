package io.belay.coordination.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.aeron.archive.client.AeronArchive;
import io.aeron.archive.client.ArchiveException;
import io.aeron.cluster.codecs.AdminRequestDecoder;
import io.aeron.cluster.codecs.AdminRequestType;
import io.aeron.cluster.codecs.BackupQueryDecoder;
import io.aeron.cluster.codecs.HeartbeatRequestDecoder;
import io.aeron.cluster.codecs.StandbySnapshotDecoder;
import io.aeron.security.AuthorisationService;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 120, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CoordinatorAuthorisationTest
{
    @TempDir
    private Path directory;

    @Test
    void shouldLetOthersReadTheArchiveButNotChangeIt()
    {
        try (CoordinatorArchive store = new CoordinatorArchive(directory);
            AeronArchive other = AeronArchive.connect(store.contexts().peerArchiveClient(store.aeron())
                .messageTimeoutNs(TimeUnit.SECONDS.toNanos(30))
                .controlRequestChannel(store.archive().context().controlChannel())))
        {
            final long logId = store.recordingLog().findLastTerm().recordingId;
            for (final Executable change : List.<Executable>of(
                () -> other.purgeRecording(logId),
                () -> other.truncateRecording(logId, 0),
                () -> other.purgeSegments(logId, 0),
                () -> other.stopAllReplays(logId),
                () -> other.tryStopRecordingByIdentity(logId)))
            {
                assertEquals(ArchiveException.UNAUTHORISED_ACTION, assertThrows(ArchiveException.class, change).errorCode());
            }

            assertEquals(0, other.getStartPosition(logId));
            store.client().purgeRecording(logId);
            assertEquals(List.of(), CoordinatorRejoin.recordings(store.client()));
        }
    }

    @Test
    void shouldAllowOnlyTheClusterRequestsThatBelayMakes()
    {
        try (CoordinatorArchive store = new CoordinatorArchive(directory))
        {
            final AuthorisationService service = store.contexts().consensusModule(() -> {}).authorisationServiceSupplier().get();
            final int schema = AdminRequestDecoder.SCHEMA_ID;
            final byte[] anonymous = {};

            assertFalse(service.isAuthorised(schema, StandbySnapshotDecoder.TEMPLATE_ID, null, anonymous));
            assertFalse(service.isAuthorised(schema, HeartbeatRequestDecoder.TEMPLATE_ID, null, anonymous));
            assertFalse(service.isAuthorised(schema, AdminRequestDecoder.TEMPLATE_ID, AdminRequestType.NULL_VAL, anonymous));
            assertTrue(service.isAuthorised(schema, AdminRequestDecoder.TEMPLATE_ID, AdminRequestType.SNAPSHOT, anonymous));
            assertTrue(service.isAuthorised(schema, BackupQueryDecoder.TEMPLATE_ID, null, anonymous));
        }
    }
}
