package io.belay.redis.streams;

import io.belay.fanout.BelayReader;
import io.belay.fanout.ReaderException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Opens readers at a node on this machine, or at a server while no such node receives the markets. Thread-safe. */
public final class ReaderSource
{
    /** Connecting to servers that are down blocks for seconds, so a stale node is read for this long afterwards. */
    private static final long SERVER_RETRY_NS = TimeUnit.SECONDS.toNanos(30);

    private final Supplier<BelayReader.Context> contexts;
    private final String servers;
    private volatile long serverRetryNs = System.nanoTime();

    /** @param servers the addresses of {@code belay serve}, or null. */
    public ReaderSource(final Supplier<BelayReader.Context> contexts, final String servers)
    {
        this.contexts = contexts;
        this.servers = servers;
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

            return BelayReader.connect(context.from(servers));
        }

        if (!shouldReopen(local))
        {
            return local;
        }

        local.close();
        try
        {
            return BelayReader.connect(context.from(servers));
        }
        catch (final ReaderException ex)
        {
            if (ReaderException.Code.NO_NODE != ex.code())
            {
                throw ex;
            }

            serverRetryNs = System.nanoTime() + SERVER_RETRY_NS;

            return BelayReader.connect(context.from(null));
        }
    }

    /** Returns whether a reader should leave the local node for the servers. */
    boolean shouldReopen(final BelayReader reader)
    {
        return null != servers && reader.isLocalNodeStale() && System.nanoTime() - serverRetryNs >= 0;
    }

    private boolean isReadRemotely(final String market)
    {
        try (BelayReader local = BelayReader.connect(contexts.get().markets(market).polled(true).liveOnly(true)))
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
