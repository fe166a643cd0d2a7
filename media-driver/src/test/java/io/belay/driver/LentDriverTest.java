package io.belay.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.belay.transport.Await;
import io.belay.transport.UdpPorts;
import io.belay.wake.Sleeper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A driver in invoker mode, which the test's thread runs. */
@Timeout(300)
class LentDriverTest
{
    private static final int STREAM_ID = 10;
    private static final int MTU_BYTES = 8192;

    @TempDir
    private Path folder;

    private final UnsafeBuffer message = new UnsafeBuffer(new byte[100]);
    private final String channel = "aeron:udp?endpoint=127.0.0.1:" + UdpPorts.free();

    private BelayDriver launch(final DriverProfile profile)
    {
        return BelayDriver.launchToLend(DriverConfig.of(profile).withDirectory(folder.resolve("driver").toString()));
    }

    @Test
    void shouldNotOfferInvokerModeWithPollingProfile()
    {
        try (BelayDriver driver = launch(DriverProfile.DEV))
        {
            assertNull(driver.lent());
        }
    }

    @Test
    void shouldServeClientsBeforeInvokerStartsWhileItPausesAndAfterItStops()
    {
        try (BelayDriver driver = launch(DriverProfile.FRUGAL);
            Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName()));
            Sleeper sleeper = Sleeper.ofAgent(Path.of(driver.aeronDirectoryName())))
        {
            driver.lent().borrow(sleeper, MTU_BYTES);
            driver.lent().run();

            // These calls wait for the driver, on the thread that should run it.
            try (Subscription subscription = aeron.addSubscription(channel, STREAM_ID);
                ExclusivePublication publication = aeron.addExclusivePublication(channel, STREAM_ID))
            {
                carry(publication, subscription, () -> {});
                carry(publication, subscription, driver.lent()::run);
                driver.lent().giveBack();
                carry(publication, subscription, () -> {});
            }
        }
    }

    private void carry(final ExclusivePublication publication, final Subscription subscription, final Runnable meanwhile)
    {
        final List<Integer> lengths = new ArrayList<>();
        Await.until("room", () -> publication.offer(message) > 0);
        Await.until("the message", () ->
        {
            meanwhile.run();

            return 0 < subscription.poll((buffer, offset, length, header) -> lengths.add(length), 10);
        });

        assertEquals(List.of(message.capacity()), lengths);
    }
}
