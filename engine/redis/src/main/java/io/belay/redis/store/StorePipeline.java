package io.belay.redis.store;

import io.belay.kv.Answer;
import io.belay.kv.Batch;
import io.belay.kv.BelayStore;
import io.belay.kv.Result;
import io.belay.kv.StoreException;
import io.belay.redis.command.GatewayRuntime;
import io.belay.redis.keys.Key;
import io.belay.redis.keys.WriteTarget;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Sends the gets and the writes of all connections through one client of the store, each in the order in which they were queued
 * for their shard. It limits the memory of what is in flight. The shards that have requests share each limit equally, so one that
 * does not respond cannot use it up. Not thread-safe.
 */
final class StorePipeline implements AutoCloseable
{
    /** Each get can return a value of 1 MiB. */
    private static final int READS_MAX = 128;

    private static final long SENT_BYTES_MAX = 16 << 20;

    /** Gets pause while the writes that depend on earlier gets hold this much. */
    private static final long HELD_BYTES_MAX = 32 << 20;

    private final GatewayRuntime runtime;
    private final Listener listener;
    private final StoreClient client;
    private final Map<String, Shard> shardsByRoute = new HashMap<>();
    private final List<Shard> shards = new ArrayList<>();
    private final Long2ObjectHashMap<Request> sentByTicket = new Long2ObjectHashMap<>();
    private final ArrayDeque<Answer> answers = new ArrayDeque<>();
    private final Batch batch = new Batch();
    private final WriteTarget batchTarget = Writes.to(batch);
    private int requestCount;
    private int firstShard;

    /** Receives the results. It may queue further requests. */
    interface Listener
    {
        /** Called when all gets of a job have succeeded, and their results are in its stored data. */
        void onRead(StoreJob job);

        /** Called when a write has ended or a get has failed. */
        void onOutcome(StoreJob job, AttemptResult outcome);
    }

    /** A get of a key, or a write if the key is null. */
    private record Request(StoreJob job, Shard shard, Key key, long writeBytes, long heldBytes)
    {
    }

    /** The unfinished requests of one route. */
    private static final class Shard
    {
        private final ArrayDeque<Request> unsentReads = new ArrayDeque<>();
        private final ArrayDeque<Request> unsentWrites = new ArrayDeque<>();
        private int requestCount;
        private int sentReadCount;
        private long sentBytes;
        private long heldBytes;
    }

    StorePipeline(final Supplier<BelayStore.Context> contexts, final GatewayRuntime runtime, final Listener listener)
    {
        this.runtime = runtime;
        this.listener = listener;
        client = new StoreClient(() -> contexts.get().answerHandler((answer) -> answers.add(answer.copy())), runtime);
    }

    StoreClient client()
    {
        return client;
    }

    /** Queues the gets that the job's evaluation is missing. */
    void read(final StoreJob job)
    {
        job.pendingReadCount = job.keyspace.missing().size();
        final Shard shard = addRequests(job, job.pendingReadCount);
        for (final Key key : job.keyspace.missing())
        {
            shard.unsentReads.add(new Request(job, shard, key, 0, 0));
        }
    }

    /** Queues the writes of the job's evaluation, on the condition that what it has read is unchanged. */
    void write(final StoreJob job)
    {
        final Shard shard = addRequests(job, 1);
        shard.heldBytes += job.keyspace.usedBytes();
        shard.unsentWrites.add(new Request(job, shard, null, job.keyspace.writeBytes(), job.keyspace.usedBytes()));
    }

    private Shard addRequests(final StoreJob job, final int count)
    {
        Shard shard = shardsByRoute.get(job.route);
        if (null == shard)
        {
            shard = new Shard();
            shardsByRoute.put(job.route, shard);
            shards.add(shard);
        }

        shard.requestCount += count;
        requestCount += count;
        return shard;
    }

    boolean isIdle()
    {
        return 0 == requestCount;
    }

    /** Submits what the limits allow, and fails the requests that have waited too long. */
    void send()
    {
        final int count = shards.size();
        int busyCount = 0;
        for (int i = 0; i < count; i++)
        {
            busyCount += shards.get(i).requestCount > 0 ? 1 : 0;
        }

        // The shards take turns at being first, because they also compete for the client's window.
        firstShard = firstShard + 1 < count ? firstShard + 1 : 0;
        for (int i = 0; i < count; i++)
        {
            send(shards.get((firstShard + i) % count), busyCount);
        }
    }

