package io.belay.journal.tools.verify;

/**
 * The counts collected by a {@link JournalCheck}.
 */
public final class JournalCheckCounts
{
    /** Cycle files with a valid header. */
    public long cycles;
    /** Entries of any kind in the checked markets. */
    public long entries;
    /** Entries that are frames. */
    public long frames;
    /** Entries of kinds known only to a newer version. Only their envelopes and checksums were verified. */
    public long unknown;
    /** Bytes read, counted from the start of each file. */
    public long bytes;
    /** Summaries that were verified, including their SHA-256. */
    public long summaries;
    /** Finished files that have no intact summary yet. */
    public long unsummarized;
    /** Deduplication table files ({@code .clients}) that were verified. */
    public long clients;
    /** Superseded entries in the checked markets. */
    public long superseded;
    /** Unacknowledged bytes after the last valid entry. */
    public long tailBytes;
    /** The journal's first sequence, or 0 if it has none. */
    public long firstSequence;
    /** The journal's last sequence, or 0 if it has none. */
    public long lastSequence;
}
