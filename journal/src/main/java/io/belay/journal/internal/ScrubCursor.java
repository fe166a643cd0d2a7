package io.belay.journal.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.belay.journal.StoredSnapshot;
import io.belay.journal.disk.NumberFile;

/** The progress of scrubbing, which the file {@code scrub} keeps across restarts. Without a valid file, a new pass starts. */
final class ScrubCursor
{
    private static final int NUMBERS_MAX = 1 << 20;
    private static final int FIXED_NUMBERS = 7;

    /** The cycles that were damaged or could not be checked when the cursor was saved. */
    final Set<Long> suspectCycles = new TreeSet<>();
    /** The ids of the snapshots that the current pass has yet to verify. */
    final Set<Long> dueSnapshots = new TreeSet<>();
    /** The ids of the snapshots that are not new. */
    final Set<Long> knownSnapshots = new TreeSet<>();
    volatile long passStartMs;
    volatile long passEndMs;
    /** The current pass has yet to verify the cycles that start at or before this sequence; -1 between passes. */
    long passSequence = -1;
    /** The cycles that start after this sequence are new. */
    long newestSequence;

    private final JournalStorage storage;
    private final Path path;
    private long[] saved;

    ScrubCursor(final JournalStorage storage)
    {
        this.storage = storage;
        path = storage.paths().directory().resolve("scrub");
        try
        {
            saved = NumberFile.read(path, NUMBERS_MAX);
        }
        catch (final IOException ignore)
        {
            // The next save replaces the file, or reports the problem.
        }

        if (null != saved && saved.length >= FIXED_NUMBERS && storage.journalId() == saved[0])
        {
            passStartMs = saved[1];
            passEndMs = saved[2];
            passSequence = saved[3];
            newestSequence = saved[4];
            for (int i = 0; i < saved.length - FIXED_NUMBERS; i++)
            {
                final Set<Long> set = i < saved[5] ? suspectCycles : i < saved[5] + saved[6] ? dueSnapshots : knownSnapshots;
                set.add(saved[FIXED_NUMBERS + i]);
            }
        }
    }

    static long idOf(final StoredSnapshot snapshot)
    {
        return snapshot.marketId() + snapshot.generation();
    }

    /** Writes the file if anything has changed. */
    void save() throws IOException
    {
        final long[] numbers = LongStream.concat(
            LongStream.of(storage.journalId(), passStartMs, passEndMs, passSequence, newestSequence,
                suspectCycles.size(), dueSnapshots.size()),
            Stream.of(suspectCycles, dueSnapshots, knownSnapshots).flatMap(Set::stream).mapToLong(Long::longValue)).toArray();
        if (!Arrays.equals(numbers, saved))
        {
            NumberFile.write(path, storage.disk(), numbers);
            saved = numbers;
        }
    }
}
