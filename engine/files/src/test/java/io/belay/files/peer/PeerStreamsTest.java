package io.belay.files.peer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import io.belay.driver.BelayDriver;
import io.belay.driver.DriverConfig;
import io.belay.files.store.DirectoryObjectStore;
import io.belay.files.store.RateLimiter;
import io.belay.files.store.SegmentStore;
import io.belay.files.store.StoredObject;
import io.belay.support.internal.log.Loggers;
import io.belay.transport.UdpPorts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Over Aeron, on loopback. */
@Timeout(100)
class PeerStreamsTest
{
    private static final long IDLE_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final List<Object> errorLog = new CopyOnWriteArrayList<>();
    private final AtomicBoolean isOver = new AtomicBoolean();

    private void serve(final String directory, final String endpoint, final DirectoryObjectStore cold)
    {
        try (PeerStreams streams = new PeerStreams(directory, errorLog::add))
        {
            final FileServer server =
                streams.listen(endpoint, 1408, (wanted) -> PeerStore.serve(cold, wanted), RateLimiter.NONE,
                    Loggers.to(errorLog::add));
            while (!isOver.get())
            {
                streams.idle(server.serve(System.nanoTime()), IDLE_NS);
            }

            server.shutdown();
        }
    }

    @Test
    void shouldCarryAnObjectThatIsLongerThanAllBuffers(@TempDir final Path directory) throws IOException
    {
        final byte[] bytes = TestBytes.bytes(7_000_001);
        Files.write(Files.createDirectory(directory.resolve("cold")).resolve("long"), bytes);
        final String endpoint = "127.0.0.1:" + UdpPorts.free();
        try (BelayDriver driver =
            BelayDriver.launch(DriverConfig.embedded().withDirectory(directory.resolve("driver").toString()));
            PeerStreams streams = new PeerStreams(driver.aeronDirectoryName(), errorLog::add);
            Peer peer = streams.connect("alpha", endpoint);
            PeerStore store = new PeerStore(peer, () -> streams.idle(0, IDLE_NS)))
        {
            final CompletableFuture<Void> server = CompletableFuture.runAsync(
                () -> serve(driver.aeronDirectoryName(), endpoint, new DirectoryObjectStore(directory.resolve("cold"))));
            try
            {
                store.init();
                assertThrows(NoSuchFileException.class, () -> store.open("absent", 0, 1));
                assertEquals(List.of(new StoredObject("long", bytes.length)), store.list("", ""));
                assertArrayEquals(bytes, store.open("long", 0, SegmentStore.TO_THE_END).readAllBytes());
            }
            finally
            {
                isOver.set(true);
                server.join();
            }
        }

        assertEquals(List.of(), errorLog);
    }
}
