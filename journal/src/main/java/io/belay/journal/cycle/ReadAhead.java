package io.belay.journal.cycle;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

import io.belay.journal.EntryHandler;
import io.belay.journal.JournalReader;
import io.belay.journal.disk.BackgroundThread;
import io.belay.support.thread.Daemons;
import io.belay.wire.FrameBatch;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableDirectByteBuffer;
import org.agrona.concurrent.ManyToManyConcurrentArrayQueue;
import org.agrona.concurrent.OneToOneConcurrentArrayQueue;

/**
 * Reads a journal on a background thread, ahead of the consumer, so that the consumer never blocks on the disk. A fixed pool of
 * chunks circulates between the two threads; reading pauses while all of them are full. Not thread-safe; only the consumer
 * thread may call this class.
 */
public final class ReadAhead implements JournalReader
{
    /**
     * Enough for a few milliseconds of catch-up, which is how long the background thread may wait for a CPU on a busy machine.
     */
    static final int CHUNKS = 16;
    static final int CHUNK_BYTES = 256 << 10;

    private static final int POLL_LIMIT = 64;
    private static final int YIELDS = 16;
    private static final long PARK_NS = 50_000;
    /** Sleep while all chunks are full. A host with a CPU quota charges a sleep of less than 200 µs as running time. */
    private static final long AHEAD_PARK_NS = 500_000;
    /** Each further sleep is this much longer, so that a stalled consumer or a quiet journal causes few wake-ups. */
    private static final long PARK_STEP_NS = 50_000;
    private static final long PARK_NS_MAX = 5_000_000;

    /**
     * The chunks of closed readers. Only a garbage collection would free them, and a standby that keeps losing its session
     * starts a catch-up every few seconds.
     */
    private static final ManyToManyConcurrentArrayQueue<Chunk> SPARE = new ManyToManyConcurrentArrayQueue<>(CHUNKS);

    private final JournalReader source;
    /** All chunks of this reader. Only the background thread uses the list. */
    private final List<Chunk> chunks = new ArrayList<>();
    private final OneToOneConcurrentArrayQueue<Chunk> full = new OneToOneConcurrentArrayQueue<>(CHUNKS);
    private final OneToOneConcurrentArrayQueue<Chunk> empty = new OneToOneConcurrentArrayQueue<>(CHUNKS);
    private final FrameBatch batch = new FrameBatch();
    private volatile Throwable failure;
    private volatile boolean isClosed;
    private long nextSequence;
    private Chunk current;
    /** Whether the consumer has taken single frames of {@link #batch}, which is then positioned at the next one. */
    private boolean isInBatch;

    /** A buffer of length-prefixed entries, owned by one thread at a time. A negated length marks a stored batch. */
    private static final class Chunk implements EntryHandler
    {
        private final ExpandableDirectByteBuffer buffer = new ExpandableDirectByteBuffer(CHUNK_BYTES);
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

        @Override
        public boolean acceptsBatch()
        {
            return true;
        }

        @Override
        public void onBatch(final long firstSequence, final FrameBatch batch, final int count)
        {
            final int start = end;
            onEntry(firstSequence, batch.buffer(), batch.offset(), batch.length());
            buffer.putInt(start, -batch.length());
        }

        boolean isFull()
        {
            return end >= CHUNK_BYTES;
        }

        boolean isEmpty()
        {
            return begin == end;
        }

        void removeFirst()
        {
            begin += Integer.BYTES + Math.abs(buffer.getInt(begin));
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
            Chunk chunk = null;
            while (!isClosed)
            {
                chunk = null == chunk ? takeEmptyChunk() : chunk;
                if (null != chunk && fill(chunk))
                {
                    full.add(chunk);
                    chunk = null;
                    idle = 0;
                    BackgroundThread.yieldCpu(); // Yields every few hundred microseconds.
                }
                else if (++idle > YIELDS)
                {
                    final long firstParkNs = null == chunk ? AHEAD_PARK_NS : PARK_NS;
                    LockSupport.parkNanos(Math.min(PARK_NS_MAX, firstParkNs + (idle - YIELDS - 1) * PARK_STEP_NS));
                }
                else
                {
                    BackgroundThread.yieldCpu();
                }
            }

            chunks.forEach(Chunk::clear);
            chunks.forEach(SPARE::offer);
        }
        catch (final RuntimeException | Error ex)
        {
            failure = ex; // Thrown to the consumer after all entries that were read before it.
        }
    }

    /** Returns null if all chunks are full. Allocating them on this thread keeps the page faults away from the consumer. */
    private Chunk takeEmptyChunk()
    {
        final Chunk returned = empty.poll();
        if (null != returned || CHUNKS == chunks.size())
        {
            return returned;
        }

        final Chunk spare = SPARE.poll();
        final Chunk chunk = null == spare ? new Chunk() : spare;
        chunks.add(chunk);

        return chunk;
    }

    /**
     * Reads until the chunk is full or no more entries are available, and returns whether the chunk has any. Entries read before
     * a failure are kept.
     */
    private boolean fill(final Chunk chunk)
    {
        try
        {
            int count;
            do
            {
                count = source.poll(chunk, POLL_LIMIT);
            }
            while (count > 0 && !chunk.isFull());
        }
        catch (final RuntimeException | Error ex)
        {
            if (chunk.isEmpty())
            {
                throw ex;
            }
        }

        return !chunk.isEmpty();
    }

    @Override
    public int poll(final EntryHandler handler, final int countLimit)
    {
        final long first = nextSequence;
        boolean isAccepted = true;
        while (isAccepted && nextSequence - first < countLimit && !isClosed && ensureChunk())
        {
            final int length = current.buffer.getInt(current.begin);
            isAccepted = length < 0 ? deliverBatch(handler) : deliverEntry(handler, length);
        }

        return (int)(nextSequence - first);
    }

    private boolean deliverEntry(final EntryHandler handler, final int length)
    {
        if (!handler.onEntry(nextSequence, current.buffer, current.begin + Integer.BYTES, length))
        {
            return false;
        }

        nextSequence++;
        current.removeFirst();

        return true;
    }

    /** Delivers a stored batch whole if the handler accepts that, and otherwise its next frame. */
    private boolean deliverBatch(final EntryHandler handler)
    {
        if (!isInBatch)
        {
            batch.wrap(current.buffer, current.begin + Integer.BYTES).next();
        }

        if (!isInBatch && handler.acceptsBatch())
        {
            handler.onBatch(nextSequence, batch, batch.count());
            nextSequence += batch.count();
        }
        else if (handler.onEntry(nextSequence, batch.frame(), 0, batch.frameLength()))
        {
            nextSequence++;
            isInBatch = batch.next();
        }
        else
        {
            return false;
        }

        if (!isInBatch)
        {
            current.removeFirst();
        }

        return true;
    }

    /** Returns whether an entry is available, moving to the next chunk if necessary. */
    private boolean ensureChunk()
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
