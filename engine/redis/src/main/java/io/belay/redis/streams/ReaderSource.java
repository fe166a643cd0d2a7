package io.belay.redis.streams;

import io.belay.fanout.BelayReader;
import io.belay.fanout.ReadPosition;
import io.belay.fanout.ReaderException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Opens readers at a node on this machine, or at a server while no such node receives the markets. Thread-safe. */
public final class ReaderSource
{
    /** Connecting to servers that are down blocks for seconds, so a stale node is read for this long afterwards. */
    private static final long SERVER_RETRY_NS = TimeUnit.SECONDS.toNanos(30);

    private final Supplier<BelayReader.Context> contexts;
    private volatile ServerOrder servers;
    private volatile long serverRetryNs = System.nanoTime();

    /** @param servers the addresses of {@code belay serve}, or null. */
    public ReaderSource(final Supplier<BelayReader.Context> contexts, final String servers)
    {
        this.contexts = contexts;
        this.servers = null == servers ? null : new ServerOrder(servers);
    }

    /** Sets the servers of the readers that are opened from now on. They cannot be removed. */
    public void replaceServers(final String endpoints)
    {
        servers = new ServerOrder(Objects.requireNonNull(endpoints, "endpoints"));
    }

    BelayReader open(final Consumer<BelayReader.Context> settings)
    {
        final BelayReader.Context context = contexts.get();
        settings.accept(context);
        final BelayReader local;
        try
        {
            local = BelayReader.connect(context);
        }
        catch (final ReaderException ex)
        {
            if (null == servers || ReaderException.Code.NO_NODE != ex.code())
            {
                throw ex;
            }

            return connectToServer(context);
        }

        if (!shouldReopen(local))
        {
            return local;
        }

        final String localNode = local.nodeName();
        local.close();
        try
        {
            final BelayReader remote = connectToServer(context);
            if (!staysAt(remote, localNode))
            {
                return remote;
            }

            remote.close();
            serverRetryNs = System.nanoTime() + SERVER_RETRY_NS;
        }
        catch (final ReaderException ex)
        {
            final boolean isRetired = ReaderException.Code.RETIRED == ex.code();
            if (ReaderException.Code.INTERRUPTED == ex.code() || (isRetired && !hasLocalFrames(context, ex.market())))
            {
                throw ex;
            }

            // After a deleted frame, other readers can still use the servers.
            if (!isRetired)
            {
                serverRetryNs = System.nanoTime() + SERVER_RETRY_NS;
            }
        }

        return BelayReader.connect(context.from(null));
    }

    private BelayReader connectToServer(final BelayReader.Context context)
    {
        final ServerOrder order = servers;
        final long startNs = System.nanoTime();
        final String endpoints = order.get(startNs);
        final BelayReader reader = BelayReader.connect(context.from(endpoints));
        order.onConnected(endpoints, startNs, System.nanoTime());

        return reader;
    }

    /** A reader leaves a stale node only at its end, so a live-only probe has to find out whether there is a better one. */
    private boolean staysAt(final BelayReader remote, final String node)
    {
        if (!isOnlyAt(remote, node))
        {
            return false;
        }

        final String[] markets = remote.positions().keySet().toArray(new String[0]);
        try (BelayReader probe = connectToServer(probeOf(markets)))
        {
            return isOnlyAt(probe, node);
        }
        catch (final ReaderException ex)
        {
            return false; // The remote reader works, so it is kept.
        }
    }

    /** Moving a market to another server counts as a reconnection. */
    private static boolean isOnlyAt(final BelayReader remote, final String node)
    {
        return 0 == remote.reconnectCount() && node.equals(remote.nodeName());
    }

    /** Returns whether a market at the local node ends after the start position. */
    private boolean hasLocalFrames(final BelayReader.Context context, final String market)
    {
        if (market.isEmpty())
        {
            return false;
        }

        try (BelayReader local = BelayReader.connect(probeOf(market)))
        {
            return local.positions().get(market).txid() > context.positions().getOrDefault(market, ReadPosition.BEGINNING).txid();
        }
    }

    private BelayReader.Context probeOf(final String... markets)
    {
        return contexts.get().name("").markets(markets).polled(true).liveOnly(true);
    }

    /** Returns whether a reader should leave the local node for the servers. */
    boolean shouldReopen(final BelayReader reader)
    {
        return null != servers && reader.isLocalNodeStale() && System.nanoTime() - serverRetryNs >= 0;
    }

    private boolean isReadRemotely(final String market)
    {
        try (BelayReader local = BelayReader.connect(probeOf(market)))
        {
            return shouldReopen(local);
        }
    }

    /** Returns the txid of the first frame in the millisecond of an id or later, or 0 if the market is read from a server. */
    long findTxid(final String market, final long id)
    {
        try
        {
            return null != servers && isReadRemotely(market) ? 0 :
                BelayReader.extents(contexts.get().markets(market), StreamIds.time(id)).get(market).txidAtTime();
        }
        catch (final ReaderException ex)
        {
            if (null == servers || ReaderException.Code.NO_NODE != ex.code())
            {
                throw ex;
            }

            return 0;
        }
    }
}
