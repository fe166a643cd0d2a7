package io.belay.cli.kv;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.belay.cli.common.UnreachableException;
import io.belay.kv.wire.StoreStreams;
import io.belay.node.ConfigException;
import io.belay.support.lock.LivenessLocks;
import io.belay.transport.DriverNodes;

/** Determines the store for a command that has no {@code --store} option. */
public final class DefaultStoreResolver
{
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final LivenessLocks LOCKS = new LivenessLocks();

    private DefaultStoreResolver()
    {
    }

    /**
     * Returns the name of the only configured store or, if none is configured, of the only store served at the media driver.
     *
     * @param waitNs how long to wait for a store to be served if none is configured.
     */
    public static String of(final List<String> configured, final String driverDirectory, final long waitNs)
    {
        return of(configured, driverDirectory, waitNs, null);
    }

    /** @param setting a key that also selects the store, which the error for several stores names; or null. */
    public static String of(final List<String> configured, final String driverDirectory, final long waitNs, final String setting)
    {
        final Path driver = Path.of(DriverNodes.driverDirectory(driverDirectory));
        final long startNs = System.nanoTime();
        List<String> names = configured.isEmpty() ? servedAt(driver) : configured;
        while (names.isEmpty() && System.nanoTime() - startNs < waitNs)
        {
            LockSupport.parkNanos(POLL_INTERVAL_NS);
            names = servedAt(driver);
        }

        if (names.isEmpty())
        {
            throw new UnreachableException("no store is configured, and none is served at the media driver in " + driver +
                ". Start 'belay kv serve' on the node's machine, or specify the node's configuration with --config or the " +
                "store with --store");
        }

        if (names.size() > 1)
        {
            throw new ConfigException("there are several stores: specify --store " + String.join(" or ", names) +
                (null == setting ? "" : ", or set " + setting));
        }

        return names.get(0);
    }

    /** Returns the stores served at the media driver. Stores whose processes have exited are returned only if none is running. */
    private static List<String> servedAt(final Path driver)
    {
        final Map<String, List<String>> replicas = StoreStreams.replicasAt(driver);
        final List<String> running = replicas.keySet().stream().filter((store) -> replicas.size() > 1 &&
            replicas.get(store).stream().anyMatch((node) -> mayBeRunning(StoreStreams.lockFile(driver, store, node)))).toList();

        return running.isEmpty() ? List.copyOf(replicas.keySet()) : running;
    }

    private static boolean mayBeRunning(final Path lockFile)
    {
        try
        {
            return LOCKS.isLocked(lockFile);
        }
        catch (final IOException ex)
        {
            return true;
        }
    }
}
