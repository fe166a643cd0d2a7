package io.belay.node.runtime;

import io.belay.clock.HybridLogicalClock;
import io.belay.coordination.CoordinatorArbiter;
import io.belay.coordination.FileReporter;
import io.belay.coordination.server.CoordinatorLog;
import io.belay.coordination.server.CoordinatorQuorumMonitor;
import io.belay.driver.LinkConfig;
import io.belay.fanout.LiveLogWriter;
import io.belay.fanout.ObservedReader;
import io.belay.journal.ChronicleJournal;
import io.belay.journal.FileSnapshotStore;
import io.belay.journal.HousekeepingIdleStrategy;
import io.belay.journal.StoredSnapshot;
import io.belay.journal.internal.JournalPool;
import io.belay.journal.internal.NewestSnapshotFile;
import io.belay.journal.internal.access.BackgroundSync;
import io.belay.journal.internal.access.JournalParts;
import io.belay.node.ConfigException;
import io.belay.node.MarketTable;
import io.belay.node.NodeConfig;
import io.belay.node.NodeScheduling;
import io.belay.node.internal.MachineReport;
import io.belay.node.internal.ServiceProbe;
import io.belay.node.internal.TaskFile;
import io.belay.node.operators.CommandRegistry;
import io.belay.node.operators.MarketAdmin;
import io.belay.node.operators.OperatorRequests;
import io.belay.node.operators.OperatorSocket;
import io.belay.node.status.AgentHeartbeats;
import io.belay.node.status.ColdTierFile;
import io.belay.node.status.ColdTierFileCache;
import io.belay.node.status.FsyncTimes;
import io.belay.node.status.MarketRoles;
import io.belay.node.status.NodeErrors;
import io.belay.node.status.NodeMarkFile;
import io.belay.node.status.NodeTotals;
import io.belay.node.status.OwnerTotals;
import io.belay.node.status.ReaderRetentionFile;
import io.belay.node.status.ReplicaListCache;
import io.belay.node.status.SecondTimer;
import io.belay.node.status.StatusFileMapper;
import io.belay.replication.JournalFrameSink;
import io.belay.replication.MarketDefinition;
import io.belay.replication.OwnerAgent;
import io.belay.replication.ReplicaView;
import io.belay.replication.Replication;
import io.belay.replication.internal.clock.ClockGuard;
import io.belay.replication.internal.clock.NodeClocks;
import io.belay.replication.internal.follower.FollowerProgress;
import io.belay.replication.internal.followerfeed.FollowerFeedAgent;
import io.belay.replication.log.LocalDiskMonitor;
import io.belay.replication.log.OwnerConfig;
import io.belay.sbe.group.FileFate;
import io.belay.transport.AeronStreams;
import io.belay.transport.InboundStream;
import io.belay.transport.NodeCounter;
import io.belay.transport.RemoteNode;
import io.belay.wake.AdaptiveIdleStrategy;
import io.belay.wake.Backoffs;
import io.belay.wake.CoordinatorIdleStrategy;
import io.belay.wake.EarlyAckWait;
import io.belay.wake.Sleeper;
import io.belay.wake.WakeIdleStrategy;
import io.belay.wake.YieldAfterWork;
import io.belay.wire.MarketId;
import org.agrona.CloseHelper;
import org.agrona.collections.Long2ObjectHashMap;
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

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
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

    private final NodeConfig config;
    private final long instance;
    private final List<MarketRoles> roles;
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
    private final FileSnapshotStore snapshots;
    private final NewestSnapshotFile newestSnapshots;
    private final Replication replication;
    private final MissingSnapshotProbe missingSnapshots;
    private final ControlEntryRetentionAgent controlEntries;
    private final Long2ObjectHashMap<MarketGauges> marketGauges = new Long2ObjectHashMap<>();
    private final SecondTimer ownerSecond = new SecondTimer(nanoClock);
    private final SecondTimer journalSecond = new SecondTimer(nanoClock);
    private final OwnerTotals ownerTotals = new OwnerTotals();
    private final OwnerLivenessMonitor ownerLiveness;
    private final List<Runnable> ownerGauges = new ArrayList<>();
    private final List<Runnable> journalGauges = new ArrayList<>();
    private final Deque<AutoCloseable> closeables = new ArrayDeque<>();
    private final List<Agent> readerAgents = new ArrayList<>();
    private FileReporter files;
    private TaskMonitor tasks;
    private PathMonitor paths;
    private ReaderRetentionAgent readerRetention;
    private ScrubAgent scrubber;
    /** Null unless a market has followers. */
    private FollowerFeedAgent followerFeed;
    private FollowerRetentionAgent followerRetention;
    private Agent arbiter;
    private IdleStrategy arbiterIdle;

    public NodeWiring(
        final NodeConfig config,
        final List<MarketRoles> roles,
        final long instance,
        final AeronStreams aeronStreams,
        final LinkDriver links,
        final ChronicleJournal journal,
        final FsyncTimes fsyncTimes,
        final NodeErrors errors,
        final NodeFailureHandler failures)
    {
        config.checkDefaultStreams();
        missingSnapshots = new MissingSnapshotProbe(journal, config);
        this.config = config;
        this.instance = instance;
        this.roles = roles;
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
        live = liveLog();
        sink = new JournalFrameSink(journal, live);
        final ClockGuard wallClock = new ClockGuard(SystemEpochClock.INSTANCE, nanoClock, config.nodes().size() > 1);
        replication = new Replication(
            ownerConfig(), instance, nanoClock, new HybridLogicalClock(wallClock), journal, sink, streams, errors);
        replication.compareClocks(new NodeClocks(wallClock, config.firstShards()));
        ownerLiveness = new OwnerLivenessMonitor(replication.journal()::heartbeatCount, replication.owner()::hasAnnouncedStop,
            journalSecond, config.replicaTimeoutNs(), errors);
        newestSnapshots = new NewestSnapshotFile(config.journal().directory(), config.snapshots().directory(), errors);
        roles.stream().map((role) -> role.effective().name()).filter((market) -> !config.plainStreams().contains(market))
            .forEach((market) -> newestSnapshots.detectLoss(MarketId.of(market)));
        snapshots = FileSnapshotStore.open(config.snapshots(), errors);
        controlEntries = new ControlEntryRetentionAgent(Path.of(aeronStreams.directoryName()), journal, config, nanoClock);
        if (config.retentionBytes() > 0 || config.retentionAgeMs() > 0)
        {
            readerAgents.add(controlEntries);
            // Without an age limit, the rare renewals still let a standby's readers pass the last entries of an idle market.
            replication.owner().ceilingRenewalTimer()
                .renewAllForAgeLimit(0 == config.retentionAgeMs() ? Long.MAX_VALUE : config.retentionAgeMs());
        }

        replication.enableSnapshots(
            snapshots, SystemEpochClock.INSTANCE, journal.newHolder("snapshots")::holdFrom, this::onNewestSnapshot);
    }

    /** Called on the snapshot agent's thread, and also before that thread starts. */
    private void onNewestSnapshot(final long marketId, final StoredSnapshot snapshot)
    {
        controlEntries.onNewestSnapshot(marketId, replication.snapshots().isPlainStream(marketId) ? null : snapshot);
        newestSnapshots.write(marketId, snapshot);
        missingSnapshots.onNewestSnapshot(marketId, snapshot);
        final boolean isOlder = marketGauges.get(marketId).publishSnapshot(snapshot);
        if (null != files)
        {
            files.onChange(marketId, isOlder ? FileFate.GIVEN_UP : FileFate.REPLACED);
        }
    }

    /** Creates the shared-memory log from which local readers receive entries. */
    private LiveLogWriter liveLog()
    {
        final List<String> markets = roles.stream().map((role) -> role.effective().name()).toList();
        final Path file = LiveLogWriter.file(
            Path.of(aeronStreams.aeron().context().aeronDirectoryName()), config.self().id());

        return new LiveLogWriter(StatusFileMapper.create(file.toFile(), LiveLogWriter.length(markets)), config.self().id(),
            config.self().name(), instance, config.journal().directory(), markets);
    }

    private Runnable readerNotifier(final Sleeper sleeper)
    {
        final Sleeper.Route route = LiveLogWriter.route(instance);
        sleeper.writes(route);

        return () -> sleeper.wrote(route);
    }

    /**
     * Returns an action that wakes a reader before the commit, so that it is already running when the commit arrives. This is
     * done only for a single reader, because several would take the CPUs that the commit needs.
     */
    private Runnable singleReaderNotifier(final Sleeper sleeper)
    {
        final Sleeper.Route all = LiveLogWriter.route(instance);
        final Sleeper.Route awake = LiveLogWriter.nearCommitRoute(instance);
        sleeper.writes(awake);

        return () ->
        {
            if (1 == sleeper.readerCount(all, awake))
            {
                sleeper.wrote(awake);
            }
        };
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
        wirePool(gauges);
        ownerGauges.add(() ->
        {
            ownerSecond.update();
            ownerTotals.begin();
        });
        journalGauges.add(journalSecond::update);
        journalGauges.add(ownerLiveness::poll);
        wireArbiter(gauges);
        final NodeTotals totals =
            new NodeTotals(aeronStreams.aeron().context().aeronDirectoryName(), config.self().id(), instance);
        totals.set(NodeTotals.FIRST_SEQUENCE, journal.appendedSequence());
        totals.set(NodeTotals.ENCRYPTION_REQUIRED, LinkConfig.Mode.SEALED == config.link().mode() ? 1 : 0);
        gauges.addTo(totals);
        gauges.coldTier(config.hasColdTier());
        final MarketEvents events = new MarketEvents(eventLog, totals, nodeAndCoordinatorNames(), nanoClock);
        replication.owner().events(events);
        final MarketTable table = wireMarkets(events);
        wireStateMachines();
        wireFollowers();
        replication.open();
        if (null != files)
        {
            roles.forEach((role) -> files.onChange(role.effective().marketId(), FileFate.MISSING));
        }

        ownerGauges.add(() ->
        {
            heartbeats.onOwnerHeartbeat();
            gauges.link(link, ownerSecond);
            gauges.owner(replication.owner(), ownerTotals, ownerSecond, errors);
        });
        final DiskWaitReporter diskWait = new DiskWaitReporter(journal, errors);
        journalGauges.add(() ->
        {
            heartbeats.onJournalHeartbeat();
            live.heartbeat();
            gauges.journal(journal, diskWait.poll(), sink, fsyncTimes, journalSecond, replication.journal());
            if (sink.isFailed())
            {
                failures.onJournalFailed();
            }
        });
        wireStoredBatches(gauges);
        wireScrubber(gauges, eventLog);
        live.announceDiscards(journal.markets(), journal.appendedSequence(),
            config.nodes().values().stream().anyMatch((node) -> !node.site().equals(config.self().site())));
        live.open(journal.appendedSequence());
        final ColdTierFileCache coldTier = new ColdTierFileCache(() -> ColdTierFile.read(config.directory()), nanoClock);
        closeables.push(coldTier);
        final ReplicaListCache replicas =
            new ReplicaListCache(Path.of(aeronStreams.directoryName()), config.self().name(), nanoClock);
        final ServiceProbe services = new ServiceProbe(config.self().name(), Path.of(aeronStreams.directoryName()));
        final Map<String, String> settingDigests = ConfiguredNode.settingDigests(config);
        final CommandRegistry commands = wireCommands(eventLog);
        startAll(new NodeReportAgent(config.self().name(), aeronStreams, reportRequests, () -> links.secrets(aeronStreams),
            (target) -> NodeReport.encode(target, mark, gauges, table, coldTier.get(), replicas.json(), tasks.problems(),
                new MachineReport(services.problems(config.services()), config.requiresServices(), settingDigests))),
            eventLog);
        closeables.push(OperatorSocket.open(
            NodeCounter.operatorSocket(aeronStreams.directoryName(), config.self().id()), commands,
            new OperatorRequests(marketAdmin(), reloader, eventLog::onRequest, eventLog::onResult), this::warn));
        publishClientAddresses();
        closeables.push(NodeCounter.publish(
            aeronStreams.aeron(), config.self().id(), streams.appendStreamId(), config.self().name()));
    }

    private void wireFollowers()
    {
        followerFeed = replication.enableFollowers(streams);
        if (null != followerFeed && 0 != config.readersKeepBytes())
        {
            followerRetention = new FollowerRetentionAgent(config, journal, followerFeed::neededSequence, nanoClock);
            readerAgents.add(followerRetention);
        }
    }

    private void wireStateMachines()
    {
        final MachineMarkets markets = new MachineMarkets(
            roles.stream().map(MarketRoles::effective).toList(), config.leaseReads().keySet(), replication, live,
                missingSnapshots);
        final MachineRegistry registry =
            new MachineRegistry(config, Path.of(aeronStreams.directoryName()), replication.owner().machines(), nanoClock,
                markets);
        replication.journal().announceReadiness();
        registry.load(errors.logger());
        markets.runJournalTasks(); // The promises of the previous process must hold from the first message on.
        ownerGauges.add(markets::runOwnerTasks);
        journalGauges.add(markets::runJournalTasks);
        readerAgents.add(registry);
        tasks.watch("state-machines", registry::problem);
    }

    private void wirePool(final NodeGauges gauges)
    {
        JournalPool.enable(journal, config.poolFiles());
        final JournalPool pool = new JournalPool(journal);
        final Path driverDirectory = Path.of(aeronStreams.aeron().context().aeronDirectoryName());
        pool.guardReuse(() -> ObservedReader.allSupportReusedFiles(driverDirectory));
        journalGauges.add(() -> gauges.pool(pool));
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
        tasks.watch(missingSnapshots);
        tasks.watch("event-log", eventLog::writeError);
        paths = new PathMonitor(config, links, replication.owner(), errors.logger(), gauges, nanoClock);
        tasks.watch("path-mtu", paths::problem);
    }

    private List<RetentionProbe.Hold> retentionHolds()
    {
        final Stream<RetentionProbe.Hold> markets = roles.stream().map(MarketRoles::effective).map((market) ->
            new RetentionProbe.Hold("market " + market.name(), replication.snapshots().retainedFrom(market.marketId()),
                config.plainStreams().contains(market.name()) ?
                "its frames are not committed yet, or a standby is catching up" :
                null == snapshots.unreplacedDamage(market.marketId()) ? "store a newer snapshot of it" :
                "its snapshot is damaged, and no other copy has been found yet; store a new one"));

        final Stream<RetentionProbe.Hold> readers = Stream.concat(
            null == readerRetention ? Stream.empty() : readerRetention.holds(),
            null == followerRetention ? Stream.empty() : followerRetention.holds());

        return Stream.concat(Stream.concat(markets, controlEntries.holds()), readers).toList();
    }

    private void wireScrubber(final NodeGauges gauges, final NodeEventLog eventLog)
    {
        scrubber = new ScrubAgent(config, journal, snapshots, replication, live,
            new ScrubAgent.Reporting(errors, eventLog, gauges, marketNames()::get));
        streams.connect(scrubber.repairAgent());
        tasks.watch("repair", scrubber::repairProblem);
        tasks.watch("scrub", scrubber::scrubProblem);
    }

    public MarketAdmin marketAdmin()
    {
        return null;
    }

    /** Throws a {@code ConfigException} if the running node cannot adopt a configuration. Blocks. */
    public void checkReload(final NodeConfig next)
    {
    }

    /** Adopts a configuration that has been checked, and blocks until it is in effect. Idempotent. */
    public void applyReload(final NodeConfig next)
    {
    }

    private CommandRegistry wireCommands(final NodeEventLog eventLog)
    {
        final Long2ObjectHashMap<String> names = marketNames();
        final CommandRegistry commands = new CommandRegistry(config.operators(), config.directory(),
            (command, decision) -> eventLog.onRequest(names.get(command.marketId()), command.describe(), decision), this::warn);
        commands.logToolCommands(eventLog::onToolCommand);
        replication.owner().authoriser(commands);

        return commands;
    }

    private Long2ObjectHashMap<String> marketNames()
    {
        final Long2ObjectHashMap<String> names = new Long2ObjectHashMap<>();
        roles.forEach((role) -> names.put(role.effective().marketId(), role.effective().name()));

        return names;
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

    /** Publishes the client addresses of the nodes, so that clients know them by the time they discover this node. */
    private void publishClientAddresses()
    {
        for (final NodeConfig.NodeAddress node : config.nodes().values())
        {
            if (!node.clients().isEmpty())
            {
                final RemoteNode address = new RemoteNode(node.name(), node.clients());
                closeables.push(node.id() == config.self().id() ?
                    address.publishOwn(aeronStreams.aeron()) : address.publish(aeronStreams.aeron()));
            }
        }
    }

    private void connect()
    {
        final Map<Integer, String> names = new LinkedHashMap<>();
        for (final NodeConfig.NodeAddress node : config.nodes().values())
        {
            names.put(node.id(), node.name());
            replication.site(node.id(), node.site());
            if (node.id() != config.self().id())
            {
                ownerLiveness.add(node.id(), node.name());
            }
        }

        replication.connect(names);

        final FenceFile fenceFile = new FenceFile(config.directory(), journal.journalId(), nanoClock, errors);
        replication.enableFencing(fenceFile.fences());
        readerAgents.add(fenceFile);
    }

    private void wireArbiter(final NodeGauges gauges)
    {
        if (null != config.group())
        {
            final Long2ObjectHashMap<String> names = marketNames();
            final CoordinatorLossReporter losses = new CoordinatorLossReporter(errors);
            // Responses must arrive at the node's endpoint, which firewalls admit. Only the driver of the links can bind it.
            final CoordinatorLog log = new CoordinatorLog(config.group(), links.streams().aeron().context().aeronDirectoryName(),
                config.self().endpoint(), losses);
            closeables.push(log);
            if (config.markets().stream().anyMatch(MarketDefinition::hasFollowers))
            {
                log.repeatConnects(); // A swap may need a permit just after the leader has died with its node.
            }

            final CoordinatorArbiter coordinatorArbiter =
                new CoordinatorArbiter(config.self().id(), log, nanoClock, names::get, snapshots::list);
            files = coordinatorArbiter.files();
            replication.arbiter(coordinatorArbiter);
            arbiterIdle = new CoordinatorIdleStrategy(coordinatorArbiter::isRequestPending);
            final CoordinatorQuorumMonitor quorumMonitor = new CoordinatorQuorumMonitor(config.group(), log, nanoClock);
            arbiter = new GaugedAgent(new CompositeAgent(coordinatorArbiter, quorumMonitor), nanoClock,
                List.of(() -> gauges.coordinators(losses.leaderCounterValue(log.leader()), quorumMonitor.unreachableMask())));
        }
    }

    private MarketTable wireMarkets(final MarketEvents events)
    {
        final MarketTable table = MarketTable.create(
            aeronStreams.aeron().context().aeronDirectoryName(),
            config.self().id(),
            instance,
            roles.stream().map((role) -> role.effective().name()).toList(),
            nodeAndCoordinatorNames(),
            config.nodes().values().stream().filter((node) -> !node.site().isEmpty())
                .collect(Collectors.toMap(NodeConfig.NodeAddress::id, NodeConfig.NodeAddress::site)),
            roles.stream().mapToInt((role) -> role.configured().memberNodeIds().size()).max().orElse(0));
        live.wakeByMarket(sleepers.owner());
        final Runnable onNearMark = singleReaderNotifier(sleepers.owner());
        final Runnable onOwnerMark = readerNotifier(sleepers.owner());
        final Runnable onReplicaMark = readerNotifier(sleepers.journal());
        int row = 0;
        for (final MarketRoles role : roles)
        {
            final MarketDefinition market = role.effective();
            requirePeers(market);
            final Replication.Views views = replication.addMarket(market);
            final MarketGauges gauge = new MarketGauges(
                table, role, roles.size(), config.self().id(), views.owner(), views.replica(), ownerSecond, events::onFollower);
            if (config.plainStreams().contains(market.name()))
            {
                replication.snapshots().addPlainStream(market.marketId());
                replication.owner().ceilingRenewalTimer().renewAllForAgeLimit(config.coldKeepMs());
            }

            final Boolean leaseReads = config.leaseReads().get(market.name());
            if (null != leaseReads)
            {
                replication.readLeases(market, leaseReads, live.readLease(row), SystemEpochClock.INSTANCE);
            }

            replication.watermarks(market.marketId()).mirror(live.mirror(row, onNearMark, onOwnerMark, onReplicaMark));
            marketGauges.put(market.marketId(), gauge);
            events.add(role.configured(), views.owner(), gauge::onUnplannedSwap);
            ownerGauges.add(() -> gauge.refreshOwner(ownerTotals));
            ownerGauges.add(stalenessPublisher(row++, gauge, views));
            journalGauges.add(() -> gauge.refreshReplica(ownerLiveness, journalSecond.nowNs()));
        }

        return table;
    }

    private Runnable stalenessPublisher(final int row, final MarketGauges gauge, final Replication.Views views)
    {
        final FollowerProgress progress = views.replica().followerProgress();
        final long rotationNs = ReplicaView.rotationNs(config.markets().size(), config.heartbeatIntervalNs());
        final FollowerStaleness follower = new FollowerStaleness(progress, config.replicaTimeoutNs() + 2 * rotationNs);

        return live.stalenessPublisher(row,
            () -> progress.isFollower() ? follower.isStale(views.replica().durablePosition(), nanoClock.nanoTime()) :
                gauge.isStale(),
            progress::isFollower);
    }

    /** Returns the names of the nodes and coordinators by id, for status output. Coordinators have negative ids. */
    private Map<Integer, String> nodeAndCoordinatorNames()
    {
        final Map<Integer, String> names = new LinkedHashMap<>();
        config.nodes().values().forEach((node) -> names.put(node.id(), node.name()));
        if (null != config.group())
        {
            config.group().all().forEach((member) -> names.put(-1 - member.id(), member.name()));
        }

        return names;
    }

    private void requirePeers(final MarketDefinition market)
    {
        final int standbyId = market.standbyNodeId();
        if (0 != standbyId && config.nodes().values().stream().noneMatch((node) -> node.id() == standbyId))
        {
            throw new ConfigException("the journal names node id " + standbyId + " as a standby, but no belay.node.<name>.id " +
                "has that value; the configured nodes are " + String.join(", ", config.nodes().keySet()));
        }
    }

    private void startAll(final NodeReportAgent reports, final NodeEventLog eventLog)
    {
        replication.journal().enableBackgroundSync(JournalParts.get(journal, BackgroundSync.class), sleepers.journal()::wake);
        final Agent gaugedJournal = new GaugedAgent(replication.journal(), nanoClock, journalGauges);
        final Agent gaugedOwner = new GaugedAgent(ownerWithGroupCommit(), nanoClock, ownerGauges);
        final Agent snapshots = tasks.watchThread("snapshots", snapshotsAndReaders());
        final AgentThreads threads = new AgentThreads(failures::onAgentError);
        failures.watch(threads);
        closeables.push(threads);
        // A command unparks this thread.
        threads.start(tasks.watchThread("event-log", new EventLogAgent(eventLog)),
            new SleepingIdleStrategy(GaugedAgent.INTERVAL_NS));
        threads.start(reports, reports.idleStrategy());
        threads.start(tasks.watchThread("housekeeping", journal.housekeeping()), new HousekeepingIdleStrategy());
        threads.start(snapshots, new BackoffIdleStrategy(0, 0, SNAPSHOT_PARK_MIN_NS, SNAPSHOT_PARK_MAX_NS));
        threads.start(tasks.watchThread("scrubber", scrubber), scrubber.idleStrategy());
        threads.start(tasks.watchThread("repair-transfer", scrubber.repairAgent()),
            new BackoffIdleStrategy(0, 0, SNAPSHOT_PARK_MIN_NS, SNAPSHOT_PARK_MAX_NS));
        threads.start(tasks, new SleepingIdleStrategy(TaskMonitor.INTERVAL_NS));
        if (null != followerFeed)
        {
            threads.start(tasks.watchThread("followers", followerFeed), new FeedIdleStrategy(followerFeed::isFeeding));
        }

        if (paths.hasPeers())
        {
            threads.start(paths, new SleepingIdleStrategy(GaugedAgent.INTERVAL_NS));
        }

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
                Set.copyOf(marketGauges.keySet()), (marketId) -> replication.watermarks(marketId).committedPosition() > 0,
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
        journalGauges.add(() ->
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
