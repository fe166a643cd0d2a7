package io.belay.runner;

import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** The addresses to which a gateway has no streams yet. Their names are resolved in the background, because that can block. */
final class UnreachedReplicas
{
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);

    private final Queue<String> addresses = new ArrayDeque<>();
    private final Executor executor;
    private CompletableFuture<Boolean> lookup;
    private long lookupNs = System.nanoTime();

    UnreachedReplicas(final Executor executor)
    {
        this.executor = executor;
    }

    void add(final String address)
    {
        addresses.add(address);
    }

    /** Removes and returns an address whose name has just been resolved, or returns null. */
    String poll(final long nowNs)
    {
        if (null != lookup && lookup.isDone())
        {
            final boolean isResolved = lookup.join();
            lookup = null;
            lookupNs = nowNs;
            if (isResolved)
            {
                return addresses.remove();
            }

            addresses.add(addresses.remove());
        }
        else if (null == lookup && !addresses.isEmpty() && nowNs - lookupNs >= RETRY_NS)
        {
            final String host = addresses.element().substring(0, addresses.element().lastIndexOf(':'));
            lookup = CompletableFuture.supplyAsync(() -> !new InetSocketAddress(host, 0).isUnresolved(), executor);
        }

        return null;
    }
}
