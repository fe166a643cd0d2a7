package io.belay.redis.store;

import io.belay.kv.Answer;
import io.belay.kv.BelayStore;
import io.belay.kv.Result;
import io.belay.redis.command.CommandException;
import io.belay.redis.command.GatewayRuntime;
import io.belay.redis.command.Inbox;
import io.belay.redis.command.Job;
import io.belay.redis.command.RedisStatistic;
import io.belay.redis.command.WorkerPool;
import io.belay.redis.keys.CounterCommands;
import io.belay.redis.keys.Key;
import io.belay.redis.keys.Keyspace;
import io.belay.redis.keys.LimitException;
import io.belay.redis.keys.Operation;
import io.belay.redis.keys.StoredData;
import io.belay.redis.resp.Reply;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.agrona.concurrent.SystemNanoClock;

/**
 * The thread that executes the operations of all connections. It starts each when the order of its connection allows, chooses
 * between the pipeline and a worker, repeats it after a conflict, and turns the store's result into the reply.
 */
public final class StoreExecutor
{
    /** An operation that reads more keys goes to a worker, which limits their total size. */
    private static final int PIPELINED_READS_MAX = 32;

    private static final int RESERVED_CONFLICTS_MAX = 5;
    private static final int TRANSACTION_THREADS = 4;
    private static final int SCAN_THREADS = 2;
    private static final long BUSY_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long BACKED_UP_WAIT_NS = TimeUnit.MICROSECONDS.toNanos(200);
    private static final long SWEEP_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final AttemptResult NO_WORKER = AttemptResult.failure(Result.NO_STORE,
        "the command was not sent to the store in time: it has waited for other transactions");

    private final GatewayRuntime runtime;
    private final Inbox<Runnable> inbox = new Inbox<>();
    private final StorePipeline pipeline;
    private final StoreMonitor monitor;
    private final WorkerQueue<WorkerTask> transactionWorkers;
    private final WorkerQueue<WorkerTask> scanWorkers;
    private final KeyReservations reservations = new KeyReservations();
    private final ArrayDeque<Lane> readyLanes = new ArrayDeque<>();
    private final Consumer<Lane> resumer = this::resume;
    private long sweptNs = System.nanoTime();

    /** Starts the thread, which connects to the store in the background. */
    public StoreExecutor(final Supplier<BelayStore.Context> contexts, final GatewayRuntime runtime)
    {
        this.runtime = runtime;
        final Supplier<StoreWorker> workers = () -> new StoreWorker(contexts, runtime);
        transactionWorkers = newWorkers("transaction", TRANSACTION_THREADS, workers);
        scanWorkers = newWorkers("scan", SCAN_THREADS, workers);
        monitor = new StoreMonitor(contexts, runtime);
        pipeline = new StorePipeline(contexts, runtime, new StorePipeline.Listener()
        {
            @Override
            public void onRead(final StoreJob job)
            {
                if (!job.lane.gets.accepts(job, job.stored.highestTimestamp()))
                {
                    job.stored = new StoredData(null); // Releases the value while the get waits for its turn.
                }
                else if (tryEvaluate(job, job::evaluate))
                {
                    proceed(job);
                }
            }

            @Override
            public void onOutcome(final StoreJob job, final AttemptResult outcome)
            {
                conclude(job, outcome);
            }
        });
        runtime.start("store", this::run);
    }

    private WorkerQueue<WorkerTask> newWorkers(final String name, final int count, final Supplier<StoreWorker> workers)
    {
        final WorkerPool<StoreWorker> pool = new WorkerPool<>(runtime, name, count * WorkerQueue.THREADS_FACTOR, workers);
        return new WorkerQueue<>(count, SystemNanoClock.INSTANCE, (task, threads) -> pool.execute((worker) ->
        {
            report(task.job, task.work.apply(worker));
            task.queue.onFinished(task);
        }, threads));
    }

    public StoreMonitor monitor()
    {
        return monitor;
    }

    /** Returns the lane for a new connection. Thread-safe. */
    public Lane newLane(final boolean isOrderPerMarket)
    {
        return new Lane(pipeline::read, isOrderPerMarket);
    }

    /** Queues an operation behind the earlier ones of its lane. Call {@link #signal} after the last of a series. Thread-safe. */
    public void submit(final Job job, final Operation operation, final Lane lane)
    {
        inbox.add(() ->
        {
            lane.waiting.add(new StoreJob(job, operation, lane));
            schedule(lane);
        });
    }

    public void signal()
    {
        inbox.signal();
    }

    private void run()
    {
        try (pipeline)
        {
            while (runtime.isRunning())
            {
                final boolean isConnected = pipeline.client().connect();
                for (Runnable event = inbox.poll(); null != event; event = inbox.poll())
                {
                    event.run();
                }

                sweepWorkers();
                for (int count = readyLanes.size(); count > 0; count--)
                {
                    resume(readyLanes.remove());
                }

                pipeline.send();
                if (isConnected)
                {
                    awaitWork();
                }
                else
                {
                    LockSupport.parkNanos(StoreClient.RETRY_NS);
                }
            }
        }
    }

