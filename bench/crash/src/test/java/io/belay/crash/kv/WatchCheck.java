package io.belay.crash.kv;

import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.belay.kv.BelayStore;
import io.belay.kv.Change;
import io.belay.kv.Range;
import io.belay.kv.Watch;

/** Follows the whole store with one watch, and compares its changes with the writes that were acknowledged. */
final class WatchCheck implements AutoCloseable
{
    /** A key that no history uses. Its change follows those of the histories. */
    private static final String END = "end";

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

    /** Requires exactly the writes of these finished histories, in the order of their timestamps. Returns their number. */
    int verify(final List<History> histories) throws InterruptedException, ExecutionException, TimeoutException
    {
        final List<Write> expected = new ArrayList<>();
        for (final History history : histories)
        {
            for (final Operation operation : history.operations())
            {
                operation.steps().stream().filter((step) -> null != step.written()).forEach(
                    (step) -> expected.add(new Write(operation.timestamp(), history.prefix() + step.key(), step.written())));
            }
        }
        expected.add(new Write(store.put(END, ""), END, ""));
        expected.sort(Comparator.comparingLong(Write::timestamp).thenComparing(Write::key));

        assertIterableEquals(expected, received.get(TwoMachines.TIMEOUT_NS, TimeUnit.NANOSECONDS), "the changes of the watch");

        return expected.size() - 1;
    }

    @Override
    public void close()
    {
        store.close();
    }
}
