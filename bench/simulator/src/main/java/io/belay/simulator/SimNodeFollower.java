package io.belay.simulator;

import io.belay.fanout.CommittedFrames;
import io.belay.fanout.FrameHandler;
import io.belay.fanout.JournalLog;
import io.belay.fanout.NodeFollower;
import io.belay.fanout.ReadPosition;
import io.belay.journal.ReadLease;

/** Reads one market from a simulated node, a few frames at a time, and follows the node across restarts. */
final class SimNodeFollower implements NodeFollower
{
    private static final int FRAMES_MAX = 16;

    private final SimWorld world;
    private final SimNode node;
    private final long marketId;
    private final FrameHandler afterEach;
    private final CommittedFrames frames = new CommittedFrames();

    private JournalLog journal;
    /** What the last process of the node has published, or null if there is none or the market has no leases. */
    private SimLeases.Published published;
    private ReadLease lease;
    private long instance;
    private boolean isAtHead;

    /** @param afterEach called for each frame after the handler of the poll. */
    SimNodeFollower(
        final SimWorld world, final SimNode node, final SimMarket market, final ReadPosition from, final FrameHandler afterEach)
    {
        this.world = world;
        this.node = node;
        this.afterEach = afterEach;
        marketId = market.definition.marketId();
        frames.add(market.definition.name(), from);
    }

    /** Returns false while the node is down. */
    private boolean attach()
    {
        if (node.isRunning() && instance != node.instance)
        {
            instance = node.instance;
            journal = SimFollower.log(node, frames);
            frames.follow(journal);
            published = world.leases().publishedAt(node, marketId);
            lease = null == published ? null : published.newView();
        }

        return node.isRunning();
    }

    @Override
    public int poll(final FrameHandler handler, final int limit)
    {
        isAtHead = false;
        if (!attach())
        {
            return 0;
        }

        final int countMax = Math.min(limit, 1 + world.random().nextInt(FRAMES_MAX));
        final int count = frames.poll((frame) ->
        {
            world.leases().onObserved(marketId, frame.position());
            handler.onFrame(frame);
            afterEach.onFrame(frame);
        }, countMax);
        isAtHead = count < countMax && journal.nextSequence() > journal.appendedSequence() && frames.isConfirmed();

        return count;
    }

    @Override
    public long maxSleepNs()
    {
        return 0;
    }

    @Override
    public boolean isAtHead()
    {
        return isAtHead;
    }

    @Override
    public boolean isUnconfirmed()
    {
        return attach() && !frames.isConfirmed();
    }

    @Override
    public boolean isAtOwner()
    {
        return attach() && journal.committedPosition(marketId) > 0;
    }

    @Override
    public boolean isAtFollower()
    {
        return node.isRunning() && node.replicas.get(marketId).followerProgress().isFollower();
    }

    @Override
    public long leasedPosition()
    {
        attach(); // If the node is down, the lease of its last process is still readable.
        final long position = null == lease ? ReadLease.NONE : published.leasedPosition(lease);

        return ReadLease.NONE == position ? NO_LEASE : position;
    }

    @Override
    public boolean hasConsumed(final long position)
    {
        return frames.hasConsumed(position);
    }

    @Override
    public String nodeName()
    {
        return node.isRunning() ? node.name() : "";
    }

    @Override
    public void close()
    {
        // Nothing to release.
    }
}
