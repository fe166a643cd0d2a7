package io.belay.simulator;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.belay.kv.Answer;
import io.belay.kv.Batch;
import io.belay.kv.BelayStore;
import io.belay.kv.Change;
import io.belay.kv.Item;
import io.belay.kv.Pin;
import io.belay.kv.Range;
import io.belay.kv.Reads;
import io.belay.kv.Result;
import io.belay.kv.ShardPlan;
import io.belay.kv.ShardPlanner;
import io.belay.kv.SimulatedEnvironment;
import io.belay.kv.StoreException;
import io.belay.kv.Transaction;
import io.belay.kv.View;
import io.belay.kv.Watch;
import io.belay.simulator.SimOperation.Kind;
import io.belay.simulator.SimOperation.Write;
import org.agrona.CloseHelper;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;

/** An application of a sharded store. It runs its tasks one after the other, and records each call as a {@link SimOperation}. */
final class SimShardClient
{
    private static final long WAIT_NS = 100_000_000L;
    private static final Duration PIN_DURATION = Duration.ofSeconds(20);

    final SimStoreProcess process;
    /** The result of the last write that has failed, or null. */
    Result lastFailure;

    private final SimWorld world;
    private final SimShardedStore store;
    private final Deque<Consumer<SimShardClient>> tasks = new ArrayDeque<>();
    private final Map<Long, SimOperation> inFlight = new LinkedHashMap<>();

    private BelayStore client;
    /** The highest timestamp that the client has written at, or has found in a get. */
    private long ownTimestamp;
    private Watch watch;
    private SimOperation watched;

    /** A get if {@code to} is null, and otherwise a scan. */
    record Query(String from, String to, boolean isReverse, int limit)
    {
        static final Query ALL = scan("", "");

        static Query get(final String key)
        {
            return new Query(key, null, false, 1);
        }

        static Query scan(final String from, final String to)
        {
            return new Query(from, to, false, Integer.MAX_VALUE);
        }
    }

    SimShardClient(final SimWorld world, final SimNode home, final BelayStore.Context context)
    {
        this.world = world;
        store = world.shardedStore();
        process = new SimStoreProcess(world, "store client", home, context.answerHandler(this::onAnswer), this::run);
    }

    /** Queues a task. The methods below block, so only a task may call them. */
    void add(final Consumer<SimShardClient> task)
    {
        tasks.add(task);
    }

    boolean isIdle()
    {
        return tasks.isEmpty() || process.hasEnded();
    }

    private void run(final BelayStore connected)
    {
        client = connected;
        while (true)
        {
            process.await(() -> !tasks.isEmpty());
            try
            {
                tasks.element().accept(this);
            }
            catch (final StoreException ex)
            {
                process.checkAlive();
                world.trace(() -> process + " fails: " + ex.getMessage());
                world.tally().onStoreAnswer("call " + ex.result());
            }
            tasks.remove();
        }
    }

    BelayStore client()
    {
        return client;
    }

    private SimOperation begin(final Kind kind, final List<Write> writes)
    {
        process.checkAlive();
        final SimOperation operation = store.begin(kind);
        operation.writes.addAll(writes);
        world.trace(() -> process + " begins " + operation);
        return operation;
    }

    private void end(final SimOperation operation, final long timestamp)
    {
        process.checkAlive();
        operation.timestamp = timestamp;
        store.end(operation);
        world.trace(() -> process + " has completed " + operation + " at " + timestamp);
    }

    private void onWritten(final SimOperation operation, final Answer answer)
    {
        if (answer.isDone())
        {
            operation.answers.add(answer.copy());
            ownTimestamp = Math.max(ownTimestamp, answer.timestamp());
            end(operation, answer.timestamp());
        }
        else
        {
            onFailed(operation, answer.result(), answer.command());
        }
    }

    private void onFailed(final SimOperation operation, final Result result, final byte[] command)
    {
        process.checkAlive();
        world.trace(() -> process + " gets " + result + " for operation " + operation.id);
        world.tally().onStoreAnswer("write " + result);
        lastFailure = result;
        if (Result.UNKNOWN == result)
        {
            operation.wasInDoubt = true;
            store.doubts.add(new SimShardedStore.Doubt(operation, Objects.requireNonNull(command)));
        }
        else
        {
            operation.isRejected = true;
        }
    }

