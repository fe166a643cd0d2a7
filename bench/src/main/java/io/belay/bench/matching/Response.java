package io.belay.bench.matching;

import java.nio.ByteBuffer;

/**
 * The matching engine's reply to a {@link Request}.
 *
 * @param number  the request's number among all that the book has handled, from 1; 0 if it could not be decoded.
 * @param status  whether the request took effect.
 * @param traded  the number of shares that the request has traded.
 * @param resting the number of the order's shares that are in the book afterwards.
 */
public record Response(long number, Status status, int traded, int resting)
{
    private static final int LENGTH = Long.BYTES + 1 + 2 * Integer.BYTES;

    /** The result of a request. Only an accepted one changes any order. */
    public enum Status
    {
        ACCEPTED('A'),
        /** The order to cancel is not in the book: it has traded, has expired, was cancelled, or never existed. */
        UNKNOWN_ORDER('U'),
        /** The new order has the id of a resting one. */
        DUPLICATE_ID('D'),
        /** The request is malformed, or its price, quantity or lifetime is out of range. */
        INVALID('I');

        private final byte code;

        Status(final char code)
        {
            this.code = (byte)code;
        }
    }

    static Response rejected(final long number, final Status status)
    {
        return new Response(number, status, 0, 0);
    }

    public byte[] encode()
    {
        return ByteBuffer.allocate(LENGTH).put(status.code).putLong(number).putInt(traded).putInt(resting).array();
    }

    /** Decodes the result of {@link #encode}. Returns null for any other bytes. */
    public static Response decode(final byte[] bytes)
    {
        for (final Status status : Status.values())
        {
            if (LENGTH == bytes.length && status.code == bytes[0])
            {
                final ByteBuffer in = ByteBuffer.wrap(bytes, 1, LENGTH - 1);

                return new Response(in.getLong(), status, in.getInt(), in.getInt());
            }
        }

        return null;
    }
}
