package io.belay.replication.log;

import io.belay.journal.CommonPoint;
import io.belay.journal.EpochChain;
import io.belay.journal.MarketHistory;
import io.belay.journal.SnapshotHead;
import io.belay.journal.Watermarks;
import io.belay.replication.MarketDefinition;
import io.belay.replication.internal.fencing.HistoryFence;
import io.belay.replication.internal.follower.FollowerProgress;
import io.belay.replication.internal.follower.FollowerReport;
import io.belay.wire.Epoch;
import org.agrona.concurrent.ManyToOneConcurrentLinkedQueue;

import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongFieldUpdater;

/**
 * The state of each market that the owner, journal and snapshot agents of one node share outside their messages. Any thread may
 * read it.
 */
public final class SharedMarketStates
{
    private final ConcurrentMap<Long, SharedState> statesByMarketId = new ConcurrentHashMap<>();
    private final Queue<SnapshotHead> pendingBases = new ManyToOneConcurrentLinkedQueue<>();
    private final AtomicLong journalCycleCount = new AtomicLong();
    private final AtomicLong fenceChangeCount = new AtomicLong();
    private final AtomicLong historyChangeCount = new AtomicLong();

    /**
     * The shared state of one market. The owner agent writes through {@link OwnerAgentWriter}, and the journal agent through
     * {@link JournalAgentWriter}.
     */
    public static final class SharedState
    {
        private static final AtomicLongFieldUpdater<SharedState> DURABLE_POSITION =
            AtomicLongFieldUpdater.newUpdater(SharedState.class, "durablePosition");
        private static final AtomicLongFieldUpdater<SharedState> DURABLE_TXID =
            AtomicLongFieldUpdater.newUpdater(SharedState.class, "durableTxid");

        private final Watermarks watermarks = new Watermarks();
        private final FollowerProgress followerProgress = new FollowerProgress();
        private final AtomicLong newestReportedEpoch = new AtomicLong(Epoch.NONE);
        private volatile FollowerReport[] followerReports = new FollowerReport[0];
        private volatile HistoryFence historyFence;
        private volatile boolean isOwned;
        private volatile int replicaNodeId = MarketDefinition.NOBODY;
        private volatile boolean isRestoreBlocked;
        private volatile long committedTxid;
        private volatile long ownerSnapshotTriggers;
        private volatile long surrenderedLeaseEpoch = Epoch.NONE;
        private volatile SnapshotHead deletedEntriesSummary;
        private volatile DamageEnd damageEnd;
        private volatile int followedNodeId = MarketDefinition.NOBODY;
        private volatile long fenceEpoch = Epoch.NONE;
        private volatile EpochChain chain = new EpochChain();
        private volatile long successor = Epoch.NONE;
        private volatile int foreignNodeId = MarketDefinition.NOBODY;
        private volatile boolean isIdle = true;
        private volatile long heartbeatCount;
        private volatile long durablePosition;
        private volatile long durableTxid;
        private volatile long lastTxidAtTrigger;
        private volatile long baseTxid;
        private volatile long basePosition;
        private volatile long snapshotTriggerCount;
        private volatile ReportedHistory reportedHistory;
        private final AtomicLong historyChangeCount;

        /** Creates a state that belongs to no {@link SharedMarketStates}. */
        public SharedState()
        {
            this(new AtomicLong());
        }

        private SharedState(final AtomicLong historyChangeCount)
        {
            this.historyChangeCount = historyChangeCount;
        }

        /** Returns the commit watermarks. */
        public Watermarks watermarks()
        {
            return watermarks;
        }

        /** Returns this node's progress as a follower. */
        public FollowerProgress followerProgress()
        {
            return followerProgress;
        }

        /** Returns the reports of the other members, or none if the market has no followers. The array must not be modified. */
        public FollowerReport[] followerReports()
        {
            return followerReports;
        }

        public void followerReports(final FollowerReport[] reports)
        {
            followerReports = reports.clone();
        }

        /** Returns the report of a node, or null if that node is not a member. */
        public FollowerReport followerReport(final int nodeId)
        {
            for (final FollowerReport report : followerReports)
            {
                if (nodeId == report.nodeId())
                {
                    return report;
                }
            }

            return null;
        }

        /** Returns the newest epoch that its owner has reported as established. The local journal may not have it yet. */
        public long newestReportedEpoch()
        {
            return newestReportedEpoch.get();
        }

        public void onEpochReported(final long epoch)
        {
            newestReportedEpoch.accumulateAndGet(epoch, Math::max);
        }

