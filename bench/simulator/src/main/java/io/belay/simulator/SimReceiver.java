package io.belay.simulator;

import java.util.ArrayList;
import java.util.List;

import io.belay.transport.InboundStream;
import io.belay.transport.MessageHandler;
import io.belay.transport.MessageQueue;
import io.belay.transport.SourceListener;

/**
 * One receiver of a simulated channel. Each source has a lane, which delivers in order but may be delayed, be disconnected or
 * lose its last messages.
 */
final class SimReceiver implements InboundStream
{
    /** Receives from every source of the channel. */
    static final int ALL_SOURCES = 0;

    private final int nodeId;
    private final SimChannel channel;
    private final SimRandom random;
    private final SourceListener listener;
    private final int onlySourceId;
    private final List<Lane> lanes = new ArrayList<>();

    /** The messages that one source has sent and this receiver has not polled yet, like an Aeron image. */
    static final class Lane extends MessageQueue
    {
        final int sourceId;
        final int fromNodeId;
        boolean isPaused;
        boolean isEnded;
        boolean isOrphan;
        private final String name;

        Lane(final SimStream source)
        {
            super(source.sourceId());
            sourceId = source.sourceId();
            fromNodeId = source.nodeId;
            name = source.toString();
        }

        /** Ends the source. The receiver is notified after it has drained the messages that have arrived. */
        void end()
        {
            isEnded = true;
            isPaused = false;
        }

        private boolean isOver()
        {
            return isEnded && messages.isEmpty();
        }

        @Override
        public String toString()
        {
            return name;
        }
    }

    SimReceiver(
        final int nodeId,
        final SimChannel channel,
        final SimRandom random,
        final SourceListener listener,
        final int onlySourceId)
    {
        this.nodeId = nodeId;
        this.channel = channel;
        this.random = random;
        this.listener = listener;
        this.onlySourceId = onlySourceId;
    }

    void receive(final SimStream source, final byte[] message)
    {
        if (ALL_SOURCES == onlySourceId || source.sourceId() == onlySourceId)
        {
            Lane lane = lane(source.sourceId());
            if (null == lane)
            {
                lane = new Lane(source);
                lanes.add(lane);
            }

            if (!lane.isEnded)
            {
                lane.messages.addLast(message);
            }
        }
    }

    /** Returns whether a poll would deliver a message. */
    boolean hasMessages()
    {
        return lanes.stream().anyMatch(this::isReadable);
    }

    private boolean isReadable(final Lane lane)
    {
        return !lane.messages.isEmpty() && !lane.isPaused && !channel.network().isCut(lane.fromNodeId, nodeId);
    }

    boolean isSpy()
    {
        return ALL_SOURCES != onlySourceId;
    }

    List<Lane> lanes()
    {
        return lanes;
    }

    Lane lane(final int sourceId)
    {
        for (int i = lanes.size() - 1; i >= 0; i--)
        {
            final Lane lane = lanes.get(i);
            if (lane.sourceId == sourceId)
            {
                return lane;
            }
        }

        return null;
    }

    @Override
    public int poll(final MessageHandler handler, final int countLimit)
    {
        final int size = lanes.size();
        final int first = size > 1 ? random.nextInt(size) : 0;
        int count = 0;
        for (int i = 0; i < size; i++)
        {
            count += poll(lanes.get((first + i) % size), handler, countLimit - count);
        }

        for (int i = size - 1; i >= 0; i--)
        {
            final Lane lane = lanes.get(i);
            if (lane.isOver())
            {
                lanes.remove(i);
                if (null != listener)
                {
                    listener.onSourceUnavailable(lane.sourceId);
                }
            }
        }

        return count;
    }

    private int poll(final Lane lane, final MessageHandler handler, final int countLimit)
    {
        if (!isReadable(lane))
        {
            return 0;
        }

        // Sometimes delivers only a few messages, so that a batch can end anywhere.
        return lane.poll(handler, random.oneIn(4) ? Math.min(countLimit, 1 + random.nextInt(3)) : countLimit);
    }

    @Override
    public int sourceCount()
    {
        return lanes.size();
    }

    @Override
    public void close()
    {
        lanes.clear();
    }
}
