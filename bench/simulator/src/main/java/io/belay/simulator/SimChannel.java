package io.belay.simulator;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

import io.belay.transport.SourceListener;

/**
 * A channel of the simulated network. Sources and receivers are added and removed over time, and a source may outlive the process
 * that opened it.
 */
final class SimChannel
{
    private final String name;
    private final SimNetwork network;
    private final SimRandom random;
    private final int messageLengthMax;
    private final List<SimReceiver> receivers = new ArrayList<>();
    private final List<SimStream> sources = new ArrayList<>();
    private int nextSourceId = 1;

    SimChannel(final String name, final SimNetwork network, final SimRandom random, final int messageLengthMax)
    {
        this.messageLengthMax = messageLengthMax;
        this.name = name;
        this.network = network;
        this.random = random;
    }

    SimStream open(final int nodeId, final Consumer<byte[]> observer)
    {
        final SimStream stream = new SimStream(this, nodeId, nextSourceId++, observer);
        sources.add(stream);

        return stream;
    }

    /** Adds a receiver. A spy receives only the source {@code onlySourceId}, which its own process has opened. */
    SimReceiver listen(final int nodeId, final SourceListener listener, final int onlySourceId)
    {
        final SimReceiver receiver = new SimReceiver(nodeId, this, random, listener, onlySourceId);
        receivers.add(receiver);

        return receiver;
    }

    void removeReceiver(final SimReceiver receiver)
    {
        receivers.remove(receiver);
    }

    /** Handles the death of a sender: some of its last messages are lost, and the source ends either now or later. */
    void sourceDied(final SimStream stream)
    {
        stream.close();
        sources.remove(stream);
        for (final SimReceiver receiver : receivers)
        {
            final SimReceiver.Lane lane = receiver.lane(stream.sourceId());
            if (null != lane)
            {
                lane.loseTail(random.nextBoolean() ? 0 : random.nextInt(1 + lane.messages.size()));
                if (random.nextBoolean())
                {
                    lane.end();
                }
                else
                {
                    lane.isOrphan = true;
                    lane.isPaused = random.nextInt(4) > 0; // Its messages may arrive long after those of its successor.
                }
            }
        }
    }

    void carry(final SimStream source, final byte[] message)
    {
        network.trace().mix(ReplyText.strip(message));
        for (int i = receivers.size() - 1; i >= 0; i--)
        {
            receivers.get(i).receive(source, message);
        }
    }

    int messageLengthMax()
    {
        return messageLengthMax;
    }

    SimNetwork network()
    {
        return network;
    }

    /** Returns the lanes of live and dead sources. Spies are excluded, because they never lose messages. */
    List<SimReceiver.Lane> lanes()
    {
        final List<SimReceiver.Lane> lanes = new ArrayList<>();
        receivers.stream().filter((receiver) -> !receiver.isSpy()).forEach((receiver) -> lanes.addAll(receiver.lanes()));

        return lanes;
    }

    List<SimStream> sources()
    {
        return sources;
    }

    @Override
    public String toString()
    {
        return name;
    }
}
