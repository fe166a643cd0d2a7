package io.belay.kv.serve;

import java.util.NoSuchElementException;

import io.belay.kv.state.OrderedStore;
import io.belay.kv.state.Table;
import io.belay.kv.state.Tables;
import org.agrona.DirectBuffer;

/** Read-only tables without entries. They let a replica that has failed, or has no file yet, send its status. */
final class EmptyTables implements OrderedStore, Tables.Cursor
{
    @Override
    public Tables.Cursor cursor(final Table table)
    {
        return this;
    }

    @Override
    public DirectBuffer get(final Table table, final DirectBuffer key)
    {
        return null;
    }

    @Override
    public void put(final Table table, final DirectBuffer key, final DirectBuffer value)
    {
        throw new UnsupportedOperationException();
    }

    @Override
    public void delete(final Table table, final DirectBuffer key)
    {
        throw new UnsupportedOperationException();
    }

    @Override
    public void commit()
    {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean seek(final DirectBuffer key)
    {
        return false;
    }

    @Override
    public boolean first()
    {
        return false;
    }

    @Override
    public boolean last()
    {
        return false;
    }

    @Override
    public boolean next()
    {
        return false;
    }

    @Override
    public boolean previous()
    {
        return false;
    }

    @Override
    public DirectBuffer key()
    {
        throw new NoSuchElementException();
    }

    @Override
    public DirectBuffer value()
    {
        throw new NoSuchElementException();
    }
}
