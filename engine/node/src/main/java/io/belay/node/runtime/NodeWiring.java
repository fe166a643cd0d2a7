package io.belay.node.runtime;

import io.belay.client.Change;
import io.belay.client.ReloadReport;
import io.belay.clock.HybridLogicalClock;
import io.belay.coordination.CoordinatorArbiter;
import io.belay.coordination.server.CoordinatorLog;
import io.belay.coordination.server.CoordinatorQuorumMonitor;
import io.belay.driver.LinkConfig;
import io.belay.fanout.LiveLogWriter;
import io.belay.fanout.ObservedReader;
import io.belay.journal.ChronicleJournal;
import io.belay.journal.HousekeepingIdleStrategy;
import io.belay.journal.internal.JournalPool;
import io.belay.journal.internal.access.BackgroundSync;
import io.belay.journal.internal.access.JournalParts;
import io.belay.journal.internal.markets.LoadedMarketList;
import io.belay.node.ConfigException;
import io.belay.node.MarketTable;
import io.belay.node.NodeConfig;
import io.belay.node.NodeScheduling;
import io.belay.node.internal.MachineReport;
import io.belay.node.internal.ServiceProbe;
import io.belay.node.internal.TaskFile;
import io.belay.node.internal.requests.MarketAdmin;
import io.belay.node.internal.requests.OperatorRequests;
import io.belay.node.operators.CommandRegistry;
import io.belay.node.operators.OperatorSocket;
import io.belay.node.status.AgentHeartbeats;
import io.belay.node.status.ColdTierFile;
import io.belay.node.status.ColdTierFileCache;
import io.belay.node.status.FsyncTimes;
import io.belay.node.status.MarketRoles;
import io.belay.node.status.NodeErrors;
import io.belay.node.status.NodeMarkFile;
import io.belay.node.status.NodeTotals;
import io.belay.node.status.ReaderRetentionFile;
import io.belay.node.status.ReplicaListCache;
import io.belay.node.status.StatusFileMapper;
import io.belay.replication.JournalFrameSink;
import io.belay.replication.MarketDefinition;
import io.belay.replication.OwnerAgent;
import io.belay.replication.Replication;
import io.belay.replication.internal.clock.ClockGuard;
import io.belay.replication.internal.clock.NodeClocks;
import io.belay.replication.internal.followerfeed.FollowerFeedAgent;
import io.belay.replication.internal.markets.MarketCommands;
import io.belay.replication.internal.tasks.AgentTasks;
import io.belay.replication.log.LocalDiskMonitor;
import io.belay.replication.log.OwnerConfig;
import io.belay.transport.AeronStreams;
import io.belay.transport.InboundStream;
import io.belay.transport.NodeCounter;
import io.belay.wake.AdaptiveIdleStrategy;
import io.belay.wake.Backoffs;
import io.belay.wake.CoordinatorIdleStrategy;
import io.belay.wake.EarlyAckWait;
import io.belay.wake.Sleeper;
import io.belay.wake.WakeIdleStrategy;
import io.belay.wake.YieldAfterWork;
import io.belay.wire.MarketId;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.BusySpinIdleStrategy;
import org.agrona.concurrent.CompositeAgent;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SleepingIdleStrategy;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.YieldingIdleStrategy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Creates a node's agents, connects them to their streams and gauges, and starts their threads.
 */
public final class NodeWiring implements AutoCloseable
{
    private static final long SNAPSHOT_PARK_MIN_NS = 50_000;
    /** A long park, because each wake-up preempts another thread, and snapshots are rare. */
    private static final long SNAPSHOT_PARK_MAX_NS = 100_000_000;

    private static final long SHUTDOWN_POLL_INTERVAL_NS = 1_000_000;

