package io.belay.journal;

import java.nio.file.Path;
import java.util.Objects;

import io.belay.journal.cycle.CycleName;
import io.belay.support.api.PublicApi;

/**
 * The configuration of a {@link ChronicleJournal}: its directory, size limits, retention and write mode. Immutable.
 * <pre>{@code
 * JournalConfig config = JournalConfig.of(Path.of("data/journal"))
 *     .withCycleBytes(128 << 20)
 *     .withRetention(100L << 30, TimeUnit.DAYS.toMillis(7));
 * }</pre>
 * <p>
 * Each {@code with} method validates the whole configuration, and throws {@link IllegalArgumentException} if it is invalid. To
 * allow much longer entries, therefore, raise the cycle size first.
 * <p>
 * By default nothing is deleted. If retention is enabled, it respects {@link ChronicleJournal#newHolder(String) holders}, but
 * does not consult other nodes. Only a snapshot can replace deleted entries. At W=2, a standby that was down for longer than the
 * retention period, or a node that has lost its disk, cannot catch up without a snapshot, and the market then stalls.
 *
 * @param directory      the journal's directory, which is created if it does not exist.
 * @param cycleBytes     the size of a cycle file in bytes; the journal rolls to the next file when an entry does not fit. It must
 *                       be a multiple of 4096, at most 1 GiB, and at least twice {@code entryBytesMax} plus 272 KiB. Default: 64
 *                       MiB.
 * @param entryBytesMax  the maximum length of an entry in bytes. Default: 1 MiB plus 4 KiB.
 * @param blockBytes     Chronicle Queue's block size: how many bytes of a file it maps at a time with {@link WriteMode#QUEUE}. It
 *                       must be a multiple of 4096, at least 272 KiB, and at least four times the sum of {@code entryBytesMax}
 *                       and 4 KiB. In both write modes, each file is extended to whole blocks plus a quarter with a sparse
 *                       region. Default: the cycle size, which gives one mapping per file.
 * @param retentionBytes the size limit of the journal in bytes, above which sealed files are deleted, oldest first. Default: 0,
 *                       for no limit.
 * @param retentionAgeMs the time in milliseconds after which a sealed file is deleted. It is measured as elapsed time since
 *                       sealing, so steps of the wall clock do not affect it. Default: 0, for no limit.
 * @param reserveBytes   the disk space in bytes that must remain free after a cycle file is created. Default: 16 MiB.
 * @param checkedBytes   how many bytes of the newest sealed files are read and verified when the journal is opened. For older
 *                       files the summary is trusted until they are read. Default: 256 MiB.
 * @param writeMode      how entries are written to the files. Default: {@link WriteMode#DIRECT}.
 */