        /** Returns the fence of a forced promotion whose history the local journal has not reached yet, or null. */
        public HistoryFence activeFence()
        {
            final HistoryFence fence = historyFence;
            return null != fence && fence.appliesTo(chain) ? fence : null;
        }

        /** Returns whether the local journal has entries that the history of an active fence lacks. */
        public boolean hasFencedEntries()
        {
            final HistoryFence fence = activeFence();
            return null != fence && fence.hasDiverged(chain, durableTxid);
        }

        /**
         * Returns whether the local node may own the market only by force. A node that has lost its disk is not fenced by its
         * own epoch, or while its journal is empty, because it must start a term to restore its log.
         */
        public boolean isFenced(final int localNodeId)
        {
            final HistoryFence fence = activeFence();
            return null != fence && !chain.isEmpty() && (localNodeId != Epoch.nodeId(fence.epoch()) || hasFencedEntries());
        }

        /** Like {@link #deletedEntriesSummary()}, for one node, which may be a follower. */
        public SnapshotHead deletedEntriesSummary(final int nodeId)
        {
            final FollowerReport report = !isOwned || nodeId == replicaNodeId ? null : followerReport(nodeId);

            return null == report ? deletedEntriesSummary : report.deletedEntriesSummary();
        }

        /** Returns the summary that reaches furthest among those for the other replica and for the followers, or null. */
        public SnapshotHead furthestDeletedEntriesSummary()
        {
            SnapshotHead furthest = deletedEntriesSummary;
            for (final FollowerReport report : followerReports)
            {
                final SnapshotHead head = isOwned ? report.deletedEntriesSummary() : null;
                if (null != head && (null == furthest || head.numbers().position() > furthest.numbers().position()))
                {
                    furthest = head;
                }
            }

            return furthest;
        }

        /** Returns whether this node owns the market or is becoming its owner. */
        public boolean isOwned()
        {
            return isOwned;
        }

        /** Returns the node to which this node replicates the market as its owner, or 0 if there is none. */
        public int replicaNodeId()
        {
            return replicaNodeId;
        }

        /** Returns whether this owner's journal is empty, and must not start from its standby's snapshot yet. */
        public boolean isRestoreBlocked()
        {
            return isRestoreBlocked;
        }

        /** Returns the owner's committed txid as of the most recent snapshot upload chunk. The value is not updated otherwise. */
        public long committedTxid()
        {
            return committedTxid;
        }

        /**
         * Returns a summary of the entries that the other replica lacks and that retention has deleted here, or null if
         * there are none.
         */
        public SnapshotHead deletedEntriesSummary()
        {
            return deletedEntriesSummary;
        }

        /** Returns the last txid up to the damaged entries that the other replica lacks, or 0 if there are none. */
        public long lastDamagedTxid()
        {
            final DamageEnd end = damageEnd;

            return null == end ? 0 : end.txid();
        }

        /** Returns the last epoch whose read lease this process has permanently revoked, or {@link Epoch#NONE}. */
        public long surrenderedLeaseEpoch()
        {
            return surrenderedLeaseEpoch;
        }

        /** Returns the owner that the local journal follows. */
        public int followedNodeId()
        {
            return followedNodeId;
        }

        /** Returns the highest epoch that the local journal has accepted; initially {@link Epoch#NONE}. */
        public long fenceEpoch()
        {
            return fenceEpoch;
        }

        /**
         * Returns the epoch chain of the local journal, which must not be modified. A new object is published whenever an epoch
         * is established or discarded.
         */
        public EpochChain chain()
        {
            return chain;
        }

        /** Returns the newest epoch that the local journal knows to be established, or {@link Epoch#NONE}. */
        public long newestEstablished()
        {
            final EpochChain known = chain;
            final int newest = known.newestEstablished();

            return newest < 0 ? Epoch.NONE : known.epoch(newest);
        }

        /** Like {@link #isDiverged}, for a download. A follower is told, because no entry may be left to show it the conflict. */
        public boolean rejects(final SnapshotHead head)
        {
            final boolean isRejected = isDiverged(head);
            if (isRejected && followerProgress.isFollower())
            {
                followerProgress.onDivergedSnapshot(head);
            }

            return isRejected;
        }

        /**
         * Returns whether a snapshot belongs to a log that has diverged from the local journal, which has committed frames or an
         * established epoch after the common point. A snapshot that is merely ahead of the local journal has not diverged.
         */
        public boolean isDiverged(final SnapshotHead head)
        {
            final EpochChain known = chain;
            if (CommonPoint.isTrimmedPrefix(known, head.chain()) || CommonPoint.isTrimmedPrefix(head.chain(), known))
            {
                return false;
            }

            final long position = head.numbers().position();
            final long common = CommonPoint.position(known, Long.MAX_VALUE, head.chain(), position);

            return common < position && (CommonPoint.isEstablishedFrom(known, common + 1) ||
                CommonPoint.firstTxidAfter(known, Long.MAX_VALUE, head.chain(),
                head.numbers().txid()) <= watermarks.committedTxid());
        }

