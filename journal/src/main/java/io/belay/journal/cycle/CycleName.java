package io.belay.journal.cycle;

import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Locale;

import net.openhft.chronicle.queue.RollCycle;
import net.openhft.chronicle.queue.rollcycles.RollCycleArithmetic;

/**
 * Numbers cycles and names their files after the second, in UTC, in which they were started.
 * <p>
 * A cycle ends when its file is full, not when its second is over. The next cycle takes the current second, or the previous
 * number plus one if that is higher. Names therefore increase strictly, and run ahead of the wall clock only while files fill
 * faster than one per second. A file's index has the size used by Chronicle Queue's production roll cycles. The first entry is
 * therefore not in page 0, so tests can detect a missing fsync of that page.
 */
public enum CycleName implements RollCycle
{
    /** The only naming scheme. */
    SECONDS;

    public static final String SUFFIX = ".cq4";
    public static final String PRECREATED_SUFFIX = ".precreated";
    public static final String SUMMARY_SUFFIX = ".summary";
    public static final String CLIENTS_SUFFIX = ".clients";

    private static final String FORMAT = "yyyyMMdd-HHmmss'B'";
    private static final int NAME_LENGTH = "20260101-000000B".length();
    private static final int LENGTH_MS = 1_000;
    /** The highest cycle number taken from the clock. Chronicle Queue supports about four million more. */
    private static final int SECONDS_MAX = Integer.MAX_VALUE - (1 << 22);
    private static final int INDEX_COUNT = 8 << 10;
    private static final int INDEX_SPACING = 64;
    private static final RollCycleArithmetic ARITHMETIC = RollCycleArithmetic.of(INDEX_COUNT, INDEX_SPACING);
    private static final DateTimeFormatter FORMATTER = DateTimeFormatter.ofPattern(FORMAT, Locale.ROOT);

    /** Space taken by one additional index page, which Chronicle Queue writes between entries. */
    public static final int INDEX_BYTES = INDEX_COUNT * Long.BYTES + 4096;

    public static String of(final int cycle)
    {
        return FORMATTER.format(LocalDateTime.ofEpochSecond(cycle & 0xFFFF_FFFFL, 0, ZoneOffset.UTC));
    }

    public static Path file(final Path directory, final int cycle)
    {
        return directory.resolve(of(cycle) + SUFFIX);
    }

    public static Path summary(final Path cycleFile)
    {
        return sibling(cycleFile, SUMMARY_SUFFIX);
    }

    public static Path clients(final Path cycleFile)
    {
        return sibling(cycleFile, CLIENTS_SUFFIX);
    }

    private static Path sibling(final Path cycleFile, final String suffix)
    {
        final String name = String.valueOf(cycleFile.getFileName());

        return cycleFile.resolveSibling(name.substring(0, name.length() - SUFFIX.length()) + suffix);
    }

    /** Returns the cycle number in a file's name, or -1 if the name is not a cycle name with this suffix. */
    public static int parse(final Path path, final String suffix)
    {
        final String name = String.valueOf(path.getFileName());
        if (name.length() != NAME_LENGTH + suffix.length() || !name.endsWith(suffix))
        {
            return -1;
        }

        try
        {
            final long seconds = LocalDateTime.parse(name.substring(0, NAME_LENGTH), FORMATTER).toEpochSecond(ZoneOffset.UTC);

            return seconds == Integer.toUnsignedLong((int)seconds) ? (int)seconds : -1;
        }
        catch (final DateTimeParseException ex)
        {
            return -1;
        }
    }

    public static long timeMs(final int cycle)
    {
        return Integer.toUnsignedLong(cycle) * LENGTH_MS;
    }

    /** Compares cycle numbers, which are unsigned. The value -1 means no cycle, and precedes all numbers. */
    public static boolean isBefore(final int cycle, final int other)
    {
        return Integer.compareUnsigned(cycle + 1, other + 1) < 0;
    }

    /** Returns the number of the next cycle. From December 2037, numbers no longer follow the clock, and increase by one. */
    public static int next(final int cycle, final long nowMs)
    {
        if (-1 == cycle + 1)
        {
            throw new IllegalStateException("the journal has used its last file name, " + of(cycle) +
                "; replace this node's journal from the other replica");
        }

        return (int)Math.max(Integer.toUnsignedLong(cycle + 1), Math.min(nowMs / LENGTH_MS, SECONDS_MAX));
    }

    @Override
    public String format()
    {
        return FORMAT;
    }

    @Override
    public int lengthInMillis()
    {
        return LENGTH_MS;
    }

    @Override
    public int defaultIndexCount()
    {
        return ARITHMETIC.indexCount();
    }

    @Override
    public int defaultIndexSpacing()
    {
        return ARITHMETIC.indexSpacing();
    }

    @Override
    public long toIndex(final int cycle, final long sequenceNumber)
    {
        return ARITHMETIC.toIndex(cycle, sequenceNumber);
    }

    @Override
    public long toSequenceNumber(final long index)
    {
        return ARITHMETIC.toSequenceNumber(index);
    }

    @Override
    public int toCycle(final long index)
    {
        return ARITHMETIC.toCycle(index);
    }

    @Override
    public long maxMessagesPerCycle()
    {
        return ARITHMETIC.maxMessagesPerCycle();
    }
}
