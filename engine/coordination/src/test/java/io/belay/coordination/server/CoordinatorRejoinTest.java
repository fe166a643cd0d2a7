package io.belay.coordination.server;

import static io.belay.coordination.server.Group.ALPHA;
import static io.belay.coordination.server.Group.acquirePermit;
import static io.belay.coordination.server.Group.arbiter;
import static io.belay.coordination.server.Group.releaseForBoth;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

import io.aeron.cluster.ClusterBackup;
import io.aeron.logbuffer.FrameDescriptor;
import io.belay.coordination.CoordinationState;
import io.belay.coordination.CoordinatorArbiter;
import io.belay.transport.Await;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import org.agrona.concurrent.status.CountersReader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Coordinators that rejoin Aeron Cluster after an absence. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class CoordinatorRejoinTest
{
    @TempDir
    private Path directory;
    private Group group;

    @AfterEach
    void stop()
    {
        CloseHelper.close(group);
    }

    /** The permit is committed on c1 and c3. Once c1 has lost it, c1 and c2 are a majority that knows nothing of it. */
    @Test
    void shouldNotElectStaleCoordinatorWithTheVoteOfAnEmptyOne() throws IOException
    {
        group = new Group(3, directory).startAll();
        final CoordinatorArbiter arbiter = releaseForBoth(arbiter(1, group.log()));
        Await.until("all take part", () -> group.isParticipating("c2"));
        group.stop("c2");
        acquirePermit(arbiter, ALPHA);
        group.running().forEach(group::stop);
        IoUtil.delete(group.directoryOf("c1").toFile(), false);

        group.start("c1"); // Alone, it cannot know that the cluster is not new.
        group.start("c2");
        final CoordinatorAdminClient.CoordinatorQueryResult withoutC3 = group.query(8);
        assertNull(withoutC3.leader());
        assertEquals(Set.of("c1", "c2"), withoutC3.reached());

        group.start("c3");
        for (final String name : group.running())
        {
            group.awaitState(name, CoordinatorRejoinTest::hasPermit);
        }
    }

    @Test
    void shouldContinueTheOnlyRemainingLogIfAllCoordinatorsAreRunning() throws IOException
    {
        group = new Group(3, directory).startAll();
        acquirePermit(releaseForBoth(arbiter(1, group.log())), ALPHA);
        group.awaitState("c2", CoordinatorRejoinTest::hasPermit);
        group.running().forEach(group::stop);
        IoUtil.delete(group.directoryOf("c1").toFile(), false);
        IoUtil.delete(group.directoryOf("c3").toFile(), false);

        List.of("c2", "c1", "c3").forEach(group::start);

        group.awaitState("c1", CoordinatorRejoinTest::hasPermit);
        group.awaitState("c3", CoordinatorRejoinTest::hasPermit);
    }

    private static boolean hasPermit(final CoordinationState state)
    {
        return state.permits().containsKey("BTC-USD") && 1 == state.permits().get("BTC-USD").nodeId();
    }

    /** A member deletes its log before it copies another member's, and may be killed in between. */
    @Test
    void shouldStartWhenRecordingLogNamesMissingRecording()
    {
        group = new Group(3, directory).startAll();
        acquirePermit(releaseForBoth(arbiter(1, group.log())), ALPHA);
        Await.until("all take part", () -> group.isParticipating("c3"));
        group.stop("c3");
        IoUtil.delete(group.directoryOf("c3").resolve("archive").toFile(), false);
        group.start("c3");
        Await.until("c3 participates", () -> group.isParticipating("c3"));
    }

    /** Aeron Cluster copies the log term by term, and can neither end nor resume a copy inside a frame. */
    @Test
    void shouldJoinLeaderWhoseTermBeginsInsideFrame() throws IOException
    {
        group = new Group(3, directory).startAll();
        acquirePermit(releaseForBoth(arbiter(1, group.log())), ALPHA);
        group.running().forEach(group::stop);
        final long end = Math.max(group.logEnd("c1"), group.logEnd("c2"));
        for (final String name : List.of("c1", "c2"))
        {
            group.endLastTerm(name, end + FrameDescriptor.FRAME_ALIGNMENT);
        }

        group.start("c1");
        group.start("c2");
        replace("c3");

        // The copy must also serve the other members, whichever of them is the next leader.
        for (final String name : List.of("c1", "c2"))
        {
            group.stop(name);
            replace(name);
        }
    }

    private void replace(final String name) throws IOException
    {
        IoUtil.delete(group.directoryOf(name).toFile(), false);
        group.leader(group.log());
        group.start(name);
        Await.until(name + " participates", () -> group.isParticipating(name), group::errors);
        group.awaitState(name, CoordinatorRejoinTest::hasPermit);
    }

    /** Aeron Cluster would not start without the listed snapshot. */
    @Test
    void shouldTakeANewSnapshotWhenItsOwnIsGone()
    {
        try (CoordinatorArchive store = new CoordinatorArchive(directory))
        {
            final long snapshot = store.snapshot(1_000);
            assertTrue(store.rejoin().isReplayable(store.client(), store.recordingLog().findLastTerm()));
            store.client().purgeRecording(snapshot);
            assertFalse(store.rejoin().isReplayable(store.client(), store.recordingLog().findLastTerm()));
        }
    }

    /** An archive also stops when its disk is nearly full. */
    @Test
    @Timeout(value = 40, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldNotWaitForSnapshotAfterArchiveStops()
    {
        try (CoordinatorArchive store = new CoordinatorArchive(directory))
        {
            final CountersReader counters = store.aeron().countersReader();
            assertThrows(CoordinatorRefusedException.class,
                () -> store.rejoin().installSnapshot(new LeaderLogInfo(1, 0, 0, 1), () ->
            {
                counters.forEach((id, typeId, key, label) ->
                {
                    if (ClusterBackup.QUERY_DEADLINE_TYPE_ID == typeId && 0 != counters.getCounterValue(id))
                    {
                        store.archive().close(); // The others are asked.
                    }
                });

                return false;
            }));
        }
    }
}
