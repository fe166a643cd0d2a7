package io.belay.coordination.server;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.util.concurrent.TimeUnit;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.cluster.service.Cluster;
import io.aeron.driver.MediaDriver;
import org.agrona.concurrent.SleepingMillisIdleStrategy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CoordinatorServiceTest
{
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
