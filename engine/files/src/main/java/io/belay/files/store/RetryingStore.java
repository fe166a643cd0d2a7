package io.belay.files.store;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

import io.belay.support.internal.log.Loggers;
import org.agrona.CloseHelper;
import org.agrona.concurrent.NanoClock;

import static java.lang.System.Logger.Level.WARNING;

/**
 * Retries calls while an object store is {@link StoreUnavailableException unavailable}. An interrupted download resumes at the
 * offset where it failed.
 */
public final class RetryingStore implements SegmentStore
{
    private static final long PAUSE_NS_MIN = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long PAUSE_NS_MAX = TimeUnit.SECONDS.toNanos(15);
    private static final long LOG_INTERVAL_NS = TimeUnit.SECONDS.toNanos(30);

    private final SegmentStore store;
    private final long initTimeoutNs;
    private final long timeoutNs;
    private final NanoClock clock;
    private final LongConsumer pause;
    private final System.Logger log;

    private interface Call<T>
    {
        T run() throws IOException;
    }

    /**
     * Wraps an object store.
     *
     * @param store         the underlying object store, which is closed together with this one.
     * @param initTimeoutNs how long {@link #init} is retried. A wrong address looks like an outage, so this may be short.
     * @param timeoutNs     how long any other call is retried. Each successful read restarts the timeout.
     * @param clock         measures both timeouts.
     * @param pause         sleeps for about the given number of nanoseconds.
     * @param log           periodically receives a message during an outage.
     */
    public RetryingStore(
        final SegmentStore store,
        final long initTimeoutNs,
        final long timeoutNs,
        final NanoClock clock,
        final LongConsumer pause,
        final System.Logger log)
    {
        this.store = store;
        this.initTimeoutNs = initTimeoutNs;
        this.timeoutNs = timeoutNs;
        this.clock = clock;
        this.pause = pause;
        this.log = log;
    }

    /** The signature of release 0.3.0, which logs on the calling thread. */
    public RetryingStore(
        final SegmentStore store,
        final long initTimeoutNs,
        final long timeoutNs,
        final NanoClock clock,
        final LongConsumer pause,
        final Consumer<String> log)
    {
        this(store, initTimeoutNs, timeoutNs, clock, pause, Loggers.to(log));
    }

    private <T> T retry(final long limitNs, final Call<T> call) throws IOException
    {
        final long startNs = clock.nanoTime();
        long nextLogNs = 0;
        long pauseNs = PAUSE_NS_MIN;
        while (true)
        {
            try
            {
                return call.run();
            }
            catch (final StoreUnavailableException ex)
            {
                final long elapsedNs = clock.nanoTime() - startNs;
                if (elapsedNs >= limitNs)
                {
                    throw ex;
                }

                if (elapsedNs >= nextLogNs)
                {
                    nextLogNs = elapsedNs + LOG_INTERVAL_NS;
                    log.log(WARNING, ex.getMessage() + "; retrying for up to " +
                        (TimeUnit.NANOSECONDS.toSeconds(limitNs - elapsedNs - 1) + 1) + " s");
                }

                pause.accept(Math.min(limitNs - elapsedNs, ThreadLocalRandom.current().nextLong(pauseNs / 2, pauseNs)));
                pauseNs = Math.min(2 * pauseNs, PAUSE_NS_MAX);
            }

            if (Thread.currentThread().isInterrupted())
            {
                throw new InterruptedIOException("interrupted while waiting for " + store);
            }
        }
    }

    @Override
    public String type()
    {
        return store.type();
    }

    @Override
    public void init() throws IOException
    {
        retry(initTimeoutNs, () ->
        {
            store.init();

            return null;
        });
    }

    @Override
    public List<StoredObject> list(final String prefix, final String after) throws IOException
    {
        return retry(timeoutNs, () -> store.list(prefix, after));
    }

    @Override
    public InputStream open(final String name, final long offset, final long length) throws IOException
    {
        final Download download = new Download(name, offset, length);
        retry(timeoutNs, download::stream);

        return download;
    }

    @Override
    public boolean write(final String name, final Content content) throws IOException
    {
        return retry(timeoutNs, () -> store.write(name, content));
    }

    @Override
    public void delete(final String name) throws IOException
    {
        retry(timeoutNs, () ->
        {
            store.delete(name);

            return null;
        });
    }

    @Override
    public void close()
    {
        store.close();
    }

    @Override
    public String toString()
    {
        return store.toString();
    }

    private final class Download extends InputStream
    {
        private final String name;
        private final long offset;
        private final long length;
        private long position;
        private InputStream in;

        Download(final String name, final long offset, final long length)
        {
            this.name = name;
            this.offset = offset;
            this.length = length;
        }

        private InputStream stream() throws IOException
        {
            if (null == in)
            {
                in = store.open(name, offset + position, TO_THE_END == length ? TO_THE_END : length - position);
            }

            return in;
        }

        @Override
        public int read() throws IOException
        {
            final byte[] one = new byte[1];

            return readNBytes(one, 0, 1) < 1 ? -1 : one[0] & 0xFF;
        }

        @Override
        public int read(final byte[] bytes, final int at, final int count) throws IOException
        {
            return retry(timeoutNs, () ->
            {
                try
                {
                    final int read = stream().read(bytes, at, count);
                    position += Math.max(0, read);

                    return read;
                }
                catch (final StoreUnavailableException ex)
                {
                    CloseHelper.quietClose(in);
                    in = null;
                    throw ex;
                }
            });
        }

        @Override
        public void close() throws IOException
        {
            if (null != in)
            {
                in.close();
            }
        }
    }
}
