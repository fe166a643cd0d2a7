package io.belay.journal.chronicle;

import io.belay.journal.cycle.WriteCache;
import io.belay.journal.disk.Disk;
import io.belay.journal.disk.WriteThroughFile;
import io.belay.support.thread.Daemons;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.locks.LockSupport;

/**
 * Performs synchronous writes for the journal's writer thread, one at a time. Writes are numbered from 1. The file, the buffer
 * and the cache belong to this thread from a write's submission until its completion. No write follows a failed one.
 */
final class IoThread implements AutoCloseable
{
    private final Disk disk;
    private final WriteCache cache;
    private final Runnable onCompletion;
    private final Thread thread = Daemons.create("belay-io", this::run);
    private final UnsafeBuffer blocks = new UnsafeBuffer(0, 0);
    private WriteThroughFile file;
    private ByteBuffer bytes;
    private int offset;
    private int finalBytes;
    private volatile Thread writer;
    private volatile long submittedCount;
    private volatile long completedCount;
    private volatile Throwable failure;
    private volatile boolean isClosed;

    /** Starts the thread. The cache may be null. */
    IoThread(final Disk disk, final WriteCache cache, final Runnable onCompletion)
    {
        this.disk = disk;
        this.cache = cache;
        this.onCompletion = onCompletion;
        thread.setUncaughtExceptionHandler((ignored, error) -> onFailure(error));
        thread.start();
    }

    /**
     * Waits for the previous write, starts the next one, and returns its number.
     *
     * @param finalBytes the length of the blocks that will not be written again, which are then copied to the cache.
     */
    long submit(final WriteThroughFile file, final ByteBuffer bytes, final int offset, final int finalBytes) throws IOException
    {
        drain();
        this.file = file;
        this.bytes = bytes;
        this.offset = offset;
        this.finalBytes = finalBytes;
        writer = Thread.currentThread();
        final long number = submittedCount + 1;
        submittedCount = number;
        LockSupport.unpark(thread);

        return number;
    }

    /** Returns whether a write is durable. Throws if any write has failed. */
    boolean isComplete(final long number) throws IOException
    {
        final Throwable cause = failure;
        if (null != cause)
        {
            throw cause instanceof IOException io ? io : new IOException(cause);
        }

        return completedCount >= number;
    }

    /** Blocks until all submitted writes are durable. */
    void drain() throws IOException
    {
        while (!isComplete(submittedCount))
        {
            await(submittedCount);
        }
    }

    /** Blocks until a write has completed or failed. An interrupt does not end the wait, because the write would continue. */
    void await(final long number)
    {
        writer = Thread.currentThread();
        boolean wasInterrupted = false;
        while (completedCount < number && null == failure)
        {
            LockSupport.park(this);
            wasInterrupted |= Thread.interrupted();
        }

        if (wasInterrupted)
        {
            Thread.currentThread().interrupt();
        }
    }

    private void run()
    {
        try
        {
            while (!isClosed)
            {
                if (completedCount < submittedCount)
                {
                    write();
                }
                else if (!Thread.interrupted()) // An interrupted thread does not park.
                {
                    LockSupport.park(this);
                }
            }
        }
        catch (final IOException ex)
        {
            onFailure(ex);
        }
    }

    private void write() throws IOException
    {
        disk.writeThrough(file, bytes, offset);
        if (null != cache)
        {
            blocks.wrap(bytes);
            cache.append(blocks, finalBytes);
        }

        completedCount = submittedCount;
        wakeWriter();
    }

    private void onFailure(final Throwable cause)
    {
        failure = cause;
        wakeWriter();
    }

    private void wakeWriter()
    {
        LockSupport.unpark(writer);
        onCompletion.run();
    }

    /** Waits for the write in progress, so that nothing is written after the journal has released its lock. */
    @Override
    public void close()
    {
        await(submittedCount);
        isClosed = true;
        LockSupport.unpark(thread);
    }
}
