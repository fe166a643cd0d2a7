package io.belay.simulator;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

import io.belay.fanout.BelayReader;
import io.belay.fanout.ReadServer;
import io.belay.fanout.ReaderException;
import io.belay.fanout.RemoteFrames;
import io.belay.transport.InboundStream;
import io.belay.transport.MemoryStreams;
import io.belay.transport.OutboundStream;
import io.belay.transport.ServerConnection;
import io.belay.transport.SourceListener;

/**
 * A reader on a machine of its own, and the server that it asks: that dies and comes back beside another node, and the network
 * between them loses what is on its way. Its dice are its own, so that worlds are what they were without it.
 */
final class SimRemoteReader implements SimReader
{
    private static final String SERVER = "server";
    private static final String READER = "10.0.0.1:1";
    private static final int HOP_ONE_IN = 400;
    private static final int CUT_ONE_IN = 100;
    private static final int FRAMES_MAX = 5;
    private static final long STEP_NS = 50_000_000;

    private final SimWorld world;
    private final Random dice;
    private final SimReads reads;
    private final MemoryStreams network = new MemoryStreams();
    private final List<OutboundStream> toReader = new ArrayList<>();
    private final InboundStream answers = network.inbound(READER, 1, SourceListener.NONE);
    private final OutboundStream requests = network.outbound(SERVER, 1);
    private InboundStream atServer;
    private ReadServer server;
    private SimNode node;
    private long instance;
    private RemoteFrames frames;
    /** Its own: in the end the world stands still. */
    private long aheadNs;

    SimRemoteReader(final SimWorld world)
    {
        this.world = world;
        dice = new Random(~world.seed());
        reads = new SimReads(world, "a remote reader");
        begin();
    }

    private void begin()
    {
        reads.begin();
        frames = new RemoteFrames(new BelayReader.Context(),
            List.of(new ServerConnection(requests, answers, READER)), this::nowNs, dice::nextLong);
    }

    private long nowNs()
    {
        return world.nowNs() + aheadNs;
    }

    @Override
    public void poll()
    {
        if (null == node || !node.isRunning() || instance != node.instance || 0 == dice.nextInt(HOP_ONE_IN))
        {
            serve(world.nodes().get(dice.nextInt(world.nodes().size())));
        }

        if (0 == dice.nextInt(CUT_ONE_IN) && !toReader.isEmpty())
        {
            final OutboundStream stream = toReader.get(toReader.size() - 1);
            if (stream.isConnected())
            {
                network.cut(answers, stream.sourceId(), dice.nextInt(4));
                network.heal(answers);
            }
        }

        step();
    }

    private void step()
    {
        if (null != server)
        {
            server.doWork();
        }

        try
        {
            frames.poll(reads::onFrame, 1 + dice.nextInt(FRAMES_MAX));
        }
        catch (final ReaderException ex)
        {
            Property.S17.check(ReaderException.Code.RETIRED == ex.code(), () -> node + " tells its reader: " + ex.getMessage());
            begin(); // As a reader does that goes on behind a snapshot.
        }
    }

    /** The server dies with what is on its way, and the next one runs beside that node. */
    private void serve(final SimNode next)
    {
        toReader.forEach((stream) -> network.die(stream, dice.nextInt(4)));
        toReader.clear();
        if (null != atServer)
        {
            atServer.close();
        }

        server = null;
        node = next.isRunning() ? next : null;
        if (null != node)
        {
            instance = node.instance;
            atServer = network.inbound(SERVER, 1, SourceListener.NONE);
            final SimNode beside = node;
            server = new ReadServer(
                atServer, (endpoint, length) -> open(endpoint),
                (wanted) -> new SimNodeFrames(beside, wanted.positions(), world, false), this::nowNs, beside::onError);
        }
    }

    private OutboundStream open(final String endpoint)
    {
        final OutboundStream stream = network.outbound(endpoint, 1);
        toReader.add(stream);

        return stream;
    }

    @Override
    public void check(final SimHistory history, final SimMarket market, final SimNode owner)
    {
        reads.check(history, market, () ->
        {
            aheadNs += STEP_NS;
            if (node != owner || instance != owner.instance)
            {
                serve(owner);
            }

            step();
        });
    }
}
