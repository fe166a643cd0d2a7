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
 * Looks a node's host up until its name is known, on a thread of its own.
 * <p>
 * The media driver does that too, but serves no client as long as it waits for a name service that is away, which may
 * be half a minute. So it is asked only once the name service answers, whatever it says.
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
        /** Throws when a host has no address now. */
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
                report(); // For a status that shows what goes on.
            }
        }

        if (isKnown || System.nanoTime() - startNs < promptNs)
        {
            answer.complete(null);
        }

        return isKnown;
    }

    /** Whether the name service answers, which is waited for once, for as long as one that works may take. */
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

    /** The host has no known address, which somebody waits for: from now on that is said. */
    void miss()
    {
        if (!isMissed)
        {
            isMissed = true;
            report();
        }
    }

    /** Does something once the name service answers, maybe at once. */
    @SuppressWarnings("FutureReturnValueIgnored") // What the action throws is told here.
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
            ": no address is known for this host now; its name is looked up until there is one"));
    }

    private synchronized void tell(final Exception error)
    {
        if (!isClosed)
        {
            errorHandler.onError(error);
        }
    }

    /** The thread may hang in the name service for a while, and says nothing any more: who would hear it is closed next. */
    @Override
    public synchronized void close()
    {
        isClosed = true;
        thread.interrupt();
    }
}
