package io.belay.fanout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.belay.transport.UdpPorts;
import org.agrona.concurrent.SleepingMillisIdleStrategy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class RemoteLinkTest
{
    @Test
    void shouldWaitLongerForAServerThatIsListening(@TempDir final Path directory)
    {
        final String server = "127.0.0.1:" + UdpPorts.free();
        try (MediaDriver driver = MediaDriver.launch(new MediaDriver.Context()
            .aeronDirectoryName(directory.resolve("driver").toString()).threadingMode(ThreadingMode.SHARED)
            .sharedIdleStrategy(new SleepingMillisIdleStrategy(5)));
            Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName())))
        {
            aeron.addSubscription("aeron:udp?endpoint=" + server, RemoteLink.REQUEST_STREAM_ID);
            final BelayReader.Context context =
                new BelayReader.Context().from(server).aeronDirectoryName(driver.aeronDirectoryName());
            final long startNs = System.nanoTime();
            final ReaderException failure = assertThrows(ReaderException.class, () -> RemoteLink.open(context));

            assertTrue(System.nanoTime() - startNs >= RemoteLink.CONNECTED_TIMEOUT_NS, failure::getMessage);
            assertEquals(ReaderException.Code.NO_NODE, failure.code());
            assertTrue(failure.getMessage().contains("may be overloaded"), failure::getMessage);
        }
    }
}
