package io.belay.journal;

import java.util.concurrent.atomic.AtomicLongFieldUpdater;
import java.util.function.Consumer;

import io.belay.support.api.Internal;

/**
 * The commit watermarks of one market on this node. The owner's thread writes the committed position, the thread that stores the
 * market writes the committed txid, and any thread may read them. A commit costs the owner one release store.
 * <p>
 * A standby learns of a commit from subsequent frames and heartbeats, and a node that has left the replica set learns of none. A
 * watermark refers to the journal's current contents, so a reader may apply it only after reading everything that was in the
 * journal when it read the watermark.
 */
@Internal
public final class Watermarks
{
    private static final Mirror NO_MIRROR = new Mirror()
    {
        @Override
        public void onNearCommit()
        {
            // There are no observers.
        }

        @Override
        public void onCommitted(final long position)
        {
            // There are no observers.
        }

        @Override
        public void onFrameCommitted(final long txid)
        {
            // There are no observers.
        }
    };

    private static final AtomicLongFieldUpdater<Watermarks> POSITION =
        AtomicLongFieldUpdater.newUpdater(Watermarks.class, "committedPosition");
    private static final AtomicLongFieldUpdater<Watermarks> TXID =
        AtomicLongFieldUpdater.newUpdater(Watermarks.class, "committedTxid");

    // Release stores: a fence per market would wait for each of its cache misses in turn.
    private volatile long committedPosition;
    private volatile long committedTxid;
    private Mirror mirror = NO_MIRROR;
    /** What the mirror has been told. Recovery sets the committed txid before there is a mirror. */
    private long mirroredTxid;

    /** Publishes the watermarks to other processes. */
    public interface Mirror
    {
        /** Called on the owner's thread when one replica has fsynced uncommitted entries, so that a commit is imminent. */
        void onNearCommit();

        /**
         * Called on the owner's thread when the committed position changes.
         *
         * @param position the position up to which all entries are committed, or 0 if this node no longer owns the market.
         */
        void onCommitted(long position);

        /**
         * Called on the thread that stores the market when the committed txid changes.
         *
         * @param txid the txid of the last frame known to be committed.
         */
        void onFrameCommitted(long txid);
    }

    /**
     * Sets the mirror. Call this before starting the threads that update the watermarks.
     *
     * @param newMirror notified of each change.
     */
    public void mirror(final Mirror newMirror)
    {
        mirror = newMirror;
        mirroredTxid = 0;
    }

    /**
     * Reports that a replica has fsynced all entries up to a position. Called on the owner's thread.
     */
    public void onReplicaStored(final long position)
    {
        if (position > committedPosition)
        {
            mirror.onNearCommit();
        }
    }

    /**
     * Sets the committed position. Called on the owner's thread.
     *
     * @param position the position up to which all entries are committed, or 0 if this node no longer owns the market.
     */
    public void commit(final long position)
    {
        if (position != committedPosition)
        {
            POSITION.lazySet(this, position);
            mirror.onCommitted(position);
        }
    }

    /**
     * Sets the txid of the last frame known to be committed and stored locally. Called on the thread that stores the market.
     */
    public void commitFrame(final long txid)
    {
        if (txid != mirroredTxid || txid != committedTxid)
        {
            mirroredTxid = txid;
            TXID.lazySet(this, txid);
            mirror.onFrameCommitted(txid);
        }
    }

    /**
     * Returns the position up to which all entries are committed, or 0 if another node owns the market.
     */
    public long committedPosition()
    {
        return committedPosition;
    }

    /**
     * Returns the txid of the last frame that is known to be committed and is stored locally.
     */
    public long committedTxid()
    {
        return committedTxid;
    }

    /** See {@link HeapLayout}. */
    public void listHotObjects(final Consumer<Object> list)
    {
        list.accept(this);
        list.accept(mirror);
    }
}
