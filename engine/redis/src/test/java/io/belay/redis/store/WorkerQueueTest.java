package io.belay.redis.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class WorkerQueueTest
{
    private final List<Task> started = new ArrayList<>();
    private long nowNs;
    private final WorkerQueue<Task> queue = new WorkerQueue<>(2, () -> nowNs, (task, threads) -> started.add(task));

    private static final class Task implements WorkerQueue.Task
    {
        private Set<String> shards;
        private long progressNs;
        private boolean isOverdue;

        @Override
        public Set<String> shards()
        {
            return shards;
        }

        @Override
        public long progressNs()
        {
            return progressNs;
        }

        @Override
        public void onProgress(final long timeNs)
        {
            progressNs = timeNs;
        }

        @Override
        public boolean isOverdue()
        {
            return isOverdue;
        }
    }

    private Task add(final String... shards)
    {
        final Task task = new Task();
        task.shards = Set.of(shards);
        queue.add(task);

        return task;
    }

    private List<Task> stall()
    {
        nowNs += WorkerQueue.STALL_NS;

        return queue.sweep();
    }

    @Test
    void shouldRunFewTasksInTheOrderOfArrivalWhileTheyMakeProgress()
    {
        final List<Task> tasks = List.of(add("a"), add("b"), add("c", "a"), add("b"), add("a"));
        started.forEach((task) -> task.onProgress(WorkerQueue.STALL_NS));
        stall();
        assertEquals(tasks.subList(0, 2), started);

        tasks.forEach(queue::onFinished);
        assertEquals(tasks, started);
    }

    @Test
    void shouldLetOnlyTheTasksWaitThatNeedTheShardsOfStalledOnes()
    {
        final List<Task> stalled = List.of(add("a", "dead"), add("a", "dead"));
        final Task same = add("a", "dead");
        final Task wider = add("a", "b", "dead");
        final List<Task> healthy = List.of(add("a"), add("a", "b"));

        stall();
        assertEquals(healthy, started.subList(2, started.size()));
        assertEquals(Set.of(stalled.get(0), stalled.get(1), same, wider), Set.copyOf(queue.stalled()));

        healthy.forEach(queue::onFinished);
        same.isOverdue = true;
        assertEquals(List.of(same), stall());
        assertEquals(4, started.size());

        queue.onFinished(stalled.get(0));
        assertEquals(List.of(wider), started.subList(4, started.size()));
    }

    @Test
    void shouldKeepThreadsForHealthyCombinationsWhateverCombinationsIncludeTheStalledShard()
    {
        for (int i = 0; i < 100; i++)
        {
            add("dead", "a", "shard" + i / 2);
            add("dead", "shard" + i);
            stall();
        }

        assertTrue(started.containsAll(List.of(add("a", "shard0"), add("shard1", "shard2"))));
        assertTrue(started.size() <= 10, () -> started.size() + " threads");
        assertEquals(200, queue.stalled().size());
    }

    @Test
    void shouldKeepThreadsForSingleShardsWhateverCombinationsStall()
    {
        for (int i = 0; i < 100; i++)
        {
            add("dead" + i, "shard" + i);
            stall();
        }

        assertFalse(started.contains(add("dead", "other")));
        assertTrue(started.containsAll(List.of(add("dead"), add("dead"))));
        stall();
        assertTrue(started.contains(add("a")));
        assertTrue(started.size() <= 2 * WorkerQueue.THREADS_FACTOR);
    }
}
