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
 * What the owner's and the journal's agents of one node let each other know of their markets beside their messages.
 * Any thread may look.
 */
public final class MarketShelf
{
    private final ConcurrentMap<Long, Place> places = new ConcurrentHashMap<>();
    private final Queue<SnapshotHead> bases = new ManyToOneConcurrentLinkedQueue<>();
    private final AtomicLong finishedCount = new AtomicLong();

    /** One market's. Who writes does so through notes of its own: {@link OwnerNotes}, or {@link JournalNotes}. */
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

        /** What is committed. */
        public Watermarks marks()
        {
            return marks;
        }

        /** Whether this node is the market's owner, or is becoming it. */
        public boolean isOwned()
        {
            return isOwned;
        }

        /** The node that keeps the market beside this one, which owns it; 0 for nobody. */
        public int fedNodeId()
        {
            return fedNodeId;
        }

        /** Up to which frame clients were answered, when somebody was last about to ask. */
        public long committedTxid()
        {
            return committedTxid;
        }

        /** What the control entries come to that the other node lacks and that are retired here; null when there are none. */
        public SnapshotHead retiredEntries()
        {
            return retiredEntries;
        }

        /** The node from which the own journal takes this market. */
        public int followedNodeId()
        {
            return followedNodeId;
        }

        /** The highest epoch that the own journal has accepted, {@link Epoch#NONE} at first. */
        public long fenceEpoch()
        {
            return fenceEpoch;
        }

        /** The epochs of the own journal, another object whenever one was established or given up; not to be changed. */
        public EpochChain chain()
        {
            return chain;
        }

        /** The newest epoch that the own journal knows to be established. */
        public long newestEstablished()
        {
            final EpochChain known = chain;
            final int newest = known.newestEstablished();

            return newest < 0 ? Epoch.NONE : known.epoch(newest);
        }

        /**
         * Whether a snapshot shows a history that is not the own journal's: where the two part, something was acknowledged
         * here. One that merely goes further than the own journal is none.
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
         * The epoch by which another history goes on that outdoes the own one, and cannot be followed without giving something
         * up; {@link Epoch#NONE} when it is followed.
         */
        public long successor()
        {
            return successor;
        }

        /** An owner that was refused since its journal is another cluster's; 0 once one is followed. */
        public int foreignNodeId()
        {
            return foreignNodeId;
        }

        /** Whether no owner has a session, or the last one has ended. */
        public boolean isIdle()
        {
            return isIdle;
        }

        /** How often the owner that is followed has spoken of this market; one that gave it up does so no more. */
        public long heardCount()
        {
            return heardCount;
        }

        /** The last entry on the own disk. */
        public long durablePosition()
        {
            return durablePosition;
        }

        /** The last frame on the own disk. */
        public long durableTxid()
        {
            return durableTxid;
        }

        /** How often there was reason to ask for a snapshot. */
        public long snapshotCues()
        {
            return snapshotCues + snapshotsSought;
        }

        /** The last txid in the own journal when there was reason to ask. */
        public long heldTxid()
        {
            return heldTxid;
        }

        /** The txid behind which the history begins in the own journal. */
        public long baseTxid()
        {
            return baseTxid;
        }

        /** The position behind which the history begins in the own journal. */
        public long basePosition()
        {
            return basePosition;
        }

        /** What the owner's agent has to say of one market. */
        public final class OwnerNotes
        {
            private long sought;

            /** The owner changes: more may be committed than is known here, or be replaced that was never heard to be. */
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

            /** The other node cannot give back what the own journal lacks. A snapshot may cover it. */
            public void seekSnapshot()
            {
                sought++;
                snapshotsSought = sought;
            }

            public void retired(final SnapshotHead head)
            {
                retiredEntries = head;
            }

            /** The other node holds all up to a position. It may still lack what is retired behind that. */
            public void heldElsewhere(final long position)
            {
                final SnapshotHead head = retiredEntries;
                if (null != head && position >= head.numbers().position())
                {
                    retiredEntries = null;
                }
            }

            /** The history that belongs to an answer of the own journal; null when a later session has its place. */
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

        /** What the journal's agent has to say of one market. */
        public final class JournalNotes
        {
            private long heard;
            private long cues;

            /** The own journal takes this market from a node, in a session of an epoch. */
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

            /** An epoch was established or given up. The copy is never changed. */
            public void know(final EpochChain copy)
            {
                chain = copy;
            }

            /** Once per sync: the last entry on the own disk, the last frame, and the last one that is known to be committed. */
            public void hold(final long position, final long txid, final long committed)
            {
                DURABLE_POSITION.lazySet(Place.this, position);
                DURABLE_TXID.lazySet(Place.this, txid);
                marks.commitFrame(committed);
            }

            /** Before it answers: the history when it accepted the own node's session. */
            public void state(final long session, final MarketHistory copy)
            {
                stated = new Stated(session, copy);
            }

            /** The other node may have a snapshot that is of use to the own journal. */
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

    /** A history as it stood when a session was accepted. */
    private record Stated(long session, MarketHistory history)
    {
    }

    /** Snapshots that are stored here and behind which the history of their market must go on: for the journal's agent. */
    public Queue<SnapshotHead> bases()
    {
        return bases;
    }

    /** By the journal's agent, each duty cycle: all that it was given is on the disk. */
    public void finish()
    {
        finishedCount.lazySet(finishedCount.getPlain() + 1);
    }

    /** How often the own journal had finished what it was given. */
    long finishedCount()
    {
        return finishedCount.get();
    }

    public Place place(final long marketId)
    {
        return places.computeIfAbsent(marketId, (id) -> new Place());
    }
}
