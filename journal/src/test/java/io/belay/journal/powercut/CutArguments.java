package io.belay.journal.powercut;

import java.nio.file.Path;

import io.belay.journal.JournalConfig;
import io.belay.journal.RiggedDisk.Omission;
import io.belay.journal.WriteMode;

/**
 * The arguments of a writer or recovery process.
 *
 * @param journal the journal's directory.
 * @param progressFile the file of the {@link SharedProgress}.
 * @param generations the file of the {@link Generations}.
 * @param seed the seed of the frames.
 * @param cycleBytes the size of a cycle file.
 * @param blockBytes the number of bytes that the queue maps at a time.
 * @param retention the number of bytes to retain, or 0 for all.
 * @param omission the fsyncs to omit.
 * @param isHeld whether the process can be paused at a step.
 * @param mode the write mode.
 * @param acked the last acknowledged sequence; only used by a recovery.
 */
record CutArguments(
    Path journal,
    Path progressFile,
    Path generations,
    long seed,
    int cycleBytes,
    int blockBytes,
    long retention,
    Omission omission,
    boolean isHeld,
    WriteMode mode,
    long acked)
{
    static CutArguments parse(final String[] args)
    {
        return new CutArguments(
            Path.of(args[0]), Path.of(args[1]), Path.of(args[2]), Long.parseLong(args[3]), Integer.parseInt(args[4]),
            Integer.parseInt(args[5]), Long.parseLong(args[6]), Omission.valueOf(args[7]),
            Boolean.parseBoolean(args[8]), WriteMode.valueOf(args[9]), Long.parseLong(args[10]));
    }

    String[] toArray()
    {
        return new String[]{
            journal.toString(), progressFile.toString(), generations.toString(), String.valueOf(seed),
            String.valueOf(cycleBytes), String.valueOf(blockBytes), String.valueOf(retention), omission.name(),
            String.valueOf(isHeld), mode.name(), String.valueOf(acked)};
    }

    JournalConfig config()
    {
        return JournalConfig.of(journal)
            .withEntryBytesMax(SeededFrames.LENGTH_MAX).withCycleBytes(cycleBytes).withBlockBytes(blockBytes)
            .withRetention(retention, 0).withWriteMode(mode);
    }

    boolean isDiskPlain()
    {
        return Omission.NOTHING == omission && !isHeld;
    }

    CutArguments with(final Path otherProgressFile, final boolean held, final long ackedSequence)
    {
        return new CutArguments(
            journal, otherProgressFile, generations, seed, cycleBytes, blockBytes, retention, omission, held, mode,
            ackedSequence);
    }
}
