package io.belay.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.file.Path;

import io.aeron.Aeron;
import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import io.belay.transport.Await;
import io.belay.transport.UdpPorts;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A driver that gets few duty cycles must not need one for each short datagram. */
class SocketBacklogTest
{
    private static final int DATAGRAM_COUNT = 100;
    private static final int CYCLES_MAX = DATAGRAM_COUNT / 2;

    private final InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), UdpPorts.free());
    private MediaDriver driver;
    private Aeron aeron;
    private DatagramChannel peer;

    @BeforeEach
    void start(@TempDir final Path directory) throws IOException
    {
        final MediaDriver.Context context = new MediaDriver.Context()
            .aeronDirectoryName(directory.resolve("driver").toString()).threadingMode(ThreadingMode.INVOKER);
        Endpoints.install(context, null, null, false, new UdpOffload(false));
        driver = MediaDriver.launch(context);
        driver.sharedAgentInvoker().invoke();
        aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName())
            .useConductorAgentInvoker(true).driverAgentInvoker(driver.sharedAgentInvoker()));
        peer = DatagramChannel.open();
    }

    @AfterEach
    void stop()
    {
        CloseHelper.closeAll(peer, aeron, driver);
    }

    @Test
    void shouldReadManyHeartbeatsInOneDutyCycle() throws IOException
    {
        final Subscription subscription = aeron.addSubscription("aeron:udp?endpoint=127.0.0.1:" + address.getPort(), 1);
        Await.until("the socket is open", () -> invoke() && !subscription.localSocketAddresses().isEmpty());
        final ByteBuffer heartbeat = ByteBuffer.allocateDirect(DataHeaderFlyweight.HEADER_LENGTH);
        new DataHeaderFlyweight(heartbeat).streamId(2).headerType(HeaderFlyweight.HDR_TYPE_DATA);

        assertReadsBacklog(heartbeat, address, SystemCounterDescriptor.BYTES_RECEIVED, heartbeat.capacity());
    }

    @Test
    void shouldReadManyStatusMessagesInOneDutyCycle() throws IOException
    {
        peer.bind(address);
        final Publication publication =
            aeron.addPublication("aeron:udp?term-length=64k|endpoint=127.0.0.1:" + address.getPort(), 1);
        Await.until("the socket is open", () -> invoke() && !publication.localSocketAddresses().isEmpty());
        final int port = Integer.parseInt(publication.localSocketAddresses().get(0).replaceFirst(".*:", ""));
        final ByteBuffer status = ByteBuffer.allocateDirect(StatusMessageFlyweight.HEADER_LENGTH);
        new StatusMessageFlyweight(status).sessionId(publication.sessionId()).streamId(1)
            .consumptionTermId(publication.initialTermId()).receiverWindowLength(4096)
            .headerType(HeaderFlyweight.HDR_TYPE_SM).frameLength(status.capacity());

        assertReadsBacklog(status, new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
            SystemCounterDescriptor.STATUS_MESSAGES_RECEIVED, 1);
    }

    @Test
    void shouldStopLookingForABacklogThatIsNotThere()
    {
        final SocketBacklog backlog = new SocketBacklog();
        for (int i = 0; i < SocketBacklog.POLLS_MIN; i++)
        {
            assertFalse(backlog.isSuspected());
            backlog.onPoll(1);
        }

        assertTrue(backlog.isSuspected());
        backlog.onPoll(1);
        assertFalse(backlog.isSuspected());
    }

    private void assertReadsBacklog(
        final ByteBuffer datagram, final SocketAddress to, final SystemCounterDescriptor counter, final long countPerDatagram)
        throws IOException
    {
        for (int i = 0; i < DATAGRAM_COUNT; i++)
        {
            peer.send(datagram.clear(), to);
        }

        final int[] busyCycles = new int[1];
        Await.until("all datagrams are read", () ->
        {
            final long before = count(counter);
            invoke();
            busyCycles[0] += count(counter) > before ? 1 : 0;

            return DATAGRAM_COUNT * countPerDatagram == count(counter);
        });
        assertTrue(busyCycles[0] <= CYCLES_MAX, () -> busyCycles[0] + " duty cycles");
        assertEquals(0, count(SystemCounterDescriptor.INVALID_PACKETS) + count(SystemCounterDescriptor.ERRORS));
    }

    private long count(final SystemCounterDescriptor counter)
    {
        return aeron.countersReader().getCounterValue(counter.id());
    }

    private boolean invoke()
    {
        return driver.sharedAgentInvoker().invoke() >= 0;
    }
}
