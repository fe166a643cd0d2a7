package io.belay.kv;

import io.belay.kv.wire.HeatConfig;
import io.belay.support.api.PublicApi;
import io.belay.support.internal.log.Loggers;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Splits shards that are hot or nearly full. Part of {@code belay kv serve}, where it runs beside the owner of the first shard;
 * applications have no use for it. It requests a split as an operator does, so a second splitter can do no harm.
 */
@PublicApi
public final class AutoSplitter
{
    private static final long CHECK_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long IDLE_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Connection connection;
    private final SplitPolicy policy;
    private final long intervalNs;
    private long checkedNs;

    /**
     * Creates a splitter.
     *
     * @param store  a client that only this splitter uses.
     * @param config the thresholds.
     * @param log    receives each decision with its reason.
     */
    public AutoSplitter(final BelayStore store, final HeatConfig config, final Consumer<String> log)
    {
        this(store, config, Loggers.to(log));
    }

    /**
     * Creates a splitter that logs its splits at INFO, and what prevents them at WARNING.
     *
     * @param store  a client that only this splitter uses.
     * @param config the thresholds.
     * @param log    the logger, which is called on the splitter's thread.
     */
    public AutoSplitter(final BelayStore store, final HeatConfig config, final System.Logger log)
    {
        connection = store.connection;
        policy = new SplitPolicy(config, new SplittableStore(connection), log);
        intervalNs = Math.min(CHECK_NS, config.splitCooldownNs());
        checkedNs = connection.nanoTime() - intervalNs;
    }

    /** Checks the shards if that is due, and waits for any split that it requests. Otherwise it sleeps briefly. */
    public void doWork()
    {
        if (connection.nanoTime() - checkedNs < intervalNs)
        {
            connection.sleep(IDLE_NS);
            return;
        }

        checkedNs = connection.nanoTime();
        policy.check(checkedNs);
    }
}
