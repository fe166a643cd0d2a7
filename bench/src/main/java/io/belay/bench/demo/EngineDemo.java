package io.belay.bench.demo;

import static io.belay.bench.process.LocalCluster.NODES;
import static io.belay.bench.process.LocalCluster.OWNER;
import static io.belay.bench.process.LocalCluster.STANDBY;

import io.belay.bench.demo.EngineGateway.Received;
import io.belay.bench.demo.EngineReplica.Book;
import io.belay.bench.flow.LobsterFile;
import io.belay.bench.matching.Response;
import io.belay.bench.matching.Trade;
import io.belay.bench.process.ChildMain;
import io.belay.bench.process.RunException;
import io.belay.bench.process.Until;
import io.belay.bench.result.BenchJson;
import io.belay.fanout.BelayReader;
import io.belay.fanout.FrameHandler;
import io.belay.fanout.ReaderException;
import io.belay.node.cli.ExitCodes;
import io.belay.runner.Gateway;
import io.belay.runner.ReplicaStatus;
import io.belay.runner.Role;
import io.belay.support.child.ChildProcess;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The matching engine demo: a gateway sends orders to a replicated matching engine, while the primary and its node are killed and
 * restarted. The results must equal those of a {@link ReferenceRun}.
 */
final class EngineDemo extends Demo
{
    static final String ORDERS = "ORDERS";
    static final String TRADES = "TRADES";
    static final int RATE_MIN = 100;
    static final int RATE_DEFAULT = 2_000;
    static final int RATE_MAX = 10_000;

    private static final List<String> MARKETS = List.of(ORDERS, TRADES);
    private static final long TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
    /** The standby takes a snapshot after the requests of this many seconds. */
    private static final int SNAPSHOT_INTERVAL_S = 2;
    /** The primary's ticks after the last change: up to two until one requests the state hash, and one that carries it. */
    private static final int TICKS_UNTIL_COMPARED = 3;
    private static final int READ_LIMIT = 1024;

    private final LobsterFile file;
    private final EngineGateway gateway = new EngineGateway();
    /** The status of each running replica at the last poll, by node. */
    private final Map<String, ReplicaStatus> statuses = new HashMap<>();
    private long repliesBeforeKill;
    private long pauseMs;
    private long laterPauseMs;
    private long restoredRequestCount;

    /** Creates the demo for the events of a file, or for synthetic events if the file is null. */
    EngineDemo(final DemoConfig config, final DemoConsole screen, final LobsterFile file) throws RunException
    {
        super(config, screen);
        this.file = file;
    }

    @Override
    Verdict run() throws RunException, IOException, InterruptedException
    {
        screen.step("flow", null == file ? config.flowText() : text("%,d events from %s", file.count(), config.orders()));
        startReplicas();

        // The primary takes only the first snapshot, so any later one is the standby's.
        awaitReplicas("the primary has stored no snapshot", () -> all((status) -> status.snapshotTxid() > 0));
        final long firstSnapshotTxid = highest().snapshotTxid();
        gateway.start(new Gateway.Context().aeronDirectoryName(directories.aeron().toString()),
            new EngineRequests(file, config.seed()), config.rate());
        screen.step("gateway", text("sends %,.0f requests/s to market %s: limit orders, some with a lifetime, " +
            "immediate-or-cancel orders and cancels", config.rate(), ORDERS));
        awaitRunning("the standby has stored no snapshot", () -> all((status) -> status.snapshotTxid() > firstSnapshotTxid));
        screen.result("snapshot", true, text("the standby stored a snapshot at txid %,d, while the primary kept matching",
            highest().snapshotTxid()));
        awaitOneSecondOfReplies();

        try (EngineMembers members = new EngineMembers(directories.aeron().toString()))
        {
            members.sell();
            screen.step("sessions", "on a second instrument, the gateway 'maker' offers 100 shares at 42");
            final String victim = killPrimary();
            checkSessions(members);
            restart(victim);
        }

        awaitOneSecondOfReplies();
        gateway.stop();
        awaitRunning("the gateway has not received all replies", gateway::hasStopped);
        gateway.requireNoFailure();
        laterPauseMs = gateway.takeLongestPauseMs();
        screen.step("gateway",
            text("stopped; its longest pause after the failover, including the rejoin, was %,d ms", laterPauseMs));
        awaitFinalState();

        return checkAndReport();
    }