        /**
         * Returns the epoch of a newer, diverged log that the local journal cannot follow without discarding entries, or
         * {@link Epoch#NONE} if there is none.
         */
        public long successor()
        {
            return successor;
        }

        /**
         * Returns an owner that was rejected because its journal belongs to another cluster. The value is reset to 0 when an
         * owner is accepted.
         */
        public int foreignNodeId()
        {
            return foreignNodeId;
        }

        /** Returns whether the local journal has no session with an owner. */
        public boolean isIdle()
        {
            return isIdle;
        }

        /**
         * Returns the number of the owner's heartbeats that have covered this market. The count stops increasing when that node
         * steps down.
         */
        public long heartbeatCount()
        {
            return heartbeatCount;
        }

        /** Returns the position of the last entry that the local journal has fsynced. */
        public long durablePosition()
        {
            return durablePosition;
        }

        /** Returns the txid of the last frame that the local journal has fsynced. */
        public long durableTxid()
        {
            return durableTxid;
        }

        /** Returns a counter that increases whenever a snapshot should be requested from the other replica. */
        public long snapshotTriggerCount()
        {
            return snapshotTriggerCount + ownerSnapshotTriggers;
        }

        /** Returns the last txid in the local journal when the journal agent last triggered a snapshot request. */
        public long lastTxidAtTrigger()
        {
            return lastTxidAtTrigger;
        }

        /** Returns the txid after which the market's history begins in the local journal. */
        public long baseTxid()
        {
            return baseTxid;
        }

        /** Returns the position after which the market's history begins in the local journal. */
        public long basePosition()
        {
            return basePosition;
        }

        /** The owner agent's write access to the shared state of one market. */
        public final class OwnerAgentWriter
        {
            private long triggerCount;

            /**
             * Records a change of ownership, and resets the committed position: under another owner more may be committed than
             * this node knows, and entries not known to be committed may be superseded.
             */
            public void setOwned(final boolean value)
            {
                isOwned = value;
                watermarks.commit(0);
            }

            /** Records that the read lease of an epoch has been revoked, and will not be requested again. */
            public void surrenderLease(final long epoch)
            {
                surrenderedLeaseEpoch = epoch;
            }

            public void setReplicaNodeId(final int nodeId)
            {
                replicaNodeId = nodeId;
            }

            /** Blocks or allows downloads from the standby. Allowing them repeats the request that was skipped. */
            public void blockRestore(final boolean isBlocked)
            {
                final boolean wasBlocked = isRestoreBlocked;
                isRestoreBlocked = isBlocked;
                if (wasBlocked && !isBlocked)
                {
                    triggerSnapshotRequest();
                }
            }

            public void commit(final long txid)
            {
                committedTxid = txid;
            }

            /** Triggers a snapshot request, because the other replica cannot supply the entries that the local journal lacks. */
            public void triggerSnapshotRequest()
            {
                triggerCount++;
                ownerSnapshotTriggers = triggerCount;
                historyChangeCount.incrementAndGet();
            }

            public void setDeletedEntriesSummary(final SnapshotHead head)
            {
                deletedEntriesSummary = head;
            }

            /** Records that the other replica needs damaged entries, which end at the given position and txid. */
            public void onEntriesDamaged(final long position, final long txid)
            {
                damageEnd = new DamageEnd(position, txid);
            }

            /**
             * Records that the other replica has all entries up to a position. The summary of deleted entries is kept only if it
             * extends beyond that position.
             */
            public void onReplicaMatched(final long position)
            {
                final DamageEnd end = damageEnd;
                if (null != end && position >= end.position())
                {
                    damageEnd = null;
                }

                final SnapshotHead head = deletedEntriesSummary;
                if (null != head && position >= head.numbers().position())
                {
                    deletedEntriesSummary = null;
                }
            }

            /**
             * Removes and returns the history that the local journal reported for a session, or returns null if a later session
             * has replaced it.
             */
            public MarketHistory takeReportedHistory(final long session)
            {
                final ReportedHistory reported = reportedHistory;
                if (null == reported || reported.session() != session)
                {
                    return null;
                }

                reportedHistory = null;

                return reported.history();
            }
        }

        /** The journal agent's write access to the shared state of one market. */
        public final class JournalAgentWriter
        {
            private long heartbeats;
            private long triggerCount;

