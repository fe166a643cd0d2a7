package io.belay.bench.audit;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.nio.MappedByteBuffer;
import java.nio.file.Path;
import java.util.AbstractList;
import java.util.List;

import io.belay.wire.MarketId;
import org.agrona.DirectBuffer;
import org.agrona.IoUtil;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Records the appends of one trading process and their outcomes in a memory-mapped file that survives the process. An append is
 * recorded before it is sent, and an outcome before the process acts on it. The harness may read the file at any time, and writes
 * its instructions for the process into the header.
 * <pre>
 *   0        8       16       24         32       40      44     48      52     56       64       576      4096
 *  +--------+-------+--------+----------+--------+-------+------+-------+------+--------+--------+--------+--------+-- - -
 *  | count  | instr-| state  | connects | durable| capa- | re-  | bytes | limit| client | market | totals | append | append
 *  |        | uction|        |          |        | city  | tain | each  |      | id     | ids    |        |        |
 *  +--------+-------+--------+----------+--------+-------+------+-------+------+--------+--------+--------+--------+-- - -
 *
 *  an append:
 *   0          8        16     24      32    40     48      56      60      61    62     63       64      68     72
 *  +----------+--------+------+-------+-----+------+-------+-------+-------+-----+------+--------+-------+------+
 *  | client   | number | txid | epoch | HLC | sent | ended | CRC   | state | W   | re-  | market | tries |      |
 *  | sequence |        |      |       |     | ns   | ns    | 32C   |       |     | peat |        |       |      |
 *  +----------+--------+------+-------+-----+------+-------+-------+-------+-----+------+--------+-------+------+
 * </pre>
 * The append records are followed by a ring with the payloads of the most recent appends, so that this process or its successor
 * can retry them. Each slot has a length and space for the longest payload. Only one process writes appends. All fields are
 * little-endian.
 */
public final class History implements AutoCloseable
{
    private static final int INSTRUCTION = 8;
    private static final int STATE = 16;
    private static final int CONNECTS = 24;
    private static final int DURABLE_COUNT = 32;
    private static final int CAPACITY = 40;
    private static final int KEPT = 44;
    private static final int KEPT_BYTES = 48;
    private static final int LIMIT = 52;
    private static final int CLIENT_ID = 56;
    private static final int MARKET_IDS = 64;
    private static final int TOTALS = 576;
    private static final int HEADER_LENGTH = 4096;
    private static final int NUMBER = 8;
    private static final int TXID = 16;
    private static final int EPOCH = 24;
    private static final int HLC = 32;
    private static final int SENT_NS = 40;
    private static final int ENDED_NS = 48;
    private static final int CRC = 56;
    private static final int FATE = 60;
    private static final int W = 61;
    private static final int REPEATED = 62;
    private static final int MARKET = 63;
    private static final int TRIES = 64;
    private static final int LENGTH = 72;

    private final MappedByteBuffer mapped;
    private final UnsafeBuffer buffer;
    private final int capacity;
    private final int kept;
    private final int payloadSlotLength;

    /**
     * The dimensions of a history file.
     *
     * @param appends   the maximum number of appends.
     * @param kept      the number of recent appends whose payloads are retained; a power of two.
     * @param bytes     the maximum payload length.
     * @param isTouched whether to touch all pages at creation, so that page faults do not delay appends.
     */
    public record Capacity(int appends, int kept, int bytes, boolean isTouched)
    {
        private long length()
        {
            return HEADER_LENGTH + (long)appends * LENGTH + (long)kept * (Long.BYTES + bytes);
        }
    }

    /**
     * The totals that a trading process records when it exits.
     *
     * @param resent    the number of automatic resends by its client.
     * @param stateHash the state hash of its order books.
     * @param resting   the number of resting orders in the books.
     */
    public record Totals(long resent, long stateHash, int resting)
    {
    }

    /** An instruction from the harness to the trading process. */
    public enum Instruction
    {
        /** Append at the configured rate. */
        TRADE(0),
        /** Append payloads of the maximum length as fast as they are accepted. */
        HURRY(1),
        /** Send no new appends. */
        REST(2),
        /** Exit. */
        END(3);

        private static final Instruction[] BY_CODE = {TRADE, HURRY, REST, END};

        private final int code;

        Instruction(final int code)
        {
            this.code = code;
        }
    }

    private History(final MappedByteBuffer mapped)
    {
        this.mapped = mapped;
        buffer = new UnsafeBuffer(mapped);
        capacity = buffer.getInt(CAPACITY, LITTLE_ENDIAN);
        kept = buffer.getInt(KEPT, LITTLE_ENDIAN);
        payloadSlotLength = Long.BYTES + buffer.getInt(KEPT_BYTES, LITTLE_ENDIAN);
    }

