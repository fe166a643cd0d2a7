package io.belay.redis.store;

import java.util.Set;
import java.util.function.Function;

/** An attempt of a job that needs a worker. */
final class WorkerTask implements WorkerQueue.Task
{
    final StoreJob job;
    final WorkerQueue<WorkerTask> queue;
    final AttemptResult overdue;
    final Function<StoreWorker, AttemptResult> work;

    private final Set<String> shards;

    /** @param overdue the result if no worker is free in time. */
    WorkerTask(
        final StoreJob job,
        final WorkerQueue<WorkerTask> queue,
        final AttemptResult overdue,
        final Function<StoreWorker, AttemptResult> work)
    {
        this.job = job;
        this.queue = queue;
        this.overdue = overdue;
        this.work = work;
        shards = null == job.routes ? Set.of(job.route) : job.routes;
    }

    @Override
    public Set<String> shards()
    {
        return shards;
    }

    @Override
    public long progressNs()
    {
        return job.progressNs;
    }

    @Override
    public void onProgress(final long nowNs)
    {
        job.progressNs = nowNs;
    }

    @Override
    public boolean isOverdue()
    {
        return job.job.isOverdue();
    }
}
