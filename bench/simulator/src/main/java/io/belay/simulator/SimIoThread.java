package io.belay.simulator;

import io.belay.journal.JournalFailedException;
import io.belay.journal.MemoryJournal;
import io.belay.journal.internal.access.BackgroundSync;

/** A node's I/O thread. It takes most fsyncs, whatever their size, and completes each a random number of duty cycles later. */
final class SimIoThread implements BackgroundSync
{
    /** Lower seeds have only blocking fsyncs. That keeps their runs stable, because planted faults name them. */
    static final long FIRST_SEED = 1_000_000;

    private static final long BLOCK_AFTER_NS = 10_000_000;

    private final SimWorld world;
    private final MemoryJournal journal;
    private long sequence;
    private long startNs;

    SimIoThread(final SimWorld world, final MemoryJournal journal)
    {
        this.world = world;
        this.journal = journal;
    }

    @Override
    public void enable(final Runnable onCompletion)
    {
        // Simulated agents do not sleep.
    }

    @Override
    public boolean start()
    {
        sequence = journal.appendedSequence();
        startNs = world.nowNs();

        return sequence > journal.durableSequence() && !world.random().oneIn(4);
    }

    @Override
    public State poll()
    {
        if (world.nowNs() - startNs < BLOCK_AFTER_NS && !world.random().oneIn(3))
        {
            return State.RUNNING;
        }

        try
        {
            journal.syncUpTo(sequence);

            return State.DONE;
        }
        catch (final JournalFailedException ex)
        {
            return State.FAILED;
        }
    }
}
