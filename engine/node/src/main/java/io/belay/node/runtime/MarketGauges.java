package io.belay.node.runtime;

import io.belay.clock.TimeBuckets;
import io.belay.journal.EpochChain;
import io.belay.journal.StoredSnapshot;
import io.belay.node.MarketField;
import io.belay.node.MarketTable;
import io.belay.node.status.MarketRoles;
import io.belay.node.status.OwnerTotals;
import io.belay.node.status.SecondTimer;
import io.belay.replication.MarketDefinition;
import io.belay.replication.OwnerView;
import io.belay.replication.ReplicaView;
import io.belay.replication.Replication;
import io.belay.replication.log.OwnerState;

import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntSupplier;

/**
 * Publishes the state of one market in the {@link MarketTable}.
 * <p>
 * The role, state, epoch, W and nodes are always sampled together by one thread: the owner agent's while this node owns the
 * market, and otherwise the journal agent's. These agents never block on the row. If another thread is writing it, the agent
 * publishes at its next refresh.
 */
final class MarketGauges
{
    private static final int OWNER = 1;
    private static final int STANDBY = 2;
    private static final int NEITHER = 3;

    private static final int WAITING = 0;
    /** The state of a healthy standby. The following codes replace it if the standby is not receiving the market normally. */
    private static final int FOLLOWING = 2;
    private static final int OWNER_SILENT = 5;
    private static final int RELEASED = 6;
    private static final int BEHIND = 7;

    /**
     * A standby counts as RELEASED once this many of the owner's heartbeats have omitted the market. Heartbeats list the markets
     * in rotation, so two full rotations are allowed in addition.
     */
    private static final int HEARTBEATS_MAX = 20;
    private static final long JUST_CREATED_NS = 5_000_000_000L;

    private static final MarketField[] OWNER_ONLY = {
        MarketField.DURABLE_POSITION, MarketField.STANDBY_POSITION, MarketField.OWN_LAG_BYTES, MarketField.OWN_LAG_NS,
        MarketField.STANDBY_LAG_BYTES, MarketField.STANDBY_LAG_NS, MarketField.ACK_P50_NS, MarketField.ACK_P99_NS,
        MarketField.STANDBY_SLOW};

    /** Guards {@link #row} and {@link #role}. */
    private final Lock lock = new ReentrantLock();
    private final MarketTable.Row row;
    private final int nodeId;
    private final OwnerView owner;
    private final ReplicaView replica;
    private final SecondTimer second;
    private final IntSupplier marketCount;
    private final long createdNs;
    private volatile MarketRoles roles;
    private volatile int listState;
    private volatile boolean isJustCreated;
    /** Null unless this node is a member of a market with followers. Confined to the journal agent's thread. */
    private FollowerProgressGauge progress;
    private final FollowerReportGauges followers;
    private final int initialW;
    private int role;
    private long marketHeartbeatCount;
    private int ownerHeartbeatCount;
    private long snapshotTxid;
    private long ackP50Ns;
    private long ackP99Ns;
    private long unplannedSwapCount;
    /** The owner agent's view at its last refresh. */
    private volatile boolean isOwner;
    private volatile int knownOwnerId;
    /** The owner that has confirmed that this node is a spare, and the W that it reported. */
    private volatile int spareOfNodeId = MarketDefinition.NOBODY;
    private volatile int spareW;
    /** Whether no owner was replicating the market to this node at the journal agent's last refresh. */
    private volatile boolean isNotReplicated;
    private volatile boolean isFollowing;

    /**
     * Publishes the row.
     *
     * @param marketCount is called on the journal agent's thread.
     * @param isRunning   true on the owner agent's thread, for a market that is added; false before the agents start.
     */
    MarketGauges(
        final MarketTable.Row row,
        final MarketRoles roles,
        final IntSupplier marketCount,
        final int nodeId,
        final Replication.Views views,
        final SecondTimer second,
        final FollowerReportGauges.Listener listener,
        final boolean isRunning)
    {
        this.nodeId = nodeId;
        owner = views.owner();
        replica = views.replica();
        this.second = second;
        this.marketCount = marketCount;
        this.roles = roles;
        this.row = row;
        createdNs = second.nowNs();
        isJustCreated = isRunning;
        followers = new FollowerReportGauges(owner, listener);
        updateMembership();
        initialW = roles.effective().w();
        role = roles.isStandby(nodeId) || roles.isOwner(nodeId) ? STANDBY : NEITHER;
        knownOwnerId = owner.ownerNodeId();
        isOwner = owner.isOwner();
        if (isOwner)
        {
            publishOwner();
        }
        else if (isRunning) // The replica's view belongs to the journal agent, which completes the row.
        {
            publish(WAITING, initialW, knownOwnerId, owner.chain());
        }
        else if (NEITHER == role && null != progress)
        {
            publishFollower(knownOwnerId, false);
        }
        else
        {
            publishReplica(WAITING, knownOwnerId);
        }
    }

