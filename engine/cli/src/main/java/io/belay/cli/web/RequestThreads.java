package io.belay.cli.web;

import java.io.InterruptedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Runs each HTTP request on its own thread, so that no request waits for a slow client.
 * <p>
 * Threads and memory are limited by disconnecting the oldest clients, never by queueing the newest. The JDK's server does
 * blocking I/O on interruptible channels, so interrupting a thread closes its connection.
 */
final class RequestThreads implements Executor, AutoCloseable
{
    static final int REQUESTS_MAX = 64;
    /** An unfinished response is abandoned when newer unfinished responses together exceed this many bytes. */
    static final long RESPONSE_BYTES_MAX = 32 << 20;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    /** The threads of the requests that may be disconnected, oldest first, with the length of each response. */
    private final Map<Thread, Integer> waiting = new LinkedHashMap<>();

    @Override
    public void execute(final Runnable request)
    {
        threads.execute(() ->
        {
            try
            {
                allowDisconnect(0);
                request.run();
            }
            finally
            {
                remove();
            }
        });
    }

    /**
     * Protects the calling thread from interrupts, which would also close the files that it reads.
     *
     * @throws InterruptedIOException if its client has already been disconnected.
     */
    void preventDisconnect() throws InterruptedIOException
    {
        if (!remove())
        {
            throw new InterruptedIOException("disconnected: too many unfinished requests");
        }
    }

    /**
     * Declares that the calling thread is about to wait for its client while buffering a response of the given length, and may be
     * disconnected. Disconnects the oldest requests if a limit is exceeded.
     */
    synchronized void allowDisconnect(final int responseBytes)
    {
        waiting.put(Thread.currentThread(), responseBytes);
        while (waiting.size() > REQUESTS_MAX)
        {
            disconnect(waiting.keySet().iterator().next());
        }

        long bytes = 0;
        final List<Thread> oldestFirst = List.copyOf(waiting.keySet());
        for (int i = oldestFirst.size() - 1; i >= 0; i--)
        {
            final int length = waiting.get(oldestFirst.get(i));
            if (length > 0 && bytes > RESPONSE_BYTES_MAX)
            {
                disconnect(oldestFirst.get(i));
            }

            bytes += length;
        }
    }

    private void disconnect(final Thread thread)
    {
        waiting.remove(thread);
        thread.interrupt();
    }

    private synchronized boolean remove()
    {
        return null != waiting.remove(Thread.currentThread());
    }

    @Override
    public void close()
    {
        threads.shutdownNow();
    }
}
