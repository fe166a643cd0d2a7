package io.belay.crash.kv;

import static io.belay.bench.process.LocalCluster.NODES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

import io.belay.kv.BelayStore;
import io.belay.kv.CopyStatus;
import io.belay.kv.Statistic;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Records the histories of concurrent clients while real processes are killed and paused, and checks them after each fault.
 * <p>
 * By default each {@link Fault} occurs once. {@code -Dbelay.test.rounds=N} sets the number of faults, and
 * {@code -Dbelay.test.faults=KILL_OWNER,HAND_OVER} selects kinds. {@code -Dbelay.test.seed=N} repeats the faults of an earlier
 * run, but not its timing. Every wait has a timeout of its own.
 */
@Tag("slow")
class KvHistoryTest
{
    private static final long SEED = Long.getLong("belay.test.seed", 1);
    private static final int EXTRA_ROUNDS_MAX = 10;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;
    private TwoMachines machines;
    private BelayStore observer;
    private Workload workload;
    private WatchCheck watch;
    private int roundCount;
    private int newEpochCount;
    private long historyCount;
    private long operationCount;
    private long changeCount;
    private int staleReadCount;
    private int repeatedAddCount;

    @Test
    void shouldBeStrictlySerializableUnderKillsPausesAndFailovers() throws Exception
    {
        final String names = System.getProperty("belay.test.faults");
        final List<Fault> kinds =
            null == names ? List.of(Fault.values()) : Stream.of(names.split(",", -1)).map(Fault::valueOf).toList();
        machines = new TwoMachines(directory.resolve("cluster"));
        machines.start();
        observer = BelayStore.connect(machines.context());
        watch = new WatchCheck(machines.context());
        workload = new Workload(machines, SEED);

        for (final Fault fault : Fault.schedule(kinds, SEED, Integer.getInteger("belay.test.rounds", kinds.size())))
        {
            runRound(fault);
        }
        // By chance, no client with a short timeout may have had a write in flight at any of the faults.
        for (int i = 0; i < EXTRA_ROUNDS_MAX && 0 == workload.total((client) -> client.unknownCount); i++)
        {
            runRound(Fault.LONG_PAUSE_OF_OWNER);
        }

        final long unknownCount = workload.total((client) -> client.unknownCount);
        final long abortCount = workload.total((client) -> client.abortCount);
        System.out.printf(Locale.ROOT, "seed %d: %d faults, %d with a new epoch; %d histories, %d operations, " +
            "%d unknown outcomes resolved, %d aborted transactions, %d changes watched; %d altered histories rejected%n",
            SEED, roundCount, newEpochCount, historyCount, operationCount, unknownCount, abortCount, changeCount,
            staleReadCount + repeatedAddCount);
        assertTrue(unknownCount > 0, "no outcome was unknown");
        assertTrue(abortCount > 0, "no transaction has thrown");
        assertTrue(staleReadCount > 0 && repeatedAddCount > 0, "no history was suitable for an alteration");
    }

    private void runRound(final Fault fault) throws Exception
    {
        final String round = "round " + ++roundCount + " of seed " + SEED + ", " + fault;
        final long startNs = System.nanoTime();
        try
        {
            recordHistories(fault);
            check(workload.histories());
        }
        catch (final Exception | AssertionError ex)
        {
            final List<String> lines = new ArrayList<>(List.of(round, ex.toString()));
            workload.histories().forEach((history) -> lines.add(history.toString()));
            Files.write(directory.resolve("histories.txt"), lines);
            throw new AssertionError(round + ": " + ex.getMessage() + "; the histories and logs are in " + directory, ex);
        }

        System.out.printf(Locale.ROOT, "%s: %d ms; so far %d histories, %d operations, %d unknown outcomes%n", round,
            TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs), historyCount, operationCount,
            workload.total((client) -> client.unknownCount));
    }

    private void recordHistories(final Fault fault) throws Exception
    {
        final long epoch = machines.awaitHealthy().epoch();
        final long leaseHits = leaseHits();
        watch.start();
        workload.start();
        workload.awaitProgressOfAll();
        workload.await("no read is served under a lease", () -> leaseHits() > leaseHits);

        fault.inject(machines, workload);

        workload.awaitProgressOfAll();
        newEpochCount += machines.awaitHealthy().epoch() > epoch ? 1 : 0;
        workload.stop();
    }

    private long leaseHits()
    {
        return observer.statistics().values().stream().filter(Objects::nonNull)
            .mapToLong((replica) -> replica.get(Statistic.LEASE_HITS).orElse(0)).sum();
    }

    private void check(final List<History> histories) throws Exception
    {
        for (final History history : histories)
        {
            final List<Operation> operations = history.operations();
            assertTrue(StoreModel.isLinearizable(operations), () -> "the history " + history.prefix() + " is not linearizable");
            historyCount++;
            operationCount += operations.size();
        }

        staleReadCount += assertRejected(histories, Anomalies::withStaleRead);
        repeatedAddCount += assertRejected(histories, Anomalies::withRepeatedAdd);
        changeCount += watch.verify(histories);
        assertReplicasAreEqual();
    }

    /** Alters the first suitable histories, and returns their number. */
    private static int assertRejected(
        final List<History> histories, final Function<List<Operation>, Optional<List<Operation>>> alteration)
    {
        final List<List<Operation>> altered =
            histories.stream().map(History::operations).map(alteration).flatMap(Optional::stream).limit(3).toList();
        for (final List<Operation> operations : altered)
        {
            assertFalse(StoreModel.isLinearizable(operations), () -> "the checker accepts an altered history: " + operations);
        }

        return altered.size();
    }

    private void assertReplicasAreEqual() throws Exception
    {
        machines.await("the replicas are not at the same txid", () ->
        {
            final Map<String, CopyStatus> replicas = observer.status();
            final CopyStatus first = replicas.get(NODES.get(0));
            final CopyStatus second = replicas.get(NODES.get(1));
            if (null == first || null == second || !first.isReady() || !second.isReady() || first.txid() != second.txid())
            {
                return false;
            }

            assertEquals(first.digest(), second.digest(), replicas::toString);
            return true;
        });
    }

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(workload, watch, observer, machines);
    }
}
