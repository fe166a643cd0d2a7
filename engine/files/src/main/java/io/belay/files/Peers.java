package io.belay.files;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.belay.files.peer.Peer;
import io.belay.files.peer.PeerStreams;
import io.belay.transport.TransportException;
import org.agrona.CloseHelper;

/**
 * The connections to the files processes on other machines. A peer that cannot be connected, for example because its host name
 * does not resolve, is retried periodically. Not thread-safe.
 */
final class Peers implements Supplier<List<Peer>>, AutoCloseable
{
    private static final long LOOK_NS = TimeUnit.SECONDS.toNanos(5);

    private final PeerStreams streams;
    private final Consumer<String> troubles;
    private final Map<String, String> unreached;
    private final Set<String> told = new HashSet<>();
    private final List<Peer> peers = new ArrayList<>();
    private long lookNs = System.nanoTime();

    Peers(final FilesConfig config, final PeerStreams streams, final Consumer<String> troubles)
    {
        this.streams = streams;
        this.troubles = troubles;
        unreached = new TreeMap<>(config.addresses());
        unreached.remove(config.name());
    }

    void doWork(final long nowNs)
    {
        if (!unreached.isEmpty() && nowNs - lookNs >= 0)
        {
            unreached.entrySet().removeIf((peer) -> connect(peer.getKey(), peer.getValue()));
            lookNs = System.nanoTime() + LOOK_NS;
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
            if (told.add(name))
            {
                troubles.accept("cannot connect to peer " + name + " at " + address + ": " + ex.getMessage());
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
