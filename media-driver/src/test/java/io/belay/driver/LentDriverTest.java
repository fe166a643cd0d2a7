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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    /** The caller's next step is an fsync, for which the rest of the burst would have to wait. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldSendALongBurstInOneCallUnlessOffloadIsOff(final boolean hasOffload)
    {
        try (BelayDriver driver = BelayDriver.launchToLend(DriverConfig.of(DriverProfile.FRUGAL)
            .withDirectory(folder.resolve("driver").toString()).with(UdpOffload.KEY, Boolean.toString(hasOffload), "test")
            .with("aeron.client.liveness.timeout", "300s", "test").with("aeron.publication.unblock.timeout", "600s", "test")
            .with("aeron.image.liveness.timeout", "300s", "test"));
            Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName())
                .driverTimeoutMs(300_000));
            Sleeper sleeper = Sleeper.ofAgent(Path.of(driver.aeronDirectoryName())))
        {
            final NumberedStream stream = new NumberedStream(
                aeron.addExclusivePublication(channel + "|mtu=128", STREAM_ID), aeron.addSubscription(channel, STREAM_ID));
            final LinkCounters counters = new LinkCounters(aeron.countersReader());
            driver.lent().borrow(sleeper, MTU_BYTES);
            Await.until("a burst that the fallback thread does not disturb", () ->
            {
                driver.lent().run();
                final boolean isOffered = stream.isConnected() && stream.poll() && stream.offer(100 * 96);
                final long before = counters.get(LinkCounters.Kind.OFFLOADED);
                driver.lent().send();

                return isOffered && (!hasOffload || counters.get(LinkCounters.Kind.OFFLOADED) - before > 90);
            });
            driver.lent().giveBack();
            Await.until("the messages", stream::poll);

            assertEquals(hasOffload, counters.get(LinkCounters.Kind.OFFLOADED) > 0);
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
