package io.belay.cli.machine;

import io.belay.cli.common.ShellWords;
import io.belay.cli.journal.output.GracefulStop;
import io.belay.cli.log.ProcessLog;
import io.belay.node.NodeStatus;
import io.belay.node.Settings;
import io.belay.node.internal.LogSettings;
import io.belay.node.internal.MachineService;
import io.belay.replication.MarketDefinition;
import org.agrona.CloseHelper;
import picocli.CommandLine;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/** Supervises the services of {@code belay dev}. Their output goes to a file, and only problems go to the terminal. */
final class DevSession implements Supervisor.Listener, AutoCloseable
{
    /** The services start quickly and use little memory, at the cost of some speed. */
    private static final String JVM_FLAGS = "-XX:TieredStopAtLevel=1 -Xms16m -Xmn4m";
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(60);
    private static final int POLLS_PER_LOOKUP_CHECK = 10;

    private final DevCluster cluster;
    private final DevRegistration registration;
    private final DevCoordinators coordinators;
    private final PrintWriter file;
    private final ServiceLog log;
    private final ServiceLog out;
    private final ServiceLog err;
    private final Supervisor supervisor;
    private final Set<String> killedNodes = new HashSet<>();
    private long pollCount;

    DevSession(final DevCluster cluster, final DevRegistration registration, final CommandLine command) throws IOException
    {
        this.cluster = cluster;
        this.registration = registration;
        coordinators = new DevCoordinators(cluster);
        final LogSettings settings =
            ProcessLog.configure(Settings.load(List.of(cluster.file()), System.getenv(), new Properties()));
        file = new PrintWriter(Files.newBufferedWriter(cluster.logFile(), StandardOpenOption.CREATE, StandardOpenOption.APPEND));
        log = new ServiceLog(file, true, settings);
        out = new ServiceLog(command.getOut(), false, LogSettings.DEFAULT);
        err = new ServiceLog(command.getErr(), false, settings);
        supervisor = new Supervisor(cluster.services(),
            new ServiceLauncher(isolate(System.getenv()), cluster.driverDirectory(), settings), (service) -> true, this);
    }

    /** Returns an environment without Belay's settings. */
    static Map<String, String> isolate(final Map<String, String> inherited)
    {
        final Map<String, String> environment = new HashMap<>(inherited);
        environment.keySet().removeIf((name) -> name.matches("(?i)belay[._].*"));
        environment.merge("JVM_OPTS", JVM_FLAGS, (users, own) -> own + " " + users);
        for (final String name : List.of("JVM_OPTS", "JAVA_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"))
        {
            environment.computeIfPresent(name, (same, flags) -> flags.replaceAll("(?<!\\S)-D(belay|aeron)\\.\\S*", ""));
        }

        return environment;
    }

    void run(final GracefulStop stop) throws IOException, ServiceFailedException
    {
        for (final String node : cluster.nodes())
        {
            Files.deleteIfExists(cluster.killMarker(node));
        }
        registration.publish(cluster);

        final long startNs = System.nanoTime();
        boolean hasWarned = false;
        boolean isAnnounced = false;
        while (!stop.isRequested())
        {
            poll();
            if (!isAnnounced && supervisor.hasStarted() && cluster.isHealthy() && coordinators.allowFailover())
            {
                coordinators.close();
                isAnnounced = true;
                announce();
            }
            else if (!isAnnounced && !hasWarned && System.nanoTime() - startNs > PATIENCE_NS)
            {
                hasWarned = true;
                onProblem("WARNING the cluster is still not ready; see " + cluster.logFile());
            }
            LockSupport.parkNanos(Supervisor.POLL_INTERVAL_NS);
        }
        err.add("belay: stopping the cluster; its data stays in " + cluster.directory());
    }

    private void poll() throws IOException, ServiceFailedException
    {
        for (final String node : cluster.nodes())
        {
            final Predicate<PlannedService> ofNode = (each) -> DevCluster.belongsToNode(each) && node.equals(each.machine());
            final boolean isMarked = Files.exists(cluster.killMarker(node));
            if (isMarked && killedNodes.add(node))
            {
                log.add(node, "killed by 'belay dev kill'");
                supervisor.kill(ofNode);
            }
            else if (!isMarked && killedNodes.remove(node))
            {
                supervisor.resume(ofNode);
            }
        }

        supervisor.poll(System.nanoTime());
        if (0 == pollCount++ % POLLS_PER_LOOKUP_CHECK && registration.withdrawIfNeeded())
        {
            onProblem("WARNING " + notDefaultMessage());
        }
    }

    private String notDefaultMessage()
    {
        return "commands and programs must name this cluster's media driver, " + cluster.driverDirectory() + ", because " +
            registration.otherCluster();
    }

    private void announce()
    {
        final String belay = ServiceLauncher.displayName();
        final boolean isDefault = null == registration.otherCluster();
        final String driver = isDefault ? "" : " --aeron-dir " + cluster.driverDirectory();
        final String config = isDefault ? "" : " --config " + ShellWords.quoted(cluster.file().toString());
        final String owner = cluster.liveMarkets().values().stream().map(NodeStatus.Market::owner).findFirst().orElse("alpha");

        out.add("READY dev dashboard=http://" + cluster.addressOf(MachineService.DASHBOARD).orElseThrow().value() + "/" +
            cluster.addressOf(MachineService.REDIS).map((address) -> " redis=" + address.value()).orElse("") +
            " pid=" + ProcessHandle.current().pid() + " aeron.dir=" + cluster.driverDirectory() + " dir=" + cluster.directory());
        out.add("Try these in another terminal. Ctrl-C stops the cluster, and keeps its data.");
        cluster.openMarkets().stream().map(MarketDefinition::name)
            .filter((name) -> !cluster.firstNode().leaseReads().containsKey(name)).findFirst().ifPresent((name) ->
            {
                final String market = " --market " + ShellWords.quoted(name) + driver;
                out.add("  echo hello | " + belay + " append" + market);
                out.add("  " + belay + " read" + market + " --all --limit 1");
            });
        if (cluster.firstNode().services().contains(MachineService.KV.label()))
        {
            out.add("  " + belay + " kv put" + config + " limit/anna 100");
            cluster.addressOf(MachineService.REDIS)
                .ifPresent((redis) -> out.add("  redis-cli -p " + redis.port() + " GET limit/anna"));
        }
        out.add("  " + belay + " dev kill " + owner);
        out.add("  " + belay + " dev start " + owner);
        out.add("  " + belay + " cluster status" + config);
        out.add("The services log to " + cluster.logFile() + ".");
        if (!isDefault)
        {
            onProblem(notDefaultMessage());
        }
    }

    @Override
    public void onOutput(final String service, final String line)
    {
        log.relay(service, line);
    }

    @Override
    public void onProblem(final String message)
    {
        log.add("dev", message);
        err.add("belay: " + message);
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(coordinators, supervisor, cluster::deleteSharedMemory, log, out, err, file);
    }
}
