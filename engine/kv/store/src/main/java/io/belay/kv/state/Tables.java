package io.belay.kv.state;

import org.agrona.DirectBuffer;

/**
 * Read access to the tables. A key or value always occupies its entire buffer. A returned buffer is valid until the next call.
 */
public interface Tables
{
    /** Returns the table's single shared cursor. It must be repositioned after a write. */
    Cursor cursor(Table table);

    /** A position in a table. Each method that moves the cursor returns whether it is at an entry. */
    interface Cursor
    {
        /** Moves to the first key that is greater than or equal to the given one, which must be off-heap and not empty. */
        boolean seek(DirectBuffer key);

        boolean first();

        boolean last();

        boolean next();

        boolean previous();

        /** Returns the current key. It is valid until the cursor moves or the table is written. */
        DirectBuffer key();

        DirectBuffer value();
    }
}
