package io.belay.files.store;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Limits the combined rate, in bytes per second, of the threads that transfer files. This leaves disk bandwidth and CPU time for
 * the node's appends. Thread-safe.
 */
public final class RateLimiter
{
    /** A rate limiter that never blocks. */
    public static final RateLimiter NONE = new RateLimiter(0);

    /** Shorter sleeps are deferred, because on a machine with a CPU quota they cost more CPU time than they free. */
    private static final long SLEEP_NS_MIN = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long FSYNC_LENGTH = 256 << 10;
    private static final long UNLIMITED_FSYNC_LENGTH = 4 << 20;

    private final long bytesPerSecond;
    private long nextFreeNs = System.nanoTime();

    /**
     * Creates a rate limiter.
     *
     * @param bytesPerSecond the limit, or 0 for no limit.
     */
    public RateLimiter(final long bytesPerSecond)
    {
        this.bytesPerSecond = bytesPerSecond;
    }

    /**
     * Returns the number of bytes after which a writer should fsync its file. The kernel writes dirty pages in one burst, and the
     * node's fsyncs wait for it. Without a rate limit the value is larger, because throughput matters more.
     */
    public long fsyncLength()
    {
        return 0 == bytesPerSecond ? UNLIMITED_FSYNC_LENGTH : FSYNC_LENGTH;
    }

    /** Accounts for bytes that were transferred, and sleeps until the rate permits more. */
    public void acquire(final long bytes)
    {
        final long aheadNs = 0 == bytesPerSecond ? 0 : reserve((long)(1e9 * bytes / bytesPerSecond));
        if (aheadNs >= SLEEP_NS_MIN)
        {
            LockSupport.parkNanos(aheadNs);
        }
    }

    /**
     * Reserves time for a transfer, and returns how long to wait. Unused time does not accumulate, apart from an allowance for
     * the work between two calls.
     */
    private synchronized long reserve(final long costNs)
    {
        final long nowNs = System.nanoTime();
        nextFreeNs = nowNs + Math.max(nextFreeNs - nowNs, -Math.max(costNs, SLEEP_NS_MIN)) + costNs;

        return nextFreeNs - nowNs;
    }

    /** Returns a view of the content whose reads are limited by this rate limiter. */
    public Content throttle(final Content content)
    {
        return new Content()
        {
            @Override
            public long length()
            {
                return content.length();
            }

            @Override
            public InputStream open(final long offset) throws IOException
            {
                return new FilterInputStream(content.open(offset))
                {
                    @Override
                    public int read(final byte[] bytes, final int from, final int length) throws IOException
                    {
                        final int count = super.read(bytes, from, length);
                        acquire(Math.max(0, count));

                        return count;
                    }
                };
            }
        };
    }
}
