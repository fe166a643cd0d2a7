package io.belay.replication;

import io.belay.clock.HybridLogicalClock;
import io.belay.journal.Journal;
import io.belay.journal.MarketHistory;
import io.belay.journal.ReadLease;
import io.belay.journal.SnapshotStore;
import io.belay.journal.Watermarks;
import io.belay.journal.internal.PendingRepair;
import io.belay.journal.internal.markets.MarketList;
import io.belay.replication.internal.clock.NodeClocks;
import io.belay.replication.internal.fencing.DurableFences;
import io.belay.replication.internal.follower.FollowerStreams;
import io.belay.replication.internal.followerfeed.FollowerFeedAgent;
import io.belay.replication.internal.markets.MarketCommands;
import io.belay.replication.internal.markets.MarketHost;
import io.belay.replication.internal.repair.RepairAgent;
import io.belay.replication.internal.tasks.AgentTasks;
import io.belay.replication.log.Arbiter;
import io.belay.replication.log.ClearableErrorHandler;
import io.belay.replication.log.OwnerConfig;
import io.belay.replication.log.SharedMarketStates;
import io.belay.transport.OutboundStream;
import org.agrona.collections.MutableReference;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Creates the owner, journal and snapshot agents of one node, and connects them to the node's streams. The agents share only the
 * {@link SharedMarketStates}, the {@link CeilingRenewalTimer}, concurrent queues, and the journal, to which only the journal
 * agent appends. Each agent may therefore run on its own thread.
 * <p>
 * All setup must be done before the agents run, in this order: {@link #enableSnapshots}, {@link #connect}, {@link #addMarket},
 * {@link #open}. Afterwards, a control thread may start and remove markets and nodes, if the caller polls the {@link #tasks}.
 */
public final class Replication
{
    private final OwnerConfig config;
    private final long instance;
    private final NanoClock nanoClock;
    private final Journal journal;
    private final ReplicationStreams streams;
    private final ClearableErrorHandler errorHandler;
    private final SharedMarketStates sharedStates = new SharedMarketStates();
    private final JournalAgent journalAgent;
    private final OwnerAgent ownerAgent;
    private final List<MarketDefinition> markets = new ArrayList<>();
    private final AgentTasks tasks = new AgentTasks();
    private final PeerStreams peers = new PeerStreams(tasks.control());
    private SnapshotAgent snapshotAgent;
    private FollowerStreams followerStreams;
    private Following following;

    /**
     * The views of one market. Each must be used on its agent's thread.
     *
     * @param owner   the owner agent's view.
     * @param replica the journal agent's view.
     */
    public record Views(OwnerView owner, ReplicaView replica)
    {
    }

    /**
     * @param config       the configuration of this node.
     * @param instance     a random number that identifies this incarnation of the node.
     * @param nanoClock    the monotonic clock.
     * @param clock        the clock that timestamps entries.
     * @param journal      the local journal, which is read to catch up other nodes.
     * @param sink         the storage for received entries, which must write to that journal.
     * @param streams      the factory for this node's streams.
     * @param errorHandler notified of malformed messages, and of conditions that prevent a market from being live.
     */
    public Replication(
        final OwnerConfig config,
        final long instance,
        final NanoClock nanoClock,
        final HybridLogicalClock clock,
        final Journal journal,
        final FrameSink sink,
        final ReplicationStreams streams,
        final ClearableErrorHandler errorHandler)
    {
        this.config = config;
        this.instance = instance;
        this.nanoClock = nanoClock;
        this.journal = journal;
        this.streams = streams;
        this.errorHandler = errorHandler;
        journalAgent = new JournalAgent(config.nodeId(), instance, sink, sharedStates, errorHandler);
        ownerAgent = new OwnerAgent(
            config, instance, nanoClock, clock, sharedStates, journal, streams::outcomes, errorHandler);
    }

    /**
     * Sets the arbiter. Without one, a market whose degraded-mode permit is arbitrated never runs degraded. Must be called before
     * markets are added.
     *
     * @param arbiter the arbiter that grants the permit.
     */
    public void arbiter(final Arbiter arbiter)
    {
        ownerAgent.arbiter(arbiter);
    }

    /**
     * Makes this node compare its clocks with those of the other nodes. Must be called before markets are added.
     *
     * @param clocks has the guard that is the wall clock of this node's hybrid logical clock.
     */
    public void compareClocks(final NodeClocks clocks)
    {
        ownerAgent.compareClocks(clocks);
        journalAgent.announceClockReports();
    }

    /**
     * Creates the snapshot agent, which stores clients' snapshots and downloads those of other nodes.
     *
     * @param store      the snapshot store.
     * @param epochClock the wall clock that timestamps stored snapshots.
     * @param retainFrom receives the first journal sequence that must be retained for the snapshots.
     * @param listener   notified of each market's newest snapshot, on the snapshot agent's thread.
     */
    public void enableSnapshots(
        final SnapshotStore store,
        final EpochClock epochClock,
        final LongConsumer retainFrom,
        final SnapshotAgent.NewestListener listener)
    {
        snapshotAgent = new SnapshotAgent(
            config.nodeId(), instance, journal, store, sharedStates, epochClock, nanoClock, retainFrom, listener, errorHandler);
        ownerAgent.snapshots(snapshotAgent);
        snapshotAgent.inbound(streams.snapshotsFromOthers());
    }

    /**
     * Creates the repair agent, and announces it to the other nodes. The caller adds its streams, and runs it.
     *
     * @param repairs supplies the local journal files that wait for entries.
     * @return the agent.
     */
    public RepairAgent enableRepair(final Supplier<List<PendingRepair>> repairs)
    {
        journalAgent.announceRepair();

        return new RepairAgent(
            config.nodeId(), instance, journal, sharedStates, ownerAgent::servesRepairs, repairs, nanoClock, errorHandler);
    }

    /**
     * Connects this node to all other nodes, because any of them may become the owner of any market.
     *
     * @param namesById the names of all nodes, including this one.
     */
    public void connect(final Map<Integer, String> namesById)
    {
        ownerAgent.addAckStream(streams.localAcks());
        ownerAgent.addAckStream(streams.acksFromOthers());
        journalAgent.addInbound(streams::walFromOthers);
        namesById.forEach((nodeId, name) ->
        {
            ownerAgent.addNode(nodeId, name);
            connectAcks(nodeId);
        });
        link(MarketDefinition.NOBODY, "");
        ownerAgent.addPeerStream(streams.peers());
        namesById.forEach((nodeId, name) ->
        {
            if (nodeId != config.nodeId())
            {
                connectPeer(nodeId, name);
            }
        });
    }

    private void link(final int nodeId, final String name)
    {
        peers.open(nodeId, "WAL", this::openWal, tasks.owner(), (stream) -> ownerAgent.addLink(nodeId, name, stream));
    }

    private OutboundStream openWal(final int nodeId)
    {
        final OutboundStream wal = streams.wal(nodeId);
        tasks.journal().execute(
            journalAgent.openLocalWal(nodeId, tasks.control(), (listener) -> streams.localWal(nodeId, listener)));

        return wal;
    }

    private void connectAcks(final int nodeId)
    {
        peers.open(nodeId, "acks", streams::acks, tasks.journal(), (stream) -> journalAgent.addAckStream(nodeId, stream));
    }

    private void connectPeer(final int nodeId, final String name)
    {
        link(nodeId, name);
        peers.open(nodeId, "peer", streams::peer, tasks.owner(), (stream) -> ownerAgent.addPeer(nodeId, stream));
        if (null != snapshotAgent)
        {
            peers.open(
                nodeId, "snapshots", streams::snapshots, tasks.snapshots(), (stream) -> snapshotAgent.addPeer(nodeId, stream));
        }
    }

    /** Connects the repair agent to another node, with a stream that is moved and closed with the others. */
    public void connectRepair(final RepairAgent agent, final int nodeId, final IntFunction<OutboundStream> opener)
    {
        peers.open(nodeId, "repair", opener, tasks.repair(), (stream) -> agent.addPeer(nodeId, stream));
    }

    /** Connects to a node that is new, or has a new address. Call this on the control thread, and again after a failure. */
    public void connectNode(final int nodeId, final String name, final String site)
    {
        try
        {
            peers.reopen(nodeId);
            connectAcks(nodeId);
            connectPeer(nodeId, name);
        }
        finally
        {
            tasks.afterEarlierChanges(() -> ownerAgent.markets().onNodeConnected(nodeId, name, site));
        }
    }

    /** Disconnects from a node that is neither a replica nor a follower. Call this on the control thread. */
    public void removeNode(final int nodeId)
    {
        tasks.owner().execute(() -> ownerAgent.markets().onNodeRemoved(nodeId));
        peers.close(nodeId);
    }

    /** Finds the name of a market of which a node is the owner or the standby, as far as this node can tell. Thread-safe. */
    public CompletableFuture<Optional<String>> findMarketOf(final int nodeId)
    {
        return CompletableFuture.supplyAsync(() -> ownerAgent.markets().findMarketOf(nodeId), tasks.owner());
    }

    /** Returns the queues through which a running node changes. The thread of each agent must poll its queue. */
    public AgentTasks tasks()
    {
        return tasks;
    }

    /** Makes this node merge its market list with the others. Call this after {@link #connect}, and before markets are added. */
    public MarketCommands enableMarketList(final MarketList list, final MarketHost host)
    {
        journalAgent.announceMarketList();

        return ownerAgent.markets().enableMarketList(journal.journalId(), list, host, tasks);
    }

    /**
     * Makes this node tell the others of forced promotions, and give up a market that has continued without it after one. Must be
     * called after {@link #connect}, and before markets are added.
     *
     * @param fences has the fences of earlier processes, and receives the new ones, which the caller must store.
     */
    public void enableFencing(final DurableFences fences)
    {
        ownerAgent.enableFencing(fences);
        journalAgent.announceForcedEpochs();
    }

    /**
     * Adds a market that this node replicates, or may replicate later.
     *
     * @param market the definition, with the journal's placement if the journal records one.
     * @return the views of the market.
     */
    public Views addMarket(final MarketDefinition market)
    {
        final ReplicaView replica = journalAgent.addMarket(market);
        final OwnerView owner = ownerAgent.addMarket(market, journal.markets().getOrCreate(market.marketId()));
        markets.add(market);

        return new Views(owner, replica);
    }

    /**
     * Sets the site of a node, which is empty by default. A standby is chosen automatically only within the owner's site.
     *
     * @param nodeId any node, including this one.
     * @param site   the name of its site.
     */
    public void site(final int nodeId, final String site)
    {
        ownerAgent.site(nodeId, site);
    }

    /**
     * Lets this node follow, and feed the followers of, the markets that have followers. Must be called after all markets have
     * been added.
     *
     * @param factory the factory for the streams, which are opened only to other members of those markets.
     * @return the agent that feeds followers, which the caller runs; or null if no market has followers.
     */
    public FollowerFeedAgent enableFollowers(final FollowerStreams factory)
    {
        followerStreams = factory;
        markets.forEach((market) -> setFollowers(market.marketId(), market.memberNodeIds()));

        return followerFeed();
    }

    /** Returns the agent that feeds followers, or null until a market has some. Call this on the control thread. */
    public FollowerFeedAgent followerFeed()
    {
        return null == following ? null : following.feed();
    }

    /** Opens the streams that a market with these members needs, so that starting it cannot fail. Idempotent. */
    public void connectMembers(final List<Integer> memberNodeIds)
    {
        if (null == following && !memberNodeIds.isEmpty())
        {
            following = new Following(config, instance,
                new Following.Parts(journal, journalAgent, sharedStates, tasks, peers, nanoClock, errorHandler), followerStreams);
        }

        memberNodeIds.stream().filter((nodeId) -> nodeId != config.nodeId()).forEach((nodeId) -> following.connect(nodeId));
    }

    private void setFollowers(final long marketId, final List<Integer> memberNodeIds)
    {
        connectMembers(memberNodeIds);
        if (null != following)
        {
            following.setMembers(marketId, memberNodeIds);
        }
    }

    /**
     * Adds a market to each agent in turn, during setup or on the control thread. {@link #enableFollowers} must come first.
     *
     * @param configured  the market with its first placement. A placement in the journal takes precedence.
     * @param onJournal   called on the journal agent's thread, before that agent handles a message of the market.
     * @param onSnapshots called on the snapshot agent's thread, just before that agent adds the market.
     * @param onOwner     called on the owner agent's thread, before the market's first step, with the effective placement.
     */
    public void startMarket(
        final MarketDefinition configured,
        final Runnable onJournal,
        final Runnable onSnapshots,
        final BiConsumer<MarketDefinition, Views> onOwner)
    {
        final MutableReference<Runnable> addToOwner = new MutableReference<>();
        tasks.inOrder(() ->
        {
            final MarketHistory history = journal.markets().getOrCreate(configured.marketId()).copy();
            final MarketDefinition market = configured.keptAs(history);
            final ReplicaView replica = journalAgent.addMarket(market);
            onJournal.run();
            addToOwner.set(() -> onOwner.accept(market, new Views(ownerAgent.addMarket(market, history), replica)));
        }, () ->
        {
            onSnapshots.run();
            if (null != snapshotAgent)
            {
                snapshotAgent.addMarket(configured);
            }
        }, () -> addToOwner.get().run());
        setFollowers(configured.marketId(), configured.memberNodeIds());
    }

    /** Changes the {@linkplain MarketDefinition#memberNodeIds members} of a running market. Call this on the control thread. */
    public void setMembers(final long marketId, final List<Integer> memberNodeIds)
    {
        setFollowers(marketId, memberNodeIds);
        tasks.afterEarlierChanges(() -> ownerAgent.markets().setMembers(marketId, memberNodeIds));
    }

    /**
     * Removes a deleted market from each agent in turn, with its snapshots. Call this on the control thread. Each callback runs
     * on its agent's thread, once that agent has dropped the market.
     */
    public void removeMarket(final long marketId, final Runnable onOwner, final Runnable onSnapshots, final Runnable onJournal)
    {
        setFollowers(marketId, List.of());
        final Runnable removeFromJournal = () ->
        {
            journalAgent.removeMarket(marketId);
            journal.forgetMarket(marketId);
            sharedStates.remove(marketId);
            onJournal.run();
        };
        final Runnable removeFromSnapshots = () ->
        {
            if (null != snapshotAgent)
            {
                snapshotAgent.removeMarket(marketId);
            }
            onSnapshots.run();
            tasks.journal().execute(removeFromJournal);
        };
        tasks.afterEarlierChanges(() ->
        {
            ownerAgent.removeMarket(marketId);
            onOwner.run();
            tasks.snapshots().execute(removeFromSnapshots);
        });
    }

    /**
     * Sets up read leases for a market that has been added. Must be called before {@link #open}, and also if leases are disabled
     * for a market that may have had them before the node was restarted.
     * <p>
     * Leases stay disabled if the market's failover timeout is below twice {@link ReadLease#PROMISE_NS}, because a promise could
     * then delay a failover.
     *
     * @param market    the definition of the market.
     * @param isEnabled whether this node requests leases as the owner, and grants them as a replica.
     * @param published the memory in which the lease is published to local readers.
     * @param wallClock the wall clock that those readers use.
     */
    public void readLeases(
        final MarketDefinition market, final boolean isEnabled, final ReadLease published, final EpochClock wallClock)
    {
        keepLeasePromises(market, isEnabled);
        if (isEnabled)
        {
            holdReadLease(market, published, wallClock);
        }
    }

    /** Does the journal agent's part of {@link #readLeases}. Once that agent runs, only its thread may call this. */
    public void keepLeasePromises(final MarketDefinition market, final boolean isEnabled)
    {
        journalAgent.keepLeasePromises(
            market.marketId(), nanoClock, isEnabled && !failsOverQuickly(market), config.replicaTimeoutNs());
    }

    /** Does the owner agent's part of {@link #readLeases}. Once that agent runs, only its thread may call this. */
    public void holdReadLease(final MarketDefinition market, final ReadLease published, final EpochClock wallClock)
    {
        if (!failsOverQuickly(market))
        {
            ownerAgent.enableReadLease(market.marketId(), published, wallClock);
        }
    }

    private static boolean failsOverQuickly(final MarketDefinition market)
    {
        return 0 != market.failoverAfterNs() && market.failoverAfterNs() < 2 * ReadLease.PROMISE_NS;
    }

    /**
     * @param marketId the id of a market that has been added.
     * @return the market's commit watermarks.
     */
    public Watermarks watermarks(final long marketId)
    {
        return sharedStates.get(marketId).watermarks();
    }

    /**
     * Publishes the newest snapshot of each market and opens the clients' streams, so that appends are accepted once the agents
     * run.
     */
    public void open()
    {
        if (null != snapshotAgent)
        {
            markets.forEach(snapshotAgent::addMarket);
        }

        ownerAgent.appendStream(streams::appends);
        ownerAgent.remoteAppendStream(streams::remoteAppends, streams::remoteOutcomes);
        tasks.completeSetup();
    }

    /**
     * @return the agent that stores entries. It blocks on disk I/O.
     */
    public JournalAgent journal()
    {
        return journalAgent;
    }

    /**
     * @return the agent that accepts appends.
     */
    public OwnerAgent owner()
    {
        return ownerAgent;
    }

    /**
     * @return the agent that stores snapshots, or null if snapshots are not enabled.
     */
    public SnapshotAgent snapshots()
    {
        return snapshotAgent;
    }
}
