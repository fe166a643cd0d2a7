package io.belay.bench.build;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;

import io.belay.support.child.Jvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the class paths with which the tutorial's client and reader are compiled and run. Needs the assembled
 * product. {@link ManualExamplesTest} and {@link PackageTest} run the programs against nodes.
 */
@Timeout(300)
@Tag("slow")
class TutorialClassPathTest
{
    private static final Pattern PROGRAM = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);
    private static final Pattern COMMAND = Pattern.compile(
        "^\\$ java (.*) -cp \"\\$\\(scripts/belay classpath (\\w+)\\)\" (\\w+)\\.java$", Pattern.MULTILINE);
    private static final Path PRODUCT = Repository.root().resolve("bench/target/belay");

    @TempDir
    private Path folder;

    @Test
    void shouldCompileTheProgramAgainstTheClientsJarAlone() throws IOException
    {
        final Path source = program(folder);
        final JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();

        final int code = compiler.run(null, null, null, "-proc:none", "-Xlint:all", "-Werror",
            "-cp", clientJar().toString(), "-d", folder.toString(), source.toString());

        assertEquals(0, code);
    }

    @Test
    void shouldCompileTheReaderAgainstThePrintedClassPath() throws IOException
    {
        final Matcher program = PROGRAM.matcher(Files.readString(Repository.root().resolve("engine/docs/tutorial/read.md")));
        assertTrue(program.find(), "the tutorial has a reader");
        final Path source = Files.writeString(folder.resolve("FirstRead.java"), program.group(1));

        // Chronicle's jars name others that are not needed.
        final int code = ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", "-Xlint:all,-path", "-Werror",
            "-cp", printedClassPath("reader"), "-d", folder.toString(), source.toString());

        assertEquals(0, code);
    }

    @Test
    void shouldAttemptDriverConnectionWhenRunAsDocumented() throws IOException, InterruptedException
    {
        final Process process = process(folder, printedClassPath("client"), folder.resolve("no-driver"))
            .redirectErrorStream(true).start();
        final String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertEquals(1, process.waitFor(), output);
        assertTrue(output.contains("io.belay.client.BelayException: "), output);
        assertTrue(output.contains("no-driver"), output);
        assertFalse(output.contains("Inaccessible") || output.contains("NoClassDefFound"), output);
    }

    @Test
    void shouldNeedNeitherChronicleNorTheJournal() throws IOException
    {
        final List<String> jars = List.of(classPath(clientJar()).split(" ", -1));

        for (final String jar : jars)
        {
            assertTrue(Files.exists(clientJar().resolveSibling(jar)), jar);
            assertFalse(jar.matches("(chronicle|affinity|picocli|belay-(journal|replication|node)).*"), () -> "" + jars);
        }

        assertTrue(jars.stream().anyMatch((jar) -> jar.startsWith("aeron-all-")), () -> "" + jars);
    }

    @Test
    void shouldPrintNoJarOfTheCommandsOrOfLmdbForAnyLibrary() throws IOException
    {
        for (final String library : List.of("client", "reader", "store", "runner"))
        {
            final String printed = printedClassPath(library);

            assertTrue(printed.contains("aeron-all-") && printed.contains("belay-support-"), printed);
            assertFalse(printed.matches(".*(picocli|lmdb|belay-node|/aws/).*"), printed);
        }
    }

    /** Returns the command with which the tutorial runs the program. */
    static ProcessBuilder process(final Path folder, final String classPath, final Path driver) throws IOException
    {
        program(folder);
        final List<String> command = new ArrayList<>();
        command.add(Jvm.JAVA);
        command.addAll(List.of(command().group(1).split(" ", -1)));
        command.addAll(List.of("-Daeron.dir=" + driver, "-cp", classPath, command().group(3) + ".java"));

        return new ProcessBuilder(command).directory(folder.toFile());
    }

    private static Path program(final Path folder) throws IOException
    {
        final Matcher program = PROGRAM.matcher(page());
        assertTrue(program.find(page().indexOf("`" + command().group(3) + ".java`")), "the tutorial has the client's program");

        // Outside 'belay dev', a client must name one of the nodes that share a driver.
        return Files.writeString(folder.resolve(command().group(3) + ".java"),
            program.group(1).replace("Context()", "Context().node(\"alpha\")"));
    }

    private static Path clientJar() throws IOException
    {
        try (Stream<Path> jars = Files.list(PRODUCT.resolve("lib")))
        {
            return jars.filter((jar) -> jar.getFileName().toString().startsWith("belay-client-")).findAny().orElseThrow();
        }
    }

    private static String printedClassPath(final String library) throws IOException
    {
        final String jar = PRODUCT.resolve("belay.jar").toString();
        final Process process = new ProcessBuilder(Jvm.JAVA, "-jar", jar, "classpath", library).start();

        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    }

    private static Matcher command() throws IOException
    {
        final Matcher command = COMMAND.matcher(page());
        assertTrue(command.find(), "the tutorial says how to run it");

        return command;
    }

    private static String page() throws IOException
    {
        return Files.readString(Repository.manual().resolve("tutorial/append.md"));
    }

    private static String classPath(final Path jar) throws IOException
    {
        try (JarFile file = new JarFile(jar.toFile()))
        {
            return file.getManifest().getMainAttributes().getValue("Class-Path");
        }
    }
}
