package io.belay.bench.system;

import static io.belay.bench.process.LocalCluster.OWNER;
import static io.belay.bench.process.LocalCluster.STANDBY;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

import io.belay.bench.fanout.ReadResult;
import io.belay.bench.fanout.ReaderProcess;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.network.Hosts;
import io.belay.bench.process.JavaCommand;
import io.belay.bench.process.LoadProcessHandle;
import io.belay.bench.process.LoadedSystem;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunDirectories;
import io.belay.bench.process.RunException;
import io.belay.bench.process.RunProcesses;
import io.belay.bench.result.Goals;
import io.belay.node.NodeStatus;
import io.belay.node.cli.ExitCodes;
import io.belay.transport.UdpPorts;

/**
 * A media driver, an owner and a standby, running as separate processes on this machine. The nodes start with empty journals.
 */
public final class BelaySystem
{
    private static final Map<String, String> BATCHING = Map.of(BelayTarget.OPTION_BATCH, "1");

    private final LocalCluster cluster;
    private final RunProcesses processes;
    private final RunDirectories directories;
    private final BelaySettings settings;
    private final Hosts hosts;

    /** Starts the system in an empty cluster, which stops it when closed. The markets become live shortly afterwards. */
    public BelaySystem(final LocalCluster cluster, final BelaySettings settings) throws RunException, InterruptedException
    {
        this(cluster, settings, Hosts.LOOPBACK);
    }

    /** Starts the owner and the clients on the first host, and the standby on the second. Each host has a media driver. */
    public BelaySystem(final LocalCluster cluster, final BelaySettings settings, final Hosts hosts)
        throws RunException, InterruptedException
    {
        this(cluster, settings, hosts, STANDBY, OWNER);
    }

    /** Starts only the named nodes; the other runs on another host. */
    BelaySystem(final LocalCluster cluster, final BelaySettings settings, final String... nodes)
        throws RunException, InterruptedException
    {
        this(cluster, settings, Hosts.LOOPBACK, nodes);
    }

    private BelaySystem(final LocalCluster cluster, final BelaySettings settings, final Hosts hosts, final String... nodes)
        throws RunException, InterruptedException
    {
        this(hosts, cluster, settings);
        prepare(cluster, settings, hosts, IntStream.range(0, settings.markets()).mapToObj(BelaySystem::marketName).toList());
        cluster.start(nodes);
    }

    private BelaySystem(final Hosts hosts, final LocalCluster cluster, final BelaySettings settings)
    {
        this.cluster = cluster;
        this.hosts = hosts;
        this.settings = settings;
        processes = cluster.processes();
        directories = cluster.directories();
    }

    /** Returns the system for nodes that the caller has started, with the markets of {@link #marketName}. */
    public static BelaySystem running(final LocalCluster cluster, final BelaySettings settings, final Hosts hosts)
    {
        return new BelaySystem(hosts, cluster, settings);
    }

    /** Configures a pair on the first two hosts, and starts its media drivers. */
    public static void prepare(
        final LocalCluster cluster, final BelaySettings settings, final Hosts hosts, final List<String> markets)
        throws RunException, InterruptedException
    {
        for (int i = 0; !hosts.isLoopback() && i < LocalCluster.NODES.size(); i++)
        {
            final String node = LocalCluster.NODES.get(i);
            cluster.config().with("belay.node." + node + ".endpoint", hosts.address(i) + ":" + UdpPorts.free());
            cluster.prefixCommands(node, hosts.command(i, List.of()));
        }

        cluster.prepare(settings.profile(), markets, settings.nodeLines());
        if (!hosts.isLoopback() && null != cluster.driver(OWNER))
        {
            cluster.startDriver(STANDBY);
        }
    }

    /**
     * Starts a load generator process.
     *
     * @param name    the system's name in the results.
     * @param round   the round number, starting at 1.
     * @param plans   the loads that it will run.
     * @param readers readers that connect before the first measured load and need the commit times; null for none.
     */
    public LoadedSystem load(final String name, final int round, final List<LoadPlan> plans, final ReaderProcess readers)
        throws RunException
    {
        final Map<String, String> options = new TreeMap<>();
        if (null != readers)
        {
            options.put(BelayTarget.OPTION_COMMITTED, readers.committedFile().toString());
            options.put(BelayTarget.OPTION_READ, readers.readFile().toString());
        }

        return new MonitoredLoad(
            name, round, plans, loader(name, round, plans, JavaCommand.ofThisProcess(), options), cluster, settings);
    }