    private void startReplicas() throws RunException, InterruptedException
    {
        startNodes(MARKETS, List.of("belay.market.failover.after=" + FaultInjector.SHORT_TIMEOUT));
        for (final String node : NODES)
        {
            launchReplica(node);
        }

        awaitReplicas("the replicas are not ready", this::isRedundant);
        final String primary = nodeOf(Role.PRIMARY);
        screen.result("engine", true, text("a matching engine runs beside each node: primary at %s pid %d, standby at %s pid %d",
            primary, replica(primary).pid(), other(primary), replica(other(primary)).pid()));
    }

    private ChildProcess launchReplica(final String node) throws RunException
    {
        return cluster.launchMain(replicaName(node), EngineReplica.class, new EngineReplica.Spec(directories.aeron().toString(),
            node, directories.node(node).toString(), SNAPSHOT_INTERVAL_S * (long)config.rate()));
    }

    /** Kills the primary and its node, waits until the gateway receives replies again, and returns the node's name. */
    private String killPrimary() throws RunException, InterruptedException
    {
        // On a busy machine, the market may have changed its owner automatically.
        awaitRunning("the replicas are not ready for a failover", this::isRedundant);
        final String victim = nodeOf(Role.PRIMARY);
        final String survivor = other(victim);
        final String pids = replica(victim).pid() + " " + cluster.process(victim).pid();
        gateway.takeLongestPauseMs();
        repliesBeforeKill = gateway.replyCount();
        cluster.kill(replicaName(victim), victim);
        screen.step("kill", text("kill -9 %s: the primary and its node %s, after %,d replies", pids, victim, repliesBeforeKill));

        final long sentCount = gateway.sentCount();
        awaitRunning("the replica at " + survivor + " has not taken over",
            () -> survivor.equals(nodeOf(Role.PRIMARY)) && gateway.replyCount() > sentCount);
        pauseMs = gateway.takeLongestPauseMs();
        screen.result("failover", true, text("the replica at %s is the primary; the gateway saw no error, only a pause of " +
            "%,d ms (belay.market.failover.after is %s)  W=1", survivor, pauseMs, FaultInjector.SHORT_TIMEOUT));

        return victim;
    }

    private void checkSessions(final EngineMembers members) throws RunException, InterruptedException
    {
        check("sessions", 100 == members.restingShares(), "a query shows that the maker's session and order have survived");
        members.buy();
        awaitRunning("a fill has not arrived", () -> !members.toMaker.isEmpty() && !members.toTaker.isEmpty());
        check("fills", members.toMaker.equals(List.of("order 1 filled: 60 at 42")) &&
            members.toTaker.equals(List.of("order 2 filled: 60 at 42")),
            "the maker got " + members.toMaker + ", and the taker " + members.toTaker);
        awaitRunning("the maker's order was not cancelled", () -> 0 == members.restingShares());
        members.reconnectMaker();
        awaitRunning("the maker was not told of the cancellation", () -> members.toMaker.size() > 1);
        check("sessions", "order 1 cancelled: TIMEOUT".equals(members.toMaker.get(1)), text(
            "the maker hung for %d s, and got [%s] when it connected again", EngineMembers.TIMEOUT_S, members.toMaker.get(1)));
    }

    private void restart(final String node) throws RunException, InterruptedException
    {
        final ChildProcess restarted = cluster.launchNode(node);
        awaitRunning(node + " has not rejoined", () -> restarted.isReady() && areMarketsRedundant());
        screen.result("node", true, text("%s restarted and rejoined, pid %d  W=2", node, restarted.pid()));

        final ChildProcess replica = launchReplica(node);
        restoredRequestCount = Long.parseLong(processes.awaitLine(replica, ChildMain.READY, TIMEOUT_NS));
        awaitRunning("the replica at " + node + " has not caught up", this::isRedundant);
        check("engine", restoredRequestCount > 0, text("the replica at %s restored a snapshot of the first %,d requests, " +
            "replayed the rest, and is the %s, pid %d", node, restoredRequestCount,
            statuses.get(node).role().name().toLowerCase(Locale.ROOT), replica.pid()));
    }

    private void awaitOneSecondOfReplies() throws RunException, InterruptedException
    {
        final long wanted = gateway.replyCount() + (long)config.rate();
        awaitRunning("the gateway receives too few replies", () -> gateway.replyCount() >= wanted);
    }

    /** Waits until the books no longer change, all trades are stored, and the replicas have compared their final state hashes. */
    private void awaitFinalState() throws RunException, InterruptedException
    {
        final long lastTxid = gateway.replies().stream().mapToLong(Received::txid).max().orElse(0);
        awaitReplicas("the replicas still have requests, timers or trades to handle",
            () -> all((status) -> status.txid() >= lastTxid && 0 == status.timerCount() && 0 == status.pendingOutputCount()));

        // The frame that records the last snapshot may be among the next ones.
        final long comparedTxid = highest().txid() + TICKS_UNTIL_COMPARED + 1;
        awaitReplicas("the replicas have not compared their state hashes", () -> all((status) -> status.txid() >= comparedTxid));
    }