    private final long instance;
    private final StoredMarketList stored;
    private final AeronStreams aeronStreams;
    private final LinkDriver links;
    private final NodeSleepers sleepers;
    private final NodeStreams streams;
    private final InboundStream reportRequests;
    private final ChronicleJournal journal;
    private final FsyncTimes fsyncTimes;
    private final LiveLogWriter live;
    private final JournalFrameSink sink;
    private final NodeErrors errors;
    private final NodeFailureHandler failures;
    private final NanoClock nanoClock = SystemNanoClock.INSTANCE;
    private final MarketSnapshots snapshots;
    private final Replication replication;
    private final NodeClocks clocks;
    private final int marketsMax;
    private final Map<Long, HostedMarket> hosted = new ConcurrentHashMap<>();
    private final Deque<AutoCloseable> closeables = new ArrayDeque<>();
    private final List<Agent> readerAgents = new ArrayList<>();
    private volatile NodeConfig config;
    private volatile Map<String, String> settingDigests;
    private MarketStatus status;
    private MarketWiring marketWiring;
    private NodeMarkets markets;
    private MarketCommands marketCommands;
    private NodePeers peers;
    private MachineRegistry machines;
    private CoordinatorArbiter coordinatorArbiter;
    private AgentThreads threads;
    private TaskMonitor tasks;
    private PathMonitor paths;
    private boolean isPathMonitorStarted;
    private ReaderRetentionAgent readerRetention;
    private ScrubAgent scrubber;
    /** Null unless a market has followers. */
    private volatile FollowerFeedAgent followerFeed;
    private FollowerRetentionAgent followerRetention;
    private Agent arbiter;
    private IdleStrategy arbiterIdle;
    private CoordinatorLog coordinatorLog;

    /** @deprecated The markets come from the configuration and the market list, so the roles are ignored. */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester")
    public NodeWiring(
        final NodeConfig config, final List<MarketRoles> roles, final long instance, final AeronStreams aeronStreams,
        final LinkDriver links, final ChronicleJournal journal, final FsyncTimes fsyncTimes, final NodeErrors errors,
        final NodeFailureHandler failures)
    {
        this(config, LoadedMarketList.open(config.directory()), instance, aeronStreams, links, journal, fsyncTimes, errors,
            failures);
    }

    public NodeWiring(
        final NodeConfig config,
        final LoadedMarketList loaded,
        final long instance,
        final AeronStreams aeronStreams,
        final LinkDriver links,
        final ChronicleJournal journal,
        final FsyncTimes fsyncTimes,
        final NodeErrors errors,
        final NodeFailureHandler failures)
    {
        stored = new StoredMarketList(loaded.file(), loaded.list(), loaded.lastDeletedIds());
        config.checkDefaultStreams(stored.names(config).values());
        this.config = config;
        this.instance = instance;
        this.aeronStreams = aeronStreams;
        this.links = links;
        this.journal = journal;
        this.fsyncTimes = fsyncTimes;
        this.errors = errors;
        this.failures = failures;
        sleepers = NodeSleepers.of(config, aeronStreams.aeron().context().aeronDirectoryName());
        closeables.push(sleepers);
        streams = new NodeStreams(aeronStreams, links, sleepers, config, errors);
        closeables.push(streams);
        // Opened first: a node that has only its other streams looks like an earlier version.
        reportRequests = streams.reportRequests();
        final Path driverDirectory = Path.of(aeronStreams.directoryName());
        marketsMax = Math.max(config.marketSettings().marketsMax(), stored.names(config).size());
        live = liveLog(LiveLogWriter.file(driverDirectory, config.self().id()));
        sink = new JournalFrameSink(journal, live);
        final ClockGuard wallClock = new ClockGuard(SystemEpochClock.INSTANCE, nanoClock, config.nodes().size() > 1);
        replication = new Replication(
            ownerConfig(), instance, nanoClock, new HybridLogicalClock(wallClock), journal, sink, streams, errors);
        clocks = new NodeClocks(wallClock, config.firstShards());
        replication.compareClocks(clocks);
        snapshots = new MarketSnapshots(config, stored, driverDirectory, journal, replication, errors);
        readerAgents.add(snapshots.controlEntries);
        prepareRetention();
    }

    private void prepareRetention()
    {
        if (config.retentionBytes() > 0 || config.retentionAgeMs() > 0)
        {
            snapshots.controlEntries.onRetentionLimited();
            // Without an age limit, the rare renewals still let a standby's readers pass the last entries of an idle market.
            final long ageMs = 0 == config.retentionAgeMs() ? Long.MAX_VALUE : config.retentionAgeMs();
            replication.tasks().owner().execute(() -> replication.owner().ceilingRenewalTimer().renewAllForAgeLimit(ageMs));
        }
    }

    /** Creates the shared-memory log from which local readers receive entries. */
    private LiveLogWriter liveLog(final Path file)
    {
        try
        {
            return LiveLogWriter.create(
                file, config.self().id(), config.self().name(), instance, config.journal().directory(), marketsMax);
        }
        catch (final IOException ex)
        {
            throw StatusFileMapper.refusal(file.toFile(), ex);
        }
    }

