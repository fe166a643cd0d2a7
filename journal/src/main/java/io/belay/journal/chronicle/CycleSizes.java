package io.belay.journal.chronicle;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import io.belay.journal.Cycle;
import io.belay.journal.CycleDefect;
import io.belay.journal.CycleFile;
import io.belay.journal.JournalConfig;

/**
 * Computes the sizes that retention counts for sealed files: the valid bytes, or the whole allocation if a format change ended
 * the file early. Thread-safe.
 */
final class CycleSizes
{
    private final JournalConfig config;
    private final Map<Path, Long> shortFiles = new ConcurrentHashMap<>();

    CycleSizes(final JournalConfig config)
    {
        this.config = config;
    }

    /** Returns the size of the file at an index, or 0 if it is not sealed. */
    long of(final List<Cycle> cycles, final int index)
    {
        final Cycle cycle = cycles.get(index);
        if (null == cycle.summary())
        {
            return 0;
        }

        final long validBytes = cycle.summary().bytesLength();
        // Until the next file is sealed, its header may be unwritten.
        if (validBytes >= config.cycleBytes() - config.entryBytesMax() ||
            index + 1 == cycles.size() || null == cycles.get(index + 1).summary())
        {
            return validBytes;
        }

        final Long known = shortFiles.get(cycle.path());

        return null == known ? measure(cycle.path(), cycles.get(index + 1).path(), validBytes) : known;
    }

    void forget(final Cycle deleted)
    {
        shortFiles.remove(deleted.path());
    }

    private long measure(final Path path, final Path nextPath, final long validBytes)
    {
        try (CycleFile file = CycleFile.open(path); CycleFile next = CycleFile.open(nextPath))
        {
            final boolean isFormatChange = CycleDefect.NONE == file.defect() && CycleDefect.NONE == next.defect() &&
                file.formatVersion() != next.formatVersion();
            final long bytes = isFormatChange ? Math.min(config.cycleBytes(), file.length()) : validBytes;
            shortFiles.put(path, bytes);

            return bytes;
        }
        catch (final IOException ex)
        {
            return validBytes; // An unreadable file must not stop retention. The next call tries again.
        }
    }
}
