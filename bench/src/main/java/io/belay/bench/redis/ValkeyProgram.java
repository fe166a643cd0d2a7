package io.belay.bench.redis;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.belay.bench.load.LoadException;
import io.belay.support.child.ChildProcess;

/**
 * The executable of a Valkey or Redis server that has the command {@code WAITAOF}.
 *
 * @param version the product and its version, such as "Valkey 9.1.0".
 */
record ValkeyProgram(Path file, String version)
{
    private static final List<String> NAMES = List.of("valkey-server", "redis-server");
    /** Valkey 7.2 prints no product name. */
    private static final Pattern VERSION = Pattern.compile("(?:(\\w+) s|S)erver v=((\\d{1,4})\\.(\\d{1,4})\\S*)");
    private static final long TIMEOUT_MS = 30_000;
    private static final String REMEDY = "install Valkey, or Redis 7.2 or later (on Debian 13: apt install valkey-server; " +
        "from conda-forge: micromamba install valkey-server), and put it on the PATH or give --valkey FILE";

    /**
     * Returns the first suitable server.
     *
     * @param given the only file to try, or null to search the path.
     * @param path  the value of {@code PATH}.
     * @throws LoadException if there is none. The message says how to get one.
     */
    static ValkeyProgram find(final Path given, final String path) throws InterruptedException
    {
        final List<Path> candidates = null != given ? List.of(given) : NAMES.stream()
            .flatMap((name) -> Stream.of(path.split(File.pathSeparator, -1)).filter((directory) -> !directory.isEmpty())
                .map((directory) -> Path.of(directory, name)))
            .filter(ValkeyProgram::isProgram).toList();
        final List<String> reasons = new ArrayList<>();
        for (final Path candidate : candidates)
        {
            try
            {
                return of(candidate.toAbsolutePath());
            }
            catch (final LoadException ex)
            {
                reasons.add(ex.getMessage());
            }
        }

        throw new LoadException(
            (reasons.isEmpty() ? "neither valkey-server nor redis-server is on the PATH" : reasons.get(0)) + "; " + REMEDY);
    }

    private static boolean isProgram(final Path file)
    {
        return Files.isRegularFile(file) && Files.isExecutable(file);
    }

    private static ValkeyProgram of(final Path file) throws InterruptedException
    {
        if (!isProgram(file))
        {
            throw new LoadException(file + " is not an executable file");
        }

        try (ChildProcess child =
            ChildProcess.start("valkey", List.of(file.toString(), "--version"), ChildProcess.END, null, null))
        {
            final Matcher matcher = VERSION.matcher(child.awaitExit(TIMEOUT_MS) ? child.lastOutput() : "");
            if (!matcher.find())
            {
                throw new LoadException(file + " --version did not print the version of a Valkey or Redis server");
            }

            final String version = (null == matcher.group(1) ? "Valkey" : matcher.group(1)) + " " + matcher.group(2);
            final int major = Integer.parseInt(matcher.group(3));
            if (major < 7 || (7 == major && Integer.parseInt(matcher.group(4)) < 2))
            {
                throw new LoadException(file + " is " + version + ", which has no WAITAOF");
            }

            return new ValkeyProgram(file, version);
        }
        catch (final IOException ex)
        {
            throw new LoadException("cannot run " + file + ": " + ex.getMessage(), ex);
        }
    }
}
