package io.belay.journal.powercut;

import io.belay.journal.RiggedDisk.Omission;

/**
 * The result of one power cut.
 *
 * @param variant how the power was cut.
 * @param fileSystem the journal's file system.
 * @param omission the omitted fsyncs.
 * @param progress the writer's progress at the cut.
 * @param recoveryCuts the number of recoveries that were cut before one was allowed to finish.
 * @param verdict what the last recovery found.
 */
record CutResult(
    Variant variant,
    FileSystem fileSystem,
    Omission omission,
    SharedProgress.Snapshot progress,
    int recoveryCuts,
    Verdict verdict)
{
    /** Returns the number of frames that this writer has acknowledged. */
    long acked()
    {
        return progress.acked() - progress.firstSequence() + 1;
    }

    long lost()
    {
        return verdict.lost(progress.acked());
    }

    boolean isRight()
    {
        return Verdict.Outcome.RIGHT == verdict.outcome();
    }

    @Override
    public String toString()
    {
        return fileSystem.label() + ", " + variant.label() +
            (Omission.NOTHING == omission ? "" : ", without " + omission) + ": " + acked() + " acked, " +
            progress.rolls() + " rolls" + (progress.isInRoll() ? ", in a roll" : "") +
            (0 == recoveryCuts ? "" : ", recovery cut " + recoveryCuts + " times") + ", " + lost() + " lost, " +
            (verdict.recovered() - progress.acked()) + " more than acked, " + verdict.junkBytes() +
            " B of junk, opened in " + verdict.openMs() + " ms, " + verdict.outcome() + ' ' + verdict.detail();
    }
}
