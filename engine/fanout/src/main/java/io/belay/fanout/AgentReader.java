package io.belay.fanout;

import java.util.Objects;

import io.belay.support.thread.CallGuard;
import io.belay.wake.Sleeper;

/**
 * A reader for a thread that waits for more than frames, and so sleeps on a {@link Sleeper} of its own. The owner's node wakes
 * it for its markets alone, as soon as the first disk has a frame, however many others read. A standby does not wake it.
 * <p>
 * It follows a node of this machine as a {@link BelayReader} does. Of one thread.
 */
public final class AgentReader implements NodeFollower
{
    private final LocalFrames frames;
    private final CallGuard guard;
    private final ClosableHandler closable;

    /**
     * @param context of which driver, node, name, markets and positions count; a copy is taken.
     * @param sleeper of the caller's thread, in the node's driver directory. It stays open.
     * @throws ReaderException when there is no such node, or no such market.
     */
    public AgentReader(final BelayReader.Context context, final Sleeper sleeper)
    {
        final BelayReader.Context copy = new BelayReader.Context(context);
        if (null != copy.server || null != copy.journal || null != copy.archive || WhenGone.STOP != copy.whenGone)
        {
            throw new IllegalArgumentException("a server, a journal of its own, an archive and jumps need a BelayReader");
        }

        copy.sleeper = Objects.requireNonNull(sleeper, "sleeper");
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
    public long patienceNs()
    {
        return frames.patienceNs();
    }

    @Override
    public boolean isAtHead()
    {
        return frames.isAtHead();
    }

    @Override
    public boolean isAtOwner()
    {
        return frames.isAtOwner();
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
