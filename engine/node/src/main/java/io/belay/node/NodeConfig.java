package io.belay.node;

import io.aeron.logbuffer.FrameDescriptor;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.driver.DriverLaunch;
import io.belay.driver.DriverProfile;
import io.belay.driver.LinkConfig;
import io.belay.files.cold.ColdConfig;
import io.belay.journal.JournalConfig;
import io.belay.journal.JournalFiles;
import io.belay.journal.PlaceholderSnapshot;
import io.belay.journal.SnapshotConfig;
import io.belay.journal.SnapshotException;
import io.belay.journal.SnapshotFiles;
import io.belay.journal.StoredSnapshot;
import io.belay.journal.WriteMode;
import io.belay.journal.internal.JournalPool;
import io.belay.node.config.ClusterStatusMode;
import io.belay.node.config.Endpoint;
import io.belay.node.config.FilesKeys;
import io.belay.node.config.KvKeys;
import io.belay.node.config.LinkSettings;
import io.belay.node.config.RedisKeys;
import io.belay.node.internal.InterfaceMtu;
import io.belay.node.internal.LogSettings;
import io.belay.node.internal.MachineService;
import io.belay.node.operators.OperatorGroup;
import io.belay.replication.MarketDefinition;
import io.belay.support.api.PublicApi;
import io.belay.support.internal.JdkAccess;
import io.belay.transport.Channels;
import io.belay.transport.internal.DatagramSize;
import io.belay.wire.MarketId;
import io.belay.wire.MarketNames;
import org.agrona.BitUtil;
import org.agrona.SystemUtil;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import static io.belay.node.MarketKeys.key;
import static io.belay.node.MarketKeys.ownKey;

/**
 * The configuration of a node. Use {@link #from} to obtain an instance: it validates the settings, which the constructor does
 * not. Instances are thread-safe, provided that their collections are not modified.
 * <pre>{@code
 * Settings settings = Settings.load(
 *     List.of(Path.of("/etc/belay/belay.properties")),
 *     System.getenv(),
 *     System.getProperties(),
 *     Map.of("belay.node", "alpha", "belay.dir", "/var/lib/belay/alpha"));
 * NodeConfig config = NodeConfig.from(settings);
 * settings.warnings().forEach(System.err::println);
 * }</pre>
 * Each component below names its setting and its default. {@code belay config explain} prints the valid range of a setting.
 *
 * @param self                this node ({@code belay.node}; required).
 * @param nodes               all nodes of the cluster, by name ({@code belay.node.NAME.*}).
 * @param markets             the configured markets ({@code belay.markets}; required without {@code belay.markets.dynamic}),
 *                            even if deleted, and without the created ones. Once a market has an established epoch, the
 *                            placement recorded in the journal takes precedence.
 * @param directory           the directory of the journal and the mark file ({@code belay.dir}; required).
 * @param aeron               the {@code aeron.*} settings, including {@code aeron.dir}, which are passed to Aeron; and
 *                            {@code belay.driver.offload} if it is false.
 * @param driverEmbedded      whether the node starts its own media driver ({@code belay.driver.embedded}; default false).
 * @param driverPrivate       whether a node with shared threading may run a private media driver for its links to other nodes
 *                            ({@code belay.driver.private}; default true).
 * @param driverTimeoutNs     the time without a heartbeat after which the media driver is considered dead, at startup or later
 *                            ({@code belay.driver.timeout}; default 10 s).
 * @param driverProfile       the profile of the media driver ({@code belay.driver.profile}; the default depends on the number of
 *                            CPUs). The frugal profile also changes the next defaults, as noted.
 * @param threading           how agents are assigned to threads ({@code belay.threading}; default DEDICATED, or SHARED if
 *                            frugal).
 * @param idle                the idle strategy of the agents ({@code belay.idle.strategy}; default ADAPTIVE, or WAKE if frugal).
 * @param scheduling          the CPU affinity of the agents ({@code belay.cpu.*}; none by default), and the priority of the JIT
 *                            compiler ({@code belay.compiler.priority}; default AUTO).
 * @param gatherNs            the maximum time for which new appends are batched while earlier ones are in flight; 0 disables this
 *                            group commit ({@code belay.append.gather}; default 0, or 500 microseconds if frugal).
 * @param frameLengthMax      the maximum payload of a frame in bytes ({@code belay.frame.length.max}; default 1 MiB).
 * @param clientWindow        the maximum number of one client's appends that await their outcome ({@code belay.client.window};
 *                            default 1024).
 * @param marketWindow        the maximum number of uncommitted frames in one market ({@code belay.market.window}; default 8192).
 * @param heartbeatIntervalNs the interval between heartbeats ({@code belay.heartbeat.interval}; default 100 ms).
 * @param replicaTimeoutNs    the time after which an unresponsive standby is considered lost ({@code belay.replica.timeout};
 *                            default 1 s).
 * @param diskTimeoutNs       the time after which a journal with an unfinished write is considered stalled
 *                            ({@code belay.disk.timeout}; default 2 s).
 * @param retryIntervalNs     the maximum delay before a rejected operation is retried ({@code belay.retry.interval}; default 1
 *                            s).
 * @param writeMode           how the journal writes its files ({@code belay.journal.write.mode}; default DIRECT).
 * @param batches             whether the journal may store batches in their compact form ({@code belay.journal.batches}; default
 *                            AUTO).
 * @param cycleBytes          the size of one journal file ({@code belay.journal.cycle.length}; default 64 MiB).
 * @param retentionBytes      the size limit for sealed journal files; 0 for no limit ({@code belay.journal.retention.bytes};
 *                            default 0).
 * @param retentionAgeMs      the age limit for sealed journal files; 0 for no limit ({@code belay.journal.retention.age}; default
 *                            0).
 * @param readersKeepBytes    the maximum size of the sealed journal files that are retained beyond those limits for readers that
 *                            still need them ({@code belay.readers.keep.bytes}; default 0).
 * @param walTermBytes        the Aeron term length of the WAL and append streams ({@code belay.wal.term.length}; default 2 MiB).
 * @param walMtuBytes         the Aeron MTU of the WAL streams ({@code belay.wal.mtu}; default 1408, or less if a network
 *                            interface of this machine requires that).
 * @param loopbackMtuBytes    the upper limit of that MTU if all nodes have loopback addresses ({@code belay.wal.mtu.loopback};
 *                            default 65440, or {@code belay.wal.mtu} if that is set).
 * @param operators           the Unix group that may issue operator commands ({@code belay.operators.group}; unrestricted by
 *                            default).
 * @param link                the encryption of datagrams, which an embedded driver and an embedded coordinator apply
 *                            ({@code belay.link} and {@code belay.link.secret.file}).
 * @param group               the coordinators, which decide which node may run a market degraded; null if there are none
 *                            ({@code belay.coordination.members}).
 * @param coordinator         the coordinator embedded in this node; null if there is none ({@code belay.coordination.member}).
 * @param hasColdTier         whether {@code belay.files.cold} is set, so that monitoring expects a backup.
 * @param leaseReads          for the market of each key-value store, whether read leases are enabled
 *                            ({@code belay.kv.NAME.lease.reads}; default true).
 * @param scrubIntervalMs     the time between the starts of two passes that verify all sealed files and snapshots
 *                            ({@code belay.journal.scrub.interval}; default 7 days).
 * @param plainStreams        the configured markets that have no snapshots ({@code belay.market.NAME.snapshots=NONE}).
 * @param defaultStreams      those of them that are declared only by a prefix, or by {@code belay.market.snapshots=NONE}.
 * @param coldKeepMs          the age at which their backups expire; 0 for never ({@code belay.files.cold.keep}; default 0).
 * @param poolFiles           the maximum number of zero-filled journal files that are kept for bursts; 0 also turns off the reuse
 *                            of retired files ({@code belay.journal.pool.files}; default 8).
 * @param services            the services that are configured beside this node; see {@link #servicesOf}.
 * @param requiresServices    whether the cluster is at risk while one of them is not running ({@code belay.services.required}).
 * @param stateMachines       the output market, or an empty string, of each declared state machine
 *                            ({@code belay.state.machines}).
 * @param firstShards         for each market of a store that has several, the first one ({@code belay.kv.NAME.markets}).
 * @param marketSettings      the settings of any market, including those that are created while the node runs.
 */
