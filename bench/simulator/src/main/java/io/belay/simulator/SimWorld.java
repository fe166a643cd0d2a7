package io.belay.simulator;

import io.belay.journal.JournalException;
import io.belay.replication.MarketDefinition;
import io.belay.replication.OwnerView;
import io.belay.replication.log.OwnerState;
import io.belay.wire.Epoch;
import io.belay.wire.MarketId;
import org.agrona.CloseHelper;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * The state of one simulation run: nodes, disks, clients, network and time, all driven by one thread and one seed.
 */
final class SimWorld implements AutoCloseable
{
    static final int ALPHA = 1;
    static final int BETA = 2;
    static final int GAMMA = 3;
    /** Response streams of trading processes have higher ids than this, and those of simulated clients lower ones. */
    private static final int ANSWERS_STREAM_ID = 1 << 20;
    static final long FAILOVER_NS = 500_000_000L;
    static final long REPLACE_NS = 5_000_000_000L;
    private static final long DEGRADE_NS = 1_500_000_000L;
    private static final long WALL_START_MS = 1_700_000_000_000L;

    private List<SimReader> readers;
    private final long seed;
    private final Mix mix;
    private final SimRandom random;
    private final Trace trace;
    private final Tally tally = new Tally();
    private final SimNetwork network;
    private final List<MarketDefinition> markets = new ArrayList<>();
    private final List<SimNode> nodes = new ArrayList<>();
    private final List<SimHistory> histories = new ArrayList<>();
    private final Map<Integer, SimClient> clients = new LinkedHashMap<>();
    private final List<SimTrader> traders = new ArrayList<>();
    /** The owner of each trading process's response stream, in order of stream id. */
    private final List<SimPorts> answered = new ArrayList<>();
    private final Map<OwnerView, OwnerState> states = new HashMap<>();
    private final List<String> errors = new ArrayList<>();
    private final SimLedger ledger = new SimLedger();
    private final SimWire wire = new SimWire(this, ledger);
    private final SimEarlyAcks earlyAcks = new SimEarlyAcks(this);
    private final SimArchive archive = new SimArchive(this);
    private final SimTempDirectory tempDirectory = new SimTempDirectory();
    private final SimCoordinators coordinators;
    private final SimStore store;
    private final SimShardedStore shardedStore;
    private final SimRunner runner;
    private final SimLeases leases;
    private final SimMarketList marketList;
    private long nowNs = 1;
    private boolean isLossy;
    private boolean isCalm;
    private boolean isLossAccepted;
    private boolean isFencingEnabled;
    private long commandEndedNs;
    private long traderCount;

    SimWorld(final long seed, final Mix mix, final Trace trace)
    {
        this.seed = seed;
        this.mix = mix;
        this.trace = trace;
        random = new SimRandom(seed);
        coordinators = mix.isArbitrated() ? new SimCoordinators(this, random) :
            // A separate generator keeps these runs stable.
            mix.storesSnapshots() ? new SimCoordinators(this, new SimRandom(~seed)) : null;
        network = new SimNetwork(random, trace, IntStream.rangeClosed(1, mix.nodeCount).toArray());
        addMarkets();
        marketList = mix.changesMarkets() ? new SimMarketList(this) : null;
        markets.forEach(ledger::add);
        if (mix.isOperated())
        {
            ledger.onClocksFarApart(); // A node that takes over at W=1 does not know the timestamps of superseded entries.
        }

        for (int nodeId = 1; nodeId <= mix.nodeCount; nodeId++)
        {
            final SimNode node = new SimNode(nodeId, this, random.nextLong()); // Monotonic clocks have an arbitrary origin.
            nodes.add(node);
            histories.add(new SimHistory(nodeId, ledger, node.disk.journal()));
        }

        leases = new SimLeases(this);
        store = mix.hasStore() ? new SimStore(this) : null;
        shardedStore = mix.hasShards() ? new SimShardedStore(this) : null;
        runner = mix.hasRunner() ? new SimRunner(this) : null;
    }

