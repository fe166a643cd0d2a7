package io.belay.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.belay.bench.build.Repository;
import io.belay.node.config.ClusterConfig;
import io.belay.support.child.ChildProcess;
import io.belay.support.child.Jvm;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compiles an application against the libraries' jars, and runs it on the class path and the module path. */
class LibraryUseTest
{
    /** Skips the advice that Chronicle logs, which begins with --illegal-access=permit. */
    private static final Pattern OPTION = Pattern.compile("(?<!=permit )(--add-\\w+) (\\S+)");
    private static final String MODULES = "--add-modules ALL-DEFAULT,ALL-MODULE-PATH";
    private static final long TIMEOUT_MS = 120_000;

    @TempDir
    private static Path classes;
    private static String jars;

    @TempDir
    private Path directory;

    enum Launch
    {
        CLASS_PATH("ALL-UNNAMED"), MODULE_PATH("io.aeron.all");

        private final String option;

        Launch(final String moduleOfAgrona)
        {
            option = "--add-opens java.base/jdk.internal.misc=" + moduleOfAgrona;
        }
    }

    /** Fails if two jars share a package, or if a jar has an invalid module name or service file. */
    @BeforeAll
    static void compileApplication() throws IOException
    {
        try (Stream<Path> installed = Files.list(Repository.root().resolve("engine/cli/target/belay/lib")))
        {
            // No library depends on LMDB, whose jar "native" is not a valid module.
            final Stream<Path> dependencies =
                installed.filter((jar) -> jar.getFileName().toString().matches("(?!belay-|lmdbjava-|native-).*\\.jar"));
            jars = Stream.concat(Library.all().stream().map(Library::jar), dependencies.sorted())
                .map(Path::toString).collect(Collectors.joining(File.pathSeparator));
        }

        JdkTool.run("javac", "-proc:none", "-Xlint:all", "-Werror", "-cp", classes, "-p", jars, "-d", classes,
            "--module-source-path", "app=src/test/resources/application", "-m", "app");
    }

    @Test
    void shouldDeclareTheModuleNamesThatEarlierReleasesDerivedFromTheirFileNames() throws IOException
    {
        for (final Library library : Library.all())
        {
            try (JarFile jar = new JarFile(library.jar().toFile()))
            {
                assertEquals(library.artifact().replace('-', '.'),
                    jar.getManifest().getMainAttributes().getValue("Automatic-Module-Name"));
            }
        }
    }

    @Test
    void shouldCompileWithoutWarningsAndRunWithoutTheJarOfTheAnnotations() throws IOException, InterruptedException
    {
        final Library clock =
            Library.all().stream().filter((library) -> "belay-clock".equals(library.artifact())).findAny().orElseThrow();
        final Path jar = Files.copy(clock.jar(), directory.resolve("clock.jar"));
        final Path source = Files.writeString(directory.resolve("Main.java"), """
            import io.belay.clock.*;
            class Main {
                public static void main(String[] args) {
                    System.out.println(Hlc.millis(Hlc.of(7, 0)) + " " + Hlc.class.getAnnotations().length);
                }
            }
            """);

        JdkTool.run("javac", "-proc:none", "-Xlint:all", "-Werror", "-cp", jar, source);
        assertEquals("7 0", java(0, List.of("-cp", jar + File.pathSeparator + directory, "Main")).strip());
    }

    @ParameterizedTest
    @EnumSource
    void shouldNameTheMissingOptionAtEachEntryPoint(final Launch launch) throws IOException, InterruptedException
    {
        write(node());
        Files.write(Files.createDirectory(directory.resolve("driver")).resolve("cnc.dat"), new byte[4096]);
        // The option for the class path has no effect on the module path.
        final String options = Launch.CLASS_PATH == launch ? "" : MODULES + " " + Launch.CLASS_PATH.option;
        final String output = run(0, launch, options, "EntryPoints");
        final String expected = ": java.lang.IllegalStateException: Belay needs the JVM option " + launch.option + " ";

        assertTrue(output.contains("BelayClient.connect" + expected), output);
        assertEquals(List.of(), output.lines().filter((line) -> !line.contains(expected)).toList());
        assertFalse(Files.exists(directory.resolve("data")), "a refused call must not create files");
    }

