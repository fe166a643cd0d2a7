package io.belay.system;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

import io.belay.support.child.ChildProcess;
import io.belay.support.child.Jvm;
import io.belay.transport.Await;

/**
 * A {@link ChildProcess} for tests: it keeps all output and turns failures into assertion errors. Most are JVMs with the class
 * path of the tests, which exit with this one.
 */
public final class Child implements AutoCloseable
{
    /** Before each line of a service's standard error. */
    private static final Pattern TIME = Pattern.compile("^\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z (?=\\S+: )");
    private static final long EXIT_TIMEOUT_MS = 100_000;

    private final List<String> lines = new ArrayList<>();
    private final ChildProcess process;

    private Child(final ProcessBuilder builder) throws IOException
    {
        process = ChildProcess.start("child", builder, ChildProcess.END, null, this::onLine);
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
        return unchecked(() -> new Child(builder));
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
        final List<String> command = Jvm.small(classPath, main, args);
        command.addAll(1, ClassArchive.flags(classPath));

        return new ProcessBuilder(command);
    }

    private void onLine(final String line)
    {
        synchronized (lines)
        {
            lines.add(TIME.matcher(line).replaceFirst(""));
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
        unchecked(() ->
        {
            process.signal(name);

            return null;
        });
    }

    /** As kill -9. */
    void kill()
    {
        close();
        awaitExit();
    }

    /** As SIGTERM, and no more: the pipe stays open. */
    public int terminate()
    {
        if (isAlive())
        {
            ProcessHandle.of(pid()).ifPresent(ProcessHandle::destroy);
        }

        return awaitExit();
    }

    /** Until it has ended and all that it said was read. */
    public int awaitExit()
    {
        assertTrue(unchecked(() -> process.awaitExit(EXIT_TIMEOUT_MS)), () -> "process " + pid() + " does not end: " + output());

        return process.exitCode();
    }

    @Override
    public void close()
    {
        try
        {
            process.kill();
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt(); // It was killed, and only the wait was cut short.
        }
    }

    private interface Call<T>
    {
        T call() throws IOException, InterruptedException;
    }

    private static <T> T unchecked(final Call<T> call)
    {
        try
        {
            return call.call();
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
}
