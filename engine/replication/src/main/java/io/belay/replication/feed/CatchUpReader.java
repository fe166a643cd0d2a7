package io.belay.replication.feed;

import io.belay.journal.CorruptJournalException;
import io.belay.journal.EntryHandler;
import io.belay.journal.Journal;
import io.belay.replication.internal.repair.DamageSkippingReader;
import io.belay.wire.FrameBatch;
import org.agrona.DirectBuffer;

/**
 * Reads the journal for a {@link CatchUp} without expanding stored batches. A journal delivers a batch only once, so this reader
 * keeps the frames that meet back pressure, and delivers them before any later entry. Not thread-safe.
 */
final class CatchUpReader implements EntryHandler
{
    private final Handler handler;
    private final BatchRemainder remainder = new BatchRemainder();
    private final DamageSkippingReader reader;
    private boolean isInHandler;

    /** Both methods return false under back pressure, and are then called again with the same input. */
    interface Handler
    {
        boolean onEntry(DirectBuffer buffer, int offset, int length);

        /** Removes at least one frame, unless it returns false. */
        boolean onFrames(BatchRemainder frames);
    }

    CatchUpReader(final Journal journal, final long fromSequence, final Handler handler)
    {
        this.handler = handler;
        reader = new DamageSkippingReader(journal, journal.readAhead(fromSequence));
    }

    /** Returns the number of entries and frames that the handler has consumed. A batch may exceed the limit. */
    int poll(final int countLimit)
    {
        final int retained = remainder.count();
        deliverRemainder();
        final int read = 0 == remainder.count() ? reader.poll(this, countLimit) : 0;

        return retained + read - remainder.count();
    }

    @Override
    public boolean onEntry(final long sequence, final DirectBuffer buffer, final int offset, final int length)
    {
        isInHandler = true;
        final boolean isConsumed = 0 == remainder.count() && handler.onEntry(buffer, offset, length);
        isInHandler = false;

        return isConsumed;
    }

    @Override
    public boolean acceptsBatch()
    {
        return 0 == remainder.count();
    }

    @Override
    public void onBatch(final long firstSequence, final FrameBatch batch, final int count)
    {
        remainder.wrap(batch);
        deliverRemainder();
        remainder.retain();
    }

    private void deliverRemainder()
    {
        isInHandler = true;
        boolean isAccepted = true;
        while (isAccepted && remainder.count() > 0)
        {
            isAccepted = handler.onFrames(remainder);
        }

        isInHandler = false;
    }

    /** Returns whether the exception that has ended a poll came from the handler, and not from the journal. */
    boolean hasHandlerFailed()
    {
        return isInHandler;
    }

    long nextSequence()
    {
        return reader.nextSequence() - remainder.count();
    }

    /** Returns the first damage that was found, or null if there was none. */
    CorruptJournalException damage()
    {
        return reader.damage();
    }

    void close()
    {
        reader.close();
    }
}
