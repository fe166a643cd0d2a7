package io.belay.bench.peers;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.aeron.CommonContext;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.driver.MediaDriver;
import io.aeron.exceptions.TimeoutException;
import io.belay.bench.load.ChildSpec;
import io.belay.bench.load.LoadException;
import io.belay.bench.network.Hosts;
import io.belay.transport.UdpPorts;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;

/**
 * The resources that an Aeron Cluster needs in addition to its members: ports and the client's media driver.
 */
final class ClusterResources
{
    private static final long CONNECT_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);

    private final ClusterLayout layout;
    private MediaDriver driver;

    ClusterResources(final ChildSpec spec, final int syncLevel)
    {
        final int firstPort = UdpPorts.free(ClusterLayout.MEMBERS * ClusterLayout.PORTS_PER_MEMBER);
        layout = new ClusterLayout(Path.of(spec.data()), Path.of(spec.shared()), firstPort, syncLevel, Hosts.of(spec.options()));
    }

    ClusterLayout layout()
    {
        return layout;
    }

    void startDriver(final ClusterTuning tuning, final ErrorHandler errors)
    {
        driver = MediaDriver.launch(ClusterMember.mediaDriver(layout, tuning, "client", errors));
    }

    /**
     * Retries with a new context until there is a leader. A client that has no driver of its own uses that of the appointed
     * leader, through shared memory, as Belay's client does.
     */
    AeronCluster connect(final Supplier<AeronCluster.Context> contexts)
    {
        final long startNs = System.nanoTime();
        while (true)
        {
            try
            {
                if (null == driver)
                {
                    return AeronCluster.connect(contexts.get()
                        .aeronDirectoryName(layout.aeronDirectoryOf("member-0"))
                        .ingressChannel(ClusterLayout.IPC_INGRESS_CHANNEL)
                        .egressChannel(CommonContext.IPC_CHANNEL));
                }

                return AeronCluster.connect(contexts.get()
                    .aeronDirectoryName(driver.aeronDirectoryName())
                    .ingressChannel("aeron:udp")
                    .ingressEndpoints(layout.ingressEndpoints())
                    .egressChannel(layout.anyPortChannel(0)));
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

    /** Closes the driver, then the members. */
    void close(final List<? extends AutoCloseable> members)
    {
        CloseHelper.quietClose(driver);
        CloseHelper.quietCloseAll(members);
    }
}
