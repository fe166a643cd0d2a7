package io.belay.node.status;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

import io.belay.support.thread.Daemons;
import org.agrona.concurrent.NanoClock;

/**
 * Supplies the cold tier's status file for a node's reports. The file is read on demand, at most once a second, and on a separate
 * thread, so that a node with a stalled disk still responds. Not thread-safe.
 */
public final class ColdTierFileCache implements AutoCloseable
{
    private static final long REFRESH_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long WAIT_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long POLL_NS = TimeUnit.MICROSECONDS.toNanos(500);

    /** The executor's thread exists only while reports are being requested. */
    private final ThreadPoolExecutor executor = new ThreadPoolExecutor(0, 1, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(),
        Daemons.factory("belay-cold-status"));
    private final Supplier<ColdTierFile> source;
    private final NanoClock clock;
    private CompletableFuture<ColdTierFile> reading;
    private ColdTierFile last;
    private long startedNs;

    /** Reads once on the calling thread, so that there is always a result. */
    public ColdTierFileCache(final Supplier<ColdTierFile> source, final NanoClock clock)
    {
        this.source = source;
        this.clock = clock;
        last = source.get();
        startedNs = clock.nanoTime() - REFRESH_NS;
    }

    /**
     * Waits briefly for a new read. If the read takes longer, returns the previous result, whose timestamp eventually becomes
     * stale.
     */
    public ColdTierFile get()
    {
        collect();
        if (null == reading && clock.nanoTime() - startedNs >= REFRESH_NS)
        {
            startedNs = clock.nanoTime();
            reading = CompletableFuture.supplyAsync(source, executor);
            final long deadlineNs = System.nanoTime() + WAIT_NS;
            while (!reading.isDone() && deadlineNs - System.nanoTime() > 0)
            {
                LockSupport.parkNanos(POLL_NS);
            }

            collect();
        }

        return last;
    }

    private void collect()
    {
        if (null != reading && reading.isDone())
        {
            last = reading.exceptionally((error) -> ColdTierFile.unreadable(error.toString())).join();
            reading = null;
        }
    }

    @Override
    public void close()
    {
        executor.shutdown();
    }
}
