package io.belay.kv.state;

/** The tables of a shard. Numbers in keys are big-endian, so that they sort numerically. */
public enum Table
{
    /** Maps a key to its newest {@link Version}. Every key that has old versions has an entry here. */
    CURRENT(1),
    /**
     * Maps a timestamp and a key to the version replaced at that timestamp. From format 4 a key's first write has an empty entry,
     * so that the table lists every change. Removable once compaction reaches the timestamp.
     */
    HISTORY(2),
    /**
     * An index by expiry and key. In format 3 it includes tombstones, and the key's newest version is removable once compaction
     * reaches the expiry. From format 4 the key is replaced by a tombstone when the {@link TtlClock} reaches the expiry.
     */
    EXPIRIES(3),
    /** The deduplication table: maps a command's start, client and sequence to its result's code, timestamp, count and key. */
    ANSWERS(4),
    /** From format 4: an index of tombstones by timestamp and key. A tombstone is removable once compaction reaches it. */
    TOMBSTONES(5),
    /** From format 4: maps a pinned timestamp, a session and a pin id to the timestamp at which the pin expires. */
    PINS(6),
    /** From format 4: maps the id of a transaction that is prepared here to its {@link Intent}. */
    INTENTS(7),
    /**
     * From format 4: maps the id of a transaction that this shard has committed as its primary to the commit timestamp and the
     * secondaries. An entry is exempt from compaction, because a secondary may still ask for it.
     */
    DECISIONS(8),
    /** From format 4: the entries of {@link ShardRouting}. */
    ROUTING(9),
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