    private OwnerConfig ownerConfig()
    {
        return new OwnerConfig(
            config.self().id(),
            config.self().name(),
            config.frameLengthMax(),
            config.clientWindow(),
            config.marketWindow(),
            config.heartbeatIntervalNs(),
            config.replicaTimeoutNs(),
            config.diskTimeoutNs(),
            config.retryIntervalNs());
    }

    /** Runs a node that refuses to reload its configuration. */
    public void run(
        final NodeGauges gauges, final AgentHeartbeats heartbeats, final LinkMonitor link, final NodeMarkFile mark,
        final NodeEventLog eventLog)
    {
        run(gauges, heartbeats, link, mark, eventLog,
            (isDryRun) -> new ReloadReport(Change.Ending.REFUSED, "this node cannot reload", List.of(), List.of(), List.of()));
    }

    /** Opens the streams and starts the threads. Once all agents are listening, makes the node discoverable by clients. */
    public void run(
        final NodeGauges gauges,
        final AgentHeartbeats heartbeats,
        final LinkMonitor link,
        final NodeMarkFile mark,
        final NodeEventLog eventLog,
        final OperatorRequests.Reloader reloader)
    {
        connect();
        wireTasks(gauges, eventLog);
        final NodeTotals totals =
            new NodeTotals(aeronStreams.aeron().context().aeronDirectoryName(), config.self().id(), instance);
        totals.set(NodeTotals.FIRST_SEQUENCE, journal.appendedSequence());
        totals.set(NodeTotals.ENCRYPTION_REQUIRED, LinkConfig.Mode.SEALED == config.link().mode() ? 1 : 0);
        gauges.addTo(totals);
        gauges.coldTier(config.hasColdTier());
        final MarketEvents events = new MarketEvents(eventLog, totals, MarketStatus.namesOf(config), nanoClock);
        replication.owner().events(events);
        final MarketTable table = MarketTable.create(aeronStreams.directoryName(), config.self().id(), instance, marketsMax,
            MarketStatus.namesOf(config), MarketStatus.sitesOf(config));
        status = new MarketStatus(config, replication, live, table, events, errors);
        marketWiring = new MarketWiring(hosted, replication, live, status, snapshots, sleepers, instance);
        wirePool(gauges);
        wireArbiter(gauges);
        final MarketAdmin admin = wireMarkets();
        wireStateMachines();
        status.ownerGauges.add(() ->
        {
            heartbeats.onOwnerHeartbeat();
            gauges.link(link, status.ownerSecond);
            gauges.owner(replication.owner(), status.ownerTotals, status.ownerSecond, errors);
        });
        final DiskWaitReporter diskWait = new DiskWaitReporter(journal, errors);
        status.journalGauges.add(() ->
        {
            heartbeats.onJournalHeartbeat();
            live.heartbeat();
            gauges.journal(journal, diskWait.poll(), sink, fsyncTimes, status.journalSecond, replication.journal());
            if (sink.isFailed())
            {
                failures.onJournalFailed();
            }
        });
        wireStoredBatches(gauges);
        wireScrubber(gauges, eventLog);
        replication.open();
        live.announceDiscards(journal.markets(), journal.appendedSequence(),
            config.nodes().values().stream().anyMatch((node) -> !node.site().equals(config.self().site())));
        live.open(journal.appendedSequence());
        final ColdTierFileCache coldTier = new ColdTierFileCache(() -> ColdTierFile.read(config.directory()), nanoClock);
        closeables.push(coldTier);
        final ReplicaListCache replicas =
            new ReplicaListCache(Path.of(aeronStreams.directoryName()), config.self().name(), nanoClock);
        final ServiceProbe services = new ServiceProbe(config.self().name(), Path.of(aeronStreams.directoryName()));
        settingDigests = ConfiguredNode.settingDigests(config);
        final CommandRegistry commands = wireCommands(eventLog);
        startAll(new NodeReportAgent(config.self().name(), aeronStreams, reportRequests, () -> links.secrets(aeronStreams),
            (target) -> NodeReport.encode(target, mark, gauges, table, coldTier.get(), replicas.json(), tasks.problems(),
                new MachineReport(services.problems(config.services()), config.requiresServices(), settingDigests,
                    events.deleted().names(config.markets(), stored.list())))),
            eventLog);
        closeables.push(OperatorSocket.open(
            NodeCounter.operatorSocket(aeronStreams.directoryName(), config.self().id()), commands,
            new OperatorRequests(admin, reloader, eventLog::onRequest, eventLog::onResult), this::warn));
        closeables.push(peers);
        peers.publishClientAddresses();
        closeables.push(NodeCounter.publish(
            aeronStreams.aeron(), config.self().id(), streams.appendStreamId(), config.self().name()));
    }

