package io.belay.bench.process;

import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import io.belay.cli.Belay;
import io.belay.support.child.Jvm;

/**
 * Builds command lines that start another {@code belay} process with the same Java executable, JVM flags and class path.
 */
public final class JavaCommand
{
    /**
     * Flags that child processes must not inherit: those that bind a port or a file, and a benchmark property that a node would
     * reject.
     */
    private static final List<String> PRIVATE_FLAGS = List.of(
        "-agentlib:", "-agentpath:", "-javaagent:", "-Xlog:", "-Xloggc:", "-Xrunjdwp", "-XX:StartFlightRecording",
        "-XX:FlightRecorderOptions", "-Dcom.sun.management.", "-Djava.class.path",
        "-Dbelay.peers.jar");
    private static final String QUIET_CLASS_ARCHIVE = "-Xlog:cds*=off,aot*=off";

    private final String java;
    private final List<String> flags;
    private final String classPath;

    JavaCommand(final String java, final List<String> flags, final String classPath)
    {
        this.java = java;
        this.flags = List.copyOf(flags);
        this.classPath = classPath;
    }

    /**
     * Returns the command with which this process was started.
     */
    public static JavaCommand ofThisProcess()
    {
        final JavaCommand java = new JavaCommand(
            Jvm.JAVA,
            ManagementFactory.getRuntimeMXBean().getInputArguments(),
            System.getProperty("java.class.path"));
        final String archive = System.getProperty("test.class.archive");
        if (null == archive)
        {
            return java;
        }

        // A soak run tests with both JIT compilers, as in production.
        final boolean isSoak = Boolean.getBoolean("belay.test.soak");

        return java.withFlags(isSoak ? List.of() : Jvm.QUICK_START_FLAGS).withArchive(Path.of(archive));
    }

    /**
     * Returns the {@code bench} directory of the source tree in which this class was built, or the working directory for an
     * installed copy.
     */
    public static Path benchDirectory()
    {
        try
        {
            Path path = Path.of(JavaCommand.class.getProtectionDomain().getCodeSource().getLocation().toURI());
            while (null != path && !path.endsWith(Path.of("bench", "target")))
            {
                path = path.getParent();
            }

            return null == path ? Path.of("") : path.getParent();
        }
        catch (final URISyntaxException ex)
        {
            throw new IllegalStateException("cannot determine the location of this program", ex);
        }
    }

    /**
     * Uses a class data sharing archive for a faster start. An archive is valid for one build only, and its jars must come first
     * on the class path. They replace the jars that are there, which include libraries that only the tests use.
     *
     * @param archive the archive, which need not exist. A file with the added suffix {@code .path} lists its jars.
     * @return a command that uses the archive, or this command if the archive is missing or stale.
     */
    JavaCommand withArchive(final Path archive)
    {
        try
        {
            final Set<String> entries = new LinkedHashSet<>(entries(Files.readString(Path.of(archive + ".path"))));
            final boolean isStale = entries.stream().anyMatch(
                (jar) -> new File(jar).lastModified() > archive.toFile().lastModified());
            entries(classPath).stream().filter((entry) -> !entry.endsWith(".jar")).forEach(entries::add);

            return isStale ? this :
                with(List.of("-XX:SharedArchiveFile=" + archive, "-XX:+UnlockDiagnosticVMOptions",
                    "-XX:-BytecodeVerificationRemote"), String.join(File.pathSeparator, entries));
        }
        catch (final IOException ignore)
        {
            return this;
        }
    }

    private static List<String> entries(final String classPath)
    {
        return Stream.of(classPath.split(File.pathSeparator, -1)).filter((entry) -> !entry.isEmpty()).toList();
    }

    /**
     * Returns the class path.
     */
    public String classPath()
    {
        return classPath;
    }

