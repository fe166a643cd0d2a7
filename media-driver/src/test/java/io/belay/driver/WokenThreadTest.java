package io.belay.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.belay.transport.Await;
import io.belay.transport.UdpPorts;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class WokenThreadTest
{
    private static final int ROUNDS = 20;

    @TempDir
    private Path folder;

    /**
     * A closed port is free immediately, even if the driver's thread was blocked on it. Clients that send no wake-up signal work
     * too.
     */
    @Test
    void shouldCarryMessagesToAPortThatIsClosedAndOpenedAtOnce()
    {
        final DriverConfig config = DriverConfig.of(DriverProfile.FRUGAL).withDirectory(folder.resolve("driver").toString());
        final UnsafeBuffer message = new UnsafeBuffer(new byte[100]);
        try (BelayDriver driver = BelayDriver.launch(config);
            Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName())))
        {
            final String channel = "aeron:udp?endpoint=127.0.0.1:" + UdpPorts.free();
            for (int round = 0; round < ROUNDS; round++)
            {
                aeron.addSubscription(channel, 10).close();
            }

            try (Subscription subscription = aeron.addSubscription(channel, 10);
                ExclusivePublication publication = aeron.addExclusivePublication(channel, 10))
            {
                Await.until("room", () -> publication.offer(message) > 0);
                final int[] length = {0};
                Await.until("the message", () -> 0 < subscription.poll((buffer, offset, count, header) -> length[0] = count, 1));
                assertEquals(message.capacity(), length[0]);
            }
        }
    }
}