@PublicApi
public record JournalConfig(
    Path directory,
    int cycleBytes,
    int entryBytesMax,
    int blockBytes,
    long retentionBytes,
    long retentionAgeMs,
    long reserveBytes,
    long checkedBytes,
    WriteMode writeMode)
{
    /** The default of {@link #cycleBytes()}: 64 MiB. */
    public static final int CYCLE_BYTES_DEFAULT = 64 << 20;
    /** The default of {@link #entryBytesMax()}: a payload of 1 MiB, plus 4 KiB for the entry's header. */
    public static final int ENTRY_BYTES_MAX_DEFAULT = (1 << 20) + 4096;
    /** The default of {@link #reserveBytes()}: 16 MiB. */
    public static final long RESERVE_BYTES_DEFAULT = 16 << 20;
    /** The default of {@link #checkedBytes()}: 256 MiB, which a typical disk reads in about a second. */
    public static final long CHECKED_BYTES_DEFAULT = 256 << 20;

    private static final int PAGE = 4096;
    private static final int CYCLE_BYTES_MAX = 1 << 30;
    /** The space in a cycle file that is reserved for Chronicle Queue's header and first index, and for the cycle header. */
    private static final int OVERHEAD_BYTES = 4 * CycleName.INDEX_BYTES;

    /**
     * Validates the configuration.
     *
     * @throws IllegalArgumentException if a value is out of range or inconsistent with another one.
     * @throws NullPointerException if {@code directory} or {@code writeMode} is null.
     */
    public JournalConfig
    {
        Objects.requireNonNull(directory, "directory");
        Objects.requireNonNull(writeMode, "writeMode");
        check(entryBytesMax > 0, "entryBytesMax", entryBytesMax, "more than 0");
        check(0 == cycleBytes % PAGE && cycleBytes <= CYCLE_BYTES_MAX, "cycleBytes", cycleBytes,
            "a multiple of " + PAGE + " and at most " + CYCLE_BYTES_MAX);
        check(cycleBytes >= OVERHEAD_BYTES + 2L * entryBytesMax, "cycleBytes", cycleBytes,
            "at least " + (OVERHEAD_BYTES + 2L * entryBytesMax) + " for entries of " + entryBytesMax + " bytes");
        check(0 == blockBytes % PAGE && blockBytes / 4 >= entryBytesMax + PAGE &&
            blockBytes >= 4 * CycleName.INDEX_BYTES, "blockBytes", blockBytes,
            "a multiple of " + PAGE + " and at least " + 4L * (Math.max(entryBytesMax, CycleName.INDEX_BYTES) + PAGE));
        check(retentionBytes >= 0, "retentionBytes", retentionBytes, "0 or more");
        check(retentionAgeMs >= 0, "retentionAgeMs", retentionAgeMs, "0 or more");
        check(reserveBytes >= 0, "reserveBytes", reserveBytes, "0 or more");
        check(checkedBytes >= 0, "checkedBytes", checkedBytes, "0 or more");
    }

    /**
     * Returns the default configuration, which never deletes entries and uses {@link WriteMode#DIRECT}, as nodes do.
     *
     * @param directory the journal's directory.
     * @return the configuration.
     */
    public static JournalConfig of(final Path directory)
    {
        return new JournalConfig(
            directory, CYCLE_BYTES_DEFAULT, ENTRY_BYTES_MAX_DEFAULT, CYCLE_BYTES_DEFAULT, 0, 0, RESERVE_BYTES_DEFAULT,
            CHECKED_BYTES_DEFAULT, WriteMode.DIRECT);
    }

    /**
     * Returns a copy with a different {@link #cycleBytes()}. This also resets {@link #blockBytes()} to one mapping per file, so
     * call {@link #withBlockBytes} afterwards if a different block size is needed.
     *
     * @param bytes the size of a cycle file in bytes.
     * @return the new configuration.
     */
    public JournalConfig withCycleBytes(final int bytes)
    {
        final int minBlockBytes = 4 * (Math.max(entryBytesMax, CycleName.INDEX_BYTES) + PAGE);
        final int block = Math.max(bytes, (minBlockBytes + PAGE - 1) & -PAGE);

        return new JournalConfig(
            directory, bytes, entryBytesMax, block, retentionBytes, retentionAgeMs, reserveBytes, checkedBytes,
            writeMode);
    }

    /**
     * Returns a copy with a different {@link #entryBytesMax()}.
     *
     * @param bytes the maximum length of an entry in bytes.
     * @return the new configuration.
     */
    public JournalConfig withEntryBytesMax(final int bytes)
    {
        return new JournalConfig(
            directory, cycleBytes, bytes, blockBytes, retentionBytes, retentionAgeMs, reserveBytes, checkedBytes,
            writeMode);
    }

    /**
     * Returns a copy with a different {@link #blockBytes()}.
     *
     * @param bytes how many bytes Chronicle Queue maps at a time.
     * @return the new configuration.
     */
    public JournalConfig withBlockBytes(final int bytes)
    {
        return new JournalConfig(
            directory, cycleBytes, entryBytesMax, bytes, retentionBytes, retentionAgeMs, reserveBytes, checkedBytes,
            writeMode);
    }

    /**
     * Returns a copy with different retention limits. A sealed file is deleted if either limit is exceeded.
     *
     * @param bytes the size limit of the journal in bytes, or 0 for no limit.
     * @param ageMs the age limit of a sealed file in milliseconds, or 0 for no limit.
     * @return the new configuration.
     */
    public JournalConfig withRetention(final long bytes, final long ageMs)
    {
        return new JournalConfig(
            directory, cycleBytes, entryBytesMax, blockBytes, bytes, ageMs, reserveBytes, checkedBytes,
            writeMode);
    }

    /**
     * Returns a copy with a different {@link #reserveBytes()}.
     *
     * @param bytes the disk space in bytes that must remain free.
     * @return the new configuration.
     */
    public JournalConfig withReserveBytes(final long bytes)
    {
        return new JournalConfig(
            directory, cycleBytes, entryBytesMax, blockBytes, retentionBytes, retentionAgeMs, bytes, checkedBytes,
            writeMode);
    }

    /**
     * Returns a copy with a different {@link #checkedBytes()}.
     *
     * @param bytes how many bytes of sealed files to verify when the journal is opened.
     * @return the new configuration.
     */
    public JournalConfig withCheckedBytes(final long bytes)
    {
        return new JournalConfig(
            directory, cycleBytes, entryBytesMax, blockBytes, retentionBytes, retentionAgeMs, reserveBytes, bytes,
            writeMode);
    }

    /**
     * Returns a copy with a different {@link #writeMode()}.
     *
     * @param mode how entries are written to the files.
     * @return the new configuration.
     */
    public JournalConfig withWriteMode(final WriteMode mode)
    {
        return new JournalConfig(
            directory, cycleBytes, entryBytesMax, blockBytes, retentionBytes, retentionAgeMs, reserveBytes, checkedBytes,
            mode);
    }

    private static void check(final boolean valid, final String name, final long value, final String rule)
    {
        if (!valid)
        {
            throw new IllegalArgumentException("journal: " + name + " is " + value + ", must be " + rule);
        }
    }
}
