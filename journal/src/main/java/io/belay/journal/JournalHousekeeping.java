package io.belay.journal;

import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

import io.belay.journal.chronicle.CyclePreparer;
import io.belay.journal.chronicle.CycleSealer;
import io.belay.journal.chronicle.Retention;
import io.belay.journal.chronicle.internal.FilePool;
import io.belay.journal.disk.HousekeepingThrottle;
import io.belay.journal.disk.IoRetry;
import io.belay.support.api.PublicApi;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.EpochClock;

/**
 * The agent that does a journal's background work in small steps: it preallocates the next file, seals finished files and deletes
 * old ones. Obtain it from {@link ChronicleJournal#housekeeping()}, and run it on one background thread with a
 * {@link HousekeepingIdleStrategy}. A journal also works without this agent, but then blocks at each roll to create the next
 * file, and neither seals nor deletes files while it is open.
 * <p>
 * I/O errors are retried indefinitely, and reported by {@link ChronicleJournal#refusal()}. Only corruption or a failed fsync of
 * entries stops the agent; either also makes the journal fail.
 */
@PublicApi
public final class JournalHousekeeping implements Agent
{
    /** The result of {@link #doWork()} that tells the caller to continue without a pause. */
    public static final int URGENT = 2;
    private static final int NOT_URGENT = 1;
    /** Retention gets a turn after this many urgent steps, so that a sealer that never catches up cannot starve it. */
    private static final int URGENT_STEPS_MAX = 8;

    private final CyclePreparer preparer;
    private final FilePool pool;
    private final LongSupplier durableSequence;
    private final CycleSealer sealer;
    private final Retention retention;
    private final HousekeepingThrottle throttle;
    private final IoRetry.Step largeSealStep;
    private final IoRetry.Step smallSealStep;
    private final IoRetry.Step deletionStep = this::deleteOldestFile;
    private final JournalListener listener;
    private final Consumer<JournalException> onFailure;
    private final IoRetry sealingRetry;
    private final IoRetry deletionRetry;
    private int urgentSteps;
    private volatile boolean isStopped;

    JournalHousekeeping(
        final CyclePreparer preparer,
        final FilePool pool,
        final CycleSealer sealer,
        final Retention retention,
        final HousekeepingThrottle throttle,
        final LongSupplier durableSequence,
        final JournalListener listener,
        final EpochClock clock,
        final Consumer<JournalException> onFailure)
    {
        this.preparer = preparer;
        this.pool = pool;
        this.durableSequence = durableSequence;
        this.sealer = sealer;
        this.retention = retention;
        this.throttle = throttle;
        this.listener = listener;
        this.onFailure = onFailure;
        largeSealStep = () -> sealer.doWork(durableSequence.getAsLong(), HousekeepingThrottle.LARGE_BYTES);
        smallSealStep = () -> sealer.doWork(durableSequence.getAsLong(), HousekeepingThrottle.SMALL_BYTES);
        sealingRetry = new IoRetry(clock);
        deletionRetry = new IoRetry(clock);
    }

    /**
     * Performs the next step of work. Blocks on disk I/O.
     *
     * @return 0 if there is no work; {@link #URGENT} or more if appends may soon have to wait for housekeeping; otherwise 1.
     */
    @Override
    public synchronized int doWork()
    {
        if (isStopped)
        {
            return 0;
        }

        try
        {
            pool.trimIfDue();
            if (null != blockedReason() || null != preparer.failureReason())
            {
                pool.release();
            }

            // The next file comes first, because a roll may have to wait for it.
            if (preparer.catchUp(throttle) ||
                ((sealer.isFollowing() || throttle.isBehind(sealer.doneBytes())) && sealingRetry.attempt(largeSealStep)))
            {
                if (0 == ++urgentSteps % URGENT_STEPS_MAX)
                {
                    deletionRetry.attempt(deletionStep);
                }

                return URGENT;
            }

            // Skip zero-filling if the writer will outrun it anyway, because it would only delay the writer's fsyncs.
            final boolean isBusy = throttle.isWriterFaster();

            return (!isBusy && preparer.doWork(HousekeepingThrottle.SMALL_BYTES)) || sealingRetry.attempt(smallSealStep) ||
                deletionRetry.attempt(deletionStep) || sealer.pruneNext() || isBusy ||
                pool.fill(durableSequence.getAsLong()) ? NOT_URGENT : 0;
        }
        catch (final JournalException ex)
        {
            isStopped = true;
            sealer.close();
            onFailure.accept(ex);

            return 0;
        }
    }

    private boolean deleteOldestFile() throws IOException
    {
        // Only one retired file may wait, so the next one would otherwise be deleted, and then be missing a roll later.
        if (pool.hasRetiredFile())
        {
            preparer.start();
        }

        final CycleSummary deleted = retention.deleteOldest();
        if (null != deleted)
        {
            listener.onRetired(deleted);
        }

        return null != deleted;
    }

    /** Returns why the next file cannot be preallocated, or null if that is not failing. Thread-safe. */
    public String preallocationError()
    {
        return preparer.failureReason();
    }

    /** Returns why a finished file cannot be sealed, or null if that is not failing. Thread-safe. */
    public String sealingError()
    {
        return sealingRetry.errorMessage();
    }

    /** Returns why an expired file cannot be deleted, or null if that is not failing. Thread-safe. */
    public String retentionError()
    {
        return deletionRetry.errorMessage();
    }

    /** Returns the reason why sealing or retention is blocked, or null if neither is. Thread-safe. */
    String blockedReason()
    {
        final String reason = sealingRetry.errorMessage();

        return null == reason ? deletionRetry.errorMessage() : reason;
    }

    /** Applies new retention limits, after waiting for any step in progress. */
    synchronized void limit(final JournalConfig config)
    {
        if (!isStopped)
        {
            retention.limit(config);
            sealer.limit(config);
            pool.limit(config.retentionBytes(), config.retentionAgeMs());
        }
    }

    /** Stops housekeeping, after waiting for any step in progress. */
    synchronized void stop()
    {
        isStopped = true;
        sealer.close();
        retention.stop();
        pool.stop();
    }

    @Override
    public String roleName()
    {
        return "journal-housekeeping";
    }
}
