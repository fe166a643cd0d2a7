package io.belay.simulator;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

import io.belay.transport.SourceListener;

/**
 * A channel of the simulated network: sources and ears come and go, and an old source may outlive its sender.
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

    /** A spy hears the one source that its own process has opened. */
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

    /** The sender's process died: some of what it has sent last is lost, and the source ends now or a while later. */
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
                    lane.isHeld = dice.nextInt(4) > 0; // What it has sent may come long after its successor's.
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

    /** The lanes of living and of dead sources; a spy's are left out, since it misses nothing. */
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
