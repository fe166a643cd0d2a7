package io.belay.replication;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;

import io.belay.clock.HybridLogicalClock;
import io.belay.journal.Journal;
import io.belay.journal.MarketHistory;
import io.belay.replication.client.ClientRequests;
import io.belay.replication.client.ClientSessions;
import io.belay.replication.feed.CatchUp;
import io.belay.replication.feed.OwnerLink;
import io.belay.replication.feed.OwnerLinks;
import io.belay.replication.feed.WalPublisher;
import io.belay.replication.log.Arbiter;
import io.belay.replication.log.CommandAuthoriser;
import io.belay.replication.log.Defects;
import io.belay.replication.log.EntryPublisher;
import io.belay.replication.log.MarketShelf;
import io.belay.replication.log.OwnDisk;
import io.belay.replication.log.OwnerConfig;
import io.belay.replication.log.OwnerEvents;
import io.belay.replication.log.OwnerNode;
import io.belay.replication.log.TroubleHandler;
import io.belay.replication.term.OperatorCommands;
import io.belay.replication.term.OwnerMarket;
import io.belay.replication.term.OwnerMarkets;
import io.belay.replication.term.PeerAdapter;
import io.belay.replication.term.PeerNodes;
import io.belay.sbe.client.RefusalCode;
import io.belay.transport.InboundStream;
import io.belay.transport.OutboundStream;
import io.belay.transport.SourceListener;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Takes appends, numbers them, writes each once to its WAL stream, counts acks, answers. Reads a disk only to bring a
 * standby up that fell behind.
 */
public final class OwnerAgent implements Agent
{
    /** Of one duty cycle. */
    public static final int APPEND_LIMIT = 64;

    private static final int ACK_LIMIT = 64;

    private final OwnerNode node;
    private final PeerNodes nodes;
    private final OwnerLinks links;
    private final OwnerMarkets markets;
    private final ClientSessions sessions;
    private final ClientRequests clients;
    private final OperatorCommands commands;
    private final Defects defects;
    private final AckAdapter ackAdapter;
    private final ClientAdapter clientAdapter;
    private final RemoteRequestFilter remoteRequests;
    private final Journal journal;
    private final TroubleHandler errorHandler;
    private final List<InboundStream> ackStreams = new ArrayList<>();
    private final List<OutboundStream> outStreams = new ArrayList<>();
    private final List<InboundStream> peerStreams = new ArrayList<>();
    private final PeerAdapter peerAdapter;
    private final CeilingReminder reminder;
    private InboundStream appendStream;
    private InboundStream remoteAppendStream;
    private OwnerSnapshots snapshots;
    private long nextHeartbeatNs;
    private long nextLookNs;
    private boolean takesRequests = true;
    private long requestCount;
    private boolean isQueuedFirst;
    /** Stays so when a step throws: then half of it was done, and nothing that is known here can be promised. */
    private boolean isInStep;

    private final class ClientSources implements SourceListener
    {
        private final boolean isRemote;

        ClientSources(final boolean isRemote)
        {
            this.isRemote = isRemote;
        }

        @Override
        public void onSourceAvailable(final int sourceId)
        {
            // A client counts from its OpenSession on.
        }

        @Override
        public void onSourceUnavailable(final int sourceId)
        {
            sessions.onSourceLost(sourceId, isRemote);
        }
    }

    /**
     * @param instance random number of this start of the node.
     * @param journal  the own one, read to bring a standby up to it.
     */
    public OwnerAgent(
        final OwnerConfig config,
        final long instance,
        final NanoClock nanoClock,
        final HybridLogicalClock clock,
        final MarketShelf shelf,
        final Journal journal,
        final IntFunction<OutboundStream> clientStreams,
        final TroubleHandler errorHandler)
    {
        this.journal = journal;
        this.errorHandler = errorHandler;
        node = new OwnerNode(config, instance, nanoClock, clock, shelf, errorHandler);
        nextHeartbeatNs = nanoClock.nanoTime();
        nextLookNs = nextHeartbeatNs;
        reminder = new CeilingReminder(nextHeartbeatNs);
        nodes = new PeerNodes(config.nodeId());
        links = new OwnerLinks(node);
        defects = new Defects(errorHandler);
        sessions = new ClientSessions(config, clientStreams, instance, errorHandler);
        markets = new OwnerMarkets(node, nodes, links, sessions, shelf, journal::hasRoom);
        clients = new ClientRequests(node, sessions, defects::add);
        commands = new OperatorCommands(node, nodes, links, markets, sessions.publisher());
        ackAdapter = new AckAdapter(markets, links, defects, nanoClock);
        clientAdapter = new ClientAdapter(clients, commands, defects);
        peerAdapter = new PeerAdapter(node, nodes, markets, defects);
        remoteRequests = new RemoteRequestFilter(clientAdapter, sessions, defects);
    }

