package io.belay.bench.build;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.belay.fixture.ClassArchive;
import io.belay.support.child.ChildProcess;
import io.belay.support.child.Jvm;
import io.belay.transport.UdpPorts;
import org.agrona.IoUtil;

/**
 * A Bash session in a directory that stands in for a checkout. Its {@code scripts/belay} runs the assembled product without ever
 * starting a build. In commands and files, the manual's directories and ports are replaced with private ones.
 */
public final class Terminal implements AutoCloseable
{
    /** {@code belay dev} starts four stages of JVMs one after the other, which can take two minutes beside other tests. */
    public static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(4);

    private static final Pattern DIRECTORY_OR_PORT = Pattern.compile("(?:/tmp|/dev/shm)(?=/belay)|localhost:\\d+");
    private static final Pattern JOB_NOTICE = Pattern.compile("(?m)^bash: line \\d+: +\\d+ (Killed|Terminated).*\n");
    private static final String STATUS_PREFIX = "exit status ";

    private final Path directory;
    private final Path sharedMemory;
    private final Map<String, String> replacements = new HashMap<>();
    private final ChildProcess shell;
    private int commandCount;

    /** A command that has returned to the prompt. The output of a background job keeps growing. */
    public record Result(int exitStatus, Path outputFile)
    {
        /** Returns standard output and standard error so far, without the shell's notices about jobs. */
        public String output()
        {
            try
            {
                return JOB_NOTICE.matcher(new String(Files.readAllBytes(outputFile), StandardCharsets.UTF_8)).replaceAll("");
            }
            catch (final IOException ex)
            {
                throw new UncheckedIOException(ex);
            }
        }

        /** Returns the output and the logs of {@code belay dev}, which show why a cluster is not ready. */
        public String outputAndDevLogs()
        {
            final StringBuilder text = new StringBuilder(output());
            try (Stream<Path> files = Files.list(outputFile.getParent()))
            {
                for (final Path log : files.map((each) -> each.resolve("dev.log")).filter(Files::exists).toList())
                {
                    text.append(Files.readString(log));
                }
            }
            catch (final IOException ex)
            {
                text.append(ex);
            }

            return text.toString();
        }
    }

    public Terminal(final Path directory) throws IOException
    {
        this.directory = directory;
        sharedMemory = Files.createTempDirectory(Path.of("/dev/shm"), "manual-");
        replacements.put("/tmp", directory.toString());
        replacements.put("/dev/shm", sharedMemory.toString());

        final Path root = Repository.root();
        saveScript("scripts/belay",
            ". \"$CHECKOUT/scripts/launch.sh\"\nlaunch \"$CHECKOUT/bench/target/belay/belay.jar\" \"$@\"");
        saveScript("bin/java", "exec \"$JAVA\" $JAVA_OPTS \"$@\"");

        final ProcessBuilder builder = new ProcessBuilder("bash").directory(directory.toFile()).redirectErrorStream(true);
        final Map<String, String> environment = builder.environment();
        environment.keySet().retainAll(List.of("PATH"));
        environment.merge("PATH", directory.resolve("bin").toString(), (path, bin) -> bin + File.pathSeparator + path);
        environment.putAll(Map.of(
            "HOME", directory.toString(), "CHECKOUT", root.toString(), "JAVA", Jvm.JAVA,
            // The user's name decides Aeron's default directory, which other tests must not share.
            "JAVA_OPTS", String.join(" ", Jvm.QUICK_START_FLAGS) + " -Duser.name=" + sharedMemory.getFileName(),
            "JVM_OPTS", ClassArchive.flagsForJar(root.resolve("bench/target/belay/belay.jar"))));
        shell = ChildProcess.start("bash", builder, ChildProcess.END, null, null);
    }

    /** Replaces the manual's directories and ports with those of this session. */
    String localise(final String text)
    {
        return DIRECTORY_OR_PORT.matcher(text).replaceAll((found) ->
            Matcher.quoteReplacement(replacements.computeIfAbsent(found.group(), (address) -> "localhost:" + UdpPorts.free())));
    }

    void save(final String name, final String content) throws IOException
    {
        final Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, localise(content));
    }

    /** Saves a shell script. One in {@code bin} replaces the program of that name. */
    public void saveScript(final String name, final String commands) throws IOException
    {
        save(name, "#!/bin/sh\n" + commands + "\n");
        Files.setPosixFilePermissions(directory.resolve(name), PosixFilePermissions.fromString("rwx------"));
    }

    /** Runs a command line, and waits until the shell is ready for the next one. */
    public Result run(final String line) throws InterruptedException
    {
        commandCount++;
        final Path outputFile = directory.resolve("output-" + commandCount);
        shell.writeLine("{ " + localise(line) + "\n} </dev/null >'" + outputFile + "' 2>&1; echo \"" + STATUS_PREFIX + "$?\"");

        String reply;
        do
        {
            reply = shell.nextLine(TIMEOUT_NS);
            assertNotNull(reply, () -> "timed out: " + line + "\n" + new Result(0, outputFile).output());
            assertNotEquals(ChildProcess.END, reply, () -> "the shell exited at: " + line + "\n" + shell.lastOutput());
        }
        while (!reply.startsWith(STATUS_PREFIX));

        return new Result(Integer.parseInt(reply.substring(STATUS_PREFIX.length())), outputFile);
    }

    /** Kills the shell and its jobs, and deletes their shared memory. */
    @Override
    public void close()
    {
        final List<ProcessHandle> jobs = ProcessHandle.of(shell.pid()).stream().flatMap(ProcessHandle::descendants).toList();
        jobs.forEach(ProcessHandle::destroyForcibly);
        shell.writeLine("wait; exit");
        try
        {
            shell.awaitExit(TimeUnit.NANOSECONDS.toMillis(TIMEOUT_NS));
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
        }
        finally
        {
            shell.close();
            IoUtil.delete(sharedMemory.toFile(), true);
        }
    }
}