    /** Starts a load generator, without readers, whose client batches its appends. */
    public LoadedSystem loadInBatches(final String name, final int round, final List<LoadPlan> plans) throws RunException
    {
        return new MonitoredLoad(
            name, round, plans, loader(name, round, plans, JavaCommand.ofThisProcess(), BATCHING), cluster, settings);
    }

    /** Starts the load generator of a comparison with the given command. It batches appends if its client library can. */
    public LoadedSystem loadInTurns(final String name, final List<LoadPlan> plans, final JavaCommand client) throws RunException
    {
        return loadInTurns(name, plans, client, true);
    }

    /** Like the other method. A client that does not batch has the default window too. */
    public LoadedSystem loadInTurns(
        final String name, final List<LoadPlan> plans, final JavaCommand client, final boolean isBatching) throws RunException
    {
        final int inFlight = isBatching ? Math.max(Goals.IN_FLIGHT, most(plans, LoadPlan::inFlight)) : 0;
        final Map<String, String> options = new TreeMap<>(isBatching ? BATCHING : Map.of());
        options.put(BelayTarget.OPTION_IN_FLIGHT, Integer.toString(inFlight));

        return new ComparedLoad(name, plans, loader(name, 1, plans, client.pausable(), options), cluster, settings);
    }

    private LoadProcessHandle loader(
        final String name, final int round, final List<LoadPlan> plans, final JavaCommand java, final Map<String, String> more)
        throws RunException
    {
        final Map<String, String> options = new TreeMap<>(more);
        options.put(BelayTarget.OPTION_MARKETS, Integer.toString(settings.markets()));
        options.putIfAbsent(BelayTarget.OPTION_IN_FLIGHT, Integer.toString(most(plans, LoadPlan::inFlight)));

        return new LoadProcessHandle(processes, "load", hosts.command(0, java.running(BelayTarget.class, List.of())),
            processes.spec(name, round, settings.clientIdle(), most(plans, LoadPlan::bytes), options));
    }

    private static int most(final List<LoadPlan> plans, final ToIntFunction<LoadPlan> value)
    {
        return plans.stream().mapToInt(value).max().orElse(1);
    }

    /**
     * Starts a process with readers of the first market.
     *
     * @param live    number of readers that consume each frame as soon as it is committed.
     * @param stopped number of additional readers that consume a few frames and then stop polling.
     * @return the readers, which the caller must close.
     */
    public ReaderProcess follow(final int live, final int stopped) throws RunException
    {
        return new ReaderProcess(processes, directories, marketName(0), live, stopped, 0);
    }

    /**
     * Measures a new reader that reads the first market from its first frame, with no concurrent appends.
     *
     * @return frames per second.
     * @throws RunException if the reader fails.
     * @throws IOException if a file cannot be written or read.
     * @throws InterruptedException if this thread is interrupted.
     */
    public double catchUp() throws RunException, IOException, InterruptedException
    {
        final long lastTxid = committedTxid();
        if (0 == lastTxid)
        {
            throw new RunException(ExitCodes.CORRUPTION, "there is nothing to catch up with: " + marketName(0) +
                " has no frames");
        }

        try (ReaderProcess readers = new ReaderProcess(processes, directories, marketName(0), 1, 0, lastTxid))
        {
            readers.begin();
            final ReadResult result = readers.result();

            return result.frames() * 1e9 / result.timeNs();
        }
    }

    /** Returns the last committed txid of the first market. */
    public long committedTxid()
    {
        return cluster.markets(OWNER).stream()
            .filter((market) -> marketName(0).equals(market.name()))
            .mapToLong(NodeStatus.Market::committedTxid).findFirst().orElse(0);
    }

    /** Returns the name of the market with the given index, starting at 0. */
    public static String marketName(final int index)
    {
        return String.format(Locale.ROOT, "BENCH-%05d", index);
    }
}