    /** Replaces the market's definition, from the next refresh on. Thread-safe. */
    void redefine(final MarketRoles newRoles)
    {
        roles = newRoles;
    }

    /** Publishes what the market list says of the market, at the next refresh at the latest. Thread-safe, and never blocks. */
    void publishListState(final boolean isClosed, final boolean isConflicting)
    {
        listState = (isClosed ? MarketTable.CLOSED : 0) | (isConflicting ? MarketTable.CONFLICTING : 0);
        if (lock.tryLock())
        {
            try
            {
                setDefinition();
                row.publish();
            }
            finally
            {
                lock.unlock();
            }
        }
    }

    private void setDefinition()
    {
        final MarketDefinition configured = roles.configured();
        row.set(MarketField.CONFIGURED_W, configured.w());
        row.set(MarketField.MINIMUM_W, configured.wMin());
        row.set(MarketField.FAILOVER_AFTER_NS, configured.failoverAfterNs());
        row.set(MarketField.CONFIGURED_OWNER_NODE, configured.ownerNodeId());
        row.set(MarketField.LIST_STATE, listState | (isJustCreated ? MarketTable.JUST_CREATED : 0));
    }

    private void updateMembership()
    {
        if (roles.isMember(nodeId) == (null == progress))
        {
            progress = null == progress ? new FollowerProgressGauge(replica.followerProgress()) : null;
        }
    }

    /** Returns whether the market could commit frames that this node does not receive. Called on the owner agent's thread. */
    boolean isStale()
    {
        return isOwner ? OwnerState.LIVE != owner.state() : !isFollowing;
    }

    /** Counts a swap that a failure has caused. Called on the owner agent's thread. */
    void onUnplannedSwap()
    {
        unplannedSwapCount++;
    }

    /** Publishes the state of a market that another node owns. Called on the journal agent's thread. */
    void refreshReplica(final OwnerLivenessMonitor ownerLiveness, final long nowNs)
    {
        updateMembership();
        final int followed = replica.ownerNodeId();
        final boolean followsAnother = nodeId != followed && MarketDefinition.NOBODY != followed;
        if (replica.isOwned() || (isOwner && !followsAnother)) // In the second case, only the owner agent knows the successor.
        {
            return;
        }

        if (null != progress)
        {
            final boolean isOwnerSilent = replica.followerProgress().isFollower() && ownerLiveness.isUnresponsive(followed);
            progress.sample(replica.durablePosition(), isOwnerSilent, MarketDefinition.NOBODY != spareOfNodeId, nowNs);
        }

        final boolean isConfirmedFollower = null != progress && progress.isConfirmed();
        final int state = isConfirmedFollower ? progress.state().code : stateOfStandby(ownerLiveness);
        isFollowing = FOLLOWING == state;
        isNotReplicated = WAITING == state || RELEASED == state || OWNER_SILENT == state;
        final int confirmedBy = isNotReplicated ? spareOfNodeId : MarketDefinition.NOBODY;
        if (lock.tryLock())
        {
            try
            {
                if (replica.isOwned())
                {
                    return;
                }

                final int ownerNodeId = followsAnother ? followed : knownOwnerId;
                // A member is a follower until an owner opens a session with it, and again once an owner has no use for it.
                if (null != progress &&
                    (isConfirmedFollower || MarketDefinition.NOBODY != confirmedBy || (NEITHER == role && isNotReplicated)))
                {
                    publishFollower(
                        MarketDefinition.NOBODY == confirmedBy ? ownerNodeId : confirmedBy, hearsStandby(ownerLiveness));
                }
                else if (MarketDefinition.NOBODY == confirmedBy)
                {
                    role = null == progress ? role : STANDBY;
                    publishReplica(state, ownerNodeId);
                }
                else
                {
                    publishSpare(confirmedBy);
                }
            }
            finally
            {
                lock.unlock();
            }
        }
    }

    /** A session counts as FOLLOWING only once its epoch is established. Until then, W and the nodes are an earlier epoch's. */
    private void publishReplica(final int state, final int ownerNodeId)
    {
        final EpochChain chain = replica.chain();
        final int newest = chain.newestEstablished();
        final boolean isEstablished = newest >= 0 && chain.epoch(newest) == replica.epoch();
        setReplicaFields();
        publish(FOLLOWING == state && !isEstablished ? MarketTable.STANDBY_OPENED : state,
            newest < 0 ? initialW : chain.w(newest), ownerNodeId, chain);
    }

