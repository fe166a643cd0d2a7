package io.belay.journal;

/**
 * The most recent incarnations of one client, stored so that superseded ones can be rolled back. If more than {@link #CAPACITY}
 * are superseded at once, the highest of those already dropped remains in effect. That errs on the safe side: an incarnation that
 * is too high only rejects appends, whereas one that is too low would admit a fenced client.
 */
final class Incarnations
{
    static final int CAPACITY = 4;

    private final long[] numbers = new long[CAPACITY];
    private final long[] positions = new long[CAPACITY];
    private final long[] txids = new long[CAPACITY];
    private long droppedNumber;
    private long droppedTxid;
    /** Cached, because every append reads it. */
    private long highest;
    private int size;

    void add(final long number, final long position, final long txid)
    {
        if (CAPACITY == size)
        {
            drop(Math.max(droppedNumber, numbers[0]), Math.max(droppedTxid, txids[0]));
            size--;
            System.arraycopy(numbers, 1, numbers, 0, size);
            System.arraycopy(positions, 1, positions, 0, size);
            System.arraycopy(txids, 1, txids, 0, size);
        }

        numbers[size] = number;
        positions[size] = position;
        txids[size] = txid;
        size++;
        updateHighest();
    }

    void drop(final long number, final long txid)
    {
        droppedNumber = number;
        droppedTxid = txid;
        updateHighest();
    }

    void truncateFrom(final long position)
    {
        while (size > 0 && positions[size - 1] >= position)
        {
            size--;
        }

        updateHighest();
    }

    private void updateHighest()
    {
        highest = droppedNumber;
        for (int i = 0; i < size; i++)
        {
            highest = Math.max(highest, numbers[i]);
        }
    }

    /** Returns the highest incarnation, or 0 if there is none. */
    long highest()
    {
        return highest;
    }

    /** Returns the incarnation that appended the client's frame with this txid, or 0 if there was none or it is unknown. */
    long incarnationOf(final long txid)
    {
        for (int i = size - 1; i >= 0; i--)
        {
            if (txids[i] < txid)
            {
                return numbers[i];
            }
        }

        return droppedTxid < txid ? droppedNumber : 0;
    }

    /** Returns the txid of the market's last frame before the newest incarnation started. */
    long lastTxid()
    {
        return 0 == size ? droppedTxid : txids[size - 1];
    }

    boolean isEmpty()
    {
        return 0 == size && 0 == droppedNumber;
    }

    int size()
    {
        return size;
    }

    long number(final int index)
    {
        return numbers[index];
    }

    long position(final int index)
    {
        return positions[index];
    }

    long txid(final int index)
    {
        return txids[index];
    }

    long droppedNumber()
    {
        return droppedNumber;
    }

    long droppedTxid()
    {
        return droppedTxid;
    }

    void copyFrom(final Incarnations source)
    {
        size = source.size;
        System.arraycopy(source.numbers, 0, numbers, 0, size);
        System.arraycopy(source.positions, 0, positions, 0, size);
        System.arraycopy(source.txids, 0, txids, 0, size);
        drop(source.droppedNumber, source.droppedTxid);
    }
}
