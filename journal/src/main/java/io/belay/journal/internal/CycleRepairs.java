package io.belay.journal.internal;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

import io.belay.journal.Cycle;
import io.belay.journal.CycleSummary;
import io.belay.journal.cycle.internal.CycleReplacement;
import io.belay.journal.cycle.CorruptionAdvice;
import org.agrona.CloseHelper;

/** Repairs the damaged cycle files of an open journal, a few at a time. Belongs to the scrubber's thread. */
final class CycleRepairs implements AutoCloseable
{
    private static final int OPEN_MAX = 8;
    /** A repair that gets no entry for this long is suspended if others are waiting. */
    private static final long STALL_MS = 30_000;
    private static final long RETRY_MS_MIN = 1_000;
    private static final long RETRY_MS_MAX = 600_000;

    private final OpenJournal journal;
    private final JournalStorage storage;
    private final DamageList damage;
    private final CycleReplacement replacement;
    private final Map<Integer, Job> jobs = new TreeMap<>();
    private volatile List<PendingRepair> pending = List.of();

    private static final class Job
    {
        private Cycle cycle;
        /** Null between attempts. */
        private CycleRepair repair;
        /** The file's length and modification time when the last attempt began. */
        private List<Long> attributes;
        private long missingCount;
        private long sinceMs;
        private long retryMs;
    }

    CycleRepairs(final OpenJournal journal, final JournalStorage storage, final DamageList damage)
    {
        this.journal = journal;
        this.storage = storage;
        this.damage = damage;
        replacement = new CycleReplacement(storage.paths(), storage.disk());
    }

    /** Thread-safe. */
    List<PendingRepair> pending()
    {
        return pending;
    }

    Set<Integer> damagedCycles()
    {
        return jobs.keySet();
    }

    void onDamaged(final Cycle cycle, final String problem, final long nowMs)
    {
        if (!jobs.containsKey(cycle.cycle()))
        {
            final Job job = new Job();
            job.cycle = cycle;
            jobs.put(cycle.cycle(), job);
            if (pending.size() < OPEN_MAX)
            {
                advance(job, nowMs);
            }
            else
            {
                damage.report(Damage.of(Damage.Kind.CYCLE, cycle.path(), problem + ". Other files are repaired first."));
            }
        }
    }

    void doWork(final long nowMs)
    {
        if (!jobs.isEmpty())
        {
            jobs.values().stream().sorted(Comparator.comparingLong((job) -> job.sinceMs)).toList()
                .forEach((job) -> advance(job, nowMs));
        }
    }

    private void advance(final Job job, final long nowMs)
    {
        try
        {
            if (isDeleted(job.cycle))
            {
                remove(job);
                damage.forget(job.cycle.path());
            }
            else if (null != job.attributes && !job.attributes.equals(attributesOf(job.cycle)))
            {
                job.attributes = null; // An operator may be putting the file back.
                job.retryMs = 0;
                retryLater(job, nowMs);
            }
            else if (null != job.repair)
            {
                awaitEntries(job, nowMs);
            }
            else if (pending.size() < OPEN_MAX && Math.abs(nowMs - job.sinceMs) >= job.retryMs)
            {
                begin(job, nowMs);
            }
        }
        catch (final IOException | RuntimeException ex)
        {
            final Damage known = damage.get(job.cycle.path());
            final Damage failed = Damage.of(
                Damage.Kind.CYCLE, job.cycle.path(), "is damaged. Its repair has failed, and will be retried: " + ex);
            damage.report(null == known ? failed : known.withMessage(failed.message()));
            retryLater(job, nowMs);
        }
    }

    private void begin(final Job job, final long nowMs) throws IOException
    {
        job.attributes = attributesOf(job.cycle);
        if (job.retryMs > 0 && isRestored(job.cycle))
        {
            onRepaired(job);
            return;
        }

        final Cycle previous = journal.catalog().containing(job.cycle.firstSequence() - 1);
        job.repair = CycleRepair.ofSealed(storage, null == previous ? null : previous.summary(), job.cycle);
        job.missingCount = Long.MAX_VALUE;
        if (job.repair.isRefused())
        {
            report(job.repair.damage());
            retryLater(job, nowMs);
        }
        else
        {
            publish();
            awaitEntries(job, nowMs);
        }
    }

    private static List<Long> attributesOf(final Cycle cycle)
    {
        return List.of(cycle.path().toFile().length(), cycle.path().toFile().lastModified());
    }

    /** A read error may have been transient, or an operator may have put the file back. */
    private boolean isRestored(final Cycle cycle) throws IOException
    {
        try (DeviceReader reader = new DeviceReader(storage))
        {
            return FileCheck.ofCycle(reader, cycle).isIntact();
        }
    }

    private void awaitEntries(final Job job, final long nowMs) throws IOException
    {
        final long missingCount = job.repair.missingCount();
        final Damage found = job.repair.damage();
        if (0 == missingCount)
        {
            damage.report(found.withMessage(job.repair.loss() + "."));
            replace(job);
            return;
        }

        report(found);
        if (missingCount < job.missingCount)
        {
            job.missingCount = missingCount;
            job.sinceMs = nowMs;
        }
        else if (Math.abs(nowMs - job.sinceMs) >= (jobs.size() > OPEN_MAX ? STALL_MS : RETRY_MS_MAX))
        {
            job.retryMs = 0;
            retryLater(job, nowMs);
        }
    }

    private void report(final Damage found)
    {
        damage.report(found.withMessage(found.message() + " " + CorruptionAdvice.KEEP));
    }

    private void replace(final Job job) throws IOException
    {
        synchronized (journal.housekeepingLock())
        {
            replacement.recover();
        }

        final CycleSummary summary = job.repair.stage();
        synchronized (journal.housekeepingLock())
        {
            if (isDeleted(job.cycle))
            {
                replacement.recover();
                return;
            }

            journal.catalog().onReplacing(summary);
            replacement.commit(job.cycle.path(), summary);
            journal.catalog().seal(summary);
        }

        onRepaired(job);
    }

    private boolean isDeleted(final Cycle cycle)
    {
        return cycle.firstSequence() < journal.catalog().firstSequence();
    }

    private void onRepaired(final Job job)
    {
        remove(job);
        damage.onRepaired(job.cycle.path());
    }

    private void retryLater(final Job job, final long nowMs)
    {
        endAttempt(job);
        job.sinceMs = nowMs;
        job.retryMs = Math.min(RETRY_MS_MAX, Math.max(RETRY_MS_MIN, 2 * job.retryMs));
    }

    private void remove(final Job job)
    {
        jobs.remove(job.cycle.cycle());
        endAttempt(job);
    }

    private void endAttempt(final Job job)
    {
        CloseHelper.close(job.repair);
        job.repair = null;
        publish();
    }

    private void publish()
    {
        pending = jobs.values().stream().<PendingRepair>map((job) -> job.repair).filter(Objects::nonNull).toList();
    }

    @Override
    public void close()
    {
        jobs.values().forEach(this::endAttempt);
    }
}
