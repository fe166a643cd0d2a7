package io.belay.simulator;

import java.util.ArrayList;
import java.util.List;

import io.belay.fanout.BelayReader;
import io.belay.fanout.ReadServer;
import io.belay.fanout.RemoteFrames;
import io.belay.transport.InboundStream;
import io.belay.transport.MemoryStreams;
import io.belay.transport.OutboundStream;
import io.belay.transport.ServerConnection;
import io.belay.transport.SourceListener;

/**
 * A reader on a separate machine, and its read server. The server crashes and restarts at another node, and the network between
 * them loses messages.
 */
final class SimRemoteReader extends SimReader
{
    private static final String SERVER = "server";
    private static final String READER = "10.0.0.1:1";
    private static final int HOP_ONE_IN = 400;
    private static final int CUT_ONE_IN = 100;
    private static final long STEP_NS = 50_000_000;

    private final MemoryStreams network = new MemoryStreams();
    private final List<OutboundStream> toReader = new ArrayList<>();
    private final InboundStream answers = network.inbound(READER, 1, SourceListener.NONE);
    private final OutboundStream requests = network.outbound(SERVER, 1);
    private InboundStream atServer;
    private ReadServer server;
    private RemoteFrames frames;
    /** Offset of the reader's clock, which must advance during the final checks while the simulated time does not. */
    private long aheadNs;

    SimRemoteReader(final SimWorld world)
    {
        super(world, "a remote reader", ~world.seed(), HOP_ONE_IN);
        begin();
    }

    @Override
    void begin()
    {
        reads.begin();
        frames = new RemoteFrames(new BelayReader.Context(),
            List.of(new ServerConnection(requests, answers, READER)), this::nowNs, random::nextLong);
    }

    private long nowNs()
    {
        return world.nowNs() + aheadNs;
    }

    @Override
    void disturb()
    {
        if (0 == random.nextInt(CUT_ONE_IN) && !toReader.isEmpty())
        {
            final OutboundStream stream = toReader.get(toReader.size() - 1);
            if (stream.isConnected())
            {
                network.cut(answers, stream.sourceId(), random.nextInt(4));
                network.heal(answers);
            }
        }
    }

    @Override
    void read()
    {
        if (null != server)
        {
            server.doWork();
        }

        readFrom(frames::poll);
    }

    /** Crashes the server, losing some messages in flight, and starts a new one at the current node. */
    @Override
    void onMoved()
    {
        toReader.forEach((stream) -> network.die(stream, random.nextInt(4)));
        toReader.clear();
        if (null != atServer)
        {
            atServer.close();
        }

        server = null;
        if (null != node)
        {
            atServer = network.inbound(SERVER, 1, SourceListener.NONE);
            final SimNode serverNode = node;
            server = new ReadServer(
                atServer, (endpoint, length) -> open(endpoint),
                (wanted) -> new SimNodeFrames(serverNode, wanted.positions(), world, false), this::nowNs, serverNode::onError);
        }
    }

    private OutboundStream open(final String endpoint)
    {
        final OutboundStream stream = network.outbound(endpoint, 1);
        toReader.add(stream);

        return stream;
    }

    @Override
    void catchUp(final SimNode owner)
    {
        aheadNs += STEP_NS;
        super.catchUp(owner);
    }
}
