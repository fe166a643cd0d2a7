package io.belay.kv.wire;

/** The format versions of a store, and the limits that clients and replicas must agree on. */
public final class StoreFormat
{
    /** The format of release 4599dc31. A store has this format until its log contains a KvFormat frame. */
    public static final int OLDEST = 3;
    /** The format of release f33dd25b. Stores are created in it, and upgraded to it, unless another one is requested. */
    public static final int DEFAULT = 4;
    /** The first format in which no key expires early, whatever the clocks do. */
    public static final int STRICT_TTLS = 5;
    /** The first format in which a range keeps its history when it returns to a shard. */
    public static final int EARLIER_HOLDINGS = 5;
    /** The first format in which a client can set a few pins although others have reached {@link #PINS_MAX}. */
    public static final int PIN_SHARES = 5;
    /** The newest format that this version can apply. */
    public static final int NEWEST = STRICT_TTLS;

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

    /** Names the first shard of a store in frames and messages. Every other shard is named by its market. */
    public static final String FIRST_SHARD = "";
    /** The maximum number of shards of a store. */
    public static final int SHARDS_MAX = 256;
    /** The maximum length of an encoded shard map or range table. */
    public static final int ROUTING_BYTES_MAX = 512 << 10;
    /** The length of a transaction's id: start, client and sequence, as big-endian int64. */
    public static final int ID_LENGTH = 3 * Long.BYTES;
    /** In a KvShardRequest, accepts any version of the range table. */
    public static final long ANY_VERSION = -1;
    /** How far one shard's timestamps may be ahead of those of another, in milliseconds. */
    public static final long SKEW_MS_MAX = 60_000;

    /** A prepared transaction with a sequence from this one to twice as much is a reservation, and is never committed. */
    public static final long FIRST_RESERVATION_SEQUENCE = 1L << 61;

    private static final long RELEASED_SESSION_MAX = 1L << 62;
    /** Release f33dd25b does not set this bit in its session ids. */
    private static final long EARLIER_HOLDINGS_BIT = 1L << 61;

    private StoreFormat()
    {
    }

    /**
     * Returns the number that marks the copy of a transfer as complete. No transfer has it. A CANCEL with this number, and with
     * the transfer as its timestamp, only makes it the last transfer of the destination, which then accepts no more imports.
     */
    public static long copiedMark(final long transfer)
    {
        return transfer + 1;
    }

    /** Returns whether the range mover with this session marks its copies, which one of release f33dd25b does not. */
    public static boolean marksCopies(final long session)
    {
        return supportsEarlierHoldings(session);
    }

    /** Derives a client's session id from a random number. It is above all ids that release 4599dc31 chooses. */
    public static long sessionOf(final long random)
    {
        return (RELEASED_SESSION_MAX + 1 + (random >>> 3)) | EARLIER_HOLDINGS_BIT;
    }

    /** Returns whether the sequence in the id of a prepared transaction is that of a reservation. */
    public static boolean isReservation(final long sequence)
    {
        return sequence >= FIRST_RESERVATION_SEQUENCE && sequence < 2 * FIRST_RESERVATION_SEQUENCE;
    }

    /** Returns whether a session belongs to a client that can route keys, which one of release 4599dc31 cannot. */
    public static boolean supportsShards(final long session)
    {
        return session > RELEASED_SESSION_MAX;
    }

    /** Returns whether a session belongs to a client that can follow the earlier holdings of a range. */
    public static boolean supportsEarlierHoldings(final long session)
    {
        return supportsShards(session) && 0 != (session & EARLIER_HOLDINGS_BIT);
    }
}
