package io.belay.kv;

import java.util.List;

/** Compacts the history of each shard at a client's request, in as many steps as that takes. */
final class StoreCompaction
{
    private final Connection connection;

    StoreCompaction(final Connection connection)
    {
        this.connection = connection;
    }

    /** Returns a response with the lowest limit that a shard has reached, and the total count of all steps. */
    Answer run(final long timestamp)
    {
        long limit = Long.MAX_VALUE;
        long count = 0;
        for (final ShardConnection shard : connection.withLock(this::currentShards))
        {
            final Answer answer = compact(shard, timestamp);
            limit = Math.min(limit, answer.timestamp());
            count += answer.count();
        }

        return new Answer().reset(0, Result.DONE, limit, count);
    }

    private List<ShardConnection> currentShards()
    {
        if (connection.router.isSharded())
        {
            ShardQueries.currentTimestamp(connection, Range.all(), false);
        }

        return ShardQueries.shardsSince(connection, Range.all(), Long.MAX_VALUE);
    }

    private Answer compact(final ShardConnection shard, final long timestamp)
    {
        long limit = timestamp;
        long count = 0;
        Answer step;
        do
        {
            final long requestedLimit = limit;
            step = connection.requireDone(connection.call(shard, (commands) -> commands.addCompaction(requestedLimit)));
            limit = step.timestamp();
            count += step.count();
        }
        while (step.count() > 0);

        return new Answer().reset(0, Result.DONE, limit, count);
    }
}
