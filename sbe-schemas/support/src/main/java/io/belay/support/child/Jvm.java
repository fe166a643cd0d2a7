package io.belay.support.child;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds the command lines of child JVMs, and the class data archives that let them start faster.
 */
public final class Jvm
{
    /** The path of the {@code java} executable of this JVM. */
    public static final String JAVA = Path.of(System.getProperty("java.home"), "bin", "java").toString();

    /**
     * Flags for a JVM of a test or a demo, which would spend much of its CPU time on starting. With less inlining, C1
     * compiles much faster, and with higher thresholds it skips methods that run only during the start. A class data archive that
     * is not relocated is neither copied nor patched. The product does not use these flags, because they give up speed and some
     * address randomisation.
     */
    public static final List<String> QUICK_START_FLAGS = List.of(
        "-XX:TieredStopAtLevel=1", "-XX:C1MaxInlineSize=10", "-XX:+UseSerialGC", "-XX:-UsePerfData",
        "-XX:Tier3InvocationThreshold=1000", "-XX:Tier3MinInvocationThreshold=500", "-XX:Tier3CompileThreshold=10000",
        "-XX:+UnlockDiagnosticVMOptions", "-XX:ArchiveRelocationMode=0");

    /** The access that the product's manifest and launcher grant. The manifest applies only with {@code -jar}. */
    private static final List<String> OPENS = List.of(
        "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
        "--add-opens=java.base/java.util.zip=ALL-UNNAMED",
        "--add-opens=java.base/java.lang.reflect=ALL-UNNAMED",
        "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
        "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED",
        "--enable-native-access=ALL-UNNAMED",
        "--sun-misc-unsafe-memory-access=allow");
    private static final List<String> SMALL_FLAGS = List.of(
        "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx256m", "-XX:-UsePerfData", "-ea:io.belay...");
    private static final String INHERITED_PROPERTIES =
        "chronicle\\..*|sbe\\..*|agrona\\..*|aeron\\.counters\\..*|user\\.(language|country|extensions)";
    private static final long ARCHIVE_TIMEOUT_MS = 180_000;

    private Jvm()
    {
    }

    /** Returns the arguments, after the JVM's flags, that run a main class with the module access that Belay needs. */
    public static List<String> mainArguments(final String classPath, final String main, final List<String> arguments)
    {
        final List<String> jvmArguments = new ArrayList<>(OPENS);
        jvmArguments.addAll(List.of("-cp", classPath, main));
        jvmArguments.addAll(arguments);

        return jvmArguments;
    }

    /** Returns the command of a small JVM whose class path has the module path and the class path of this process. */
    public static List<String> small(final Class<?> main, final String... arguments)
    {
        final Stream<String> modules = Stream.ofNullable(System.getProperty("jdk.module.path"))
            .flatMap((path) -> Stream.of(path.split(File.pathSeparator)))
            .flatMap((entry) -> Files.isDirectory(Path.of(entry)) ? Stream.of(entry, entry + "/*") : Stream.of(entry));
        final String classPath = Stream.concat(modules, Stream.of(System.getProperty("java.class.path")))
            .filter((entry) -> !entry.isEmpty()).collect(Collectors.joining(File.pathSeparator));

        return small(classPath, main.getName(), arguments);
    }

    /**
     * Returns the command of a JVM that starts fast and needs little memory, with the locale and the library properties of this
     * process. The list may be changed; further flags go at index 1.
     */
    public static List<String> small(final String classPath, final String main, final String... arguments)
    {
        final List<String> command = new ArrayList<>(List.of(JAVA));
        command.addAll(SMALL_FLAGS);
        System.getProperties().stringPropertyNames().stream().filter((name) -> name.matches(INHERITED_PROPERTIES))
            .forEach((name) -> command.add("-D" + name + "=" + System.getProperty(name)));
        command.addAll(mainArguments(classPath, main, List.of(arguments)));

        return command;
    }

    /**
     * Creates or replaces a class data archive atomically, because a JVM crashes on an incomplete one.
     *
     * @param command   the command of a JVM that will use the archive, for its flags and class path. Its main class is not run.
     * @param classList the file written by {@code -XX:DumpLoadedClassList}.
     * @param archive   the file to write.
     * @throws IOException if this JVM cannot create the archive.
     */
    public static void createArchive(final List<String> command, final Path classList, final Path archive)
        throws IOException, InterruptedException
    {
        final Path temporary = archive.resolveSibling(archive.getFileName() + "." + ProcessHandle.current().pid());
        final List<String> dump = new ArrayList<>(command);
        // That flag would take precedence, and its archive would be overwritten.
        dump.removeIf((flag) -> flag.startsWith("-XX:SharedArchiveFile="));
        dump.addAll(1, List.of(
            "-Xshare:dump", "-XX:SharedClassListFile=" + classList, "-XX:SharedArchiveFile=" + temporary, "-Xlog:disable"));
        try (ChildProcess process = ChildProcess.start("class archive", dump, ChildProcess.END, null, null))
        {
            if (!process.awaitExit(ARCHIVE_TIMEOUT_MS) || 0 != process.exitCode())
            {
                throw new IOException("cannot create the class archive " + archive + ": " + process.lastOutput());
            }
        }

        Files.move(temporary, archive, StandardCopyOption.REPLACE_EXISTING);
    }
}
