package io.belay.bench.system;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * How often the threads of some processes have left their processors. Linux only.
 */
final class ContextSwitches
{
    private ContextSwitches()
    {
    }

    /** Since their start, of the threads that live; 0 where the kernel does not tell. */
    static long of(final List<Long> pids)
    {
        return pids.stream().map((pid) -> new File("/proc/" + pid + "/task").listFiles())
            .filter(Objects::nonNull).flatMap(Stream::of).mapToLong(ContextSwitches::ofThread).sum();
    }

    private static long ofThread(final File task)
    {
        try
        {
            return Files.readAllLines(task.toPath().resolve("status"), StandardCharsets.ISO_8859_1).stream()
                .filter((line) -> line.contains("_ctxt_switches:"))
                .mapToLong((line) -> Long.parseLong(line.replaceAll("\\D", ""))).sum();
        }
        catch (final IOException ex)
        {
            return 0; // It has ended meanwhile.
        }
    }
}
