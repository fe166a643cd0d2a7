package io.belay.node.runtime;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.belay.node.config.Endpoint;
import io.belay.support.thread.Daemons;
import org.agrona.ErrorHandler;

/**
 * Resolves a node's host name on a dedicated thread, retrying until it succeeds.
 * <p>
 * The media driver also resolves names, but it serves no client while it waits for an unreachable name service, which can take
 * half a minute. A name is therefore passed to the driver only after the name service has responded, even if negatively.
 */
final class HostLookup implements AutoCloseable
{
    private static final long RETRY_MS = 5_000;

    private final Endpoint endpoint;
    private final Resolver resolver;
    private final long responseTimeoutNs;
    private final ErrorHandler errorHandler;
    private final CompletableFuture<Void> response = new CompletableFuture<>();
    private final Thread thread = Daemons.create("belay-host-lookup", this::run);
    private volatile boolean isNeeded;
    private boolean isClosed;

    /** A name service. */
    @FunctionalInterface
    interface Resolver
    {
        /** Resolves a host name, and throws if the host currently has no address. */
        void lookUp(String host) throws IOException;
    }

    HostLookup(final Endpoint endpoint, final ErrorHandler errorHandler)
    {
        this(endpoint, InetAddress::getByName, TimeUnit.SECONDS.toNanos(1), errorHandler);
    }

    HostLookup(final Endpoint endpoint, final Resolver resolver, final long responseTimeoutNs, final ErrorHandler errorHandler)
    {
        this.endpoint = endpoint;
        this.resolver = resolver;
        this.responseTimeoutNs = responseTimeoutNs;
        this.errorHandler = errorHandler;
        thread.start();
    }

    private void run() throws InterruptedException
    {
        while (!isResolved())
        {
            Thread.sleep(RETRY_MS);
        }
    }

    private boolean isResolved()
    {
        final long startNs = System.nanoTime();
        boolean isResolved = true;
        try
        {
            resolver.lookUp(endpoint.host());
        }
        catch (final IOException ex)
        {
            isResolved = false;
            if (isNeeded)
            {
                report(); // Reported repeatedly, so that the node's status shows the error as current.
            }
        }

        if (isResolved || System.nanoTime() - startNs < responseTimeoutNs)
        {
            response.complete(null);
        }

        return isResolved;
    }

    /**
     * Returns whether the name service has responded. Until {@link #markNeeded} is called, waits as long as a working one may
     * take.
     */
    boolean awaitResponse()
    {
        try
        {
            response.get(isNeeded ? 0 : responseTimeoutNs, TimeUnit.NANOSECONDS);

            return true;
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();

            return false;
        }
        catch (final ExecutionException | TimeoutException ex)
        {
            return false;
        }
    }

    /** Records that a caller needs the unresolved address. This failure and each later one are reported. */
    void markNeeded()
    {
        if (!isNeeded)
        {
            isNeeded = true;
            report();
        }
    }

    /** Runs an action once the name service has responded, which may be immediately. */
    @SuppressWarnings("FutureReturnValueIgnored") // Exceptions from the action are reported here.
    void whenResponded(final Runnable action)
    {
        response.thenRun(() ->
        {
            try
            {
                action.run();
            }
            catch (final RuntimeException ex)
            {
                reportError(ex);
            }
        });
    }

    private void report()
    {
        reportError(new UnknownHostException(endpoint +
            ": the host name cannot be resolved; retrying until it can"));
    }

    private synchronized void reportError(final Exception error)
    {
        if (!isClosed)
        {
            errorHandler.onError(error);
        }
    }

    /**
     * Stops the reports without waiting for the thread, which may be blocked in the name service. The error log is closed next.
     */
    @Override
    public synchronized void close()
    {
        isClosed = true;
        thread.interrupt();
    }
}
