package io.belay.bench.build;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A system with nothing but a shell, a few small tools, and the programs that a test puts there. It holds a copy of the
 * scripts in a project of their own, so that they can build and install without touching this one.
 */
final class FakeSystem
{
    /** A script for {@code mvn} that creates what the scripts expect of a successful build. */
    static final String BUILD = """
        mkdir -p bench/target/belay
        echo built >bench/target/belay/belay.jar
        echo 'built by Maven'
        mkdir -p bench/jmh/target bench/peers/target bench/crash/target bench/site/target bench/simulator/target""";

    private static final List<String> SMALL_TOOLS = List.of(
        "sh", "sed", "awk", "find", "grep", "sort", "paste", "cat", "rm", "mv", "cp", "mkdir", "touch", "dirname", "readlink",
        "flock", "env", "sleep", "date");

    private final Path root;
    private final Map<String, String> environment = new TreeMap<>();

    FakeSystem(final Path root) throws IOException
    {
        this.root = root;
        Files.createDirectories(bin());
        for (final String tool : SMALL_TOOLS)
        {
            executable(bin().resolve(tool), "exec " + found(tool) + " \"$@\"");
        }

        for (final String file : List.of(
            "scripts/launch.sh", "scripts/setup.sh", "scripts/belay", "scripts/belay-sim", "scripts/test", "scripts/mvnw",
            "scripts/class-archive.sh", "scripts/modules.sh", "scripts/test-summary.awk", ".ci/run", ".ci/allowed-skips.txt"))
        {
            final Path copy = project().resolve(file);
            Files.createDirectories(copy.getParent());
            Files.copy(Repository.root().resolve(file), copy);
            Files.setPosixFilePermissions(copy, PosixFilePermissions.fromString("rwxr-xr-x"));
        }

        for (final String source : List.of("pom.xml", ".mvn/jvm.config", "a/pom.xml", "a/src/main/A.java",
            "engine/b/pom.xml", "engine/b/src/main/B.java", "bench/peers/pom.xml", "bench/peers/src/main/P.java"))
        {
            Files.createDirectories(project().resolve(source).getParent());
            Files.writeString(project().resolve(source), "");
        }

        environment.put("PATH", bin().toString());
        environment.put("LOG", log().toString());
        environment.put("JVM_FOLDER", root.resolve("jvm").toString());
    }

    Path project()
    {
        return root.resolve("project");
    }

    FakeSystem with(final String variable, final String value)
    {
        environment.put(variable, value);

        return this;
    }

    /** Installs a program that logs its name and arguments, and then runs the script. With --version, it prints $VERSION. */
    FakeSystem program(final String name, final String script)
    {
        return executable(bin().resolve(name),
            "case $* in *--version) echo \"$VERSION\"; exit ;; esac\necho \"" + name + " $*\" >>\"$LOG\"\n" + script);
    }

    /** Writes a file of the project. */
    Path file(final String name, final String text)
    {
        write(project().resolve(name), text);

        return project().resolve(name);
    }

    /** Adds a module to the project, with one dependency and a test class that is named after the artifact. */
    void module(final String module, final String artifact, final String dependency)
    {
        file(module + "/pom.xml",
            "  <artifactId>" + artifact + "</artifactId>\n      <artifactId>" + dependency + "</artifactId>\n");
        file(module + "/src/test/java/x/" + artifact + "Test.java", "");
    }

    /** Installs a JDK of the given version, whose java only logs its arguments. */
    Path javaHome(final String name, final String version)
    {
        final Path home = root.resolve(name);
        executable(home.resolve("bin/java"), "echo \"" + name + " $*\" >>\"$LOG\"");
        executable(home.resolve("bin/javac"), "");
        write(home.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");

        return home;
    }

    Process start(final Path directory, final String... command) throws IOException
    {
        final ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
        builder.environment().clear();
        builder.environment().putAll(environment);

        return builder.start();
    }

    /** Runs a command, and waits for it to exit. */
    Outcome run(final String... command) throws IOException, InterruptedException
    {
        final Process process = start(root, command);
        process.getOutputStream().close();
        final String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        final String err = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);

        return new Outcome(process.waitFor(), out, err);
    }

    /** Returns the logged command lines, oldest first. */
    List<String> calls() throws IOException
    {
        return Files.exists(log()) ? new ArrayList<>(Files.readAllLines(log())) : List.of();
    }

    String lastCall() throws IOException
    {
        final List<String> calls = calls();

        return calls.get(calls.size() - 1);
    }

    record Outcome(int exitCode, String out, String err)
    {
    }

    private Path bin()
    {
        return root.resolve("bin");
    }

    private Path log()
    {
        return root.resolve("calls.log");
    }

    private static Path found(final String tool)
    {
        for (final String place : List.of("/bin", "/usr/bin"))
        {
            if (Files.isExecutable(Path.of(place, tool)))
            {
                return Path.of(place, tool);
            }
        }

        throw new IllegalStateException("this machine has no " + tool);
    }

    private FakeSystem executable(final Path path, final String script)
    {
        write(path, "#!/bin/sh\n" + script + "\n");
        try
        {
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }

        return this;
    }

    private static void write(final Path path, final String text)
    {
        try
        {
            Files.createDirectories(path.getParent());
            Files.writeString(path, text);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }
}