    /** Fails the jobs that have got no worker in time. One that waits for a shard must not keep keys of others reserved. */
    private void sweepWorkers()
    {
        final long nowNs = System.nanoTime();
        if (nowNs - sweptNs < SWEEP_NS)
        {
            return;
        }

        sweptNs = nowNs;
        for (final WorkerQueue<WorkerTask> workers : List.of(transactionWorkers, scanWorkers))
        {
            workers.sweep().forEach((task) -> conclude(task.job, task.overdue));
            workers.stalled().stream().filter((task) -> task.shards().size() > 1).forEach((task) -> releaseKeys(task.job));
        }
    }

    private void awaitWork()
    {
        final BelayStore store = pipeline.client().store();
        if (pipeline.isIdle() && readyLanes.isEmpty())
        {
            pipeline.receive(0); // Notices a lost media driver, and a new owner.
            inbox.await(StoreClient.RETRY_NS);
        }
        else if (null != store)
        {
            final boolean mayWait = readyLanes.isEmpty() && inbox.beginWait(store::wakeUp);
            pipeline.receive(!mayWait ? 0 : runtime.isBackedUp() ? BACKED_UP_WAIT_NS : BUSY_WAIT_NS);
            inbox.endWait();
        }
    }

    private void schedule(final Lane lane)
    {
        if (!lane.isQueued && !lane.waiting.isEmpty())
        {
            lane.isQueued = true;
            readyLanes.add(lane);
        }
    }

    /** Starts as many operations of a lane as may run. */
    private void resume(final Lane lane)
    {
        lane.isQueued = false;
        while (!lane.isQueued && !lane.waiting.isEmpty())
        {
            final StoreJob job = lane.waiting.peek();
            if (job.job.isOverdue())
            {
                lane.waiting.remove().job.failTemporarily(pipeline.describeTimeout());
            }
            else if (null == pipeline.client().store())
            {
                schedule(lane);
            }
            else if (null == job.keyspace && !classify(job))
            {
                lane.waiting.remove();
            }
            else if (!lane.admits(job))
            {
                return;
            }
            else if (job.operation.mayWrite() && reservations.waitIfReserved(job.keyspace.keys(), lane))
            {
                lane.isQueued = true;
            }
            else
            {
                start(lane.waiting.remove());
            }
        }
    }

    /** Evaluates an operation without any data, to learn what it needs. Returns false if that has already completed it. */
    private boolean classify(final StoreJob job)
    {
        try
        {
            job.beginAttempt(null);
        }
        catch (final LimitException ex)
        {
            job.job.complete(Reply.error(ex.getMessage()));
            return false;
        }

        final Keyspace keyspace = job.keyspace;
        if (keyspace.isComplete() && !keyspace.hasWrites())
        {
            job.job.complete(job.reply); // An error in the arguments, or a transaction that uses no keys.
            return false;
        }

        job.route = job.findRoute(pipeline.client().store());
        job.routes = null == job.route || keyspace.usesRanges() ? job.findRoutes(pipeline.client().store()) : null;
        final boolean isGet = !job.operation.mayWrite() && 1 == keyspace.keys().size() && !keyspace.needsSource();
        if (null != job.route && job.operation.isSingleCommand() && (isGet || keyspace.isComplete()))
        {
            job.group = new Lane.Group(!isGet, job.route);
        }

        return true;
    }

    private void start(final StoreJob job)
    {
        job.lane.onStarted(job);
        if (null != job.group && !job.group.isWrite())
        {
            job.lane.gets.onStarted(job);
        }

        if (job.operation.mayWrite() && !job.keyspace.missing().isEmpty())
        {
            job.reservedKeys = job.keyspace.missing();
            reservations.reserve(job.reservedKeys);
        }

        proceed(job);
    }

    private boolean tryEvaluate(final StoreJob job, final Runnable evaluation)
    {
        try
        {
            evaluation.run();
            return true;
        }
        catch (final LimitException ex)
        {
            conclude(job, AttemptResult.tooLarge(ex));
            return false;
        }
    }

    /** Takes the next step after an evaluation. A transaction across shards would make all writes in the pipeline wait. */
    private void proceed(final StoreJob job)
    {
        final Keyspace keyspace = job.keyspace;
        if (null == job.route || keyspace.needsSource() ||
            job.stored.keys().size() + keyspace.missing().size() > PIPELINED_READS_MAX)
        {
            handToWorker(job);
        }
        else if (!keyspace.isComplete())
        {
            pipeline.read(job);
        }
        else if (keyspace.hasWrites())
        {
            pipeline.write(job);
        }
        else if (job.stored.isSnapshot())
        {
            conclude(job, AttemptResult.READ);
        }
        else
        {
            handToWorker(job);
        }
    }

