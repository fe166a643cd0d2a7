package io.belay.bench.peers;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.aeron.cluster.client.AeronCluster;
import io.aeron.driver.MediaDriver;
import io.aeron.exceptions.TimeoutException;
import io.belay.bench.floor.Options;
import io.belay.bench.floor.ScratchDirectory;
import io.belay.bench.load.LoadException;
import io.belay.transport.UdpPorts;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;

/**
 * What a cluster needs beside its members: directories, ports, and the media driver of its client.
 */
final class ClusterSite
{
    private static final long CONNECT_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);

    private final ScratchDirectory data;
    private final ScratchDirectory memory;
    private final ClusterLayout layout;
    private MediaDriver driver;

    /**
     * @param options   {@code dir} on the disk under test, {@code room.bytes} that must be free there, {@code memory.dir}.
     *                  Any other one that nobody has asked for by now is refused.
     * @param roomBytes when the options do not say.
     * @param syncLevel of files.
     */
    ClusterSite(final Options options, final long roomBytes, final int syncLevel)
    {
        final Path directory = options.path("dir");
        final Path memoryDirectory = Path.of(options.text("memory.dir", "/dev/shm"));
        final long needBytes = options.number("room.bytes", roomBytes, 0, Long.MAX_VALUE);
        options.requireAllKnown();
        data = ScratchDirectory.create(directory, "aeron-cluster-", needBytes);
        memory = ScratchDirectory.create(memoryDirectory, "belay-peer-", 0);
        final int firstPort = UdpPorts.free(ClusterLayout.MEMBERS * ClusterLayout.PORTS_PER_MEMBER);
        layout = new ClusterLayout(data.path(), memory.path(), firstPort, syncLevel);
    }

    ClusterLayout layout()
    {
        return layout;
    }

    void startDriver(final ClusterManner manner, final ErrorHandler errors)
    {
        driver = MediaDriver.launch(ClusterMember.mediaDriver(layout, manner, "client", errors));
    }

    /** Tries until there is a leader, each time with a new context, to which it adds where the members are. */
    AeronCluster connect(final Supplier<AeronCluster.Context> contexts)
    {
        final long startNs = System.nanoTime();
        while (true)
        {
            try
            {
                return AeronCluster.connect(contexts.get()
                    .aeronDirectoryName(driver.aeronDirectoryName())
                    .ingressChannel("aeron:udp")
                    .ingressEndpoints(layout.ingressEndpoints())
                    .egressChannel(ClusterLayout.ANY_PORT_CHANNEL));
            }
            catch (final TimeoutException ex)
            {
                if (System.nanoTime() - startNs > CONNECT_TIMEOUT_NS)
                {
                    throw new LoadException("Aeron Cluster has no leader: " + ex.getMessage(), ex);
                }
            }
        }
    }

    /** Closes the driver, then the members, and deletes their files. */
    void close(final List<? extends AutoCloseable> members)
    {
        CloseHelper.quietClose(driver);
        CloseHelper.quietCloseAll(members);
        CloseHelper.quietCloseAll(memory, data);
    }
}
