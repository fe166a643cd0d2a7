package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.belay.driver.BelayDriver;
import io.belay.driver.DriverConfig;
import io.belay.fixture.Child;
import io.belay.fixture.ChildMain;
import io.belay.fixture.Cluster;
import io.belay.node.RunningNode;
import io.belay.transport.UdpPorts;

/** Runs the programs of a {@link Release} as processes of their own. */
final class ReleasePrograms
{
    private ReleasePrograms()
    {
    }

    /** Trading processes and readers beside two nodes of this version; what each printed. */
    static Map<String, String> run(final Release release, final String classPath, final Path directory) throws IOException
    {
        final Map<String, String> printed = new TreeMap<>();
        final int[] ports = {UdpPorts.free(), UdpPorts.free()};
        final String ofAlpha = "127.0.0.1:" + ports[0];
        final String ofBeta = "127.0.0.1:" + ports[1];
        try (Cluster cluster = Cluster.withDriver(directory).withStore(Cluster.STORE)
            .with("belay.node.alpha.clients", ofAlpha).with("belay.node.beta.clients", ofBeta))
        {
            final RunningNode alpha = cluster.start(ALPHA);
            cluster.start(BETA);
            alpha.awaitLive(Release.BTC);
            final String driver = cluster.aeronDirectory();
            printed.put("Trader", run(classPath, "Trader", driver, ALPHA));
            if (Release.FIRST == release)
            {
                return printed;
            }

            try (BelayDriver lonely = BelayDriver.launch(DriverConfig.embedded());
                Child server = Child.belay("serve", "--aeron-dir", driver, "--listen", "127.0.0.1:0").awaitLine("READY serve"))
            {
                final String elsewhere = lonely.aeronDirectoryName();
                printed.put("RemoteTrader", run(classPath, "RemoteTrader", elsewhere, ofAlpha, ofBeta));
                final String endpoint = server.output().replaceAll("(?s).*endpoint=(\\S+).*", "$1");
                printed.put("Follower",
                    run(classPath, "Follower", driver, elsewhere, endpoint, directory.resolve("copy").toString()));
            }

            if (Release.SECOND != release)
            {
                printed.put("HeldTrader", run(classPath, "HeldTrader", driver, BETA));
                final var store = cluster.stores().serve(ALPHA);
                try (store)
                {
                    printed.put("StoreUser", run(classPath, "StoreUser", driver, Cluster.STORE));
                }
            }
        }

        return printed;
    }

    /** A program with a node inside; what it printed. */
    static String embed(final String classPath, final Path directory) throws IOException
    {
        return run(classPath, "Embedder", directory.toString(), Integer.toString(UdpPorts.free()));
    }

    /** Returns the class path on which {@link Child#belayOn} runs the commands of a release. */
    static String classPath(final Release release, final Path directory) throws IOException, URISyntaxException
    {
        final Path tests = Path.of(ChildMain.class.getProtectionDomain().getCodeSource().getLocation().toURI());

        return String.join(File.pathSeparator, release.classes(directory).toString(), tests.toString(), libraries());
    }

    /** Those of others: they are today's for old classes, too. */
    static String libraries()
    {
        return Arrays.stream(Child.classPath().split(File.pathSeparator, -1))
            .filter((path) -> path.endsWith(".jar") && !Path.of(path).getFileName().toString().startsWith("belay-"))
            .collect(Collectors.joining(File.pathSeparator));
    }

    static String run(final String classPath, final String program, final String... args) throws IOException
    {
        final Process process = Child.javaOn(classPath, program, args).redirectErrorStream(true).start();
        try (InputStream output = process.getInputStream())
        {
            return new String(output.readAllBytes(), StandardCharsets.UTF_8).lines()
                .filter((line) -> !line.startsWith("belay: ")) // A node's own words may change.
                .collect(Collectors.joining("\n", "", "\n"));
        }
        finally
        {
            process.destroyForcibly();
        }
    }
}
