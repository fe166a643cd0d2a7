package io.belay.journal.chronicle;

import java.io.IOException;
import java.nio.file.Path;

import io.belay.wire.FrameBatch;
import org.agrona.DirectBuffer;

/**
 * Writes entries to cycle files in Chronicle Queue's format, and fsyncs them. Not thread-safe; used by the journal thread.
 */
public interface CycleWriter extends AutoCloseable
{
    /** Returns whether a message of this length fits into the rest of the current file. */
    boolean fits(int length);

    /**
     * Ends the current file and continues in a new one.
     *
     * @return false if the new file cannot be created, such as on a full disk; nothing has changed in that case.
     */
    boolean roll(int formatVersion, int nextCycle, long firstSequence, long synced, long createdMs) throws IOException;

    /** Appends an entry, which must {@link #fits(int) fit}. */
    void write(long sequence, long synced, DirectBuffer buffer, int offset, int length) throws IOException;

    /** Appends the current frame of a batch as a WalFrame, which must fit. */
    default void writeFrame(final long sequence, final long synced, final FrameBatch batch) throws IOException
    {
        write(sequence, synced, batch.frame(), 0, batch.frameLength());
    }

    /** Blocks until everything written so far is fsynced, including the directory entry of a new file. */
    void fsync() throws IOException;

    /** Starts the thread that {@link #startFsync} needs, if it is supported. The action runs after each of its writes. */
    default void startIoThread(final Runnable onCompletion)
    {
    }

    /** Starts an fsync of everything written so far on the I/O thread. Returns false if only {@link #fsync} can do it. */
    default boolean startFsync() throws IOException
    {
        return false;
    }

    /** Returns whether the fsync that was started last has completed. */
    default boolean pollFsync(final boolean shouldBlock) throws IOException
    {
        throw new IllegalStateException("no fsync has been started");
    }

    /** Records a sequence that has become durable after later entries were written. */
    default void onDurable(final long sequence)
    {
    }

    /** Writes the end-of-file marker to the current file and blocks until it is fsynced. No writes are allowed afterwards. */
    void seal() throws IOException;

    int cycle();

    /** Returns the number of bytes written to the current file. */
    int writtenBytes();

    Path path();

    @Override
    void close();

    /** Does work that was deferred so that it would not delay an acknowledgement. Calling it is optional. */
    default void onIdle()
    {
    }
}
