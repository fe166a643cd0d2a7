package io.belay.node.runtime;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.belay.fanout.LiveLogWriter;
import io.belay.journal.Cycle;
import io.belay.journal.CycleDefect;
import io.belay.journal.CycleFile;
import io.belay.node.status.NodeErrors;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Rejects local readers of earlier versions while the journal retains a file with stored batches. Such readers ignore files of a
 * newer format, so they would wait forever or treat the frames as deleted. Runs on a thread that may block.
 * <p>
 * The barrier is raised before the first such file is created: the journal's thread requests it, and stores single frames until
 * this agent has granted the request.
 */
final class OldReaderBarrier implements Agent
{
    private enum Request
    {
        ABSENT, PENDING, GRANTED
    }

    private static final int NONE = -1;
    private static final long CHECK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Supplier<List<Cycle>> cycles;
    private final LiveLogWriter live;
    private final NanoClock clock;
    private final NodeErrors errors;
    private final AtomicReference<Request> request = new AtomicReference<>(Request.ABSENT);
    private long newestChecked = NONE;
    private long newestWithBatches = NONE;
    private long checkedNs;
    private boolean isRejecting;
    private boolean hadBatches;
    private volatile boolean hasFailed;

    /** Checks the journal immediately. Create the barrier before the live log is opened. */
    OldReaderBarrier(final Supplier<List<Cycle>> cycles, final LiveLogWriter live, final NanoClock clock, final NodeErrors errors)
    {
        this.cycles = cycles;
        this.live = live;
        this.clock = clock;
        this.errors = errors;
        check();
    }

    /**
     * Requests the barrier, and returns whether the journal may now start a file for batches. Called on the journal's thread.
     *
     * @param isGateOpen checked again once the barrier is raised, because an old reader may have connected just before.
     */
    boolean request(final BooleanSupplier isGateOpen)
    {
        if (Request.ABSENT == request.get() && isGateOpen.getAsBoolean())
        {
            request.set(Request.PENDING);
        }

        return Request.GRANTED == request.get() && isGateOpen.getAsBoolean();
    }

    /** Withdraws the request, so that only existing files keep the barrier raised. Called on the journal's thread. */
    void withdraw()
    {
        request.set(Request.ABSENT);
    }

    /** Returns whether old readers are rejected. Other threads may call this only before the agent has started. */
    boolean isRejecting()
    {
        return isRejecting;
    }

    /** Returns whether the last check failed. Thread-safe. */
    boolean hasFailed()
    {
        return hasFailed;
    }

    @Override
    public int doWork()
    {
        if (clock.nanoTime() - checkedNs >= CHECK_INTERVAL_NS || (Request.PENDING == request.get() && !hasFailed))
        {
            check();
        }

        return 0;
    }

    private void check()
    {
        checkedNs = clock.nanoTime();
        try
        {
            // Read first, so that the list has every file that was started before a withdrawal.
            final boolean isRequested = Request.ABSENT != request.get();
            final List<Cycle> all = cycles.get();
            final boolean hasBatches = hasBatches(all);
            final boolean isNewestUnknown = !all.isEmpty() && newestChecked < numberOf(all.get(all.size() - 1));
            final boolean mustReject = isRequested || hasBatches || (isRejecting && isNewestUnknown);
            if (mustReject != isRejecting || hasFailed)
            {
                live.rejectOldReaders(mustReject);
                isRejecting = mustReject;
            }

            if (isRequested)
            {
                request.compareAndSet(Request.PENDING, Request.GRANTED);
            }

            if (hasBatches != hadBatches && hasBatches == isRejecting)
            {
                hadBatches = hasBatches;
                errors.note(hasBatches ?
                    "the journal contains stored batches: readers of earlier versions must use 'belay serve' of this version" :
                    "the journal contains no stored batches: local readers of earlier versions are accepted");
            }

            hasFailed = false;
        }
        catch (final NoSuchFileException ignore)
        {
            // Retention deleted a file after it was listed. The next check has a new list.
        }
        catch (final IOException ex)
        {
            if (!hasFailed)
            {
                errors.onError(new IOException("cannot tell readers of earlier versions about stored batches: " + ex, ex));
            }

            hasFailed = true;
        }
    }

    private boolean hasBatches(final List<Cycle> all) throws IOException
    {
        if (all.isEmpty())
        {
            return false;
        }

        long checked = numberOf(all.get(all.size() - 1));
        for (int i = all.size() - 1; i >= 0 && numberOf(all.get(i)) > Math.max(newestChecked, newestWithBatches); i--)
        {
            try (CycleFile file = CycleFile.open(all.get(i).path()))
            {
                if (CycleDefect.NONE != file.defect() && i == all.size() - 1)
                {
                    checked--; // The header may not be written yet.
                }

                newestWithBatches = file.formatVersion() > CycleFile.FORMAT_VERSION ? numberOf(all.get(i)) : newestWithBatches;
            }
        }

        newestChecked = checked;

        return newestWithBatches >= numberOf(all.get(0));
    }

    @Override
    public String roleName()
    {
        return "old-reader-barrier";
    }

    private static long numberOf(final Cycle cycle)
    {
        return Integer.toUnsignedLong(cycle.cycle());
    }
}
