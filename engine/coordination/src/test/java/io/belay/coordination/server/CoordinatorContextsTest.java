package io.belay.coordination.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import io.aeron.cluster.ConsensusModule;
import io.belay.coordination.cluster.GroupMembers;
import org.agrona.concurrent.SleepingMillisIdleStrategy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class CoordinatorContextsTest
{
    @TempDir
    private Path directory;

    /** Below its free space threshold an archive refuses the next term, so its coordinator would exit at the next election. */
    @Test
    void shouldSetLowStorageThresholdToTwoSegments()
    {
        final GroupMembers members = Group.onFreePorts(1);
        final GroupMembers.Member self = members.all().get(0);
        try (CoordinatorDirectory held = CoordinatorDirectory.open(directory, members, self))
        {
            final CoordinatorContexts parts = new CoordinatorContexts(
                members, self, held, directory.toString(), System::currentTimeMillis,
                () -> new SleepingMillisIdleStrategy(1), Thread::new, (error) -> {});
            assertEquals(2 * CoordinatorContexts.SEGMENT_BYTES, parts.archive().lowStorageSpaceThreshold());
        }
    }

    /** If all members lack a log that their recording logs list, there is no leader from which they could recover. */
    @Test
    @Timeout(value = 60, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldReportAeronClusterTerminationDuringStartup() throws Exception
    {
        final CountDownLatch hasEnded = new CountDownLatch(1);
        try (CoordinatorArchive store = new CoordinatorArchive(directory))
        {
            store.client().purgeRecording(store.recordingLog().findLastTerm().recordingId);
            try (ConsensusModule module = ConsensusModule.launch(store.contexts().consensusModule(hasEnded::countDown)))
            {
                assertTrue(hasEnded.await(40, TimeUnit.SECONDS), module::toString);
            }
        }
    }
}