    private void addMarkets()
    {
        addMarket("BTC-USD", ALPHA, BETA);
        if (mix.nodeCount > 2)
        {
            addMarket("ETH-USD", BETA, GAMMA);
            addMarket("BTC-EUR", GAMMA, ALPHA);

            return;
        }

        addMarket("ETH-USD", ALPHA, BETA);
        if (Mix.DAMAGED_DISKS != mix && !mix.storesSnapshots() && !mix.changesMarkets())
        {
            addMarket("SOL-USD", ALPHA, SimNode.NO_NODE);
        }

        if (Mix.ONE_WAY != mix)
        {
            addMarket("BTC-EUR", BETA, ALPHA);
        }
    }

    /** Adds markets with the replicas of the first one. Must be called before the nodes start. */
    void addMarketsOfAlpha(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            addMarket("MARKET-" + i, ALPHA, BETA);
            ledger.add(markets.get(markets.size() - 1));
        }

        histories.clear();
        nodes.forEach((node) -> histories.add(new SimHistory(node.nodeId, ledger, node.disk.journal())));
    }

    private void addMarket(final String name, final int ownerNodeId, final int standbyNodeId)
    {
        final int w = SimNode.NO_NODE == standbyNodeId ? 1 : 2;
        final boolean degrades = mix.isOperated() && 2 == w && (mix.isArbitrated() || random.nextBoolean());
        markets.add(new MarketDefinition(
            name, MarketId.of(name), ownerNodeId, standbyNodeId, w, degrades ? DEGRADE_NS : 0,
            mix.failsOver() ? FAILOVER_NS : 0, mix.replacesStandbys() ? REPLACE_NS : 0,
            mix.hasFollowers() ? IntStream.rangeClosed(1, mix.nodeCount).boxed().toList() : List.of(), mix.wMin()));
    }

    long seed()
    {
        return seed;
    }

    SimEarlyAcks earlyAcks()
    {
        return earlyAcks;
    }

    Mix mix()
    {
        return mix;
    }

    SimRandom random()
    {
        return random;
    }

    Tally tally()
    {
        return tally;
    }

    void trace(final Supplier<String> event)
    {
        trace.addEvent(nowNs, event);
    }

    /** Adds a value to the hash, for effects that are not visible in any message. */
    void mix(final long value)
    {
        trace.mix(value);
    }

    /** Counts and traces an injected fault. */
    void inject(final Fault fault, final Supplier<String> event)
    {
        tally.faults.merge(fault, 1L, Long::sum);
        trace(event);
    }

    List<MarketDefinition> markets()
    {
        return markets;
    }

    List<SimNode> nodes()
    {
        return nodes;
    }

    SimNode node(final int nodeId)
    {
        return nodes.get(nodeId - 1);
    }

    SimLedger ledger()
    {
        return ledger;
    }

    SimWire wire()
    {
        return wire;
    }

    SimArchive archive()
    {
        return archive;
    }

    /** Returns a snapshot directory for a new disk, or null if the mix has no snapshots. */
    Path newSnapshots()
    {
        return mix.storesSnapshots() ? tempDirectory.next() : null;
    }

    /** Returns an empty directory, which is deleted when the run ends. */
    Path newDirectory()
    {
        return tempDirectory.next();
    }

    /** Returns the errors that agents have reported. */
    List<String> errors()
    {
        return errors;
    }

    /**
     * Permits gaps from now on: a replica may lack entries that a live source sent, because they were lost or could not be
     * stored.
     */
    void becomeLossy()
    {
        isLossy = true;
    }

    /** Records that all faults have been healed. */
    void endFaults()
    {
        isCalm = true;
    }

    boolean isCalm()
    {
        return isCalm;
    }

    /** Permits the loss of acknowledged appends from now on, which disables the ledger and the checks that depend on it. */
    void acceptLoss()
    {
        isLossAccepted = true;
    }

    /** Makes the nodes announce forced promotions from their next start on, whatever the mix. */
    void enableFencing()
    {
        isFencingEnabled = true;
    }

    boolean fences()
    {
        return isFencingEnabled || mix.fences();
    }

    boolean isLossAccepted()
    {
        return isLossAccepted;
    }

    /** Returns the coordinators, which grant degraded-mode permits and track snapshots, or null if the mix needs neither. */
    SimCoordinators coordinators()
    {
        return coordinators;
    }

    /** Returns the key-value store, or null if the mix has none. */
    SimStore store()
    {
        return store;
    }

    /** Returns the sharded key-value store, or null if the mix has none. */
    SimShardedStore shardedStore()
    {
        return shardedStore;
    }

    /** Returns the replicated state machine, or null if the mix has none. */
    SimRunner runner()
    {
        return runner;
    }

    /** Returns whether a market may get frames that are not commands of a store. */
    boolean acceptsPlainAppends(final long marketId)
    {
        return (null == store || store.acceptsPlainAppends(marketId)) &&
            (null == shardedStore || shardedStore.acceptsPlainAppends(marketId));
    }

    /** Returns the operators of the market list, or null if the mix has fixed markets. */
    SimMarketList marketList()
    {
        return marketList;
    }

    SimLeases leases()
    {
        return leases;
    }

    boolean isLossy()
    {
        return isLossy;
    }

    long nowNs()
    {
        return nowNs;
    }

    long wallMs()
    {
        return WALL_START_MS + nowNs / 1_000_000;
    }

    void advance(final long durationNs)
    {
        nowNs += durationNs;
    }

    SimNetwork network()
    {
        return network;
    }

    /** Returns the views of the nodes that own a market, or believe that they do. */
    List<OwnerView> ownersOf(final long marketId)
    {
        return nodes.stream()
            .map((node) -> node.owned.get(marketId))
            .filter((view) -> null != view && view.isOwner())
            .toList();
    }

    /** Returns the ids of the replica nodes of an epoch. */
    List<Integer> holders(final long marketId, final long epoch)
    {
        final SimEpoch begun = ledger.market(marketId).epoch(epoch);

        return null == begun ? List.of() : begun.start().holders;
    }

    SimHistory durable(final int nodeId)
    {
        return histories.get(nodeId - 1);
    }

    void refreshDurable()
    {
        for (int i = histories.size() - 1; i >= 0; i--)
        {
            histories.get(i).refresh();
        }
    }

    SimClient addClient(final SimNode node)
    {
        return addClient(node, 0);
    }

    SimClient addClient(final SimNode node, final long clientId)
    {
        final SimClient client = new SimClient(clients.size() + 1, clientId, node, this);
        clients.put(client.id, client);

        return client;
    }

    List<SimClient> clients()
    {
        return new ArrayList<>(clients.values());
    }

    /** Registers a response stream of a trading process, and returns its id. */
    int add(final SimPorts ports)
    {
        answered.add(ports);

        return ANSWERS_STREAM_ID + answered.size();
    }

    List<SimTrader> traders()
    {
        return traders;
    }

    /** Starts a trading process with the production client, unless the node does not accept it. */
    void addTrader(final SimNode node)
    {
        begin(new SimTrader(++traderCount << Integer.SIZE, null, this), node);
    }

    /** Kills a trading process and starts a new one with the same client id, unless the node does not accept it. */
    void succeed(final SimTrader former, final SimNode node)
    {
        traders.remove(former);
        former.die();
        begin(new SimTrader(former.clientId, former, this), node);
    }

    /** Starts a second process with the client id of one that is still running. */
    SimTrader join(final SimTrader former, final SimNode node)
    {
        final SimTrader trader = new SimTrader(former.clientId, former, this);
        begin(trader, node);

        return trader;
    }

    private void begin(final SimTrader trader, final SimNode node)
    {
        ledger.add(trader);
        if (trader.connect(node))
        {
            traders.add(trader);
        }
    }

    void end(final SimTrader trader)
    {
        traders.remove(trader);
        trader.close();
    }

    SimStream openResponse(final SimNode node, final int responseStreamId)
    {
        if (responseStreamId > ANSWERS_STREAM_ID)
        {
            return answered.get(responseStreamId - ANSWERS_STREAM_ID - 1).openResponse(node, responseStreamId);
        }

        final SimClient client = clients.get(responseStreamId);
        Property.S9.check(client.node == node, () -> client + " gets a response stream from " + node);

        return client.openResponse();
    }

    void kill(final SimNode node)
    {
        node.die();
        clients().stream().filter((client) -> client.node == node).forEach(SimClient::onNodeDied);
        answered.forEach((ports) -> ports.onNodeDied(node));
    }

    /** Records an error of an agent. Errors are expected under faults, except those that indicate an impossible state. */
    void onError(final SimNode node, final Throwable error)
    {
        errors.add(error.getMessage());
        trace(() -> node + " reports: " + error.getMessage());
        if (error instanceof IllegalStateException && !(error instanceof JournalException))
        {
            throw new Violation(Property.SANE, error.getMessage(), error);
        }
    }

    /** Runs one duty cycle of every agent. */
    void round()
    {
        nowNs += 10_000;
        for (final SimNode node : nodes)
        {
            node.stepOwner();
            node.stepJournal();
            node.stepSnapshots();
            node.stepFollowerFeed();
            node.stepTasks();
        }

        traders.forEach(SimTrader::step);
        if (null != store)
        {
            store.step();
        }
        if (null != shardedStore)
        {
            shardedStore.step();
        }

        if (null != runner)
        {
            runner.step();
        }
    }

    /** Advances time in steps that are short enough for heartbeats, running all agents. */
    void pass(final long durationNs)
    {
        final long end = nowNs + durationNs;
        while (nowNs < end)
        {
            nowNs += SimNode.HEARTBEAT_NS / 4;
            round();
            round();
        }
    }

    void onCommandEnded()
    {
        commandEndedNs = nowNs();
    }

    /** Returns when an operator's command was last answered. */
    long commandEndedNs()
    {
        return commandEndedNs;
    }

    /** Advances time, and checks the invariants after each heartbeat interval. */
    void passChecked(final long durationNs)
    {
        for (long passedNs = 0; passedNs < durationNs; passedNs += SimNode.HEARTBEAT_NS)
        {
            pass(SimNode.HEARTBEAT_NS);
            check();
        }
    }

    /** Advances time with checks until a condition holds, for at most {@code beatsMax} heartbeat intervals. */
    void passUntil(final int beatsMax, final BooleanSupplier condition)
    {
        for (int i = 0; i < beatsMax && !condition.getAsBoolean(); i++)
        {
            passChecked(SimNode.HEARTBEAT_NS);
        }
    }

    /** Runs duty cycles until a condition holds, at most {@code roundsMax} times, and checks the invariants after each. */
    void roundsUntil(final int roundsMax, final BooleanSupplier condition)
    {
        for (int i = 0; i < roundsMax && !condition.getAsBoolean(); i++)
        {
            round();
            check();
        }
    }

    /**
     * Returns the readers. There are none if operators accept the loss of committed frames, if markets change, or if
     * replicas read instead.
     */
    List<SimReader> readers()
    {
        if (null == readers)
        {
            readers = mix.destroysDisks() || mix.changesMarkets() || null != store || null != shardedStore || null != runner ?
                List.of() : List.of(new SimFollower(this), new SimRemoteReader(this), new SimJournalingReader(this));
        }

        return readers;
    }

    void check()
    {
        if (isLossAccepted)
        {
            return;
        }

        wire.checkClaims();
        clients.values().forEach(SimClient::check);
        readers().forEach(SimReader::poll);
        leases.read();
        if (null != runner)
        {
            runner.history.checkOutputs();
        }

        if (null != marketList)
        {
            marketList.check();
        }

        nodes.forEach((node) -> node.owned.values().forEach((view) -> traceStateChange(node, view)));
    }

    private void traceStateChange(final SimNode node, final OwnerView view)
    {
        final OwnerState state = view.state();
        if (state != states.put(view, state))
        {
            tally.ownerStates.add(state);
            trace(() -> node + ": " + marketName(view.marketId()) + " is " + state + " in epoch " +
                Epoch.toString(view.epoch()) + " " + view.problem());
        }
    }

    @Override
    public void close()
    {
        CloseHelper.close(shardedStore);
        nodes.forEach(SimNode::close);
        tempDirectory.close();
    }

    String marketName(final long marketId)
    {
        return markets.stream().filter((market) -> market.marketId() == marketId)
            .map(MarketDefinition::name).findFirst().orElse("market " + marketId);
    }
}
