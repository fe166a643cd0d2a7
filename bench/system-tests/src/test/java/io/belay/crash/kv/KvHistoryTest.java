package io.belay.crash.kv;

import static io.belay.crash.kv.ShardedStore.NODES;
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
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.belay.driver.DriverConfig;
import io.belay.fixture.Cluster;
import io.belay.kv.BelayStore;
import io.belay.kv.CopyStatus;
import io.belay.kv.ShardMap;
import io.belay.kv.Statistic;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Records the histories of concurrent clients while real processes are killed, paused and cut off, and checks them after each
 * fault. The store has one shard for the first third of the faults. Each later fault begins during a split or a merge.
 * <p>
 * By default each {@link Fault} occurs once. {@code -Dbelay.test.rounds=N} sets the number of faults, and
 * {@code -Dbelay.test.faults=KILL_OWNER,HAND_OVER} selects kinds. {@code -Dbelay.test.seed=N} repeats the faults of an earlier
 * run, but not its timing. The test's timeout allows for a soak run; every wait has a shorter one.
 */
@Tag("slow")
class KvHistoryTest
{
    private static final long SEED = Long.getLong("belay.test.seed", 1);
    private static final int EXTRA_ROUNDS_MAX = 10;
    /** A client stays paused until the others have made progress. On a busy machine, that outlasts the default timeout. */
    private static final DriverConfig CLIENTS_DRIVER = DriverConfig.embedded()
        .with("aeron.client.liveness.timeout", "300s", "test").with("aeron.publication.unblock.timeout", "600s", "test");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;
    private Cluster cluster;
    private ShardedStore store;
    private BelayStore observer;
    private Workload workload;
    private WatchCheck watch;
    private Moves moves;
    private boolean isSplit;
    private int roundCount;
    private int newEpochCount;
    private long historyCount;
    private long operationCount;
    private long crossShardCount;
    private long snapshotCount;
    private long changeCount;
    /** The number of altered histories that were rejected, by the kind of the alteration. */
    private final Map<String, Integer> rejectedCounts = new TreeMap<>();

    @Test
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void shouldBeStrictlySerializableUnderKillsPausesPartitionsAndMoves() throws Exception
    {
        final String names = System.getProperty("belay.test.faults");
        final List<Fault> kinds =
            null == names ? List.of(Fault.values()) : Stream.of(names.split(",", -1)).map(Fault::valueOf).toList();
        cluster = Cluster.ofProcesses(directory, CLIENTS_DRIVER);
        store = new ShardedStore(cluster);
        observer = BelayStore.connect(store.context());
        watch = new WatchCheck(store.context());
        workload = new Workload(store, SEED);
        moves = new Moves(store.context(), watch::hasReached);

        final List<Fault> faults = Fault.schedule(kinds, SEED, Integer.getInteger("belay.test.rounds", kinds.size()));
        for (final Fault fault : faults)
        {
            isSplit = roundCount >= faults.size() / 3;
            runRound(fault);
        }
        // By chance, no client with a short timeout may have had a write in flight, or no history may suit an alteration.
        for (int i = 0; i < EXTRA_ROUNDS_MAX &&
            (0 == workload.total((client) -> client.unknownCount) || rejectedCounts.containsValue(0)); i++)
        {
            runRound(Fault.LONG_PAUSE_OF_OWNER);
        }

        final long unknownCount = workload.total((client) -> client.unknownCount);
        final long abortCount = workload.total((client) -> client.abortCount);
        System.out.printf(Locale.ROOT, "seed %d: %d faults, %d with a new epoch; %d moves, %d more cancelled; %d histories, " +
            "%d operations, %d writes across shards, %d snapshots, %d unknown outcomes resolved (%d as not applied across " +
            "shards), %d aborted transactions, %d changes watched; altered histories rejected: %s%n",
            SEED, roundCount, newEpochCount, moves.completedCount(), moves.cancelledCount(), historyCount, operationCount,
            crossShardCount, snapshotCount, unknownCount, workload.total((client) -> client.unappliedCount), abortCount,
            changeCount, rejectedCounts);
        assertTrue(unknownCount > 0, "no outcome was unknown");
        assertTrue(abortCount > 0, "no transaction has thrown");
        assertFalse(rejectedCounts.containsValue(0), "no history was suitable for an alteration: " + rejectedCounts);
    }

