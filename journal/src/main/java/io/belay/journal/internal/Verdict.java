package io.belay.journal.internal;

/** The result of offering an entry to a repair. */
public enum Verdict
{
    ACCEPTED,
    /** The entry is not the next one of any missing range. */
    NOT_NEEDED,
    /** The entry is malformed, or has a wrong checksum. */
    CORRUPT,
    /** The source has a market of the same name from another cluster. */
    OTHER_ORIGIN,
    /** The local journal had a different entry at this position. */
    OTHER_HISTORY
}
