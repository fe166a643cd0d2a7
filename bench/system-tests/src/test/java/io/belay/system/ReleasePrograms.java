package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.STORE;
import static io.belay.system.Release.BTC;
import static io.belay.system.ReleaseLedger.ORDERS;
import static io.belay.system.ReleaseLedger.TRADES;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.belay.driver.BelayDriver;
import io.belay.driver.DriverConfig;
import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.runner.Replica;
import io.belay.transport.UdpPorts;

/** Runs the programs of a {@link Release} in another process. Results map the name of each program to its output. */
final class ReleasePrograms
{
    private ReleasePrograms()
    {
    }

    /**
     * Runs all clients and readers against nodes and services of this version. Each program continues with the data that the
     * previous ones have left.
     *
     * @param classPath for the programs and the Redis gateway.
     */
    static Map<String, String> runClients(final Release release, final String classPath, final Path directory) throws IOException
    {
        final String alphaClients = "127.0.0.1:" + UdpPorts.free();
        final String betaClients = "127.0.0.1:" + UdpPorts.free();
        try (Cluster cluster = Cluster.withDriver(directory))
        {
            final String driver = cluster.aeronDirectory();
            cluster.with("belay.markets", String.join(",", BTC, ORDERS, TRADES)).withStore(STORE, "second")
                .with("belay.node.alpha.clients", alphaClients).with("belay.node.beta.clients", betaClients)
                .with("belay.replica.timeout", "60s").startNodes();

            final List<List<String>> programs = new ArrayList<>();
            programs.add(List.of("Trader", driver, ALPHA));
            if (release.isAtLeast(Release.SECOND))
            {
                final String remote = cluster.closeLater(BelayDriver.launch(DriverConfig.embedded())).aeronDirectoryName();
                programs.add(List.of("RemoteTrader", remote, alphaClients, betaClients));
                programs.add(List.of("Follower", driver, remote, cluster.machine().serveReaders(),
                    directory.resolve("copy").toString()));
            }

            if (release.isAtLeast(Release.THIRD))
            {
                cluster.stores().serve(ALPHA);
                programs.add(List.of("HeldTrader", driver, BETA));
                programs.add(List.of("StoreUser", driver, STORE));
            }

            if (release.isAtLeast(Release.FOURTH))
            {
                cluster.closeLater(Replica.start(ReleaseLedger.replicaAt(driver, ALPHA), ReleaseLedger.newLedger(release)));
                final Child redis = cluster.closeLater(Child.belayOn(classPath, "redis",
                    "--config", cluster.file(ALPHA).toString(), "--listen", "0", "--read-markets", BTC, "--write-markets", BTC,
                    "--password-file", Release.privateFile(directory, release.lines("redis-users.txt")).toString()));
                programs.add(List.of("BatchTrader", driver, BETA));
                programs.add(List.of("ShardUser", driver, STORE));
                programs.add(List.of("LedgerUser", driver));
                programs.add(
                    List.of("RedisUser", redis.awaitLine("READY").output().replaceAll("(?s).*address=\\S+:(\\d+).*", "$1")));
            }

            return run(classPath, programs);
        }
    }

    /** Runs one program, given as its main class and arguments, and returns its output. */
    static String run(final String classPath, final String... program)
    {
        return run(classPath, List.of(List.of(program))).get(program[0]);
    }

    private static Map<String, String> run(final String classPath, final List<List<String>> programs)
    {
        final String[] args = programs.stream().map((program) -> String.join("\n", program)).toArray(String[]::new);
        final Map<String, String> outputs = new LinkedHashMap<>();
        try (Child child =
            Child.start(Child.javaOn(classPath, ReleaseProgramsMain.class.getName(), args).redirectErrorStream(true)))
        {
            assertEquals(0, child.awaitExit(), child::output);
            Stream.of((child.output() + "\n").split("(?m)^" + ReleaseProgramsMain.HEADING, -1)).skip(1)
                .map((section) -> section.replaceAll("(?m)^belay: .*\n", "")) // A node's log messages may change.
                .map((section) -> section.split("\n", 2)).forEach((section) -> outputs.put(section[0], section[1]));
            assertEquals(programs.size(), outputs.size(), child::output);
        }

        return outputs;
    }
}