    /** Who decides which node goes on alone, where either may. Before the markets. */
    public void arbiter(final Arbiter arbiter)
    {
        node.arbiter = arbiter;
    }

    /** Before the agent starts. */
    public void events(final OwnerEvents events)
    {
        node.events = events;
    }

    /** Call this before the agent starts. */
    public void authoriser(final CommandAuthoriser authoriser)
    {
        node.authoriser = authoriser;
    }

    /** A node of the cluster, to be named to clients that look for an owner. Before the agent starts. */
    public void addNode(final int nodeId, final String name)
    {
        nodes.add(nodeId, name);
    }

    /** A WAL stream to the own journal and one node, 0 for nobody. Before the markets and the start; closed by the agent. */
    public void addLink(final int standbyNodeId, final String standbyName, final OutboundStream stream)
    {
        final WalPublisher publisher = new WalPublisher(node, stream);
        links.add(new OwnerLink(
            standbyNodeId, standbyName, new EntryPublisher(node.id(), stream), publisher,
            new CatchUp(journal, publisher)));
        outStreams.add(stream);
    }

    /** A stream to another node's owner agent. Before the agent starts; closed by the agent. */
    public void addPeer(final int nodeId, final OutboundStream stream)
    {
        nodes.connect(nodeId, stream);
        outStreams.add(stream);
    }

    /** A stream of other nodes' owner agents. Before the agent starts; closed by the agent. */
    public void addPeerStream(final InboundStream stream)
    {
        peerStreams.add(stream);
    }

    /** A market that this node keeps, or may come to keep. After the links and peers, before the agent starts. */
    public OwnerView addMarket(final MarketDefinition definition, final MarketHistory history)
    {
        final OwnerMarket market = markets.add(definition, history);
        clients.add(definition.marketId(), market.clients);

        return new OwnerView(market);
    }

    /** Before the agent starts; closed by the agent. */
    public void addAckStream(final InboundStream stream)
    {
        ackStreams.add(stream);
    }

    /** The stream of the clients' requests. Before the agent starts; closed by the agent. */
    public void appendStream(final Function<SourceListener, InboundStream> opener)
    {
        appendStream = opener.apply(new ClientSources(false));
    }

    /** The stream of requests of clients on other machines, which are answered by streams to an address and port. As above. */
    public void remoteAppendStream(
        final Function<SourceListener, InboundStream> opener, final Function<String, OutboundStream> answers)
    {
        remoteAppendStream = opener.apply(new ClientSources(true));
        if (null != remoteAppendStream)
        {
            sessions.remoteStreams(answers);
            clientAdapter.takeRemote();
        }
    }

    /** Who stores the snapshots of this node's clients, and reminds of ceilings. Before the agents start. */
    public void snapshots(final SnapshotAgent agent)
    {
        snapshots = new OwnerSnapshots(markets, sessions, agent.desk(), agent.errands());
        clientAdapter.snapshots(snapshots);
        agent.reminder(reminder);
    }

    /** For whoever stands in for the snapshots' agent, where a node has none. */
    public CeilingReminder reminder()
    {
        return reminder;
    }

    /** From any thread: the other nodes are to go on without this one, which is about to be closed. */
    public void leave()
    {
        markets.departure.begin();
    }

    /** For any thread: whether nobody needs this node any more. */
    public boolean hasLeft()
    {
        return markets.departure.isOver();
    }

