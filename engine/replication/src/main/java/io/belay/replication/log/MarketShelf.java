package io.belay.replication.log;

import io.belay.journal.CommonPoint;
import io.belay.journal.EpochChain;
import io.belay.journal.MarketHistory;
import io.belay.journal.SnapshotHead;
import io.belay.journal.Watermarks;
import io.belay.replication.MarketDefinition;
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
public final class MarketShelf
{
    private final ConcurrentMap<Long, Place> places = new ConcurrentHashMap<>();
    private final Queue<SnapshotHead> bases = new ManyToOneConcurrentLinkedQueue<>();
    private final AtomicLong finishedCount = new AtomicLong();

    /**
     * The shared state of one market. The owner agent writes through {@link OwnerNotes}, and the journal agent through
     * {@link JournalNotes}.
     */
    public static final class Place
    {
        private static final AtomicLongFieldUpdater<Place> DURABLE_POSITION =
            AtomicLongFieldUpdater.newUpdater(Place.class, "durablePosition");
        private static final AtomicLongFieldUpdater<Place> DURABLE_TXID =
            AtomicLongFieldUpdater.newUpdater(Place.class, "durableTxid");

        private final Watermarks marks = new Watermarks();
        private volatile boolean isOwned;
        private volatile int fedNodeId = MarketDefinition.NOBODY;
        private volatile long committedTxid;
        private volatile long snapshotsSought;
        private volatile SnapshotHead retiredEntries;
        private volatile int followedNodeId = MarketDefinition.NOBODY;
        private volatile long fenceEpoch = Epoch.NONE;
        private volatile EpochChain chain = new EpochChain();
        private volatile long successor = Epoch.NONE;
        private volatile int foreignNodeId = MarketDefinition.NOBODY;
        private volatile boolean isIdle = true;
        private volatile long heardCount;
        private volatile long durablePosition;
        private volatile long durableTxid;
        private volatile long heldTxid;
        private volatile long baseTxid;
        private volatile long basePosition;
        private volatile long snapshotCues;
        private volatile Stated stated;

        /** Returns the commit watermarks. */
        public Watermarks marks()
        {
            return marks;
        }

        /** Returns whether this node owns the market or is becoming its owner. */
        public boolean isOwned()
        {
            return isOwned;
        }

        /** Returns the node to which this node replicates the market as its owner, or 0 if there is none. */
        public int fedNodeId()
        {
            return fedNodeId;
        }

        /** Returns the owner's committed txid as of the most recent snapshot upload chunk. The value is not updated otherwise. */
        public long committedTxid()
        {
            return committedTxid;
        }

