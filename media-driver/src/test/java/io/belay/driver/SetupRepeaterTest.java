package io.belay.driver;

import static io.belay.driver.SetupRepeater.DURATION_NS;
import static io.belay.driver.SetupRepeater.INTERVAL_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.belay.transport.internal.QuickSetup;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SetupRepeaterTest
{
    private final SetupRepeater repeater = new SetupRepeater();
    private final SetupFlyweight setup = new SetupFlyweight(ByteBuffer.allocate(SetupFlyweight.HEADER_LENGTH));

    @Test
    void shouldNotRepeatAnOutdatedPosition()
    {
        assertNull(repeater.poll(0, INTERVAL_NS));
        repeater.onSetup(setup, 0, INTERVAL_NS);
        assertNull(repeater.poll(64, 2 * INTERVAL_NS));
    }

    @Test
    void shouldStopWhenAReceiverResponds()
    {
        repeater.onSetup(setup, 0, 0);
        assertNull(repeater.poll(0, INTERVAL_NS - 1));
        assertNotNull(repeater.poll(0, INTERVAL_NS));
        repeater.onStatusMessage();
        assertNull(repeater.poll(0, 2 * INTERVAL_NS));
    }

    @Test
    void shouldGiveUpAlthoughAeronKeepsTrying()
    {
        repeater.onSetup(setup, 0, 0);
        repeater.onSetup(setup, 0, DURATION_NS - INTERVAL_NS);
        assertNull(repeater.poll(0, DURATION_NS));
    }

    @Test
    void shouldRepeatTheSetupOfAMarkedChannelBeforeAeronDoes(@TempDir final Path directory) throws IOException
    {
        final AtomicLong clock = new AtomicLong(System.nanoTime());
        final MediaDriver.Context context = new MediaDriver.Context()
            .aeronDirectoryName(directory.resolve("driver").toString()).threadingMode(ThreadingMode.SHARED).nanoClock(clock::get);
        Endpoints.install(context, null, null, false, new UdpOffload(false));
        try (DatagramSocket peer = new DatagramSocket(0, InetAddress.getLoopbackAddress());
            MediaDriver driver = MediaDriver.launch(context);
            Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName())
                .driverTimeoutMs(120_000)))
        {
            peer.setSoTimeout(30_000);
            aeron.addPublication(QuickSetup.mark("aeron:udp?term-length=64k|endpoint=127.0.0.1:" + peer.getLocalPort()), 1);
            final ByteBuffer first = receiveSetup(peer);
            clock.addAndGet(INTERVAL_NS);
            assertEquals(first, receiveSetup(peer));
        }
    }

    private static ByteBuffer receiveSetup(final DatagramSocket peer) throws IOException
    {
        final byte[] bytes = new byte[SetupFlyweight.HEADER_LENGTH];
        do
        {
            peer.receive(new DatagramPacket(bytes, bytes.length));
        }
        while (HeaderFlyweight.HDR_TYPE_SETUP != new HeaderFlyweight(ByteBuffer.wrap(bytes)).headerType());

        return ByteBuffer.wrap(bytes);
    }
}
