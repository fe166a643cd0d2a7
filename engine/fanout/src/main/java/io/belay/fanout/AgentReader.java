package io.belay.fanout;

import java.util.Objects;

import io.belay.support.api.Internal;
import io.belay.support.thread.CallGuard;
import io.belay.wake.Sleeper;

/**
 * A reader for an agent thread that also waits for other work, and therefore blocks on its own {@link Sleeper}. The owner's node
 * wakes the thread only for the reader's markets, as soon as the first replica has fsynced a frame, regardless of how many other
 * readers there are. A standby does not wake it.
 * <p>
 * It follows a local node in the same way as a {@link BelayReader}. Not thread-safe.
 */
@Internal
public final class AgentReader implements NodeFollower
{
    private final LocalFrames frames;
    private final CallGuard guard;
    private final ClosableHandler closable;

    /**
     * Connects to a local node.
     *
     * @param context the settings, which are copied. The driver directory, node, name, markets and positions apply.
     * @param sleeper the calling thread's sleeper, in the node's driver directory. The caller still owns it.
     * @throws ReaderException if the node or a market does not exist.
     */
    public AgentReader(final BelayReader.Context context, final Sleeper sleeper)
    {
        final BelayReader.Context copy = new BelayReader.Context(context);
        if (null != copy.server || null != copy.journal || null != copy.archive || WhenGone.STOP != copy.whenGone)
        {
            throw new IllegalArgumentException("the settings from, journal, archive and whenGone require a BelayReader");
        }

        copy.sleeper = Objects.requireNonNull(sleeper, "sleeper");
        copy.changes = new MarketChanges();
        frames = new LocalFrames(copy, sleeper);
        guard = new CallGuard("AgentReader", frames::close);
        closable = new ClosableHandler(guard);
    }

    @Override
    public int poll(final FrameHandler handler, final int limit)
    {
        final boolean isOutermost = guard.enter();
        try
        {
            return guard.isClosing() ? 0 : frames.poll(closable.around(handler), limit);
        }
        finally
        {
            guard.exit(isOutermost);
        }
    }

    @Override
    public long maxSleepNs()
    {
        return frames.maxSleepNs();
    }

    @Override
    public boolean isAtHead()
    {
        return frames.isAtHead();
    }

    @Override
    public boolean isUnconfirmed()
    {
        return frames.isUnconfirmed();
    }

    @Override
    public boolean isAtOwner()
    {
        return frames.isAtOwner();
    }

    @Override
    public boolean isAtFollower()
    {
        return frames.isAtFollower();
    }

    @Override
    public long leasedPosition()
    {
        return frames.leasedPosition();
    }

    @Override
    public boolean hasConsumed(final long position)
    {
        return frames.hasConsumed(position);
    }

    /**
     * Checks, much more cheaply than a poll, that nothing has happened for which the node would wake this thread. The reader
     * must have exactly one market.
     *
     * @return false if the node owns the market and has committed entries that were not read, or if there is no node.
     */
    public boolean hasConsumedOwnerCommits()
    {
        return frames.hasConsumedOwnerCommits();
    }

    /** Returns the id of the node that is being read, or that was read last. */
    public int nodeId()
    {
        return frames.nodeId();
    }

    @Override
    public String nodeName()
    {
        return frames.nodeName();
    }

    @Override
    public void close()
    {
        guard.close();
    }
}
