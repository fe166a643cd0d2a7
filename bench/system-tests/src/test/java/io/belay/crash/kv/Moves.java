package io.belay.crash.kv;

import static io.belay.crash.kv.ShardedStore.FIRST;
import static io.belay.crash.kv.ShardedStore.SECOND;
import static io.belay.crash.kv.ShardedStore.THIRD;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;

import io.belay.kv.BelayStore;
import io.belay.kv.Result;
import io.belay.kv.ShardMap;
import io.belay.kv.ShardPlanner;
import io.belay.kv.StoreException;

/**
 * Splits and merges the ranges of the distributed histories, and records when each key was in which shard. The first two splits
 * create three shards. After them, the keys {@code c}, {@code n} and {@code z} move back and forth, and {@code a} and {@code b}
 * stay in the first and the second shard.
 */
final class Moves implements AutoCloseable
{
    private static final List<Move> FIRST_SPLITS = List.of(new Move("b", SECOND, false), new Move("n", THIRD, false));
    private static final List<Move> CYCLE = List.of(
        new Move("c", FIRST, false), new Move("n", FIRST, true), new Move("n", THIRD, false), new Move("c", SECOND, true));
    /** The results with which a fault may cancel a move. */
    private static final Set<Result> INTERRUPTIONS = Set.of(Result.ABORTED, Result.LOCKED, Result.NO_OWNER, Result.NO_STORE);

    private final BelayStore store;
    private final LongPredicate hasWatchReached;
    private final List<Completed> completed = new ArrayList<>();
    private CompletableFuture<Void> thread = CompletableFuture.completedFuture(null);
    private int cancelledCount;
    /** A timestamp after the last move. */
    private long movedTimestamp;
    private volatile boolean hasBegun;

    /** A split or a merge at the keys with a name. */
    private record Move(String name, String destination, boolean isMerge)
    {
    }

    /** A move that has taken effect at some time between its start and its end. */
    private record Completed(long startNs, long endNs, ShardMap before, ShardMap after)
    {
        boolean hasMoved(final String name)
        {
            return !before.shardOf(keyOf(name)).equals(after.shardOf(keyOf(name)));
        }
    }

    Moves(final BelayStore.Context context, final LongPredicate hasWatchReached)
    {
        this.hasWatchReached = hasWatchReached;
        store = BelayStore.connect(context);
    }

    /** Begins the next move in the background, and waits until the store has accepted it. */
    void begin(final Workload workload)
    {
        // A range that returns to a shard loses its history there, so the watch must have passed the last move.
        workload.await("the watch has not passed the last move", () -> hasWatchReached.test(movedTimestamp));
        final int index = completed.size() - FIRST_SPLITS.size();
        final Move move = index < 0 ? FIRST_SPLITS.get(completed.size()) : CYCLE.get(index % CYCLE.size());
        hasBegun = false;
        thread = CompletableFuture.runAsync(() -> execute(move), (task) -> new Thread(task, "mover").start());
        workload.await("the move has not begun", () -> hasBegun || thread.isDone());
    }

    private void execute(final Move move)
    {
        final long startNs = System.nanoTime();
        final ShardPlanner planner = store.shards().planner();
        final byte[] key = keyOf(move.name());
        try
        {
            final ShardMap after = store.shards().execute(
                move.isMerge() ? planner.merge(key) : planner.split(key, move.destination()), (map) -> hasBegun = true);
            completed.add(new Completed(startNs, System.nanoTime(), planner.map(), after));
        }
        catch (final StoreException ex)
        {
            if (!INTERRUPTIONS.contains(ex.result()))
            {
                throw ex;
            }
            System.out.println(ex.getMessage());
            cancelledCount++;
        }
        movedTimestamp = store.current().timestamp();
    }

    /** Waits until the move is complete or cancelled. The methods below must not be called before that. */
    void awaitEnd(final Workload workload)
    {
        workload.await("the move has not ended", thread::isDone);
        thread.join();
    }

    int completedCount()
    {
        return completed.size();
    }

    int cancelledCount()
    {
        return cancelledCount;
    }

    boolean hasCreatedAllShards()
    {
        return completed.size() >= FIRST_SPLITS.size();
    }

    /** Returns whether a key of a distributed history has moved, by a move that has ended within the given times. */
    boolean hasMoved(final String name, final long fromNs, final long toNs)
    {
        return completed.stream().anyMatch((move) -> move.hasMoved(name) && move.endNs() > fromNs && move.endNs() < toNs);
    }

    /** Returns whether an operation of a distributed history has certainly written to several shards. */
    boolean spansShards(final Operation operation)
    {
        final List<ShardMap> maps = new ArrayList<>();
        for (final Completed move : completed)
        {
            if (move.endNs() < operation.startNs())
            {
                maps.clear();
                maps.add(move.after());
            }
            else if (move.startNs() < operation.endNs())
            {
                maps.addAll(List.of(move.before(), move.after()));
            }
        }

        return !maps.isEmpty() && maps.stream().allMatch(
            (map) -> operation.writtenKeys().stream().map((name) -> map.shardOf(keyOf(name))).distinct().count() > 1);
    }

    private static byte[] keyOf(final String name)
    {
        return (History.DISTRIBUTED + name).getBytes(UTF_8);
    }

    @Override
    public void close()
    {
        store.close();
    }
}
