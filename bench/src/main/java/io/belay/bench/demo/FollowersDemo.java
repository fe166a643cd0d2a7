package io.belay.bench.demo;

import static io.belay.bench.process.LocalCluster.OWNER;
import static io.belay.bench.process.LocalCluster.STANDBY;

import io.belay.bench.audit.Append;
import io.belay.bench.audit.History;
import io.belay.bench.audit.JournalFrames;
import io.belay.bench.audit.Violations;
import io.belay.bench.flow.OrderEvent;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.result.BenchJson;
import io.belay.bench.trade.TraderCommand;
import io.belay.node.ConfigException;
import io.belay.node.NodeStatus;
import io.belay.node.cli.ExitCodes;
import io.belay.node.config.ClusterConfig;
import io.belay.support.child.ChildProcess;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * The demo of followers: three nodes with {@code w.min=2} take order events, while each is killed in turn. The outcomes and the
 * journals must show that no event was lost, or acknowledged from one disk.
 */
final class FollowersDemo extends Demo
{
    static final int RATE_MIN = 100;
    static final int RATE_MAX = 10_000;
    static final int RATE_DEFAULT = 5_000;

    private static final String FOLLOWER = "gamma";
    /** In this order, the nodes are killed as the follower, the standby and the owner. */
    private static final List<String> NODES = List.of(FOLLOWER, STANDBY, OWNER);
    /** The history can hold the events of this time. Only the pages that it uses take memory. */
    private static final int SECONDS_MAX = 600;
    private static final long CLIENT_ID = 1;

    private final List<Map<String, Object>> kills = new ArrayList<>();
    private CoordinatorReadiness coordinators;
    private ChildProcess trader;

    FollowersDemo(final DemoConfig config, final DemoConsole screen) throws RunException
    {
        super(config, screen);
        coordinators = new CoordinatorReadiness(cluster, config.markets());
    }

    @Override
    Verdict run() throws RunException, IOException, InterruptedException
    {
        startCluster();
        try (History history = History.create(directories.shared().resolve("history"),
            new History.Capacity((int)(config.rate() * SECONDS_MAX), DemoRun.WINDOW, OrderEvent.LENGTH, false),
            CLIENT_ID, config.markets()))
        {
            startTrader();
            for (final String node : NODES)
            {
                coordinators.start();
                awaitAcknowledgements(history);
                coordinators.await();
                killAndRestart(node, history);
                coordinators = coordinators.again();
            }

            stopTrader(history);

            return checkAndReport(history);
        }
    }

    private void startCluster() throws RunException, InterruptedException
    {
        cluster.config().withNode(FOLLOWER, NODES.size(), ClusterConfig.freeEndpoint())
            .with("belay.node." + FOLLOWER + ".coordinator", LocalCluster.COORDINATOR);
        cluster.prepare(PROFILE, config.markets(), List.of(
            "belay.market.followers=" + FOLLOWER,
            "belay.market.w.min=2",
            "belay.market.standby.lost=ARBITER",
            "belay.market.failover.after=" + FaultInjector.SHORT_TIMEOUT,
            "belay.replica.timeout=" + FaultInjector.SHORT_TIMEOUT));
        cluster.start(NODES.toArray(String[]::new));
        screen.result("nodes", true, text("%s pid %d, %s pid %d, %s pid %d, each with a coordinator  w.min=2, timeouts of %s",
            OWNER, cluster.process(OWNER).pid(), STANDBY, cluster.process(STANDBY).pid(),
            FOLLOWER, cluster.process(FOLLOWER).pid(), FaultInjector.SHORT_TIMEOUT));
        screen.result("roles", true, awaitRoles(null).toString());
    }

    private void startTrader() throws RunException, InterruptedException
    {
        final List<String> command = TraderCommand.arguments(OWNER + "=" + directories.aeron(), config.markets(),
            directories.shared().resolve("history"), config.seed(), config.rate(), config.orders());
        command.addAll(List.of("--resend", "--batch"));
        trader = processes.start("trader", command);
        processes.awaitReady(trader);
        screen.result("trader", true, text("sample process pid %d  %,.0f events/s", trader.pid(), config.rate()));
    }

    /** Waits for the events of one second. */
    private void awaitAcknowledgements(final History history) throws RunException, InterruptedException
    {
        final long wanted = history.durableCount() + (long)config.rate();
        await("the trading process has too few acknowledgements", () -> history.durableCount() >= wanted || !trader.isAlive());
        processes.requireAlive(trader);
    }

    private void killAndRestart(final String node, final History history) throws RunException, InterruptedException
    {
        final String role = awaitRoles(null).roleOf(node);
        screen.step("kill", text("kill -9 %d: node %s, the %s, after about %,d acknowledged events",
            cluster.process(node).pid(), node, role, history.durableCount()));
        final long killNs = cluster.kill(node);
        final Roles roles = awaitRoles(node);
        awaitAcknowledgements(history);
        final Interruption pause = Interruption.of(history.appends(0), 0, killNs);
        final long pauseMs = TimeUnit.NANOSECONDS.toMillis(pause.pauseEndNs() - pause.pauseStartNs());
        screen.result("roles", true, text("%s  the longest pause between acknowledgements was %,d ms", roles, pauseMs));
        kills.add(BenchJson.object(
            "node", node, "role", role, "pauseMs", pauseMs, "owner", roles.owner(), "standby", roles.standby()));

        cluster.start(node);
        screen.result("roles", true, awaitRoles(null) + "  " + node + " has restarted and caught up");
    }

    /**
     * The nodes of the market.
     *
     * @param follower null while one node is down.
     */
    private record Roles(String owner, String standby, String follower)
    {
        String roleOf(final String node)
        {
            return node.equals(owner) ? "owner" : node.equals(standby) ? "standby" : "follower";
        }

