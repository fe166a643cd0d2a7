package io.belay.crash.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.belay.kv.Batch;
import io.belay.kv.BelayStore;
import io.belay.kv.Change;
import io.belay.kv.Range;
import io.belay.kv.Watch;

/** Follows the whole store with one watch, and compares its changes with the writes that were acknowledged. */
final class WatchCheck implements AutoCloseable
{
    /** A key after those of all histories. Its change is the last of a round. */
    private static final String END = "t";

    private final BelayStore store;
    private final Watch watch;
    private CompletableFuture<List<Write>> received;

    private record Write(long timestamp, String key, String value)
    {
    }

    WatchCheck(final BelayStore.Context context)
    {
        store = BelayStore.connect(context);
        watch = store.watch(Range.all());
    }

    /** Polls the watch in the background until the next {@link #verify}. */
    void start()
    {
        received = CompletableFuture.supplyAsync(this::receive, (task) -> new Thread(task, "watcher").start());
    }

    private List<Write> receive()
    {
        final List<Write> writes = new ArrayList<>();
        while (writes.isEmpty() || !END.equals(writes.get(writes.size() - 1).key()))
        {
            for (final Change change : watch.poll(TimeUnit.SECONDS.toNanos(1)))
            {
                writes.add(new Write(change.timestamp(), change.item().keyText(), switch (change.kind())
                {
                    case PUT -> change.item().text();
                    case DELETE -> Step.ABSENT;
                    case EXPIRE -> "expired";
                }));
            }
        }

        return writes;
    }

    boolean hasReached(final long timestamp)
    {
        if (received.isDone())
        {
            received.join();
        }

        return watch.timestamp() >= timestamp;
    }

    /**
     * Requires exactly the writes of these finished histories, in the order of their timestamps, and returns their number. It
     * also deletes the keys of the distributed histories, which later scans would otherwise read. That command includes every
     * shard, so its timestamp is above those of all earlier writes.
     */
    int verify(final List<History> histories) throws InterruptedException, ExecutionException, TimeoutException
    {
        final List<Write> expected = new ArrayList<>();
        for (final History history : histories)
        {
            for (final Operation operation : history.operations())
            {
                operation.steps().stream().filter((step) -> null != step.written()).forEach(
                    (step) -> expected.add(new Write(operation.timestamp(), history.key(step.key()), step.written())));
            }
        }
        expected.sort(Comparator.comparingLong(Write::timestamp).thenComparing(Write::key));
        final int count = expected.size();

        final SortedMap<String, String> values = new TreeMap<>();
        expected.forEach((write) -> values.put(write.key(), write.value()));
        final Batch last = new Batch().deletePrefix(History.DISTRIBUTED.getBytes(UTF_8), null).put(END, "");
        final long end = store.commit(last).timestamp();
        values.tailMap(History.DISTRIBUTED).entrySet().stream().filter((item) -> !Step.ABSENT.equals(item.getValue()))
            .forEach((item) -> expected.add(new Write(end, item.getKey(), Step.ABSENT)));
        expected.add(new Write(end, END, ""));

        assertIterableEquals(expected, received.get(ShardedStore.TIMEOUT_NS, TimeUnit.NANOSECONDS), "the changes of the watch");

        return count;
    }

    @Override
    public void close()
    {
        store.close();
    }
}
