package io.belay.kv.wire;

import static io.belay.kv.wire.StoreFormat.FIRST_SHARD;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * What a shard records about one range of keys.
 *
 * @param status      whether the shard has the range.
 * @param transfer    the transfer that has last changed the status, or 0.
 * @param since       the shard has served the timestamps after this one; 0 if it has had the range from the beginning.
 * @param predecessor the shard that serves the timestamps up to {@code since}.
 * @param until       the timestamp at which the shard has released the range, or 0.
 * @param successor   the shard to ask for a range that this one does not hold.
 * @param lostUpTo    the shard has deleted its history of the range up to this timestamp, unless there is an earlier holding.
 * @param earlier     from format 5, the holding that was released at {@code lostUpTo} and whose history is kept; or null.
 */
public record Holding(
    Status status, long transfer, long since, String predecessor, long until, String successor, long lostUpTo, Holding earlier)
{
    /** The maximum number of earlier holdings of a range. */
    public static final int EARLIER_MAX = 64;
    /** All keys of a store that was never sharded. */
    public static final Holding ORIGINAL = new Holding(Status.HELD, 0, 0, FIRST_SHARD, 0, FIRST_SHARD, 0);
    /** All keys of a new shard. The first shard knows a successor for every key. */
    public static final Holding NONE = ORIGINAL.with(Status.ELSEWHERE, 0);

    /** The life cycle of a range in a shard. The order is that of the file format. */
    public enum Status
    {
        /** The shard has no keys of the range. */
        ELSEWHERE,
        /** The keys are being copied to this shard. */
        INCOMING,
        /** The shard serves the range. */
        HELD,
        /** The shard serves reads, but writes wait for the end of a transfer. */
        FENCED,
        /** The range has moved away. The shard keeps its keys for reads and watches of the past. */
        RELEASED,
        /** The keys are being deleted. */
        PURGING
    }

    /** Creates a holding without an earlier one. */
    public Holding(final Status status, final long transfer, final long since, final String predecessor, final long until,
        final String successor, final long lostUpTo)
    {
        this(status, transfer, since, predecessor, until, successor, lostUpTo, null);
    }

    /** Returns whether the shard has the current values of the range. */
    public boolean isHeld()
    {
        return Status.HELD == status || Status.FENCED == status;
    }

    /** Returns whether the shard has the values that the range had at a timestamp. */
    public boolean serves(final long timestamp)
    {
        return timestamp > Math.max(since, lostUpTo) && (isHeld() || (Status.RELEASED == status && timestamp <= until));
    }

    /** Returns whether a read at a timestamp belongs to the predecessor. */
    public boolean isBeforeAcquisition(final long timestamp)
    {
        return timestamp > lostUpTo && timestamp <= since;
    }

    public Holding with(final Status newStatus, final long newTransfer)
    {
        return new Holding(newStatus, newTransfer, since, predecessor, until, successor, lostUpTo, earlier);
    }

    /** Returns whether an earlier holding decides about a timestamp. */
    public boolean isInEarlier(final long timestamp)
    {
        return null != earlier && timestamp <= lostUpTo;
    }

    /** Returns the holding that decides about a timestamp: this one or an earlier one. */
    public Holding at(final long timestamp)
    {
        return isInEarlier(timestamp) ? earlier.at(timestamp) : this;
    }

    /** Returns the timestamp up to which the shard has deleted its history of the range, in all holdings. */
    public long historyAfter()
    {
        return at(0).lostUpTo;
    }

    /** Returns whether the keys of the earlier holding are being archived, so that it cannot be read yet. */
    public boolean isArchiving()
    {
        return Status.PURGING == status && 0 != until && null != earlier;
    }

    /** Returns this holding with the earlier ones of the holding that it replaces, unless it has discarded that history. */
    public Holding replacing(final Holding previous)
    {
        return lostUpTo == previous.lostUpTo ? withEarlier(previous.earlierHoldings()) : this;
    }

    /** Returns the earlier holdings from the newest to the oldest, each without those before it. */
    public List<Holding> earlierHoldings()
    {
        return Stream.iterate(earlier, Objects::nonNull, Holding::earlier).map((each) -> each.withEarlier(List.of())).toList();
    }

    /** @param holdings from the newest to the oldest. */
    public Holding withEarlier(final List<Holding> holdings)
    {
        return new Holding(status, transfer, since, predecessor, until, successor, lostUpTo,
            holdings.isEmpty() ? null : holdings.get(0).withEarlier(holdings.subList(1, holdings.size())));
    }

    /** Omits the earlier holdings. */
    void write(final DataOutput out) throws IOException
    {
        Records.writeConstant(status, out, Status.values());
        out.writeLong(transfer);
        out.writeLong(since);
        Records.writeText(predecessor, out);
        out.writeLong(until);
        Records.writeText(successor, out);
        out.writeLong(lostUpTo);
    }

    static Holding read(final DataInput in) throws IOException
    {
        return new Holding(Records.readConstant(in, Status.values()), in.readLong(), in.readLong(), Records.readShard(in),
            in.readLong(), Records.readShard(in), in.readLong());
    }
}
