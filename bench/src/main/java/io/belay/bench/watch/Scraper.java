package io.belay.bench.watch;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

import io.belay.bench.load.LoadException;
import io.belay.bench.result.PerRound;
import io.belay.bench.run.PartRecorder;

/** Scrapes metrics as Prometheus does, and times each response to its last byte. Failures are thrown as {@link LoadException}. */
final class Scraper implements AutoCloseable
{
    private static final int TIMEOUT_MS = 60_000;

    private final URI uri;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final List<Double> timesMs = new CopyOnWriteArrayList<>();
    private Future<?> scraping;
    private volatile LoadException failure;

    Scraper(final String url)
    {
        uri = URI.create(url);
    }

    /** Checks that the response covers all markets. A response without them would be misleadingly fast. */
    void requireMarkets(final int count)
    {
        try (InputStream response = open())
        {
            final long served =
                new String(response.readAllBytes(), UTF_8).lines().filter((line) -> line.startsWith("belay_market_info{"))
                .count();
            if (count != served)
            {
                throw new LoadException(uri + " has " + served + " markets, not " + count);
            }
        }
        catch (final IOException ex)
        {
            throw failed(ex);
        }
    }

    /** Scrapes the given number of times back to back, and returns the median duration in milliseconds. */
    double scrapeBackToBack(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            scrape();
        }

        return takeMedianMs();
    }

    /** Starts scraping once per second. */
    void begin()
    {
        scraping = thread.scheduleAtFixedRate(this::scrape, 0, 1, TimeUnit.SECONDS);
    }

    /** Stops scraping, and returns the median duration in milliseconds. */
    double end() throws InterruptedException
    {
        scraping.cancel(false);
        thread.shutdown();
        if (!thread.awaitTermination(2L * TIMEOUT_MS, TimeUnit.MILLISECONDS))
        {
            throw new LoadException("the response from " + uri + " did not complete in time");
        }

        return takeMedianMs();
    }

    private void scrape()
    {
        final long startNs = System.nanoTime();
        try (InputStream response = open())
        {
            response.transferTo(OutputStream.nullOutputStream());
            timesMs.add(PartRecorder.secondsSince(startNs) * 1000);
        }
        catch (final IOException ex)
        {
            failure = failed(ex);
        }
    }

    private double takeMedianMs()
    {
        if (null != failure)
        {
            throw failure;
        }

        final double medianMs = PerRound.median(timesMs, Double::doubleValue);
        timesMs.clear();

        return medianMs;
    }

    private InputStream open() throws IOException
    {
        final URLConnection connection = uri.toURL().openConnection(Proxy.NO_PROXY);
        connection.setRequestProperty("Accept", "application/openmetrics-text");
        connection.setConnectTimeout(TIMEOUT_MS);
        connection.setReadTimeout(TIMEOUT_MS);

        return connection.getInputStream();
    }

    private LoadException failed(final IOException cause)
    {
        return new LoadException("cannot scrape " + uri + ": " + cause, cause);
    }

    @Override
    public void close()
    {
        thread.shutdownNow();
    }
}
