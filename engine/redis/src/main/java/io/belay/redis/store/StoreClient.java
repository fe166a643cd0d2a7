package io.belay.redis.store;

import io.belay.kv.BelayStore;
import io.belay.kv.StoreException;
import io.belay.redis.command.GatewayRuntime;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.agrona.CloseHelper;

/** A client of the store that connects on demand, and again after it has lost its media driver. Not thread-safe. */
final class StoreClient implements AutoCloseable
{
    /** How long to wait between attempts to connect. */
    static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final String UNAVAILABLE = "the store is unavailable";
    private static final long CONNECT_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(2);

    private final Supplier<BelayStore.Context> contexts;
    private final GatewayRuntime runtime;
    private BelayStore store;
    private String problem = "";

    StoreClient(final Supplier<BelayStore.Context> contexts, final GatewayRuntime runtime)
    {
        this.contexts = contexts;
        this.runtime = runtime;
    }

    /** Returns the client, or null if it is not connected. */
    BelayStore store()
    {
        return store;
    }

    /** Returns why the client is not connected. */
    String problem()
    {
        return problem;
    }

    /** Tries once to connect, unless the client is connected, and returns whether it is. Blocks for a few seconds at most. */
    boolean connect()
    {
        try
        {
            if (null == store)
            {
                store = BelayStore.connect(contexts.get().timeoutNs(runtime.timeoutNs()).connectTimeoutNs(CONNECT_TIMEOUT_NS));
                problem = "";
                runtime.clearWarning(UNAVAILABLE, "the store is available again");
            }
        }
        catch (final StoreException ex)
        {
            disconnect(ex);
        }

        return null != store;
    }

    void disconnect(final StoreException cause)
    {
        problem = null == store ? cause.getMessage() : "the media driver is lost, and the gateway will connect to it again";
        runtime.warn(UNAVAILABLE, problem);
        close();
    }

    @Override
    public void close()
    {
        CloseHelper.quietClose(store);
        store = null;
    }
}
