package io.belay.node.internal.repair;

import java.io.File;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.TreeMap;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.exceptions.AeronException;
import io.aeron.exceptions.RegistrationException;
import io.belay.driver.BelayDriver;
import io.belay.driver.DriverConfig;
import io.belay.driver.DriverRefusedException;
import io.belay.journal.internal.EntrySource;
import io.belay.journal.internal.PendingRepair;
import io.belay.node.NodeConfig;
import io.belay.node.runtime.NodeStreams;
import io.belay.replication.internal.repair.PeerEntries;
import io.belay.transport.AeronStreams;
import io.belay.transport.Channels;
import io.belay.transport.InboundStream;
import io.belay.transport.OutboundStream;
import io.belay.transport.SourceListener;
import io.belay.transport.TransportException;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;

/**
 * Fetches entries from the other nodes on behalf of a stopped node. At the first use it starts a temporary media driver, which
 * listens at that node's endpoint with that node's secret. Not thread-safe.
 */
public final class PeerEntrySource implements EntrySource, AutoCloseable
{
    private final NodeConfig config;
    private final Deque<AutoCloseable> closeables = new ArrayDeque<>();
    private volatile Throwable driverError;
    private PeerEntries entries;

    public PeerEntrySource(final NodeConfig config)
    {
        this.config = config;
    }

    @Override
    public void supply(final PendingRepair repair) throws IOException
    {
        try
        {
            entries = null == entries ? connect() : entries;
            entries.supply(repair);
        }
        catch (final AeronException | DriverRefusedException | TransportException ex)
        {
            close();
            throw unreachable(ex);
        }

        if (null != driverError && !repair.missing().isEmpty())
        {
            throw unreachable(driverError);
        }
    }

    private IOException unreachable(final Throwable cause)
    {
        return new IOException(
            "the other nodes cannot be reached from " + config.self().forPeers() + ": " + cause.getMessage(), cause);
    }

    private PeerEntries connect()
    {
        final String directory = CommonContext.generateRandomDirName();
        closeables.push(() -> IoUtil.delete(new File(directory), true));
        closeables.push(BelayDriver.launch(DriverConfig.embedded().withLink(config.link()).withDirectory(directory)));
        final AeronStreams streams = AeronStreams.connect(
            new Aeron.Context().aeronDirectoryName(directory), (error) -> driverError = error, (error) -> driverError = error);
        closeables.push(streams);
        final InboundStream inbound =
            streams.inbound(Channels.udp(config.self().endpoint()), NodeStreams.REPAIR_STREAM_ID, SourceListener.NONE);
        final Map<Integer, OutboundStream> peers = new TreeMap<>();
        config.nodes().values().stream().filter((node) -> node.id() != config.self().id()).forEach((peer) ->
        {
            final String channel = NodeStreams.repairChannel(peer.endpoint(), config);
            try
            {
                peers.put(peer.id(), streams.outbound(channel, NodeStreams.REPAIR_STREAM_ID));
            }
            catch (final RegistrationException ex)
            {
                driverError = ex; // The host name of a node that is down may be unknown, but another node may have the entries.
            }
        });

        return new PeerEntries(config.self().id(), peers, inbound);
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(closeables);
        closeables.clear();
        entries = null;
    }

    @Override
    public String toString()
    {
        return "the other nodes";
    }
}