@PublicApi
public record NodeConfig(
    NodeAddress self,
    Map<String, NodeAddress> nodes,
    List<MarketDefinition> markets,
    Path directory,
    Map<String, String> aeron,
    boolean driverEmbedded,
    boolean driverPrivate,
    long driverTimeoutNs,
    DriverProfile driverProfile,
    Threading threading,
    Idle idle,
    NodeScheduling scheduling,
    long gatherNs,
    int frameLengthMax,
    int clientWindow,
    int marketWindow,
    long heartbeatIntervalNs,
    long replicaTimeoutNs,
    long diskTimeoutNs,
    long retryIntervalNs,
    WriteMode writeMode,
    Batches batches,
    long cycleBytes,
    long retentionBytes,
    long retentionAgeMs,
    long readersKeepBytes,
    int walTermBytes,
    int walMtuBytes,
    int loopbackMtuBytes,
    OperatorGroup operators,
    LinkConfig link,
    GroupMembers group,
    CoordinatorConfig coordinator,
    boolean hasColdTier,
    Map<String, Boolean> leaseReads,
    long scrubIntervalMs,
    Set<String> plainStreams,
    Set<String> defaultStreams,
    long coldKeepMs,
    int poolFiles,
    Set<String> services,
    boolean requiresServices,
    Map<String, String> stateMachines,
    Map<String, String> firstShards,
    MarketSettings marketSettings)
{
    /** The value of the standby setting for a market that has no standby. */
    private static final String NO_STANDBY = "none";
    private static final int POOL_FILES_DEFAULT = 8;
    private static final String CLIENTS = "clients";
    public static final String STANDBY_LOST = "standby.lost";
    public static final String DEGRADE_AFTER = "degrade.after";
    public static final String FAILOVER_AFTER = "failover.after";
    public static final String REPLACE_AFTER = "replace.after";
    public static final String FOLLOWERS = "followers";
    public static final String W_MIN = "w.min";
    public static final List<String> MARKET_KEYS =
        List.of("owner", "standby", "w", STANDBY_LOST, DEGRADE_AFTER, FAILOVER_AFTER, REPLACE_AFTER, "snapshots", FOLLOWERS,
            W_MIN);
    private static final long MS = 1_000_000L;
    private static final long HOUR_NS = 3_600_000L * MS;
    private static final long REPLACE_NS_MAX = 1_000 * HOUR_NS;
    private static final int MIB = 1 << 20;
    private static final int PAGE = 4096;
    /** The space reserved in an entry in addition to a frame's payload. A control entry with a long epoch chain must also fit. */
    private static final int ENTRY_OVERHEAD_BYTES = 64 * 1024;

    private static final int NODE_NAME_LENGTH_MAX = 64;

    /** The setting that lists the readers that must be running somewhere in the cluster. Only {@code belay metrics} uses it. */
    public static final String EXPECTED_READERS = "belay.readers.expected";

    /** Describes the rule that {@link #isNodeName} checks, for use in error messages. */
    public static final String NODE_NAME_IN_WORDS =
        "a node name must consist of 1 to " + NODE_NAME_LENGTH_MAX + " letters, digits or ._-";

    /** When the journal stores batches in their compact form, which earlier versions cannot read. */
    public enum Batches
    {
        /** Stores compact batches unless a local reader of an earlier version is attached, or was attached recently. */
        AUTO,
        /** Stores every frame separately. */
        NEVER
    }

    /** How the agents of a node are assigned to threads. */
    public enum Threading
    {
        /** The owner agent and the journal agent each have a dedicated thread. */
        DEDICATED,
        /**
         * The owner agent and the journal agent share one thread, which suits machines with few CPUs. This thread also runs the
         * private media driver, or an embedded driver with the frugal profile.
         */
        SHARED
    }

    /** What the owner of a market does when it loses its standby. */
    public enum StandbyLost
    {
        /** The owner rejects appends. The standby has the permission to run degraded, which it uses when it is promoted. */
        STOP,
        /**
         * The owner continues at W=1 after {@code degrade.after}. The standby may not be promoted without the owner's consent.
         */
        DEGRADE,
        /**
         * Either node may continue at W=1 after it loses the other. The coordinators grant the permission to only one of them.
         */
        ARBITER
    }

    /** The idle strategy: what an agent's thread does when it has no work. */
    public enum Idle
    {
        /** Yields for a while, then parks. Uses little CPU when idle, is fast under load, and works well with few CPUs. */
        ADAPTIVE,
        /** Parks immediately. Suits environments with a CPU quota. */
        PARK,
        /**
         * Blocks until a writer wakes the thread, if the media driver does the same; otherwise acts as ADAPTIVE. Suits few CPUs.
         */
        WAKE,
        /** Always yields. Gives the lowest latency with few CPUs, but each thread uses a full CPU. */
        YIELD,
        /** Busy-spins. Requires a dedicated CPU for each thread. */
        SPIN
    }

    /**
     * The identity and addresses of one node of the cluster.
     *
     * @param name     the name of the node.
     * @param id       the id of the node, from 1 to 65534. It is part of every epoch that the node creates.
     * @param endpoint the host and UDP port on which the node listens for other nodes.
     * @param clients  the host and UDP port on which the node listens for remote clients; empty if it accepts none.
     * @param site     the name of the node's site, such as a data centre; empty by default.
     */
    public record NodeAddress(String name, int id, String endpoint, String clients, String site)
    {
        /**
         * Creates the address of a node at the default site.
         *
         * @param name     the name of the node.
         * @param id       the id of the node.
         * @param endpoint the host and UDP port on which the node listens for other nodes.
         * @param clients  the host and UDP port on which the node listens for remote clients; empty if it accepts none.
         */
        public NodeAddress(final String name, final int id, final String endpoint, final String clients)
        {
            this(name, id, endpoint, clients, "");
        }

        /**
         * Creates the address of a node that accepts no remote clients.
         *
         * @param name     the name of the node.
         * @param id       the id of the node.
         * @param endpoint the host and UDP port on which the node listens for other nodes.
         */
        public NodeAddress(final String name, final int id, final String endpoint)
        {
            this(name, id, endpoint, "");
        }

        public Endpoint forPeers()
        {
            return new Endpoint(key(name, "endpoint"), endpoint);
        }

        public Endpoint forClients()
        {
            return new Endpoint(key(name, CLIENTS), clients);
        }

        private static String key(final String node, final String suffix)
        {
            return "belay.node." + node + '.' + suffix;
        }
    }

    /** Creates a configuration with the components of version 0.3.0, and the defaults of all later ones. */
    public NodeConfig(
        final NodeAddress self, final Map<String, NodeAddress> nodes, final List<MarketDefinition> markets,
        final Path directory, final Map<String, String> aeron, final boolean driverEmbedded, final boolean driverPrivate,
        final long driverTimeoutNs, final DriverProfile driverProfile, final Threading threading, final Idle idle,
        final NodeScheduling scheduling, final long gatherNs, final int frameLengthMax, final int clientWindow,
        final int marketWindow, final long heartbeatIntervalNs, final long replicaTimeoutNs, final long diskTimeoutNs,
        final long retryIntervalNs, final WriteMode writeMode, final Batches batches, final long cycleBytes,
        final long retentionBytes, final long retentionAgeMs, final long readersKeepBytes, final int walTermBytes,
        final int walMtuBytes, final int loopbackMtuBytes, final OperatorGroup operators, final LinkConfig link,
        final GroupMembers group, final CoordinatorConfig coordinator, final boolean hasColdTier,
        final Map<String, Boolean> leaseReads)
    {
        this(
            self, nodes, markets, directory, aeron, driverEmbedded, driverPrivate, driverTimeoutNs, driverProfile, threading,
            idle, scheduling, gatherNs, frameLengthMax, clientWindow, marketWindow, heartbeatIntervalNs, replicaTimeoutNs,
            diskTimeoutNs, retryIntervalNs, writeMode, batches, cycleBytes, retentionBytes, retentionAgeMs, readersKeepBytes,
            walTermBytes, walMtuBytes, loopbackMtuBytes, operators, link, group, coordinator, hasColdTier, leaseReads,
            TimeUnit.DAYS.toMillis(7), Set.of(), Set.of(), 0, POOL_FILES_DEFAULT, Set.of(), false, Map.of(), Map.of(),
            MarketKeys.settingsOf(markets));
    }

    /**
     * Reads and validates all settings of a node. Afterwards, {@link Settings#warnings()} lists the settings that are valid but
     * probably unintended.
     *
     * @param settings the settings to read.
     * @return the validated configuration.
     * @throws ConfigException if a setting is missing, invalid or unknown, or conflicts with another setting.
     */
    public static NodeConfig from(final Settings settings)
    {
        JdkAccess.modules().require();
        final Map<String, NodeAddress> nodes = nodes(settings);
        final String name = settings.text("belay.node", null);
        requireNode(settings, nodes, "belay.node", name);
        final NodeAddress self = nodes.get(name);

        final int termBytes = (int)settings.sizeBytes("belay.wal.term.length", "2m", 1 << 16, 1 << 30);
        settings.require(
            "belay.wal.term.length", SystemUtil.formatSize(termBytes), BitUtil.isPowerOfTwo(termBytes), "a power of two");

        final int frameLengthMax = (int)settings.sizeBytes("belay.frame.length.max", "1m", 1, MIB);
        final int mtuBytes =
            walMtuBytes(settings, InterfaceMtu.datagramBytes(nodes.values().stream().map(NodeAddress::endpoint)));
        if (frameLengthMax > Channels.messageLengthMax(termBytes, mtuBytes) - 4096)
        {
            throw settings.wrong("belay.frame.length.max", SystemUtil.formatSize(frameLengthMax),
                "does not fit into a WAL message, which is limited to an eighth of belay.wal.term.length=" +
                SystemUtil.formatSize(termBytes) + "; a term length of 2m is enough for any frame");
        }

        final DriverProfile profile = driverProfile(settings);
        if (DriverProfile.FRUGAL == profile)
        {
            settings.setDefault("belay.threading", Threading.SHARED.name(), "profile " + profile);
            settings.setDefault("belay.idle.strategy", Idle.WAKE.name(), "profile " + profile);
            settings.setDefault("belay.append.gather", "500us", "profile " + profile);
        }

        final List<MarketDefinition> markets = markets(settings, nodes);
        final MarketSettings marketSettings =
            MarketKeys.settingsOf(settings, markets, (from, scope) -> scope(from, nodes, scope), settings::warn, settings::copy);
        final ColdConfig cold = new FilesKeys(settings).cold();
        final NodeConfig config = new NodeConfig(
            self,
            nodes,
            markets,
            settings.path("belay.dir"),
            driverSettings(settings),
            settings.flag("belay.driver.embedded", false),
            settings.flag("belay.driver.private", true),
            settings.durationNs("belay.driver.timeout", "10s", 100 * MS, HOUR_NS),
            profile,
            settings.choice("belay.threading", Threading.class, Threading.DEDICATED),
            settings.choice("belay.idle.strategy", Idle.class, Idle.ADAPTIVE),
            NodeScheduling.from(settings),
            settings.durationNs("belay.append.gather", "0us", 0, 100 * MS),
            frameLengthMax,
            powerOfTwo(settings, "belay.client.window", "1024", 1, 1 << 16),
            powerOfTwo(settings, "belay.market.window", "8192", 16, 1 << 20),
            heartbeatIntervalNs(settings),
            settings.durationNs("belay.replica.timeout", "1s", 10 * MS, HOUR_NS),
            settings.durationNs("belay.disk.timeout", "2s", 100 * MS, HOUR_NS),
            settings.durationNs("belay.retry.interval", "1s", MS, HOUR_NS),
            settings.choice("belay.journal.write.mode", WriteMode.class, WriteMode.DIRECT),
            settings.choice("belay.journal.batches", Batches.class, Batches.AUTO),
            cycleBytes(settings),
            settings.sizeBytes("belay.journal.retention.bytes", "0", 0, Long.MAX_VALUE),
            retentionAgeMs(settings),
            settings.sizeBytes("belay.readers.keep.bytes", "0", 0, Long.MAX_VALUE),
            termBytes,
            mtuBytes,
            settings.count("belay.wal.mtu.loopback",
                settings.has("belay.wal.mtu") ? Integer.toString(mtuBytes) : "65440", DatagramSize.BYTES_MIN, 65504),
            new OperatorGroup(settings.text(OperatorGroup.KEY, "")),
            LinkSettings.from(settings),
            CoordinatorConfig.membersIn(settings),
            CoordinatorConfig.embedded(settings, name, settings.path("belay.dir")),
            !settings.text(FilesKeys.COLD, "").isEmpty(),
            new KvKeys(settings).leaseReads(),
            settings.durationNs("belay.journal.scrub.interval", "7d", MS, Long.MAX_VALUE) / MS,
            namesOf(markets, marketSettings::isPlainStream),
            namesOf(markets, (market) -> MarketKeys.isInheritedStream(marketSettings, market)),
            cold.keepMs(),
            settings.count("belay.journal.pool.files", Integer.toString(POOL_FILES_DEFAULT), 0, JournalPool.FILES_MAX),
            servicesOf(settings, name),
            settings.flag(MachineService.REQUIRED_KEY, false),
            MachineKeys.read(settings, markets),
            new KvKeys(settings).firstShards(),
            marketSettings);
        config.check(settings);
        config.scheduling.check(settings, config.threading);
        RedisKeys.check(settings);
        ServiceKeys.check(settings, nodes.keySet());
        settings.text(EXPECTED_READERS, "");
        ClusterStatusMode.from(settings); // Marks the key as known, because commands read the same file.
        LogSettings.from(settings::choice);
        settings.refuseUnknown();

        return config;
    }

    private static Set<String> namesOf(final List<MarketDefinition> markets, final Predicate<String> filter)
    {
        return markets.stream().map(MarketDefinition::name).filter(filter).collect(Collectors.toUnmodifiableSet());
    }

    private static long heartbeatIntervalNs(final Settings settings)
    {
        return settings.durationNs("belay.heartbeat.interval", "100ms", MS, HOUR_NS);
    }

    /**
     * Returns the services that are configured on a node's machine, apart from the node and the media driver.
     *
     * @param settings the settings of the machine, which are not validated.
     * @param node     the name of the node.
     * @return an immutable subset of {@code kv}, {@code files}, {@code serve}, {@code redis} and {@code metrics}.
     */
    public static Set<String> servicesOf(final Settings settings, final String node)
    {
        return ServiceKeys.servicesOf(settings, node);
    }

    public static DriverProfile driverProfile(final Settings settings)
    {
        return settings.choice("belay.driver.profile", DriverProfile.class, DriverProfile.ofMachine());
    }

    public static int cycleBytes(final Settings settings)
    {
        final long bytes = settings.sizeBytes("belay.journal.cycle.length", "64m", 4 * MIB, 1L << 30);
        settings.require("belay.journal.cycle.length", SystemUtil.formatSize(bytes), 0 == bytes % PAGE, "a multiple of " + PAGE);

        return (int)bytes;
    }

    public static int walMtuBytes(final Settings settings)
    {
        return walMtuBytes(settings, DatagramSize.ETHERNET_BYTES);
    }

    private static Map<String, String> driverSettings(final Settings settings)
    {
        final Map<String, String> values = new TreeMap<>(settings.aeron());
        if (!settings.flag(DriverLaunch.OFFLOAD_KEY, true))
        {
            values.put(DriverLaunch.OFFLOAD_KEY, "false");
        }

        return Map.copyOf(values);
    }

    private static int walMtuBytes(final Settings settings, final int defaultBytes)
    {
        return settings.count("belay.wal.mtu", Integer.toString(defaultBytes), DatagramSize.BYTES_MIN, 65504);
    }

    /** Rejects an age below one millisecond, which would be rounded to 0 and so disable the limit. */
    private static long retentionAgeMs(final Settings settings)
    {
        final String key = "belay.journal.retention.age";
        final long ageNs = settings.durationNs(key, "0ns", 0, Long.MAX_VALUE);
        if (ageNs > 0 && ageNs < MS)
        {
            throw settings.wrong(key, SystemUtil.formatDuration(ageNs), "is less than 1ms; use 0 for no age limit");
        }

        return ageNs / MS;
    }

    /** Checks the constraints between settings. */
    private void check(final Settings settings)
    {
        final String timerInterval = aeron.getOrDefault("aeron.timer.interval", "1s");
        if (driverTimeoutNs < timerIntervalNs(settings, timerInterval))
        {
            throw settings.wrong("belay.driver.timeout", SystemUtil.formatDuration(driverTimeoutNs),
                "is less than the media driver's heartbeat interval of " + timerInterval +
                ", so the driver would always time out; if " +
                    "the driver has a shorter aeron.timer.interval, set it for the node too");
        }

        if (aeron.containsKey("aeron.driver.timeout"))
        {
            settings.warn("aeron.driver.timeout", "has no effect on a node: set belay.driver.timeout");
        }

        if (!driverEmbedded && DriverProfile.FRUGAL != driverProfile && DriverProfile.DEV != driverProfile)
        {
            settings.warn("belay.driver.profile", "has no effect on a node without an embedded driver; give this file to " +
                "'belay driver', or use its option --profile");
        }

        settings.require("belay.wal.mtu", Integer.toString(walMtuBytes), 0 == walMtuBytes % FrameDescriptor.FRAME_ALIGNMENT,
            "a multiple of " + FrameDescriptor.FRAME_ALIGNMENT);
        if (walMtuBytes > FrameDescriptor.computeMaxMessageLength(walTermBytes))
        {
            throw settings.wrong("belay.wal.mtu", Integer.toString(walMtuBytes),
                "is more than an eighth of belay.wal.term.length=" + SystemUtil.formatSize(walTermBytes));
        }

        if (retentionBytes > 0 && retentionBytes < cycleBytes)
        {
            throw settings.wrong("belay.journal.retention.bytes", SystemUtil.formatSize(retentionBytes),
                "is less than one file, belay.journal.cycle.length=" + SystemUtil.formatSize(cycleBytes) +
                ", and only whole files are deleted; use 0 for no size limit");
        }

        if (readersKeepBytes > 0 && readersKeepBytes < cycleBytes)
        {
            throw settings.wrong("belay.readers.keep.bytes", SystemUtil.formatSize(readersKeepBytes),
                "is less than one file, belay.journal.cycle.length=" + SystemUtil.formatSize(cycleBytes) +
                ", and only whole files are retained; use 0 to retain nothing for readers");
        }

        if (readersKeepBytes > 0 && 0 == retentionBytes && 0 == retentionAgeMs)
        {
            settings.warn("belay.readers.keep.bytes", "has no effect: no retention limit is set, so all files are retained");
        }

        if (replicaTimeoutNs < 2 * heartbeatIntervalNs)
        {
            throw settings.wrong("belay.replica.timeout", SystemUtil.formatDuration(replicaTimeoutNs),
                "is less than two heartbeat intervals of " + SystemUtil.formatDuration(heartbeatIntervalNs));
        }

        markets.forEach((market) -> checkFailover(settings, market, heartbeatIntervalNs, group));
        if (null != group)
        {
            nodes.values().forEach((node) ->
            {
                requireNoCoordinatorPort(settings, node.forPeers());
                requireNoCoordinatorPort(settings, node.forClients());
            });
        }
    }

    private void requireNoCoordinatorPort(final Settings settings, final Endpoint endpoint)
    {
        final GroupMembers.Member member = group.at(endpoint.value());
        if (null != member)
        {
            throw settings.wrong(endpoint.key(), endpoint.value(), "is a port of coordinator " + member + ", which uses " +
                GroupMembers.PORT_COUNT + " consecutive ports: choose another port");
        }
    }

    /** Validates the failover settings. The timeout must allow for a missed heartbeat. */
    private static void checkFailover(
        final Settings settings, final MarketDefinition market, final long heartbeatIntervalNs, final GroupMembers group)
    {
        final String key = key(settings, market.name(), FAILOVER_AFTER);
        final String after = SystemUtil.formatDuration(market.failoverAfterNs());
        if (0 != market.failoverAfterNs() && market.failoverAfterNs() < 3 * heartbeatIntervalNs)
        {
            throw settings.wrong(key, after, "is less than three heartbeat intervals of " +
                SystemUtil.formatDuration(heartbeatIntervalNs) + "; use 0 to disable automatic failover");
        }

        final StandbyLost lost = market.degrades() ? standbyLost(settings, market.name()) : StandbyLost.STOP;
        if (0 != market.failoverAfterNs() && StandbyLost.DEGRADE == lost)
        {
            throw settings.wrong(key, after, "is set, but the owner of market '" + market.name() +
                "' may run degraded, so its standby may not take over: set " + key(settings, market.name(), STANDBY_LOST) +
                "=STOP, or remove this setting");
        }

        if (StandbyLost.ARBITER == lost && null == group)
        {
            throw settings.wrong(key(settings, market.name(), STANDBY_LOST), lost.name(),
                "requires coordinators to decide which node " +
                "may run degraded, but none are configured: set " + CoordinatorConfig.MEMBERS);
        }

        if (StandbyLost.ARBITER == lost && 0 == market.failoverAfterNs())
        {
            throw settings.wrong(key, after, "disables automatic failover for market '" + market.name() +
                "', so the coordinators have nothing to decide: remove this setting, or set " + key(settings, market.name(),
                STANDBY_LOST) + "=DEGRADE");
        }
    }

    /**
     * Returns the configuration of the snapshot store, which leaves enough disk space free for several more journal files. With
     * retention it may use most of the journal's reserve, because only a new snapshot may be able to free a full journal.
     */
    public SnapshotConfig snapshots()
    {
        return new SnapshotConfig(
            directory.resolve(SnapshotFiles.FOLDER), SnapshotConfig.KEPT_COUNT_DEFAULT,
            retentionBytes > 0 || retentionAgeMs > 0 ?
                JournalConfig.RESERVE_BYTES_DEFAULT / 4 : JournalConfig.RESERVE_BYTES_DEFAULT + 4L * cycleBytes);
    }

    /**
     * Checks that the setting for all markets discards no application's snapshots. Reads the node's directory.
     *
     * @throws ConfigException if one of the {@link #defaultStreams} has such a snapshot, or that cannot be determined.
     */
    public void checkDefaultStreams()
    {
        checkDefaultStreams(defaultStreams);
    }

    /**
     * Checks as {@link #checkDefaultStreams()} does, for markets that may have been created by a command.
     *
     * @param names the names of the markets.
     * @throws ConfigException if one of them inherits {@code snapshots=NONE}, and may have an application's snapshot.
     */
    public void checkDefaultStreams(final Collection<String> names)
    {
        for (final String market : names)
        {
            if (MarketKeys.isInheritedStream(marketSettings, market) && mayHaveSnapshot(market))
            {
                throw new ConfigException(
                    MarketKeys.streamKeyOf(marketSettings, market) + "=NONE would discard the snapshots of market '" + market +
                    "': set " + ownKey(market, "snapshots") + " to APPLICATION to keep them, or to NONE to discard them");
            }
        }
    }

    private boolean mayHaveSnapshot(final String market)
    {
        try
        {
            final StoredSnapshot newest = new SnapshotFiles(directory.resolve(SnapshotFiles.FOLDER)).newest(MarketId.of(market));

            return null != newest && newest.txid() > 0 && !PlaceholderSnapshot.isPlaceholder(newest.sha256());
        }
        catch (final IOException | SnapshotException ex)
        {
            return true;
        }
    }

    private static long timerIntervalNs(final Settings settings, final String timerInterval)
    {
        try
        {
            return SystemUtil.parseDuration("aeron.timer.interval", timerInterval);
        }
        catch (final NumberFormatException ex)
        {
            throw settings.wrong("aeron.timer.interval", timerInterval, "cannot be parsed: " + ex.getMessage());
        }
    }

    /**
     * Keeps the journal locked while this process closes one node and launches the next, so that no other process can open the
     * journal in between.
     *
     * @return a handle that must be closed to allow the lock to be released.
     */
    public AutoCloseable keepJournal()
    {
        return JournalFiles.keepForThisProcess(journalIn(directory));
    }

    public static Path journalIn(final Path nodeDirectory)
    {
        return nodeDirectory.resolve("journal");
    }

    /**
     * Returns the configuration with which the node opens its journal.
     *
     * @return the journal configuration.
     */
    public JournalConfig journal()
    {
        return JournalConfig.of(journalIn(directory))
            .withEntryBytesMax(frameLengthMax + ENTRY_OVERHEAD_BYTES)
            .withCycleBytes((int)cycleBytes)
            .withRetention(retentionBytes, retentionAgeMs)
            .withWriteMode(writeMode);
    }

    private static int powerOfTwo(
        final Settings settings, final String key, final String fallback, final int min, final int max)
    {
        final int value = settings.count(key, fallback, min, max);
        settings.require(key, Integer.toString(value), BitUtil.isPowerOfTwo(value), "a power of two");

        return value;
    }

    /**
     * Returns whether a string is a valid node name: 1 to 64 ASCII letters, digits, dots, underscores or hyphens.
     *
     * @param name the string to check.
     * @return true if the name is valid.
     */
    public static boolean isNodeName(final String name)
    {
        return name.length() <= NODE_NAME_LENGTH_MAX && name.matches("[A-Za-z0-9._-]+");
    }

    private static Map<String, NodeAddress> nodes(final Settings settings)
    {
        final Map<String, NodeAddress> nodes = new TreeMap<>();
        final Set<String> names = new TreeSet<>(settings.between("belay.node.", ".id"));
        names.addAll(settings.between("belay.node.", ".endpoint"));
        names.addAll(settings.between("belay.node.", "." + CLIENTS));
        for (final String name : names)
        {
            if (!isNodeName(name))
            {
                throw new ConfigException("'belay.node." + (name.length() > NODE_NAME_LENGTH_MAX ?
                    name.substring(0, NODE_NAME_LENGTH_MAX) + "…" : name) + ".…': " + NODE_NAME_IN_WORDS);
            }

            final String idKey = "belay.node." + name + ".id";
            final String endpointKey = "belay.node." + name + ".endpoint";
            final int id = settings.count(idKey, null, 1, 65534);
            final String endpoint = settings.text(endpointKey, null);
            if (!Endpoint.isHostAndPort(endpoint))
            {
                throw settings.wrong(endpointKey, endpoint, "is not host:port with a port from 1 to " + Endpoint.PORT_MAX);
            }

            for (final NodeAddress other : nodes.values())
            {
                if (other.id == id)
                {
                    throw settings.wrong(idKey, Integer.toString(id), "is also the id of node " + other.name);
                }

                if (other.endpoint.equals(endpoint))
                {
                    throw settings.wrong(endpointKey, endpoint, "is also the endpoint of node " + other.name);
                }
            }

            nodes.put(name, new NodeAddress(name, id, endpoint, clientsOf(settings, name), FollowerKeys.site(settings, name)));
        }

        if (nodes.isEmpty())
        {
            throw new ConfigException("no node is configured: set belay.node.<name>.id and belay.node.<name>.endpoint");
        }

        checkClients(settings, nodes.values());
        FollowerKeys.checkSiteNames(settings, nodes.values());

        return nodes;
    }

    private static String clientsOf(final Settings settings, final String name)
    {
        final String key = "belay.node." + name + "." + CLIENTS;
        final String clients = settings.text(key, "");
        if (!clients.isEmpty() && !Endpoint.isHostAndPort(clients))
        {
            throw settings.wrong(key, clients, "is not host:port with a port from 1 to " + Endpoint.PORT_MAX);
        }

        return clients;
    }

    /** Requires a separate address for clients, so that they can be denied access to the replication port. */
    private static void checkClients(final Settings settings, final Collection<NodeAddress> nodes)
    {
        for (final NodeAddress node : nodes)
        {
            for (final NodeAddress other : nodes)
            {
                if (node.clients.equals(other.endpoint) ||
                    (node.id != other.id && !node.clients.isEmpty() && node.clients.equals(other.clients)))
                {
                    throw settings.wrong(node.forClients().key(), node.clients, "is also the value of " +
                        (node.clients.equals(other.endpoint) ? other.forPeers().key() : other.forClients().key()));
                }
            }
        }
    }

    private static List<MarketDefinition> markets(final Settings settings, final Map<String, NodeAddress> nodes)
    {
        final MarketNames names = new MarketNames();
        final List<MarketDefinition> markets = new ArrayList<>();
        final String text = settings.text(MarketKeys.MARKETS, settings.has(MarketSettings.DYNAMIC_KEY) ? "" : null);
        for (final String name : MarketKeys.names(settings, MarketKeys.MARKETS))
        {
            final long id;
            try
            {
                id = names.add(name);
            }
            catch (final IllegalArgumentException ex)
            {
                throw settings.wrong(MarketKeys.MARKETS, text, "is invalid: " + ex.getMessage());
            }

            markets.add(market(settings, nodes, name, id));
        }

        return List.copyOf(markets);
    }

    /** Validates a prefix, or a name that is not configured, in the same way as a market. */
    private static MarketDefinition scope(final Settings settings, final Map<String, NodeAddress> nodes, final String scope)
    {
        final long id = MarketId.isName(scope) ? MarketId.of(scope) : MarketId.NONE;
        final MarketDefinition market = market(settings, nodes, scope, id);
        checkFailover(settings, market, heartbeatIntervalNs(settings), CoordinatorConfig.membersIn(settings));

        return market;
    }

    private static MarketDefinition market(
        final Settings settings, final Map<String, NodeAddress> nodes, final String name, final long id)
    {
        final int w = settings.count(key(settings, name, "w"), "2", 1, 2);
        final String ownerKey = key(settings, name, "owner");
        final String owner = settings.text(ownerKey, null);
        final String standbyKey = key(settings, name, "standby");
        final String named = settings.text(standbyKey, "");
        final String standby = NO_STANDBY.equals(named) ? "" : named;
        requireNode(settings, nodes, ownerKey, owner);
        if (1 == w)
        {
            final boolean isStandbyInherited = MarketKeys.isNarrower(settings, name, "w", "standby");
            if (!standby.isEmpty() && !isStandbyInherited)
            {
                throw settings.wrong(standbyKey, standby,
                    "names a standby, but market '" + name + "' has W=1; set it to '" + NO_STANDBY + "', or remove it");
            }

            for (final String suffix : List.of(STANDBY_LOST, DEGRADE_AFTER, FAILOVER_AFTER, REPLACE_AFTER, FOLLOWERS))
            {
                if (settings.isSet(ownKey(name, suffix)))
                {
                    settings.warn(ownKey(name, suffix), "has no effect: market '" + name + "' has W=1 and no standby");
                }
            }

            FollowerKeys.checkWithoutStandby(settings, name);

            return new MarketDefinition(name, id, nodes.get(owner).id(), 0, 1);
        }

        if (standby.isEmpty())
        {
            throw new ConfigException("'" + standbyKey + "' is not set, but market '" + name + "' has W=2");
        }

        requireNode(settings, nodes, standbyKey, standby);
        if (standby.equals(owner))
        {
            throw settings.wrong(standbyKey, standby, "is also the owner of market '" + name + "'");
        }

        final boolean isArbitrated = StandbyLost.ARBITER == standbyLost(settings, name);
        final List<Integer> members = FollowerKeys.members(settings, nodes, name, owner, standby);

        final MarketDefinition market = new MarketDefinition(
            name, id, nodes.get(owner).id(), nodes.get(standby).id(), 2, degradeAfterNs(settings, name),
            settings.durationNs(key(settings, name, FAILOVER_AFTER), isArbitrated ? "500ms" : "0s", 0, HOUR_NS),
            settings.durationNs(key(settings, name, REPLACE_AFTER), isArbitrated ? "10m" : "0s", 0, REPLACE_NS_MAX),
            members, FollowerKeys.wMin(settings, name, !members.isEmpty()));
        FollowerKeys.checkSameSite(settings, nodes.get(owner), nodes.get(standby));
        FollowerKeys.checkReplacement(settings, nodes.values(), nodes.get(owner), market);

        return market;
    }

    private static StandbyLost standbyLost(final Settings settings, final String name)
    {
        return settings.choice(key(settings, name, STANDBY_LOST), StandbyLost.class, StandbyLost.STOP);
    }

    private static long degradeAfterNs(final Settings settings, final String name)
    {
        final String afterKey = key(settings, name, DEGRADE_AFTER);
        final long afterNs = settings.durationNs(afterKey, "5s", 10 * MS, HOUR_NS);
        final String lostKey = key(settings, name, STANDBY_LOST);
        final StandbyLost lost = standbyLost(settings, name);
        final boolean isStopExplicit = settings.isSet(lostKey) &&
            !MarketKeys.isNarrower(settings, name, DEGRADE_AFTER, STANDBY_LOST);
        if (StandbyLost.STOP == lost && settings.isSet(afterKey) && !isStopExplicit)
        {
            throw settings.wrong(afterKey, SystemUtil.formatDuration(afterNs), "is set, but market '" + name +
                "' stops when its standby is lost: set standby.lost=DEGRADE too, or neither");
        }

        return StandbyLost.STOP == lost ? 0 : afterNs;
    }

    private static void requireNode(
        final Settings settings, final Map<String, NodeAddress> nodes, final String key, final String name)
    {
        if (!nodes.containsKey(name))
        {
            throw settings.wrong(key, name, "is not one of the configured nodes: " + String.join(", ", nodes.keySet()));
        }
    }
}
