package io.belay.bench.compare;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.belay.bench.load.LoadException;
import io.belay.bench.process.JavaCommand;
import io.belay.bench.result.SpeedUps;
import io.belay.bench.run.Findings;

/**
 * Another build of Belay, which runs with the JVM and the JVM flags of this process.
 *
 * @param directory the directory that contains {@code belay.jar} and {@code lib}.
 */
public record Baseline(Path directory)
{
    /** Finds the build in a directory, which may also be the root of a built clone. */
    public static Baseline in(final Path named)
    {
        if (named.toString().isEmpty()) // An empty path means the current directory, which may contain this same build.
        {
            throw new LoadException("--baseline is empty: if scripts/baseline failed, see its message");
        }

        return Stream.of(named, named.resolve("bench/target/belay"))
            .filter((each) -> Files.isRegularFile(each.resolve("belay.jar")) && hasJar(each, "belay-client-"))
            .map((each) -> new Baseline(each.toAbsolutePath().normalize()))
            .findFirst()
            .orElseThrow(() -> new LoadException("--baseline: " + named + " does not contain belay.jar and " +
                "lib/belay-client-*.jar; in a git clone, use --baseline \"$(scripts/baseline)\""));
    }

    /** Records in each round if this build is not the release to which the targets for speed-ups refer. */
    public void identify(final Findings found, final int rounds)
    {
        if (!isSpeedUpReference())
        {
            IntStream.rangeClosed(1, rounds).mapToObj(SpeedUps::otherBaseline).forEach(found::add);
        }
    }

    /** Records in each round if this build is not the release to which the target for the defaults refers. */
    public void identifyForDefaults(final Findings found, final int rounds)
    {
        if (!Files.exists(directory.resolve("lib/belay-client-0.3.0.jar")))
        {
            IntStream.rangeClosed(1, rounds).mapToObj(SpeedUps::otherDefaultsBaseline).forEach(found::add);
        }
    }

    /** Jars do not name their commit, but only one release has both the version 0.2.0 and a key-value store. */
    boolean isSpeedUpReference()
    {
        return Files.exists(directory.resolve("lib/belay-kv-client-0.2.0.jar"));
    }

    /** Returns this build, or fails if it is older than replicated state machines. */
    public Baseline requireStateMachines()
    {
        if (!hasJar(directory, "belay-runner-"))
        {
            throw new LoadException("--baseline: " + directory + " has no state machines; use version 0.3.0 or later");
        }

        return this;
    }

    private static boolean hasJar(final Path build, final String prefix)
    {
        return Stream.ofNullable(build.resolve("lib").toFile().list()).flatMap(Stream::of)
            .anyMatch((jar) -> jar.startsWith(prefix));
    }

    /** Returns the command for its nodes and driver. */
    public JavaCommand nodes()
    {
        return JavaCommand.ofThisProcess().with(List.of(), directory.resolve("belay.jar").toString());
    }

    /** Returns the command that runs this build's load generator on the baseline's client library. */
    public JavaCommand client()
    {
        final JavaCommand own = JavaCommand.ofThisProcess();

        return own.with(List.of(), directory.resolve("lib/*") + File.pathSeparator + own.classPath());
    }
}
