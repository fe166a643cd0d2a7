package io.belay.node.runtime;

import io.belay.journal.ChronicleJournal;
import io.belay.journal.Cycle;
import io.belay.journal.JournalConfig;
import io.belay.node.internal.TaskProblem;

import java.util.List;
import java.util.concurrent.TimeUnit;

/** Reports that sealing fails, or that a finished journal file stays unsealed for any other reason. */
final class SealingProbe implements TaskMonitor.Probe
{
    /** Sealing is throttled to several times this rate. */
    private static final long BYTES_PER_SECOND_MIN = 1 << 20;

    private final ChronicleJournal journal;
    private final long timeoutNs;
    private final ProgressTimer timer = new ProgressTimer();

    SealingProbe(final ChronicleJournal journal, final JournalConfig config)
    {
        this.journal = journal;
        timeoutNs = TaskMonitor.STALL_NS + TimeUnit.SECONDS.toNanos(config.cycleBytes() / BYTES_PER_SECOND_MIN);
    }

    @Override
    public TaskProblem poll(final long nowNs)
    {
        final Cycle due = oldestDue();
        final boolean isLate = timer.unchangedNs(null == due ? ProgressTimer.IDLE : due.firstSequence(), nowNs) >= timeoutNs;
        final String error = journal.housekeeping().sealingError();
        if (null == error && !isLate)
        {
            return null;
        }

        return new TaskProblem("sealing", true, (null == error ? due.path() + " is complete but has no summary" : error) +
            ". Retention deletes only sealed files. Check the disk, and run 'belay verify'");
    }

    /** A file can be sealed once the first entry of the next file is fsynced. */
    private Cycle oldestDue()
    {
        final List<Cycle> cycles = journal.cycles();
        for (int i = 0; i + 1 < cycles.size(); i++)
        {
            if (null == cycles.get(i).summary() && cycles.get(i + 1).firstSequence() <= journal.durableSequence())
            {
                return cycles.get(i);
            }
        }

        return null;
    }
}