    /**
     * Creates a history file.
     *
     * @param path     the file, which must not exist.
     * @param capacity     the dimensions of the file.
     * @param clientId the client id of the trading process and of its successors.
     * @param markets  the names of the markets that the process appends to; at most 64.
     */
    public static History create(final Path path, final Capacity capacity, final long clientId, final List<String> markets)
    {
        final MappedByteBuffer mapped = IoUtil.mapNewFile(path.toFile(), capacity.length(), capacity.isTouched());
        final UnsafeBuffer header = new UnsafeBuffer(mapped);
        header.putInt(CAPACITY, capacity.appends(), LITTLE_ENDIAN);
        header.putInt(LIMIT, capacity.appends(), LITTLE_ENDIAN);
        header.putInt(KEPT, capacity.kept(), LITTLE_ENDIAN);
        header.putInt(KEPT_BYTES, capacity.bytes(), LITTLE_ENDIAN);
        header.putLong(CLIENT_ID, clientId, LITTLE_ENDIAN);
        for (int i = 0; i < markets.size(); i++)
        {
            header.putLong(MARKET_IDS + i * Long.BYTES, MarketId.of(markets.get(i)), LITTLE_ENDIAN);
        }

        return new History(mapped);
    }

    /** Opens a history file that another process has created. */
    public static History open(final Path path)
    {
        return new History(IoUtil.mapExistingFile(path.toFile(), "history"));
    }

    public void instruction(final Instruction instruction)
    {
        buffer.putLongVolatile(INSTRUCTION, instruction.code);
    }

    public Instruction instruction()
    {
        return Instruction.BY_CODE[(int)buffer.getLongVolatile(INSTRUCTION)];
    }

    /** Sets the number of appends after which the trading process pauses. Initially this is the capacity. */
    public void limit(final int appends)
    {
        buffer.putIntVolatile(LIMIT, appends);
    }

    /** Returns whether the limit set by {@link #limit} has been reached. */
    public boolean isLimitReached()
    {
        return count() >= buffer.getIntVolatile(LIMIT);
    }

    public void totals(final Totals totals)
    {
        buffer.putLong(TOTALS, totals.resent(), LITTLE_ENDIAN);
        buffer.putLong(TOTALS + Long.BYTES, totals.stateHash(), LITTLE_ENDIAN);
        buffer.putInt(TOTALS + 2 * Long.BYTES, totals.resting(), LITTLE_ENDIAN);
    }

    public Totals totals()
    {
        return new Totals(buffer.getLong(TOTALS, LITTLE_ENDIAN), buffer.getLong(TOTALS + Long.BYTES, LITTLE_ENDIAN),
            buffer.getInt(TOTALS + 2 * Long.BYTES, LITTLE_ENDIAN));
    }

    public long clientId()
    {
        return buffer.getLong(CLIENT_ID, LITTLE_ENDIAN);
    }

    /** Publishes whether the process is idle: it has nothing in flight, and sends nothing until it is instructed to. */
    public void isIdle(final boolean value)
    {
        buffer.putLongVolatile(STATE, value ? 1 : 0);
    }

    public boolean isIdle()
    {
        return 1 == buffer.getLongVolatile(STATE);
    }

    public void connected()
    {
        buffer.putLongVolatile(CONNECTS, buffer.getLong(CONNECTS) + 1);
    }

    public long connects()
    {
        return buffer.getLongVolatile(CONNECTS);
    }

    public int count()
    {
        return (int)buffer.getLongVolatile(0);
    }

    public boolean isFull()
    {
        return capacity == count();
    }

    /** Returns the number of recent appends whose payloads are retained for retries. */
    public int kept()
    {
        return kept;
    }

    /** Returns the maximum payload length in bytes. */
    public int lengthMax()
    {
        return payloadSlotLength - Long.BYTES;
    }

    /** Records an append that is about to be sent, and returns its index. */
    public int recordSend(
        final long clientSequence, final int market, final long number, final int crc, final long nowNs,
        final DirectBuffer bytes, final int length)
    {
        final int index = count();
        final int offset = offset(index);
        final int copy = payloadOffset(index);
        buffer.putInt(copy, length, LITTLE_ENDIAN);
        buffer.putBytes(copy + Long.BYTES, bytes, 0, length);
        buffer.putLong(offset, clientSequence, LITTLE_ENDIAN);
        buffer.putLong(offset + NUMBER, number, LITTLE_ENDIAN);
        buffer.putLong(offset + SENT_NS, nowNs, LITTLE_ENDIAN);
        buffer.putInt(offset + CRC, crc, LITTLE_ENDIAN);
        buffer.putByte(offset + MARKET, (byte)market);
        buffer.putInt(offset + TRIES, 1, LITTLE_ENDIAN);
        buffer.putByteVolatile(offset + FATE, (byte)AppendState.IN_FLIGHT.code());
        buffer.putLongVolatile(0, index + 1L);

        return index;
    }

