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
    private final Names names;
    private final long promptNs;
    private final ErrorHandler errorHandler;
    private final CompletableFuture<Void> answer = new CompletableFuture<>();
    private final Thread thread = Daemons.create("belay-host-lookup", this::run);
    private volatile boolean isMissed;
    private boolean isClosed;

    /** A name service. */
    @FunctionalInterface
    interface Names
    {
        /** Resolves a host name, and throws if the host currently has no address. */
        void lookUp(String host) throws IOException;
    }

    HostLookup(final Endpoint endpoint, final ErrorHandler errorHandler)
    {
        this(endpoint, InetAddress::getByName, TimeUnit.SECONDS.toNanos(1), errorHandler);
    }

    HostLookup(final Endpoint endpoint, final Names names, final long promptNs, final ErrorHandler errorHandler)
    {
        this.endpoint = endpoint;
        this.names = names;
        this.promptNs = promptNs;
        this.errorHandler = errorHandler;
        thread.start();
    }

    private void run() throws InterruptedException
    {
        while (!isKnown())
        {
            Thread.sleep(RETRY_MS);
        }
    }

    private boolean isKnown()
    {
        final long startNs = System.nanoTime();
        boolean isKnown = true;
        try
        {
            names.lookUp(endpoint.host());
        }
        catch (final IOException ex)
        {
            isKnown = false;
            if (isMissed)
            {
                report(); // Reported repeatedly, so that the node's status shows the error as current.
            }
        }

        if (isKnown || System.nanoTime() - startNs < promptNs)
        {
            answer.complete(null);
        }

        return isKnown;
    }

    /** Returns whether the name service has responded. Until {@link #miss} is called, waits as long as a working one may take. */
    boolean isAnswered()
    {
        try
        {
            answer.get(isMissed ? 0 : promptNs, TimeUnit.NANOSECONDS);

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
    void miss()
    {
        if (!isMissed)
        {
            isMissed = true;
            report();
        }
    }

    /** Runs an action once the name service has responded, which may be immediately. */
    @SuppressWarnings("FutureReturnValueIgnored") // Exceptions from the action are reported here.
    void whenAnswered(final Runnable onAnswer)
    {
        answer.thenRun(() ->
        {
            try
            {
                onAnswer.run();
            }
            catch (final RuntimeException ex)
            {
                tell(ex);
            }
        });
    }

    private void report()
    {
        tell(new UnknownHostException(endpoint +
            ": the host name cannot be resolved; retrying until it can"));
    }

    private synchronized void tell(final Exception error)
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
