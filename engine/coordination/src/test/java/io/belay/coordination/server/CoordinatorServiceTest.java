package io.belay.coordination.server;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.cluster.service.Cluster;
import io.aeron.driver.MediaDriver;
import io.belay.sbe.group.MessageHeaderEncoder;
import io.belay.sbe.group.NodeRemovalEncoder;
import io.belay.transport.Await;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.MutableInteger;
import org.agrona.concurrent.SleepingMillisIdleStrategy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 60, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CoordinatorServiceTest
{
    /** Several times the number of responses that fit into a client's stream. */
    private static final int REQUEST_COUNT = 10_000;

    /** After a partition, the leader receives such requests from a session that the node has already closed. */
    @Test
    @Tag("slow")
    void shouldServeOthersWhileTheResponsesToOneClientCannotBeSent(@TempDir final Path directory)
    {
        final ExpandableArrayBuffer request = new ExpandableArrayBuffer();
        final int length = new NodeRemovalEncoder().wrapAndApplyHeader(request, 0, new MessageHeaderEncoder()).nodeId(9).limit();
        final MutableInteger count = new MutableInteger();
        try (Group group = new Group(1, directory).startAll())
        {
            final CoordinatorLog neverPolledAgain = group.log();
            group.leader(neverPolledAgain);
            Await.until("all requests are sent", () ->
            {
                while (count.get() < REQUEST_COUNT && neverPolledAgain.propose(request, 0, length))
                {
                    count.increment();
                }

                return REQUEST_COUNT == count.get();
            }, count::get);

            assertNotNull(group.query(20).leader());
        }
    }

    @Test
    void shouldAbortSnapshotThatIsNoLongerRecorded()
    {
        final CoordinatorService service = new CoordinatorService(0, 3, () -> {});
        service.onStart(cluster(0), null);
        try (MediaDriver driver = Group.newDriver();
            Aeron aeron = Aeron.connect(Group.client(driver.aeronDirectoryName()));
            ExclusivePublication snapshot = aeron.addExclusivePublication("aeron:ipc?term-length=64k", 1))
        {
            final String message = assertThrows(
                IllegalStateException.class, () -> service.onTakeSnapshot(snapshot)).getMessage();
            assertTrue(message.contains("the coordinator snapshot cannot be stored: recording stopped at 0 of"), message);
        }
    }

    /** Returns a stub that provides only an idle strategy and a position. */
    static Cluster cluster(final long position)
    {
        return (Cluster)Proxy.newProxyInstance(
            CoordinatorServiceTest.class.getClassLoader(),
            new Class<?>[]{Cluster.class},
            (proxy, method, arguments) -> switch (method.getName())
            {
                case "idleStrategy" -> new SleepingMillisIdleStrategy(1);
                case "logPosition" -> position;
                default -> throw new UnsupportedOperationException(method.getName());
            });
    }
}
