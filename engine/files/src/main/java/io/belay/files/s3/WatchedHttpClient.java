package io.belay.files.s3;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

import io.belay.support.thread.Daemons;
import io.belay.support.thread.Interrupts;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;

/**
 * Adds two features that HttpURLConnection lacks: a write timeout and interruptibility. Until the response headers arrive, a
 * watchdog thread monitors the request and closes its connection if necessary. The response body is covered only by the read
 * timeout.
 */
record WatchedHttpClient(SdkHttpClient http, long stallMs) implements SdkHttpClient
{
    private static final long CHECK_INTERVAL_MS = 100;
    private static final Executor WATCHERS = Executors.newCachedThreadPool(Daemons.factory("belay-s3-watchdog"));

    @Override
    public ExecutableHttpRequest prepareRequest(final HttpExecuteRequest request)
    {
        return new WatchedRequest(request);
    }

    @Override
    public String clientName()
    {
        return http.clientName();
    }

    @Override
    public void close()
    {
        http.close();
    }

    private final class WatchedRequest implements ExecutableHttpRequest
    {
        private final CountDownLatch done = new CountDownLatch(1);
        private final ExecutableHttpRequest request;
        private volatile long progressNs = System.nanoTime();
        /** Time spent reading the content does not count as a stall, because the read may be rate-limited. */
        private volatile boolean isReadingContent;
        private volatile boolean isStalled;

        WatchedRequest(final HttpExecuteRequest original)
        {
            final HttpExecuteRequest.Builder builder = HttpExecuteRequest.builder().request(original.httpRequest());
            original.contentStreamProvider()
                .ifPresent((content) -> builder.contentStreamProvider(() -> watched(content.newStream())));
            request = http.prepareRequest(builder.build());
        }

        private InputStream watched(final InputStream content)
        {
            return new FilterInputStream(content)
            {
                @Override
                public int read(final byte[] bytes, final int offset, final int length) throws IOException
                {
                    isReadingContent = true;
                    try
                    {
                        return super.read(bytes, offset, length);
                    }
                    finally
                    {
                        progressNs = System.nanoTime();
                        isReadingContent = false;
                    }
                }
            };
        }

        @Override
        public HttpExecuteResponse call() throws IOException
        {
            final Thread caller = Thread.currentThread();
            WATCHERS.execute(() -> Interrupts.runUntilInterrupted(() -> watch(caller)));
            try
            {
                return request.call();
            }
            catch (final IOException | RuntimeException ex)
            {
                abort();
                if (isStalled)
                {
                    throw new SocketTimeoutException("no progress for " + stallMs + " ms");
                }

                // HttpURLConnection throws unchecked exceptions when it is disconnected while in use.
                throw ex instanceof IOException failure ? failure : new IOException(ex);
            }
            finally
            {
                done.countDown();
            }
        }

        private void watch(final Thread caller) throws InterruptedException
        {
            while (!done.await(CHECK_INTERVAL_MS, TimeUnit.MILLISECONDS))
            {
                isStalled = isStalled ||
                    (!isReadingContent && System.nanoTime() - progressNs > TimeUnit.MILLISECONDS.toNanos(stallMs));
                if (isStalled || caller.isInterrupted())
                {
                    abort();
                }
            }
        }

        /**
         * Closes the connection. Disconnecting is not thread-safe, and fails if the caller closes the connection at the same
         * moment.
         */
        @Override
        public void abort()
        {
            try
            {
                request.abort();
            }
            catch (final RuntimeException ignore)
            {
                // The connection is closed either way.
            }
        }
    }
}
