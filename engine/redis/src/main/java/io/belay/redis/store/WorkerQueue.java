package io.belay.redis.store;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjIntConsumer;
import org.agrona.concurrent.NanoClock;

/**
 * Decides which tasks get a worker, so that those which wait for one shard do not delay those for another.
 * <p>
 * Only a few tasks run at a time. One that makes no progress is <em>stalled</em>. It keeps its thread, because its call cannot be
 * ended without leaving a write in doubt, but it counts only against the tasks that need all of its shards too. Those wait here,
 * without a thread. Many combinations of shards include an unavailable one, so once many tasks are stalled, a task also waits if
 * it needs what several of them have in common. Thread-safe.
 */
final class WorkerQueue<T extends WorkerQueue.Task>
{
    /** The limit of running and stalled tasks together, as a multiple of the number that may run. */
    static final int THREADS_FACTOR = 8;

    /** From this multiple on, the stalled tasks are compared. Fewer would too often blame a healthy shard for two outages. */
    private static final int COMPARED_FACTOR = 3;

    static final long STALL_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private final int activeMax;
    private final NanoClock clock;
    private final ObjIntConsumer<T> starter;
    private final List<T> started = new ArrayList<>();
    private final Map<Set<String>, ArrayDeque<Waiter<T>>> waitersByShards = new HashMap<>();
    private long lastNumber;

    /** Work for some shards. Its methods are called on any thread. */
    interface Task
    {
        Set<String> shards();

        /** Returns when the task has started, or has last got a response. */
        long progressNs();

        void onProgress(long nowNs);

        boolean isOverdue();
    }

    private record Waiter<T>(T task, long number)
    {
    }

    /** @param starter hands a task to a worker, and is told how many threads all unfinished tasks need. It must not block. */
    WorkerQueue(final int activeMax, final NanoClock clock, final ObjIntConsumer<T> starter)
    {
        this.activeMax = activeMax;
        this.clock = clock;
        this.starter = starter;
    }

    synchronized void add(final T task)
    {
        waitersByShards.computeIfAbsent(task.shards(), (_) -> new ArrayDeque<>()).add(new Waiter<>(task, ++lastNumber));
        startWaiters();
    }

    synchronized void onFinished(final T task)
    {
        started.remove(task);
        startWaiters();
    }

    /** Removes and returns the waiting tasks that are overdue, and replaces those that have stalled. Call it regularly. */
    synchronized List<T> sweep()
    {
        final List<T> overdue = new ArrayList<>();
        waitersByShards.values()
            .forEach((waiters) -> waiters.removeIf((waiter) -> waiter.task().isOverdue() && overdue.add(waiter.task())));
        waitersByShards.values().removeIf(ArrayDeque::isEmpty);
        startWaiters();
        return overdue;
    }

    /** Returns the tasks that are stalled, or wait for the shards of one that is. */
    synchronized List<T> stalled()
    {
        final long nowNs = clock.nanoTime();
        final List<T> running = started.stream().filter((task) -> isStalled(task, nowNs)).toList();
        final List<T> all = new ArrayList<>(running);
        final List<Set<String>> suspects = findSuspects(nowNs);
        waitersByShards.forEach((shards, waiters) ->
        {
            if (running.stream().anyMatch((task) -> shards.containsAll(task.shards())) || isSuspect(shards, suspects))
            {
                waiters.forEach((waiter) -> all.add(waiter.task()));
            }
        });

        return all;
    }

    private static boolean isStalled(final Task task, final long nowNs)
    {
        return nowNs - task.progressNs() >= STALL_NS;
    }

    /** Returns, for each shard that several stalled tasks need, the shards that all of those need. One of them is at fault. */
    private List<Set<String>> findSuspects(final long nowNs)
    {
        if (started.size() < activeMax * COMPARED_FACTOR)
        {
            return List.of();
        }

        final Map<String, List<Set<String>>> stalledByShard = new HashMap<>();
        started.stream().filter((task) -> isStalled(task, nowNs)).map(Task::shards).forEach((shards) ->
            shards.forEach((shard) -> stalledByShard.computeIfAbsent(shard, (_) -> new ArrayList<>()).add(shards)));

        return stalledByShard.values().stream().filter((sets) -> sets.size() >= activeMax).map((sets) ->
        {
            final Set<String> common = new HashSet<>(sets.get(0));
            sets.forEach(common::retainAll);
            return common;
        }).distinct().toList();
    }

    /** A task with a single shard is never held back by a guess, because such tasks have threads of their own. */
    private static boolean isSuspect(final Set<String> shards, final List<Set<String>> suspects)
    {
        return !suspects.isEmpty() && shards.size() > 1 && suspects.stream().anyMatch(shards::containsAll);
    }

    private void startWaiters()
    {
        final long nowNs = clock.nanoTime();
        for (T task = takeNext(nowNs); null != task; task = takeNext(nowNs))
        {
            task.onProgress(nowNs);
            started.add(task);
            starter.accept(task, started.size());
        }
    }

    /** Removes and returns the oldest task that may start, or null. */
    private T takeNext(final long nowNs)
    {
        if (waitersByShards.isEmpty() || !mayStart(Set.of(), nowNs))
        {
            return null;
        }

        final List<Set<String>> suspects = findSuspects(nowNs);
        ArrayDeque<Waiter<T>> oldest = null;
        for (final Map.Entry<Set<String>, ArrayDeque<Waiter<T>>> each : waitersByShards.entrySet())
        {
            final boolean isOlder = null == oldest || each.getValue().element().number() < oldest.element().number();
            oldest = isOlder && !isSuspect(each.getKey(), suspects) && mayStart(each.getKey(), nowNs) ? each.getValue() : oldest;
        }

        final T task = null == oldest ? null : oldest.remove().task();
        if (null != task && oldest.isEmpty())
        {
            waitersByShards.remove(task.shards());
        }

        return task;
    }

    /** Several outages can stall many combinations of shards, so the last threads are only for tasks with a single shard. */
    private boolean mayStart(final Set<String> shards, final long nowNs)
    {
        int activeCount = 0;
        int sameShardsCount = 0;
        for (final T task : started)
        {
            activeCount += isStalled(task, nowNs) ? 0 : 1;
            sameShardsCount += shards.containsAll(task.shards()) ? 1 : 0;
        }

        return activeCount < activeMax && sameShardsCount < activeMax &&
            started.size() < activeMax * (shards.size() > 1 ? THREADS_FACTOR - 2 : THREADS_FACTOR);
    }
}