    /**
     * Returns this command with further flags and another class path.
     *
     * @param extraFlags       the flags to add, which override those of this process.
     * @param otherClassPath the class path to use.
     */
    public JavaCommand with(final List<String> extraFlags, final String otherClassPath)
    {
        // With an archive that does not match its class path, a JVM would not even use the JDK's own.
        final boolean isArchiveValid = (otherClassPath + File.pathSeparator).startsWith(classPath + File.pathSeparator);
        final List<String> all = new ArrayList<>(isArchiveValid ? flags : withoutClassArchive().flags);
        all.addAll(extraFlags);

        return new JavaCommand(java, all, otherClassPath);
    }

    /** Returns this command with further flags, which override the earlier ones. */
    public JavaCommand withFlags(final List<String> extraFlags)
    {
        return with(extraFlags, classPath);
    }

    /**
     * Returns this command with the flags that the launcher adds for one command. As in the launcher, the user's {@code JVM_OPTS}
     * and {@code JAVA_OPTS} override them.
     */
    public JavaCommand withLauncherFlags(final List<String> launcherFlags)
    {
        return withLauncherFlags(launcherFlags, System.getenv());
    }

    JavaCommand withLauncherFlags(final List<String> launcherFlags, final Map<String, String> environment)
    {
        final String options = environment.getOrDefault("JVM_OPTS", "") + " " + environment.getOrDefault("JAVA_OPTS", "");
        final int start = Collections.lastIndexOfSubList(
            flags, Stream.of(options.split("\\s+", -1)).filter((word) -> !word.isEmpty()).toList());
        final List<String> all = new ArrayList<>(flags);
        all.addAll(start < 0 ? flags.size() : start, launcherFlags);

        return new JavaCommand(java, all, classPath);
    }

    /** Returns this command with only the JDK's own class data archive. */
    public JavaCommand withoutClassArchive()
    {
        return new JavaCommand(java, flags.stream().filter((flag) ->
            !flag.startsWith("-XX:SharedArchiveFile=") && !flag.equals("-XX:+VerifySharedSpaces")).toList(), classPath);
    }

    /** Returns this command with timeouts that tolerate {@link RunProcesses#pause}. */
    public JavaCommand pausable()
    {
        return withFlags(Pauser.TIMEOUT_FLAGS);
    }

    /**
     * Returns the full command line that runs {@code belay} with the given arguments.
     */
    public List<String> with(final List<String> arguments)
    {
        final List<String> command = javaAndFlags();

        // The assembled jar's manifest has Add-Opens and Add-Exports entries, which take effect only with -jar.
        if (classPath.endsWith(".jar") && !classPath.contains(File.pathSeparator))
        {
            command.add("-jar");
            command.add(classPath);
        }
        else
        {
            command.add("-cp");
            command.add(classPath);
            command.add(Belay.class.getName());
        }

        command.addAll(arguments);

        return command;
    }

    /**
     * Returns the full command line for a {@code belay} process that exits when this process does.
     *
     * @param arguments the arguments of {@code belay}.
     * @param leftovers the directories that the child deletes if this process dies.
     */
    public List<String> asChild(final List<String> arguments, final Path... leftovers)
    {
        final List<String> command = with(List.of("child"));
        Stream.of(leftovers).forEach((directory) -> command.addAll(List.of("--delete", directory.toString())));
        command.add("--");
        command.addAll(arguments);

        return command;
    }

    /**
     * Returns the full command line that runs another main class instead of {@code belay}.
     */
    public List<String> running(final Class<?> main, final List<String> arguments)
    {
        final List<String> command = javaAndFlags();
        command.addAll(Jvm.mainArguments(classPath, main.getName(), arguments));

        return command;
    }

    private List<String> javaAndFlags()
    {
        final List<String> command = new ArrayList<>();
        command.add(java);
        for (final String flag : flags)
        {
            if (QUIET_CLASS_ARCHIVE.equals(flag) || PRIVATE_FLAGS.stream().noneMatch(flag::startsWith))
            {
                command.add(flag);
            }
        }

        return command;
    }
}
