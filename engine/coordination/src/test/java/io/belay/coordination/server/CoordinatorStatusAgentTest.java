package io.belay.coordination.server;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.concurrent.TimeUnit;

import io.aeron.driver.MediaDriver;
import io.belay.coordination.LinearizableReads;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.transport.AeronStreams;
import io.belay.transport.Await;
import io.belay.transport.Channels;
import io.belay.transport.InboundStream;
import io.belay.transport.SourceListener;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 120, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CoordinatorStatusAgentTest
{
    private static final long LIVENESS_NS = TimeUnit.SECONDS.toNanos(1);

    /** The agent shares its thread with calls that block on the archive. */
    @Test
    @Tag("slow")
    void shouldRespondAfterPauseLongerThanDriverTimeout() throws Exception
    {
        final GroupMembers members = Group.onFreePorts(1);
        final GroupMembers.Member self = members.all().get(0);
        try (MediaDriver driver = Group.newDriver(LIVENESS_NS);
            AeronStreams streams = AeronStreams.connect(
                Group.client(driver.aeronDirectoryName()), (error) -> {}, (cause) -> {});
            CoordinatorLog log = new CoordinatorLog(members, driver.aeronDirectoryName(), CoordinatorLog.Listener.NONE);
            CoordinatorStatusPoller question =
                new CoordinatorStatusPoller(self, self.archiveEndpoint(), 1, streams, StatusRequest.RESPONSE_PORT))
        {
            final CoordinatorStatusAgent agent =
                new CoordinatorStatusAgent(new CoordinatorService(self.id(), 1, () -> {}), log, self, () -> false,
                new LinearizableReads(self.id(), CoordinatorContexts.HEARTBEAT_TIMEOUT_NS), streams, () -> null);
            final long startNs = System.nanoTime();
            Await.until("the driver has looked", () -> System.nanoTime() - startNs > 2 * LIVENESS_NS);
            Await.until("an answer", () ->
            {
                agent.doWork();
                question.doWork();

                return question.hasResponse();
            });
        }
    }

    /**
     * Two coordinator clusters share a machine, and a command reuses the port from which another has queried the other cluster.
     */
    @Test
    void shouldNotBeMistakenForMemberOfAnotherCluster() throws Exception
    {
        final GroupMembers members = Group.onFreePorts(1);
        final GroupMembers.Member self = members.all().get(0);
        final GroupMembers.Member absent = Group.onFreePorts(1).all().get(0);
        final String answers = "127.0.0.1:" + Group.onFreePorts(1).all().get(0).port();
        try (MediaDriver driver = Group.newDriver();
            AeronStreams streams = AeronStreams.connect(
                Group.client(driver.aeronDirectoryName()), (error) -> {}, (cause) -> {});
            CoordinatorLog log = new CoordinatorLog(members, driver.aeronDirectoryName(), CoordinatorLog.Listener.NONE);
            InboundStream all =
                streams.inbound(Channels.udp(answers), CoordinatorStatusAgent.RESPONSE_STREAM_ID, SourceListener.NONE);
            CoordinatorStatusPoller before = new CoordinatorStatusPoller(self, self.archiveEndpoint(), 1, streams, answers);
            CoordinatorStatusPoller question = new CoordinatorStatusPoller(absent, absent.archiveEndpoint(), 1, streams, answers))
        {
            final CoordinatorStatusAgent agent =
                new CoordinatorStatusAgent(new CoordinatorService(self.id(), 1, () -> {}), log, self, () -> false,
                new LinearizableReads(self.id(), CoordinatorContexts.HEARTBEAT_TIMEOUT_NS), streams, () -> null);
            Await.until("an answer at that port", () ->
            {
                agent.doWork();
                before.doWork();

                return all.poll((message, offset, length, sourceId) -> true, 1) > 0;
            });
            question.doWork();
            assertFalse(question.hasResponse());
        }
    }
}
