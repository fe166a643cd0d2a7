package io.belay.journal.chronicle;

import java.io.IOException;
import java.nio.file.Path;

import io.belay.wire.FrameBatch;
import org.agrona.DirectBuffer;

/**
 * Writes entries into cycle files, in the queue's format, and makes them durable. Of the journal's thread.
 */
public interface CycleWriter extends AutoCloseable
{
    /** Whether an entry fits into what is left of the current file. */
    boolean fits(int length);

    /**
     * Goes on in a new file.
     *
     * @return false when there is no room for it on the disk; nothing was changed then.
     */
    boolean roll(int formatVersion, int nextCycle, long firstSequence, long synced, long createdMs) throws IOException;

    /** Appends an entry that {@link #fits(int)}. */
    void write(long sequence, long synced, DirectBuffer buffer, int offset, int length) throws IOException;

    /** Appends the current frame of a batch as a WalFrame, which must fit. */
    default void writeFrame(final long sequence, final long synced, final FrameBatch batch) throws IOException
    {
        write(sequence, synced, batch.frame(), 0, batch.frameLength());
    }

    /** Returns when all that was written is on the disk and can be found there. */
    void force() throws IOException;

    /** Ends the journal's last file and returns when all is on the disk. Nothing can be written after it. */
    void seal() throws IOException;

    int cycle();

    /** How much of the current file is written. */
    int writtenBytes();

    Path path();

    @Override
    void close();

    /** Does work that was deferred so that it would not delay an acknowledgement. Calling it is optional. */
    default void onIdle()
    {
    }
}
