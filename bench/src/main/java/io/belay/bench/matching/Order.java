package io.belay.bench.matching;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * An order that rests in the book.
 *
 * @param id       the id that the client has chosen.
 * @param side     whether it buys or sells.
 * @param price    its limit.
 * @param quantity the number of shares that remain.
 * @param arrival  the number of the request that has placed it. At the same price, the lowest number trades first.
 */
public record Order(long id, Side side, long price, int quantity, long arrival)
{
    Order withQuantity(final int remaining)
    {
        return new Order(id, side, price, remaining, arrival);
    }

    void write(final DataOutput out) throws IOException
    {
        out.writeLong(id);
        out.writeBoolean(Side.BUY == side);
        out.writeLong(price);
        out.writeInt(quantity);
        out.writeLong(arrival);
    }

    static Order read(final DataInput in) throws IOException
    {
        return new Order(in.readLong(), in.readBoolean() ? Side.BUY : Side.SELL, in.readLong(), in.readInt(), in.readLong());
    }
}
