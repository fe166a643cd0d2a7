package io.belay.kv.lmdb;

import io.belay.kv.state.Tables;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongHashSet;

/**
 * A cursor for a pass over all entries. The data file is mapped without read-ahead, which suits random reads but would make such
 * a pass read each page separately. This cursor asks the kernel for the whole chunk around each entry instead, and leaves the
 * mapping's other users unaffected.
 * <p>
 * Each chunk is requested only once per pass. A store that is larger than the memory and whose pages are scattered would
 * otherwise read a chunk for every page.
 */
final class ReadAheadCursor implements Tables.Cursor
{
    private static final int CHUNK_BITS = 20;

    private final Tables.Cursor cursor;
    private final LongHashSet requestedChunks;

    /** @param requestedChunks shared by all cursors of the pass. */
    ReadAheadCursor(final Tables.Cursor cursor, final LongHashSet requestedChunks)
    {
        this.cursor = cursor;
        this.requestedChunks = requestedChunks;
    }

    private boolean onMoved(final boolean isAtEntry)
    {
        if (isAtEntry)
        {
            request(cursor.key());
            request(cursor.value()); // A long value has pages of its own.
        }

        return isAtEntry;
    }

    private void request(final DirectBuffer mapped)
    {
        final long last = (mapped.addressOffset() + mapped.capacity()) >> CHUNK_BITS;
        for (long chunk = mapped.addressOffset() >> CHUNK_BITS; chunk <= last; chunk++)
        {
            if (requestedChunks.add(chunk))
            {
                NativeCode.readAhead(chunk << CHUNK_BITS, 1L << CHUNK_BITS);
            }
        }
    }

    @Override
    public boolean seek(final DirectBuffer key)
    {
        return onMoved(cursor.seek(key));
    }

    @Override
    public boolean first()
    {
        return onMoved(cursor.first());
    }

    @Override
    public boolean last()
    {
        return onMoved(cursor.last());
    }

    @Override
    public boolean next()
    {
        return onMoved(cursor.next());
    }

    @Override
    public boolean previous()
    {
        return onMoved(cursor.previous());
    }

    @Override
    public DirectBuffer key()
    {
        return cursor.key();
    }

    @Override
    public DirectBuffer value()
    {
        return cursor.value();
    }
}
