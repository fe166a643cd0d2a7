package io.belay.journal.chronicle;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.belay.journal.Cycle;
import io.belay.journal.CycleSummary;
import io.belay.journal.cycle.JournalPaths;
import io.belay.journal.disk.Disk;
import io.belay.journal.disk.MachineClock;
import io.belay.journal.disk.NumberFile;

/**
 * Tracks how long ago files were sealed, for retention by age. Not thread-safe; runs on the housekeeping thread.
 * <p>
 * The wall clock may have been wrong when a file was sealed, may be wrong now, and may be corrected at any time. Ages are
 * therefore measured with the machine's monotonic clock, which also runs while no process has the journal open. Only the downtime
 * of the machine is taken from the wall clock, after that clock has had time to synchronize following the boot.
 * <p>
 * A checkpoint records that everything up to a sequence was sealed by a certain time. The number of checkpoints is bounded,
 * whatever the number of files: a file sealed shortly after a checkpoint advances that checkpoint. So a file may be deleted late,
 * by a small fraction of the age limit, but never early.
 */
final class SealedAges
{
    private static final int CHECKPOINTS_PER_AGE_LIMIT = 64;
    private static final int HEADER_NUMBERS = 4;
    private static final int NUMBERS_MAX = 1 << 12;
    private static final long WRITE_INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);
    private static final long WALL_CLOCK_SYNC_DELAY_NS = TimeUnit.MINUTES.toNanos(10);
    private static final long CLOCK_STEP_THRESHOLD_MS = TimeUnit.SECONDS.toMillis(10);

    private final MachineClock clock;
    private final JournalPaths paths;
    private final Disk disk;
    private final long journalId;
    private long ageMaxNs;
    private final List<AgeCheckpoint> checkpoints = new ArrayList<>(); // Oldest first.
    private boolean isLoaded;
    private boolean isWritten = true;
    private long writtenWallClockOffsetMs;
    private long nextWriteNs;
    private long loadedNs;
    private long loadedSequence;
    private long downSinceMs; // 0 if the machine was not rebooted, or its downtime has been added.

    /** Records that all entries up to a sequence were sealed by a time on the monotonic clock. */
    private record AgeCheckpoint(long sequence, long ns)
    {
    }

    SealedAges(
        final MachineClock clock,
        final JournalPaths paths,
        final Disk disk,
        final long journalId,
        final long ageMaxMs)
    {
        this.clock = clock;
        this.paths = paths;
        this.disk = disk;
        this.journalId = journalId;
        limit(ageMaxMs);
    }

    /** The checkpoints stay valid, because they never overstate an age. */
    void limit(final long ageMaxMs)
    {
        ageMaxNs = TimeUnit.MILLISECONDS.toNanos(ageMaxMs);
    }

    /** Records newly sealed files, and returns the sequence up to which all entries exceed the age limit, or 0. */
    long tooOldUpTo(final List<Cycle> cycles)
    {
        final long nowNs = clock.monotonic().nanoTime();
        if (!isLoaded)
        {
            load(cycles, nowNs);
            isLoaded = true;
        }

        addDowntime(nowNs);
        final long sealed = lastSealed(cycles);
        if (checkpoints.isEmpty() ? sealed > 0 : sealed > checkpoints.get(checkpoints.size() - 1).sequence())
        {
            add(sealed, nowNs);
            isWritten = false;
        }

        while (checkpoints.size() > 1 && isTooOld(checkpoints.get(1), nowNs))
        {
            checkpoints.remove(0);
        }

        if (nowNs - nextWriteNs >= 0)
        {
            write(nowNs);
        }

        return !checkpoints.isEmpty() && isTooOld(checkpoints.get(0), nowNs) ? checkpoints.get(0).sequence() : 0;
    }

    private boolean isTooOld(final AgeCheckpoint checkpoint, final long nowNs)
    {
        return nowNs - checkpoint.ns() > ageMaxNs;
    }

    private static long lastSealed(final List<Cycle> cycles)
    {
        for (int i = cycles.size() - 1; i >= 0; i--)
        {
            if (null != cycles.get(i).summary())
            {
                return cycles.get(i).summary().lastSequence();
            }
        }

        return 0;
    }

    private void add(final long sequence, final long ns)
    {
        final int last = checkpoints.size() - 1;
        if (last > 0 && ns - checkpoints.get(last - 1).ns() < ageMaxNs / CHECKPOINTS_PER_AGE_LIMIT)
        {
            checkpoints.remove(last);
        }

        checkpoints.add(new AgeCheckpoint(sequence, ns));
    }

    private void load(final List<Cycle> cycles, final long nowNs)
    {
        loadedNs = nowNs;
        nextWriteNs = nowNs;
        final long[] numbers = read();
        if (null == numbers)
        {
            estimate(cycles, nowNs);
            isWritten = checkpoints.isEmpty();
            writtenWallClockOffsetMs = wallClockOffsetMs(nowNs);

            return;
        }

        final boolean isSameBoot = numbers[1] == clock.boot() && numbers[2] <= nowNs;
        final long shiftNs = isSameBoot ? 0 : nowNs - numbers[2];
        downSinceMs = isSameBoot ? 0 : numbers[3];
        for (int i = HEADER_NUMBERS; i < numbers.length; i += 2)
        {
            checkpoints.add(new AgeCheckpoint(numbers[i], numbers[i + 1] + shiftNs));
            loadedSequence = numbers[i];
        }

        writtenWallClockOffsetMs = numbers[3] - TimeUnit.NANOSECONDS.toMillis(numbers[2]);
    }

    /** Returns the offset of the wall clock from the monotonic clock, which changes only when the wall clock is set. */
    private long wallClockOffsetMs(final long nowNs)
    {
        return clock.wall().time() - TimeUnit.NANOSECONDS.toMillis(nowNs);
    }

    private long[] read()
    {
        try
        {
            final long[] numbers = NumberFile.read(paths.ages(), NUMBERS_MAX);

            return null == numbers || numbers.length < HEADER_NUMBERS || 0 != numbers.length % 2 || journalId != numbers[0] ?
                null : numbers;
        }
        catch (final IOException ex)
        {
            return null;
        }
    }

    /**
     * Estimates the ages of files that were sealed while ages were not being tracked. Uses the wall-clock times in their
     * summaries, relative to the newest file instead of the current time. If the clock was wrong for a single file, the times of
     * the other files bound the error.
     */
    private void estimate(final List<Cycle> cycles, final long nowNs)
    {
        final List<CycleSummary> sealed =
            cycles.stream().map(Cycle::summary).takeWhile((summary) -> null != summary).toList();
        final int count = sealed.size();
        final long[] latest = new long[count]; // Latest sealing time of the files up to each index.
        final long[] earliest = new long[count]; // Earliest sealing time of the files from each index on.
        for (int i = 0; i < count; i++)
        {
            latest[i] = Math.max(sealed.get(i).sealedMs(), 0 == i ? 0 : latest[i - 1]);
        }

        for (int i = count - 1; i >= 0; i--)
        {
            earliest[i] = Math.min(sealed.get(i).sealedMs(), count - 1 == i ? Long.MAX_VALUE : earliest[i + 1]);
        }

        for (int i = 0; i < count; i++)
        {
            final long ageMs = Math.min(latest[count - 1] - latest[i], earliest[count - 1] - earliest[i]);
            add(sealed.get(i).lastSequence(), nowNs - TimeUnit.MILLISECONDS.toNanos(ageMs));
        }
    }

    private void addDowntime(final long nowNs)
    {
        if (0 == downSinceMs || nowNs - loadedNs < WALL_CLOCK_SYNC_DELAY_NS)
        {
            return;
        }

        final long loadedMs = clock.wall().time() - TimeUnit.NANOSECONDS.toMillis(nowNs - loadedNs);
        final long downtimeNs = TimeUnit.MILLISECONDS.toNanos(Math.max(0, loadedMs - downSinceMs));
        checkpoints.replaceAll(
            (checkpoint) -> checkpoint.sequence() > loadedSequence ? checkpoint :
            new AgeCheckpoint(checkpoint.sequence(), checkpoint.ns() - downtimeNs));
        downSinceMs = 0;
        isWritten = false;
    }

    /** Persists the ages for the next process. Best effort: if the write fails, files are only retained for longer. */
    void write()
    {
        write(clock.monotonic().nanoTime());
    }

    private void write(final long nowNs)
    {
        // The wall-clock time in the file is used to compute the machine's downtime, so the file is rewritten when that clock is
        // set.
        final long wallClockOffsetMs = wallClockOffsetMs(nowNs);
        final boolean isUpToDate = isWritten && Math.abs(wallClockOffsetMs - writtenWallClockOffsetMs) < CLOCK_STEP_THRESHOLD_MS;
        if (!isLoaded || isUpToDate || 0 != downSinceMs)
        {
            return;
        }

        final long[] numbers = new long[HEADER_NUMBERS + 2 * checkpoints.size()];
        numbers[0] = journalId;
        numbers[1] = clock.boot();
        numbers[2] = nowNs;
        numbers[3] = wallClockOffsetMs + TimeUnit.NANOSECONDS.toMillis(nowNs);
        for (int i = 0; i < checkpoints.size(); i++)
        {
            numbers[HEADER_NUMBERS + 2 * i] = checkpoints.get(i).sequence();
            numbers[HEADER_NUMBERS + 2 * i + 1] = checkpoints.get(i).ns();
        }

        nextWriteNs = nowNs + WRITE_INTERVAL_NS;
        try
        {
            NumberFile.write(paths.ages(), disk, numbers);
            isWritten = true;
            writtenWallClockOffsetMs = wallClockOffsetMs;
        }
        catch (final IOException ex)
        {
            isWritten = false; // A later call retries.
        }
    }
}
