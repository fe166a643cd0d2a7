package io.belay.bench.peers;

import java.lang.management.ManagementFactory;
import java.util.LinkedHashMap;
import java.util.Map;

import io.belay.bench.kv.Workload;
import io.belay.bench.load.ChildSpec;
import io.belay.bench.load.CompletionListener;
import io.belay.bench.load.LoadException;
import io.belay.bench.load.Target;
import io.belay.bench.process.ChildMain;
import io.belay.bench.process.LoadProcess;
import io.belay.bench.result.BenchJson;
import io.belay.bench.result.ChangeGoals;
import io.belay.bench.result.ClusterThreads;
import io.belay.bench.result.FollowerGoals;
import io.belay.bench.result.Goals;

/**
 * The child process that runs one peer system and generates its load. The {@link ChildSpec} selects the system:
 * {@code aeron-cluster-0}, {@code -1} or {@code -2} (the file sync level) with a suffix of {@link ClusterThreads},
 * {@code bookkeeper}, {@code etcd-1} or {@code -3} (the number of members), or the Aeron Cluster failover benchmark.
 */
public final class PeersMain
{
    private static final String CLUSTER = Goals.CLUSTER_PREFIX;

    private PeersMain()
    {
    }

    public static void main(final String[] args) throws InterruptedException
    {
        final ChildSpec spec = BenchJson.ofLine(args[0], ChildSpec.class);
        if (ChangeGoals.CLUSTER.equals(spec.system()) || FollowerGoals.CLUSTER.equals(spec.system()))
        {
            ChildMain.run((parent) -> System.out.println(ChildMain.DONE + BenchJson.line(ClusterFailover.run(spec))),
                spec.data(), spec.shared());
        }
        else
        {
            LoadProcess.run(args, PeersMain::connect);
        }
    }

    private static Target connect(final ChildSpec spec, final CompletionListener answers) throws InterruptedException
    {
        final String system = ClusterThreads.withoutSuffix(spec.system());

        return switch (system)
        {
            case CLUSTER + "0", CLUSTER + "1", CLUSTER + "2" ->
                new AeronClusterPeer(Integer.parseInt(system.substring(CLUSTER.length())), spec, answers);
            case "bookkeeper" -> new BookKeeperPeer(spec, answers);
            case Workload.ETCD + "-1", Workload.ETCD + "-3" -> new EtcdPeer(spec, answers);
            default -> throw new LoadException("unknown peer system '" + spec.system() + "'");
        };
    }

    /** Returns the settings that are reported for every peer. */
    static Map<String, String> commonSettings(final String version)
    {
        final Map<String, String> settings = new LinkedHashMap<>();
        settings.put("version", version);
        settings.put("JVM", System.getProperty("java.vm.name") + " " + System.getProperty("java.version"));
        settings.put("JVM flags", String.join(" ", ManagementFactory.getRuntimeMXBean().getInputArguments()));

        return settings;
    }
}
