package io.belay.files.store;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Keeps the threads that move files, all together, below so many bytes a second: the node's appends need disk and processors. */
public final class Pace
{
    /** Never waits. */
    public static final Pace NONE = new Pace(0);

    /** A shorter sleep costs a machine with capped processors more than it gives. */
    private static final long SLEEP_NS_MIN = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long FSYNC_LENGTH = 256 << 10;
    private static final long UNLIMITED_FSYNC_LENGTH = 4 << 20;

    private final long bytesPerSecond;
    private long freeNs = System.nanoTime();

    /**
     * @param bytesPerSecond 0 for no limit.
     */
    public Pace(final long bytesPerSecond)
    {
        this.bytesPerSecond = bytesPerSecond;
    }

    /**
     * Returns after how many bytes a writer should fsync its file. The kernel writes unsynced data in one burst, and the node's
     * fsyncs wait behind it. Without a limit, throughput matters more.
     */
    public long fsyncLength()
    {
        return 0 == bytesPerSecond ? UNLIMITED_FSYNC_LENGTH : FSYNC_LENGTH;
    }

    /** So many bytes were moved: sleeps until more may be. */
    public void take(final long bytes)
    {
        final long aheadNs = 0 == bytesPerSecond ? 0 : book((long)(1e9 * bytes / bytesPerSecond));
        if (aheadNs >= SLEEP_NS_MIN)
        {
            LockSupport.parkNanos(aheadNs);
        }
    }

    /** Time that was not used is not made up for, but for the work between two calls. */
    private synchronized long book(final long costNs)
    {
        final long nowNs = System.nanoTime();
        freeNs = nowNs + Math.max(freeNs - nowNs, -Math.max(costNs, SLEEP_NS_MIN)) + costNs;

        return freeNs - nowNs;
    }

    /** The same content, read at this pace. */
    public Content of(final Content content)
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
                        take(Math.max(0, count));

                        return count;
                    }
                };
            }
        };
    }
}
