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
    private final Dice dice;
    private final int messageLengthMax;
    private final List<SimEar> ears = new ArrayList<>();
    private final List<SimStream> sources = new ArrayList<>();
    private int nextSourceId = 1;

    SimChannel(final String name, final SimNetwork network, final Dice dice, final int messageLengthMax)
    {
        this.messageLengthMax = messageLengthMax;
        this.name = name;
        this.network = network;
        this.dice = dice;
    }

    SimStream open(final int nodeId, final Consumer<byte[]> observer)
    {
        final SimStream stream = new SimStream(this, nodeId, nextSourceId++, observer);
        sources.add(stream);

        return stream;
    }

    /** Adds a receiver. A spy receives only the source {@code onlySourceId}, which its own process has opened. */
    SimEar listen(final int nodeId, final SourceListener listener, final int onlySourceId)
    {
        final SimEar ear = new SimEar(nodeId, this, dice, listener, onlySourceId);
        ears.add(ear);

        return ear;
    }

    void deafen(final SimEar ear)
    {
        ears.remove(ear);
    }

    /** Handles the death of a sender: some of its last messages are lost, and the source ends either now or later. */
    void sourceDied(final SimStream stream)
    {
        stream.close();
        sources.remove(stream);
        for (final SimEar ear : ears)
        {
            final SimEar.Lane lane = ear.lane(stream.sourceId());
            if (null != lane)
            {
                lane.loseTail(dice.nextBoolean() ? 0 : dice.nextInt(1 + lane.messages.size()));
                if (dice.nextBoolean())
                {
                    lane.end();
                }
                else
                {
                    lane.isOrphan = true;
                    lane.isHeld = dice.nextInt(4) > 0; // Its messages may arrive long after those of its successor.
                }
            }
        }
    }

    void carry(final SimStream source, final byte[] message)
    {
        network.trace().mix(ReplyText.strip(message));
        for (int i = ears.size() - 1; i >= 0; i--)
        {
            ears.get(i).hear(source, message);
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
    List<SimEar.Lane> lanes()
    {
        final List<SimEar.Lane> lanes = new ArrayList<>();
        ears.stream().filter((ear) -> !ear.isSpy()).forEach((ear) -> lanes.addAll(ear.lanes()));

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
