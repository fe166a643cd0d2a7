package io.belay.simulator;

import static io.belay.simulator.SimShardedStore.MS;

import io.belay.kv.StoreException;
import io.belay.simulator.SimOperation.Write;
import io.belay.simulator.SimShardClient.Query;
import io.belay.simulator.SimStoreProcess.Mishap;
import org.agrona.collections.MutableLong;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The steps of the {@link Scenario}s in which one client of a sharded store competes with busy ones. The first shard has the keys
 * below "c", and the second shard the others.
 */
final class SimFairnessScript
{
    private static final int READER_COUNT = 8;
    /** How many times as long as its neighbour a write of a contended key may take. */
    private static final int SLOWDOWN_MAX = 10;
    /** The third attempt has a reservation. Rarely a writer gets between its release and the commit. */
    private static final int ATTEMPTS_MAX = 5;
    /** Other reservations get there more often. */
    private static final int CROWDED_ATTEMPTS_MAX = 10;

    private final SimWorld world;
    private final SimShardedStore store;
    private final SimShardClient client;
    private final List<SimShardClient> rivals = new ArrayList<>();
    private boolean areRivalsBusy = true;

    SimFairnessScript(final SimWorld world)
    {
        this.world = world;
        store = world.shardedStore();
        client = store.addClient(null);
        store.move(client, "c", store.markets().get(2));
        run((same) -> same.commit(puts("a0", "d0"), null));
    }

    void writeAKeyThatTransactionsRead()
    {
        addRivals(READER_COUNT, (rival) -> rival.transact(List.of(Query.get("d0")), puts("a0")));
        requirePromptWrite("d0");
        requirePromptWrite("d0", "a1");
        stopRivals();
    }

    void writeAKeyThatBatchesExpect()
    {
        addRivals(READER_COUNT, (rival) -> rival.commitIfAbsent(puts("a0"), "d1"));
        requirePromptWrite("d1");
        final long writtenNs = world.nowNs();
        stopRivals();
        Property.FAIR.check(world.nowNs() - writtenNs < 50 * MS, () -> "the batches pause for a writer that has finished");
    }

    void transactBesideWriters()
    {
        addBusyWriters();
        requireAttempts(ATTEMPTS_MAX, List.of(Query.get("d0")), puts("d0"));
        requireAttempts(ATTEMPTS_MAX, List.of(Query.scan("c", "e")), puts("e0"));
        requireAttempts(ATTEMPTS_MAX, List.of(Query.get("a0"), Query.scan("c", "e")), puts("b0", "e0"));
        stopRivals();
    }

    void transactBesideTransactions()
    {
        final List<Runnable> checks = new ArrayList<>();
        for (final List<String> keys : List.of(List.of("d0"), List.of("a0", "d0"), List.of("d0", "a0"), List.of("d0", "e0")))
        {
            final MutableLong commits = new MutableLong();
            addRivals(2, (rival) ->
            {
                final int count = rival.transact(keys.stream().map(Query::get).toList(), puts(keys.toArray(String[]::new)));
                Property.FAIR.check(count <= CROWDED_ATTEMPTS_MAX, () -> "a transaction on " + keys + " ran " + count + " times");
                commits.increment();
            });
            checks.add(() ->
            {
                final long wanted = commits.get() + 10;
                store.await("the transactions on " + keys + " make no progress", () -> commits.get() >= wanted);
            });
        }

        checks.forEach(Runnable::run);
        final long writeNs = run((same) -> same.commit(puts("d0"), null));
        Property.FAIR.check(writeNs < 500 * MS, () -> "a put has waited " + writeNs / MS + " ms for the transactions");
        stopRivals();
    }

    void readBesideWriters()
    {
        addBusyWriters();
        requireAttempts(1, List.of(Query.get("d0")), List.of());
        requireAttempts(1, List.of(Query.scan("c", "e")), List.of());
        requireAttempts(2, List.of(Query.get("d0"), Query.scan("e", "f")), List.of());
        requireAttempts(ATTEMPTS_MAX, List.of(Query.ALL), List.of());
        stopRivals();
    }

