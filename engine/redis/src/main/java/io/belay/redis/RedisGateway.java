package io.belay.redis;

import io.belay.redis.command.RedisStatistic;
import java.io.IOException;
import java.net.InetSocketAddress;

/** Serves a store and markets to Redis clients. Thread-safe. */
public final class RedisGateway implements AutoCloseable
{
    /**
     * Starts listening. The store and the nodes need not be running: commands wait for them.
     *
     * @throws IllegalArgumentException if the settings contradict each other, or a file that they name cannot be used.
     * @throws IOException if the address cannot be bound.
     */
    public static RedisGateway start(final RedisConfig config) throws IOException
    {
        throw new UnsupportedOperationException();
    }

    /** Returns the address that the gateway listens on. */
    public InetSocketAddress address()
    {
        throw new UnsupportedOperationException();
    }

    /** Returns the current value of a gauge or a counter. */
    public long get(final RedisStatistic statistic)
    {
        throw new UnsupportedOperationException();
    }

    /** Returns the error that has stopped one of the gateway's threads, or null. After such an error it must be closed. */
    public Throwable failure()
    {
        throw new UnsupportedOperationException();
    }

    /** Stops accepting requests, waits up to 5 s for the replies to commands that have started, and closes all connections. */
    @Override
    public void close()
    {
    }
}