    /** Publishes this node as a spare. The local journal is out of date, so the standby that it records is omitted. */
    private void publishSpare(final int ownerNodeId)
    {
        setReplicaFields();
        setState(RELEASED, spareW, ownerNodeId, replica.chain());
        row.set(MarketField.ROLE, NEITHER);
        row.set(MarketField.STANDBY_NODE, MarketDefinition.NOBODY);
        row.set(MarketField.SPARE, 1);
        row.publish();
    }

    private boolean hearsStandby(final OwnerLivenessMonitor ownerLiveness)
    {
        final EpochChain chain = replica.chain();
        final int newest = chain.newestEstablished();

        return newest >= 0 && 2 == chain.w(newest) && ownerLiveness.responds(chain.standbyNodeId(newest));
    }

    /** To releases up to 0.3.0, a follower looks like a node without a role. */
    private void publishFollower(final int ownerNodeId, final boolean hearsStandby)
    {
        final EpochChain chain = replica.chain();
        final int newest = chain.newestEstablished();
        setReplicaFields();
        role = NEITHER;
        setState(progress.state().code, progress.isUnfedSpare() ? spareW : newest < 0 ? initialW : chain.w(newest),
            ownerNodeId, chain);
        if (newest >= 0 && (nodeId == chain.standbyNodeId(newest) || ownerNodeId != chain.ownerNodeId(newest)))
        {
            row.set(MarketField.STANDBY_NODE, MarketDefinition.NOBODY); // The local journal is out of date.
        }

        row.set(MarketField.SPARE, progress.isUnfedSpare() ? 1 : 0);
        row.set(MarketField.FOLLOWERS, hearsStandby ? MarketTable.IS_FOLLOWER_AND_STANDBY_RESPONDS : MarketTable.IS_FOLLOWER);
        progress.write(row, nodeId, replica.durableTxid());
        row.publish();
    }

    private void setReplicaFields()
    {
        role = OWNER == role || replica.isFollowing(nodeId) ? STANDBY : role;
        row.set(MarketField.EPOCH, replica.epoch());
        row.set(MarketField.POSITION, replica.durablePosition());
        row.set(MarketField.TXID, replica.durableTxid());
        row.set(MarketField.COMMITTED_TXID, replica.committedTxid());
    }

    private void publish(final int state, final int w, final int ownerNodeId, final EpochChain chain)
    {
        setState(state, w, ownerNodeId, chain);
        row.publish();
    }

    private void setState(final int state, final int w, final int ownerNodeId, final EpochChain chain)
    {
        final int newest = chain.newestEstablished();
        final int standbyNodeId = newest < 0 ? MarketDefinition.NOBODY : chain.standbyNodeId(newest);
        row.set(MarketField.ROLE, role);
        row.set(MarketField.STATE, state);
        row.set(MarketField.SPARE, 0);
        row.set(MarketField.W, w);
        row.set(MarketField.OWNER_NODE, ownerNodeId);
        // A standby that is taking over has no standby until its epoch is established.
        row.set(MarketField.STANDBY_NODE, standbyNodeId == ownerNodeId ? MarketDefinition.NOBODY : standbyNodeId);
        row.set(MarketField.ALONE, chain.alone().value());
        row.set(MarketField.CONFIG_DIFFERS, roles.differs(chain) ? 1 : 0);
        row.set(MarketField.FOLLOWERS, roles.configured().hasFollowers() ? MarketTable.HAS_FOLLOWERS : 0);
        setDefinition();
        row.clearFollowers();
        if (OWNER != role)
        {
            for (final MarketField field : OWNER_ONLY)
            {
                row.set(field, 0);
            }
        }
    }

    /** Returns the standby's state. The owner may be unresponsive, or may be alive but replicating to another node instead. */
    private int stateOfStandby(final OwnerLivenessMonitor ownerLiveness)
    {
        final int ownerNodeId = replica.ownerNodeId();
        final int heartbeatsMax = HEARTBEATS_MAX + 2 * marketCount.getAsInt() / ReplicaView.HEARTBEAT_MARKETS_MAX;
        final int heartbeats = ownerLiveness.heartbeatCount(ownerNodeId);
        if (marketHeartbeatCount != replica.heartbeatCount())
        {
            marketHeartbeatCount = replica.heartbeatCount();
            ownerHeartbeatCount = heartbeats;
        }

        final int state = replica.stateCode();
        if (FOLLOWING == state && nodeId == ownerNodeId)
        {
            return WAITING; // The session belongs to this node's own attempt to take over, which has ended.
        }

        // A dead owner's stream closes several seconds later. The state is then WAITING, although no other owner has taken over.
        final boolean isOwnerGone = WAITING == state && nodeId != ownerNodeId && replica.durablePosition() > 0;
        if (FOLLOWING != state && !isOwnerGone)
        {
            return state;
        }

        return ownerLiveness.isUnresponsive(ownerNodeId) ? OWNER_SILENT :
            heartbeats - ownerHeartbeatCount > heartbeatsMax ? RELEASED :
            FOLLOWING == state && replica.isBehind() ? BEHIND : state;
    }

