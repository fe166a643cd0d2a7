package io.belay.bench.matching;

import java.nio.ByteBuffer;

/**
 * A command for the matching engine. The factory methods show which components each type uses.
 *
 * @param type       what to do.
 * @param orderId    the order's id, which the client chooses.
 * @param side       the side of a new order.
 * @param price      the worst price at which a new order may trade.
 * @param quantity   the number of shares to trade, or to cancel.
 * @param lifetimeMs the time after which a limit order expires; 0 if it never does.
 */
public record Request(Type type, long orderId, Side side, long price, int quantity, int lifetimeMs)
{
    private static final int LENGTH = 2 + 2 * Long.BYTES + 2 * Integer.BYTES;

    /** The kinds of request. Their codes are stored in the log, and must never change. */
    public enum Type
    {
        /** Trades as much as possible at once. The remainder rests in the book. */
        LIMIT('L'),
        /** Trades as much as possible at once. The remainder is discarded. */
        IMMEDIATE_OR_CANCEL('I'),
        /** Cancels a part of a resting order, which keeps its place in the queue. */
        REDUCE('R'),
        /** Cancels a resting order. */
        CANCEL('C');

        private final byte code;

        Type(final char code)
        {
            this.code = (byte)code;
        }
    }

    public static Request limit(final long orderId, final Side side, final long price, final int quantity, final int lifetimeMs)
    {
        return new Request(Type.LIMIT, orderId, side, price, quantity, lifetimeMs);
    }

    public static Request immediateOrCancel(final long orderId, final Side side, final long price, final int quantity)
    {
        return new Request(Type.IMMEDIATE_OR_CANCEL, orderId, side, price, quantity, 0);
    }

    public static Request reduce(final long orderId, final int quantity)
    {
        return new Request(Type.REDUCE, orderId, Side.BUY, 0, quantity, 0);
    }

    public static Request cancel(final long orderId)
    {
        return new Request(Type.CANCEL, orderId, Side.BUY, 0, 0, 0);
    }

    public byte[] encode()
    {
        return ByteBuffer.allocate(LENGTH).put(type.code).put((byte)(Side.BUY == side ? 'B' : 'S'))
            .putLong(orderId).putLong(price).putInt(quantity).putInt(lifetimeMs).array();
    }

    /** Decodes the result of {@link #encode}. Returns null for any other bytes, and never throws. */
    public static Request decode(final byte[] bytes)
    {
        if (LENGTH != bytes.length)
        {
            return null;
        }

        final ByteBuffer in = ByteBuffer.wrap(bytes);
        final byte typeCode = in.get();
        final byte sideCode = in.get();
        for (final Type type : Type.values())
        {
            if (type.code == typeCode && ('B' == sideCode || 'S' == sideCode))
            {
                final Side side = 'B' == sideCode ? Side.BUY : Side.SELL;

                return new Request(type, in.getLong(), side, in.getLong(), in.getInt(), in.getInt());
            }
        }

        return null;
    }
}
