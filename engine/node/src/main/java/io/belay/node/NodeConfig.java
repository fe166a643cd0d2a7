package io.belay.node;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

import io.aeron.logbuffer.FrameDescriptor;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.driver.DriverProfile;
import io.belay.driver.LinkConfig;
import io.belay.journal.JournalConfig;
import io.belay.journal.JournalFiles;
import io.belay.journal.SnapshotConfig;
import io.belay.journal.SnapshotFiles;
import io.belay.journal.WriteMode;
import io.belay.node.config.ClusterStatusMode;
import io.belay.node.config.Endpoint;
import io.belay.node.config.FilesKeys;
import io.belay.node.config.KvKeys;
import io.belay.node.config.LinkSettings;
import io.belay.node.operators.OperatorGroup;
import io.belay.replication.MarketDefinition;
import io.belay.transport.Channels;
import io.belay.wire.MarketNames;
import org.agrona.BitUtil;
import org.agrona.SystemUtil;

/**
 * What a node is configured with. A record is valid or does not exist.
 *
 * @param self                which node this is.
 * @param nodes               all nodes, by name.
 * @param markets             all markets, as configured; the journal may know better.
 * @param directory           of the journal and the mark file.
 * @param aeron               keys of Aeron, among them {@code aeron.dir}, passed on.
 * @param driverEmbedded      whether the node starts its own driver.
 * @param driverPrivate       whether a node with one thread may run a private driver for its links to other nodes.
 * @param driverTimeoutNs     without a sign of the driver, at the start or later, before it counts as gone.
 * @param driverProfile       of the driver; frugal also decides on the node's own threads, unless that is said.
 * @param threading           how agents are laid out on threads.
 * @param idle                what a thread does when there is nothing to do.
 * @param scheduling          CPU affinity of the agents, and priority of the JIT compiler.
 * @param gatherNs            for how long appends gather at the most while others are on their way, 0 for not at all.
 * @param frameLengthMax      longest bytes of a frame.
 * @param clientWindow        appends of one client that may await their outcome.
 * @param marketWindow        entries of one market that may await their commit.
 * @param heartbeatIntervalNs between heartbeats.
 * @param replicaTimeoutNs    of silence before a standby counts as lost.
 * @param diskTimeoutNs       after which a journal that has not finished what it was given counts as dead.
 * @param retryIntervalNs     longest wait before what was refused is tried again.
 * @param writeMode           how entries get into the journal.
 * @param batches             whether the journal may store batches in their compact form.
 * @param cycleBytes          of one journal file.
 * @param retentionBytes      of sealed journal files, 0 keeps all.
 * @param retentionAgeMs      of sealed journal files, 0 keeps all.
 * @param readersKeepBytes    of sealed journal files that stay beyond that for readers who still need them.
 * @param walTermBytes        of a WAL or append stream's buffer.
 * @param walMtuBytes         of a WAL stream's datagrams.
 * @param loopbackMtuBytes    upper limit of the same where all nodes have loopback addresses.
 * @param operators           who may give operator commands.
 * @param link                how datagrams are protected; a driver inside and a coordinator inside seal by it.
 * @param group               that decides which node goes on alone, null where there is none.
 * @param coordinator         of that group which this node runs itself, null when it runs none.
 * @param hasColdTier         whether {@code belay.files.cold} is set, so that monitoring expects a backup.
 */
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
    boolean hasColdTier)
{
    /** In place of a standby's name. */
    private static final String NOBODY = "none";
    private static final String CLIENTS = "clients";
    public static final String LOST = "standby.lost";
    public static final String AFTER = "degrade.after";
    public static final String FAILOVER = "failover.after";
    public static final String REPLACE = "replace.after";
    public static final List<String> MARKET_KEYS = List.of("owner", "standby", "w", LOST, AFTER, FAILOVER, REPLACE);
    private static final long MS = 1_000_000L;
    private static final long HOUR_NS = 3_600_000L * MS;
    private static final long REPLACE_NS_MAX = 1_000 * HOUR_NS;
    private static final int MIB = 1 << 20;
    private static final int PAGE = 4096;
    /** What an entry holds beside the bytes of a frame; a control entry with a long chain must fit too. */
    private static final int ENTRY_OVERHEAD_BYTES = 64 * 1024;

    private static final int NODE_NAME_LENGTH_MAX = 64;

    /** Setting that lists the readers that must be running somewhere in the cluster. Only {@code belay metrics} uses it. */
    public static final String EXPECTED_READERS = "belay.readers.expected";

    /** What {@link #isNodeName} asks for, for people. */
    public static final String NODE_NAME_IN_WORDS =
        "a node's name is 1 to " + NODE_NAME_LENGTH_MAX + " letters, digits or ._-";

    /** When the journal stores batches in their compact form, which earlier versions cannot read. */
    public enum Batches
    {
        /** Unless a local reader of an earlier version is attached, or was recently. */
        AUTO,
        /** Every frame is stored separately. */
        NEVER
    }

    /** How agents are laid out on threads. */
    public enum Threading
    {
        /** Owner and journal on a thread each. */
        DEDICATED,
        /** Both on one thread, for few cores. It also runs the private driver, or an embedded one with the profile frugal. */
        SHARED
    }

    /** What the owner of a market does when its standby is lost. */
    public enum StandbyLost
    {
        /** It takes no appends; the standby has the right to go on alone, when it is promoted. */
        STOP,
        /** It goes on alone after a while, with W=1; the standby may then not be promoted without its consent. */
        DEGRADE,
        /** As DEGRADE, and the standby does so when it has lost the owner: whichever a group of coordinators lets. */
        ARBITER
    }

    /** What a thread does when there is nothing to do. */
    public enum Idle
    {
        /** Yields for a while, then parks: quiet when idle, fast under load, good on few cores. */
        ADAPTIVE,
        /** Parks at once: where processor time is capped. */
        PARK,
        /** Blocks until another thread has written for it, beside a driver that does so, else as ADAPTIVE: for few cores. */
        WAKE,
        /** Yields: the best latency on few cores, always a full core each. */
        YIELD,
        /** Spins: only with a core for each thread. */
        SPIN
    }

    /**
     * One node of the cluster.
     *
     * @param name     of the node.
     * @param id       number of the node, 1 to 65534, in every epoch that it makes.
     * @param endpoint host and UDP port where it hears its peers.
     * @param clients  host and UDP port where it hears clients of other machines; empty when it takes none.
     */
    public record NodeAddress(String name, int id, String endpoint, String clients)
    {
        /**
         * A node that takes no clients of other machines.
         *
         * @param name     of the node.
         * @param id       number of the node.
         * @param endpoint where it hears its peers.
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

    /**
     * Reads and checks all keys.
     *
     * @param settings to read.
     * @return a valid configuration.
     * @throws ConfigException naming what is wrong.
     */
    public static NodeConfig from(final Settings settings)
    {
        final Map<String, NodeAddress> nodes = nodes(settings);
        final String name = settings.text("belay.node", null);
        requireNode(settings, nodes, "belay.node", name);
        final NodeAddress self = nodes.get(name);

        final int termBytes = (int)settings.sizeBytes("belay.wal.term.length", "2m", 1 << 16, 1 << 30);
        settings.require(
            "belay.wal.term.length", SystemUtil.formatSize(termBytes), BitUtil.isPowerOfTwo(termBytes), "a power of two");

        final int frameLengthMax = (int)settings.sizeBytes("belay.frame.length.max", "1m", 1, MIB);
        if (frameLengthMax > Channels.messageLengthMax(termBytes, walMtuBytes(settings)) - 4096)
        {
            throw settings.wrong("belay.frame.length.max", SystemUtil.formatSize(frameLengthMax),
                "does not fit into a message of the WAL, which is an eighth of belay.wal.term.length=" +
                SystemUtil.formatSize(termBytes) + "; 2m carries every frame");
        }

        final DriverProfile profile = driverProfile(settings);
        if (DriverProfile.FRUGAL == profile)
        {
            settings.setDefault("belay.threading", Threading.SHARED.name(), "profile " + profile);
            settings.setDefault("belay.idle.strategy", Idle.WAKE.name(), "profile " + profile);
            settings.setDefault("belay.append.gather", "500us", "profile " + profile);
        }

        final NodeConfig config = new NodeConfig(
            self,
            nodes,
            markets(settings, nodes),
            settings.path("belay.dir"),
            settings.aeron(),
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
            settings.durationNs("belay.heartbeat.interval", "100ms", MS, HOUR_NS),
            settings.durationNs("belay.replica.timeout", "1s", 10 * MS, HOUR_NS),
            settings.durationNs("belay.disk.timeout", "2s", 100 * MS, HOUR_NS),
            settings.durationNs("belay.retry.interval", "1s", MS, HOUR_NS),
            settings.choice("belay.journal.write.mode", WriteMode.class, WriteMode.DIRECT),
            settings.choice("belay.journal.batches", Batches.class, Batches.AUTO),
            settings.sizeBytes("belay.journal.cycle.length", "64m", 4 * MIB, 1L << 30),
            settings.sizeBytes("belay.journal.retention.bytes", "0", 0, Long.MAX_VALUE),
            retentionAgeMs(settings),
            settings.sizeBytes("belay.readers.keep.bytes", "0", 0, Long.MAX_VALUE),
            termBytes,
            walMtuBytes(settings),
            settings.count("belay.wal.mtu.loopback",
                settings.has("belay.wal.mtu") ? Integer.toString(walMtuBytes(settings)) : "65440", 1408, 65504),
            new OperatorGroup(settings.text(OperatorGroup.KEY, "")),
            LinkSettings.from(settings),
            CoordinatorConfig.membersIn(settings),
            CoordinatorConfig.inside(settings, settings.path("belay.dir")),
            !settings.text(FilesKeys.COLD, "").isEmpty());
        config.check(settings);
        config.scheduling.check(settings, config.threading);
        FilesKeys.check(settings);
        KvKeys.check(settings);
        settings.text(EXPECTED_READERS, "");
        ClusterStatusMode.from(settings); // Commands read the same file.
        settings.refuseUnknown();

        return config;
    }

    public static DriverProfile driverProfile(final Settings settings)
    {
        return settings.choice("belay.driver.profile", DriverProfile.class, DriverProfile.ofMachine());
    }

    public static int walMtuBytes(final Settings settings)
    {
        return settings.count("belay.wal.mtu", "8192", 1408, 65504);
    }

    /** What is shorter than a millisecond would become 0, which keeps all. */
    private static long retentionAgeMs(final Settings settings)
    {
        final String key = "belay.journal.retention.age";
        final long ageNs = settings.durationNs(key, "0ns", 0, Long.MAX_VALUE);
        if (ageNs > 0 && ageNs < MS)
        {
            throw settings.wrong(key, SystemUtil.formatDuration(ageNs), "is less than 1ms; 0 keeps all");
        }

        return ageNs / MS;
    }

    /** What one value means for another. */
    private void check(final Settings settings)
    {
        final String beat = aeron.getOrDefault("aeron.timer.interval", "1s");
        if (driverTimeoutNs < beatNs(settings, beat))
        {
            throw settings.wrong("belay.driver.timeout", SystemUtil.formatDuration(driverTimeoutNs),
                "is less than the " + beat + " between two signs of life of a media driver, so each would count as gone; " +
                "where aeron.timer.interval is shorter, set it for the node too");
        }

        if (aeron.containsKey("aeron.driver.timeout"))
        {
            settings.note("aeron.driver.timeout", "changes nothing in a node: set belay.driver.timeout");
        }

        if (!driverEmbedded && DriverProfile.FRUGAL != driverProfile && DriverProfile.DEV != driverProfile)
        {
            settings.note("belay.driver.profile", "changes nothing in a node without a driver inside; 'belay driver' takes " +
                "it from here when it is given this file, or else has --profile");
        }

        settings.require("belay.wal.mtu", Integer.toString(walMtuBytes), 0 == walMtuBytes % FrameDescriptor.FRAME_ALIGNMENT,
            "a multiple of " + FrameDescriptor.FRAME_ALIGNMENT);
        if (walMtuBytes > FrameDescriptor.computeMaxMessageLength(walTermBytes))
        {
            throw settings.wrong("belay.wal.mtu", Integer.toString(walMtuBytes),
                "is more than an eighth of belay.wal.term.length=" + SystemUtil.formatSize(walTermBytes));
        }

        settings.require(
            "belay.journal.cycle.length", SystemUtil.formatSize(cycleBytes), 0 == cycleBytes % PAGE, "a multiple of " + PAGE);
        if (retentionBytes > 0 && retentionBytes < cycleBytes)
        {
            throw settings.wrong("belay.journal.retention.bytes", SystemUtil.formatSize(retentionBytes),
                "is less than one file, belay.journal.cycle.length=" + SystemUtil.formatSize(cycleBytes) +
                ", and only whole files are deleted; 0 keeps all");
        }

        if (readersKeepBytes > 0 && readersKeepBytes < cycleBytes)
        {
            throw settings.wrong("belay.readers.keep.bytes", SystemUtil.formatSize(readersKeepBytes),
                "is less than one file, belay.journal.cycle.length=" + SystemUtil.formatSize(cycleBytes) +
                ", and only whole files are kept; 0 keeps nothing for readers");
        }

        if (readersKeepBytes > 0 && 0 == retentionBytes && 0 == retentionAgeMs)
        {
            settings.note("belay.readers.keep.bytes", "changes nothing: without retention all is kept");
        }

        if (replicaTimeoutNs < 2 * heartbeatIntervalNs)
        {
            throw settings.wrong("belay.replica.timeout", SystemUtil.formatDuration(replicaTimeoutNs),
                "is less than two heartbeat intervals of " + SystemUtil.formatDuration(heartbeatIntervalNs));
        }

        markets.forEach((market) -> checkFailover(settings, market));
        if (null != group)
        {
            nodes.values().forEach((node) ->
            {
                requireApart(settings, node.forPeers());
                requireApart(settings, node.forClients());
            });
        }
    }

    private void requireApart(final Settings settings, final Endpoint endpoint)
    {
        final GroupMembers.Member member = group.at(endpoint.value());
        if (null != member)
        {
            throw settings.wrong(endpoint.key(), endpoint.value(), "is a port of coordinator " + member + ", which uses " +
                GroupMembers.PORT_COUNT + " from its own on: set another one");
        }
    }

    /** A standby hears its owner at each heartbeat, and may miss one. */
    private void checkFailover(final Settings settings, final MarketDefinition market)
    {
        final String key = key(settings, market.name(), FAILOVER);
        final String after = SystemUtil.formatDuration(market.failoverAfterNs());
        if (0 != market.failoverAfterNs() && market.failoverAfterNs() < 3 * heartbeatIntervalNs)
        {
            throw settings.wrong(key, after, "is less than three heartbeat intervals of " +
                SystemUtil.formatDuration(heartbeatIntervalNs) + "; 0 leaves it to an operator");
        }

        final StandbyLost lost = market.degrades() ? standbyLost(settings, market.name()) : StandbyLost.STOP;
        if (0 != market.failoverAfterNs() && StandbyLost.DEGRADE == lost)
        {
            throw settings.wrong(key, after, "is set, but the owner of market '" + market.name() +
                "' may go on alone, and then its standby may not: set " + key(settings, market.name(), LOST) +
                "=STOP, or leave this out");
        }

        if (StandbyLost.ARBITER == lost && null == group)
        {
            throw settings.wrong(key(settings, market.name(), LOST), lost.name(), "leaves it to a group of coordinators which " +
                "node goes on alone, and none is named: set " + CoordinatorConfig.MEMBERS);
        }

        if (StandbyLost.ARBITER == lost && 0 == market.failoverAfterNs())
        {
            throw settings.wrong(key, after, "keeps the standby of market '" + market.name() + "' from going on by itself, so " +
                "there is nothing to decide: leave this out, or set " + key(settings, market.name(), LOST) + "=DEGRADE");
        }
    }

    /** Snapshots leave room for some more files of the journal. */
    public SnapshotConfig snapshots()
    {
        return new SnapshotConfig(
            directory.resolve(SnapshotFiles.FOLDER), SnapshotConfig.KEPT_COUNT_DEFAULT,
            JournalConfig.RESERVE_BYTES_DEFAULT + 4L * cycleBytes);
    }

    private static long beatNs(final Settings settings, final String beat)
    {
        try
        {
            return SystemUtil.parseDuration("aeron.timer.interval", beat);
        }
        catch (final NumberFormatException ex)
        {
            throw settings.wrong("aeron.timer.interval", beat, "cannot be read: " + ex.getMessage());
        }
    }

    /**
     * For a process that closes its node and begins again.
     *
     * @return until it is closed, the journal stays locked between one node and the next.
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
     * @return what the journal is opened with.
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
     * @param name of anything.
     * @return whether a node can have it.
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
                throw settings.wrong(endpointKey, endpoint, "is not host:port, with a port of 1 to " + Endpoint.PORT_MAX);
            }

            for (final NodeAddress other : nodes.values())
            {
                if (other.id == id)
                {
                    throw settings.wrong(idKey, Integer.toString(id), "is the id of node " + other.name + " too");
                }

                if (other.endpoint.equals(endpoint))
                {
                    throw settings.wrong(endpointKey, endpoint, "is the endpoint of node " + other.name + " too");
                }
            }

            nodes.put(name, new NodeAddress(name, id, endpoint, clientsOf(settings, name)));
        }

        if (nodes.isEmpty())
        {
            throw new ConfigException("no node is configured: set belay.node.<name>.id and belay.node.<name>.endpoint");
        }

        checkClients(settings, nodes.values());

        return nodes;
    }

    private static String clientsOf(final Settings settings, final String name)
    {
        final String key = "belay.node." + name + "." + CLIENTS;
        final String clients = settings.text(key, "");
        if (!clients.isEmpty() && !Endpoint.isHostAndPort(clients))
        {
            throw settings.wrong(key, clients, "is not host:port, with a port of 1 to " + Endpoint.PORT_MAX);
        }

        return clients;
    }

    /** Whoever may append need not reach what nodes say to each other. */
    private static void checkClients(final Settings settings, final Collection<NodeAddress> nodes)
    {
        for (final NodeAddress node : nodes)
        {
            for (final NodeAddress other : nodes)
            {
                if (node.clients.equals(other.endpoint) ||
                    (node.id != other.id && !node.clients.isEmpty() && node.clients.equals(other.clients)))
                {
                    throw settings.wrong(node.forClients().key(), node.clients, "is set for " +
                        (node.clients.equals(other.endpoint) ? other.forPeers().key() : other.forClients().key()) + " too");
                }
            }
        }
    }

    private static List<MarketDefinition> markets(final Settings settings, final Map<String, NodeAddress> nodes)
    {
        final MarketNames names = new MarketNames();
        final List<MarketDefinition> markets = new ArrayList<>();
        // Whoever writes one name a line ends the last one with a comma too.
        for (final String entry : settings.text("belay.markets", null).replaceFirst(",$", "").split(",", -1))
        {
            final String name = entry.strip();
            final long id;
            try
            {
                id = names.add(name);
            }
            catch (final IllegalArgumentException ex)
            {
                throw settings.wrong(
                    "belay.markets", settings.text("belay.markets", null), "cannot be: " + ex.getMessage());
            }

            markets.add(market(settings, nodes, name, id));
        }

        for (final String key : MARKET_KEYS)
        {
            for (final String name : settings.between("belay.market.", "." + key))
            {
                if (markets.stream().noneMatch((market) -> market.name().equals(name)))
                {
                    throw new ConfigException("'belay.market." + name + "." + key + "' is set, but '" + name +
                        "' is not in belay.markets");
                }
            }
        }

        return List.copyOf(markets);
    }

    private static MarketDefinition market(
        final Settings settings, final Map<String, NodeAddress> nodes, final String name, final long id)
    {
        final int w = settings.count(key(settings, name, "w"), "2", 1, 2);
        final String ownerKey = key(settings, name, "owner");
        final String owner = settings.text(ownerKey, null);
        final String standbyKey = key(settings, name, "standby");
        final String named = settings.text(standbyKey, "");
        final String standby = NOBODY.equals(named) ? "" : named;
        requireNode(settings, nodes, ownerKey, owner);
        if (1 == w)
        {
            final boolean isForOthers = settings.isSet(own(name, "w")) && !settings.isSet(own(name, "standby"));
            if (!standby.isEmpty() && !isForOthers)
            {
                throw settings.wrong(standbyKey, standby,
                    "names a standby, but W of market '" + name + "' is 1; say '" + NOBODY + "', or leave it out");
            }

            for (final String suffix : List.of(LOST, AFTER, FAILOVER, REPLACE))
            {
                if (settings.isSet(own(name, suffix)))
                {
                    settings.note(own(name, suffix), "changes nothing: W of market '" + name +
                        "' is 1, so it has no standby to lose");
                }
            }

            return new MarketDefinition(name, id, nodes.get(owner).id(), 0, 1);
        }

        if (standby.isEmpty())
        {
            throw new ConfigException("'" + standbyKey + "' is not set, but W of market '" + name + "' is 2");
        }

        requireNode(settings, nodes, standbyKey, standby);
        if (standby.equals(owner))
        {
            throw settings.wrong(standbyKey, standby, "is the owner of market '" + name + "' too");
        }

        final boolean isArbitrated = StandbyLost.ARBITER == standbyLost(settings, name);

        return new MarketDefinition(
            name, id, nodes.get(owner).id(), nodes.get(standby).id(), 2, degradeAfterNs(settings, name),
            settings.durationNs(key(settings, name, FAILOVER), isArbitrated ? "500ms" : "0s", 0, HOUR_NS),
            settings.durationNs(key(settings, name, REPLACE), isArbitrated ? "10m" : "0s", 0, REPLACE_NS_MAX));
    }

    private static StandbyLost standbyLost(final Settings settings, final String name)
    {
        return settings.choice(key(settings, name, LOST), StandbyLost.class, StandbyLost.STOP);
    }

    private static long degradeAfterNs(final Settings settings, final String name)
    {
        final String afterKey = key(settings, name, AFTER);
        final long afterNs = settings.durationNs(afterKey, "5s", 10 * MS, HOUR_NS);
        final String lostKey = key(settings, name, LOST);
        final StandbyLost lost = standbyLost(settings, name);
        final boolean isMeant = settings.isSet(lostKey) &&
            (lostKey.equals(own(name, LOST)) || !afterKey.equals(own(name, AFTER)));
        if (StandbyLost.STOP == lost && settings.isSet(afterKey) && !isMeant)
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
            throw settings.wrong(key, name, "is none of the nodes configured: " + String.join(", ", nodes.keySet()));
        }
    }

    private static String own(final String market, final String suffix)
    {
        return "belay.market." + market + "." + suffix;
    }

    /** The key of one market where it is set, else the key for all markets. */
    private static String key(final Settings settings, final String market, final String suffix)
    {
        final String own = own(market, suffix);
        final String all = "belay.market." + suffix;
        settings.has(all);

        return settings.isSet(own) ? own : all;
    }
}
