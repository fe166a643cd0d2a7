package io.belay.journal.internal.markets;

import io.belay.wire.MarketId;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;

/**
 * What the market list says of one market. Merging is commutative and idempotent, so nodes agree without consensus.
 *
 * @param name            the name. It may be empty once the market is deleted.
 * @param ownerNodeId     the first owner, or 0 for a market that was not created by a command, but is in {@code belay.markets}.
 * @param standbyNodeId   the first standby, or 0.
 * @param isConflicting   whether the market was closed because it was created twice, with different placements or names.
 * @param originJournalId the journal in which the history of a closed or deleted market began, or 0 if that is unknown. It keeps
 *                        the directory of another cluster from closing a market of the same name.
 */
public record MarketRecord(
    long marketId, String name, State state, int ownerNodeId, int standbyNodeId, boolean isConflicting, long originJournalId)
{
    /** The length of the longest encoded record. */
    public static final int LENGTH_MAX = 23 + MarketId.NAME_LENGTH_MAX;

    private static final int FIXED_LENGTH = LENGTH_MAX - MarketId.NAME_LENGTH_MAX;
    private static final int STATE_OFFSET = 20;
    private static final State[] STATES = State.values();

    /** The states, in the only order in which a market passes through them. */
    public enum State
    {
        OPEN(0), CLOSED(1), DELETED(2);

        private final int code;

        State(final int code)
        {
            this.code = code;
        }
    }

    /** Selects records before they are decoded. */
    @FunctionalInterface
    interface Filter
    {
        Filter ALL = (marketId, isDeleted) -> true;
        Filter TOMBSTONES = (marketId, isDeleted) -> isDeleted;

        boolean accepts(long marketId, boolean isDeleted);
    }

    public static MarketRecord created(final String name, final int ownerNodeId, final int standbyNodeId)
    {
        return new MarketRecord(MarketId.of(name), name, State.OPEN, ownerNodeId, standbyNodeId, false, 0);
    }

    /** Returns a record that advances a market's state, and says nothing of its placement. */
    public static MarketRecord advanced(final long marketId, final String name, final State state, final long originJournalId)
    {
        return new MarketRecord(marketId, name, state, 0, 0, false, originJournalId);
    }

    public boolean hasPlacement()
    {
        return 0 != ownerNodeId;
    }

    public boolean isOpen()
    {
        return State.OPEN == state;
    }

    public boolean isDeleted()
    {
        return State.DELETED == state;
    }

    /** Merges another record of the same market id. Returns this object if the other adds nothing. */
    public MarketRecord merge(final MarketRecord other)
    {
        if (isDeleted() || other.isDeleted())
        {
            final long origin = 0 == other.originJournalId ? originJournalId : other.originJournalId;

            return isDeleted() ? this : advanced(marketId, name, State.DELETED, origin);
        }

        final boolean isPlacedTwice = hasPlacement() && other.hasPlacement() && placement() != other.placement();
        final boolean conflicts = isConflicting || other.isConflicting || isPlacedTwice || !name.equals(other.name);
        final MarketRecord placed = !hasPlacement() || (isPlacedTwice && other.placement() < placement()) ? other : this;
        final MarketRecord merged = new MarketRecord(marketId, name,
            isOpen() && other.isOpen() && !conflicts ? State.OPEN : State.CLOSED, placed.ownerNodeId, placed.standbyNodeId,
            conflicts, 0 == originJournalId ? other.originJournalId : originJournalId);

        return merged.content() == content() ? this : merged;
    }

    private long placement()
    {
        return (long)ownerNodeId << Short.SIZE | standbyNodeId;
    }

    private long content()
    {
        return isDeleted() ? state.code : placement() << 3 | (isConflicting ? 4 : 0) | state.code;
    }

    /** Returns a hash of what all nodes agree on once they have merged. The sum over a list is its digest. */
    long digest()
    {
        return mix(mix(marketId + (isOpen() ? name.hashCode() : 0)) + content());
    }

    private static long mix(final long value)
    {
        final long product = (value ^ value >>> Integer.SIZE) * 0x9E37_79B9_7F4A_7C15L;

        return (product ^ product >>> 29) * 0x9E37_79B9_7F4A_7C15L;
    }

    public static byte[] encode(final Collection<MarketRecord> records)
    {
        final ByteBuffer bytes = ByteBuffer.allocate(records.size() * LENGTH_MAX).order(ByteOrder.LITTLE_ENDIAN);
        for (final MarketRecord each : records)
        {
            bytes.putLong(each.marketId).putLong(each.originJournalId).putChar((char)each.ownerNodeId)
                .putChar((char)each.standbyNodeId).put((byte)each.state.code).put((byte)(each.isConflicting ? 1 : 0))
                .put((byte)each.name.length()).put(each.name.getBytes(StandardCharsets.US_ASCII));
        }

        return Arrays.copyOf(bytes.array(), bytes.position());
    }

    /**
     * Decodes the result of {@link #encode}. It does not check that a name has its id.
     *
     * @throws IllegalArgumentException if the bytes are malformed.
     */
    public static List<MarketRecord> decode(final byte[] encoded)
    {
        return decode(encoded, Filter.ALL);
    }

    static List<MarketRecord> decode(final byte[] encoded, final Filter filter)
    {
        final ByteBuffer bytes = ByteBuffer.wrap(encoded).order(ByteOrder.LITTLE_ENDIAN);
        final List<MarketRecord> records = new ArrayList<>();
        int offset = 0;
        while (offset < encoded.length)
        {
            require(encoded.length - offset >= FIXED_LENGTH);
            final int length = Byte.toUnsignedInt(encoded[offset + FIXED_LENGTH - 1]);
            require(length <= Math.min(MarketId.NAME_LENGTH_MAX, encoded.length - offset - FIXED_LENGTH));
            if (filter.accepts(bytes.getLong(offset), State.DELETED.code == encoded[offset + STATE_OFFSET]))
            {
                records.add(decodeOne(bytes.position(offset), encoded));
            }
            offset += FIXED_LENGTH + length;
        }

        return records;
    }

    private static MarketRecord decodeOne(final ByteBuffer bytes, final byte[] encoded)
    {
        final long id = bytes.getLong();
        final long origin = bytes.getLong();
        final int owner = bytes.getChar();
        final int standby = bytes.getChar();
        final int code = Byte.toUnsignedInt(bytes.get());
        final int flags = Byte.toUnsignedInt(bytes.get());
        final int length = Byte.toUnsignedInt(bytes.get());
        require(code < STATES.length && flags <= 1);
        require(MarketId.NONE != id && (0 == owner ? 0 == standby : owner != standby));
        require(0 == flags || State.OPEN.code != code);
        final int start = bytes.position();
        for (int i = start; i < start + length; i++)
        {
            require(encoded[i] > ' '); // Names are printed, and stored one per line.
        }

        return new MarketRecord(
            id, new String(encoded, start, length, StandardCharsets.US_ASCII), STATES[code], owner, standby, 1 == flags, origin);
    }

    private static void require(final boolean isValid)
    {
        if (!isValid)
        {
            throw new IllegalArgumentException("a record of the market list is malformed");
        }
    }
}
