package io.belay.kv;

import io.belay.kv.wire.StoreFormat;
import io.belay.support.api.PublicApi;
import io.belay.support.thread.Interrupts;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the timestamp of a {@link View} readable: compaction stays below it until the pin is closed or expires. Create it with
 * {@link View#pin}.
 * <pre>{@code
 * View view = store.current();
 * try (Pin pin = view.pin(Duration.ofMinutes(5)))
 * {
 *     writeReport(view); // May take longer than the store's history.
 * }
 * }</pre>
 * <p>
 * A pin is in the store's log, so it survives failovers. Reads through its view renew it, and it expires if its duration passes
 * without one, for example because the process has died. Live data comes first: a store that runs out of space overrides pins,
 * and reads then fail with {@link Result#COMPACTED}. Not thread-safe.
 */
@PublicApi
public final class Pin implements AutoCloseable
{
    private final Connection connection;
    private final Range range;
    /** The shards to which the pin has been sent. */
    private final Set<ShardConnection> shards = new LinkedHashSet<>();
    private final long id;
    private final long timestamp;
    private final long durationMs;
    private long renewalDueNs;

    private boolean isClosed;

    /** Does not set the pin yet. The caller holds the connection's lock. */
    Pin(final Connection connection, final Range range, final long timestamp, final long durationMs)
    {
        this.connection = connection;
        this.range = range;
        this.timestamp = timestamp;
        this.durationMs = durationMs;
        id = connection.nextPinId();
        renewalDueNs = connection.nanoTime();
    }

    /**
     * Returns the pinned timestamp.
     *
     * @return the timestamp of the view when it was pinned.
     */
    public long timestamp()
    {
        return timestamp;
    }

    /**
     * Makes the pin last for its whole duration from now on, and blocks until that is durable. A pin that has expired is set
     * again if compaction has not passed it.
     *
     * @throws StoreException with {@link Result#COMPACTED} if the timestamp is no longer readable, or with the result of any
     *         other failure.
     * @throws IllegalStateException if the pin is closed.
     */
    public void renew()
    {
        if (isClosed)
        {
            throw new IllegalStateException("this pin is closed");
        }

        final long startNs = connection.nanoTime();
        for (final ShardConnection shard : connection.withLock(() -> ShardQueries.shardsSince(connection, range, timestamp - 1)))
        {
            shards.add(shard);
            requireDone(connection.call(shard, (commands) -> commands.addPin(id, timestamp, durationMs, false)));
        }

        renewalDueNs = startNs + renewalIntervalNs();
    }

    private void requireDone(final Answer answer)
    {
        if (Result.COMPACTED == answer.result() || Result.TOO_LARGE == answer.result())
        {
            throw new StoreException(answer.result(), "the timestamp " + Timestamps.text(timestamp) + " cannot be pinned, " +
                (Result.COMPACTED == answer.result() ? "because compaction has passed it: pin a newer view" :
                "because the store has " + StoreFormat.PINS_MAX + " pins already: close some, or wait until they expire"));
        }

        connection.requireDone(answer);
    }

    private long renewalIntervalNs()
    {
        return TimeUnit.MILLISECONDS.toNanos(durationMs) / 3;
    }

    /**
     * Renews the pin without waiting, once a third of its duration has passed. A failed attempt is not repeated at once, because
     * each can block while it looks for a node. The caller holds the connection's lock.
     */
    void renewIfDue()
    {
        if (!isClosed && connection.nanoTime() - renewalDueNs >= 0)
        {
            final List<ShardConnection> due = connection.router.shardsSince(range, timestamp - 1, null);
            boolean isSent = null != due;
            for (final ShardConnection shard : null == due ? List.copyOf(shards) : due)
            {
                if (connection.trySendPin(shard, id, timestamp, durationMs))
                {
                    shards.add(shard);
                }
                else
                {
                    isSent = false;
                }
            }

            renewalDueNs = connection.nanoTime() + (isSent ? renewalIntervalNs() : renewalIntervalNs() / 2);
        }
    }

    /** Releases the pin without waiting for the result. */
    void closeInBackground()
    {
        isClosed = true;
        connection.lock.acquireUninterruptibly();
        try
        {
            shards.forEach((shard) -> connection.trySendPin(shard, id, timestamp, 0));
        }
        finally
        {
            connection.lock.release();
        }
    }

    /**
     * Releases the pin, and blocks until that is durable, unless the thread is interrupted. If the store cannot be reached, the
     * pin just expires. Idempotent.
     */
    @Override
    public void close()
    {
        if (!isClosed && Interrupts.isPending())
        {
            closeInBackground();
        }

        if (isClosed)
        {
            return;
        }

        isClosed = true;
        shards.forEach(this::release);
    }

    private void release(final ShardConnection shard)
    {
        try
        {
            connection.call(shard, (commands) -> commands.addPin(id, timestamp, 0, false));
        }
        catch (final StoreException | IllegalStateException ignore)
        {
            // The store is unreachable or closed. An exception would hide the result of the work that the pin has protected.
        }
    }

    @Override
    public String toString()
    {
        return "pin at " + Timestamps.text(timestamp);
    }
}