    /**
     * Publishes the newest snapshot, or null if there is none. Returns whether it is older than the previously published one.
     * Called on the snapshot agent's thread.
     */
    boolean publishSnapshot(final StoredSnapshot snapshot)
    {
        final long lastTxid = snapshotTxid;
        snapshotTxid = null == snapshot ? 0 : snapshot.txid();
        lock.lock();
        try
        {
            row.set(MarketField.SNAPSHOT_BYTES, null == snapshot ? 0 : snapshot.bytesLength());
            row.set(MarketField.SNAPSHOT_TXID, snapshotTxid);
            row.publish();
        }
        finally
        {
            lock.unlock();
        }

        return snapshotTxid < lastTxid;
    }

    /** Publishes the owner's view of the market, and adds its counts to the totals. Called on the owner agent's thread. */
    void refreshOwner(final OwnerTotals totals)
    {
        if (isJustCreated && second.nowNs() - createdNs >= JUST_CREATED_NS)
        {
            isJustCreated = false;
        }

        final boolean wasOwner = isOwner;
        knownOwnerId = owner.ownerNodeId();
        isOwner = owner.isOwner();
        owner.spareCheck().poll(isNotReplicated);
        spareW = owner.spareCheck().w();
        spareOfNodeId = owner.spareCheck().ownerNodeId();
        totals.add(owner);
        if (second.isOver())
        {
            refreshTimes(totals);
        }

        if (lock.tryLock())
        {
            try
            {
                if (OWNER != role) // A new term must not show the previous term's latencies.
                {
                    refreshTimes(totals);
                    ackP50Ns = 0;
                    ackP99Ns = 0;
                }

                if (isOwner)
                {
                    publishOwner();
                }
                else if (OWNER == role && !wasOwner)
                {
                    publishSteppedDown();
                }
            }
            finally
            {
                lock.unlock();
            }
        }
    }

    /**
     * Publishes the loss of ownership when the journal agent has missed a whole refresh, for example because its disk has
     * stalled. The row must not keep showing a live owner.
     */
    private void publishSteppedDown()
    {
        role = STANDBY;
        row.set(MarketField.POSITION, replica.durablePosition()); // These two values are safe to read from any thread.
        row.set(MarketField.TXID, replica.durableTxid());
        publish(WAITING, owner.w(), knownOwnerId, owner.chain());
    }

    private void publishOwner()
    {
        if (OWNER != role)
        {
            followers.onOwned(second.nowNs());
        }

        role = OWNER;
        row.set(MarketField.EPOCH, owner.epoch());
        row.set(MarketField.POSITION, owner.position());
        row.set(MarketField.DURABLE_POSITION, owner.localPosition());
        row.set(MarketField.STANDBY_POSITION, owner.standbyPosition());
        row.set(MarketField.TXID, owner.txid());
        row.set(MarketField.COMMITTED_TXID, owner.committedTxid());
        row.set(MarketField.OWN_LAG_BYTES, owner.localLagBytes());
        row.set(MarketField.OWN_LAG_NS, owner.localLagNs(second.nowNs()));
        row.set(MarketField.STANDBY_LAG_BYTES, owner.standbyLagBytes());
        row.set(MarketField.STANDBY_LAG_NS, owner.standbyLagNs(second.nowNs()));
        row.set(MarketField.STANDBY_SLOW, owner.pollSlowStandby(second.nowNs()) ? 1 : 0);
        row.set(MarketField.ACK_P50_NS, ackP50Ns);
        row.set(MarketField.ACK_P99_NS, ackP99Ns);
        row.set(MarketField.UNPLANNED_SWAPS, unplannedSwapCount);
        setState(owner.state().code(), owner.w(), nodeId, owner.chain());
        if (roles.configured().hasFollowers())
        {
            followers.write(row, second.nowNs());
        }

        row.publish();
    }

    /**
     * Samples and resets the latencies. This includes a market that was just handed over, so they do not count in a later second.
     */
    private void refreshTimes(final OwnerTotals totals)
    {
        final TimeBuckets times = owner.outcomeTimes();
        ackP50Ns = times.percentileNs(50);
        ackP99Ns = times.percentileNs(99);
        if (times.count() > 0)
        {
            totals.outcomeTimes().add(times);
            times.reset();
        }
    }
}
