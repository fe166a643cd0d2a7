package io.belay.replication;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;

import io.belay.clock.HybridLogicalClock;
import io.belay.journal.Journal;
import io.belay.journal.MarketHistory;
import io.belay.journal.ReadLease;
import io.belay.replication.client.ClientRequests;
import io.belay.replication.client.ClientSessions;
import io.belay.replication.feed.CatchUp;
import io.belay.replication.feed.OwnerLink;
import io.belay.replication.feed.OwnerLinks;
import io.belay.replication.feed.WalPublisher;
import io.belay.replication.internal.clock.NodeClocks;
import io.belay.replication.internal.fencing.DurableFences;
import io.belay.replication.internal.machine.SharedMachines;
import io.belay.replication.log.Arbiter;
import io.belay.replication.log.ClearableErrorHandler;
import io.belay.replication.log.CommandAuthoriser;
import io.belay.replication.log.EntryPublisher;
import io.belay.replication.log.LocalDiskMonitor;
import io.belay.replication.log.MalformedMessages;
import io.belay.replication.log.OwnerConfig;
import io.belay.replication.log.OwnerEvents;
import io.belay.replication.log.OwnerNode;
import io.belay.replication.log.SharedMarketStates;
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
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

/**
 * The owner side of a node: accepts appends, assigns their txids, writes each entry once to its WAL stream, counts
 * acknowledgements and sends outcomes. The agent reads the journal only to catch up a lagging standby.
 */
public final class OwnerAgent implements Agent
{
    /** Maximum number of client messages polled from one stream in a duty cycle, unless many markets are changing. */
    public static final int APPEND_LIMIT = 64;

    private static final int ACK_LIMIT = 64;
    private static final int REQUEST_LIMIT_MAX = 512;

