package io.belay.support.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

/**
 * Reads the CPU quota of a process from its control groups, of version 1 or 2.
 *
 * @param process the process's directory, such as {@code /proc/self}.
 * @param files   searches the system's files.
 */
public record CpuQuota(String process, FileSearch files)
{
    /** The directory in which the control groups are mounted. */
    public static final String CGROUPS = "/sys/fs/cgroup";

    /** Finds text in a file. */
    @FunctionalInterface
    public interface FileSearch
    {
        /** Returns the first group of a match in any line, or nothing if there is none or the file cannot be read. */
        Optional<String> find(String file, String regex);
    }

    /** Returns the quota of this process. */
    public static CpuQuota ofThisProcess()
    {
        return new CpuQuota("/proc/self", CpuQuota::find);
    }

    /**
     * Returns whether an idle thread of this process may yield instead of sleeping. Under a quota, its CPU time would get all
     * threads of the process throttled.
     */
    public static boolean mayYieldWhenIdle()
    {
        return Runtime.getRuntime().availableProcessors() > 1 && ofThisProcess().cores().isEmpty();
    }

    static Optional<String> find(final String file, final String regex)
    {
        try
        {
            return Pattern.compile(regex, Pattern.MULTILINE).matcher(Files.readString(Path.of(file), ISO_8859_1)).results()
                .map((match) -> match.group(1)).findFirst();
        }
        catch (final IOException ignore)
        {
            return Optional.empty();
        }
    }

    /** Returns the lowest quota that applies, in cores, or nothing if none is found. */
    public Optional<Double> cores()
    {
        return Stream.concat(
            directories("0:", CGROUPS).flatMap((group) -> cores(group + "/cpu.max", group + "/cpu.max")),
            directories("\\d+:(?:[^:]*,)?cpu(?:,[^:]*)?", CGROUPS + "/cpu")
                .flatMap((group) -> cores(group + "/cpu.cfs_quota_us", group + "/cpu.cfs_period_us")))
            .min(Double::compare);
    }

    /** Returns the directories of the process's cgroup and of all its ancestors, any of which may set a limit. */
    private Stream<String> directories(final String hierarchy, final String mount)
    {
        return files.find(process + "/cgroup", "^" + hierarchy + ":(/.*)$").stream()
            .flatMap((group) -> Stream.iterate(Path.of(group).normalize(), Objects::nonNull, Path::getParent))
            .map((path) -> mount + path);
    }

    private Stream<Double> cores(final String quotaFile, final String periodFile)
    {
        return files.find(quotaFile, "^(\\d+)").flatMap((quota) -> files.find(periodFile, "(\\d+)$")
            .map((period) -> Double.parseDouble(quota) / Double.parseDouble(period))).stream();
    }
}
