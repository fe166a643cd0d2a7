package io.belay.wake;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.belay.driver.BelayDriver;
import io.belay.driver.DriverConfig;
import io.belay.driver.DriverProfile;
import io.belay.transport.AeronStreams;
import io.belay.transport.Await;
import io.belay.transport.Channels;
import io.belay.transport.OutboundStream;
import io.belay.transport.UdpPorts;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Padding occupies a stream's window until it is read, so it must wake the reader. In this package to see the wake table. */
class PaddingWakeUpTest
{
    /** The driver has the first slot. */
    private static final int READER_LINE = 1;

    private BelayDriver driver;
    private AeronStreams streams;
    private Sleeper reader;
    private Sleeper writer;
    private WakeTable table;

    @BeforeEach
    void start(@TempDir final Path folder) throws IOException
    {
        final Path directory = folder.resolve("driver");
        driver = BelayDriver.launch(DriverConfig.of(DriverProfile.FRUGAL).withDirectory(directory.toString()));
        reader = Sleeper.ofAgent(directory);
        writer = Sleeper.ofCaller(directory);
        table = WakeTable.open(directory);
        streams = AeronStreams.connect(
            new Aeron.Context().aeronDirectoryName(directory.toString()), Throwable::printStackTrace, (cause) -> {});
    }

    @AfterEach
    void stop()
    {
        CloseHelper.closeAll(streams, writer, reader, driver);
    }

    private void markAsleep(final Sleeper.Route route)
    {
        reader.reads(route);
        reader.idle();
        assertTrue(table.isAsleep(READER_LINE));
    }

    @Test
    void shouldWakeTheReaderIfARejectedMessageLeavesPadding()
    {
        final UnsafeBuffer message = new UnsafeBuffer(new byte[1_200_000]);
        streams.aeron().addSubscription(Channels.ipc(), 1);
        final OutboundStream out = streams.ofThread(writer).outbound(Channels.ipc(Channels.FRAME_TERM_BYTES), 1);
        Await.until("connected", () -> out.offer(message, 0, 1_000_000));
        markAsleep(Sleeper.Route.toThreads(out.sourceId(), 1));

        assertFalse(out.offer(message, 0, message.capacity()));
        assertFalse(table.isAsleep(READER_LINE));
    }

    @Test
    void shouldWakeTheReaderOfADatagramWithOnlyPadding()
    {
        final String channel = Channels.udp("127.0.0.1:" + UdpPorts.free(), 8192, Channels.FRAME_TERM_BYTES);
        streams.aeron().addSubscription(channel, 1);
        final ExclusivePublication out = streams.aeron().addExclusivePublication(channel, 1);
        markAsleep(Sleeper.Route.fromNetwork(out.sessionId(), 1));

        Await.until("connected", () -> out.appendPadding(1024) > 0);
        Await.until("the reader is woken", () -> !table.isAsleep(READER_LINE));
    }
}
