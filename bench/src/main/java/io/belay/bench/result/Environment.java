package io.belay.bench.result;

import java.util.List;

/**
 * The hardware and software of a run.
 *
 * @param cores       the number of CPUs available to the process.
 * @param cpuModel    the CPU model that the kernel reports.
 * @param memoryBytes the machine's total memory.
 * @param kernel      the kernel release.
 * @param governor    the first CPU's frequency governor, or "none".
 * @param virtual     the hypervisor, or "none".
 * @param jvm         the JVM's name and version.
 * @param jvmFlags    the process's JVM flags.
 * @param directory   a directory on the measured disk.
 * @param fileSystem  the type and device of that directory's file system.
 * @param disk        the device's write cache and queue settings.
 * @param profile     Belay's profile.
 * @param gitRevision the source revision, with "+" if there were local changes; "unknown" outside a checkout.
 * @param aeron       the Aeron version.
 */
public record Environment(
    int cores,
    String cpuModel,
    long memoryBytes,
    String kernel,
    String governor,
    String virtual,
    String jvm,
    List<String> jvmFlags,
    String directory,
    String fileSystem,
    String disk,
    String profile,
    String gitRevision,
    String aeron)
{
}
