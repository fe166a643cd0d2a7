package io.belay.redis.keys;

import io.belay.redis.command.Arguments;
import io.belay.redis.resp.Reply;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The keys that a connection watches for its next {@code EXEC}. Only the operations that this class creates use its state, and a
 * connection's operations run in order.
 */
public final class WatchedKeys
{
    private final Map<Key, Seen> seenByKey = new LinkedHashMap<>();
    private final AtomicInteger unfinishedCount = new AtomicInteger();

    /** The version of a key, which is 0 if it had no value, and the timestamp at which that was read. */
    private record Seen(long version, long timestamp)
    {
    }

    /** Returns the operation of {@code WATCH}. If it fails, {@code EXEC} aborts, because the client may not have noticed. */
    public Operation watch(final Arguments arguments)
    {
        unfinishedCount.incrementAndGet();
        return new Operation()
        {
            private final Map<Key, Seen> found = new LinkedHashMap<>();

            @Override
            public Reply evaluate(final Keyspace keyspace)
            {
                for (int i = 1; i < arguments.count(); i++)
                {
                    final Key key = new Key(arguments.bytes(i));
                    final StoredData.Version version = keyspace.stored(key);
                    if (null != version)
                    {
                        found.put(key, new Seen(version.commitTimestamp(), version.readTimestamp()));
                    }
                }

                return Reply.OK;
            }

            @Override
            public boolean mayWrite()
            {
                return false;
            }

            @Override
            public void onSuccess()
            {
                found.forEach(seenByKey::putIfAbsent);
                unfinishedCount.decrementAndGet();
            }
        };
    }

    /** Makes {@code EXEC} abort, as after a {@code WATCH} that has failed. Thread-safe. */
    public void onWatchRefused()
    {
        unfinishedCount.incrementAndGet();
    }

    /** Returns the operation of {@code EXEC}, which runs the commands unless a watched key has changed. */
    public Operation exec(final List<Operation> commands)
    {
        final boolean mayWrite = commands.stream().anyMatch(Operation::mayWrite);
        return new Operation()
        {
            @Override
            public Reply evaluate(final Keyspace keyspace)
            {
                if (hasChanged(keyspace))
                {
                    return Reply.NULL_ARRAY;
                }

                final List<Reply> replies = new ArrayList<>(commands.size());
                for (final Operation command : commands)
                {
                    replies.add(command.evaluate(keyspace));
                }

                return Reply.array(replies);
            }

            @Override
            public boolean mayWrite()
            {
                return mayWrite;
            }

            @Override
            public boolean isSingleCommand()
            {
                return false;
            }
        };
    }

    private boolean hasChanged(final Keyspace keyspace)
    {
        if (unfinishedCount.get() > 0)
        {
            return true;
        }

        for (final Map.Entry<Key, Seen> watched : seenByKey.entrySet())
        {
            final StoredData.Version version = keyspace.stored(watched.getKey());
            final Seen seen = watched.getValue();

            // A key that was created and deleted again has no version, as before.
            if (null != version && (seen.version() != version.commitTimestamp() ||
                (0 == seen.version() && keyspace.wasWrittenAfter(watched.getKey(), seen.timestamp()))))
            {
                return true;
            }
        }

        return false;
    }
}
