package io.belay.node.runtime;

import io.belay.journal.ChronicleJournal;
import io.belay.journal.JournalConfig;
import io.belay.node.internal.TaskProblem;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Reports what keeps retention from deleting expired journal files. Such a wait is normal between two snapshots. It counts as
 * blocked once the journal has twice its size limit, the expired files exceed the free disk space, or the wait has lasted for
 * the age limit or {@link #WAIT_MAX_NS}.
 */
final class RetentionProbe implements TaskMonitor.Probe
{
    /** Covers a burst of appends just before a snapshot, and the time that readers have to reconnect after a restart. */
    static final long GRACE_NS = TimeUnit.SECONDS.toNanos(10);

    /** With daily snapshots, a journal that stays below twice its size limit waits for less than this. */
    static final long WAIT_MAX_NS = TimeUnit.HOURS.toNanos(12);

    private static final String TASK = "retention";
    private static final int NAMED_MAX = 3;

    /** Files are deleted whole, so a journal with a very small limit exceeds it by a few of them. */
    private static final long TOLERATED_FILES = 2;

    private final ChronicleJournal journal;
    private final Supplier<List<Hold>> holds;
    private final LongSupplier freeBytes;
    private final long toleratedBytes;
    private final ProgressTimer sinceDeletion = new ProgressTimer();
    private final ProgressTimer sinceExcess = new ProgressTimer();

    /**
     * A claim on the journal's entries.
     *
     * @param holder   the market or reader that needs them.
     * @param sequence the first sequence that it needs.
     * @param remedy   how an operator releases them.
     */
    record Hold(String holder, long sequence, String remedy)
    {
    }

    RetentionProbe(
        final ChronicleJournal journal,
        final JournalConfig config,
        final Supplier<List<Hold>> holds,
        final LongSupplier freeBytes)
    {
        this.journal = journal;
        this.holds = holds;
        this.freeBytes = freeBytes;
        toleratedBytes = TOLERATED_FILES * config.cycleBytes();
    }

    @Override
    public TaskProblem poll(final long nowNs)
    {
        final JournalConfig limits = journal.config();
        final long heldBytesMax =
            0 == limits.retentionBytes() ? Long.MAX_VALUE : Math.max(limits.retentionBytes(), toleratedBytes);
        final long ageNs = TimeUnit.MILLISECONDS.toNanos(limits.retentionAgeMs());
        final long waitMaxNs = 0 == ageNs ? WAIT_MAX_NS : Math.max(GRACE_NS, Math.min(ageNs, WAIT_MAX_NS));
        final long heldBytes = journal.heldBytes(1);
        final long waitNs = sinceDeletion.unchangedNs(0 == heldBytes ? ProgressTimer.IDLE : journal.firstSequence(), nowNs);
        final boolean isExcessive = heldBytes > heldBytesMax || (heldBytes > 0 && heldBytes > freeBytes.getAsLong());
        final long excessNs = sinceExcess.unchangedNs(isExcessive ? 0 : ProgressTimer.IDLE, nowNs);
        final String error = journal.housekeeping().retentionError();
        if (null != error)
        {
            return new TaskProblem(TASK, true, "an expired file cannot be deleted: " + error + ". Check the disk");
        }

        return 0 == heldBytes ? null : describe(heldBytes, excessNs >= GRACE_NS || waitNs >= waitMaxNs, waitNs);
    }

    private TaskProblem describe(final long heldBytes, final boolean isBlocked, final long waitNs)
    {
        final List<Hold> active = holds.get().stream().sorted(Comparator.comparingLong(Hold::sequence))
            .takeWhile((hold) -> journal.heldBytes(hold.sequence) > 0).limit(NAMED_MAX + 1).toList();
        if (active.isEmpty())
        {
            return waitNs < GRACE_NS ? null : new TaskProblem(TASK, isBlocked, heldBytes +
                " bytes of expired files remain, although no market or reader needs them; see the node's other tasks");
        }

        final String named = active.stream().limit(NAMED_MAX)
            .map((hold) -> String.format(Locale.ROOT, "%s retains %,d bytes of expired files: %s",
                hold.holder, journal.heldBytes(hold.sequence), hold.remedy))
            .collect(Collectors.joining("; "));

        return new TaskProblem(TASK, isBlocked, named + (active.size() > NAMED_MAX ? "; others retain files too" : ""));
    }
}
