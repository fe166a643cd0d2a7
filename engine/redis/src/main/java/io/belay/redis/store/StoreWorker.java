package io.belay.redis.store;

import io.belay.kv.Answer;
import io.belay.kv.BelayStore;
import io.belay.kv.Item;
import io.belay.kv.Range;
import io.belay.kv.Reads;
import io.belay.kv.Result;
import io.belay.kv.StoreException;
import io.belay.kv.Timestamps;
import io.belay.kv.View;
import io.belay.redis.command.GatewayRuntime;
import io.belay.redis.command.Job;
import io.belay.redis.command.WorkerPool;
import io.belay.redis.keys.Key;
import io.belay.redis.keys.LimitException;
import io.belay.redis.keys.StoredData;
import io.belay.redis.resp.Reply;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.agrona.collections.MutableLong;

/** Executes the operations that need blocking calls: scans, many keys, and keys in several shards. Not thread-safe. */
final class StoreWorker implements WorkerPool.Resource
{
    /** The results with which the store has rejected a command for good. Any other failure of a resend leaves it in doubt. */
    private static final Set<Result> REJECTIONS =
        Set.of(Result.FULL, Result.TOO_LARGE, Result.NOT_A_NUMBER, Result.OVERFLOW, Result.UNROUTABLE);

    private static final int CHECKED_READS = 2;
    private static final long AHEAD_MS = 100;

    private final StoreClient client;
    private final GatewayRuntime runtime;

    StoreWorker(final Supplier<BelayStore.Context> contexts, final GatewayRuntime runtime)
    {
        client = new StoreClient(contexts, runtime);
        this.runtime = runtime;
    }

    /** Connects unless the job is overdue first. The poll notices a media driver that was lost while the client was idle. */
    private boolean connect(final Job job)
    {
        onIdle();
        while (!job.isOverdue() && runtime.isRunning())
        {
            if (client.connect())
            {
                return true;
            }

            LockSupport.parkNanos(StoreClient.RETRY_NS);
        }

        return false;
    }

    /** @param onConflict is run whenever a transaction is about to be repeated. */
    AttemptResult execute(final StoreJob job, final boolean isFlush, final Runnable onConflict)
    {
        if (!connect(job.job))
        {
            return AttemptResult.failure(Result.NO_STORE, "the command was not sent to the store in time: " +
                (client.problem().isEmpty() ? "it has waited for other transactions" : client.problem()));
        }

        try
        {
            if (isFlush)
            {
                return flush(job);
            }

            return job.operation.mayWrite() ? commit(job, onConflict) : read(job);
        }
        catch (final OverdueException ex)
        {
            return AttemptResult.failure(Result.NO_STORE,
                "the command has not finished in time, because other clients kept changing its keys, or it reads very many");
        }
        catch (final LimitException | IllegalArgumentException ex)
        {
            return AttemptResult.tooLarge(ex);
        }
        catch (final StoreException ex)
        {
            final boolean isOnlyRead = Result.UNKNOWN == ex.result() && !job.keyspace.hasWrites();
            return isOnlyRead ?
                AttemptResult.failure(Result.NO_OWNER, "the store did not confirm the read in time") : AttemptResult.of(ex);
        }
    }

    /** A large store is deleted by several commands, so a failure may leave it partly deleted. */
    private AttemptResult flush(final StoreJob job)
    {
        try
        {
            client.store().deletePrefix(new byte[0], null);
            job.reply = Reply.OK;
            return AttemptResult.READ;
        }
        catch (final StoreException ex)
        {
            return AttemptResult.failure(Result.UNKNOWN, ex.getMessage());
        }
    }

    /** Evaluates an operation that does not write on a snapshot, which neither conflicts with writers nor delays them. */
    private AttemptResult read(final StoreJob job)
    {
        final BelayStore store = client.store();
        job.beginAttempt(null);
        final Set<Key> keys = job.keyspace.keys();
        final boolean usesRanges = job.keyspace.usesRanges();
        if (usesRanges || null != job.findRoute(store))
        {
            final View view = usesRanges && !job.operation.isSingleCommand() ? store.current() : store.currentForFirstRead();
            evaluate(job, view, view::timestamp);
        }

        // The read may have corrected the routes.
        if (!usesRanges && null == job.findRoute(store))
        {
            readAcrossShards(job, keys);
        }

        return AttemptResult.READ;
    }