    /** @param expectedKey a key that is read first and must not change until the commit, or null. */
    void commit(final List<Write> writes, final String expectedKey)
    {
        final Item expected = null == expectedKey ? null : client.applied().get(expectedKey);
        final SimOperation operation = begin(Kind.WRITE, writes);
        final Batch batch = operation.toBatch();
        if (null != expectedKey)
        {
            operation.onGet(expectedKey, expected);
            batch.expect(expectedKey.getBytes(UTF_8), null == expected ? 0 : expected.timestamp());
        }
        operation.predecessors.addAll(inFlight.values());

        try
        {
            onWritten(operation, client.commit(batch));
        }
        catch (final StoreException ex)
        {
            onFailed(operation, ex.result(), ex.command());
            throw ex;
        }
    }

    /** Commits on the condition that a key has no value, without reading it. */
    void commitIfAbsent(final List<Write> writes, final String key)
    {
        final SimOperation operation = begin(Kind.WRITE, writes);
        operation.onGet(key, null);
        onWritten(operation, client.commit(operation.toBatch().expect(key.getBytes(UTF_8), 0)));
    }

    void submit(final List<Write> writes)
    {
        final SimOperation operation = begin(Kind.WRITE, writes);
        operation.predecessors.addAll(inFlight.values());
        inFlight.put(client.submit(operation.toBatch()), operation);
    }

    void submitGet(final String key)
    {
        final SimOperation operation = begin(Kind.STRICT_READ, List.of());
        operation.predecessors.addAll(inFlight.values());
        operation.onGet(key, null);
        inFlight.put(client.submitGet(key.getBytes(UTF_8)), operation);
    }

    void awaitResponses()
    {
        while (!inFlight.isEmpty())
        {
            client.await(WAIT_NS);
        }
    }

    private void onAnswer(final Answer answer)
    {
        final SimOperation operation = inFlight.remove(answer.ticket());
        if (Kind.WRITE == operation.kind)
        {
            onWritten(operation, answer);
        }
        else if (answer.isDone())
        {
            operation.onGet(operation.reads.remove(0).keys().get(0), answer.item());
            end(operation, answer.timestamp());
        }
    }

    void resend(final SimShardedStore.Doubt doubt)
    {
        final Answer answer = client.resend(doubt.command());
        world.tally().onStoreAnswer("resend " + answer.result());
        onWritten(doubt.operation(), answer);
    }

    /** Runs a transaction, which is read-only if there are no writes. Returns the number of attempts. */
    int transact(final List<Query> queries, final List<Write> writes)
    {
        final Deque<SimOperation> attempts = new ArrayDeque<>();
        try
        {
            final Consumer<Transaction> body = (transaction) ->
            {
                attempts.forEach((earlier) -> earlier.isRejected = true);
                final SimOperation attempt = begin(writes.isEmpty() ? Kind.STRICT_READ : Kind.WRITE, writes);
                // A read-only transaction takes effect during the call, but not necessarily during its last attempt.
                attempt.begun = attempts.isEmpty() ? attempt.begun : attempts.getFirst().begun;
                attempts.add(attempt);
                queries.forEach((query) -> read(attempt, transaction, query));
                attempt.writeTo(transaction);
            };
            // The client remembers what each class of body has done, so each kind of transaction needs a class of its own.
            final Answer answer = client.commitTransaction(!writes.isEmpty() ? body :
                1 == queries.size() ? (transaction) -> body.accept(transaction) : body.andThen((transaction) -> { }));
            if (writes.isEmpty())
            {
                end(attempts.getLast(), answer.timestamp());
            }
            else
            {
                onWritten(attempts.getLast(), answer);
            }
            return attempts.size();
        }
        catch (final StoreException ex)
        {
            onFailed(attempts.getLast(), writes.isEmpty() ? Result.ABORTED : ex.result(), ex.command());
            throw ex;
        }
    }

    private void read(final SimOperation operation, final Reads source, final Query query)
    {
        if (null == query.to)
        {
            final Item item = source.get(query.from);
            ownTimestamp = Math.max(ownTimestamp, null == item ? 0 : item.timestamp());
            operation.onGet(query.from, item);
            return;
        }

        final Range range = Range.of(query.from, query.to).limit(query.limit);
        final List<Item> items = query.isReverse ? source.reverseScan(range) : source.scan(range);
        final List<String> keys = new ArrayList<>(SimVersions.keysIn(query.from, query.to));
        if (query.isReverse)
        {
            Collections.reverse(keys);
        }
        final int covered = items.size() < query.limit ? keys.size() : 1 + keys.indexOf(items.get(query.limit - 1).keyText());
        operation.reads.add(new SimOperation.Read(keys.subList(0, covered), items.stream().map(SimVersions::text).toList()));
    }

