package io.belay.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.exceptions.DriverTimeoutException;
import io.aeron.exceptions.RegistrationException;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Opens streams asynchronously, with a driver and a client that only the test's thread runs. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class AsyncOutboundStreamTest
{
    @TempDir
    private Path folder;
    private final List<Throwable> refusals = new ArrayList<>();
    private MediaDriver driver;
    private AeronStreams streams;

    @BeforeEach
    void start()
    {
        driver = MediaDriver.launch(new MediaDriver.Context()
            .performStorageChecks(false) // In a plain chroot Java finds no file store.
            .aeronDirectoryName(folder.resolve("driver").toString())
            .threadingMode(ThreadingMode.INVOKER)
            .dirDeleteOnShutdown(true));
        driver.sharedAgentInvoker().invoke();
        streams = AeronStreams.connect(new Aeron.Context()
            .aeronDirectoryName(driver.aeronDirectoryName())
            .useConductorAgentInvoker(true)
            .driverAgentInvoker(driver.sharedAgentInvoker()), refusals::add, refusals::add);
    }

    @AfterEach
    void stop()
    {
        CloseHelper.closeAll(streams, driver);
    }

    @Test
    void shouldBeDisconnectedUntilDriverOpensPublication()
    {
        final InboundStream in = streams.inbound(Channels.ipc(), 1, SourceListener.NONE);
        final OutboundStream out = streams.ofThread(null).outboundSoon(Channels.ipc(), 1, refusals::add);
        assertFalse(out.claim(8));
        assertFalse(out.isConnected());

        runDriverUntil(() -> out.claim(8));
        out.buffer().putLong(out.offset(), 42);
        out.commit();
        final List<Long> received = new ArrayList<>();
        runDriverUntil(() -> 1 == in.poll((buffer, offset, length, sourceId) -> received.add(buffer.getLong(offset)), 1));
        assertEquals(List.of(42L), received);
        assertEquals(List.of(), refusals);
    }

    /** Otherwise one client whose stream cannot be opened would stop the agent that serves all clients. */
    @Test
    void shouldReportErrorOnceWithoutThrowingWhenDriverRejectsPublication()
    {
        final OutboundStream out =
            streams.ofThread(null).outboundSoon("aeron:ipc?term-length=12345", 1, refusals::add);
        runDriverUntil(() -> out.claim(8) || !refusals.isEmpty());
        assertFalse(out.claim(8));
        assertEquals(1, refusals.size(), refusals::toString);
        assertTrue(refusals.get(0) instanceof RegistrationException, refusals::toString);
        out.close();
    }

    @Test
    void shouldLeaveNothingOpenWhenItIsClosedBeforeItWasOpened()
    {
        final InboundStream in = streams.inbound(Channels.ipc(), 1, SourceListener.NONE);
        final OutboundStream out = streams.ofThread(null).outboundSoon(Channels.ipc(), 1, refusals::add);
        out.close();
        assertFalse(out.claim(8));
        final OutboundStream next = streams.outbound(Channels.ipc(), 1);
        runDriverUntil(() ->
        {
            in.poll((buffer, offset, length, sourceId) -> true, 1);

            return next.isConnected() && 1 == in.sourceCount();
        });
        assertEquals(List.of(), refusals);
    }

    /** The conductor thread may not run for a long time, while agents already find their streams closed. */
    @Test
    void shouldReportDriverLossDetectedWhileOpeningStream()
    {
        driver.close();
        assertThrows(DriverTimeoutException.class, () ->
            Await.until("the driver's liveness is checked", () -> null == streams.outbound(Channels.ipc(), 1)));
        assertFalse(streams.isDriverAlive());
        assertEquals(1, refusals.size(), refusals::toString);
    }

    private void runDriverUntil(final BooleanSupplier condition)
    {
        Await.until("the driver has responded", () ->
        {
            driver.sharedAgentInvoker().invoke();
            streams.aeron().conductorAgentInvoker().invoke();

            return condition.getAsBoolean();
        });
    }
}