            /** Records that the local journal follows an owner, in a session with the given epoch. */
            public void follow(final int ownerNodeId, final long epoch)
            {
                followedNodeId = ownerNodeId;
                fenceEpoch = epoch;
            }

            /** Records that the owner needs damaged entries, which end at the given position and txid. */
            public void onEntriesDamaged(final long position, final long txid)
            {
                damageEnd = new DamageEnd(position, txid);
            }

            /** Records that the owner on another node needs no entry of the local journal. */
            public void onRemoteOwnerMatched()
            {
                deletedEntriesSummary = null;
                damageEnd = null;
            }

            public void setSuccessor(final long epoch)
            {
                successor = epoch;
            }

            public void setForeignNodeId(final int nodeId)
            {
                foreignNodeId = nodeId;
            }

            public void setIdle(final boolean value)
            {
                isIdle = value;
            }

            public void onHeartbeat()
            {
                heartbeats++;
                heartbeatCount = heartbeats;
            }

            /**
             * Publishes the epoch chain after an epoch was established or discarded. The copy must not be modified afterwards.
             */
            public void publishChain(final EpochChain copy)
            {
                chain = copy;
                historyChangeCount.incrementAndGet();
            }

            /**
             * Publishes the last durable position and txid, and the highest txid known to be committed. Called once per fsync.
             */
            public void publishDurable(final long position, final long txid, final long committed)
            {
                DURABLE_POSITION.lazySet(SharedState.this, position);
                DURABLE_TXID.lazySet(SharedState.this, txid);
                watermarks.commitFrame(committed);
            }

            /**
             * Publishes a copy of the history for a session with the local owner agent. Must be called before the status is sent.
             */
            public void publishHistory(final long session, final MarketHistory copy)
            {
                reportedHistory = new ReportedHistory(session, copy);
            }

            /** Triggers a snapshot request, because the other replica may have a snapshot that the local journal needs. */
            public void triggerSnapshotRequest(final MarketHistory history)
            {
                lastTxidAtTrigger = history.lastTxid();
                baseTxid = history.chain().baseTxid();
                basePosition = history.chain().basePosition();
                triggerCount++;
                snapshotTriggerCount = triggerCount;
                historyChangeCount.incrementAndGet();
            }

            public void setDeletedEntriesSummary(final SnapshotHead head)
            {
                deletedEntriesSummary = head;
            }
        }
    }

    /** The last of a market's unreadable entries. */
    private record DamageEnd(long position, long txid)
    {
    }

    /** The local journal's history at the time when it accepted a session. */
    private record ReportedHistory(long session, MarketHistory history)
    {
    }

    /**
     * Returns the queue from which the journal agent takes the heads of downloaded snapshots. The journal must continue the
     * market's history after each of them.
     */
    public Queue<SnapshotHead> pendingBases()
    {
        return pendingBases;
    }

    /**
     * Records that the journal agent is not blocked by a write to the disk. Called in each of its duty cycles, so that a
     * stalled disk can be detected.
     */
    public void onJournalCycle()
    {
        journalCycleCount.lazySet(journalCycleCount.getPlain() + 1);
    }

    /** Returns the number of calls of {@link #onJournalCycle}. */
    long journalCycleCount()
    {
        return journalCycleCount.get();
    }

    /** Stops offering snapshots in place of damaged entries. A catch-up that finds other damage records it again. */
    public void onJournalRepaired()
    {
        statesByMarketId.values().forEach((state) -> state.damageEnd = null);
    }

    /** Records a forced promotion that a market's local journal lacks. Called by the owner agent. */
    public void setFence(final long marketId, final HistoryFence fence)
    {
        get(marketId).historyFence = fence;
        fenceChangeCount.incrementAndGet();
    }

    /** Returns the number of calls of {@link #setFence}. */
    public long fenceChangeCount()
    {
        return fenceChangeCount.get();
    }

    /**
     * Returns a counter that increases after any market's epoch chain or snapshot trigger has changed, so that an agent need not
     * visit all markets in every duty cycle.
     */
    public long historyChangeCount()
    {
        return historyChangeCount.get();
    }

    /** Returns the state of a market, or null if this node does not know the market. */
    public SharedState find(final long marketId)
    {
        return statesByMarketId.get(marketId);
    }

    public void remove(final long marketId)
    {
        statesByMarketId.remove(marketId);
    }

    public int count()
    {
        return statesByMarketId.size();
    }

    public SharedState get(final long marketId)
    {
        return statesByMarketId.computeIfAbsent(marketId, (id) -> new SharedState(historyChangeCount));
    }
}
