package io.belay.journal.chronicle;

import io.belay.journal.JournalConfig;

/**
 * Decides which summaries are accompanied by the deduplication tables. The tables of 1,000 busy markets take 25 MB, which is too
 * much to write for every cycle file. Recovery replays the files that follow the newest tables, and retention keeps these files.
 */
public final class ClientsFileSchedule
{
    private static final long SMALL_BYTES = 1 << 20;
    private static final int JOURNAL_BYTES_PER_TABLE_BYTE = 10;

    private long replayBytesMax;
    private long remainingBytes;

    /** Limits the replay to what recovery reads anyway, and to files that retention would not delete yet. */
    public ClientsFileSchedule(final JournalConfig config)
    {
        limit(config);
    }

    void limit(final JournalConfig config)
    {
        final long keptBytes = 0 == config.retentionBytes() ? Long.MAX_VALUE : config.retentionBytes() / 2;
        replayBytesMax = config.retentionAgeMs() > 0 ? 0 : Math.min(config.checkedBytes(), keptBytes);
        remainingBytes = Math.min(remainingBytes, replayBytesMax);
    }

    /** Counts a finished cycle file, and returns whether the tables are to be written with its summary. */
    boolean onFileFinished(final long fileBytes)
    {
        remainingBytes -= fileBytes;

        return remainingBytes <= 0;
    }

    void onTablesWritten(final long tableBytes)
    {
        remainingBytes = tableBytes < SMALL_BYTES ? 0 : Math.min(replayBytesMax, JOURNAL_BYTES_PER_TABLE_BYTE * tableBytes);
    }
}
