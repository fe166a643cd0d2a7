package io.belay.runner;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

/** Decides whether a waiting thread may use CPU time. Under a quota, that would get all threads of the process throttled. */
final class CpuLimit
{
    private static final String ALLOWED = "Cpus_allowed:";

    private CpuLimit()
    {
    }

    static boolean allowsYielding()
    {
        try
        {
            return allowsYielding(
                Files.readAllLines(Path.of("/proc/self/status"), ISO_8859_1), Runtime.getRuntime().availableProcessors());
        }
        catch (final IOException ignore)
        {
            return false;
        }
    }

    /**
     * @param status     the lines of the process's status file, which has the mask of the CPUs that it may run on.
     * @param processors the JVM's number of processors, which a quota lowers.
     */
    static boolean allowsYielding(final List<String> status, final int processors)
    {
        return processors > 1 && status.stream().filter((line) -> line.startsWith(ALLOWED))
            .map((line) -> line.substring(ALLOWED.length()).strip().replace(",", ""))
            .anyMatch((mask) -> mask.matches("\\p{XDigit}+") && new BigInteger(mask, 16).bitCount() <= processors);
    }
}
