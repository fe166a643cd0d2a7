package io.belay.bench.process;

import io.belay.node.cli.ExitCodes;
import io.belay.support.child.ChildProcess;
import io.belay.support.child.Jvm;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalDouble;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.DoubleStream;

/** Measures the live heap of a child JVM with a class histogram, which triggers a full GC. */
public final class LiveHeap
{
    private static final Pattern TOTAL = Pattern.compile("Total +\\d+ +(\\d+)");
    private static final long TIMEOUT_MS = TimeUnit.MINUTES.toMillis(5);
    /** The serial collector leaves dead space, which a histogram counts as int arrays, in three of four full collections. */
    private static final int COLLECTIONS = 4;

    private LiveHeap()
    {
    }

    /** Returns the size of the live objects, or nothing without a JDK's {@code jcmd}. */
    public static OptionalDouble mebibytes(final long pid) throws RunException, InterruptedException
    {
        final DoubleStream.Builder sizes = DoubleStream.builder();
        for (int i = 0; i < COLLECTIONS; i++)
        {
            measure(pid).ifPresent(sizes);
        }

        return sizes.build().min();
    }

    private static OptionalDouble measure(final long pid) throws RunException, InterruptedException
    {
        final Path jcmd = Path.of(Jvm.JAVA).resolveSibling("jcmd");
        if (!Files.isExecutable(jcmd))
        {
            return OptionalDouble.empty();
        }

        final List<String> command = List.of(jcmd.toString(), Long.toString(pid), "GC.class_histogram");
        final ChildProcess child = LineProtocol.start("jcmd", command);
        try (child)
        {
            if (!child.awaitExit(TIMEOUT_MS) || 0 != child.exitCode())
            {
                throw new RunException(ExitCodes.PRECONDITION, String.join(" ", command) + " failed: " + child.lastOutput());
            }
        }

        final Matcher total = TOTAL.matcher(child.lastOutput());

        return total.find() ? OptionalDouble.of(Double.parseDouble(total.group(1)) / (1 << 20)) : OptionalDouble.empty();
    }
}