    private void runRound(final Fault fault) throws Exception
    {
        final String round = "round " + ++roundCount + " of seed " + SEED + ", " + fault + (isSplit ? " during a move" : "");
        final long startNs = System.nanoTime();
        try
        {
            recordHistories(fault);
            check(workload.histories(), startNs);
        }
        catch (final Exception | AssertionError ex)
        {
            final String state = workload.describeClients() + store.describeMarkets();
            final List<String> lines = new ArrayList<>(List.of(round, ex.toString(), state));
            workload.histories().forEach((history) -> lines.add(history.describe()));
            Files.write(directory.resolve("histories.txt"), lines);
            throw new AssertionError(
                round + ": " + ex.getMessage() + "\n" + state + "The histories and logs are in " + directory, ex);
        }

        System.out.printf(Locale.ROOT, "%s: %d ms; so far %d histories, %d operations, %d unknown outcomes%n", round,
            TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs), historyCount, operationCount,
            workload.total((client) -> client.unknownCount));
    }

    private void recordHistories(final Fault fault) throws Exception
    {
        store.awaitHealthy();
        final long leaseHits = leaseHits();
        watch.start();
        workload.start(isSplit);
        if (isSplit)
        {
            store.separateOwners();
            while (!moves.hasCreatedAllShards() && moves.cancelledCount() < EXTRA_ROUNDS_MAX)
            {
                moves.begin(workload);
                moves.awaitEnd(workload);
            }
        }
        workload.awaitProgressOfAll();
        workload.await("no read is served under a lease", () -> leaseHits() > leaseHits);
        fault.prepare(workload);

        final long epoch = store.awaitHealthy().epoch();
        if (isSplit)
        {
            moves.begin(workload);
        }
        fault.inject(store, workload);
        moves.awaitEnd(workload);

        workload.awaitProgressOfAll();
        newEpochCount += store.awaitHealthy().epoch() > epoch ? 1 : 0;
        workload.stop();
    }

    private long leaseHits()
    {
        return observer.statistics().values().stream().filter(Objects::nonNull)
            .mapToLong((replica) -> replica.get(Statistic.LEASE_HITS).orElse(0)).sum();
    }

    private void check(final List<History> histories, final long startNs) throws Exception
    {
        for (final History history : histories)
        {
            final List<Operation> operations = history.operations();
            assertTrue(StoreModel.isLinearizable(operations), () -> "the history " + history + " is not linearizable");
            assertEquals(Optional.empty(), SnapshotCheck.findInvalid(operations), () -> "an invalid snapshot in " + history);
            historyCount++;
            operationCount += operations.size();
            crossShardCount += history.isDistributed() ? operations.stream().filter(moves::spansShards).count() : 0;
            snapshotCount += operations.stream().filter(Operation::isSnapshot).count();
        }

        checkAlterations(histories, startNs);
        changeCount += watch.verify(histories);

        final ShardMap map = observer.shards().map();
        assertFalse(map.isChanging(), "a move is pending");
        for (final String shard : map.shards())
        {
            assertReplicasAreEqual(shard);
        }
    }

    private void checkAlterations(final List<History> histories, final long startNs)
    {
        final Predicate<List<Operation>> checker = StoreModel::isLinearizable;
        assertRejected("stale read", histories, Anomalies::withStaleRead, checker);
        assertRejected("repeated add", histories, Anomalies::withRepeatedAdd, checker);

        final List<History> distributed = histories.stream().filter(History::isDistributed).toList();
        assertRejected("half a transaction", distributed, (each) -> Anomalies.withHalfTransaction(each, moves), checker);
        assertRejected("write lost in a move", distributed, (each) -> Anomalies.withWriteLostInMove(each, moves), checker);
        assertRejected("add repeated in a move", distributed, (each) -> Anomalies.withAddRepeatedInMove(each, moves), checker);
        assertRejected(
            "stale read after a move", distributed, (each) -> Anomalies.withStaleReadAfterMove(each, moves, startNs), checker);
        assertRejected("half a transaction in a snapshot", distributed,
            (each) -> Anomalies.withHalfTransactionInSnapshot(each, moves), (each) -> SnapshotCheck.findInvalid(each).isEmpty());
    }

    /** Alters the first suitable histories, and counts them. */
    private void assertRejected(
        final String kind,
        final List<History> histories,
        final Function<List<Operation>, Optional<List<Operation>>> alteration,
        final Predicate<List<Operation>> checker)
    {
        final List<List<Operation>> altered =
            histories.stream().map(History::operations).map(alteration).flatMap(Optional::stream).limit(3).toList();
        for (final List<Operation> operations : altered)
        {
            assertFalse(checker.test(operations), () -> "the checker accepts the alteration " + kind + ": " + operations);
        }
        rejectedCounts.merge(kind, altered.size(), Integer::sum);
    }

    private void assertReplicasAreEqual(final String shard) throws Exception
    {
        store.services.await("the replicas of " + shard + " are not at the same txid", () ->
        {
            final Map<String, CopyStatus> replicas = new TreeMap<>();
            observer.shards().statistics(shard)
                .forEach((node, replica) -> replicas.put(node, null == replica ? null : replica.status()));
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
        CloseHelper.closeAll(workload, moves, watch, observer, cluster);
    }
}