    /** Makes one linearizable call. */
    void read(final Query query)
    {
        final SimOperation operation = begin(null == query.to ? Kind.STRICT_READ : Kind.CURRENT_READ, List.of());
        read(operation, client, query);
        end(operation, SimulatedEnvironment.lastReadTimestamp(client));
    }

    private void read(final Kind kind, final View view, final List<Query> queries)
    {
        final SimOperation operation = begin(kind, List.of());
        queries.forEach((query) -> read(operation, view, query));
        end(operation, view.timestamp());
    }

    void readCurrent(final List<Query> queries)
    {
        read(Kind.CURRENT_READ, client.current(), queries);
    }

    void readApplied(final List<Query> queries)
    {
        final long lowest = ownTimestamp;
        final View view = client.applied();
        read(Kind.SNAPSHOT, view, queries);
        Property.SEEN.check(view.timestamp() >= lowest, () -> process + " reads at " + view.timestamp() + ", below " + lowest);
    }

    void readAt(final long timestamp, final List<Query> queries)
    {
        read(Kind.SNAPSHOT, client.at(timestamp), queries);
    }

    /** Pins the present, and reads all keys after some other work. */
    void readPinned(final Runnable meanwhile)
    {
        final List<Long> clocks = store.clocks();
        final View view = client.current();
        try (Pin pin = view.pin(PIN_DURATION))
        {
            final boolean isIntact = store.hasHistoryAfter(pin.timestamp() - 1);
            meanwhile.run();
            try
            {
                read(Kind.SNAPSHOT, view, List.of(Query.ALL));
                world.tally().onStoreAnswer("pinned read");
            }
            catch (final StoreException ex)
            {
                Property.PINNED.check(Result.COMPACTED != ex.result() || !isIntact || store.mayOverride(clocks, PIN_DURATION),
                    () -> process + " has a " + pin + ", but " + ex.getMessage());
            }
        }
    }

    /** @param timestamp 0 to watch from now on. */
    void watch(final String from, final String to, final long timestamp)
    {
        closeWatch();
        watched = begin(0 == timestamp ? Kind.WATCH_FROM_NOW : Kind.WATCH, List.of());
        watched.reads.add(new SimOperation.Read(SimVersions.keysIn(from, to), List.of()));
        final Range range = Range.of(from, to);
        watch = 0 == timestamp ? client.watch(range) : client.watch(range, timestamp);
        watched.position = 0 == timestamp ? watch.timestamp() : timestamp;
        end(watched, watched.position);
    }

    private void closeWatch()
    {
        CloseHelper.close(watch);
        watch = null;
    }

    /** Returns the position of the watch afterwards, or {@link Long#MAX_VALUE} if there is no watch. */
    long pollWatch()
    {
        try
        {
            for (final Change change : null == watch ? List.<Change>of() : watch.poll(WAIT_NS))
            {
                world.tally().onStoreAnswer("watched " + change.kind());
                watched.changes.add(Change.Kind.PUT == change.kind() ? SimVersions.text(change.item()) :
                    SimVersions.text(change.item().keyText(), change.timestamp(), change.kind().name()));
            }
        }
        catch (final StoreException ex)
        {
            Property.WATCHED.check(Result.COMPACTED != ex.result() || !store.hasHistoryAfter(watch.timestamp()),
                () -> watched + " fails: " + ex.getMessage());
            if (Result.COMPACTED == ex.result() || Result.FUTURE == ex.result())
            {
                closeWatch();
            }
            throw ex;
        }

        if (null == watch)
        {
            return Long.MAX_VALUE;
        }
        watched.position = watch.timestamp();
        return watched.position;
    }

    /** Changes the shards, unless the planner refuses the request. */
    void change(final Function<ShardPlanner, ShardPlan> request)
    {
        final ShardPlanner planner = client.shards().planner();
        final ShardPlan plan;
        try
        {
            plan = request.apply(planner);
        }
        catch (final IllegalArgumentException ex)
        {
            world.trace(() -> process + " has no plan: " + ex.getMessage());
            return;
        }

        world.trace(() -> process + " requests " + plan.moves() + " " + plan.rules());
        client.shards().execute(plan, (map) -> { });
        world.tally().onStoreAnswer(plan.moves().isEmpty() ? "changed rules" : "moved ranges");
    }
}
