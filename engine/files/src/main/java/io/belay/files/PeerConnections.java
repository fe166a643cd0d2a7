package io.belay.files;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.belay.files.peer.Peer;
import io.belay.files.peer.PeerStreams;
import io.belay.transport.TransportException;
import org.agrona.CloseHelper;

import static java.lang.System.Logger.Level.WARNING;

/**
 * The connections to the files processes on other machines. A peer that cannot be connected, for example because its host name
 * does not resolve, is retried periodically. Not thread-safe.
 */
final class PeerConnections implements Supplier<List<Peer>>, AutoCloseable
{
    private static final long RETRY_INTERVAL_NS = TimeUnit.SECONDS.toNanos(5);

    private final PeerStreams streams;
    private final System.Logger errorLog;
    private final Map<String, String> addresses;
    private final Map<String, String> unconnected;
    private final Set<String> loggedPeers = new HashSet<>();
    private final List<Peer> peers = new ArrayList<>();
    private long retryNs = System.nanoTime();

    PeerConnections(final FilesConfig config, final PeerStreams streams, final System.Logger errorLog)
    {
        this.streams = streams;
        this.errorLog = errorLog;
        addresses = config.addresses();
        unconnected = new TreeMap<>(config.addresses());
        unconnected.remove(config.name());
    }

    boolean hasAddressesOf(final FilesConfig config)
    {
        return addresses.equals(config.addresses());
    }

    void doWork(final long nowNs)
    {
        if (!unconnected.isEmpty() && nowNs - retryNs >= 0)
        {
            unconnected.entrySet().removeIf((peer) -> connect(peer.getKey(), peer.getValue()));
            retryNs = System.nanoTime() + RETRY_INTERVAL_NS;
        }
    }

    private boolean connect(final String name, final String address)
    {
        try
        {
            return peers.add(streams.connect(name, address));
        }
        catch (final IOException | TransportException ex)
        {
            if (loggedPeers.add(name))
            {
                errorLog.log(WARNING, "cannot connect to peer " + name + " at " + address + ": " + ex.getMessage());
            }

            return false;
        }
    }

    @Override
    public List<Peer> get()
    {
        return peers;
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(peers);
    }
}
