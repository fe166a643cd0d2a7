package io.belay.journal.cycle;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

import io.belay.journal.EntryHandler;
import io.belay.journal.JournalReader;
import io.belay.journal.disk.BackgroundThread;
import io.belay.support.thread.Daemons;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableDirectByteBuffer;
import org.agrona.concurrent.ManyToManyConcurrentArrayQueue;
import org.agrona.concurrent.OneToOneConcurrentArrayQueue;

/**
 * Reads a journal on a background thread, ahead of the consumer, so that the consumer never blocks on the disk. A fixed pool of
 * batches circulates between the two threads; reading pauses while all of them are full. Not thread-safe; only the consumer
 * thread may call this class.
 */
public final class ReadAhead implements JournalReader
{
    /**
     * Enough for a few milliseconds of catch-up, which is how long the background thread may wait for a CPU on a busy machine.
     */
    static final int BATCHES = 16;
    static final int BATCH_BYTES = 256 << 10;

    private static final int POLL_LIMIT = 64;
    private static final int YIELDS = 16;
    private static final long PARK_NS = 50_000;
    /** Sleep while all batches are full. A host with a CPU quota charges a sleep of less than 200 µs as running time. */
    private static final long AHEAD_PARK_NS = 500_000;
    /** Each further sleep is this much longer, so that a stalled consumer or a quiet journal causes few wake-ups. */
    private static final long PARK_STEP_NS = 50_000;
    private static final long PARK_NS_MAX = 5_000_000;

    /**
     * The batches of closed readers. Only a garbage collection would free them, and a standby that keeps losing its session
     * starts a catch-up every few seconds.
     */
    private static final ManyToManyConcurrentArrayQueue<Batch> SPARE = new ManyToManyConcurrentArrayQueue<>(BATCHES);

    private final JournalReader source;
    /** All batches of this reader. Only the background thread uses the list. */
    private final List<Batch> batches = new ArrayList<>();
    private final OneToOneConcurrentArrayQueue<Batch> full = new OneToOneConcurrentArrayQueue<>(BATCHES);
    private final OneToOneConcurrentArrayQueue<Batch> empty = new OneToOneConcurrentArrayQueue<>(BATCHES);
    private volatile Throwable failure;
    private volatile boolean isClosed;
    private long nextSequence;
    private Batch current;

    /** A buffer of length-prefixed entries, owned by one thread at a time. */
    private static final class Batch implements EntryHandler
    {
        private final ExpandableDirectByteBuffer buffer = new ExpandableDirectByteBuffer(BATCH_BYTES);
        private int begin;
        private int end;

        @Override
        public boolean onEntry(final long sequence, final DirectBuffer source, final int offset, final int length)
        {
            buffer.putInt(end, length);
            buffer.putBytes(end + Integer.BYTES, source, offset, length);
            end += Integer.BYTES + length;

            return true;
        }

        boolean isFull()
        {
            return end >= BATCH_BYTES;
        }

        boolean isEmpty()
        {
            return begin == end;
        }

        boolean deliver(final EntryHandler handler, final long sequence)
        {
            final int length = buffer.getInt(begin);
            if (!handler.onEntry(sequence, buffer, begin + Integer.BYTES, length))
            {
                return false;
            }

            begin += Integer.BYTES + length;

            return true;
        }

        void clear()
        {
            begin = 0;
            end = 0;
        }
    }

    private ReadAhead(final JournalReader source)
    {
        this.source = source;
        nextSequence = source.nextSequence();
    }

    /**
     * Starts the background thread.
     *
     * @param source the reader to read from. The background thread takes ownership, and closes it when it ends.
     */
    public static ReadAhead start(final JournalReader source)
    {
        final ReadAhead reader = new ReadAhead(source);
        Daemons.create("belay-read-ahead", reader::read).start();

        return reader;
    }

    /** Runs on the background thread. */
    private void read()
    {
        try (source)
        {
            long idle = 0;
            Batch batch = null;
            while (!isClosed)
            {
                batch = null == batch ? takeEmptyBatch() : batch;
                if (null != batch && fill(batch))
                {
                    full.add(batch);
                    batch = null;
                    idle = 0;
                    BackgroundThread.yieldCpu(); // Yields every few hundred microseconds.
                }
                else if (++idle > YIELDS)
                {
                    final long firstParkNs = null == batch ? AHEAD_PARK_NS : PARK_NS;
                    LockSupport.parkNanos(Math.min(PARK_NS_MAX, firstParkNs + (idle - YIELDS - 1) * PARK_STEP_NS));
                }
                else
                {
                    BackgroundThread.yieldCpu();
                }
            }

            batches.forEach(Batch::clear);
            batches.forEach(SPARE::offer);
        }
        catch (final RuntimeException | Error ex)
        {
            failure = ex; // Thrown to the consumer after all entries that were read before it.
        }
    }

    /** Returns null if all batches are full. Allocating them on this thread keeps the page faults away from the consumer. */
    private Batch takeEmptyBatch()
    {
        final Batch returned = empty.poll();
        if (null != returned || BATCHES == batches.size())
        {
            return returned;
        }

        final Batch spare = SPARE.poll();
        final Batch batch = null == spare ? new Batch() : spare;
        batches.add(batch);

        return batch;
    }

    /**
     * Reads until the batch is full or no more entries are available, and returns whether the batch has any. Entries read before
     * a failure are kept.
     */
    private boolean fill(final Batch batch)
    {
        try
        {
            int count;
            do
            {
                count = source.poll(batch, POLL_LIMIT);
            }
            while (count > 0 && !batch.isFull());
        }
        catch (final RuntimeException | Error ex)
        {
            if (batch.isEmpty())
            {
                throw ex;
            }
        }

        return !batch.isEmpty();
    }

    @Override
    public int poll(final EntryHandler handler, final int countLimit)
    {
        int count = 0;
        while (count < countLimit && !isClosed && ensureBatch() && current.deliver(handler, nextSequence))
        {
            nextSequence++;
            count++;
        }

        return count;
    }

    /** Returns whether an entry is available, moving to the next batch if necessary. */
    private boolean ensureBatch()
    {
        if (null != current && current.isEmpty())
        {
            current.clear();
            empty.add(current);
            current = null;
        }

        if (null == current)
        {
            // Read before polling, so that entries read before the failure are delivered first.
            final Throwable observedFailure = failure;
            current = full.poll();
            if (null == current && null != observedFailure)
            {
                throw rethrown(observedFailure);
            }
        }

        return null != current;
    }

    private static RuntimeException rethrown(final Throwable cause)
    {
        if (cause instanceof Error error)
        {
            throw error;
        }

        return (RuntimeException)cause;
    }

    @Override
    public long nextSequence()
    {
        return nextSequence;
    }

    /** Signals the background thread to stop, without waiting for it. An entry handler must not call it. */
    @Override
    public void close()
    {
        isClosed = true;
    }
}