    private void wireStateMachines()
    {
        machines = new MachineRegistry(config, Path.of(aeronStreams.directoryName()), replication.owner().machines(), nanoClock,
            (name) -> MarketId.isName(name) && hosted.containsKey(MarketId.of(name)),
            (machine) -> replication.tasks().control().execute(() -> marketWiring.onMachineKnown(machine)));
        replication.journal().announceReadiness();
        machines.load(errors.logger()); // During setup, so the promises of the previous process hold from the first message on.
        readerAgents.add(machines);
        tasks.watch("state-machines", machines::problem);
    }

    private MarketAdmin wireMarkets()
    {
        snapshots.reportTo(status, null == coordinatorArbiter ? null : coordinatorArbiter.files());
        markets = new NodeMarkets(() -> config, stored, marketWiring, Path.of(aeronStreams.directoryName()),
            null == coordinatorArbiter ? (id) -> { } : (id) -> coordinatorArbiter.forgetMarket(id, journal.journalId()),
            this::startFollowerFeed);
        marketCommands = replication.enableMarketList(stored.list(), markets);
        replication.enableFollowers(streams);
        markets.startAll(journal.markets());
        tasks.watch("market-list", markets::problem);
        if (0 != config.readersKeepBytes())
        {
            followerRetention = new FollowerRetentionAgent(() -> config, journal,
                (nodeId) -> null == followerFeed ? Long.MAX_VALUE : followerFeed.neededSequence(nodeId), nanoClock);
            readerAgents.add(followerRetention);
        }

        return new MarketRequests(() -> config, marketCommands, replication.owner().machines());
    }

    private void wirePool(final NodeGauges gauges)
    {
        JournalPool.enable(journal, config.poolFiles());
        final JournalPool pool = new JournalPool(journal);
        final Path driverDirectory = Path.of(aeronStreams.aeron().context().aeronDirectoryName());
        pool.guardReuse(() -> ObservedReader.allSupportReusedFiles(driverDirectory));
        status.journalGauges.add(() -> gauges.pool(pool));
    }

    private void wireTasks(final NodeGauges gauges, final NodeEventLog eventLog)
    {
        final TaskFile file = new TaskFile(aeronStreams.directoryName(), config.self().name(), instance);
        tasks = new TaskMonitor(nanoClock, (problems) ->
        {
            file.publish(problems);
            gauges.tasks(problems, journal.heldBytes(1));
        }, errors.logger());
        tasks.watch("preallocation", journal.housekeeping()::preallocationError);
        tasks.watch(new SealingProbe(journal, config.journal()));
        tasks.watch(new RetentionProbe(
            journal, config.journal(), this::retentionHolds, config.journal().directory().toFile()::getUsableSpace));
        tasks.watch("snapshot-replication", replication.snapshots()::replicationError);
        tasks.watch(snapshots.missing);
        tasks.watch("event-log", eventLog::writeError);
        paths = new PathMonitor(config, links, replication.owner(), errors.logger(), gauges, nanoClock);
        tasks.watch("path-mtu", paths::problem);
    }

    private List<RetentionProbe.Hold> retentionHolds()
    {
        final Stream<RetentionProbe.Hold> ofMarkets = hosted.values().stream().map(snapshots::holdOf);
        final Stream<RetentionProbe.Hold> readers = Stream.concat(
            null == readerRetention ? Stream.empty() : readerRetention.holds(),
            null == followerRetention ? Stream.empty() : followerRetention.holds());

        return Stream.concat(Stream.concat(ofMarkets, snapshots.controlEntries.holds()), readers).toList();
    }

    private void wireScrubber(final NodeGauges gauges, final NodeEventLog eventLog)
    {
        scrubber = new ScrubAgent(config, journal, snapshots.store, replication, live,
            new ScrubAgent.Reporting(errors, eventLog, gauges, marketWiring::nameOf));
        peers = new NodePeers(config, replication, streams, scrubber.repairAgent(), status, aeronStreams.aeron(), errors);
        tasks.watch("repair", scrubber::repairProblem);
        tasks.watch("scrub", scrubber::scrubProblem);
    }

