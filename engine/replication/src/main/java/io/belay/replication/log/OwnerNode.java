package io.belay.replication.log;

import io.belay.clock.HybridLogicalClock;
import io.belay.replication.internal.clock.NodeClocks;
import io.belay.replication.internal.machine.SharedMachines;
import io.belay.wire.Crc32c;
import io.belay.wire.internal.MarketCounts;
import org.agrona.concurrent.NanoClock;

/**
 * The node-wide context that the components of the owner agent share: configuration, clocks, session ids and error reporting.
 * Must be used on the owner agent's thread.
 */
public final class OwnerNode
{
    private static final long CHANGE_NS_PER_100_MARKETS = 100 * ChangeBacklog.NS_PER_CHANGE;
    private static final long EXTENSION_NS_MAX = 5_000_000_000L;

    private final OwnerConfig config;
    private final MarketReports marketReports = new MarketReports(this::reportCondition);
    private final long instance;
    private final NanoClock nanoClock;
    private final HybridLogicalClock clock;
    private final ClearableErrorHandler errorHandler;
    private final Crc32c payloadCrc = new Crc32c();
    private final LocalDiskMonitor disk;
    private final ChangeBacklog backlog;
    private long nextSession;
    /** Shared by all markets, so that it stays in the CPU cache. */
    final EntryNumbers nextEntry = new EntryNumbers();
    /** Grants the degraded-mode permit where either node may request it. Set before markets are added. */
    public Arbiter arbiter = Arbiter.NONE;
    /** Set before the agent starts. */
    public OwnerEvents events = OwnerEvents.NONE;
    /** Set before the agent starts. */
    public CommandAuthoriser authoriser = CommandAuthoriser.NONE;
    /** Null if the node does not compare its clocks with those of other nodes. Set before markets are added. */
    public NodeClocks clocks;
    public final SharedMachines machines = new SharedMachines();
    /** The number of configured markets. */
    public int marketCount;
    /** Whether the agent has begun its duty cycles. */
    public boolean isRunning;

    /**
     * @param instance a random number that identifies this incarnation of the node.
     */
    public OwnerNode(
        final OwnerConfig config,
        final long instance,
        final NanoClock nanoClock,
        final HybridLogicalClock clock,
        final SharedMarketStates sharedStates,
        final ClearableErrorHandler errorHandler)
    {
        this.config = config;
        this.instance = instance;
        this.nanoClock = nanoClock;
        this.clock = clock;
        this.errorHandler = errorHandler;
        disk = new LocalDiskMonitor(config, sharedStates);
        backlog = new ChangeBacklog(nanoClock.nanoTime());
        nextSession = instance;
    }

    public OwnerConfig config()
    {
        return config;
    }

    public int id()
    {
        return config.nodeId();
    }

    public long instance()
    {
        return instance;
    }

    public long nanoTime()
    {
        return nanoClock.nanoTime();
    }

    public HybridLogicalClock clock()
    {
        return clock;
    }

    public LocalDiskMonitor disk()
    {
        return disk;
    }

    public Crc32c payloadCrc()
    {
        return payloadCrc;
    }

    /** Returns a new replication session id. The id is never 0, which stands for no session. */
    public long nextSession()
    {
        final long session = nextSession++;

        return 0 == session ? nextSession++ : session;
    }

    /** Reports an error to the node's error log. */
    public void report(final String text, final RuntimeException cause)
    {
        errorHandler.onError(new ReplicationException(text, cause));
    }

    /** Reports a {@link Notice} if the condition is expected, and an error otherwise. */
    public void reportCondition(final String text, final boolean isExpected)
    {
        errorHandler.onError(isExpected ? new Notice(text) : new ReplicationException(text, null));
    }

    /** Reports the condition of a market. In a burst, the report waits for {@link #flushMarketReports}. */
    public void reportMarket(final String market, final String text, final boolean isExpected)
    {
        marketReports.report(market, text, isExpected);
    }

    public void flushMarketReports()
    {
        marketReports.flush();
    }

    /** Reports that the condition that was reported with the message {@code reported} has cleared. */
    public void reportCleared(final String reported, final String text)
    {
        errorHandler.onCleared(new ReplicationException(reported, null), text);
    }

    /** Returns the time that a change of replicas may take in addition, because all markets tend to change at once. */
    public long massChangeNs()
    {
        return hasManyMarkets() ? CHANGE_NS_PER_100_MARKETS * (marketCount / 100) : 0;
    }

    /** Returns whether a change of all markets takes so long that timeouts must allow for it. */
    public boolean hasManyMarkets()
    {
        return marketCount > MarketCounts.FEW_MAX;
    }

    /** Records a step in a change of the replicas of a market with followers, whichever node owns it. */
    public void onReplicasChanging()
    {
        backlog.add(nanoTime(), extensionLimitNs());
    }

    /** Returns how much to add to the timeout of a silent node, because it may only be busy with the changes of many markets. */
    public long timeoutExtensionNs(final long silenceNs, final long nowNs)
    {
        return Math.min(extensionLimitNs(), backlog.delayNs(nowNs - silenceNs + 2 * config.heartbeatIntervalNs()));
    }

    private long extensionLimitNs()
    {
        return Math.min(massChangeNs(), EXTENSION_NS_MAX);
    }
}
