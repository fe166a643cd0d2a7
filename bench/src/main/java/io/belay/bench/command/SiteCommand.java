package io.belay.bench.command;

import io.belay.bench.process.JavaCommand;
import io.belay.bench.result.BenchJson;
import io.belay.bench.run.Benchmark;
import io.belay.bench.run.Duration;
import io.belay.support.child.Jvm;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/** {@code belay bench site}. The test is a separate module and process, because it needs libraries that the product lacks. */
@Command(
    name = "site",
    header = "Runs a whole site through a sequence of ordinary events.",
    description = {
        "Sets up three machines in network namespaces with 'belay init' and 'belay up', with all features, an MTU of 1500 and " +
            "0.1 %% packet loss. Under steady load, it causes one event after another, and repairs as the runbooks say. At the " +
            "end, it destroys the site and rebuilds it from the backup. It checks the data, the recovery, the reported health " +
            "and the use of resources, and writes report.html.",
        "",
        "Needs a source tree, root, and the packages iproute2, nftables, ethtool, e2fsprogs, gcc, libc6-dev and prometheus."},
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
        "0:no check has failed, apart from the expected failures",
        "1:a check has failed",
        "2:invalid command line",
        "6:this machine cannot run the test"},
    sortOptions = false,
    mixinStandardHelpOptions = true)
public final class SiteCommand implements Callable<Integer>
{
    /** The system property that gives the test the compiler flags for its processes on a machine with few cores. */
    public static final String COMPILER_FLAGS_PROPERTY = "site.compiler.flags";

    /** The checks keep a record of every write in memory. */
    private static final int HOURS_MAX = 8;
    private static final String RELEASE = "0.3.0";

    @Option(names = "--duration", paramLabel = "TIME", defaultValue = "5m", converter = Duration.class,
        description = "Time under load, from 1m to " + HOURS_MAX + "h. Its last fifth has no events. The start and the rebuild " +
            "add about five minutes. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @Option(names = "--seed", paramLabel = "N", defaultValue = "1",
        description = "Chooses the order of the events and their machines. Default: ${DEFAULT-VALUE}.")
    private long seed;

    @Option(names = "--nodes", paramLabel = "N", defaultValue = "2",
        description = "With 2, the third machine runs only a coordinator. With 3, it runs all services and has two shards, " +
            "which overloads two cores. Default: ${DEFAULT-VALUE}.")
    private int nodes;

    @Option(names = "--followers",
        description = "Begins with a pair of version 0.3.0, and upgrades it under load. After a third of the events' time, " +
            "makes the third machine a follower, and sets belay.market.w.min=2. From 30m on, every kind of event then occurs. " +
            "Needs a git clone. The upgrade takes about six minutes of that time.")
    private boolean hasFollowers;

    @Option(names = "--only", paramLabel = "EVENT", split = ",",
        description = "Draws only these events, separated by commas, such as kill-machine,replace-disk.")
    private List<String> only = List.of();

    @Option(names = "--dir", paramLabel = "DIR",
        description = "Empty directory for the disks, the logs and the report. Default: a new directory in ./belay-out.")
    private Path directory;

    @Spec
    private CommandSpec spec;

    /**
     * The argument of the test's process.
     *
     * @param release the build with which a run with followers begins, or an empty string.
     */
    public record Plan(String sourceTree, String directory, long seconds, long seed, int nodes, List<String> only, String release)
    {
        /** Returns whether the site gets a follower. */
        public boolean hasFollowers()
        {
            return !release.isEmpty();
        }
    }

    @Override
    public Integer call() throws IOException, InterruptedException
    {
        if (duration.seconds() < 60 || duration.seconds() > TimeUnit.HOURS.toSeconds(HOURS_MAX))
        {
            throw new ParameterException(spec.commandLine(), "--duration must be from 1m to " + HOURS_MAX + "h");
        }

        if (2 != nodes && 3 != nodes)
        {
            throw new ParameterException(spec.commandLine(), "--nodes must be 2 or 3");
        }

        if (hasFollowers && 3 == nodes)
        {
            throw new ParameterException(spec.commandLine(), "--followers adds the third node itself: omit --nodes");
        }

        final Path bench = JavaCommand.benchDirectory().toAbsolutePath();
        final Path jar = bench.resolve("site/target/site/belay-site.jar");
        if (!Files.isRegularFile(jar))
        {
            throw new IOException(jar + " does not exist: run scripts/belay bench site in a source tree, which builds it");
        }

        final Path out = null == directory ? Benchmark.newDirectory(spec.name()) : directory;
        final Plan plan = new Plan(bench.getParent().toString(), out.toAbsolutePath().normalize().toString(),
            (long)duration.seconds(), seed, nodes, only, hasFollowers ? buildRelease(bench.getParent()) : "");

        // The process exits when its standard input closes, and so does not outlive this one. In a session of its own, it
        // can change its share of the CPUs without affecting the terminal.
        final List<String> flags = compilerFlags(bench.resolve("site/compiler-directives.json"));
        final List<String> command = new ArrayList<>(List.of("setsid", Jvm.JAVA, "-Xmx3g", "-Xmn32m", "-XX:+UseSerialGC"));
        command.addAll(flags);
        command.addAll(List.of("-D" + COMPILER_FLAGS_PROPERTY + "=" + String.join(" ", flags),
            "-Dchronicle.analytics.disable=true", "-jar", jar.toString(), BenchJson.line(plan)));

        return new ProcessBuilder(command).inheritIO().redirectInput(ProcessBuilder.Redirect.PIPE).start().waitFor();
    }

    /**
     * Returns the flags that limit C2 to AES-GCM and SHA-256. Only C2 uses the CPU's instructions for them, without which a full
     * datagram takes 30 times as long. The JVM would announce the directives on standard output.
     */
    private static List<String> compilerFlags(final Path directives)
    {
        return directives.toString().contains(" ") ? List.of("-XX:TieredStopAtLevel=1") : // JAVA_OPTS has no quoting.
            List.of("-XX:TieredStopAtLevel=4", "-XX:+UnlockDiagnosticVMOptions", "-XX:CompilerDirectivesFile=" + directives,
                "-XX:-DisplayVMOutput", "-XX:-C1ProfileCalls", "-XX:-C1ProfileBranches", "-XX:-C1ProfileCheckcasts",
                "-XX:TypeProfileLevel=0");
    }

    /** Builds version 0.3.0 unless that has been done before, and returns the directory of the build. */
    private static String buildRelease(final Path sourceTree) throws IOException, InterruptedException
    {
        final Process script = new ProcessBuilder(sourceTree.resolve("scripts/baseline").toString(), RELEASE)
            .redirectError(ProcessBuilder.Redirect.INHERIT).start();
        final String directory = new String(script.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        if (0 != script.waitFor())
        {
            throw new IOException("--followers needs version 0.3.0, but 'scripts/baseline " + RELEASE + "' has failed");
        }

        return directory;
    }
}
