package io.belay.kv.lmdb;

import io.belay.kv.state.Tables;
import org.agrona.DirectBuffer;
import org.lmdbjava.Cursor;
import org.lmdbjava.GetOp;

/** Adapts an LMDB cursor to {@link Tables.Cursor}. */
final class LmdbCursor implements Tables.Cursor, AutoCloseable
{
    private final Cursor<DirectBuffer> cursor;

    LmdbCursor(final Cursor<DirectBuffer> cursor)
    {
        this.cursor = cursor;
    }

    @Override
    public boolean seek(final DirectBuffer key)
    {
        return cursor.get(key, GetOp.MDB_SET_RANGE);
    }

    @Override
    public boolean first()
    {
        return cursor.first();
    }

    @Override
    public boolean last()
    {
        return cursor.last();
    }

    @Override
    public boolean next()
    {
        return cursor.next();
    }

    @Override
    public boolean previous()
    {
        return cursor.prev();
    }

    @Override
    public DirectBuffer key()
    {
        return cursor.key();
    }

    @Override
    public DirectBuffer value()
    {
        return cursor.val();
    }

    @Override
    public void close()
    {
        cursor.close();
    }
}