        /**
         * Returns a summary of the control entries that the other replica lacks and that retention has deleted here, or null if
         * there are none.
         */
        public SnapshotHead retiredEntries()
        {
            return retiredEntries;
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

        /**
         * Returns whether a snapshot belongs to a log that has diverged from the local journal, which has committed frames or an
         * established epoch after the common point. A snapshot that is merely ahead of the local journal has not diverged.
         */
        public boolean isForeign(final SnapshotHead head)
        {
            final EpochChain known = chain;
            final long position = head.numbers().position();
            final long common = CommonPoint.position(known, Long.MAX_VALUE, head.chain(), position);

            return common < position && (CommonPoint.isEstablishedFrom(known, common + 1) ||
                CommonPoint.txidBehind(known, Long.MAX_VALUE, head.chain(), head.numbers().txid()) <= marks.committedTxid());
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
        public long heardCount()
        {
            return heardCount;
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
        public long snapshotCues()
        {
            return snapshotCues + snapshotsSought;
        }

        /** Returns the last txid in the local journal when the journal agent last triggered a snapshot request. */
        public long heldTxid()
        {
            return heldTxid;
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
        public final class OwnerNotes
        {
            private long sought;

            /**
             * Records a change of ownership, and resets the committed position: under another owner more may be committed than
             * this node knows, and entries not known to be committed may be superseded.
             */
            public void own(final boolean value)
            {
                isOwned = value;
                marks.commit(0);
            }

            public void feed(final int nodeId)
            {
                fedNodeId = nodeId;
            }

            public void commit(final long txid)
            {
                committedTxid = txid;
            }

            /** Triggers a snapshot request, because the other replica cannot supply the entries that the local journal lacks. */
            public void seekSnapshot()
            {
                sought++;
                snapshotsSought = sought;
            }

            public void retired(final SnapshotHead head)
            {
                retiredEntries = head;
            }

            /**
             * Records that the other replica has all entries up to a position. The summary of deleted entries is kept only if it
             * extends beyond that position.
             */
            public void heldElsewhere(final long position)
            {
                final SnapshotHead head = retiredEntries;
                if (null != head && position >= head.numbers().position())
                {
                    retiredEntries = null;
                }
            }

            /**
             * Removes and returns the history that the local journal reported for a session, or returns null if a later session
             * has replaced it.
             */
            public MarketHistory take(final long session)
            {
                final Stated taken = stated;
                if (null == taken || taken.session() != session)
                {
                    return null;
                }

                stated = null;

                return taken.history();
            }
        }

        /** The journal agent's write access to the shared state of one market. */
        public final class JournalNotes
        {
            private long heard;
            private long cues;

            /** Records that the local journal follows an owner, in a session with the given epoch. */
            public void follow(final int ownerNodeId, final long epoch)
            {
                followedNodeId = ownerNodeId;
                fenceEpoch = epoch;
            }

            public void succeededBy(final long epoch)
            {
                successor = epoch;
            }

            public void meetForeign(final int nodeId)
            {
                foreignNodeId = nodeId;
            }

            public void idle(final boolean value)
            {
                isIdle = value;
            }

            public void hear()
            {
                heard++;
                heardCount = heard;
            }

            /**
             * Publishes the epoch chain after an epoch was established or discarded. The copy must not be modified afterwards.
             */
            public void know(final EpochChain copy)
            {
                chain = copy;
            }

            /**
             * Publishes the last durable position and txid, and the highest txid known to be committed. Called once per fsync.
             */
            public void hold(final long position, final long txid, final long committed)
            {
                DURABLE_POSITION.lazySet(Place.this, position);
                DURABLE_TXID.lazySet(Place.this, txid);
                marks.commitFrame(committed);
            }

            /**
             * Publishes a copy of the history for a session with the local owner agent. Must be called before the status is sent.
             */
            public void state(final long session, final MarketHistory copy)
            {
                stated = new Stated(session, copy);
            }

            /** Triggers a snapshot request, because the other replica may have a snapshot that the local journal needs. */
            public void cueSnapshot(final MarketHistory history)
            {
                heldTxid = history.lastTxid();
                baseTxid = history.chain().baseTxid();
                basePosition = history.chain().basePosition();
                cues++;
                snapshotCues = cues;
            }

            public void retired(final SnapshotHead head)
            {
                retiredEntries = head;
            }
        }
    }

    /** The local journal's history at the time when it accepted a session. */
    private record Stated(long session, MarketHistory history)
    {
    }

    /**
     * Returns the queue from which the journal agent takes the heads of downloaded snapshots. The journal must continue the
     * market's history after each of them.
     */
    public Queue<SnapshotHead> bases()
    {
        return bases;
    }

    /**
     * Records that the journal agent has fsynced everything that it received. Called in each of its duty cycles, so that a
     * stalled disk can be detected.
     */
    public void finish()
    {
        finishedCount.lazySet(finishedCount.getPlain() + 1);
    }

    /** Returns the number of calls of {@link #finish}. */
    long finishedCount()
    {
        return finishedCount.get();
    }

    public Place place(final long marketId)
    {
        return places.computeIfAbsent(marketId, (id) -> new Place());
    }
}