    /** Throws a {@code ConfigException} if the running node cannot adopt a configuration. Blocks. */
    public void checkReload(final NodeConfig next)
    {
        if (links.mtuBytes(next) < links.mtuBytes(config))
        {
            throw new ConfigException("a new address needs shorter datagrams than this node's streams use: restart the node");
        }

        next.checkDefaultStreams();
        runOnControlThread(() ->
        {
            peers.check(next);
            markets.checkReload(next);
        });
    }

    /** Adopts a configuration that has been checked, and blocks until it is in effect. Idempotent. */
    public void applyReload(final NodeConfig next)
    {
        runOnControlThread(() ->
        {
            peers.apply(next);
            config = next;
            settingDigests = ConfiguredNode.settingDigests(next);
            paths.onReloaded(next);
            startPathMonitor();
            prepareRetention();
            journal.changeRetention(next.retentionBytes(), next.retentionAgeMs());
            snapshots.store.changeReserve(next.snapshots().reserveBytes());
            replication.tasks().owner().execute(() ->
            {
                clocks.addShards(next.firstShards());
                clocks.guard.hasPeers(next.nodes().size() > 1);
            });
            prepareSwaps();
            markets.onReloaded();
            replication.tasks().snapshots().execute(() -> machines.declare(next));
        });
        await(CompletableFuture.runAsync(() -> { }, replication.tasks()::afterEarlierChanges));
    }

    /** A reload must see all markets of a creation, or it could take their space, or remove their standby. */
    private void runOnControlThread(final Runnable task)
    {
        await(CompletableFuture.runAsync(task, marketCommands::executeAfterStarts));
    }

    private static void await(final CompletableFuture<Void> task)
    {
        try
        {
            task.orTimeout(1, TimeUnit.MINUTES).join();
        }
        catch (final CompletionException ex)
        {
            throw ex.getCause() instanceof RuntimeException cause ? cause :
                new IllegalStateException("the node's threads do not respond; see 'belay status'", ex);
        }
    }

    private CommandRegistry wireCommands(final NodeEventLog eventLog)
    {
        final CommandRegistry commands = new CommandRegistry(config.operators(), config.directory(),
            (command, decision) -> eventLog.onRequest(marketWiring.nameOf(command.marketId()), command.describe(), decision),
            this::warn);
        commands.logToolCommands(eventLog::onToolCommand);
        replication.owner().authoriser(commands);
        if (config.marketSettings().hasDynamicMarkets())
        {
            commands.prepare();
        }

        return commands;
    }

    private void warn(final String text)
    {
        errors.onError(new IllegalStateException(text));
    }

    /** Starts a graceful shutdown, and waits until it completes or times out. The node keeps working in the meantime. */
    public void shutDownGracefully(final long timeoutNs)
    {
        replication.owner().beginShutdown();
        final long startNs = nanoClock.nanoTime();
        while (!replication.owner().isShutdownComplete() && !failures.hasFailed() && nanoClock.nanoTime() - startNs < timeoutNs)
        {
            LockSupport.parkNanos(SHUTDOWN_POLL_INTERVAL_NS);
        }
    }

    private void connect()
    {
        final Map<Integer, String> names = new LinkedHashMap<>();
        for (final NodeConfig.NodeAddress node : config.nodes().values())
        {
            names.put(node.id(), node.name());
            replication.site(node.id(), node.site());
        }

        replication.connect(names);

        final FenceFile fenceFile = new FenceFile(config.directory(), journal.journalId(), nanoClock, errors);
        replication.enableFencing(fenceFile.fences());
        readerAgents.add(fenceFile);
    }

    /** A swap may need a permit just after the coordinators' leader has died with its node. */
    private void prepareSwaps()
    {
        if (null != coordinatorLog && Stream.concat(config.markets().stream(),
            config.marketSettings().dynamicDefinitions().stream()).anyMatch(MarketDefinition::hasFollowers))
        {
            coordinatorLog.repeatConnects();
        }
    }

