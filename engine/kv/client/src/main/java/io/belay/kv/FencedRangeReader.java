package io.belay.kv;

import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.ReadKind;
import io.belay.sbe.kv.ReadMode;
import io.belay.sbe.kv.ReadSubject;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Queue;
import java.util.function.Consumer;

/** Reads a range from one particular shard, whatever the routes say. The range must not change meanwhile. */
final class FencedRangeReader
{
    private static final byte[] NONE = {};

    private final Connection connection;
    private final ShardConnection shard;
    private final PageReader reader;
    private final ReadSubject subject;
    private final long timestamp;

    /** @param timestamp 0 for the current keys. */
    FencedRangeReader(final Connection connection, final ShardConnection shard, final ReadSubject subject, final long timestamp)
    {
        this.subject = subject;
        this.timestamp = timestamp;
        this.connection = connection;
        this.shard = shard;
        reader = new PageReader(shard.readRequests, () -> { });
    }

    /** Passes the items to a handler page by page, without holding the connection's lock. */
    void read(final Range range, final Consumer<List<Item>> handler)
    {
        byte[] resume = range.from;
        do
        {
            final byte[] from = resume;
            final List<Item> items = new ArrayList<>();
            resume = connection.withLock(() -> readPage(from, range.to, items));
            handler.accept(items);
        }
        while (resume.length > 0);
    }

    /** Returns the items. Each page is read when it is needed. */
    Iterator<Item> items(final Range range)
    {
        return new Iterator<>()
        {
            private final Queue<Item> page = new ArrayDeque<>();
            private byte[] resume = range.from;
            private boolean hasMorePages = true;

            @Override
            public boolean hasNext()
            {
                while (page.isEmpty() && hasMorePages)
                {
                    final List<Item> items = new ArrayList<>();
                    resume = connection.withLock(() -> readPage(resume, range.to, items));
                    hasMorePages = resume.length > 0;
                    page.addAll(items);
                }

                return !page.isEmpty();
            }

            @Override
            public Item next()
            {
                if (!hasNext())
                {
                    throw new NoSuchElementException();
                }

                return page.remove();
            }
        };
    }

    /** Returns where the next page begins. Only the last value of a page can be incomplete. */
    private byte[] readPage(final byte[] from, final byte[] to, final List<Item> items)
    {
        fetch(ReadKind.SCAN, from, to, 0);
        int missing = 0;
        while (reader.next())
        {
            items.add(reader.item());
            missing = reader.valueLength() - reader.partLength();
        }

        final byte[] resume = reader.resume();
        while (missing > 0)
        {
            final Item last = items.get(items.size() - 1);
            final int offset = last.value().length - missing;
            fetch(ReadKind.GET, last.key(), NONE, offset);
            if (!reader.next() || last.value().length != reader.valueLength())
            {
                throw changed();
            }

            missing -= reader.copyPart(new UnsafeBuffer(last.value()), offset);
        }

        return resume;
    }

    private void fetch(final ReadKind kind, final byte[] from, final byte[] to, final int valueOffset)
    {
        reader.begin(kind, Integer.MAX_VALUE, false, valueOffset);
        reader.request(0 == timestamp ? ReadMode.CURRENT : ReadMode.AT, timestamp, from, to);
        reader.route(subject, Long.MAX_VALUE, 0, StoreFormat.ANY_VERSION);
        try
        {
            if (!connection.await((nowNs) -> reader.hasArrived() || null != reader.refusal(), shard))
            {
                throw connection.failures.readTimeout(shard);
            }

            if (null != reader.refusal())
            {
                throw changed();
            }
        }
        finally
        {
            reader.cancel();
        }

        reader.open(timestamp);
    }

    private StoreException changed()
    {
        return new StoreException(
            Result.CONFLICT, "a range of shard '" + shard.market() + "' has changed while it was being read: try again");
    }
}
