package io.belay.redis.store;

import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Makes the pipelined gets of one connection see the store in their order. The store may serve them in another order, as when one
 * waits for a lock, so a get that has overtaken an earlier one is read again. Not thread-safe.
 */
final class GetOrder<T>
{
    private final ArrayDeque<T> running = new ArrayDeque<>(2);

    /** The gets that were answered while an earlier one was still running. */
    private final Set<T> early = new HashSet<>(2);

    /** Receives a get that must be read again. */
    private final Consumer<T> reader;

    /** The timestamp that the first running get must have reached. */
    private long timestampMin;

    /** The first running get, if it is being read again. */
    private T repeated;

    GetOrder(final Consumer<T> reader)
    {
        this.reader = reader;
    }

    void onStarted(final T get)
    {
        running.add(get);
    }

    /** Returns whether the result of a read counts. If not, the get is passed to the reader now or later. */
    boolean accepts(final T get, final long timestamp)
    {
        if (!running.isEmpty() && !get.equals(running.peek()))
        {
            early.add(get);
            return false;
        }

        if (timestamp < timestampMin && !get.equals(repeated))
        {
            readAgain(get);
            return false;
        }

        timestampMin = running.size() > 1 ? Math.max(timestampMin, timestamp) : 0;
        return true;
    }

    /** Notes that an operation has its reply, which may be an error. */
    void onFinished(final T operation)
    {
        repeated = operation.equals(repeated) ? null : repeated;
        if (running.remove(operation) && early.remove(running.peek()))
        {
            readAgain(running.peek());
        }

        timestampMin = running.isEmpty() ? 0 : timestampMin;
    }

    /** The new read begins after all earlier gets have finished, so it is in order whatever its timestamp. */
    private void readAgain(final T get)
    {
        repeated = get;
        reader.accept(get);
    }
}
