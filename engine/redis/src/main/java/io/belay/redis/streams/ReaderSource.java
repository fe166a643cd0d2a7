package io.belay.redis.streams;

import io.belay.fanout.BelayReader;
import io.belay.fanout.ReaderException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Opens readers at a node on this machine, or at a server while no such node runs. Thread-safe. */
public final class ReaderSource
{
    private final Supplier<BelayReader.Context> contexts;
    private final String servers;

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
        try
        {
            return BelayReader.connect(context);
        }
        catch (final ReaderException ex)
        {
            if (null == servers || ReaderException.Code.NO_NODE != ex.code())
            {
                throw ex;
            }

            return BelayReader.connect(context.from(servers));
        }
    }

    /** Returns the txid of the first frame in the millisecond of an id or later, or 0 if there is no local node to ask. */
    long findTxid(final String market, final long id)
    {
        try
        {
            return BelayReader.extents(contexts.get().markets(market), StreamIds.time(id)).get(market).txidAtTime();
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
