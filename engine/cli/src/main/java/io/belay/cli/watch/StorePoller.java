package io.belay.cli.watch;

import io.belay.kv.BelayStore;
import io.belay.kv.StoreSurvey;
import io.belay.support.internal.log.Loggers;
import io.belay.support.thread.Daemons;
import org.agrona.CloseHelper;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import static java.lang.System.Logger.Level.WARNING;

/**
 * Asks the replicas of all shards of one store at one media driver for their statistics, as a client that never appends. The
 * client runs on a thread of its own, because a stalled driver blocks it. It is kept between requests, because each new client
 * makes the driver allocate buffers. Not thread-safe.
 */
final class StorePoller implements AutoCloseable
{
    static final StoreSurvey NO_RESPONSE = new StoreSurvey(Map.of(), null);

    /** Longer than the second for which the client waits for one replica, and below the shipped scrape interval of 5 s. */
    static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(3);

    /** Attempts to connect are rare, because the driver keeps the buffers of each until a hung replica has read them. */
    private static final long CONNECT_TIMEOUT_NS = TimeUnit.HOURS.toNanos(1);

    private final Path driver;
    private final String store;
    private final System.Logger warnings;
    private final ExecutorService executor;
    private Future<StoreSurvey> responses = CompletableFuture.completedFuture(NO_RESPONSE);
    private long requestedNs;
    /** Only the executor's thread uses the client and the last warning. */
    private BelayStore client;
    private String lastWarning = "";

    StorePoller(final Path driver, final String store, final System.Logger warnings)
    {
        this.driver = driver;
        this.store = store;
        this.warnings = warnings;
        executor = Executors.newSingleThreadExecutor(Daemons.factory("belay-kv statistics " + store));
    }

    /** Starts a request, unless the previous one is still in progress. */
    void request()
    {
        if (responses.isDone())
        {
            requestedNs = System.nanoTime();
            responses = executor.submit(this::poll);
        }
    }

    /** Returns the responses, or {@link #NO_RESPONSE} once the request is older than {@link #TIMEOUT_NS}. */
    StoreSurvey awaitSurvey()
    {
        try
        {
            return responses.get(Math.max(0, requestedNs + TIMEOUT_NS - System.nanoTime()), TimeUnit.NANOSECONDS);
        }
        catch (final TimeoutException ex)
        {
            return NO_RESPONSE;
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
            return NO_RESPONSE;
        }
        catch (final ExecutionException ex)
        {
            warnings.log(WARNING, describe(ex.getCause().toString()));
            return NO_RESPONSE;
        }
    }

    private StoreSurvey poll()
    {
        if (null != client)
        {
            try
            {
                return client.shards().survey();
            }
            catch (final RuntimeException ex)
            {
                disconnect(); // The media driver has restarted, or has timed out this client.
            }
        }

        try
        {
            client = BelayStore.connect(new BelayStore.Context(store).aeronDirectoryName(driver.toString())
                .connectTimeoutNs(CONNECT_TIMEOUT_NS).errorHandler(Loggers.debugHandler(StorePoller.class)));
            lastWarning = "";

            return client.shards().survey();
        }
        catch (final RuntimeException ex)
        {
            disconnect();
            final String warning = describe(ex.getMessage());
            if (!warning.equals(lastWarning) && !executor.isShutdown())
            {
                warnings.log(WARNING, warning);
            }

            lastWarning = warning;

            return NO_RESPONSE;
        }
    }

    private String describe(final String cause)
    {
        return "cannot read the statistics of store '" + store + "', and reports its replica as down: " + cause;
    }

    private void disconnect()
    {
        CloseHelper.quietClose(client);
        client = null;
    }

    @Override
    public void close()
    {
        executor.execute(this::disconnect);
        executor.shutdown();
        responses.cancel(true);
        try
        {
            if (!executor.awaitTermination(TIMEOUT_NS, TimeUnit.NANOSECONDS))
            {
                warnings.log(WARNING, "cannot disconnect from store '" + store + "': its media driver does not respond");
            }
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
        }
    }
}