    /**
     * A snapshot of several shards has all completed writes. If their clocks differ, it can also have a concurrent write and lack
     * an earlier one, which is ruled out if no key has a newer version. Busy keys never pass that check, so after a few attempts
     * the snapshot relies on the clocks, unless one is known to be ahead, as after a failover.
     */
    private void readAcrossShards(final StoreJob job, final Set<Key> keys)
    {
        Latest latest = findLatest(job, keys);
        for (int attempt = 1; ; attempt++)
        {
            final long timestamp = latest.clock();
            evaluate(job, client.store().at(timestamp), () -> timestamp);
            if (attempt > CHECKED_READS && Timestamps.instant(timestamp).toEpochMilli() < System.currentTimeMillis() + AHEAD_MS)
            {
                return;
            }

            latest = findLatest(job, keys);
            if (latest.write() <= timestamp)
            {
                return;
            }
        }
    }

    /** The highest clock of the shards of some keys, and the timestamp of the last write to any of the keys. */
    private record Latest(long clock, long write)
    {
    }

    /** Each key is read, because a linearizable read waits only for the transactions that have locked its own key. */
    private Latest findLatest(final StoreJob job, final Set<Key> keys)
    {
        long clock = 0;
        long write = 0;
        for (final Key key : keys)
        {
            OverdueException.check(job);
            final View view = client.store().currentForFirstRead();
            write = Math.max(write, view.newestTimestamp(key.bytes()));
            clock = Math.max(clock, view.timestamp());
        }

        return new Latest(clock, write);
    }

    private AttemptResult commit(final StoreJob job, final Runnable onConflict)
    {
        final MutableLong attemptCount = new MutableLong();
        final Answer answer = client.store().commitTransaction((transaction) ->
        {
            if (attemptCount.getAndIncrement() > 0)
            {
                onConflict.run();
            }

            evaluate(job, transaction, transaction::timestamp);
            job.keyspace.writeTo(Writes.to(transaction));
        });

        return job.keyspace.hasWrites() ? AttemptResult.of(answer, client.store()) : AttemptResult.READ;
    }

    private void evaluate(final StoreJob job, final Reads reads, final LongSupplier timestamp)
    {
        job.beginAttempt(new Source(job, client.store(), reads, timestamp));
        while (!job.keyspace.isComplete())
        {
            for (final Key key : job.keyspace.missing())
            {
                OverdueException.check(job);
                job.stored.add(key, reads.get(key.bytes()), 0);
                if (job.stored.bytes() > Reply.BYTES_MAX)
                {
                    throw LimitException.tooMuchData();
                }
            }

            job.stored.setReadTimestamp(timestamp.getAsLong());
            job.evaluate();
        }
    }

    /** Ends an operation that is still reading at its timeout, or whose client has left. It has written nothing. */
    private static final class OverdueException extends RuntimeException
    {
        private static final long serialVersionUID = 1L;

        /** Called between the reads of a job, which shows that it makes progress. */
        static void check(final StoreJob job)
        {
            job.progressNs = System.nanoTime();
            if (job.job.isOverdue())
            {
                throw new OverdueException();
            }
        }
    }

    private record Source(StoreJob job, BelayStore store, Reads reads, LongSupplier timestamp) implements StoredData.Source
    {
        @Override
        public void scan(final Range range, final Predicate<Item> handler)
        {
            OverdueException.check(job);
            reads.scan(range, (item) ->
            {
                OverdueException.check(job);
                return handler.test(item);
            });
        }

        @Override
        public boolean wasWrittenAfter(final Key key, final long since)
        {
            OverdueException.check(job);

            // In a transaction, only a range conflicts with a key that is created and deleted again before the commit.
            if (reads.count(Range.key(key.bytes())) > 0 || store.at(timestamp.getAsLong()).newestTimestamp(key.bytes()) > since)
            {
                return true;
            }

            try
            {
                return store.at(since).exists(key.bytes()); // It had no value then, so this checks only for compaction.
            }
            catch (final StoreException ex)
            {
                if (Result.COMPACTED == ex.result())
                {
                    return true;
                }

                throw ex;
            }
        }
    }

    /** Resolves an unknown outcome, which the command's first client could not because it lost its media driver. */
    AttemptResult resend(final StoreJob job, final AttemptResult unknown)
    {
        while (connect(job.job))
        {
            try
            {
                return AttemptResult.of(client.store().resend(unknown.command()), client.store());
            }
            catch (final IllegalArgumentException ex)
            {
                return AttemptResult.failure(Result.UNKNOWN, ex.getMessage());
            }
            catch (final StoreException ex)
            {
                if (REJECTIONS.contains(ex.result()))
                {
                    return AttemptResult.of(ex);
                }

                LockSupport.parkNanos(StoreClient.RETRY_NS);
            }
        }

        return AttemptResult.failure(Result.UNKNOWN, unknown.message());
    }

    @Override
    public void onIdle()
    {
        try
        {
            if (null != client.store())
            {
                client.store().await(0);
            }
        }
        catch (final StoreException ex)
        {
            client.disconnect(ex);
        }
    }

    @Override
    public void close()
    {
        client.close();
    }
}