    private void wireArbiter(final NodeGauges gauges)
    {
        if (null != config.group())
        {
            final CoordinatorLossReporter losses = new CoordinatorLossReporter(errors);
            // Responses must arrive at the node's endpoint, which firewalls admit. Only the driver of the links can bind it.
            final CoordinatorLog log = new CoordinatorLog(config.group(), links.streams().aeron().context().aeronDirectoryName(),
                config.self().endpoint(), losses);
            closeables.push(log);
            coordinatorLog = log;
            prepareSwaps();

            coordinatorArbiter =
                new CoordinatorArbiter(config.self().id(), log, nanoClock, marketWiring::nameOf, snapshots.store::list);
            replication.arbiter(coordinatorArbiter);
            arbiterIdle = new CoordinatorIdleStrategy(coordinatorArbiter::isRequestPending);
            final CoordinatorQuorumMonitor quorumMonitor = new CoordinatorQuorumMonitor(config.group(), log, nanoClock);
            arbiter = new GaugedAgent(new CompositeAgent(coordinatorArbiter, quorumMonitor), nanoClock,
                List.of(() -> gauges.coordinators(losses.leaderCounterValue(log.leader()), quorumMonitor.unreachableMask())));
        }
    }

    private void startAll(final NodeReportAgent reports, final NodeEventLog eventLog)
    {
        replication.journal().enableBackgroundSync(JournalParts.get(journal, BackgroundSync.class), sleepers.journal()::wake);
        final AgentTasks queues = replication.tasks();
        final Agent gaugedJournal = new GaugedAgent(
            new TaskAgent(replication.journal(), queues.journal(), sleepers.journal()::wake), nanoClock, status.journalGauges);
        final Agent gaugedOwner = new GaugedAgent(
            new TaskAgent(ownerWithGroupCommit(), queues.owner(), sleepers.owner()::wake), nanoClock, status.ownerGauges);
        final Agent snapshotAgent = tasks.watchThread("snapshots", new TaskAgent(snapshotsAndReaders(), queues.snapshots()));
        threads = new AgentThreads(failures::onAgentError);
        failures.watch(threads);
        closeables.push(threads);
        // A command unparks this thread.
        threads.start(tasks.watchThread("event-log", new EventLogAgent(eventLog)),
            new SleepingIdleStrategy(GaugedAgent.INTERVAL_NS));
        threads.start(reports, reports.idleStrategy());
        threads.start(tasks.watchThread("housekeeping", journal.housekeeping()), new HousekeepingIdleStrategy());
        threads.start(snapshotAgent, new BackoffIdleStrategy(0, 0, SNAPSHOT_PARK_MIN_NS, SNAPSHOT_PARK_MAX_NS));
        threads.start(tasks.watchThread("scrubber", scrubber), scrubber.idleStrategy());
        threads.start(tasks.watchThread("repair-transfer", new TaskAgent(scrubber.repairAgent(), queues.repair())),
            new BackoffIdleStrategy(0, 0, SNAPSHOT_PARK_MIN_NS, SNAPSHOT_PARK_MAX_NS));
        threads.start(tasks, new SleepingIdleStrategy(TaskMonitor.INTERVAL_NS));
        startFollowerFeed();
        startPathMonitor();
        if (null != arbiter)
        {
            threads.start(arbiter, arbiterIdle);
        }

        if (NodeConfig.Threading.SHARED == config.threading())
        {
            final SharedThreadAgent both = oneThread(gaugedOwner, gaugedJournal);
            threads.start(both, idleStrategy(sleepers.owner()), config.scheduling().cpuOf(NodeScheduling.OWNER));
            threads.start(both.fallback(), both.fallback());
        }
        else
        {
            threads.start(gaugedJournal, idleStrategy(sleepers.journal()), config.scheduling().cpuOf(NodeScheduling.JOURNAL));
            threads.start(gaugedOwner, idleStrategy(sleepers.owner()), config.scheduling().cpuOf(NodeScheduling.OWNER));
        }
        threads.start(tasks.watchThread("markets", new TaskAgent(markets, queues.control())),
            new SleepingIdleStrategy(TaskMonitor.INTERVAL_NS));
    }

    /** Starts the feed's thread once a market has followers. */
    private void startFollowerFeed()
    {
        if (null == followerFeed && null != replication.followerFeed())
        {
            followerFeed = replication.followerFeed();
            threads.start(tasks.watchThread("followers", new TaskAgent(followerFeed, replication.tasks().feed())),
                new FeedIdleStrategy(followerFeed::isFeeding));
        }
    }

