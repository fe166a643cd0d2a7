package io.belay.bench.system;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** The memory of a process, with the pages that it shares. */
public final class ResidentMemory
{
    private ResidentMemory()
    {
    }

    /** -1 where the kernel does not tell. */
    public static long bytesOf(final long pid)
    {
        try
        {
            return Files.readAllLines(Path.of("/proc/" + pid + "/status"), StandardCharsets.ISO_8859_1).stream()
                .filter((line) -> line.startsWith("VmRSS:"))
                .mapToLong((line) -> Long.parseLong(line.replaceAll("\\D", "")) * 1024)
                .findFirst().orElse(-1);
        }
        catch (final IOException ex)
        {
            return -1;
        }
    }
}