    private Verdict checkAndReport() throws RunException, IOException, InterruptedException
    {
        final List<Received> replies = gateway.replies();
        final EngineRequests requests = new EngineRequests(file, config.seed());
        final ReferenceRun reference = ReferenceRun.of(requests, gateway.sentCount(), replies, readFrameTimes());
        final Book book = reference.book();
        describe(requests, reference, book);

        final boolean isEachAnswered = checkNo(ReferenceRun.replyOrderViolation(gateway.sentCount(), replies),
            text("every request got exactly one reply, in order: %,d sent, %,d replies", gateway.sentCount(), replies.size()));
        final boolean areRepliesEqual = checkNo(
            ReferenceRun.difference(reference.responses(), replies.stream().map(Received::response).toList()),
            "the replies equal those of the uninterrupted run");
        final List<Trade> trades = readTrades(reference.trades().size());
        final boolean areTradesEqual = checkNo(ReferenceRun.difference(reference.trades(), trades),
            text("market %s has the trades of that run, each once and in order: %,d frames", TRADES, trades.size()));
        boolean areBooksEqual = true;
        for (final String node : NODES)
        {
            areBooksEqual &= checkBook(node, book);
        }

        final String divergence = statuses.values().stream().filter(ReplicaStatus::hasDiverged)
            .map((status) -> status.name() + " " + status.problem()).collect(Collectors.joining("; "));
        checkNo(divergence, "the replicas compared their state hashes during the run, and reported no divergence");

        final boolean isPassed = report("belay-demo-engine/1", BenchJson.object(
            "events", requests.eventCount(), "skippedEvents", requests.skippedCount(), "requests", gateway.sentCount(),
            "replies", replies.size(), "repliesBeforeKill", repliesBeforeKill, "pauseMs", pauseMs,
            "laterPauseMs", laterPauseMs, "restoredRequests", restoredRequestCount, "trades", trades.size(),
            "expiredOrders", book.expiredCount(), "restingOrders", book.orders().size(), "repliesInOrder", isEachAnswered,
            "repliesEqual", areRepliesEqual, "tradesEqual", areTradesEqual, "booksEqual", areBooksEqual,
            "diverged", !divergence.isEmpty(), "seed", config.seed()));

        return Verdict.ofChecks(isPassed ? ExitCodes.OK : ExitCodes.NEGATIVE,
            text("the failover paused the gateway for %,d ms, and changed no reply, trade or order", pauseMs));
    }

    private void describe(final EngineRequests requests, final ReferenceRun reference, final Book book)
    {
        final long eventCount = requests.eventCount();
        final String source = null == file ? "" : eventCount <= file.count() ? " from the start of the file" :
            text(" (%.1f passes through the file, each with new order ids)", (double)eventCount / file.count());
        screen.step("flow", text("%,d events were used%s; %,d hidden executions, auction trades and halts were skipped",
            eventCount, source, requests.skippedCount()));
        screen.step("reference", text("the same requests, run uninterrupted in this process: %,d trades, %,d expired orders, " +
            "%,d cancels of orders that were not in the book", reference.trades().size(), book.expiredCount(),
            reference.responses().stream().filter((response) -> Response.Status.UNKNOWN_ORDER == response.status()).count()));
    }

    private boolean checkBook(final String node, final Book expected) throws RunException
    {
        replica(node).writeLine(EngineReplica.BOOK);
        final Book book = BenchJson.ofLine(processes.awaitLine(replica(node), EngineReplica.BOOK, TIMEOUT_NS), Book.class);
        final String difference = ReferenceRun.difference(expected.orders(), book.orders());

        return checkNo(!difference.isEmpty() || expected.equals(book) ? difference :
            text("that run has the state hash %016x after %,d requests, and this book has had %,d", expected.stateHash(),
                expected.requestCount(), book.requestCount()),
            text("the book at %s equals that run's: %,d resting orders, state hash %016x", node, book.orders().size(),
                book.stateHash()));
    }

    /** Prints a check, which passes if the description of its violation is empty. */
    private boolean checkNo(final String violation, final String claim)
    {
        check("check", violation.isEmpty(), violation.isEmpty() ? claim : claim + "; but " + violation);

        return violation.isEmpty();
    }