    private final OwnerNode node;
    private final PeerNodes nodes;
    private final OwnerLinks links;
    private final OwnerMarkets markets;
    private final ClientSessions sessions;
    private final ClientRequests clients;
    private final OperatorCommands commands;
    private final MalformedMessages malformedMessages;
    private final AckAdapter ackAdapter;
    private final ClientAdapter clientAdapter;
    private final RemoteRequestFilter remoteRequests;
    private final Journal journal;
    private final ClearableErrorHandler errorHandler;
    private final List<InboundStream> ackStreams = new ArrayList<>();
    private final List<OutboundStream> outStreams = new ArrayList<>();
    private final List<InboundStream> peerStreams = new ArrayList<>();
    private final PeerAdapter peerAdapter;
    private final CeilingRenewalTimer ceilingRenewalTimer;
    private InboundStream appendStream;
    private InboundStream remoteAppendStream;
    private OwnerSnapshots snapshots;
    private long nextHeartbeatNs;
    private long nextCheckNs;
    private boolean pollsRequests = true;
    private long requestCount;
    private boolean isQueuedFirst;
    /**
     * Remains true if a duty cycle throws. The agent's state may then be half updated, so the agent must not acknowledge anything
     * more.
     */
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
            // A client is registered by its OpenSession.
        }

        @Override
        public void onSourceUnavailable(final int sourceId)
        {
            sessions.onSourceLost(sourceId, isRemote);
        }
    }

    /**
     * @param instance a random number that identifies this incarnation of the node.
     * @param journal  the local journal, which is read to catch up standbys.
     */
    public OwnerAgent(
        final OwnerConfig config,
        final long instance,
        final NanoClock nanoClock,
        final HybridLogicalClock clock,
        final SharedMarketStates sharedStates,
        final Journal journal,
        final IntFunction<OutboundStream> clientStreams,
        final ClearableErrorHandler errorHandler)
    {
        this.journal = journal;
        this.errorHandler = errorHandler;
        node = new OwnerNode(config, instance, nanoClock, clock, sharedStates, errorHandler);
        nextHeartbeatNs = nanoClock.nanoTime();
        nextCheckNs = nextHeartbeatNs;
        ceilingRenewalTimer = new CeilingRenewalTimer(nextHeartbeatNs);
        nodes = new PeerNodes(config.nodeId());
        links = new OwnerLinks(node);
        malformedMessages = new MalformedMessages(errorHandler);
        sessions = new ClientSessions(config, clientStreams, instance, errorHandler);
        markets = new OwnerMarkets(node, nodes, links, sessions, sharedStates, journal::hasRoom);
        clients = new ClientRequests(node, sessions, malformedMessages::add);
        commands = new OperatorCommands(node, nodes, links, markets, sessions.publisher());
        ackAdapter = new AckAdapter(markets, links, malformedMessages, nanoClock);
        clientAdapter = new ClientAdapter(clients, commands, malformedMessages);
        peerAdapter = new PeerAdapter(node, nodes, markets, malformedMessages);
        remoteRequests = new RemoteRequestFilter(clientAdapter, sessions, malformedMessages,
            new SenderAuthentication(markets::isCommandMarket), () -> remoteAppendStream.senderName());
    }

    /** Returns what this agent knows of the local replicas of state machines. Thread-safe. */
    public SharedMachines machines()
    {
        return node.machines;
    }

    /**
     * Sets the arbiter that grants the degraded-mode permit where either node may request it. Must be called before markets are
     * added.
     */
    public void arbiter(final Arbiter arbiter)
    {
        node.arbiter = arbiter;
    }

    /** See {@link Replication#compareClocks}. */
    void compareClocks(final NodeClocks clocks)
    {
        node.clocks = clocks;
    }

    /** See {@link Replication#enableFencing}. */
    void enableFencing(final DurableFences fences)
    {
        markets.enableFencing(fences);
    }

    /** Sets the event listener. Must be called before the agent starts. */
    public void events(final OwnerEvents events)
    {
        node.events = events;
    }

    /** Sets the authoriser of operator commands. Must be called before the agent starts. */
    public void authoriser(final CommandAuthoriser authoriser)
    {
        node.authoriser = authoriser;
    }

    /** Adds a node of the cluster, so that clients can be redirected to it by name. Must be called before the agent starts. */
    public void addNode(final int nodeId, final String name)
    {
        nodes.add(nodeId, name);
    }

    /** See {@link Replication#site}. */
    void site(final int nodeId, final String site)
    {
        nodes.setSite(nodeId, site);
    }

    /**
     * Adds a WAL stream to the local journal and one standby, or to the local journal only if the node id is 0. Must be called
     * before markets are added. The agent closes the stream.
     */
    public void addLink(final int standbyNodeId, final String standbyName, final OutboundStream stream)
    {
        final WalPublisher publisher = new WalPublisher(node, stream);
        links.add(new OwnerLink(
            standbyNodeId, standbyName, new EntryPublisher(node.id(), stream), publisher,
            new CatchUp(journal, publisher)));
        outStreams.add(stream);
    }

    /** Adds a stream to another node's owner agent. Must be called before the agent starts. The agent closes the stream. */
    public void addPeer(final int nodeId, final OutboundStream stream)
    {
        nodes.connect(nodeId, stream);
        outStreams.add(stream);
    }

    /** Adds a stream from other nodes' owner agents. Must be called before the agent starts. The agent closes the stream. */
    public void addPeerStream(final InboundStream stream)
    {
        peerStreams.add(stream);
    }

    /**
     * Adds a market that this node replicates, or may replicate later. Must be called after links and peers are added, and before
     * the agent starts.
     */
    public OwnerView addMarket(final MarketDefinition definition, final MarketHistory history)
    {
        final OwnerMarket market = markets.add(definition, history);
        clients.add(definition.marketId(), market.clients);

        return new OwnerView(market, links);
    }

    void removeMarket(final long marketId)
    {
        markets.remove(marketId);
        clients.remove(marketId);
    }

    OwnerMarkets markets()
    {
        return markets;
    }

    /** Enables the read lease of a market that has been added. Once the agent has started, only its thread may. */
    void enableReadLease(final long marketId, final ReadLease published, final EpochClock wallClock)
    {
        markets.get(marketId).enableReadLease(node, published, wallClock);
    }

    /** Adds a stream of acknowledgements from replicas. Must be called before the agent starts. The agent closes the stream. */
    public void addAckStream(final InboundStream stream)
    {
        ackStreams.add(stream);
    }

    /** Opens the stream of requests from local clients. Must be called before the agent starts. The agent closes the stream. */
    public void appendStream(final Function<SourceListener, InboundStream> opener)
    {
        appendStream = opener.apply(new ClientSources(false));
    }

    /**
     * Opens the stream of requests from remote clients, whose response streams are opened by address and port. Must be called
     * before the agent starts. The agent closes the streams.
     */
    public void remoteAppendStream(
        final Function<SourceListener, InboundStream> opener, final Function<String, OutboundStream> responseStreams)
    {
        remoteAppendStream = opener.apply(new ClientSources(true));
        if (null != remoteAppendStream)
        {
            sessions.senderMarkets(remoteAppendStream::senderMarkets);
            sessions.remoteStreams(responseStreams);
            clientAdapter.acceptRemoteClients();
        }
    }

    /**
     * Connects the agent that stores clients' snapshots and triggers the renewal of clock ceilings. Must be called before either
     * agent starts.
     */
    public void snapshots(final SnapshotAgent agent)
    {
        snapshots = new OwnerSnapshots(markets, sessions, agent.uploadQueues(), agent.tasks(), node::nanoTime);
        clientAdapter.snapshots(snapshots);
        agent.ceilingRenewalTimer(ceilingRenewalTimer);
    }

    /** Returns the timer for ceiling renewals, which the caller must drive if the node has no snapshot agent. */
    public CeilingRenewalTimer ceilingRenewalTimer()
    {
        return ceilingRenewalTimer;
    }

    /** Begins a graceful shutdown: asks the other nodes to continue without this one. Thread-safe. */
    public void beginShutdown()
    {
        markets.shutdown.begin();
    }

    /** Returns whether the graceful shutdown has finished, so that the node can be closed. Thread-safe. */
    public boolean isShutdownComplete()
    {
        return markets.shutdown.isComplete();
    }

    /** See {@link OwnerLinks#servesRepairs}. */
    boolean servesRepairs(final int nodeId)
    {
        return links.servesRepairs(nodeId);
    }

    /** Returns whether another node has announced a graceful shutdown. Thread-safe. */
    public boolean hasAnnouncedStop(final int nodeId)
    {
        return links.hasAnnouncedStop(nodeId);
    }

    /** Returns whether another node responds to this node's heartbeats. Thread-safe. */
    public boolean isReachable(final int nodeId)
    {
        return null != links.to(nodeId) && links.to(nodeId).isAlive();
    }

    /** Sets a known fault of the path to another node, which then explains the loss of that node; null clears it. Thread-safe. */
    public void pathProblem(final int nodeId, final String problem)
    {
        if (null != links.to(nodeId)) // A link that a reload adds may still be queued.
        {
            links.to(nodeId).pathProblem(problem);
        }
    }

    public int sessionCount()
    {
        return sessions.size();
    }

    /** Enables or disables the polling of client requests. While it is disabled, requests accumulate in their stream. */
    public void pollsRequests(final boolean isEnabled)
    {
        pollsRequests = isEnabled;
    }

    /**
     * Sets whether a client's appends of consecutive duty cycles are collected into one batch. The last batch is admitted only by
     * a duty cycle in which this is disabled.
     */
    public void setCollecting(final boolean isEnabled)
    {
        clients.setCollecting(isEnabled);
    }

    /** Returns the number of appends that await their outcome. */
    public int inFlightCount()
    {
        return sessions.inFlightCount();
    }

    /** Returns the number of client requests received. Each append of a batch counts as one request. */
    public long requestCount()
    {
        return requestCount + clientAdapter.extraAppendCount();
    }

    /** Returns the number of early acknowledgements received from standbys. */
    public long standbyEarlyAckCount()
    {
        return ackAdapter.standbyEarlyAckCount();
    }

    /** Returns the number of refused appends. */
    public long refusedCount()
    {
        return sessions.refusedCount();
    }

    /** Returns the number of appends that were refused with the given code. */
    public long refusedCount(final RefusalCode code)
    {
        return sessions.refusedCount(code);
    }

    /** Returns the number of malformed or invalid messages received. */
    public long malformedMessageCount()
    {
        return malformedMessages.count();
    }

    @Override
    public int doWork()
    {
        if (isInStep)
        {
            throw new IllegalStateException("the owner agent cannot continue, because an earlier duty cycle failed");
        }

        isInStep = true;
        final int work = step();
        isInStep = false;

        return work;
    }

    private int step()
    {
        int work = 0;
        // In a slow duty cycle, every opening market repeats its request. The limit grows with their number, because a backlog of
        // responses would otherwise delay the heartbeats behind it.
        final int responseLimit = ACK_LIMIT + 2 * markets.activeCount();
        for (int i = ackStreams.size() - 1; i >= 0; i--)
        {
            work += ackStreams.get(i).poll(ackAdapter, responseLimit);
        }

        for (int i = peerStreams.size() - 1; i >= 0; i--)
        {
            work += peerStreams.get(i).poll(peerAdapter, ACK_LIMIT);
        }

        // Space in a saturated WAL stream goes to heartbeats first, then alternately to queued appends and to new requests.
        links.retryHeartbeats();
        isQueuedFirst = !isQueuedFirst;
        work += isQueuedFirst ? clients.admitQueued() : 0;
        if (null != appendStream && pollsRequests)
        {
            // A duty cycle visits every market that is changing its replicas, so more requests share that cost.
            final int limit = Math.max(APPEND_LIMIT, Math.min(markets.activeCount(), REQUEST_LIMIT_MAX));
            final int requests = appendStream.poll(clientAdapter, limit) +
                (null == remoteAppendStream ? 0 : remoteAppendStream.poll(remoteRequests, limit));
            requestCount += requests;
            work += requests;
        }
        work += clients.admitQueued();

        return work + (null == snapshots ? 0 : snapshots.work()) + doPendingWork(node.nanoTime());
    }

    /** Runs the timers and the pending work of sessions, commands, markets and catch-up. */
    private int doPendingWork(final long nowNs)
    {
        final int work = sessions.step(nowNs);
        if (nowNs - nextCheckNs >= 0)
        {
            // Keep a fixed rate even if a check runs late, but do not make up for checks missed while this thread was paused.
            final long checkIntervalNs = node.config().heartbeatIntervalNs() / LocalDiskMonitor.CHECKS_PER_HEARTBEAT;
            nextCheckNs = nowNs - nextCheckNs < checkIntervalNs ? nextCheckNs + checkIntervalNs : nowNs + checkIntervalNs;
            markets.checkLiveness(nowNs);
        }

        if (nowNs - nextHeartbeatNs >= 0)
        {
            nextHeartbeatNs = nowNs + node.config().heartbeatIntervalNs();
            markets.doPeriodicWork(nowNs); // Not counted as work, so that an otherwise idle thread can park.
            links.doPeriodicWork(nowNs);
        }

        commands.step();
        final int renewed = !ceilingRenewalTimer.pollRequest() ? 0 :
            markets.renewIdleCeilings(nowNs) + (ceilingRenewalTimer.pollAllDue(nowNs) ? markets.renewAllCeilings(nowNs) : 0);

        return work + renewed + markets.step(nowNs) + links.catchUp();
    }

    /**
     * Closes all sessions and streams. Clients are notified unless a duty cycle has failed; in that case the node must look to
     * them as if it had crashed.
     */
    @Override
    public void onClose()
    {
        node.flushMarketReports();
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
