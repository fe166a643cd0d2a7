package io.belay.kv.lmdb;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

import io.belay.kv.state.Table;
import io.belay.kv.state.Tables;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongHashSet;
import org.lmdbjava.Dbi;
import org.lmdbjava.Txn;

/**
 * A read-only view of the tables as of one commit, for use by another thread, which must close it. LMDB cannot reuse freed pages
 * while it is open. Its cursors read ahead, because the view serves to write all entries to a stream.
 */
public final class FrozenTables implements Tables, AutoCloseable
{
    private final Txn<DirectBuffer> transaction;
    private final Map<Table, Dbi<DirectBuffer>> tables;
    private final Map<Table, LmdbCursor> cursors = new EnumMap<>(Table.class);
    private final LongHashSet requestedChunks = new LongHashSet();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    FrozenTables(final Txn<DirectBuffer> transaction, final Map<Table, Dbi<DirectBuffer>> tables)
    {
        this.transaction = transaction;
        this.tables = tables;
    }

    @Override
    public Tables.Cursor cursor(final Table table)
    {
        return new ReadAheadCursor(
            cursors.computeIfAbsent(table, (same) -> new LmdbCursor(tables.get(table).openCursor(transaction))), requestedChunks);
    }

    CompletableFuture<Void> closed()
    {
        return closed;
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(cursors.values());
        CloseHelper.quietClose(transaction);
        closed.complete(null);
    }
}