    @Test
    void shouldRunAModularApplicationWithTheOptionThatTheErrorNames() throws IOException, InterruptedException
    {
        write(node());
        final String error = run(1, Launch.MODULE_PATH, Launch.MODULE_PATH.option, "Embedded");

        assertTrue(error.contains("Belay needs the JVM option " + MODULES), error);
        assertWorks(Launch.MODULE_PATH, MODULES + " " + Launch.MODULE_PATH.option);
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource
    void shouldNameAllOptionsForChroniclesAppenderAndACoordinator(final Launch launch) throws IOException, InterruptedException
    {
        write(node().with("belay.journal.write.mode", "QUEUE").withCoordinators(3).with("belay.coordination.member", "c1"));
        final String usual = MODULES + " " + launch.option + " ";
        final String forChronicle = run(1, launch, usual, "Embedded");
        final String forCoordinator = run(1, launch, usual + forChronicle, "Embedded");

        assertTrue(forChronicle.contains("Belay needs the JVM options --add-opens java.base/java.lang.reflect="), forChronicle);
        assertTrue(forCoordinator.contains("Belay needs the JVM option --add-opens java.base/java.util.zip="), forCoordinator);
        assertWorks(launch, usual + forChronicle + forCoordinator);
    }

    /** Agrona needs only an export, so applications that were started with that option must not be refused. */
    @Tag("slow")
    @Test
    void shouldAcceptAddExports() throws IOException, InterruptedException
    {
        write(node());

        assertWorks(Launch.CLASS_PATH, Launch.CLASS_PATH.option.replace("opens", "exports"));
    }

    @Tag("slow")
    @Test
    void shouldStartATestClusterFromTheModulePath() throws IOException, InterruptedException
    {
        final String output = run(0, Launch.MODULE_PATH, MODULES + " " + Launch.MODULE_PATH.option, "WithTestKit");

        assertTrue(output.contains("owner: alpha"), output);
    }

    private void assertWorks(final Launch launch, final String options) throws IOException, InterruptedException
    {
        final String output = run(0, launch, options, "Embedded");

        assertTrue(output.contains("append: DURABLE") && output.contains("reply: hello from PRIMARY"), output);
        assertFalse(output.matches("(?s).*(IllegalAccess|InaccessibleObject|NoClassDefFound|InInitializer).*"), output);
    }

    private static ClusterConfig node()
    {
        return ClusterConfig.pair().withMarkets(List.of("LOG", "ECHO")).with("belay.market.w", "1")
            .with("belay.market.standby", "").with("belay.driver.embedded", "true").with("belay.journal.cycle.length", "4m")
            .with("aeron.counters.buffer.length", "1m").with("belay.disk.timeout", "60s").with("belay.driver.timeout", "60s");
    }

    private void write(final ClusterConfig config) throws IOException
    {
        config.forNode(ClusterConfig.ALPHA, directory.resolve("data")).write(directory.resolve("node.properties"), List.of());
    }

    /** Runs a class of the application with the JVM options that a text names, and returns its output. */
    private String run(final int status, final Launch launch, final String options, final String main)
        throws IOException, InterruptedException
    {
        final String path = classes.resolve("app") + File.pathSeparator + jars;
        final List<String> arguments = new ArrayList<>();
        OPTION.matcher(options).results().forEach((option) -> arguments.add(option.group(1) + "=" + option.group(2)));
        arguments.addAll(
            Launch.CLASS_PATH == launch ? List.of("-cp", path, "app." + main) : List.of("-p", path, "-m", "app/app." + main));

        return java(status, arguments);
    }

    private String java(final int status, final List<String> arguments) throws IOException, InterruptedException
    {
        final ProcessBuilder builder = new ProcessBuilder(Jvm.JAVA, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")
            .directory(directory.toFile()).redirectErrorStream(true);
        builder.command().addAll(arguments);
        builder.environment().keySet().removeIf((name) -> name.matches(".*JAVA.*_OPTIONS"));
        final Path log = Files.createTempFile(directory, "java", ".log");
        try (ChildProcess process = ChildProcess.start("application", builder, ChildProcess.END, log, null))
        {
            assertTrue(process.awaitExit(TIMEOUT_MS), process::lastOutput);
            final String output = Files.readString(log);
            assertEquals(status, process.exitCode(), output);

            return output;
        }
    }
}
