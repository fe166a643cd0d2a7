package io.belay.kv.wire;

import java.util.List;

/** A quantity that each replica samples by key and minute. The order is that of the wire format. */
public enum HeatSeries
{
    /** The keys that the replica has read for gets and scans. */
    READS(false),
    /** The bytes of the keys and values that it has returned. */
    READ_BYTES(false),
    /** The keys that commands have written or deleted. */
    WRITES(true),
    /** The bytes of those keys and their values. */
    WRITTEN_BYTES(true),
    /** The commands that were rejected with a conflict. */
    CONFLICTS(true);

    /** A minute is numbered by the wall-clock time in milliseconds, divided by this. */
    public static final long MINUTE_MS = 60_000;
    /** The number of minutes that a replica retains, including the current one. */
    public static final int MINUTES_MAX = 60;

    private static final int IDS_PER_MINUTE = 256;

    private final boolean isReplicated;

    HeatSeries(final boolean isReplicated)
    {
        this.isReplicated = isReplicated;
    }

    /** Returns whether all replicas of a shard count the same events, so that their counts must not be added. */
    public boolean isReplicated()
    {
        return isReplicated;
    }

    /** Returns the id of this series in a minute. As a big-endian int64, it is the key of an item of the subject HEAT. */
    public long idIn(final long minute)
    {
        return firstIdIn(minute) + List.of(values()).indexOf(this);
    }

    public static long firstIdIn(final long minute)
    {
        return minute * IDS_PER_MINUTE;
    }
}
