package io.belay.kv.state;

/** The tables of a shard. Numbers in keys are big-endian, so that they sort. */
public enum Table
{
    /** Key: its newest {@link Version}. A key that has old versions has one here. */
    CURRENT(1),
    /** Escaped key and inverted timestamp: an old version. */
    HISTORY(2),
    /** Timestamp and key: the version before that timestamp can go once the limit is there. */
    REPLACED(3),
    /** Expiry and key: the newest version can go once the limit is there. */
    EXPIRIES(4),
    /** Start, client and sequence of a command: code, timestamp, count and key of its answer. */
    ANSWERS(5),
    /** One entry, a KvState. It counts the entries of all others. */
    STATE(0);

    private final int number;

    Table(final int number)
    {
        this.number = number;
    }

    /** By which a snapshot names it: from 0 on, without a gap. */
    public int number()
    {
        return number;
    }
}
