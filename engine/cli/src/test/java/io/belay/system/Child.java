package io.belay.system;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

import io.belay.transport.Await;

/**
 * Another JVM with the class path of the tests. It dies with this one: it watches the pipe between them.
 */
public final class Child implements AutoCloseable
{
    /** Before each line of a service's standard error. */
    private static final Pattern TIME = Pattern.compile("^\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z (?=\\S+: )");

    private final Process process;
    private final List<String> lines = new ArrayList<>();
    private final Thread reader;

    private Child(final Process process)
    {
        this.process = process;
        reader = new Thread(this::read, "output of " + process.pid());
        reader.setDaemon(true);
        reader.start();
    }

    /** A {@code belay} command. */
    public static Child belay(final String... args)
    {
        return start(classPath(), ChildMain.BELAY, args);
    }

    /** One of other classes. */
    static Child belayOn(final String classPath, final String... args)
    {
        return start(classPath, ChildMain.BELAY, args);
    }

    /** The same on a machine where no media driver runs. */
    static Child belayWithoutDriver(final Path nowhere, final String... args)
    {
        final ProcessBuilder builder = builder(classPath(), ChildMain.BELAY, args);
        builder.command().add(1, "-Daeron.dir=" + nowhere);

        return start(builder);
    }

    static Child appender(final String... args)
    {
        return start(classPath(), ChildMain.APPENDER, args);
    }

    private static Child start(final String classPath, final String main, final String... args)
    {
        return start(builder(classPath, main, args));
    }

    private static ProcessBuilder builder(final String classPath, final String main, final String... args)
    {
        final ProcessBuilder builder = javaOn(classPath, ChildMain.class.getName(), args).redirectErrorStream(true);
        builder.command().add(builder.command().size() - args.length, main);

        return builder;
    }

    static Child start(final ProcessBuilder builder)
    {
        try
        {
            return new Child(builder.start());
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** A JVM that watches nobody. */
    static ProcessBuilder java(final String main, final String... args)
    {
        return javaOn(classPath(), main, args);
    }

    static String classPath()
    {
        return ClassArchive.CLASS_PATH;
    }

    static ProcessBuilder javaOn(final String classPath, final String main, final String... args)
    {
        final List<String> command = new ArrayList<>(List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1", "-XX:CompileThresholdScaling=5", "-XX:+UseSerialGC", "-Xmx256m", "-XX:-UsePerfData",
            "-ea:io.belay...",
            "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED", "--add-opens=java.base/java.util.zip=ALL-UNNAMED",
            "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED", "--add-opens=java.base/java.lang.reflect=ALL-UNNAMED",
            "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED"));
        System.getProperties().stringPropertyNames().stream()
            .filter((name) -> name.matches(
                "chronicle\\..*|agrona\\..*|aeron\\.counters\\..*|user\\.(language|country|extensions)"))
            .forEach((name) -> command.add("-D" + name + "=" + System.getProperty(name)));
        command.addAll(ClassArchive.flags(classPath));
        command.addAll(List.of("-cp", classPath, main));
        command.addAll(List.of(args));

        return new ProcessBuilder(command);
    }

    private void read()
    {
        try (BufferedReader reader = process.inputReader(StandardCharsets.UTF_8))
        {
            for (String line = reader.readLine(); null != line; line = reader.readLine())
            {
                synchronized (lines)
                {
                    lines.add(TIME.matcher(line).replaceFirst(""));
                }
            }
        }
        catch (final IOException ex)
        {
            synchronized (lines)
            {
                lines.add("(the output ended with " + ex + ")");
            }
        }
    }

    public String output()
    {
        synchronized (lines)
        {
            return String.join("\n", lines);
        }
    }

    public Child awaitLine(final String start)
    {
        Await.until("a line " + start, () -> output().lines().anyMatch((line) -> line.startsWith(start)), this::output);

        return this;
    }

    /** One that it says each time. */
    public void awaitLines(final String start, final int count)
    {
        Await.until(count + " lines " + start,
            () -> output().lines().filter((line) -> line.startsWith(start)).count() >= count, this::output);
    }

    long pid()
    {
        return process.pid();
    }

    public boolean isAlive()
    {
        return process.isAlive();
    }

    /** Sends a signal that Java has no method for. */
    public void signal(final String name)
    {
        try
        {
            final int code = new ProcessBuilder("sh", "-c", "kill -" + name + " " + pid()).start().waitFor();
            assertEquals(0, code, () -> "kill -" + name + " " + pid());
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
            throw new AssertionError(ex);
        }
    }

    /** As kill -9. */
    void kill()
    {
        process.destroyForcibly();
        awaitExit();
    }

    /** As SIGTERM, and no more: the pipe stays open. */
    public int terminate()
    {
        process.toHandle().destroy();

        return awaitExit();
    }

    /** Until it has ended and all that it said was read. */
    public int awaitExit()
    {
        try
        {
            if (!process.waitFor(100, TimeUnit.SECONDS))
            {
                throw new AssertionError("process " + pid() + " does not end: " + output());
            }

            reader.join();

            return process.exitValue();
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
            throw new AssertionError(ex);
        }
    }

    @Override
    public void close()
    {
        process.destroyForcibly();
    }
}
