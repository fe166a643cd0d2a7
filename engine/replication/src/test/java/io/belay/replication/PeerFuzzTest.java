package io.belay.replication;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

import io.belay.sbe.client.Command;
import io.belay.wire.FuzzRun;
import io.belay.wire.MarketId;
import io.belay.wire.MessageCorruptor;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/**
 * Corrupts the messages between owner agents during changes of placement. No duty cycle may throw, because that would stop the
 * receiving node.
 */
class PeerFuzzTest
{
    private static final int ROUNDS = 25;
    private static final int STEPS = 400;
    private static final int RECENT = 12;
    private static final String MARKET = "BTC-USD";
    private static final Command[] COMMANDS = {Command.PROMOTE, Command.HANDOVER, Command.ASSIGN};

    @Test
    void shouldSurviveArbitraryPeerMessages()
    {
        FuzzRun.of("any damage between owners", ROUNDS, random ->
        {
            final TestNodes nodes = TestNodes.live(3, MARKET);
            final List<Wire> wires = wires(nodes);
            final MessageCorruptor damage = new MessageCorruptor(random);
            for (int i = 0; i < STEPS; i++)
            {
                if (0 == random.nextInt(12))
                {
                    command(nodes, random);
                }

                nodes.nowNs += TestCluster.HEARTBEAT_NS / 8;
                nodes.step();
                wires.forEach(Wire::listen);
                wires.get(random.nextInt(wires.size())).disturb(damage, random);
            }

            return nodes.nodes.stream().anyMatch((node) -> !node.errors.isEmpty());
        });
    }

    private static void command(final TestNodes nodes, final Random random)
    {
        any(nodes, random).client.command(
            COMMANDS[random.nextInt(COMMANDS.length)],
            MarketId.of(MARKET),
            TestNodes.name(any(nodes, random).nodeId),
            random.nextBoolean(),
            random.nextBoolean());
    }

    private static TestNode any(final TestNodes nodes, final Random random)
    {
        return nodes.nodes.get(random.nextInt(nodes.nodes.size()));
    }

    private static List<Wire> wires(final TestNodes nodes)
    {
        final List<Wire> wires = new ArrayList<>();
        for (final TestNode from : nodes.nodes)
        {
            for (final TestNode to : nodes.nodes)
            {
                if (from != to)
                {
                    wires.add(new Wire(from.peerStreamTo(to.nodeId)));
                }
            }
        }

        return wires;
    }

    /** The stream from one owner agent to another, and copies of its recent messages. */
    private static final class Wire
    {
        private final Pipe pipe;
        private final Pipe.Receiver tap;
        private final List<byte[]> recent = new ArrayList<>();

        Wire(final Pipe pipe)
        {
            this.pipe = pipe;
            tap = pipe.listen(null);
        }

        void listen()
        {
            recent.addAll(tap.takeAll());
            while (recent.size() > RECENT)
            {
                recent.remove(0);
            }
        }

        void disturb(final MessageCorruptor damage, final Random random)
        {
            if (!recent.isEmpty())
            {
                final byte[] message = damage.of(recent.get(random.nextInt(recent.size())));
                pipe.offer(new UnsafeBuffer(message), 0, message.length);
                tap.takeAll(); // Do not keep a copy, which would be corrupted a second time.
            }
        }
    }
}
