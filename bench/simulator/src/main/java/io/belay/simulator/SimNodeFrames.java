package io.belay.simulator;

import java.util.Map;

import io.belay.fanout.CommittedFrames;
import io.belay.fanout.FrameHandler;
import io.belay.fanout.FrameSource;
import io.belay.fanout.ReadPosition;

/** The frame source of a reader that reads a simulated node's journal on the same machine. */
final class SimNodeFrames implements FrameSource
{
    private final CommittedFrames frames;
    private final SimNode node;

    /** @param isWhole whether control entries are delivered too, as a reader's own journal requires. */
    SimNodeFrames(final SimNode node, final Map<String, ReadPosition> from, final SimWorld world, final boolean isWhole)
    {
        this.node = node;
        frames = new CommittedFrames(isWhole);
        world.markets().forEach((market) ->
            frames.add(market.name(), from.getOrDefault(market.name(), ReadPosition.BEGINNING)));
        frames.follow(SimFollower.log(node, frames));
    }

    @Override
    public int poll(final FrameHandler handler, final int limit)
    {
        return frames.poll(handler, limit);
    }

    @Override
    public void idle(final long leftNs)
    {
        throw new AssertionError("a simulated reader never idles");
    }

    @Override
    public void reset()
    {
        // A simulated reader never idles.
    }

    @Override
    public boolean isBehind()
    {
        return false;
    }

    @Override
    public Map<String, ReadPosition> positions()
    {
        return frames.positions();
    }

    @Override
    public String nodeName()
    {
        return node.name();
    }

    @Override
    public long reconnectCount()
    {
        return 0;
    }

    @Override
    public void close()
    {
        // The node owns the journal.
    }
}
