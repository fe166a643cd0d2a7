package io.belay.journal;

import io.belay.support.api.Internal;
import io.belay.wire.Epoch;

/**
 * Allocates the epoch numbers of one owner for one market. Each new number is higher than every number observed so far.
 * <p>
 * A disk that was replaced or restored from an old backup has forgotten some of the epochs that the node has used. If no other
 * node can supply them, the allocator skips ahead by an amount that depends on the process's random instance id, so that two
 * incarnations of the node do not start different histories with the same epoch number.
 */
@Internal
public final class EpochAllocator
{
    /** The minimum skip: more epochs than one process proposes without persisting any of them. */
    private static final int SKIP_MIN = 100;
    private static final int SKIP_JITTER = 1 << 12;
    /** The minimum skip of a forced promotion: more terms than any node can start while it is partitioned. */
    private static final int FORCED_SKIP_MIN = 1 << 24;
    private static final int FORCED_SKIP_JITTER = 1 << 20;

    private final int nodeId;
    private final long instance;
    private boolean hasSkipped;
    private long highest;
    private long current;

    /**
     * Creates an allocator whose first epoch follows {@code highestEver}.
     *
     * @param instance a random number that identifies this incarnation of the node.
     */
    public EpochAllocator(final int nodeId, final long highestEver, final long instance)
    {
        this.nodeId = nodeId;
        this.instance = instance;
        highest = highestEver;
        current = Epoch.next(highest, nodeId);
    }

    /**
     * Returns the epoch that is currently proposed or established.
     */
    public long current()
    {
        return current;
    }

    /**
     * Returns a lower bound for this node's next epoch, without allocating it.
     */
    public long proposal()
    {
        return Epoch.next(Math.max(highest, current), nodeId);
    }

    /**
     * Skips ahead, at most once per process. Call this before starting an epoch without consulting another node that knows the
     * market. An earlier incarnation may have proposed epochs that another replica has stored and the local disk has lost, and
     * those numbers must not be reused.
     *
     * @return false if the allocator has already skipped ahead.
     */
    public boolean skipAhead()
    {
        if (hasSkipped)
        {
            return false;
        }

        hasSkipped = true;
        highest = Epoch.after(highest, SKIP_MIN + (instance & (SKIP_JITTER - 1)), nodeId);

        return true;
    }

    /**
     * Skips far ahead before a forced promotion, because another node may still be running the market behind a partition. When
     * the two nodes reconnect, the history with the higher established epoch wins.
     */
    public void skipFarAhead()
    {
        highest = Epoch.after(highest, FORCED_SKIP_MIN + (instance & (FORCED_SKIP_JITTER - 1)), nodeId);
    }

    /** Returns whether this epoch or an earlier one resulted from a forced promotion. */
    public static boolean isForced(final long epoch)
    {
        return Epoch.counter(epoch) >= FORCED_SKIP_MIN;
    }

    /** Returns whether the step between two consecutive epochs of a history is that of a forced promotion. */
    public static boolean isForcedStep(final long previous, final long epoch)
    {
        return Epoch.counter(epoch) - Epoch.counter(previous) >= FORCED_SKIP_MIN;
    }

    public boolean isOwn(final long epoch)
    {
        return Epoch.nodeId(epoch) == nodeId;
    }

    /** Records an observed epoch. Ignores values that no node can have allocated, since they indicate corruption. */
    public void observe(final long epoch)
    {
        if (epoch >= 0 && Epoch.counter(epoch) < Epoch.counter(Long.MAX_VALUE))
        {
            highest = Math.max(highest, epoch);
        }
    }

    public void next()
    {
        highest = Math.max(highest, current);
        current = Epoch.next(highest, nodeId);
    }
}
