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
import io.belay.files.store.FolderStore;
import io.belay.files.store.Pace;
import io.belay.files.store.SegmentStore;
import io.belay.files.store.StoredObject;
import io.belay.transport.UdpPorts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Over Aeron, on loopback. */
@Timeout(100)
class PeerStreamsTest
{
    private static final long IDLE_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final List<Object> troubles = new CopyOnWriteArrayList<>();
    private final AtomicBoolean isOver = new AtomicBoolean();

    private void serve(final String directory, final String endpoint, final FolderStore cold)
    {
        try (PeerStreams streams = new PeerStreams(directory, troubles::add))
        {
            final FileServer server =
                streams.listen(endpoint, 1408, (wanted) -> PeerStore.serve(cold, wanted), Pace.NONE, troubles::add);
            while (!isOver.get())
            {
                streams.idle(server.serve(System.nanoTime()), IDLE_NS);
            }

            server.end();
        }
    }

    @Test
    void shouldCarryAnObjectThatIsLongerThanAllBuffers(@TempDir final Path folder) throws IOException
    {
        final byte[] bytes = Noise.bytes(7_000_001);
        Files.write(Files.createDirectory(folder.resolve("cold")).resolve("long"), bytes);
        final String endpoint = "127.0.0.1:" + UdpPorts.free();
        try (BelayDriver driver = BelayDriver.launch(DriverConfig.embedded().withDirectory(folder.resolve("driver").toString()));
            PeerStreams streams = new PeerStreams(driver.aeronDirectoryName(), troubles::add);
            Peer peer = streams.connect("alpha", endpoint);
            PeerStore store = new PeerStore(peer, () -> streams.idle(0, IDLE_NS)))
        {
            final CompletableFuture<Void> server = CompletableFuture.runAsync(
                () -> serve(driver.aeronDirectoryName(), endpoint, new FolderStore(folder.resolve("cold"))));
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

        assertEquals(List.of(), troubles);
    }
}
