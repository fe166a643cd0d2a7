package io.belay.simulator;

import java.nio.file.Path;

import io.belay.journal.MemoryJournal;

/**
 * The disk of a simulated node: what its journal has forced outlives every death of the process, unless the disk is
 * damaged.
 */
final class SimDisk
{
    private static final int TAIL_COUNT_MAX = 60;

    private final long journalId;
    private final Dice dice;
    /** Where its snapshots are, null when there are none. */
    private final Path snapshots;
    private MemoryJournal journal;
    private boolean isFailing;

    SimDisk(final long journalId, final Dice dice, final Path snapshots)
    {
        this.journalId = journalId;
        this.dice = dice;
        this.snapshots = snapshots;
        journal = new MemoryJournal(journalId);
    }

    Path snapshots()
    {
        return snapshots;
    }

    MemoryJournal journal()
    {
        return journal;
    }

    /** The next force fails, and with it the journal until the process starts again. */
    void failNextSync()
    {
        isFailing = true;
        journal.refuseSync();
    }

    boolean isFailing()
    {
        return isFailing;
    }

    /**
     * The process died: what was not forced is lost, kept, or kept in part.
     *
     * @return whether something was lost.
     */
    boolean onProcessDied()
    {
        final int tail = (int)(journal.appendedSequence() - journal.durableSequence());
        final int kept = isFailing || dice.nextBoolean() ? 0 : dice.nextInt(tail + 1);
        if (kept > 0)
        {
            final int count = (int)journal.durableSequence() + kept;
            journal.sync();
            journal = journal.cutBehind(count);
        }
        else
        {
            journal.loseUnsynced();
        }

        isFailing = false;
        journal.full(false);

        return kept < tail;
    }

    /** The last entries are gone, though they had been forced; between two lives of the process. */
    void loseTail()
    {
        final int count = (int)journal.durableSequence();
        journal = journal.cutBehind(count - (0 == count ? 0 : 1 + dice.nextInt(Math.min(count, TAIL_COUNT_MAX))));
    }

    /** Another disk with the same journal on it. */
    SimDisk copy()
    {
        final SimDisk copy = new SimDisk(journalId, dice, null);
        copy.journal = journal.cutBehind(journal.durableSequence());

        return copy;
    }
}