    /** Returns the time of each frame of the engine's log, from txid 1. */
    private List<Long> readFrameTimes() throws RunException, InterruptedException
    {
        final List<Long> timesMs = new ArrayList<>();
        final long lastTxid = highest().txid();
        if (!read(ORDERS, ReferenceRun.timesInto(timesMs), () -> timesMs.size() >= lastTxid))
        {
            throw new RunException(ExitCodes.NOT_DURABLE, text("only %,d of the %,d frames of market %s could be read; see %s",
                timesMs.size(), lastTxid, ORDERS, directories.logs()));
        }

        return timesMs;
    }

    /** Returns all trades in the output market. Waits for the expected number, but may return fewer or more. */
    private List<Trade> readTrades(final int expectedCount) throws RunException, InterruptedException
    {
        final List<Trade> trades = new ArrayList<>();
        read(TRADES, (frame) ->
        {
            final byte[] bytes = new byte[frame.length()];
            frame.payload().getBytes(0, bytes);
            trades.add(Trade.decode(bytes));
        }, () -> trades.size() >= expectedCount);

        return trades;
    }

    /** Reads a market from its first frame to its end, until the condition holds there. Returns false on timeout. */
    private boolean read(final String market, final FrameHandler handler, final BooleanSupplier isComplete)
        throws RunException, InterruptedException
    {
        try (BelayReader reader =
            BelayReader.connect(new BelayReader.Context().aeronDirectoryName(directories.aeron().toString()).markets(market)))
        {
            return tryAwait(() ->
            {
                while (reader.poll(handler, READ_LIMIT) > 0)
                {
                    // Poll until the end of the market.
                }

                return reader.isCaughtUp() && isComplete.getAsBoolean();
            });
        }
        catch (final ReaderException ex)
        {
            throw new RunException(ExitCodes.UNREACHABLE, ex.getMessage() + "; see " + directories.logs(), ex);
        }
    }

    /** Like {@link #awaitReplicas}, and fails as soon as the gateway does. */
    private void awaitRunning(final String failure, final Until.Condition<RunException> condition)
        throws RunException, InterruptedException
    {
        awaitReplicas(failure, () ->
        {
            gateway.requireNoFailure();

            return condition.holds();
        });
    }

    /** Waits for a condition, and refreshes {@link #statuses} before each evaluation. */
    private void awaitReplicas(final String failure, final Until.Condition<RunException> condition)
        throws RunException, InterruptedException
    {
        await(failure, () ->
        {
            readStatuses();

            return condition.holds();
        });
    }

    private void readStatuses() throws RunException
    {
        statuses.clear();
        try
        {
            for (final ReplicaStatus status : ReplicaStatus.in(directories.aeron()))
            {
                // The status of a killed replica remains until its successor replaces it.
                final ChildProcess process = replica(status.node());
                if (null != process && process.pid() == status.pid())
                {
                    statuses.put(status.node(), status);
                }
            }
        }
        catch (final IOException ex)
        {
            throw new RunException(ExitCodes.UNREACHABLE, "the status of the replicas cannot be read: " + ex, ex);
        }
    }

    /** Returns whether there is a primary and a standby, and both nodes store both markets. */
    private boolean isRedundant()
    {
        final String primary = nodeOf(Role.PRIMARY);

        return null != primary && null != nodeOf(Role.STANDBY) && areMarketsRedundant() &&
            cluster.markets(primary).stream().anyMatch((market) -> ORDERS.equals(market.name()) && market.isOwner());
    }

    private boolean areMarketsRedundant()
    {
        return MARKETS.size() == cluster.liveCount(OWNER, 2) + cluster.liveCount(STANDBY, 2);
    }

    /** Returns whether both replicas are running, and meet a condition. */
    private boolean all(final Predicate<ReplicaStatus> condition)
    {
        return NODES.size() == statuses.size() && statuses.values().stream().allMatch(condition);
    }

    /** Returns the status of the replica that has applied more frames. Both must be running. */
    private ReplicaStatus highest()
    {
        return statuses.get(statuses.get(OWNER).txid() >= statuses.get(STANDBY).txid() ? OWNER : STANDBY);
    }

    /** Returns the node whose replica has a role, or null. */
    private String nodeOf(final Role role)
    {
        return statuses.values().stream().filter((status) -> role == status.role()).map(ReplicaStatus::node).findFirst()
            .orElse(null);
    }

    private ChildProcess replica(final String node)
    {
        return cluster.process(replicaName(node));
    }

    private static String replicaName(final String node)
    {
        return "engine-" + node;
    }

    private static String other(final String node)
    {
        return OWNER.equals(node) ? STANDBY : OWNER;
    }

    @Override
    String progress()
    {
        return text("after %,d replies, before the checks had finished", gateway.replyCount());
    }

    @Override
    public void close()
    {
        gateway.abandon();
        super.close();
    }
}