    private void send(final Shard shard, final int busyCount)
    {
        while (!shard.unsentWrites.isEmpty() && trySend(shard.unsentWrites.peek(), shard.sentBytes * busyCount < SENT_BYTES_MAX))
        {
            shard.unsentWrites.remove();
        }

        while (!shard.unsentReads.isEmpty() && trySend(shard.unsentReads.peek(),
            shard.sentReadCount * busyCount < READS_MAX && shard.heldBytes * busyCount < HELD_BYTES_MAX && !runtime.isBackedUp()))
        {
            shard.unsentReads.remove();
        }
    }

    /** Returns whether the request has been sent or has failed. */
    private boolean trySend(final Request request, final boolean hasRoom)
    {
        if (request.job().job.isOverdue())
        {
            finish(request, AttemptResult.failure(Result.NO_STORE, describeTimeout()));
            return true;
        }

        try
        {
            final long ticket = hasRoom && null != client.store() ? submit(request) : BelayStore.TRY_LATER;
            if (BelayStore.TRY_LATER == ticket)
            {
                return false;
            }

            sentByTicket.put(ticket, request);
            request.shard().sentReadCount += null == request.key() ? 0 : 1;
            request.shard().sentBytes += request.writeBytes();
        }
        catch (final IllegalArgumentException ex)
        {
            finish(request, AttemptResult.tooLarge(ex));
        }
        catch (final StoreException ex)
        {
            if (Result.NO_DRIVER == ex.result())
            {
                disconnect(ex);
                return false;
            }

            finish(request, AttemptResult.of(ex));
        }

        return true;
    }

    /** Says why a command was not sent in time. */
    String describeTimeout()
    {
        return "the command was not sent to the store within " + TimeUnit.NANOSECONDS.toMillis(runtime.timeoutNs()) + " ms: " +
            (null == client.store() ? client.problem() : "it has waited for other commands that the store has not completed");
    }

    private long submit(final Request request)
    {
        if (null != request.key())
        {
            return client.store().submitUnorderedGet(request.key().bytes());
        }

        request.job().stored.expectUnchanged(batch.clear());
        request.job().keyspace.writeTo(batchTarget);
        return client.store().submit(batch);
    }

    /** Waits for responses, and passes them to the listener. {@link BelayStore#wakeUp} ends the wait. */
    void receive(final long waitNs)
    {
        try
        {
            if (null != client.store())
            {
                client.store().await(waitNs);
                deliverAnswers();
            }
        }
        catch (final StoreException ex)
        {
            disconnect(ex);
        }
    }

    /** A client that has lost its driver has already answered everything, and the next one issues the same tickets again. */
    private void disconnect(final StoreException cause)
    {
        deliverAnswers();
        client.disconnect(cause);
    }

    private void deliverAnswers()
    {
        for (Answer answer = answers.poll(); null != answer; answer = answers.poll())
        {
            final Request request = sentByTicket.remove(answer.ticket());
            request.shard().sentReadCount -= null == request.key() ? 0 : 1;
            request.shard().sentBytes -= request.writeBytes();
            if (null != request.key() && answer.isDone())
            {
                request.job().stored.add(request.key(), answer.item(), answer.timestamp());
                finish(request, AttemptResult.READ);
            }
            else
            {
                finish(request, AttemptResult.of(answer, client.store()));
            }
        }
    }

    private void finish(final Request request, final AttemptResult outcome)
    {
        final StoreJob job = request.job();
        request.shard().heldBytes -= request.heldBytes();
        request.shard().requestCount--;
        requestCount--;
        if (null == request.key())
        {
            listener.onOutcome(job, outcome);
            return;
        }

        job.readFailure = Result.DONE == outcome.result() ? job.readFailure : outcome;
        if (0 != --job.pendingReadCount)
        {
            return;
        }

        if (null == job.readFailure)
        {
            listener.onRead(job);
        }
        else
        {
            listener.onOutcome(job, job.readFailure);
        }
    }

    @Override
    public void close()
    {
        client.close();
    }
}
