package io.belay.cli.machine;

import io.belay.cli.common.FilesAction;
import io.belay.cli.common.UnreachableException;
import io.belay.node.ConfigException;
import io.belay.node.NodeStatus;
import io.belay.node.cli.ExitCodes;
import io.belay.node.internal.ServiceProbe;
import io.belay.replication.MarketDefinition;
import io.belay.transport.internal.DevLookup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** The commands that kill and start a node of the running {@code belay dev}, and show the effect on the markets. */
abstract class DevNodeCommand implements Callable<Integer>
{
    private static final long TIMEOUT_S = 60;
    /** Two of three nodes recover a market within this time, unless only the third has all its entries. */
    private static final long RECOVERY_S = 15;

    @Parameters(paramLabel = "NODE", description = "The node, such as alpha.")
    String node;

    @Spec
    CommandSpec spec;

    DevCluster cluster;

    /** Makes the change, and returns whether it has had its effect in time. */
    abstract boolean change() throws IOException;

    @Override
    public Integer call() throws IOException
    {
        cluster = new DevCluster(DevLookup.target(DevLookup.DATA_LINK).orElseThrow(() ->
            new UnreachableException("this user is not running 'belay dev': start it in another terminal")));
        if (!cluster.nodes().contains(node))
        {
            throw new ConfigException("there is no node '" + node + "': name one of " + String.join(", ", cluster.nodes()));
        }

        final boolean isInTime = change();
        printMarkets();
        if (!isInTime)
        {
            FilesAction.warn(
                spec.commandLine().getErr(), "the cluster has not settled within " + TIMEOUT_S + " s; see " + cluster.logFile());
        }

        return isInTime ? ExitCodes.OK : ExitCodes.NEGATIVE;
    }

    private void printMarkets()
    {
        final PrintWriter out = spec.commandLine().getOut();
        final Map<String, NodeStatus.Market> live = cluster.liveMarkets();
        for (final MarketDefinition definition : cluster.openMarkets())
        {
            final NodeStatus.Market market = live.get(definition.name());
            out.println(definition.name() + ": " + (null != market ? describe(definition, market) :
                "accepts no appends" +
                    (killedNodes().isEmpty() ? "" : (1 == killedNodes().size() ? " until you start " : "; start ") +
                    String.join(" and ", killedNodes()))));
        }

        if (!cluster.isAvailable() && 1 == killedNodes().size() &&
            null == cluster.firstNode().group())
        {
            out.println("Of two nodes, only a running standby can continue alone. With --nodes 3, any one node may fail.");
        }
        out.flush();
    }

    private static String describe(final MarketDefinition definition, final NodeStatus.Market market)
    {
        final boolean showsStandby = definition.hasFollowers() && 2 == market.w();

        return "owner " + market.owner() + (showsStandby ? ", standby " + market.standby() : "") + ", W=" + market.w();
    }

    final List<String> killedNodes()
    {
        return cluster.nodes().stream().filter((each) -> Files.exists(cluster.killMarker(each))).toList();
    }

    static boolean await(final BooleanSupplier condition)
    {
        return await(TIMEOUT_S, condition);
    }

    static boolean await(final long timeoutS, final BooleanSupplier condition)
    {
        final long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(timeoutS);
        while (!condition.getAsBoolean())
        {
            if (System.nanoTime() - deadlineNs > 0)
            {
                return false;
            }
            LockSupport.parkNanos(2 * Supervisor.POLL_INTERVAL_NS);
        }

        return true;
    }

    @Command(
        name = "kill",
        header = "Kills a node, to show a failover.",
        description =
            "Kills a node and its replica of the store with SIGKILL, waits for the failover, and prints each market's " +
            "owner. The node stays down until 'belay dev start'.",
        exitCodeListHeading = "%nExit status:%n",
        exitCodeList = {
            "0:the node is down", "1:the failover took over a minute", "2:invalid command line", "4:'belay dev' is not running"},
        mixinStandardHelpOptions = true)
    static final class Kill extends DevNodeCommand
    {
        @Override
        boolean change() throws IOException
        {
            final boolean hasQuorum = null != cluster.firstNode().group();
            if (hasQuorum && killedNodes().isEmpty())
            {
                awaitRedundancy();
            }

            final List<String> survivors = !killedNodes().isEmpty() ? List.of() : cluster.liveMarkets().values().stream()
                .filter((market) -> 2 == market.w() && market.failoverAfterNs() > 0 && (hasQuorum || node.equals(market.owner())))
                .map(NodeStatus.Market::name).toList();
            Files.write(cluster.killMarker(node), new byte[0]);

            return await(() -> cluster.statusOf(node).isEmpty() && haveFailedOver(survivors));
        }

        /** A market that has been closed in the meantime is not waited for. */
        private boolean haveFailedOver(final List<String> markets)
        {
            return cluster.liveMarkets().keySet()
                .containsAll(cluster.openMarkets().stream().map(MarketDefinition::name).filter(markets::contains).toList());
        }

        /** A kill during a swap, or while a coordinator rejoins, is a second failure, which three nodes do not survive. */
        private void awaitRedundancy()
        {
            try (DevCoordinators coordinators = new DevCoordinators(cluster))
            {
                if (!await(() -> coordinators.allowFailover() && cluster.isHealthy()))
                {
                    FilesAction.warn(spec.commandLine().getErr(),
                        "the cluster was not healthy before the kill, so markets may stop; see " + cluster.logFile());
                }
            }
        }
    }

    @Command(
        name = "start",
        header = "Starts a killed node again.",
        description =
            "Starts a node that 'belay dev kill' has killed, waits until it has caught up, and prints each market's owner.",
        exitCodeListHeading = "%nExit status:%n",
        exitCodeList = {
            "0:the node is running", "1:the start took over a minute", "2:invalid command line", "4:'belay dev' is not running"},
        mixinStandardHelpOptions = true)
    static final class Start extends DevNodeCommand
    {
        @Override
        boolean change() throws IOException
        {
            Files.deleteIfExists(cluster.killMarker(node));
            final ServiceProbe services = new ServiceProbe(node, Path.of(cluster.driverDirectory()));

            final boolean isInTime = await(() -> cluster.statusOf(node).isPresent() &&
                services.problems(cluster.firstNode().services()).isEmpty() &&
                (!killedNodes().isEmpty() || cluster.isHealthy()));
            if (isInTime && 1 == killedNodes().size() && null != cluster.firstNode().group())
            {
                await(RECOVERY_S, cluster::isAvailable);
            }

            return isInTime;
        }
    }
}
