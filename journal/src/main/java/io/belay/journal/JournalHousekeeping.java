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
 * A journal's work off the hot path, for a background thread: prepares the next file, seals finished ones, deletes old
 * ones, a piece at a time. The journal works without it, but then waits for each new file, and never seals nor deletes.
 * <p>
 * What a disk refuses is tried again a moment later, for as long as it takes. Only damage, and a failed force of entries,
 * end it.
 */
public final class JournalHousekeeping implements Agent
{
    /** What {@link #doWork()} answers when the next piece should follow at once. */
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
     * Does the next piece of work.
     *
     * @return 0 when there is none, {@link #URGENT} or more when appends may soon have to wait for more of it.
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

            // Zeros that the writer will outrun would only delay its fsyncs.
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

    /** Why summaries or retention wait, or null. Any thread may ask. */
    String refusal()
    {
        final String words = sealing.words();

        return null == words ? retiring.words() : words;
    }

    /** Ends the work; a piece that is under way is waited for. */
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
