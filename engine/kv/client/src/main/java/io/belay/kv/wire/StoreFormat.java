package io.belay.kv.wire;

/** The format versions of a store, and the limits that clients and replicas must agree on. */
public final class StoreFormat
{
    /** The format of release 4599dc31. A store has this format until its log contains a KvFormat frame. */
    public static final int OLDEST = 3;
    /** The newest format that this version can apply. */
    public static final int NEWEST = 4;

    /** The maximum number of adds in one command. Their sums are stored with its result. */
    public static final int ADDS_MAX = 1000;
    /** The length of an add's operand: the lowest and the highest allowed sum, as little-endian int64. */
    public static final int BOUNDS_LENGTH = 2 * Long.BYTES;
    /** The highest timestamp that a frame may contain, in the year 3084. Sums of such timestamps cannot overflow. */
    public static final long TIMESTAMP_MAX = 1L << 61;
    /** The maximum number of pins in a store. */
    public static final int PINS_MAX = 10_000;
    /** The maximum duration of a pin, one day. */
    public static final long PIN_MS_MAX = 86_400_000;
    /** The maximum number of open watches of one client. */
    public static final int WATCHES_MAX = 16_384;

    /** Sent instead of a gauge or counter that a replica does not know, because it cannot read its data. */
    public static final long UNKNOWN_STATISTIC = -1;

    private StoreFormat()
    {
    }
}
