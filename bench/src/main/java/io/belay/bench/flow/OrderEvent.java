package io.belay.bench.flow;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A flyweight over one order event, which is the payload of the demo's frames. Belay treats these bytes as opaque.
 * <pre>
 *   0         8         16       24      28     29          30        32           40
 *  +---------+---------+--------+-------+------+-----------+---------+------------+-------------+
 *  | time ns | order   | price  | size  | type | direction | version | number     | reserved, 0 |
 *  |         | id      |        |       |      |           |         |            |             |
 *  +---------+---------+--------+-------+------+-----------+---------+------------+-------------+ 48
 * </pre>
 * All fields are little-endian. The time is measured from midnight, and the price is in dollars times 10,000. The number counts
 * the events of one run from 0, across all markets, so that a duplicated or missing event can be detected independently of its
 * txid.
 */
public final class OrderEvent
{
    /** Length of an event in bytes. */
    public static final int LENGTH = 48;
    /** Version of the layout. */
    public static final int VERSION = 1;

    /** A new limit order. */
    public static final int NEW = 1;
    /** Part of an order is cancelled. */
    public static final int PARTIAL_CANCEL = 2;
    /** An order is deleted. */
    public static final int DELETE = 3;
    /** A visible order is executed, partially or fully. */
    public static final int EXECUTION = 4;
    /** A hidden order is executed. */
    public static final int HIDDEN_EXECUTION = 5;
    /** A trade in an auction. */
    public static final int CROSS_TRADE = 6;
    /** Trading halts or resumes, as indicated by the price field. */
    public static final int HALT = 7;

    /** The direction of a buy order. */
    public static final int BUY = 1;
    /** The direction of a sell order. */
    public static final int SELL = -1;

    private static final int TIME_OFFSET = 0;
    private static final int ORDER_ID_OFFSET = 8;
    private static final int PRICE_OFFSET = 16;
    private static final int SIZE_OFFSET = 24;
    private static final int TYPE_OFFSET = 28;
    private static final int DIRECTION_OFFSET = 29;
    private static final int VERSION_OFFSET = 30;
    private static final int NUMBER_OFFSET = 32;
    private static final int RESERVED_OFFSET = 40;

    private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);

    /**
     * Wraps an event without copying it.
     *
     * @param source the buffer that contains the event.
     * @param offset the offset of the event in the buffer.
     * @return this flyweight.
     */
    public OrderEvent wrap(final DirectBuffer source, final int offset)
    {
        buffer.wrap(source, offset, LENGTH);

        return this;
    }

    /**
     * Writes all fields of the event, with the number 0.
     *
     * @param timeNs    the time in nanoseconds after midnight.
     * @param type      the event type, from {@link #NEW} to {@link #HALT}.
     * @param orderId   the order id, or 0 if there is none.
     * @param size      the number of shares.
     * @param price     the price in dollars times 10,000; for a halt, -1, 0 or 1.
     * @param direction {@link #BUY} or {@link #SELL}.
     * @return this flyweight.
     */
    public OrderEvent set(
        final long timeNs, final int type, final long orderId, final int size, final long price, final int direction)
    {
        buffer.putLong(TIME_OFFSET, timeNs, LITTLE_ENDIAN);
        buffer.putLong(ORDER_ID_OFFSET, orderId, LITTLE_ENDIAN);
        buffer.putLong(PRICE_OFFSET, price, LITTLE_ENDIAN);
        buffer.putInt(SIZE_OFFSET, size, LITTLE_ENDIAN);
        buffer.putByte(TYPE_OFFSET, (byte)type);
        buffer.putByte(DIRECTION_OFFSET, (byte)direction);
        buffer.putShort(VERSION_OFFSET, (short)VERSION, LITTLE_ENDIAN);
        buffer.putLong(NUMBER_OFFSET, 0, LITTLE_ENDIAN);
        buffer.putLong(RESERVED_OFFSET, 0, LITTLE_ENDIAN);

        return this;
    }

    /**
     * Sets the number of the event within its run, and returns this flyweight.
     */
    public OrderEvent number(final long value)
    {
        buffer.putLong(NUMBER_OFFSET, value, LITTLE_ENDIAN);

        return this;
    }

    /**
     * Returns whether the event has the layout version that this class reads.
     */
    public boolean isReadable()
    {
        return VERSION == buffer.getShort(VERSION_OFFSET, LITTLE_ENDIAN);
    }

    /**
     * Returns the time in nanoseconds after midnight.
     */
    public long timeNs()
    {
        return buffer.getLong(TIME_OFFSET, LITTLE_ENDIAN);
    }

    /**
     * Returns the event type, from {@link #NEW} to {@link #HALT}.
     */
    public int type()
    {
        return buffer.getByte(TYPE_OFFSET);
    }

    /**
     * Returns the order id, or 0 if there is none.
     */
    public long orderId()
    {
        return buffer.getLong(ORDER_ID_OFFSET, LITTLE_ENDIAN);
    }

    /**
     * Returns the number of shares.
     */
    public int size()
    {
        return buffer.getInt(SIZE_OFFSET, LITTLE_ENDIAN);
    }

    /**
     * Returns the price in dollars times 10,000; for a halt, -1, 0 or 1.
     */
    public long price()
    {
        return buffer.getLong(PRICE_OFFSET, LITTLE_ENDIAN);
    }

    /**
     * Returns {@link #BUY} or {@link #SELL}.
     */
    public int direction()
    {
        return buffer.getByte(DIRECTION_OFFSET);
    }

    /**
     * Returns the number of the event within its run, from 0.
     */
    public long number()
    {
        return buffer.getLong(NUMBER_OFFSET, LITTLE_ENDIAN);
    }

    /**
     * Copies the event into a buffer at an offset.
     */
    public void copyTo(final MutableDirectBuffer target, final int offset)
    {
        target.putBytes(offset, buffer, 0, LENGTH);
    }

    @Override
    public String toString()
    {
        return "OrderEvent{number=" + number() + " timeNs=" + timeNs() + " type=" + type() + " orderId=" + orderId() +
            " size=" + size() + " price=" + price() + " direction=" + direction() + "}";
    }
}
