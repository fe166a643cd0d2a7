package io.belay.replication.feed;

import java.util.ArrayList;
import java.util.List;

import io.belay.replication.MarketDefinition;
import io.belay.replication.log.EntryPublisher;

/**
 * One outbound WAL stream, and the liveness of the standby node that it leads to. The local journal receives every stream;
 * markets that run degraded use a link without a standby.
 */
public final class OwnerLink
{
    final int standbyNodeId;
    public final String standbyName;
    public final EntryPublisher entries;
    public final WalPublisher publisher;
    final CatchUp catchUp;
    final List<StandbyFeed> feeds = new ArrayList<>();
    /** The message that was reported when the standby became unresponsive, or null while it is reachable. */
    String unresponsiveMessage;
    /** Whether the last heartbeat was back pressured and must be retried. */
    boolean isHeartbeatPending;
    boolean hasAnnouncedMarketList;
    /** Whether the standby has announced read leases since the last periodic heartbeat. */
    boolean hasAnnouncedLeases;
    boolean hasAnnouncedReadiness;
    boolean hasAnnouncedClockReports;
    boolean hasAnnouncedForcedEpochs;
    /** Whether the node is new or has returned, and so must be told of all forced promotions again. */
    public boolean hasMissedForcedEpochs;
    boolean hasAnnouncedFollowers;
    /** Whether the node needs a ClockReport at the next heartbeat, because it is new or the last one was back pressured. */
    public boolean isClockReportDue;
    /** Whether the node is reachable and answers RepairRequest. The repair agent's thread reads this. */
    volatile boolean servesRepairs;

    private volatile boolean hasAnnouncedStop;
    private long announcedStopNs;
    private long lastActivityNs;
    private long standbyInstance;
    private volatile boolean alive;
    private volatile String pathProblem;
    private boolean awaitsFirstHeartbeat = true;
    private int nextHeartbeatMarket;

    public OwnerLink(
        final int standbyNodeId,
        final String standbyName,
        final EntryPublisher entries,
        final WalPublisher publisher,
        final CatchUp catchUp)
    {
        this.standbyNodeId = standbyNodeId;
        this.standbyName = standbyName;
        this.entries = entries;
        this.publisher = publisher;
        this.catchUp = catchUp;
    }

    /** Thread-safe. */
    public boolean isAlive()
    {
        return alive;
    }

    /** Sets a known fault of the network that would explain the standby's silence, or clears it with null. Thread-safe. */
    public void pathProblem(final String problem)
    {
        pathProblem = problem;
    }

    String describeSilence()
    {
        final String problem = pathProblem;

        return "standby " + standbyName + (null == problem ? " is unresponsive" : " is lost because " + problem);
    }

    /**
     * Returns whether read leases may be requested on this stream. Each announcement counts for one heartbeat only, because an
     * unresponsive standby may return as a release that does not know the request.
     */
    public boolean acceptsLeaseRequests()
    {
        return MarketDefinition.NOBODY == standbyNodeId || hasAnnouncedLeases;
    }

    /** Returns whether the other node is reachable, and sends and accepts RunnerReadiness. */
    public boolean exchangesReadiness()
    {
        return hasAnnouncedReadiness && isAlive();
    }

    /** Returns whether the other node is reachable, but has no market with followers, as with a release before 0.4.0. */
    public boolean lacksFollowers()
    {
        return !hasAnnouncedFollowers && isAlive();
    }

    /** Returns whether the other node is reachable, and accepts ForcedEpochNotice. */
    public boolean acceptsForcedEpochs()
    {
        return hasAnnouncedForcedEpochs && isAlive();
    }

    /** Returns whether the other node is reachable, and sends and accepts ClockReport. */
    public boolean exchangesClocks()
    {
        return hasAnnouncedClockReports && isAlive();
    }

    public boolean hasMarketList()
    {
        return hasAnnouncedMarketList;
    }

    /** Returns whether the peer has announced a graceful shutdown, so that its absence is expected. Thread-safe. */
    public boolean hasAnnouncedStop()
    {
        return hasAnnouncedStop;
    }

    /** Records the peer's announcement of a graceful shutdown. The peer repeats the announcement until it stops. */
    public void onStopAnnounced(final long nowNs)
    {
        announcedStopNs = nowNs;
        hasAnnouncedStop = true;
    }

    /** Clears the announcement if the peer has restarted, or keeps running without repeating it. */
    void expireAnnouncedStop(final boolean hasRestarted, final long nowNs, final long timeoutNs)
    {
        if (hasAnnouncedStop && (hasRestarted || nowNs - announcedStopNs > timeoutNs))
        {
            hasAnnouncedStop = false;
        }
    }

    /**
     * Records a heartbeat from the standby. Returns true if the standby was not considered alive or has a new incarnation; its
     * sessions must then be reopened.
     */
    boolean onHeartbeat(final long instance, final long nowNs)
    {
        final boolean isNew = !alive || instance != standbyInstance;
        standbyInstance = instance;
        lastActivityNs = nowNs;
        alive = true;
        awaitsFirstHeartbeat = false;

        return isNew;
    }

    /**
     * Records an acknowledgement, entry or status received in a session. Any of them proves that the standby is alive, even if
     * its heartbeats are queued behind them.
     */
    public void onSessionActivity(final long nowNs)
    {
        lastActivityNs = nowNs;
    }

    /**
     * Returns true, at most once, if the standby is needed but has sent no heartbeat within the timeout since this node started.
     */
    boolean isFirstHeartbeatOverdue(final long nowNs, final long startNs, final long timeoutNs)
    {
        final boolean isFirstHeartbeatOverdue = awaitsFirstHeartbeat && !feeds.isEmpty() && nowNs - startNs > timeoutNs;
        awaitsFirstHeartbeat = awaitsFirstHeartbeat && !isFirstHeartbeatOverdue;

        return isFirstHeartbeatOverdue;
    }

    /** Returns the time since the standby was last heard from. */
    public long silenceNs(final long nowNs)
    {
        return nowNs - lastActivityNs;
    }

    /** Marks the standby as unresponsive and returns true, if it was alive and has timed out. */
    boolean expire(final long nowNs, final long timeoutNs)
    {
        if (alive && nowNs - lastActivityNs > timeoutNs)
        {
            alive = false;
            servesRepairs = false;

            return true;
        }

        return false;
    }

    /** Sends a heartbeat that covers up to {@code countMax} markets, chosen round-robin. */
    void heartbeat(final int countMax)
    {
        final int count = Math.min(countMax, feeds.size());
        final int first = nextHeartbeatMarket < feeds.size() ? nextHeartbeatMarket : 0;
        long earlyAckMask = 0;
        for (int i = 0; i < count; i++)
        {
            earlyAckMask |= feeds.get((first + i) % feeds.size()).market().isEarlyAckWanted() ? 1L << i : 0;
        }

        publisher.beginHeartbeat(count, earlyAckMask);
        int index = nextHeartbeatMarket;
        for (int i = 0; i < count; i++)
        {
            index = index >= feeds.size() ? 0 : index;
            final StandbyFeed feed = feeds.get(index++);
            publisher.heartbeatMarket(feed.market().log(), feed.slot().session, feed.sentPosition());
        }

        isHeartbeatPending = !publisher.endHeartbeat();
        if (!isHeartbeatPending)
        {
            nextHeartbeatMarket = index;
        }
    }
}