    private void startPathMonitor()
    {
        if (!isPathMonitorStarted && PathMonitor.hasPeers(config))
        {
            isPathMonitorStarted = true;
            threads.start(paths, new SleepingIdleStrategy(GaugedAgent.INTERVAL_NS));
        }
    }

    private SharedThreadAgent oneThread(final Agent owner, final Agent journalAgent)
    {
        final Runnable yielding = YieldingIdleStrategy.INSTANCE::idle;

        return new SharedThreadAgent(
            owner,
            replication.owner()::requestCount,
            new EarlyAckWait(
                journalAgent, replication.journal()::localEarlyAckCount, replication.owner()::standbyEarlyAckCount, yielding,
                nanoClock),
            new NodeNetwork(sleepers, links.invokedDriver(), links.mtuBytes(config)),
            new YieldAfterWork(nanoClock, yielding),
            config.heartbeatIntervalNs() / LocalDiskMonitor.CHECKS_PER_HEARTBEAT);
    }

    /** Must be called before housekeeping starts, so that retention does not delete files that readers still need. */
    private Agent snapshotsAndReaders()
    {
        final List<Agent> agents = new ArrayList<>(readerAgents);
        agents.add(replication.snapshots());
        if (0 != config.readersKeepBytes())
        {
            final String directory = aeronStreams.aeron().context().aeronDirectoryName();
            readerRetention = new ReaderRetentionAgent(
                Path.of(directory), new ReaderRetentionFile(directory, config.self().id(), instance),
                snapshots.controlEntries.marketIds(), (marketId) -> replication.watermarks(marketId).committedPosition() > 0,
                journal, config, nanoClock, errors.logger());
            agents.add(readerRetention);
        }

        return new CompositeAgent(agents)
        {
            @Override
            public String roleName()
            {
                return replication.snapshots().roleName();
            }
        };
    }

    private void wireStoredBatches(final NodeGauges gauges)
    {
        final OldReaderBarrier barrier = new OldReaderBarrier(journal::cycles, live, nanoClock, errors);
        readerAgents.add(barrier);
        if (NodeConfig.Batches.NEVER == config.batches())
        {
            errors.note(BatchStorage.DISABLED.line());
            gauges.batchStorage(BatchStorage.DISABLED);
            return;
        }

        final BatchGate gate = new BatchGate(config.directory(), Path.of(aeronStreams.aeron().context().aeronDirectoryName()),
            live::oldReaderSignals, 0 == journal.appendedSequence() || barrier.isRejecting(), nanoClock, errors.logger());
        readerAgents.add(gate);
        final BooleanSupplier isGateOpen = () -> BatchStorage.ALLOWED == gate.state();
        journal.guardBatchFormat(() -> barrier.request(isGateOpen));
        status.journalGauges.add(() ->
        {
            final BatchStorage state = gate.state();
            final boolean isAllowed = BatchStorage.ALLOWED == state;
            journal.allowStoredBatches(isAllowed);
            if (!isAllowed)
            {
                barrier.withdraw();
            }

            gauges.batchStorage(isAllowed && barrier.hasFailed() ? BatchStorage.CHECK_FAILED : state);
        });
    }

    private Agent ownerWithGroupCommit()
    {
        final OwnerAgent owner = replication.owner();
        final LongSupplier localFsyncs = NodeConfig.Threading.SHARED == config.threading() ? fsyncTimes::count : () -> 0;

        return 0 == config.gatherNs() ? owner : new GroupCommitAgent(
            owner, new OwnerAppendSource(owner, sleepers.owner(), localFsyncs), YieldingIdleStrategy.INSTANCE::idle, nanoClock,
            config.gatherNs());
    }

    private IdleStrategy idleStrategy(final Sleeper sleeper)
    {
        final IdleStrategy polling = switch (config.idle())
        {
            case ADAPTIVE, WAKE -> new AdaptiveIdleStrategy();
            case PARK -> Backoffs.parkAtOnce();
            case YIELD -> new YieldingIdleStrategy();
            case SPIN -> new BusySpinIdleStrategy();
        };

        return new WakeIdleStrategy(sleeper, polling, NodeConfig.Idle.WAKE == config.idle());
    }

    @Override
    public void close()
    {
        while (!closeables.isEmpty())
        {
            CloseHelper.quietClose(closeables.pop());
        }
    }
}
