package io.belay.bench.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Reads the counters that Linux keeps for a process in {@code /proc}. */
public final class ProcFiles
{
    private ProcFiles()
    {
    }

    /** Returns the numbers in the lines that begin with one of the keys; none if the file is missing, as after an exit. */
    public static LongStream values(final Path file, final String... keys)
    {
        try
        {
            return Files.readAllLines(file, StandardCharsets.ISO_8859_1).stream()
                .filter((line) -> Stream.of(keys).anyMatch(line::startsWith))
                .mapToLong((line) -> Long.parseLong(line.replaceAll("\\D", "")));
        }
        catch (final IOException ex)
        {
            return LongStream.empty();
        }
    }

    /** Returns the resident set size of a process in bytes, including shared pages, or -1 if it is not available. */
    public static long residentBytes(final long pid)
    {
        return values(Path.of("/proc/" + pid + "/status"), "VmRSS:").map((kibibytes) -> kibibytes * 1024).findFirst().orElse(-1);
    }
}
