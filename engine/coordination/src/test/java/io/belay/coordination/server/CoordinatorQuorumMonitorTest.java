package io.belay.coordination.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

import io.belay.transport.Await;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 120, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class CoordinatorQuorumMonitorTest
{
    /** The monitor polls every ten seconds. */
    private static final int SPEED = 4;

    @TempDir
    private Path directory;
    private Group group;

    @AfterEach
    void stop()
    {
        CloseHelper.close(group);
    }

    @Test
    void shouldDetectUnreachableMemberWhileQuorumRemains()
    {
        group = new Group(3, directory).startAll();
        final CoordinatorLog log = group.log();
        final CoordinatorQuorumMonitor reserve =
            new CoordinatorQuorumMonitor(group.members(), log, () -> SPEED * System.nanoTime());
        final String leader = group.leader(log);
        final String away = "c1".equals(leader) ? "c2" : "c1";
        assertEquals(0, reserve.unreachableMask());
        group.stop(away);
        await(log, reserve, 1 << group.members().named(away).id());

        group.start(away);
        await(log, reserve, 0);
        reserve.onClose();
    }

    private static void await(final CoordinatorLog log, final CoordinatorQuorumMonitor reserve, final int away)
    {
        Await.until("away: " + away, () ->
        {
            log.poll((buffer, offset, length) -> {});
            reserve.doWork();

            return away == reserve.unreachableMask();
        });
    }
}
