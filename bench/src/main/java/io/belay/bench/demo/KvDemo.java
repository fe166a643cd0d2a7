package io.belay.bench.demo;

import static io.belay.bench.process.LocalCluster.NODES;
import static io.belay.bench.process.LocalCluster.OWNER;
import static io.belay.bench.process.LocalCluster.STANDBY;

import io.belay.bench.kv.LeaseCounts;
import io.belay.bench.process.RunException;
import io.belay.bench.process.Until;
import io.belay.bench.result.BenchJson;
import io.belay.kv.BelayStore;
import io.belay.kv.CopyStatus;
import io.belay.kv.Result;
import io.belay.kv.StoreException;
import io.belay.node.cli.ExitCodes;
import io.belay.support.child.ChildProcess;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The key-value store demo: clients increment counters, and reserve, read and watch a limit, while first the owner node and then
 * a store replica is killed.
 */
final class KvDemo extends Demo
{
    private static final String STORE = "demo";
    private static final String MARKET = "demo-kv";
    private static final String SHOWN_KEY = CounterClients.KEYS.get(0);
    private static final int PAST_S = 5;
    /** The number of increments to wait for before and after each kill. */
    private static final int INCREMENTS_PER_STEP = 50;

    private final CoordinatorReadiness coordinators;
    private final CounterClients counters = new CounterClients();
    private final LimitClients limit = new LimitClients();
    private List<CopyStatus> replicas = List.of();
    /** The reads that {@link #addLeaseCounts} has collected. */
    private LeaseCounts leaseCounts = LeaseCounts.NONE;
    private int watchedBeforeKill;

    KvDemo(final DemoConfig config, final DemoConsole screen) throws RunException
    {
        super(config, screen);
        coordinators = new CoordinatorReadiness(cluster, List.of(MARKET));
    }

    @Override
    Verdict run() throws RunException, IOException, InterruptedException
    {
        cluster.config().with("belay.kv." + STORE + ".markets", MARKET).with("belay.kv." + STORE + ".size", "64m");
        startNodes(List.of(MARKET), FaultInjector.configuration(Fault.KILL_OWNER));
        launchCoordinator();
        final List<ChildProcess> stores = List.of(cluster.launchOwnStore(OWNER), cluster.launchOwnStore(STANDBY));
        processes.awaitReady(stores.get(0));
        processes.awaitReady(stores.get(1));
        coordinators.start();
        try (BelayStore store = BelayStore.connect(context()))
        {
            await("the store replicas are not ready", () -> areReady(store));
            screen.result("store", true,
                text("one replica ('belay kv serve') for each node, pids %d and %d", stores.get(0).pid(), stores.get(1).pid()));

            return countAndCheck(store);
        }
        catch (final StoreException ex)
        {
            throw new RunException(ExitCodes.UNREACHABLE, ex.getMessage() + "; see " + directories.logs(), ex);
        }
    }

