package io.belay.runner;

import io.belay.fanout.BelayReader;
import io.belay.fanout.FrameHandler;
import io.belay.fanout.NodeFollower;

/** Follows the log for a read-only replica through a {@link BelayReader}, which may read from another machine. */
final class ReadOnlyFollower implements NodeFollower
{
    private final BelayReader reader;

    ReadOnlyFollower(final BelayReader.Context context)
    {
        reader = BelayReader.connect(context.polled(true));
    }

    @Override
    public int poll(final FrameHandler handler, final int limit)
    {
        return reader.poll(handler, limit);
    }

    @Override
    public long maxSleepNs()
    {
        return Long.MAX_VALUE;
    }

    @Override
    public boolean isAtHead()
    {
        return reader.isCaughtUp();
    }

    @Override
    public boolean isUnconfirmed()
    {
        return false;
    }

    @Override
    public boolean isAtOwner()
    {
        return false;
    }

    @Override
    public long leasedPosition()
    {
        return NO_LEASE;
    }

    @Override
    public boolean hasConsumed(final long position)
    {
        return reader.positions().values().stream().allMatch((read) -> read.position() >= position);
    }

    @Override
    public String nodeName()
    {
        return reader.nodeName();
    }

    @Override
    public void close()
    {
        reader.close();
    }
}
