package io.belay.bench.process;

import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import io.belay.cli.Belay;
import io.belay.support.child.Jvm;

/**
 * How to start {@code belay} once more: the same Java, the same flags, the same classes.
 */
public final class JavaCommand
{
    /** Flags that bind a port or a file, and so cannot be shared; and one that only benchmarks know, which a node refuses. */
    private static final List<String> PRIVATE_FLAGS = List.of(
        "-agentlib:", "-agentpath:", "-javaagent:", "-Xlog:", "-Xloggc:", "-Xrunjdwp", "-XX:StartFlightRecording",
        "-XX:FlightRecorderOptions", "-Dcom.sun.management.", "-Djava.class.path",
        "-Dbelay.peers.jar");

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
     * @return the command that this process was started with.
     */
    public static JavaCommand ofThisProcess()
    {
        final JavaCommand java = new JavaCommand(
            Jvm.JAVA,
            ManagementFactory.getRuntimeMXBean().getInputArguments(),
            System.getProperty("java.class.path"));
        final String archive = System.getProperty("test.class.archive");

        return null == archive ? java : java.from(Path.of(archive));
    }

    /** The directory {@code bench} of the sources that this was built in, or the working directory if it was installed. */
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
            throw new IllegalStateException("cannot tell where this program is", ex);
        }
    }

    /**
     * Archives are of one build, and hold the classes of jars that come first.
     *
     * @param archive which may not be there, with the names of its jars in a file {@code .path} beside it.
     * @return a command that starts sooner, or this one.
     */
    JavaCommand from(final Path archive)
    {
        try
        {
            final Set<String> places = new LinkedHashSet<>(places(Files.readString(Path.of(archive + ".path"))));
            final boolean isOld = places.stream().anyMatch(
                (jar) -> new File(jar).lastModified() > archive.toFile().lastModified());
            places.addAll(places(classPath));

            return isOld ? this :
                with(List.of("-XX:SharedArchiveFile=" + archive, "-XX:+UnlockDiagnosticVMOptions",
                    "-XX:-BytecodeVerificationRemote"), String.join(File.pathSeparator, places));
        }
        catch (final IOException ignore)
        {
            return this;
        }
    }

    private static List<String> places(final String classPath)
    {
        return Stream.of(classPath.split(File.pathSeparator, -1)).filter((place) -> !place.isEmpty()).toList();
    }

    /**
     * @return where it finds classes.
     */
    public String classPath()
    {
        return classPath;
    }

    /**
     * @param more        flags, which win over those of this process.
     * @param otherwhere the same classes in another place.
     * @return a command that is otherwise the same.
     */
    public JavaCommand with(final List<String> more, final String otherwhere)
    {
        final List<String> all = new ArrayList<>(flags);
        all.addAll(more);

        return new JavaCommand(java, all, otherwhere);
    }

    /** Returns this command with further flags, which win over the earlier ones. */
    public JavaCommand withFlags(final List<String> more)
    {
        return with(more, classPath);
    }

    /** Returns this command with timeouts that tolerate {@link RunProcesses#pause}. */
    public JavaCommand pausable()
    {
        return withFlags(Pauser.TIMEOUT_FLAGS);
    }

    /**
     * @param arguments of {@code belay}.
     * @return the whole command.
     */
    public List<String> with(final List<String> arguments)
    {
        final List<String> command = javaAndFlags();

        // Opens and exports stand in the manifest of the assembled jar, and count only with -jar.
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
     * Returns the whole command of a {@code belay} that exits when this process does.
     *
     * @param arguments of {@code belay}.
     * @param leftovers directories that it deletes then.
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
     * @param main      class to run in place of {@code belay}.
     * @param arguments of it.
     * @return the whole command.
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
            if (PRIVATE_FLAGS.stream().noneMatch(flag::startsWith))
            {
                command.add(flag);
            }
        }

        return command;
    }
}
