package io.belay.kv.state;

/** The tables of a shard. Numbers in keys are big-endian, so that they sort. */
public enum Table
{
    /** Key: its newest {@link Version}. A key that has old versions has one here. */
    CURRENT(1),
    /** Timestamp and key: the version before that timestamp, which can go once the limit is there. */
    HISTORY(2),
    /** Expiry and key: the newest version can go once the limit is there. */
    EXPIRIES(3),
    /** Start, client and sequence of a command: code, timestamp, count and key of its answer. */
    ANSWERS(4),
    /** One entry: the form of all tables, and a KvState. It counts the entries of all others. */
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
