package io.belay.redis.store;

import io.belay.kv.BelayStore;
import io.belay.kv.Range;
import io.belay.redis.command.Job;
import io.belay.redis.keys.Key;
import io.belay.redis.keys.Keyspace;
import io.belay.redis.keys.Operation;
import io.belay.redis.keys.StoredData;
import io.belay.redis.resp.Reply;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;

/** An operation and the state of its current attempt. It belongs to one thread at a time. */
final class StoreJob
{
    /** Stands for the shards up to the last key. No market has this name. */
    private static final String LAST_ROUTE = "*";

    final Job job;
    final Operation operation;
    final Lane lane;

    /** The route of all keys, or null if they are in several shards. */
    String route;

    /** The routes of the keys if there are several, and those of both ends of a scan; otherwise null. */
    Set<String> routes;

    /** When a worker has last got a response for this job. Any thread may read it. */
    volatile long progressNs;

    Lane.Group group;
    Set<Key> orderedKeys = Set.of();
    Set<Key> reservedKeys = Set.of();
    boolean mayAddUnread = true;
    StoredData stored;
    Keyspace keyspace;
    Reply reply;
    int conflictCount;
    int pendingReadCount;
    AttemptResult readFailure;

    StoreJob(final Job job, final Operation operation, final Lane lane)
    {
        this.job = job;
        this.operation = operation;
        this.lane = lane;
    }

    /** Forgets what has been read, and evaluates the operation. */
    void beginAttempt(final StoredData.Source source)
    {
        stored = new StoredData(source);
        readFailure = null;
        evaluate();
    }

    /** Evaluates the operation with what has been read. */
    void evaluate()
    {
        keyspace = new Keyspace(stored, operation.isSingleCommand(), mayAddUnread);
        reply = keyspace.evaluate(operation);
    }

    /** Returns the route of all keys of the last evaluation, or null if they have several. */
    String findRoute(final BelayStore store)
    {
        String found = null;
        for (final Key key : keyspace.keys())
        {
            final String next = store.routeOf(key.bytes());
            if (null != found && !found.equals(next))
            {
                return null;
            }

            found = next;
        }

        return Objects.requireNonNullElse(found, "");
    }

    /** Returns the value for {@link #routes}, according to the last evaluation. */
    Set<String> findRoutes(final BelayStore store)
    {
        final Set<String> found = new HashSet<>();
        keyspace.keys().forEach((key) -> found.add(store.routeOf(key.bytes())));
        if (keyspace.usesRanges())
        {
            final Range range = keyspace.scannedRange();
            found.add(store.routeOf(range.from()));
            found.add(0 == range.to().length ? LAST_ROUTE : store.routeOf(range.to()));
        }

        return found;
    }

    /** Releases the values that have been read, while the job waits for a new attempt. */
    void forgetAttempt()
    {
        stored = null;
        keyspace = null;
        reply = null;
    }
}