    private void handToWorker(final StoreJob job)
    {
        final boolean isFlush = job.keyspace.isFlushed() && job.operation.isSingleCommand();
        final WorkerQueue<WorkerTask> workers = job.keyspace.usesRanges() ? scanWorkers : transactionWorkers;
        job.forgetAttempt();
        workers.add(new WorkerTask(
            job, workers, NO_WORKER, (worker) -> worker.execute(job, isFlush, () -> inbox.send(() -> onConflict(job)))));
    }

    /** Runs on a worker, which pauses if replies are produced faster than the network thread takes them. */
    private void report(final StoreJob job, final AttemptResult outcome)
    {
        final long bytes = null == job.keyspace ? 0 : job.keyspace.usedBytes();
        runtime.addUndeliveredBytes(bytes);
        inbox.send(() ->
        {
            conclude(job, outcome);
            runtime.addUndeliveredBytes(-bytes);
        });
        runtime.awaitDelivery();
    }

    private void conclude(final StoreJob job, final AttemptResult outcome)
    {
        switch (outcome.result())
        {
            case DONE -> succeed(job, outcome.answer());
            case UNKNOWN -> resolve(job, outcome);
            case NOT_A_NUMBER, OVERFLOW -> onRejectedAdd(job, outcome);
            case FULL -> fail(job, "OOM command not allowed when the store is full: " + outcome.message());
            case TOO_LARGE, UNROUTABLE, UNSUPPORTED, OUT_OF_BOUNDS ->
                fail(job, outcome.message().startsWith("ERR ") ? outcome.message() : "ERR " + outcome.message());
            case CONFLICT, ABORTED, COMPACTED, LOCKED, NO_DRIVER -> retry(job, outcome);
            case FUTURE, NO_STORE, NO_OWNER, INTERRUPTED -> giveUp(job, outcome);
        }
    }

    private void succeed(final StoreJob job, final Answer answer)
    {
        if (null != answer)
        {
            job.keyspace.onCommitted(answer);
            runtime.add(RedisStatistic.KEY_WRITES, 1);

            // Without a txid, the response has overtaken the owner's acknowledgement, and its W of 1 is only a lower bound.
            runtime.add(RedisStatistic.SINGLE_NODE_WRITES, 1 == answer.w() && 0 != answer.txid() ? 1 : 0);
        }

        job.operation.onSuccess();
        job.job.complete(job.reply);
        finish(job);
    }

    /** Within a transaction only the one command fails, so the transaction is repeated with sums that the gateway computes. */
    private void onRejectedAdd(final StoreJob job, final AttemptResult outcome)
    {
        if (job.operation.isSingleCommand() || !job.mayAddUnread)
        {
            fail(job,
                Result.OVERFLOW == outcome.result() ? CounterCommands.OVERFLOW : CommandException.notAnInteger().getMessage());
        }
        else
        {
            job.mayAddUnread = false;
            retry(job, outcome);
        }
    }

    /** Repeats an attempt that has changed nothing, unless a later operation of the connection has started. */
    private void retry(final StoreJob job, final AttemptResult outcome)
    {
        if (job.job.isOverdue() || !job.lane.isolate())
        {
            giveUp(job, outcome);
        }
        else if (tryEvaluate(job, () -> job.beginAttempt(null)))
        {
            if (Result.CONFLICT == outcome.result())
            {
                onConflict(job);
            }

            proceed(job);
        }
    }

    /** Reservations do not help against the writes of other processes, and must not delay this gateway's clients for long. */
    private void onConflict(final StoreJob job)
    {
        runtime.add(RedisStatistic.CONFLICTS, 1);
        if (++job.conflictCount == RESERVED_CONFLICTS_MAX)
        {
            releaseKeys(job);
        }
    }

    private void releaseKeys(final StoreJob job)
    {
        final Set<Key> keys = job.reservedKeys;
        job.reservedKeys = Set.of();
        reservations.release(keys, resumer);
    }

    /**
     * The store's client has already resent the command until its timeout, unless it lost its media driver. A resend must not
     * apply the command after a later one of the same connection.
     */
    private void resolve(final StoreJob job, final AttemptResult outcome)
    {
        if (null != outcome.command() && !job.job.isOverdue() && job.lane.isolate())
        {
            transactionWorkers.add(new WorkerTask(job, transactionWorkers,
                AttemptResult.failure(Result.UNKNOWN, outcome.message()), (worker) -> worker.resend(job, outcome)));
        }
        else
        {
            job.job.abandon(outcome.message());
            finish(job);
        }
    }

    private void fail(final StoreJob job, final String error)
    {
        job.job.complete(Reply.error(error));
        finish(job);
    }

    private void giveUp(final StoreJob job, final AttemptResult outcome)
    {
        job.job.failTemporarily(outcome.message());
        finish(job);
    }

    private void finish(final StoreJob job)
    {
        job.lane.onFinished(job);
        job.lane.gets.onFinished(job);
        schedule(job.lane);
        releaseKeys(job);
    }
}
