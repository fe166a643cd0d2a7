package io.belay.replication.feed;

import java.util.ArrayList;
import java.util.List;

import io.belay.replication.log.EntryPublisher;

/**
 * One WAL stream: to the own journal and, unless its markets are alone, to one standby node.
 */
public final class OwnerLink
{
    final int standbyNodeId;
    public final String standbyName;
    public final EntryPublisher entries;
    public final WalPublisher publisher;
    final CatchUp catchUp;
    final List<StandbyFeed> feeds = new ArrayList<>();
    /** In words while the standby is not heard; null while it is. */
    String silence;
    /** Whether the stream was too full for the last heartbeat. */
    boolean isHeartbeatPending;

    private volatile boolean hasAnnouncedStop;
    private long announcedStopNs;
    private long lastHeardNs;
    private long standbyInstance;
    private boolean alive;
    private boolean awaited = true;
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

    public boolean isAlive()
    {
        return alive;
    }

    /** Whether the peer's absence is planned: it last said that it was about to stop. Thread-safe. */
    public boolean hasAnnouncedStop()
    {
        return hasAnnouncedStop;
    }

    /** The peer says that it is about to stop, and repeats that for as long as it runs. */
    public void onStopAnnounced(final long nowNs)
    {
        announcedStopNs = nowNs;
        hasAnnouncedStop = true;
    }

    /** An announced stop is over when the peer has restarted, or keeps running without repeating the announcement. */
    void expireAnnouncedStop(final boolean hasRestarted, final long nowNs, final long timeoutNs)
    {
        if (hasAnnouncedStop && (hasRestarted || nowNs - announcedStopNs > timeoutNs))
        {
            hasAnnouncedStop = false;
        }
    }

    /** The standby was heard; true when it is another incarnation than before, so that its sessions are gone. */
    boolean heard(final long instance, final long nowNs)
    {
        final boolean isNew = !alive || instance != standbyInstance;
        standbyInstance = instance;
        lastHeardNs = nowNs;
        alive = true;
        awaited = false;

        return isNew;
    }

    /** An ack, an entry or a statement of its session: the standby lives, though its heartbeats may queue behind those. */
    public void heardInSession(final long nowNs)
    {
        lastHeardNs = nowNs;
    }

    /** True, once, when the standby was not heard at all for too long since the start. */
    boolean isMissed(final long nowNs, final long startNs, final long timeoutNs)
    {
        final boolean isMissed = awaited && !feeds.isEmpty() && nowNs - startNs > timeoutNs;
        awaited = awaited && !isMissed;

        return isMissed;
    }

    /** True when the standby was alive and has been silent for too long. */
    boolean expire(final long nowNs, final long timeoutNs)
    {
        if (alive && nowNs - lastHeardNs > timeoutNs)
        {
            alive = false;

            return true;
        }

        return false;
    }

    /** Sends a heartbeat about as many markets as go into one message, in turn. */
    void heartbeat(final int countMax)
    {
        final int count = Math.min(countMax, feeds.size());
        final int first = nextHeartbeatMarket < feeds.size() ? nextHeartbeatMarket : 0;
        long heldWishes = 0;
        for (int i = 0; i < count; i++)
        {
            heldWishes |= feeds.get((first + i) % feeds.size()).market().isHeldWanted() ? 1L << i : 0;
        }

        publisher.beginHeartbeat(count, heldWishes);
        int index = nextHeartbeatMarket;
        for (int i = 0; i < count; i++)
        {
            index = index >= feeds.size() ? 0 : index;
            final StandbyFeed feed = feeds.get(index++);
            publisher.heartbeatMarket(feed.market().log(), feed.slot().session, feed.promisedPosition());
        }

        isHeartbeatPending = !publisher.endHeartbeat();
        if (!isHeartbeatPending)
        {
            nextHeartbeatMarket = index;
        }
    }
}
