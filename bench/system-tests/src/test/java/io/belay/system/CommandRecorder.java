package io.belay.system;

import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.regex.Pattern;

import io.belay.node.cli.ExitCodes;
import org.agrona.IoUtil;

/** Writes the {@code commands.txt} of a {@link Release}, by running {@link CommandScenario} with that release's classes. */
public final class CommandRecorder
{
    /** A node shows a change only at its next refresh. */
    private static final long REFRESH_NS = TimeUnit.MILLISECONDS.toNanos(300);
    private static final Pattern UNSTABLE = Pattern.compile(String.join("|",
        // Parts of sentences, and the scenario's own names.
        "word (NODE|ORDERS|TRADES|BTC|UTC)|field W",
        // The text of 'belay files' has a counter only if it is not 0.
        "field (enqueued|[a-z]+_\\w+)",
        // Results of sampling or of timing.
        "metric belay_error_last_time_seconds|value kind (owner|ceiling)",
        ".*(conflictsByPrefix\\[]|prefix_conflicts|hotKeys\\[]|(backup\\.\\w+|counts\\[]|meanApplyNs) null).*",
        "value .*(complete\\[]|includesMovedRanges) .*"));
    /** Depends on which markets the backup has reached. */
    private static final Pattern BACKUP_HEALTH = Pattern.compile("exit .*|.* (UNKNOWN|AT RISK|at-risk)|key reasons\\[] .*");

    private final List<String> lines = new ArrayList<>();

    private CommandRecorder()
    {
    }

    /**
     * @param args the name of the release's constant, and optionally a class path to use instead of its recorded classes.
     * @throws Exception if the scenario fails; nothing is written then.
     */
    public static void main(final String[] args) throws Exception
    {
        final Release release = Release.valueOf(args[0]);
        final Path work = Files.createTempDirectory("belay-record");
        final String classPath = (args.length > 1 ? args[1] + File.pathSeparator : "") + release.classPath();
        final List<URL> urls = new ArrayList<>();
        for (final String entry : classPath.split(File.pathSeparator, -1))
        {
            urls.add(Path.of(entry).toUri().toURL());
        }

        final CommandRecorder recorder = new CommandRecorder();
        try (URLClassLoader loader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
            CommandScenario scenario =
                new CommandScenario(release, classPath, (line) -> run(loader, line), recorder::record, work))
        {
            scenario.run();
        }

        Files.write(release.file("commands.txt"), recorder.lines);
        IoUtil.delete(work.toFile(), false);
    }

    private static CommandRun run(final ClassLoader loader, final String[] args)
    {
        final ClassLoader before = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(loader);
        try
        {
            final Class<?> type = loader.loadClass(CommandRun.class.getName());
            final Object run = type.getMethod("of", String[].class).invoke(null, (Object)args);

            return new CommandRun((int)type.getMethod("code").invoke(run), (String)type.getMethod("out").invoke(run),
                (String)type.getMethod("err").invoke(run));
        }
        catch (final ReflectiveOperationException ex)
        {
            throw new IllegalStateException(ex);
        }
        finally
        {
            Thread.currentThread().setContextClassLoader(before);
        }
    }

    private void record(final String name, final boolean isRepeatable, final Function<List<String>, CommandRun> command)
    {
        if (isRepeatable)
        {
            LockSupport.parkNanos(REFRESH_NS);
        }

        final CommandRun first = command.apply(List.of());
        final CommandRun run = isRepeatable && 0 != first.code() ? command.apply(List.of()) : first; // It may have timed out.
        System.out.println(name + "\n" + run);
        final boolean isInRelease = ExitCodes.USAGE != run.code() || name.contains("--no-such-option");
        if (isInRelease)
        {
            lines.add(name);
            CommandContract.factsOf(run).stream().filter((fact) -> isStable(name, fact))
                .forEach((fact) -> lines.add("  " + fact));
        }
    }

    /** Omits what depends on the machine, the JVM or timing, and text that only people read. */
    private static boolean isStable(final String step, final String fact)
    {
        if (UNSTABLE.matcher(fact).matches())
        {
            return false;
        }

        if (step.matches("all services: (cluster )?status .*"))
        {
            return !BACKUP_HEALTH.matcher(fact).matches();
        }

        if (step.contains(": doctor "))
        {
            return fact.matches("(key|columns) .*") && !fact.matches("key checks\\[].(why|mend) .*");
        }

        return step.matches(".*: (help .*|completion|config docs|kv (heat|upgrade) (?!.*--json).*)") ? fact.startsWith("exit ") :
            !(step.contains("--print-config") && fact.startsWith("field aeron."));
    }
}
