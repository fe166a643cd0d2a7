package io.belay.bench.matching;

import java.nio.ByteBuffer;

/**
 * A match between two orders. Each is one frame of the output market.
 *
 * @param number     the trade's number, from 1.
 * @param timeMs     the log's time at the trade.
 * @param restingId  the id of the order that was in the book.
 * @param incomingId the id of the order that has caused the trade.
 * @param price      the price, which is that of the resting order.
 * @param quantity   the number of shares.
 */
public record Trade(long number, long timeMs, long restingId, long incomingId, long price, int quantity)
{
    private static final int LENGTH = 5 * Long.BYTES + Integer.BYTES;

    public byte[] encode()
    {
        return ByteBuffer.allocate(LENGTH).putLong(number).putLong(timeMs).putLong(restingId).putLong(incomingId)
            .putLong(price).putInt(quantity).array();
    }

    /** Decodes the result of {@link #encode}. Returns null if the length is wrong. */
    public static Trade decode(final byte[] bytes)
    {
        final ByteBuffer in = ByteBuffer.wrap(bytes);

        return LENGTH != bytes.length ? null :
            new Trade(in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getInt());
    }
}
