package io.belay.kv.state;

import org.agrona.DirectBuffer;

/** Tables that can be read. A buffer that is given or answered counts as a whole; one that is answered lasts for one call. */
public interface Tables
{
    /** The one cursor of a table. After a write it has to be placed anew. */
    Cursor cursor(Table table);

    /** Each move answers whether it stands at an entry. */
    interface Cursor
    {
        /** To the first key that is not below this one, which is off the heap and not empty. */
        boolean seek(DirectBuffer key);

        boolean first();

        boolean last();

        boolean next();

        boolean previous();

        /** Until this cursor moves, or its table is written. */
        DirectBuffer key();

        DirectBuffer value();
    }
}
