package io.belay.coordination.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import io.belay.coordination.CoordinatorArbiter;
import io.belay.coordination.DegradedPermit;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.transport.Await;
import org.agrona.concurrent.SystemNanoClock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 120, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class CoordinatorStatusTest
{
    private static final int QUERY_COUNT = 2;
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long FOLLOWER_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(4);

    @TempDir
    private Path directory;

    /** A query waits in vain for the stopped coordinator, and its last response usually follows a change that is not reported. */
    @Test
    void shouldBlameOnlyTheStoppedCoordinatorWhileTheStateKeepsChanging()
    {
        try (Group group = new Group(3, directory).startAll())
        {
            final CoordinatorLog log = group.log();
            final CoordinatorArbiter arbiter = Group.releaseForBoth(Group.arbiter(1, log));
            final String leader = group.leader(log);
            final GroupMembers.Member stopped = group.members().named("c1".equals(leader) ? "c2" : "c1");
            group.stop(stopped.name());

            final AtomicBoolean isDone = new AtomicBoolean();
            final CompletableFuture<Void> changes = CompletableFuture.runAsync(() ->
            {
                while (!isDone.get())
                {
                    Group.acquirePermit(arbiter, Group.ALPHA);
                    Group.releaseForBoth(arbiter);
                }
            });
            try (CoordinatorAdminClient admin = new CoordinatorAdminClient(group.members(), group.aeronDirectory()))
            {
                for (int i = 0; i < QUERY_COUNT; i++)
                {
                    final CoordinatorAdminClient.CoordinatorQueryResult result = admin.query(TIMEOUT_NS, FOLLOWER_TIMEOUT_NS);
                    assertEquals(List.of(stopped),
                        group.members().all().stream().filter((member) -> !result.isParticipating(member)).toList());
                }

                // The monitor allows only a second, which the other follower may exceed on a busy machine.
                Await.until("the monitor blames only the stopped coordinator", () -> 1 << stopped.id() == unreachableMask(group));
            }
            finally
            {
                isDone.set(true);
                changes.join();
            }
        }
    }

    /** Monitoring reads the last result while another thread runs the next query. */
    @Test
    void shouldNotChangeAResultInALaterQuery()
    {
        try (Group group = new Group(3, directory).startAll();
            CoordinatorAdminClient admin = new CoordinatorAdminClient(group.members(), group.aeronDirectory()))
        {
            final CoordinatorArbiter arbiter = Group.releaseForBoth(Group.arbiter(1, group.log()));
            final CoordinatorAdminClient.CoordinatorQueryResult earlier = admin.query(TIMEOUT_NS);
            assertEquals(List.of(false), heldPermits(earlier));

            Group.acquirePermit(arbiter, Group.ALPHA);

            Await.until("a query shows the permit", () -> List.of(true).equals(heldPermits(admin.query(TIMEOUT_NS))));
            assertEquals(List.of(false), heldPermits(earlier));
        }
    }

    private static List<Boolean> heldPermits(final CoordinatorAdminClient.CoordinatorQueryResult result)
    {
        return result.state().permits().values().stream().map(DegradedPermit::isHeld).toList();
    }

    private static int unreachableMask(final Group group)
    {
        final CoordinatorLog log = group.log();
        final CoordinatorQuorumMonitor monitor = new CoordinatorQuorumMonitor(group.members(), log, SystemNanoClock.INSTANCE);
        try
        {
            group.leader(log);
            Await.until("the monitor has checked", () ->
                log.poll((buffer, offset, length) -> {}) + monitor.doWork() >= 0 && 0 != monitor.unreachableMask());

            return monitor.unreachableMask();
        }
        finally
        {
            monitor.onClose();
        }
    }
}