    /** For any thread: whether another node's absence is planned. */
    public boolean hasAnnouncedStop(final int nodeId)
    {
        return links.hasAnnouncedStop(nodeId);
    }

    public int sessionCount()
    {
        return sessions.size();
    }

    /** Whether messages of clients are taken; else they gather in their stream. */
    public void takesRequests(final boolean isToTake)
    {
        takesRequests = isToTake;
    }

    /** How many appends await their outcome. */
    public int awaitedCount()
    {
        return sessions.awaitedCount();
    }

    /** Returns how many requests of clients were taken; each append of a batch counts. */
    public long requestCount()
    {
        return requestCount + clientAdapter.extraAppendCount();
    }

    /** How often a standby has said that it holds entries. */
    public long standbyHeldCount()
    {
        return ackAdapter.standbyHeldCount();
    }

    /** How many appends were refused. */
    public long refusedCount()
    {
        return sessions.refusedCount();
    }

    /** How many of them for one reason. */
    public long refusedCount(final RefusalCode code)
    {
        return sessions.refusedCount(code);
    }

    /** How many messages could not be read. */
    public long defectCount()
    {
        return defects.count();
    }

    @Override
    public int doWork()
    {
        if (isInStep)
        {
            throw new IllegalStateException("an earlier step of the owner has failed");
        }

        isInStep = true;
        final int work = step();
        isInStep = false;

        return work;
    }

    private int step()
    {
        int work = 0;
        // A slow cycle asks again for each market that opens. If it read fewer answers, they would bury the heartbeats.
        final int answerLimit = ACK_LIMIT + 2 * markets.unsettledCount();
        for (int i = ackStreams.size() - 1; i >= 0; i--)
        {
            work += ackStreams.get(i).poll(ackAdapter, answerLimit);
        }

        for (int i = peerStreams.size() - 1; i >= 0; i--)
        {
            work += peerStreams.get(i).poll(peerAdapter, ACK_LIMIT);
        }

        // Room in a saturated WAL stream goes to heartbeats first, then alternately to queued appends and to new requests.
        links.retryHeartbeats();
        isQueuedFirst = !isQueuedFirst;
        work += isQueuedFirst ? clients.admitQueued() : 0;
        if (null != appendStream && takesRequests)
        {
            final int requests = appendStream.poll(clientAdapter, APPEND_LIMIT) +
                (null == remoteAppendStream ? 0 : remoteAppendStream.poll(remoteRequests, APPEND_LIMIT));
            requestCount += requests;
            work += requests;
        }
        work += clients.admitQueued();

        return work + (null == snapshots ? 0 : snapshots.work()) + pass(node.nanoTime());
    }

    /** Does what time asks for. */
    private int pass(final long nowNs)
    {
        final int work = sessions.step(nowNs);
        if (nowNs - nextLookNs >= 0)
        {
            // On time however late the last look was, but never twice for one pause of this thread.
            final long lookNs = node.config().heartbeatIntervalNs() / OwnDisk.LOOKS_A_BEAT;
            nextLookNs = nowNs - nextLookNs < lookNs ? nextLookNs + lookNs : nowNs + lookNs;
            markets.look(nowNs);
        }

        if (nowNs - nextHeartbeatNs >= 0)
        {
            nextHeartbeatNs = nowNs + node.config().heartbeatIntervalNs();
            markets.beat(nowNs); // No work: a thread that only beats should park.
            links.beat(nowNs);
        }

        commands.step();
        final int renewed = reminder.take() ? markets.renewQuietCeilings(nowNs) : 0;

        return work + renewed + markets.step(nowNs) + links.catchUp();
    }

    /** Takes leave of the clients; when a step has failed without a word, as a process that dies. */
    @Override
    public void onClose()
    {
        links.close();
        sessions.closeAll(!isInStep);
        CloseHelper.close(errorHandler, appendStream);
        CloseHelper.close(errorHandler, remoteAppendStream);
        CloseHelper.closeAll(errorHandler, ackStreams);
        CloseHelper.closeAll(errorHandler, peerStreams);
        CloseHelper.closeAll(errorHandler, outStreams);
    }

    @Override
    public String roleName()
    {
        return "belay-owner";
    }
}
