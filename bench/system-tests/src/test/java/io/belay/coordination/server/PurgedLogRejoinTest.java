package io.belay.coordination.server;

import static io.belay.coordination.server.Group.ALPHA;
import static io.belay.coordination.server.Group.acquirePermit;
import static io.belay.coordination.server.Group.arbiter;
import static io.belay.coordination.server.Group.fill;
import static io.belay.coordination.server.Group.fillUntil;
import static io.belay.coordination.server.Group.releaseForBoth;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

import io.belay.transport.Await;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A coordinator that rejoins after the others have purged the log entries that it needs. This test waits for a minute, during
 * which no module that depends on the coordinators could be built, so it is not in their module.
 */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class PurgedLogRejoinTest
{
    /** Some megabytes, which are copied in more than one step. */
    private static final int MORE_COUNT = 2_000;

    @TempDir
    private Path directory;
    private Group group;

    @AfterEach
    void stop()
    {
        CloseHelper.close(group);
    }

    @Test
    void shouldRejoinAfterOthersPurgedMissingLogEntries()
    {
        group = new Group(3, directory).startAll();
        final CoordinatorLog log = group.log();
        acquirePermit(releaseForBoth(arbiter(1, log)), ALPHA);
        group.stop("c3");
        fillUntil("the others delete the beginning of their log", log, () -> hasPurgedLog("c1", "c2"));

        restartAll();
        Await.until("a member that was away, and is switched on with the others", () -> group.isParticipating("c3"));

        empty("c3");
        restartAll();
        Await.until("a member with an empty disk, which is switched on with the others", () -> group.isParticipating("c3"));

        empty("c3");
        fill(log, MORE_COUNT);
        final String leader = group.leader(log);
        group.stop(leader);
        group.start(leader);
        fill(log, 1);
        group.start("c3");
        Await.until("a member with an empty disk, after an election", () -> group.isParticipating("c3"));

        group.stop("c1");
        assertEquals(1, Group.permitHolder(group.query(30)));
    }

    /** Restarts all members, so that there is no leader yet to tell a member what it lacks. */
    private void restartAll()
    {
        group.stop("c1");
        group.stop("c2");
        List.of("c3", "c1", "c2").forEach(group::start);
    }

    private void empty(final String name)
    {
        group.stop(name);
        IoUtil.delete(group.directoryOf(name).toFile(), false);
    }

    private boolean hasPurgedLog(final String... names)
    {
        return Set.of(names).stream().noneMatch((name) -> Files.exists(group.directoryOf(name).resolve("archive/0-0.rec")));
    }
}
