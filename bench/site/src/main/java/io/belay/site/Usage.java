package io.belay.site;

import io.belay.bench.network.Host;
import io.belay.bench.process.ProcFiles;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The resources that the site uses at one time.
 *
 * @param values the amounts by resource, and then by process or machine. One that cannot be read, as after an exit, is omitted.
 */
record Usage(double time, boolean isHealthy, Map<Resource, Map<String, Long>> values)
{
    private static final int MIB_SHIFT = 20;
    private static final long SEGMENT_BYTES_MAX = 64L << MIB_SHIFT;
    private static final Pattern HEAP_MAPPING = Pattern.compile("(?ms)^[c-f]\\w{7}-\\w+ rw-p.*?^Size: +(\\d+).*?^Rss: +(\\d+)");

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
            machine.pids().forEach((name, pid) -> usage.addProcess(machine.host().name() + " " + name, pid));
            usage.addDisk(machine);
            usage.addSharedMemory(machine);
        }

        // The remote clients run in this process, whose memory grows with the record of their writes.
        usage.addProcess("office clients", ProcessHandle.current().pid());
        usage.values.get(Resource.MEMORY).remove("office clients");

        return usage;
    }

    void addProcess(final String name, final long pid)
    {
        final Path status = Path.of("/proc/" + pid + "/status");
        final long untouched = name.endsWith(" redis") ? untouchedHeapKibibytes(status.resolveSibling("smaps")) : 0;
        ProcFiles.values(status, "RssAnon:").forEach((kibibytes) -> add(Resource.MEMORY, name, (kibibytes + untouched) / 1024));
        ProcFiles.values(status, "Threads:").forEach((count) -> add(Resource.THREADS, name, count));
        final String[] descriptors = status.resolveSibling("fd").toFile().list();
        if (null != descriptors)
        {
            add(Resource.DESCRIPTORS, name, descriptors.length);
        }
    }

    /**
     * The frames that the Redis gateway evicts from its cache are only collected when its heap is full, which can take
     * longer than the test's quiet period. The free part of that heap therefore counts as used. It is mapped just below 4 GiB.
     */
    private static long untouchedHeapKibibytes(final Path mappings)
    {
        try
        {
            return HEAP_MAPPING.matcher(Files.readString(mappings)).results()
                .mapToLong((mapping) -> Long.parseLong(mapping.group(1)) - Long.parseLong(mapping.group(2))).sum();
        }
        catch (final IOException ex)
        {
            return 0; // The process has exited.
        }
    }

    /**
     * The uploader keeps each market's open segment in a file. That can grow for longer than the test runs, so it counts only
     * beyond its limit. The small files of created markets count in full.
     */
    private static long openSegmentBytes(final Machine machine)
    {
        final Path spools = machine.host().resolve(machine.dataDirectory().resolve("files/.belay/spools/upload"));

        return Stream.ofNullable(spools.toFile().listFiles()).flatMap(Stream::of).map(File::length)
            .sorted(Comparator.reverseOrder()).limit(SiteSetup.MARKET_COUNT)
            .mapToLong((length) -> Math.min(length, SEGMENT_BYTES_MAX)).sum();
    }

    private void addDisk(final Machine machine)
    {
        final File directory = machine.host().resolve(machine.dataDirectory()).toFile();
        if (directory.exists())
        {
            final long usedBytes = directory.getTotalSpace() - directory.getFreeSpace();
            add(Resource.DISK, machine.host().name(), (usedBytes - openSegmentBytes(machine)) >> MIB_SHIFT);
        }
    }

    private void addSharedMemory(final Machine machine)
    {
        final File directory = machine.host().resolve(Host.SHARED_MEMORY).toFile();
        if (directory.exists())
        {
            final long deletedBytes = SharedMemorySize.deletedBytes(Host.SHARED_MEMORY, machine.pids().values());
            add(Resource.SHARED_MEMORY, machine.host().name(),
                (SharedMemorySize.fileBytes(directory) + deletedBytes) >> MIB_SHIFT);
        }
    }

    private void add(final Resource resource, final String name, final long amount)
    {
        values.computeIfAbsent(resource, (key) -> new TreeMap<>()).put(name, amount);
    }
}