    void dieWithAReservation()
    {
        final SimShardClient reader = store.addClient(null);
        run(reader, (same) -> same.read(Query.get("d0")));
        addRivals(2, (rival) -> rival.commit(puts("d0"), null));
        client.add((same) -> same.transact(List.of(Query.get("d0")), puts("d0")));
        store.setTrap(SimFrameKind.RESOLVE, Mishap.DIES_BEFORE, 0);
        store.await("no reservation is released", () -> !store.hasTrap(SimFrameKind.RESOLVE));

        final long readNs = run(reader, (same) -> same.read(Query.get("d0")));
        Property.FAIR.check(readNs < 100 * MS, () -> "a read has waited " + readNs / MS + " ms for a reservation");
        stopRivals();
    }

    private void addBusyWriters()
    {
        addRivals(2, (rival) -> rival.commit(puts("a0"), null));
        addRivals(1, (rival) -> rival.commit(puts("d0"), null));
        addRivals(1, (rival) ->
        {
            for (int i = 0; i < 3; i++)
            {
                rival.submit(puts("d0"));
                rival.client().await(2 * MS);
            }
            rival.awaitResponses();
        });
    }

    /** Starts clients that repeat a step. They begin at different times, so that their steps overlap. */
    private void addRivals(final int count, final Consumer<SimShardClient> step)
    {
        final List<SimShardClient> added = Stream.generate(() -> store.addClient(null)).limit(count).toList();
        added.forEach((rival) -> rival.add(step));
        store.await("a rival does not start", () -> added.stream().allMatch(SimShardClient::isIdle));
        for (final SimShardClient rival : added)
        {
            rival.add(served((same) ->
            {
                while (areRivalsBusy)
                {
                    step.accept(same);
                }
            }));
            final long nextNs = world.nowNs() + MS;
            store.await("no time passes", () -> world.nowNs() > nextNs);
        }
        rivals.addAll(added);
    }

    private void stopRivals()
    {
        areRivalsBusy = false;
        store.await("a rival does not stop", () -> rivals.stream().allMatch(SimShardClient::isIdle));
    }

    private void requirePromptWrite(final String... keys)
    {
        final long neighbourNs = run((same) -> same.commit(1 == keys.length ? puts("e1") : puts("e1", "b1"), null));
        final long writeNs = run((same) -> same.commit(puts(keys), null));
        Property.FAIR.check(writeNs <= SLOWDOWN_MAX * neighbourNs, () ->
            "a write of " + List.of(keys) + " takes " + writeNs / MS + " ms, and its neighbour " + neighbourNs / MS + " ms");
    }

    private void requireAttempts(final int limit, final List<Query> queries, final List<Write> writes)
    {
        run((same) ->
        {
            final int count = same.transact(queries, writes);
            Property.FAIR.check(count <= limit, () -> "a transaction that reads " + queries + " needs " + count + " attempts");
        });
    }

    private long run(final Consumer<SimShardClient> task)
    {
        return run(client, task);
    }

    /** Returns how long the task has taken. */
    private long run(final SimShardClient runner, final Consumer<SimShardClient> task)
    {
        final MutableLong durationNs = new MutableLong();
        runner.add(served((same) ->
        {
            final long startNs = world.nowNs();
            task.accept(same);
            durationNs.set(world.nowNs() - startNs);
        }));
        store.await("a call does not end", runner::isIdle);
        return durationNs.get();
    }

    /** Without faults, no call may time out. */
    private static Consumer<SimShardClient> served(final Consumer<SimShardClient> task)
    {
        return (runner) ->
        {
            try
            {
                task.accept(runner);
            }
            catch (final StoreException ex)
            {
                runner.process.checkAlive();
                Property.FAIR.check(false, () -> runner.process + " fails: " + ex.getMessage());
            }
        };
    }

    private static List<Write> puts(final String... keys)
    {
        return Stream.of(keys).map(Write::put).toList();
    }
}
