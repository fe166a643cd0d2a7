package io.belay.site;

import io.belay.bench.network.Host;
import io.belay.bench.process.ProcFiles;

import java.io.File;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * The resources that the site uses at one time.
 *
 * @param values the amounts by resource, and then by process or machine. One that cannot be read, as after an exit, is omitted.
 */
record Usage(double time, boolean isHealthy, Map<Resource, Map<String, Long>> values)
{
    private static final int MIB_SHIFT = 20;

    /** A resource, with the growth that counts as noise. */
    enum Resource
    {
        MEMORY("memory (MiB)", 24),
        DESCRIPTORS("descriptors", 8),
        THREADS("threads", 4),
        SHARED_MEMORY("shared memory (MiB)", 24),
        DISK("disk (MiB)", 24);

        final String text;
        final int tolerance;

        Resource(final String text, final int tolerance)
        {
            this.text = text;
            this.tolerance = tolerance;
        }
    }

    static Usage of(final Site site, final Sample sample)
    {
        final Usage usage = new Usage(sample.time(), sample.isWell() && !sample.hasCurrentAlert(), new EnumMap<>(Resource.class));
        for (final Machine machine : site.machines())
        {
            machine.pids().forEach((name, pid) -> usage.addProcess(machine.name() + " " + name, pid));
            usage.addFileSystem(Resource.DISK, machine, machine.dataDirectory());
            usage.addFileSystem(Resource.SHARED_MEMORY, machine, Host.SHARED_MEMORY);
        }

        // The remote clients run in this process, whose memory grows with the record of their writes.
        usage.addProcess("office clients", ProcessHandle.current().pid());
        usage.values.get(Resource.MEMORY).remove("office clients");

        return usage;
    }

    void addProcess(final String name, final long pid)
    {
        final Path status = Path.of("/proc/" + pid + "/status");
        ProcFiles.values(status, "RssAnon:").forEach((kibibytes) -> add(Resource.MEMORY, name, kibibytes / 1024));
        ProcFiles.values(status, "Threads:").forEach((count) -> add(Resource.THREADS, name, count));
        final String[] descriptors = status.resolveSibling("fd").toFile().list();
        if (null != descriptors)
        {
            add(Resource.DESCRIPTORS, name, descriptors.length);
        }
    }

    private void addFileSystem(final Resource resource, final Machine machine, final Path directory)
    {
        final File file = machine.host().resolve(directory).toFile();
        if (file.exists())
        {
            add(resource, machine.name(), (file.getTotalSpace() - file.getFreeSpace()) >> MIB_SHIFT);
        }
    }

    private void add(final Resource resource, final String name, final long amount)
    {
        values.computeIfAbsent(resource, (key) -> new TreeMap<>()).put(name, amount);
    }
}
