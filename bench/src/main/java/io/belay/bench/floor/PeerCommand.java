package io.belay.bench.floor;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.belay.bench.load.LoadException;
import io.belay.bench.process.JavaCommand;
import io.belay.bench.process.Pauser;
import io.belay.support.child.Jvm;

/**
 * Builds the command line of a peer system that Belay is compared with. The peers are packaged separately and are not on the
 * product's class path.
 */
public final class PeerCommand
{
    /** System property that overrides the location of the peers' jar. */
    public static final String JAR_PROPERTY = "belay.peers.jar";

    private static final String JAR = "peers/target/peers/belay-peers.jar";

    /** The flags of Aeron's own benchmarks, with a heap sized for small machines. */
    private static final List<String> CLUSTER_FLAGS = List.of(
        "-Xms2g",
        "-Xmx2g",
        "-XX:+AlwaysPreTouch",
        "-XX:+UseParallelGC",
        "-XX:+UnlockDiagnosticVMOptions",
        "-XX:GuaranteedSafepointInterval=300000",
        "-Djava.net.preferIPv4Stack=true",
        "-Dagrona.disable.bounds.checks=true");

    private static final List<String> CLUSTER_TIMEOUT_FLAGS = List.of(
        "-Daeron.archive.connect.timeout=3600s",
        "-Daeron.cluster.session.timeout=3600s",
        "-Daeron.cluster.leader.heartbeat.timeout=3600s",
        "-Daeron.cluster.startup.canvass.timeout=7200s");

    /** The flags of BookKeeper's own start script. */
    private static final List<String> BOOKKEEPER_FLAGS = List.of(
        "-Xms2g",
        "-Xmx2g",
        "-XX:MaxDirectMemorySize=2g",
        "-XX:+UseG1GC",
        "-XX:MaxGCPauseMillis=10",
        "-XX:+ParallelRefProcEnabled",
        "-Djava.net.preferIPv4Stack=true",
        "-Dio.netty.leakDetectionLevel=disabled");

    private PeerCommand()
    {
    }

    /**
     * Returns the path of the peers' jar, by default in the source tree of this build.
     *
     * @throws LoadException with instructions for building the jar, if it is missing.
     */
    public static Path jar()
    {
        final String named = System.getProperty(JAR_PROPERTY);
        final Path jar = null == named ? JavaCommand.benchDirectory().resolve(JAR) : Path.of(named);
        if (!Files.exists(jar))
        {
            throw new LoadException("the systems to compare with are not built: " + jar +
                " is missing; build it with scripts/belay bench compare or mvn package");
        }

        return jar;
    }

    /**
     * Returns the command for a peer, with the JVM flags that its own project uses.
     *
     * @param jar    the peers' jar.
     * @param system the system's name in the {@link io.belay.bench.load.ChildSpec}.
     */
    public static List<String> of(final Path jar, final String system)
    {
        final List<String> command = new ArrayList<>();
        command.add(Jvm.JAVA);
        command.addAll(system.startsWith("aeron-cluster") ? CLUSTER_FLAGS : BOOKKEEPER_FLAGS);
        command.add("--sun-misc-unsafe-memory-access=allow"); // As for Belay. Netty would otherwise use slower buffers.
        command.add("-jar");
        command.add(jar.toString());

        return command;
    }

    /** Returns the command of {@link #of} with timeouts that tolerate a pause. */
    public static List<String> pausable(final Path jar, final String system)
    {
        final List<String> command = of(jar, system);
        command.addAll(1, Pauser.TIMEOUT_FLAGS);
        command.addAll(1, system.startsWith("aeron-cluster") ? CLUSTER_TIMEOUT_FLAGS : List.of());

        return command;
    }
}
