package io.belay.kv.state;

/** The tables of a shard. Numbers in keys are big-endian, so that they sort numerically. */
public enum Table
{
    /** Maps a key to its newest {@link Version}. Every key that has old versions has an entry here. */
    CURRENT(1),
    /** Maps a timestamp and a key to the version replaced at that timestamp. Removable once compaction reaches the timestamp. */
    HISTORY(2),
    /** An index by expiry and key. The key's newest version is removable once compaction reaches the expiry. */
    EXPIRIES(3),
    /** The deduplication table: maps a command's start, client and sequence to its result's code, timestamp, count and key. */
    ANSWERS(4),
    /** A single entry that maps the format version to a KvState, which accounts for the entries of all other tables. */
    STATE(0);

    private final int number;

    Table(final int number)
    {
        this.number = number;
    }

    /** Returns the number that identifies the table in a snapshot. The numbers are consecutive from 0. */
    public int number()
    {
        return number;
    }
}
