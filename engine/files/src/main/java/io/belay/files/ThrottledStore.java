package io.belay.files;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

import io.belay.files.store.Content;
import io.belay.files.store.RateLimiter;
import io.belay.files.store.SegmentStore;
import io.belay.files.store.StoredObject;

/** Limits the rate at which the objects of a store are read. */
record ThrottledStore(SegmentStore store, RateLimiter rateLimiter) implements SegmentStore
{
    @Override
    public InputStream open(final String name, final long offset, final long length) throws IOException
    {
        return new FilterInputStream(store.open(name, offset, length))
        {
            @Override
            public int read(final byte[] bytes, final int from, final int lengthMax) throws IOException
            {
                final int count = super.read(bytes, from, lengthMax);
                rateLimiter.acquire(Math.max(0, count));

                return count;
            }
        };
    }

    @Override
    public String type()
    {
        return store.type();
    }

    @Override
    public void init() throws IOException
    {
        store.init();
    }

    @Override
    public List<StoredObject> list(final String prefix, final String after) throws IOException
    {
        return store.list(prefix, after);
    }

    @Override
    public boolean write(final String name, final Content content) throws IOException
    {
        return store.write(name, content);
    }

    @Override
    public void delete(final String name) throws IOException
    {
        store.delete(name);
    }

    @Override
    public void close()
    {
        store.close();
    }

    @Override
    public String toString()
    {
        return store.toString();
    }
}
