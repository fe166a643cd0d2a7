package io.belay.journal;

import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

import io.belay.journal.chronicle.CyclePreparer;
import io.belay.journal.chronicle.CycleSealer;
import io.belay.journal.chronicle.Retention;
import io.belay.journal.disk.Pace;
import io.belay.journal.disk.Refusal;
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
public final class JournalHousekeeping implements Agent
{
    /** The result of {@link #doWork()} that tells the caller to continue without a pause. */
    public static final int URGENT = 2;
    private static final int RELAXED = 1;

    private final CyclePreparer preparer;
    private final CycleSealer sealer;
    private final Retention retention;
    private final Pace pace;
    private final Refusal.Step largeSeal;
    private final Refusal.Step smallSeal;
    private final Refusal.Step retirement = this::retire;
    private final JournalListener listener;
    private final Consumer<JournalException> onFailure;
    private final Refusal sealing;
    private final Refusal retiring;
    private volatile boolean isStopped;

    JournalHousekeeping(
        final CyclePreparer preparer,
        final CycleSealer sealer,
        final Retention retention,
        final Pace pace,
        final LongSupplier durableSequence,
        final JournalListener listener,
        final EpochClock clock,
        final Consumer<JournalException> onFailure)
    {
        this.preparer = preparer;
        this.sealer = sealer;
        this.retention = retention;
        this.pace = pace;
        this.listener = listener;
        this.onFailure = onFailure;
        largeSeal = () -> sealer.doWork(durableSequence.getAsLong(), Pace.LARGE_BYTES);
        smallSeal = () -> sealer.doWork(durableSequence.getAsLong(), Pace.SMALL_BYTES);
        sealing = new Refusal(clock);
        retiring = new Refusal(clock);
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
            // The next file comes first, because a roll may have to wait for it.
            if (preparer.catchUp(pace) ||
                ((sealer.isFollowing() || pace.isBehind(sealer.doneBytes())) && sealing.attempt(largeSeal)))
            {

                return URGENT;
            }

            // Skip zero-filling if the writer will outrun it anyway, because it would only delay the writer's fsyncs.
            final boolean isBusy = pace.isWriterFaster();

            return (!isBusy && preparer.doWork(Pace.SMALL_BYTES)) || sealing.attempt(smallSeal) ||
                retiring.attempt(retirement) || isBusy ? RELAXED : 0;
        }
        catch (final JournalException ex)
        {
            isStopped = true;
            sealer.close();
            onFailure.accept(ex);

            return 0;
        }
    }

    private boolean retire() throws IOException
    {
        final CycleSummary retired = retention.deleteOldest();
        if (null != retired)
        {
            listener.onRetired(retired);
        }

        return null != retired;
    }

    /** Returns the reason why sealing or retention is blocked, or null if neither is. Thread-safe. */
    String refusal()
    {
        final String words = sealing.words();

        return null == words ? retiring.words() : words;
    }

    /** Stops housekeeping, after waiting for any step in progress. */
    synchronized void stop()
    {
        isStopped = true;
        sealer.close();
        retention.stop();
    }

    @Override
    public String roleName()
    {
        return "journal-housekeeping";
    }
}
