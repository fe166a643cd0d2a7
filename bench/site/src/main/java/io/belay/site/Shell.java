package io.belay.site;

import io.belay.bench.command.SiteCommand;
import io.belay.bench.network.Host;
import io.belay.support.child.ChildProcess;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Runs programs on one host, with its own home directory, and without the environment of the user who runs the test. */
final class Shell
{
    /**
     * Belay starts with a small old generation, and keeps its young one. The default of 256 MiB would fill with garbage for
     * longer than the test runs, which looks like a leak. This way, a heap grows only if its live objects do.
     */
    private static final String SMALL_HEAP = "-Xms0 -XX:InitialRAMPercentage=0 ";
    /** On few cores, the C2 compilers of some 30 processes that keep restarting would leave no time for the site. */
    static final String JAVA_OPTIONS =
        (SMALL_HEAP + (CpuSharing.HAS_FEW_CORES ? System.getProperty(SiteCommand.COMPILER_FLAGS_PROPERTY, "") + " " : "") +
        System.getenv().getOrDefault("JAVA_OPTS", "")).strip();

    private static final long COMMAND_TIMEOUT_MS = 600_000;

    private final Host host;
    private final Installation installation;
    private final Path home;
    private final Timeline timeline;
    private final List<String> prefix;

    /** The exit status and the output of a command. */
    record Result(int status, String output)
    {
    }

    Shell(final Host host, final Installation installation, final Timeline timeline, final List<String> environment)
        throws IOException
    {
        this.host = host;
        this.installation = installation;
        this.timeline = timeline;
        home = installation.root().resolveSibling(host.name());
        Files.createDirectories(configFile(""));
        prefix = Stream.concat(Stream.of("setsid", "chrt", CpuSharing.HAS_FEW_CORES ? "--batch" : "--other", "0",
            "env", "-i", "PATH=" + System.getenv("PATH"), "HOME=" + home,
            "JAVA_HOME=" + System.getProperty("java.home"), "JAVA_OPTS=" + JAVA_OPTIONS), environment.stream()).toList();
    }

    Host host()
    {
        return host;
    }

    Installation installation()
    {
        return installation;
    }

    Path home()
    {
        return home;
    }

    /** Returns a file in the directory in which commands look for the configuration. */
    Path configFile(final String name)
    {
        return home.resolve(".config/belay").resolve(name);
    }

    /** Replaces a file of the configuration atomically. Only its owner can read it. */
    void writeConfigFile(final String name, final String text) throws IOException
    {
        Files.move(Files.writeString(Files.createTempFile(home, name, null), text), configFile(name),
            StandardCopyOption.ATOMIC_MOVE);
    }

    /** Starts a program whose output goes to the site's log. */
    ChildProcess start(final String name, final List<String> program, final Consumer<String> listener) throws IOException
    {
        return startWithoutLog(name, program, listener.andThen((line) -> timeline.log(host.name() + " " + name, line)));
    }

    ChildProcess startWithoutLog(final String name, final List<String> program, final Consumer<String> listener)
        throws IOException
    {
        return ChildProcess.start(name + " on " + host.name(),
            host.command(Stream.concat(prefix.stream(), program.stream()).toList()), "READY", null, listener);
    }

    /** Runs a system program that must succeed, and returns its output. */
    String run(final String... program)
    {
        return host.run("exec \"$@\"", Stream.concat(prefix.stream(), Stream.of(program)).toArray());
    }

    /** Runs a {@code belay} command that must succeed, and returns its output. */
    String belay(final String... arguments) throws IOException, InterruptedException
    {
        final Result result = tryBelay(arguments);
        if (0 != result.status())
        {
            throw new IOException("'belay " + String.join(" ", arguments) + "' on " + host.name() + " exited with status " +
                result.status() + ": " + result.output().strip());
        }

        return result.output();
    }

    Result tryBelay(final String... arguments) throws IOException, InterruptedException
    {
        final String text = "belay " + String.join(" ", arguments);
        final Queue<String> lines = new ConcurrentLinkedQueue<>();
        timeline.log(host.name() + " $", text);
        try (ChildProcess command = start(arguments[0], installation.belay(List.of(arguments)), (line) -> lines.add(line + "\n")))
        {
            if (!command.awaitExit(COMMAND_TIMEOUT_MS))
            {
                throw new IOException("'" + text + "' on " + host.name() + " did not exit: " + command.lastOutput());
            }

            return new Result(command.exitCode(), String.join("", lines));
        }
    }
}
