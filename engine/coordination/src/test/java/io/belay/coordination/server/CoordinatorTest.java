package io.belay.coordination.server;

import static io.belay.coordination.server.Group.ALPHA;
import static io.belay.coordination.server.Group.BETA;
import static io.belay.coordination.server.Group.acquirePermit;
import static io.belay.coordination.server.Group.arbiter;
import static io.belay.coordination.server.Group.releaseForBoth;
import static io.belay.coordination.server.Group.releasePermit;
import static io.belay.coordination.server.Group.tryAcquirePermit;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

import io.aeron.Aeron;
import io.aeron.cluster.ClusterControl;
import io.aeron.cluster.RecordingLog;
import io.aeron.cluster.client.ClusterException;
import io.aeron.driver.MediaDriver;
import io.belay.coordination.CoordinatorArbiter;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.transport.Await;
import io.belay.transport.ScopedSystemProperties;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class CoordinatorTest
{
    @TempDir
    private Path directory;
    private Group group;

    @AfterEach
    void stop()
    {
        CloseHelper.close(group);
    }

    @Test
    void shouldRefuseADirectoryInUseAndOneOfAnotherMember()
    {
        group = new Group(3, directory);
        group.start("c1");
        final CoordinatorRefusedException inUse = assertThrows(CoordinatorRefusedException.class, () -> group.start("c1"));
        assertTrue(inUse.getMessage().contains("is in use by a running coordinator"), inUse::getMessage);

        group.stop("c1");
        final CoordinatorRefusedException others = assertThrows(CoordinatorRefusedException.class, () -> Group.launch(
            group.members(), "c2", directory.resolve("c1"), (error) -> {}, () -> {}));
        assertTrue(others.getMessage().contains("belongs to coordinator c1 of c1, c2, c3, not to c2 of"),
            others::getMessage);
    }

    @Test
    void shouldRefuseAPortThatIsTaken() throws Exception
    {
        group = new Group(1, directory);
        final int port = group.members().all().get(0).port() + 3;
        try (DatagramSocket other = new DatagramSocket(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)))
        {
            final CoordinatorRefusedException taken = assertThrows(CoordinatorRefusedException.class, () -> group.start("c1"));
            assertTrue(taken.getMessage().contains("cannot listen at UDP port " + other.getLocalPort() + ", one of the 5"),
                taken::getMessage);
        }

        group.start("c1");
    }

    /** A node may start a media driver of its own at the same time, with settings that do not fit a member's. */
    @Test
    void shouldIgnoreSettingsOfColocatedDriver() throws Exception
    {
        group = new Group(1, directory);
        final FutureTask<Group> start = new FutureTask<>(() -> group.startAll());
        final Thread starting = new Thread(start);
        ScopedSystemProperties.callWith(Map.of("aeron.ipc.mtu.length", "65504"), () ->
        {
            starting.start();
            Await.until("the start is blocked or done", () -> Thread.State.BLOCKED == starting.getState() || start.isDone());

            return null;
        });
        assertEquals(Set.of("c1"), start.get().running());
    }

    @Test
    void shouldReportMemoryShortfall()
    {
        final GroupMembers.Member member = Group.onFreePorts(1).all().get(0);
        final String message = assertThrows(
            CoordinatorRefusedException.class, () -> Coordinator.requireSharedMemory(member, new File("/proc"))).getMessage();
        assertTrue(message.contains("needs up to 40 MB of shared memory in /proc, but only 0 MB are free"), message);
    }

    @Test
    void shouldOpenADirectoryWhoseFilesAPowerCutHasEmptied() throws Exception
    {
        group = new Group(1, directory);
        Files.createDirectories(directory.resolve("c1/archive"));
        Files.createDirectories(directory.resolve("c1/cluster"));
        Files.createFile(directory.resolve("c1/member"));
        Files.write(directory.resolve("c1/archive/archive.catalog"), new byte[1 << 20]);
        Files.write(directory.resolve("c1/cluster/node-state.dat"), new byte[1 << 20]);
        group.start("c1");
        assertEquals("c1 of c1", Files.readString(directory.resolve("c1/member")));
    }

    /**
     * The race in Aeron that causes this error is too rare to provoke, so the test reports the error itself. Only one of three
     * members runs, because a member in this state keeps losing its session with the leader.
     */
    @Test
    void shouldRestartWhenItsServiceCannotJoinTheLog() throws IOException
    {
        group = new Group(3, directory).startAll();
        releaseForBoth(arbiter(1, group.log()));
        group.awaitState("c1", (state) -> null != state.permits().get("BTC-USD"));
        group.running().forEach(group::stop);
        final List<ErrorHandler> incarnations = new CopyOnWriteArrayList<>();
        group.start("c1", (context) ->
        {
            incarnations.add(context.errorHandler());

            return MediaDriver.launch(context);
        });

        incarnations.get(0).onError(
            new ClusterException("Cluster log must be contiguous for joining image: expectedPosition=96 joinPosition=864"));

        Await.until("the coordinator restarts", () -> incarnations.size() > 1);
    }

    /** Writing to a mapped page on a full tmpfs throws such an Error. */
    @Test
    void shouldStopWhenOneThreadDies() throws Exception
    {
        final GroupMembers members = Group.onFreePorts(3);
        final CountDownLatch hasEnded = new CountDownLatch(1);
        final List<String> errors = new CopyOnWriteArrayList<>();
        try (Coordinator member = Coordinator.prepare(
            members, "c1", directory, MediaDriver::launch, (error) -> errors.add(error.getMessage()), hasEnded::countDown))
        {
            member.start(new CoordinatorLog.Listener()
            {
                @Override
                public void onUnreachable(final NoCoordinatorException loss)
                {
                    throw new InternalError("no such page");
                }

                @Override
                public void onReachable(final NoCoordinatorException loss)
                {
                    // No other member is running.
                }
            });
            assertTrue(hasEnded.await(40, TimeUnit.SECONDS));
        }

        assertTrue(errors.stream().anyMatch((error) -> error.contains("a coordinator thread has terminated with") &&
            error.contains("no such page")), errors::toString);
    }

    /** The same Error during startup. */
    @Test
    void shouldStopOnStartupError() throws Exception
    {
        final CountDownLatch hasEnded = new CountDownLatch(1);
        final List<String> errors = new CopyOnWriteArrayList<>();
        try (Coordinator member = failing((error) -> errors.add(error.getMessage()), hasEnded::countDown))
        {
            member.restart();
            assertTrue(hasEnded.await(40, TimeUnit.SECONDS));
            assertEquals(List.of("no such page"), errors);
            assertThrows(InternalError.class, () -> member.start(CoordinatorLog.Listener.NONE));
            failing((error) -> {}, () -> {}).close(); // The directory is free.
        }
    }

    private Coordinator failing(final ErrorHandler errorHandler, final Runnable onEnd)
    {
        return Coordinator.prepare(Group.onFreePorts(1), "c1", directory, MediaDriver::launch, errorHandler, onEnd, () ->
        {
            throw new InternalError("no such page");
        });
    }

    /** Aeron signals termination before it reports the cause. */
    @Test
    void shouldReportFailureCauseEvenIfClosedImmediately() throws Exception
    {
        final CountDownLatch isClosed = new CountDownLatch(1);
        final List<String> errors = new CopyOnWriteArrayList<>();
        final AtomicReference<Coordinator> member = new AtomicReference<>();
        final GroupMembers members = Group.onFreePorts(1);
        member.set(Group.launch(members, "c1", directory, (error) -> errors.add(error.getMessage()), () ->
        {
            new Thread(() ->
            {
                member.get().close();
                isClosed.countDown();
            }).start();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(300));
        }));
        final String aeronDirectory = Coordinator.aeronDirectory("c1", directory).toString();
        try (Aeron aeron = Aeron.connect(Group.client(aeronDirectory)))
        {
            Await.until("a leader", () -> ClusterControl.ToggleState.ABORT.toggle(
                ClusterControl.findControlToggle(aeron.countersReader(), 0)));
            assertTrue(isClosed.await(40, TimeUnit.SECONDS));
        }

        assertTrue(errors.contains("expected termination"), errors::toString);
    }

    /** A restart may be closing the previous instance. If interrupted, it would not wait for the threads that use its memory. */
    @Test
    void shouldWaitForRestartInProgressWithoutInterruptingIt() throws Exception
    {
        final Thread closer = Thread.currentThread();
        final CountDownLatch hasBegun = new CountDownLatch(1);
        final AtomicReference<Boolean> isInterrupted = new AtomicReference<>();
        try (Coordinator member = Coordinator.prepare(
            Group.onFreePorts(1), "c1", directory, MediaDriver::launch, (error) -> {}, () -> {}, () ->
        {
            hasBegun.countDown();
            Await.until("the member is closed", () -> Thread.State.BLOCKED == closer.getState());
            isInterrupted.set(Thread.currentThread().isInterrupted());
            throw new IllegalStateException("that is enough");
        }))
        {
            member.restart();
            assertTrue(hasBegun.await(40, TimeUnit.SECONDS));
        }

        assertEquals(false, isInterrupted.get());
    }

    @Test
    void shouldRememberDegradedModePermissionAfterRestart()
    {
        group = new Group(1, directory).startAll();
        acquirePermit(releaseForBoth(arbiter(1, group.log())), ALPHA);
        group.stop("c1");
        group.start("c1");

        final CoordinatorArbiter beta = arbiter(2, group.log());
        final CoordinatorArbiter alpha = arbiter(1, group.log());
        acquirePermit(alpha, ALPHA);
        for (int i = 0; i < 200; i++)
        {
            beta.doWork();
            assertFalse(tryAcquirePermit(beta, BETA));
            alpha.doWork();
        }

        releasePermit(alpha, ALPHA);
        Await.until("beta acquires the released permit",
            () -> alpha.doWork() >= 0 && beta.doWork() >= 0 && tryAcquirePermit(beta, BETA));
    }

    @Test
    void shouldStartFromASnapshot()
    {
        group = new Group(1, directory).startAll();
        acquirePermit(releaseForBoth(arbiter(1, group.log())), ALPHA);
        try (CoordinatorAdminClient inquiry = new CoordinatorAdminClient(group.members(), group.aeronDirectory()))
        {
            assertTrue(inquiry.snapshot(TimeUnit.SECONDS.toNanos(20)));
        }

        Await.until("a snapshot", this::isSnapshotWritten);
        group.stop("c1");
        group.start("c1");
        final CoordinatorAdminClient.CoordinatorQueryResult coordinatorQueryResult = group.query(20);
        assertEquals(1, Group.permitHolder(coordinatorQueryResult));
        assertTrue(coordinatorQueryResult.state().isReportedByBoth("BTC-USD"));
        assertFalse(coordinatorQueryResult.state().isReportedByBoth("ETH-USD"));
        assertEquals(group.members().all().get(0), coordinatorQueryResult.leader());
        assertEquals(Set.of("c1"), coordinatorQueryResult.reached());
    }

    /** This happens after a step of the wall clock. A client that trusted that clock would consider the driver dead. */
    @Test
    void shouldDeleteOldSnapshotsThoughItsClockIsAnHourBehind()
    {
        final GroupMembers members = Group.onFreePorts(1);
        final Path firstSnapshot = directory.resolve("archive/1-0.rec"); // Recording 0 is the log.
        try (MediaDriver driver = Group.newDriver();
            Coordinator member = Coordinator.prepare(members, "c1", directory, MediaDriver::launch, (error) -> {}, () -> {},
                () -> () -> System.currentTimeMillis() - TimeUnit.HOURS.toMillis(1)))
        {
            member.start(CoordinatorLog.Listener.NONE);
            for (int i = 1; i <= 3; i++)
            {
                final int count = i;
                try (CoordinatorAdminClient inquiry = new CoordinatorAdminClient(members, driver.aeronDirectoryName()))
                {
                    assertTrue(inquiry.snapshot(TimeUnit.SECONDS.toNanos(40)));
                }

                Await.until("snapshot " + i, () -> snapshotCount() >= count);
            }

            Await.until("the first of three is deleted", () -> !Files.exists(firstSnapshot));
            Await.until("two snapshots of module and service, and the log", () -> 2 * 2 + 1 == recordingCount());
        }
    }

    private long snapshotCount()
    {
        try (RecordingLog log = new RecordingLog(directory.resolve("cluster").toFile(), false))
        {
            return log.entries().stream().filter((entry) -> RecordingLog.ENTRY_TYPE_SNAPSHOT == entry.type).count() / 2;
        }
    }

    private long recordingCount()
    {
        return Stream.of(directory.resolve("archive").toFile().list((place, name) -> name.endsWith(".rec")))
            .map((name) -> name.substring(0, name.indexOf('-'))).distinct().count();
    }

    private boolean isSnapshotWritten()
    {
        try (RecordingLog log = new RecordingLog(directory.resolve("c1/cluster").toFile(), false))
        {
            return null != log.getLatestSnapshot(0);
        }
    }

    @Test
    void shouldGrantPermissionOnlyOnceAcrossLeaderLoss()
    {
        group = new Group(3, directory).startAll();
        final CoordinatorLog log = group.log();
        final CoordinatorArbiter alpha = releaseForBoth(arbiter(1, log));
        acquirePermit(alpha, ALPHA);

        final String leader = group.leader(log);
        group.stop(leader);
        final CoordinatorArbiter beta = arbiter(2, group.log());
        tryAcquirePermit(beta, BETA);
        releasePermit(alpha, ALPHA);
        Await.until("the others grant the permit",
            () -> alpha.doWork() >= 0 && beta.doWork() >= 0 && tryAcquirePermit(beta, BETA));
        assertFalse(tryAcquirePermit(alpha, ALPHA));

        group.start(leader);
        group.stop(group.leader(log));
        tryAcquirePermit(alpha, ALPHA);
        releasePermit(beta, BETA);
        Await.until("the one that was gone takes part", () ->
            beta.doWork() >= 0 && alpha.doWork() >= 0 && tryAcquirePermit(alpha, ALPHA));
        assertEquals(2, group.running().size());
    }

    @Test
    void shouldReportLocalStateWithoutLeader() throws IOException
    {
        group = new Group(3, directory).startAll();
        acquirePermit(releaseForBoth(arbiter(1, group.log())), ALPHA);
        // The other two are a quorum, so the permit may have been granted before c3 has applied it.
        group.awaitState("c3", (state) -> state.permits().containsKey("BTC-USD") && 1 == state.permits().get("BTC-USD").nodeId());
        group.stop("c1");
        group.stop("c2");

        final CoordinatorAdminClient.CoordinatorQueryResult coordinatorQueryResult = group.query(2);
        assertNull(coordinatorQueryResult.leader());
        assertEquals("c3", coordinatorQueryResult.source().name());
        assertEquals(1, Group.permitHolder(coordinatorQueryResult));
    }
}