    /** Records that an append is about to be retried. */
    public void recordRetry(final int index)
    {
        final int offset = offset(index);
        buffer.putInt(offset + TRIES, tries(index) + 1, LITTLE_ENDIAN);
        buffer.putByteVolatile(offset + FATE, (byte)AppendState.IN_FLIGHT.code());
    }

    public AppendState fate(final int index)
    {
        return AppendState.of(buffer.getByteVolatile(offset(index) + FATE));
    }

    /** Returns the number of attempts of an append. */
    public int tries(final int index)
    {
        return buffer.getInt(offset(index) + TRIES, LITTLE_ENDIAN);
    }

    public long clientSequence(final int index)
    {
        return buffer.getLong(offset(index), LITTLE_ENDIAN);
    }

    /** Returns the index of the market that an append was sent to. */
    public int market(final int index)
    {
        return buffer.getByte(offset(index) + MARKET);
    }

    public long sentNs(final int index)
    {
        return buffer.getLong(offset(index) + SENT_NS, LITTLE_ENDIAN);
    }

    /** Copies the payload of one of the last {@link #kept()} appends, and returns its length. */
    public int copyPayload(final int index, final MutableDirectBuffer to)
    {
        final int copy = payloadOffset(index);
        final int length = buffer.getInt(copy, LITTLE_ENDIAN);
        to.putBytes(0, buffer, copy + Long.BYTES, length);

        return length;
    }

    /** Records an outcome other than DURABLE. */
    public void recordOutcome(final int index, final AppendState fate, final long nowNs)
    {
        recordOutcome(index, fate, 0, 0, 0, 0, false, nowNs);
    }

    public void recordOutcome(
        final int index, final AppendState fate, final long txid, final long epoch, final long hlc, final int w,
        final boolean isRepeated, final long nowNs)
    {
        final int offset = offset(index);
        buffer.putByte(offset + W, (byte)w);
        buffer.putByte(offset + REPEATED, (byte)(isRepeated ? 1 : 0));
        buffer.putLong(offset + TXID, txid, LITTLE_ENDIAN);
        buffer.putLong(offset + EPOCH, epoch, LITTLE_ENDIAN);
        buffer.putLong(offset + HLC, hlc, LITTLE_ENDIAN);
        buffer.putLong(offset + ENDED_NS, nowNs, LITTLE_ENDIAN);
        buffer.putByteVolatile(offset + FATE, (byte)fate.code());
        if (AppendState.DURABLE == fate)
        {
            buffer.putLongVolatile(DURABLE_COUNT, durableCount() + 1);
        }
    }

    /**
     * Returns the number of acknowledged appends, for progress reports. The count may miss an acknowledgement that a process
     * received just before it died.
     */
    public long durableCount()
    {
        return buffer.getLongVolatile(DURABLE_COUNT);
    }

    /**
     * Returns a view of the appends recorded so far, in send order, starting at an index. Each element is read from the file on
     * access.
     */
    public List<Append> appends(final int from)
    {
        final int count = count() - from;

        return new AbstractList<>()
        {
            @Override
            public Append get(final int index)
            {
                return append(offset(from + index));
            }

            @Override
            public int size()
            {
                return count;
            }
        };
    }

    private Append append(final int offset)
    {
        // Read first: this volatile read makes the other fields of the outcome visible.
        final AppendState fate = AppendState.of(buffer.getByteVolatile(offset + FATE));

        return new Append(
            clientId(),
            buffer.getLong(offset, LITTLE_ENDIAN),
            buffer.getLong(MARKET_IDS + buffer.getByte(offset + MARKET) * Long.BYTES, LITTLE_ENDIAN),
            buffer.getLong(offset + NUMBER, LITTLE_ENDIAN),
            buffer.getInt(offset + CRC, LITTLE_ENDIAN),
            fate,
            buffer.getLong(offset + TXID, LITTLE_ENDIAN),
            buffer.getLong(offset + EPOCH, LITTLE_ENDIAN),
            buffer.getLong(offset + HLC, LITTLE_ENDIAN),
            buffer.getLong(offset + SENT_NS, LITTLE_ENDIAN),
            buffer.getLong(offset + ENDED_NS, LITTLE_ENDIAN),
            buffer.getByte(offset + W),
            0 != buffer.getByte(offset + REPEATED),
            buffer.getInt(offset + TRIES, LITTLE_ENDIAN));
    }

    @Override
    public String toString()
    {
        final int count = count();

        return count + " appends, " + durableCount() + " acknowledged, " + connects() + " connects" +
            (isIdle() ? ", idle" : "") + ", instruction " + instruction() +
            (0 == count ? "" : ", last: " + append(offset(count - 1)));
    }

    private int payloadOffset(final int index)
    {
        return offset(capacity) + (index & kept - 1) * payloadSlotLength;
    }

    private static int offset(final int index)
    {
        return HEADER_LENGTH + index * LENGTH;
    }

    @Override
    public void close()
    {
        IoUtil.unmap(mapped);
    }
}
