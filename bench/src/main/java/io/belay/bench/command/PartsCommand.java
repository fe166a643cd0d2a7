package io.belay.bench.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

import io.belay.bench.process.JavaCommand;
import io.belay.bench.run.QuickOption;
import io.belay.node.cli.ExitCodes;
import io.belay.support.child.Jvm;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * The {@code belay bench parts} command: runs the JMH microbenchmarks. They run in separate processes because JMH is not on the
 * product's class path.
 */
@Command(
    name = "parts",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = "Runs JMH microbenchmarks of the components on the append path: codecs, clock, market lookup, journal with " +
        "and without fsync, and quorum.",
    footerHeading = "%nExit status:%n",
    footer = {
        "  0 success, 1 a benchmark failed or no name matched, 2 usage error,",
        "  6 the microbenchmarks are not built, 70 internal error."
    })
final class PartsCommand implements Callable<Integer>
{
    private static final String JAR = "jmh/target/parts/belay-parts.jar";
    /** JMH's options for a quick run. The property has no effect; it marks the results in JMH's JSON. */
    private static final List<List<String>> QUICK_OPTIONS = List.of(
        List.of("-wi", "1"), List.of("-w", "200ms"), List.of("-i", "2"), List.of("-r", "200ms"),
        List.of("-jvmArgsPrepend", "-Dbelay.bench.quick=true"));
    /** Typical total duration of all microbenchmarks. */
    private static final int SECONDS = 280;
    private static final int QUICK_SECONDS = 60;

    @Option(names = "--json", paramLabel = "FILE", description = "Writes the results in JMH's own JSON format.")
    private Path json;

    @Option(names = "--dir", paramLabel = "DIR",
        description = "Directory for the journals, on the disk to measure. Default: the system's temporary directory.")
    private Path directory;

    @Mixin
    private QuickOption quick;

    @Option(names = "--list", description = "Only lists the benchmarks and their parameters.")
    private boolean isList;

    @Parameters(arity = "0..*", paramLabel = "REGEX|OPTION",
        description = "Selects benchmarks by name. JMH's own options follow --, for example: -- -prof gc Codec.")
    private List<String> arguments = new ArrayList<>();

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException
    {
        final Path jar = jar();
        if (!Files.isRegularFile(jar))
        {
            spec.commandLine().getErr().println("belay bench parts: " + jar + " does not exist; in a source tree, " +
                "scripts/belay builds it on demand, or run mvn -pl bench/jmh -am package");

            return ExitCodes.PRECONDITION;
        }

        if (!isList)
        {
            print(quick.announcement(quick.isQuick() ? QUICK_SECONDS : SECONDS) +
                (arguments.isEmpty() ? "" : " This estimate is for all benchmarks with their default options."));
        }

        final Process process = new ProcessBuilder(command(jar)).inheritIO().start();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> end(process), "parts-end"));
        final int exitCode = process.waitFor();
        if (quick.isQuick() && !isList)
        {
            print(QuickOption.REMARK);
        }

        return exitCode;
    }

    private void print(final String line)
    {
        spec.commandLine().getOut().println(line);
        spec.commandLine().getOut().flush();
    }

    /** Terminates JMH and the JVMs that it forked, so that none outlives this process. */
    private static void end(final Process process)
    {
        process.descendants().forEach(ProcessHandle::destroy);
        process.destroy();
    }

    List<String> command(final Path jar)
    {
        final List<String> command = new ArrayList<>();
        command.add(Jvm.JAVA);
        if (null != directory)
        {
            command.add("-Dbelay.bench.dir=" + directory.toAbsolutePath());
        }

        if (null != json)
        {
            command.add("-Dbelay.bench.json=" + json);
        }

        command.addAll(List.of("-jar", jar.toString()));
        if (isList)
        {
            command.add("-lp");
        }

        if (quick.isQuick())
        {
            QUICK_OPTIONS.stream().filter((option) -> !arguments.contains(option.get(0))).forEach(command::addAll);
        }

        command.addAll(arguments);

        return command;
    }

    private static Path jar()
    {
        return JavaCommand.benchDirectory().resolve(JAR);
    }
}
