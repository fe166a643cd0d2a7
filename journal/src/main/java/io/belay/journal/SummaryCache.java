package io.belay.journal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.belay.journal.cycle.CycleCatalog;
import io.belay.journal.cycle.CycleName;
import io.belay.journal.cycle.SummaryFile;

/** Reads each version of a summary file only once, because a summary of many markets and epochs has megabytes. Thread-safe. */
final class SummaryCache
{
    private final Map<Path, Cached> byCycleFile = new ConcurrentHashMap<>();

    private record Version(Object fileKey, FileTime modified, long size)
    {
    }

    private record Cached(Version version, CycleSummary summary)
    {
    }

    /** Returns the summary of a cycle file, or null if it has no valid one. It shares objects with the previous summary. */
    CycleSummary read(final Path cycleFile, final CycleSummary previous) throws IOException
    {
        final Version version = versionOf(CycleName.summary(cycleFile));
        final Cached cached = byCycleFile.get(cycleFile);
        if (null != cached && cached.version.equals(version))
        {
            return cached.summary;
        }

        final CycleSummary summary = CycleCatalog.share(SummaryFile.read(cycleFile), previous);
        if (null != version && null != summary)
        {
            byCycleFile.put(cycleFile, new Cached(version, summary));
        }

        return summary;
    }

    void retainAll(final List<Path> cycleFiles)
    {
        byCycleFile.keySet().retainAll(Set.copyOf(cycleFiles));
    }

    private static Version versionOf(final Path file)
    {
        try
        {
            final BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);

            return new Version(attributes.fileKey(), attributes.lastModifiedTime(), attributes.size());
        }
        catch (final IOException ex)
        {
            return null; // Reading the file then tells a missing summary from an error.
        }
    }
}
