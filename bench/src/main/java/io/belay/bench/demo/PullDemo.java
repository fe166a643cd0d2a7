package io.belay.bench.demo;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

import io.belay.bench.process.RunException;
import io.belay.bench.result.BenchJson;
import io.belay.journal.Sha256;
import io.belay.node.cli.ExitCodes;
import io.belay.node.config.ClusterConfig;
import io.belay.node.config.FilesKeys;
import io.belay.support.child.ChildProcess;
import org.agrona.IoUtil;

import static io.belay.bench.process.LocalCluster.NODES;
import static io.belay.bench.process.LocalCluster.OWNER;
import static io.belay.bench.process.LocalCluster.STANDBY;

/**
 * The file distribution demo: files are published at two nodes, and a third machine without a node downloads all of them.
 */
final class PullDemo extends FilesDemo
{
    /** The name of the machine that has no node. */
    private static final String THIRD = "gamma";

    private static final String MARKET = "files";
    private static final String BEFORE = "before";
    private static final String ORPHANED = "orphaned";
    private static final String AFTER = "after";
    private static final List<Sample> SAMPLES = List.of(
        new Sample(BEFORE + "/rates.csv", 2_000),
        new Sample(BEFORE + "/empty", 0),
        new Sample(BEFORE + "/2026/ticks.bin", 32 << 20),
        new Sample(ORPHANED + "/report.bin", 1_000_000),
        new Sample(AFTER + "/limits.csv", 500),
        new Sample(AFTER + "/model.bin", 3_000_000));

    private final String server = ClusterConfig.freeEndpoint();
    private final Map<String, String> addresses =
        Map.of(OWNER, ClusterConfig.freeEndpoint(), STANDBY, ClusterConfig.freeEndpoint());

    /** A sample file. The first component of its name is the directory with which it is published. */
    private record Sample(String name, int length)
    {
        boolean isInBatch(final String batch)
        {
            return name.startsWith(batch + "/");
        }
    }

    PullDemo(final DemoConfig config, final DemoConsole screen) throws RunException
    {
        super(config, screen);
    }

    @Override
    List<String> filesSettings(final String machine)
    {
        final List<String> settings = new ArrayList<>(List.of(FilesKeys.MARKET + "=" + MARKET, FilesKeys.COLD + "="));
        NODES.forEach((node) -> settings.add("belay.node." + node + ".files=" + addresses.get(node)));
        if (THIRD.equals(machine))
        {
            settings.addAll(List.of("belay.files.from=" + server, "aeron.dir=" + directories.aeron(THIRD)));
        }

        return settings;
    }

    @Override
    Verdict run() throws RunException, IOException, InterruptedException
    {
        writeSamples();
        startNodes(List.of(MARKET), List.of());
        final ChildProcess serve = cluster.launchReadServer(server);
        startFilesProcesses("market=" + MARKET);
        publish(OWNER, BEFORE);
        publish(STANDBY, ORPHANED);

        // Only the standby's files process is killed. Its node stays up, because without coordinators the owner could not
        // continue at W=1, and no further file could be published.
        await(OWNER + " has not downloaded the file published at " + STANDBY, () -> has(OWNER, ORPHANED));
        cluster.kill("files-" + STANDBY);
        IoUtil.delete(filesDirectory(STANDBY).toFile(), true);
        check("kill", !Files.exists(filesDirectory(STANDBY)),
            text("%s downloaded '%s'; its origin, 'belay files run' at %s, was " +
            "then killed (kill -9) and its files deleted", OWNER, ORPHANED, STANDBY));

        processes.awaitReady(serve);
        startThird();
        // The third machine downloads on its own. Waiting until it has caught up ensures that it learns of the last batch live.
        if (tryAwait(() -> has(THIRD, BEFORE) && has(THIRD, ORPHANED)))
        {
            publish(OWNER, AFTER);
            tryAwait(() -> has(THIRD, AFTER));
        }

        return compare();
    }

    private void writeSamples() throws IOException
    {
        final SplittableRandom random = new SplittableRandom(config.seed());
        for (final Sample sample : SAMPLES)
        {
            final byte[] bytes = new byte[sample.length()];
            random.nextBytes(bytes);
            final Path file = directories.data().resolve(sample.name());
            Files.createDirectories(file.resolveSibling(""));
            Files.write(file, bytes);
        }

        screen.step("samples", SAMPLES.size() + " files of random bytes, seed " + config.seed());
    }

    private void publish(final String node, final String batch) throws RunException, InterruptedException
    {
        processes.awaitDone(processes.start("add-" + batch,
            filesCommand(node, "files", "add", directories.data().resolve(batch).toString())), TIMEOUT_MS);
        screen.result("publish", true, "'belay files add' at " + node + ": " +
            String.join(", ", SAMPLES.stream().filter((sample) -> sample.isInBatch(batch)).map(Sample::name).toList()));
    }

    private void startThird() throws RunException, IOException, InterruptedException
    {
        Files.write(cluster.file(THIRD), List.of("belay.node=" + THIRD));
        final ChildProcess driver = cluster.startDriver(THIRD);
        final ChildProcess downloader = launchFiles(THIRD);
        processes.awaitReady(downloader);
        screen.result("download", true, text("%s has no node: 'belay files run' pid %d, media driver pid %d; learns of files " +
            "from 'belay serve' at %s", THIRD, downloader.pid(), driver.pid(), server));
    }

    /** Returns whether a machine has all files of a batch. A file becomes visible only when it is complete. */
    private boolean has(final String machine, final String batch)
    {
        return SAMPLES.stream().filter((sample) -> sample.isInBatch(batch))
            .allMatch((sample) -> Files.exists(filesDirectory(machine).resolve(sample.name())));
    }

    /** Compares the downloaded files with the originals. The published digests are not used, because they are under test too. */
    private Verdict compare() throws IOException
    {
        final List<Map<String, Object>> files = new ArrayList<>();
        int missing = 0;
        for (final Sample sample : SAMPLES)
        {
            final Path downloaded = filesDirectory(THIRD).resolve(sample.name());
            final String expected = digest(directories.data().resolve(sample.name()));
            final String found = Files.exists(downloaded) ? digest(downloaded) : "";
            missing += found.isEmpty() ? 1 : 0;
            check("check", expected.equals(found), text("%-22s %,11d bytes  %s", sample.name(), sample.length(),
                found.isEmpty() ? "missing at " + THIRD :
                "SHA-256 at " + THIRD + " " + found.substring(0, 16) + ", original " + expected.substring(0, 16)));
            files.add(BenchJson.object(
                "name", sample.name(), "bytes", sample.length(), "sha256", expected, "equal", expected.equals(found)));
        }

        final boolean isPassed =
            report("belay-demo-pull/1", BenchJson.object("missing", missing, "files", files, "seed", config.seed()));

        return Verdict.ofChecks(isPassed ? ExitCodes.OK : missing > 0 ? ExitCodes.NEGATIVE : ExitCodes.CORRUPTION,
            "the third machine has an identical copy of every file");
    }

    private static String digest(final Path file) throws IOException
    {
        return Sha256.digest(ByteBuffer.wrap(Files.readAllBytes(file))).hex();
    }
}