        @Override
        public String toString()
        {
            return text("owner %-5s  standby %-5s  follower %-5s  W=2", owner, standby, null == follower ? "none" : follower);
        }
    }

    /** Waits until the market is live at W=2 without a dead node. If that is null, also waits until the follower is ready. */
    private Roles awaitRoles(final String deadNode) throws RunException, InterruptedException
    {
        final List<Roles> found = new ArrayList<>();
        await(null == deadNode ? "the market lacks its standby or its follower" : "the market is not at W=2 without " + deadNode,
            () -> found.addAll(NODES.stream().map((node) -> rolesAt(node, deadNode)).filter(Objects::nonNull).toList()));

        return found.get(0);
    }

    /** Returns the roles if a node is the owner and they are as {@link #awaitRoles} wants them, and otherwise null. */
    private Roles rolesAt(final String node, final String deadNode)
    {
        final NodeStatus.Market market = node.equals(deadNode) ? null : marketAt(node);
        if (null == market || !market.isOwner() || !market.isWell() || 2 != market.w() || market.standby().equals(deadNode))
        {
            return null;
        }

        if (null != deadNode)
        {
            return new Roles(node, market.standby(), null);
        }

        final String follower =
            NODES.stream().filter((each) -> !each.equals(node) && !each.equals(market.standby())).findFirst().orElseThrow();
        final NodeStatus.Market copy = marketAt(follower);

        return null != copy && copy.isFollower() && copy.isWell() ? new Roles(node, market.standby(), follower) : null;
    }

    private NodeStatus.Market marketAt(final String node)
    {
        try
        {
            return cluster.markets(node).stream().findFirst().orElse(null);
        }
        catch (final ConfigException | IllegalStateException ignore)
        {
            return null; // The node has only just started, and its status cannot be read yet.
        }
    }

    private void stopTrader(final History history) throws RunException, InterruptedException
    {
        history.instruction(History.Instruction.REST);
        await("some events have no outcome", () -> history.isIdle() || !trader.isAlive());
        history.instruction(History.Instruction.END);
        processes.awaitDone(trader, TIMEOUT_MS);
    }

    private Verdict checkAndReport(final History history) throws RunException, IOException, InterruptedException
    {
        final List<Append> appends = history.appends(0);
        final long lastTxid = appends.stream().filter(Append::isDurable).mapToLong(Append::txid).max().orElse(0);
        // A node that never gets the last event fails the audit of its journal.
        tryAwait(() -> NODES.stream().map(this::marketAt).allMatch((market) -> null != market && market.txid() >= lastTxid));
        cluster.killAll();

        final TraderResult result = TraderResult.of(history, config.markets().size(), 0);
        final long atTwo = appends.stream().filter((append) -> append.isDurable() && 2 == append.w()).count();
        check("outcomes", appends.size() == atTwo && 0 == result.disordered(),
            text("%,d of %,d events were acknowledged at W=2, and %,d at W=1; %,d attempts were retried automatically",
                atTwo, appends.size(), result.pause().alone(), result.refused()));

        final Map<String, Object> journals = BenchJson.object();
        boolean isNothingLost = true;
        for (final String node : List.of(OWNER, STANDBY, FOLLOWER))
        {
            final JournalResult journal = JournalResult.read(directories.journal(node), node, config.markets(), history, 0);
            journals.put(node, checkJournal(node, journal, result));
            isNothingLost &= 0 == journal.violations().count(Violations.Kind.LOST) &&
                0 == journal.violations().count(Violations.Kind.DOUBLED);
        }

        final boolean areEqual = DemoRun.isSame(directories.journal(OWNER), directories.journal(STANDBY)) &&
            DemoRun.isSame(directories.journal(OWNER), directories.journal(FOLLOWER));
        check("diff", areEqual, "'belay diff' finds the three journals " + (areEqual ? "equal" : "different"));

        final boolean isPassed = report("belay-demo-followers/1", BenchJson.object("sent", appends.size(),
            "acked", result.acked(), "ackedAtW1", result.pause().alone(), "kills", kills, "journals", journals,
            "journalsEqual", areEqual, "seed", config.seed()));

        return Verdict.ofChecks(isPassed ? ExitCodes.OK : isNothingLost ? ExitCodes.CORRUPTION : ExitCodes.NEGATIVE,
            "each node was killed, every acknowledgement was at W=2, and nothing was lost");
    }

    private Map<String, Object> checkJournal(final String node, final JournalResult journal, final TraderResult result)
        throws IOException
    {
        final JournalFrames frames = JournalFrames.read(directories.journal(node), 0);
        final long writtenAtOne = frames.markets().values().stream().flatMap(List::stream)
            .filter((frame) -> frames.degradedEpochs().contains(frame.epoch())).count();
        final int lost = journal.violations().count(Violations.Kind.LOST);
        final int duplicated = journal.violations().count(Violations.Kind.DOUBLED);
        final boolean isHashEqual = journal.stateHash() == result.stateHash();
        check("journal", result.acked() == journal.entries() && journal.violations().lines().isEmpty() && isHashEqual &&
            0 == writtenAtOne, text("%-5s has %,d events: %,d lost, %,d duplicates, %,d written at W=1; its order book %s",
            node, journal.entries(), lost, duplicated, writtenAtOne, isHashEqual ? "is the trader's" : "differs"));
        journal.violations().lines().forEach(screen::line);

        return BenchJson.object("entries", journal.entries(), "lost", lost, "duplicated", duplicated,
            "writtenAtW1", writtenAtOne, "stateHashEqual", isHashEqual);
    }
}