    private BelayStore.Context context()
    {
        return new BelayStore.Context(STORE).aeronDirectoryName(directories.aeron().toString())
            .connectTimeoutNs(TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS));
    }

    private boolean areReady(final BelayStore store)
    {
        final Map<String, CopyStatus> all = store.status();
        replicas = NODES.stream().map(all::get).filter((replica) -> null != replica && replica.isReady()).toList();

        return NODES.size() == replicas.size();
    }

    private Verdict countAndCheck(final BelayStore store) throws RunException, IOException, InterruptedException
    {
        counters.start(this::context, config.seed());
        screen.step("clients", text("%d clients increment the keys %s in read-modify-write transactions; half of them time out " +
            "after %d ms", CounterClients.CLIENT_COUNT, String.join(", ", CounterClients.KEYS), CounterClients.SHORT_TIMEOUT_MS));
        limit.start(store, this::context, config.seed());
        screen.step("clients", text("%d more clients reserve and release parts of a limit of %,d with bounded adds, and read " +
            "it; another client watches it", LimitClients.CLIENT_COUNT, LimitClients.LIMIT));
        awaitIncrements();
        final long pastNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(PAST_S);
        coordinators.await();
        awaitClients("the watcher has received no change", () -> !limit.watched().isEmpty());
        killOwner();
        await("the store replicas are not ready", () -> areReady(store));
        killStoreReplica(store);

        // Read the past while the clients are still running. On a busy machine the command's start-up may take longer than the
        // period that it looks back.
        awaitClients("the wait for the historical read has not finished", () -> System.nanoTime() - pastNs > 0);
        final long valueBefore = get("get-past", "--at", "-" + PAST_S + "s");
        awaitClients("the clients have not used up the limit", () -> limit.history().count(Result.OUT_OF_BOUNDS) > 0);
        counters.stop();
        limit.stop();
        awaitClients("a client has not resolved the result of its last transaction", counters::haveStopped);
        awaitClients("a client has no response to its last add or read", limit::haveStopped);
        counters.requireNoFailure();
        limit.requireNoFailure();
        awaitClients("the watcher has not reached the last add", limit::hasWatcherCaughtUp);

        return checkAndReport(store, valueBefore, get("get-now"));
    }

    private void awaitClients(final String failure, final Until.Condition<RunException> condition)
        throws RunException, InterruptedException
    {
        await(failure, () ->
        {
            counters.requireNoFailure();
            limit.requireNoFailure();

            return condition.holds();
        });
    }

    private void awaitIncrements() throws RunException, InterruptedException
    {
        final long wanted = counters.total() + INCREMENTS_PER_STEP;
        awaitClients("the clients have made no progress", () -> counters.total() >= wanted);
    }

    private void killOwner() throws RunException, InterruptedException
    {
        final ChildProcess owner = cluster.process(OWNER);
        screen.step("kill", text("kill -9 %d: the owner, %s, after %,d increments", owner.pid(), owner.name(), counters.total()));
        watchedBeforeKill = limit.watched().size();
        cluster.kill(OWNER);
        awaitClients(STANDBY + " has not taken over", () -> cluster.isLive(STANDBY, 1));
        final int watchedAtTakeOver = limit.watched().size();
        awaitIncrements();
        awaitClients("the watcher has received no change since the failover", () -> limit.watched().size() > watchedAtTakeOver);
        screen.result("node", true, STANDBY + " took over automatically, and the clients continue  W=1");

        final ChildProcess restarted = cluster.launchNode(OWNER);
        awaitClients(OWNER + " has not rejoined", () -> cluster.isLive(STANDBY, 2));
        screen.result("node", true, text("%s rejoined as the standby, pid %d  W=2", OWNER, restarted.pid()));
    }

    private void killStoreReplica(final BelayStore store) throws RunException, InterruptedException
    {
        addLeaseCounts(store, STANDBY); // The replica's counters do not survive its restart.
        final ChildProcess victim = cluster.process("kv-" + STANDBY);
        screen.step("kill", text("kill -9 %d: the store replica of %s, the new owner, after %,d increments",
            victim.pid(), STANDBY, counters.total()));
        cluster.kill("kv-" + STANDBY);
        awaitIncrements();
        screen.result("store", true, "the clients continue with the store replica of " + OWNER);

        final ChildProcess restarted = cluster.launchOwnStore(STANDBY);
        awaitClients("the store replica of " + STANDBY + " has not recovered", () -> restarted.isReady() && areReady(store));
        awaitIncrements();
        screen.result("store", true, text("the store replica of %s restarted and caught up, pid %d", STANDBY, restarted.pid()));
    }

    private void addLeaseCounts(final BelayStore store, final String node) throws RunException, InterruptedException
    {
        awaitClients("the store replica of " + node + " has not reported its statistics", () ->
        {
            final LeaseCounts counts = LeaseCounts.of(store.statistics().get(node));
            leaseCounts = null == counts ? leaseCounts : leaseCounts.plus(counts);

            return null != counts;
        });
    }

    private long get(final String name, final String... more) throws RunException, InterruptedException
    {
        final List<String> command = new ArrayList<>(List.of(
            "kv", "get", SHOWN_KEY, "--store", STORE, "--config", cluster.file(OWNER).toString()));
        command.addAll(List.of(more));
        final ChildProcess get = processes.start(name, command);
        processes.awaitDone(get, TIMEOUT_MS);

        return get.lastOutput().lines().filter((line) -> line.matches("[0-9]+")).mapToLong(Long::parseLong).findFirst().orElse(0);
    }

    private Verdict checkAndReport(final BelayStore store, final long valueBefore, final long valueNow)
        throws RunException, IOException, InterruptedException
    {
        final List<Long> values = CounterClients.KEYS.stream().map((key) -> CounterClients.valueOf(store, key)).toList();
        final long sum = values.stream().mapToLong(Long::longValue).sum();
        final boolean isExact = values.equals(CounterClients.KEYS.stream().map(counters::count).toList());
        screen.step("clients", text("%,d transactions committed; %,d UNKNOWN results were resolved by resending",
            counters.total(), counters.unknownCount()));
        check("check", isExact, text("no increment was lost or duplicated: the values are %s, %,d in total", values, sum));

        await("the store replicas have not reached the same txid", () ->
            areReady(store) && replicas.get(0).txid() == replicas.get(1).txid());
        final boolean isSame = replicas.get(0).digest() == replicas.get(1).digest();
        check("check", isSame, text("both store replicas are identical at txid %,d: digests %016x and %016x",
            replicas.get(0).txid(), replicas.get(0).digest(), replicas.get(1).digest()));
        final boolean isPastRead = valueNow == values.get(0) && 0 < valueBefore && valueBefore < valueNow;
        check("check", isPastRead,
            "historical reads work: 'belay kv get' ran with --at just before the clients stopped, and without it afterwards");

        final Map<String, Object> findings = BenchJson.object(
            "counted", counters.total(), "sum", sum, "unknown", counters.unknownCount(), "txid", replicas.get(0).txid(),
            "digestsEqual", isSame, "valueNow", valueNow, "valueBefore", valueBefore, "seed", config.seed());
        findings.putAll(checkLimit(store));
        findings.putAll(checkWatcher());
        findings.putAll(checkReads(store));
        final boolean isPassed = report("belay-demo-kv/1", findings);
        screen.step("now", text("belay kv get %s           ->  %d", SHOWN_KEY, valueNow));
        screen.step("before", text("belay kv get %s --at -%ds  ->  %d", SHOWN_KEY, PAST_S, valueBefore));

        return Verdict.ofChecks(
            isPassed ? ExitCodes.OK : isExact && !(isSame && isPastRead) ? ExitCodes.CORRUPTION : ExitCodes.NEGATIVE,
            "no write was lost, the limit held, the watcher missed nothing, and no read was stale");
    }

    private Map<String, Object> checkLimit(final BelayStore store)
    {
        final LimitHistory history = limit.history();
        final long left = CounterClients.valueOf(store, LimitClients.KEY);
        final long done = history.count(Result.DONE);
        final long refused = history.count(Result.OUT_OF_BOUNDS);
        final long conflicts = history.count(Result.CONFLICT);
        check("limit", history.isWithinBounds() && 0 == conflicts, text("never below 0: %,d adds took effect, %,d were refused " +
            "because too little was left, and %,d conflicted", done, refused, conflicts));
        check("limit", history.endsAt(left),
            text("the totals match: of %,d, the clients hold %,d and the store has %,d left", history.limit(), history.reserved(),
                left));

        return BenchJson.object("limit", history.limit(), "limitReserved", history.reserved(), "limitLeft", left,
            "adds", done, "addsRefused", refused, "addConflicts", conflicts);
    }

    private Map<String, Object> checkWatcher()
    {
        final List<LimitClients.Version> written = limit.history().written();
        final List<LimitClients.Version> watched = limit.watched();
        check("watch", written.equals(watched), text("every change arrived once and in order: %,d written, %,d received, " +
            "%,d of them after the owner was killed", written.size(), watched.size(), watched.size() - watchedBeforeKill));

        return BenchJson.object("watched", watched.size(), "watchedBeforeKill", watchedBeforeKill,
            "watchComplete", written.equals(watched));
    }

    private Map<String, Object> checkReads(final BelayStore store) throws RunException, InterruptedException
    {
        addLeaseCounts(store, OWNER);
        addLeaseCounts(store, STANDBY);
        check("reads", 0 == limit.staleReadCount(), text("%,d of %,d reads of the limit saw every add that had completed before",
            limit.readCount() - limit.staleReadCount(), limit.readCount()));
        check("reads", leaseCounts.hits() > 0, text("%.1f%% were served under a read lease, without a write to the log: %,d of " +
            "the %,d linearizable reads that the replicas counted", leaseCounts.hitPercent(), leaseCounts.hits(),
            leaseCounts.total()));

        return BenchJson.object("reads", limit.readCount(), "staleReads", limit.staleReadCount(),
            "leaseHits", leaseCounts.hits(), "leaseMisses", leaseCounts.misses());
    }

    @Override
    public void close()
    {
        counters.abandon();
        limit.abandon();
        super.close();
    }
}
