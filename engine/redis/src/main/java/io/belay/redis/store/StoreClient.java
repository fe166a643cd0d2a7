package io.belay.redis.store;

import io.belay.kv.BelayStore;
import io.belay.kv.StoreException;
import io.belay.redis.command.GatewayRuntime;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.agrona.CloseHelper;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;

/** A client of the store that connects on demand, and again after it has lost its media driver. Not thread-safe. */
final class StoreClient implements AutoCloseable
{
    /** How long to wait between attempts to connect. */
    static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final String UNAVAILABLE = "the store is unavailable";
    private static final long CONNECT_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(2);
    /** The store usually starts together with the gateway. Until then, only the gateway's clients are told that it is missing. */
    private static final long START_NS = TimeUnit.SECONDS.toNanos(30);

    private final Supplier<BelayStore.Context> contexts;
    private final GatewayRuntime runtime;
    private final NanoClock clock;
    private long warnsFromNs;
    private BelayStore store;
    private String problem = "";

    StoreClient(final Supplier<BelayStore.Context> contexts, final GatewayRuntime runtime)
    {
        this(contexts, runtime, SystemNanoClock.INSTANCE);
    }

    StoreClient(final Supplier<BelayStore.Context> contexts, final GatewayRuntime runtime, final NanoClock clock)
    {
        this.contexts = contexts;
        this.runtime = runtime;
        this.clock = clock;
        warnsFromNs = clock.nanoTime() + START_NS;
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
                warnsFromNs = clock.nanoTime();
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
        if (clock.nanoTime() - warnsFromNs >= 0)
        {
            runtime.warn(UNAVAILABLE, problem);
        }

        close();
    }

    @Override
    public void close()
    {
        CloseHelper.quietClose(store);
        store = null;
    }
}
