package io.belay.kv.serve;

import io.belay.fanout.CommittedFrame;
import io.belay.fanout.FrameHandler;
import io.belay.fanout.NodeFollower;
import io.belay.fanout.TestFrames;

import java.util.ArrayDeque;
import java.util.Deque;

/** A node that owns the market, and commits each frame at once. A frame is delivered again if its handler throws. */
final class TestFollower implements NodeFollower
{
    private final Deque<CommittedFrame> frames = new ArrayDeque<>();
    boolean hasNode = true;
    boolean hasLease;
    private long txid;
    private boolean isDeferred;

    void append(final byte[] frame, final long hlc)
    {
        frames.add(TestFrames.of(++txid, hlc, frame));
    }

    @Override
    public int poll(final FrameHandler handler, final int limit)
    {
        int count = 0;
        for (; count < limit && !frames.isEmpty(); count++)
        {
            isDeferred = false;
            handler.onFrame(frames.peek());
            if (isDeferred)
            {
                break;
            }

            frames.remove();
        }

        return count;
    }

    @Override
    public void defer(final CommittedFrame frame)
    {
        isDeferred = true;
    }

    @Override
    public long maxSleepNs()
    {
        return Long.MAX_VALUE;
    }

    @Override
    public boolean isAtHead()
    {
        return frames.isEmpty();
    }

    @Override
    public boolean isUnconfirmed()
    {
        return false;
    }

    @Override
    public boolean isAtOwner()
    {
        return true;
    }

    @Override
    public long leasedPosition()
    {
        return hasLease ? txid : NO_LEASE;
    }

    @Override
    public boolean hasConsumed(final long position)
    {
        return frames.isEmpty();
    }

    @Override
    public String nodeName()
    {
        return hasNode ? "alpha" : "";
    }

    @Override
    public void close()
    {
        // The replica opens the same instance again.
    }
}
