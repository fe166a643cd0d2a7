package io.belay.kv.state;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.EnumMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.belay.kv.wire.Keys;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Tables on the heap, for tests and the simulator. */
public final class MemoryStore implements OrderedStore
{
    private final Map<Table, MemoryCursor> tables = new EnumMap<>(Table.class);
    private final Deque<Runnable> undo = new ArrayDeque<>();

    public MemoryStore()
    {
        Stream.of(Table.values()).forEach((table) -> tables.put(table, new MemoryCursor()));
    }

    private static final class MemoryCursor implements Tables.Cursor
    {
        private final NavigableMap<byte[], byte[]> entries = new TreeMap<>(Arrays::compareUnsigned);
        private Map.Entry<byte[], byte[]> current;

        private boolean at(final Map.Entry<byte[], byte[]> entry)
        {
            current = entry;
            return null != entry;
        }

        @Override
        public boolean seek(final DirectBuffer key)
        {
            return at(entries.ceilingEntry(Keys.copy(key)));
        }

        @Override
        public boolean first()
        {
            return at(entries.firstEntry());
        }

        @Override
        public boolean last()
        {
            return at(entries.lastEntry());
        }

        @Override
        public boolean next()
        {
            return at(entries.higherEntry(current.getKey()));
        }

        @Override
        public boolean previous()
        {
            return at(entries.lowerEntry(current.getKey()));
        }

        @Override
        public DirectBuffer key()
        {
            return new UnsafeBuffer(current.getKey());
        }

        @Override
        public DirectBuffer value()
        {
            return new UnsafeBuffer(current.getValue());
        }
    }

    @Override
    public Tables.Cursor cursor(final Table table)
    {
        return tables.get(table);
    }

    @Override
    public DirectBuffer get(final Table table, final DirectBuffer key)
    {
        final byte[] value = tables.get(table).entries.get(Keys.copy(key));

        return null == value ? null : new UnsafeBuffer(value);
    }

    @Override
    public void put(final Table table, final DirectBuffer key, final DirectBuffer value)
    {
        change(tables.get(table).entries, Keys.copy(key), Keys.copy(value));
    }

    @Override
    public void delete(final Table table, final DirectBuffer key)
    {
        change(tables.get(table).entries, Keys.copy(key), null);
    }

    private void change(final Map<byte[], byte[]> entries, final byte[] key, final byte[] value)
    {
        final byte[] before = entries.get(key);
        entries.compute(key, (same, old) -> value);
        undo.push(() -> entries.compute(key, (same, old) -> before));
    }

    @Override
    public void commit()
    {
        undo.clear();
    }

    /** Imitates a crash by rolling back to the last commit. */
    public void crash()
    {
        while (!undo.isEmpty())
        {
            undo.pop().run();
        }
    }
}
