package io.belay.files.cold;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import io.belay.fanout.Archive;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Prefetches entries: a background thread downloads, decompresses and verifies them while the caller waits for its disk. */
final class PrefetchingEntries implements Archive.Entries
{
    private static final int BATCH_LENGTH = 4 << 20;

    private final Source source;
    private final ExecutorService thread = Executors.newSingleThreadExecutor();
    private final UnsafeBuffer entry = new UnsafeBuffer(0, 0);
    private Batch current = new Batch();
    private Future<Batch> next;
    private int offset;

    /** Returns the next entry, or null at the end. */
    interface Source
    {
        DirectBuffer next() throws IOException;
    }

    /** A batch of length-prefixed entries, and the end of input or failure that ended it, if any. */
    private static final class Batch
    {
        private final ExpandableArrayBuffer bytes = new ExpandableArrayBuffer();
        private int length;
        private boolean isLast;
        private IOException failure;

        Batch fill(final Source source)
        {
            length = 0;
            try
            {
                while (length < BATCH_LENGTH && !isLast)
                {
                    final DirectBuffer entry = source.next();
                    isLast = null == entry;
                    if (!isLast)
                    {
                        bytes.putInt(length, entry.capacity());
                        bytes.putBytes(length + Integer.BYTES, entry, 0, entry.capacity());
                        length += Integer.BYTES + entry.capacity();
                    }
                }
            }
            catch (final IOException ex)
            {
                failure = ex; // Thrown only if the caller reads past the entries that precede the failure.
                isLast = true;
            }

            return this;
        }
    }

    /** Starts prefetching. Nothing else may use the source or its object store until this reader is closed. */
    PrefetchingEntries(final Source source)
    {
        this.source = source;
        next = thread.submit(() -> new Batch().fill(source));
    }

    @Override
    public DirectBuffer next() throws IOException
    {
        while (offset == current.length && !current.isLast)
        {
            final Batch spare = current;
            current = await();
            offset = 0;
            next = current.isLast ? next : thread.submit(() -> spare.fill(source));
        }

        if (offset == current.length)
        {
            if (null != current.failure)
            {
                throw current.failure;
            }

            return null;
        }

        entry.wrap(current.bytes.byteArray(), offset + Integer.BYTES, current.bytes.getInt(offset));
        offset += Integer.BYTES + entry.capacity();

        return entry;
    }

    private Batch await() throws IOException
    {
        try
        {
            return next.get();
        }
        catch (final ExecutionException ex)
        {
            throw new IOException("the cold tier cannot be read: " + ex.getCause(), ex);
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(this::await, thread::shutdown);
    }
}
